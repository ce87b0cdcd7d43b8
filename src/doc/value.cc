#include "doc/value.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <numeric>
#include <span>
#include <utility>
#include <vector>

#include "base/work_meter.h"

namespace portcullis::doc {
namespace {

constexpr std::uint32_t kNumberSalt = 0x51ED270BU;

std::uint32_t HashNumber(std::uint64_t bits) {
  return static_cast<std::uint32_t>(base::HashMix(bits ^ base::kHashSeed, 0x9E3779B97F4A7C15ULL) >>
                                    11) ^
         kNumberSalt;
}

bool SameKey(const Value& a, const Value& b) {
  if (a.tag() != b.tag()) return false;
  switch (a.tag()) {
    case Tag::kString:
    case Tag::kBytes:
      return a.as_string() == b.as_string();
    case Tag::kDouble:
      return a.as_double() == b.as_double();
    case Tag::kNull:
      return true;
    default:
      return a.bits() == b.bits();
  }
}

// Entry number of the first entry with `hash` that `same` accepts, or n.
template <typename Same>
std::uint32_t FindEntry(const MapRep* rep, std::uint32_t n, std::uint32_t hash, Same same) {
  const MapEntry* entries = rep->entries(n);
  if (rep->index == nullptr) {
    const std::uint32_t* hashes = rep->hashes();
    for (std::uint32_t i = 0; i < n; ++i) {
      if (hashes[i] == hash && same(entries[i].key)) return i;
    }
    return n;
  }
  const std::uint32_t* hashes = rep->hashes();
  for (std::uint32_t slot = hash & rep->index_mask;; slot = (slot + 1) & rep->index_mask) {
    const std::uint32_t at = rep->index[slot];
    if (at == 0) return n;
    if (hashes[at - 1] == hash && same(entries[at - 1].key)) return at - 1;
  }
}

}  // namespace

std::uint32_t HashKey(const Value& key) {
  switch (key.tag()) {
    case Tag::kString:
    case Tag::kBytes:
      return base::HashBytes(key.as_string());
    case Tag::kInt:
    case Tag::kUint:
    case Tag::kBool:
      return HashNumber(key.bits());
    case Tag::kDouble: {
      // Whole doubles hash as the integer that equals them.
      const double d = key.as_double();
      if (d >= -9223372036854775808.0 && d < 9223372036854775808.0 && d == std::floor(d)) {
        return HashNumber(static_cast<std::uint64_t>(static_cast<std::int64_t>(d)));
      }
      if (d >= 0 && d < 18446744073709551616.0 && d == std::floor(d)) {
        return HashNumber(static_cast<std::uint64_t>(d));
      }
      return HashNumber(std::bit_cast<std::uint64_t>(d));
    }
    default:
      return HashNumber(key.bits() + static_cast<std::uint64_t>(key.tag()));
  }
}

const Value* Value::FindIndexed(std::string_view key, std::uint32_t hash) const {
  const MapRep* rep = map_rep();
  const std::uint32_t at = FindEntry(rep, n_, hash, [key](const Value& k) {
    return k.tag() == Tag::kString && k.as_string() == key;
  });
  return at == n_ ? nullptr : &rep->entries(n_)[at].value;
}

const Value* Value::FindKey(const Value& key) const {
  if (tag_ != Tag::kMap || n_ == 0) return nullptr;
  const MapRep* rep = map_rep();
  const std::uint32_t at =
      FindEntry(rep, n_, HashKey(key), [&key](const Value& k) { return SameKey(k, key); });
  return at == n_ ? nullptr : &rep->entries(n_)[at].value;
}

std::string_view Value::StringAt(std::string_view key, std::string_view fallback) const {
  const Value* found = Find(key);
  return found != nullptr && found->is_string() ? found->as_string() : fallback;
}

Value Value::EmptyMap() {
  static constexpr MapRep kEmpty{};
  return Map(&kEmpty, 0);
}

Value MakeList(base::Arena& arena, std::span<const Value> items) {
  if (items.empty()) return Value::List({});
  Value* out = arena.AllocateArray<Value>(items.size());
  std::memcpy(static_cast<void*>(out), items.data(), items.size_bytes());
  return Value::List({out, items.size()});
}

MapRep* NewMapRep(base::Arena& arena, std::uint32_t n, std::size_t behind) {
  const std::size_t hash_bytes = (std::size_t{n} * 4 + 15) & ~std::size_t{15};
  const std::size_t bytes = sizeof(MapRep) + hash_bytes + sizeof(MapEntry) * n + behind;
  auto* rep = static_cast<MapRep*>(arena.Allocate(bytes, 16));
  *rep = MapRep{};
  return rep;
}

Value FinishMap(base::Arena& arena, MapRep* rep, std::uint32_t n,
                std::span<const std::uint32_t> slots) {
  if (n <= MapRep::kLinearMax) return Value::Map(rep, n);
  const std::uint32_t count = std::bit_ceil(n * 2);
  auto* index = arena.AllocateArray<std::uint32_t>(count);
  if (slots.size() == count) {
    std::memcpy(index, slots.data(), slots.size_bytes());
  } else {
    std::memset(index, 0, sizeof(std::uint32_t) * count);
    const std::uint32_t* hashes = rep->hashes();
    for (std::uint32_t i = 0; i < n; ++i) {
      std::uint32_t slot = hashes[i] & (count - 1);
      while (index[slot] != 0) slot = (slot + 1) & (count - 1);
      index[slot] = i + 1;
    }
  }
  rep->index = index;
  rep->index_mask = count - 1;
  return Value::Map(rep, n);
}

Value MakeMapHashed(base::Arena& arena, std::span<const MapEntry> entries,
                    std::span<const std::uint32_t> hashes) {
  const auto n = static_cast<std::uint32_t>(entries.size());
  if (n == 0) return Value::EmptyMap();
  MapRep* rep = NewMapRep(arena, n);
  std::memcpy(rep->hashes(), hashes.data(), hashes.size_bytes());
  std::memcpy(static_cast<void*>(rep->entries(n)), entries.data(), entries.size_bytes());
  return FinishMap(arena, rep, n);
}

Value MakeMap(base::Arena& arena, std::span<const MapEntry> entries) {
  constexpr std::size_t kInline = 64;
  std::uint32_t local[kInline];
  std::uint32_t* hashes =
      entries.size() <= kInline ? local : arena.AllocateArray<std::uint32_t>(entries.size());
  for (std::size_t i = 0; i < entries.size(); ++i) hashes[i] = HashKey(entries[i].key);
  return MakeMapHashed(arena, entries, {hashes, entries.size()});
}

Value MakeString(base::Arena& arena, std::string_view text) {
  return Value::String(arena.CopyString(text));
}

const Value* Member(const Value& object, std::string_view name) {
  const Value* member = object.Find(name);
  return member == nullptr || member->is_null() ? nullptr : member;
}

std::span<const Value> Items(const Value& object, std::string_view name) {
  const Value* member = object.Find(name);
  return member != nullptr && member->is_list() ? member->as_list() : std::span<const Value>();
}

namespace {

template <typename T>
int Order(T a, T b) {
  return a < b ? -1 : (a > b ? 1 : 0);
}

int CompareIntUint(std::int64_t a, std::uint64_t b) {
  return a < 0 ? -1 : Order(static_cast<std::uint64_t>(a), b);
}

// `whole` is the integer below or at d; the fraction decides a tie.
template <typename T>
int CompareWithWhole(T a, T whole, double fraction) {
  const int order = Order(a, whole);
  return order != 0 ? order : (fraction > 0 ? -1 : 0);
}

int CompareIntDouble(std::int64_t a, double d) {
  if (std::isnan(d)) return 2;
  if (d < -9223372036854775808.0) return 1;
  if (d >= 9223372036854775808.0) return -1;
  const double below = std::floor(d);
  return CompareWithWhole(a, static_cast<std::int64_t>(below), d - below);
}

int CompareUintDouble(std::uint64_t a, double d) {
  if (std::isnan(d)) return 2;
  if (d < 0) return 1;
  if (d >= 18446744073709551616.0) return -1;
  const double below = std::floor(d);
  return CompareWithWhole(a, static_cast<std::uint64_t>(below), d - below);
}

int Reverse(int order) { return order == 2 ? 2 : -order; }

bool ScalarsEqual(const Value& a, const Value& b) {
  if (a.is_number() && b.is_number()) return CompareNumbers(a, b) == 0;
  if (a.tag() != b.tag()) return false;
  switch (a.tag()) {
    case Tag::kNull:
      return true;
    case Tag::kString:
    case Tag::kBytes:
      return a.as_string() == b.as_string();
    case Tag::kTimestamp:
      return a.timestamp_seconds() == b.timestamp_seconds() &&
             a.timestamp_nanos() == b.timestamp_nanos();
    default:
      return a.bits() == b.bits();
  }
}

}  // namespace

int CompareNumbers(const Value& a, const Value& b) {
  if (a.tag() == Tag::kDouble) {
    if (b.tag() == Tag::kInt) return Reverse(CompareIntDouble(b.as_int(), a.as_double()));
    if (b.tag() == Tag::kUint) return Reverse(CompareUintDouble(b.as_uint(), a.as_double()));
    if (std::isnan(a.as_double()) || std::isnan(b.as_double())) return 2;
    return Order(a.as_double(), b.as_double());
  }
  if (a.tag() == Tag::kInt) {
    if (b.tag() == Tag::kInt) return Order(a.as_int(), b.as_int());
    if (b.tag() == Tag::kUint) return CompareIntUint(a.as_int(), b.as_uint());
    return CompareIntDouble(a.as_int(), b.as_double());
  }
  if (b.tag() == Tag::kInt) return Reverse(CompareIntUint(b.as_int(), a.as_uint()));
  if (b.tag() == Tag::kUint) return Order(a.as_uint(), b.as_uint());
  return CompareUintDouble(a.as_uint(), b.as_double());
}

bool DataEqual(const Value& a, const Value& b) {
  const auto work_for = [](const Value& value) -> std::size_t {
    return 1 + (value.is_string() ? value.size() / base::kBytesPerUnit : 0);
  };
  if (!a.is_list() && !a.is_map()) {
    base::CountWork(work_for(a));
    return ScalarsEqual(a, b);
  }
  // Only a long comparison is interrupted. It then says that the values differ.
  constexpr std::size_t kLongComparison = 4096;
  std::size_t work = 0;
  const auto counted = [&work](bool are_equal) {
    base::CountWork(work);
    return are_equal;
  };
  // Kept from call to call: comparing is part of every request, which takes nothing from the heap.
  thread_local std::vector<std::pair<Value, Value>> open;
  constexpr std::size_t kKept = 4096;
  if (open.capacity() > kKept) std::vector<std::pair<Value, Value>>().swap(open);
  open.assign(1, {a, b});
  while (!open.empty()) {
    const auto [x, y] = open.back();
    open.pop_back();
    if (work > kLongComparison && !base::CountWork(std::exchange(work, 0))) return false;
    work += work_for(x);
    if (!x.is_list() && !x.is_map()) {
      if (!ScalarsEqual(x, y)) return counted(false);
      continue;
    }
    if (x.tag() != y.tag() || x.size() != y.size()) return counted(false);
    if (x.is_list()) {
      const std::span<const Value> xs = x.as_list();
      const std::span<const Value> ys = y.as_list();
      if (xs.data() == ys.data()) continue;
      work += xs.size();
      for (std::size_t i = 0; i < xs.size(); ++i) open.emplace_back(xs[i], ys[i]);
      continue;
    }
    if (x.map_rep() == y.map_rep()) continue;
    for (const MapEntry& entry : x.as_map()) {
      const Value* other = y.FindKey(entry.key);
      work += work_for(entry.key);
      if (other == nullptr) return counted(false);
      open.emplace_back(entry.value, *other);
    }
  }
  return counted(true);
}

std::size_t Weight(const Value& value, std::size_t limit, std::size_t per_value) {
  // Kept between calls, for this is asked while requests are evaluated.
  constexpr std::size_t kKept = 4096;
  thread_local base::PodStack<Value> of_thread;
  base::PodStack<Value>& open = of_thread;
  std::size_t weight = 0;
  const auto add = [&](const Value& part) {
    weight += per_value;
    if (part.is_string()) {
      weight += part.size();
    } else if (part.is_list() || part.is_map()) {
      open.push_back(part);
    }
  };
  add(value);
  while (!open.empty() && weight < limit) {
    const Value at = open.back();
    open.pop_back();
    base::CountWork(at.size());
    if (at.is_list()) {
      for (const Value& item : at.as_list()) add(item);
      continue;
    }
    for (const MapEntry& entry : at.as_map()) {
      weight += entry.key.is_string() ? entry.key.size() : 0;
      add(entry.value);
    }
  }
  open.Clear(kKept);
  return std::min(weight, limit);
}

std::vector<std::uint32_t> KeyOrder(const Value& map) {
  const std::span<const MapEntry> entries = map.as_map();
  std::vector<std::uint32_t> order(entries.size());
  std::iota(order.begin(), order.end(), 0U);
  std::sort(order.begin(), order.end(), [&](std::uint32_t a, std::uint32_t b) {
    const Value& x = entries[a].key;
    const Value& y = entries[b].key;
    // Other than string keys exist only in CEL values; any fixed order will do for them.
    if (!x.is_string() || !y.is_string()) {
      return x.is_string() != y.is_string() ? y.is_string() : x.bits() < y.bits();
    }
    return x.as_string() < y.as_string();
  });
  return order;
}

}  // namespace portcullis::doc
