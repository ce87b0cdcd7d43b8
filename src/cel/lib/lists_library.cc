// The tables of cel-go's extensions for lists, version 3, and for sets, which are lists of which
// the order does not count (docs/spec/cel.md 14.3, 14.4).

#include <string>

#include "base/sort.h"
#include "base/work_meter.h"
#include "cel/eval/value_ops.h"
#include "cel/lib/call_support.h"
#include "cel/lib/format.h"
#include "cel/lib/libraries.h"
#include "cel/lib/list_functions.h"

namespace portcullis::cel::lists {

using doc::Tag;
using doc::Value;

namespace {

constexpr std::size_t kMaxFlattenDepth = 1024;
constexpr std::int64_t kMaxRangeSize = 1'000'000;  // cel-go's own limit
constexpr std::size_t kScanLimit = 64;             // longer lists of scalars use a hash table

// Where a list is flattened: one frame per nested list that is being walked.
struct Frame {
  std::span<const Value> items;
  std::size_t next;
};

// What cel-go's cost tracker says when it meets something that is no list. Which method is missing
// first depends on what the Go type does have.
Value NoListerError(CallContext& context, const Value& value) {
  const bool has_add = value.is_string() || value.tag() == Tag::kBytes || value.is_number() ||
                       value.tag() == Tag::kDuration || value.tag() == Tag::kTimestamp;
  std::string text = "interface conversion: ";
  text.append(GoTypeName(value)).append(" is not traits.Lister: missing method ");
  text.append(has_add ? "Contains" : "Add");
  return context.InternalError(text);
}

// The failure of a function with the list trait on another kind (docs/spec/cel.md 9.5).
Value NoListTrait(CallContext& context, const Value& value, std::string_view function) {
  switch (value.tag()) {
    case Tag::kString:
    case Tag::kDuration:
    case Tag::kTimestamp:
      return context.NoSuchOverload();
    default:
      return context.Error(std::string("no such overload: ").append(function));
  }
}

bool IsScalarKey(const Value& value) {
  return value.is_number() || value.is_bool() || value.is_string();
}

// distinct() for long lists of scalars: expected O(n).
Value DistinctHashed(CallContext& context, std::span<const Value> items) {
  std::size_t buckets = 64;
  while (buckets < items.size() * 2) buckets *= 2;
  auto* slots = context.arena.AllocateArray<std::uint32_t>(buckets);
  std::memset(slots, 0, buckets * sizeof *slots);
  auto* kept = context.arena.AllocateArray<Value>(items.size());
  std::uint32_t count = 0;
  for (const Value& item : items) {
    std::size_t slot = doc::HashKey(item) & (buckets - 1);
    bool seen = false;
    for (; slots[slot] != 0 && !seen; slot = (slot + 1) & (buckets - 1)) {
      seen = IsEqual(context, item, kept[slots[slot] - 1]);
    }
    if (seen) continue;
    kept[count++] = item;
    slots[slot] = count;
  }
  return Value::List({kept, count});
}

// Checks that all of `keys` are of one comparable kind; an error value or null.
Value CheckKeys(CallContext& context, std::span<const Value> keys) {
  if (!IsComparable(keys.front())) return context.Error("list elements must be comparable");
  for (const Value& key : keys) {
    if (key.tag() != keys.front().tag()) {
      return context.Error("list elements must have the same type");
    }
  }
  return Value::Null();
}

bool Less(const Value& a, const Value& b) {
  int order = 0;
  bool unordered = false;
  return CompareValues(a, b, order, unordered) && !unordered && order < 0;
}

}  // namespace

doc::Value Slice(CallContext& context, Args args) noexcept {
  const std::int64_t start = args[1].as_int();
  const std::int64_t end = args[2].as_int();
  const auto size = static_cast<std::int64_t>(args[0].size());
  const std::string call =
      "cannot slice(" + std::to_string(start) + ", " + std::to_string(end) + "), ";
  if (start < 0 || end < 0) return context.Error(call + "negative indexes not supported");
  if (start > end) {
    return context.Error(call + "start index must be less than or equal to end index");
  }
  if (size < end) return context.Error(call + "list is length " + std::to_string(size));
  return Value::List(args[0].as_list().subspan(static_cast<std::size_t>(start),
                                               static_cast<std::size_t>(end - start)));
}

doc::Value Flatten(CallContext& context, Args args) noexcept {
  const Value& list = args[0];
  if (!list.is_list()) {
    return context.Error("no such overload: " + RuntimeName(*TypeOfValue(list)) + ".flatten()");
  }
  std::size_t depth = 1;
  if (args.size() > 1) {
    if (!args[1].is_int()) return context.Error(NoSuchOverloadText("flatten", args));
    if (args[1].as_int() < 0) return context.Error("level must be non-negative");
    depth = std::min(static_cast<std::size_t>(args[1].as_int()), kMaxFlattenDepth);
  }
  ListBuilder flat(context.arena, list.size());
  auto* stack = context.arena.AllocateArray<Frame>(std::min(depth, kMaxFlattenDepth) + 1);
  std::size_t level = 0;
  stack[0] = {list.as_list(), 0};
  for (;;) {
    Frame& frame = stack[level];
    if (frame.next == frame.items.size()) {
      if (level == 0) return flat.Finish();
      --level;
      continue;
    }
    const Value& item = frame.items[frame.next++];
    if (item.is_list() && level < depth) {
      stack[++level] = {item.as_list(), 0};
      continue;
    }
    if (!context.arena.Fits((flat.size() + 1) * sizeof(Value), kMaxResultBytes))
      return TooLarge(context, "flatten");
    flat.Add(item);
  }
}

doc::Value Reverse(CallContext& context, Args args) noexcept {
  const auto items = args[0].as_list();
  auto* reversed = context.arena.AllocateArray<Value>(items.size());
  std::reverse_copy(items.begin(), items.end(), reversed);
  return Value::List({reversed, items.size()});
}

doc::Value Range(CallContext& context, Args args) noexcept {
  const std::int64_t size = args[0].as_int();
  if (size < 0) {
    return context.Error("lists.range: size must be non-negative, got " + std::to_string(size));
  }
  if (size > kMaxRangeSize) {
    return context.Error("lists.range: size " + std::to_string(size) +
                         " exceeds maximum allowed (" + std::to_string(kMaxRangeSize) + ")");
  }
  if (!context.arena.Fits(static_cast<std::size_t>(size) * sizeof(Value), kMaxResultBytes)) {
    return TooLarge(context, "lists.range");
  }
  auto* items = context.arena.AllocateArray<Value>(static_cast<std::size_t>(size));
  for (std::int64_t i = 0; i < size; ++i) items[i] = Value::Int(i);
  return Value::List({items, static_cast<std::size_t>(size)});
}

doc::Value Distinct(CallContext& context, Args args) noexcept {
  if (!args[0].is_list()) return NoListerError(context, args[0]);
  const auto items = args[0].as_list();
  if (items.size() > kScanLimit && std::all_of(items.begin(), items.end(), IsScalarKey)) {
    return DistinctHashed(context, items);
  }
  auto* kept = context.arena.AllocateArray<Value>(items.size());
  std::size_t count = 0;
  for (const Value& item : items) {
    if (!base::MayWork(count)) break;
    bool seen = false;
    for (std::size_t i = 0; i < count && !seen; ++i) seen = IsEqual(context, item, kept[i]);
    if (!seen) kept[count++] = item;
  }
  return Value::List({kept, count});
}

doc::Value Sort(CallContext& context, Args args) noexcept {
  if (args[0].is_error()) return NoListerError(context, args[0]);
  if (!args[0].is_list()) return NoListTrait(context, args[0], "sort");
  const auto items = args[0].as_list();
  if (items.empty()) return args[0];
  const Value bad = CheckKeys(context, items);
  if (bad.is_error()) return bad;
  auto* sorted = context.arena.AllocateArray<Value>(items.size());
  std::copy(items.begin(), items.end(), sorted);
  base::StableSort(context.arena, sorted, items.size(), Less);
  return Value::List({sorted, items.size()});
}

doc::Value SortByKeys(CallContext& context, Args args) noexcept {
  if (args[0].is_error()) return NoListerError(context, args[0]);
  if (args[1].is_error()) return NoListerError(context, args[1]);
  if (!args[0].is_list()) return NoListTrait(context, args[0], "@sortByAssociatedKeys");
  if (!args[1].is_list()) return context.NoSuchOverload();
  const auto items = args[0].as_list();
  const auto keys = args[1].as_list();
  if (items.size() != keys.size()) {
    return context.Error(
        "@sortByAssociatedKeys() expected a list of the same size as the associated keys list, "
        "but got " +
        std::to_string(items.size()) + " and " + std::to_string(keys.size()) +
        " elements respectively");
  }
  if (items.empty()) return args[0];
  const Value bad = CheckKeys(context, keys);
  if (bad.is_error()) return bad;
  auto* order = context.arena.AllocateArray<std::uint32_t>(items.size());
  for (std::uint32_t i = 0; i < items.size(); ++i) order[i] = i;
  base::StableSort(context.arena, order, items.size(),
                   [&keys](std::uint32_t a, std::uint32_t b) { return Less(keys[a], keys[b]); });
  auto* sorted = context.arena.AllocateArray<Value>(items.size());
  for (std::size_t i = 0; i < items.size(); ++i) sorted[i] = items[order[i]];
  return Value::List({sorted, items.size()});
}

std::uint64_t ResultSizeCost(Args, const Value& result) noexcept { return 11 + CostSize(result); }

std::uint64_t FlattenCost(Args args, const Value&) noexcept {
  std::uint64_t depth = 1;
  if (args.size() > 1 && args[1].is_int() && args[1].as_int() >= 0) depth = args[1].bits();
  const std::uint64_t size = CostSize(args[0]);
  // An absurd depth saturates instead of wrapping around.
  constexpr std::uint64_t kMax = std::uint64_t{1} << 62;
  if (size != 0 && depth > kMax / size) return kMax;
  return 11 + depth * size;
}

std::uint64_t PairwiseCost(Args args, const Value&) noexcept {
  if (!args[0].is_list()) return 0;
  const std::uint64_t n = args[0].size();
  const std::uint64_t pairs = n * n;
  if (n == 0) return 11;
  const Tag first = args[0].as_list().front().tag();
  const bool text = first == Tag::kString || first == Tag::kBytes;
  return 11 + (text ? static_cast<std::uint64_t>(2.1 * static_cast<double>(pairs)) : 2 * pairs);
}

}  // namespace portcullis::cel::lists

namespace portcullis::cel {
namespace {

constexpr std::uint8_t kSorting = kMember | kUnguarded | kNonStrict | kTracked;

constexpr Overload SortRow(std::string_view id, std::string_view signature) {
  return {id, "sort", signature, lists::Sort, kSorting, lists::PairwiseCost};
}

constexpr Overload SortByRow(std::string_view id, std::string_view signature) {
  return {id, "@sortByAssociatedKeys", signature, lists::SortByKeys, kSorting, lists::PairwiseCost};
}

constexpr Overload kListListsOverloads[] = {
    {"list_slice", "slice", "(list(T), int, int) -> list(T)", lists::Slice, kMember | kTracked,
     lists::ResultSizeCost},
    {"list_flatten", "flatten", "(list(list(T))) -> list(T)", lists::Flatten,
     kMember | kUnguarded | kTracked, lists::FlattenCost},
    {"list_flatten_int", "flatten", "(list(dyn), int) -> list(dyn)", lists::Flatten,
     kMember | kUnguarded | kTracked, lists::FlattenCost},
    SortRow("list_int_sort", "(list(int)) -> list(int)"),
    SortRow("list_uint_sort", "(list(uint)) -> list(uint)"),
    SortRow("list_double_sort", "(list(double)) -> list(double)"),
    SortRow("list_bool_sort", "(list(bool)) -> list(bool)"),
    SortRow("list_duration_sort", "(list(duration)) -> list(duration)"),
    SortRow("list_timestamp_sort", "(list(timestamp)) -> list(timestamp)"),
    SortRow("list_string_sort", "(list(string)) -> list(string)"),
    SortRow("list_bytes_sort", "(list(bytes)) -> list(bytes)"),
    SortByRow("list_int_sortByAssociatedKeys", "(list(T), list(int)) -> list(T)"),
    SortByRow("list_uint_sortByAssociatedKeys", "(list(T), list(uint)) -> list(T)"),
    SortByRow("list_double_sortByAssociatedKeys", "(list(T), list(double)) -> list(T)"),
    SortByRow("list_bool_sortByAssociatedKeys", "(list(T), list(bool)) -> list(T)"),
    SortByRow("list_duration_sortByAssociatedKeys", "(list(T), list(duration)) -> list(T)"),
    SortByRow("list_timestamp_sortByAssociatedKeys", "(list(T), list(timestamp)) -> list(T)"),
    SortByRow("list_string_sortByAssociatedKeys", "(list(T), list(string)) -> list(T)"),
    SortByRow("list_bytes_sortByAssociatedKeys", "(list(T), list(bytes)) -> list(T)"),
    {"lists_range", "lists.range", "(int) -> list(int)", lists::Range, kTracked,
     lists::ResultSizeCost},
    {"list_reverse", "reverse", "(list(T)) -> list(T)", lists::Reverse, kMember | kTracked,
     lists::ResultSizeCost},
    {"list_distinct", "distinct", "(list(T)) -> list(T)", lists::Distinct, kSorting,
     lists::PairwiseCost},
};

constexpr Library kListsLibrary{"cel.lib.ext.lists", kListListsOverloads};

}  // namespace

const Library& ListsLibrary() { return kListsLibrary; }

namespace {

using doc::Value;

bool Holds(CallContext& context, const Value& list, const Value& element) {
  if (!base::MayWork(list.size())) return false;
  for (const Value& item : list.as_list()) {
    if (IsEqual(context, element, item)) return true;
  }
  return false;
}

bool ContainsAll(CallContext& context, const Value& list, const Value& part) {
  for (const Value& item : part.as_list()) {
    if (!Holds(context, list, item)) return false;
  }
  return true;
}

Value Contains(CallContext& context, Args args) noexcept {
  return Value::Bool(ContainsAll(context, args[0], args[1]));
}

Value Equivalent(CallContext& context, Args args) noexcept {
  return Value::Bool(ContainsAll(context, args[0], args[1]) &&
                     ContainsAll(context, args[1], args[0]));
}

Value Intersects(CallContext& context, Args args) noexcept {
  for (const Value& item : args[1].as_list()) {
    if (Holds(context, args[0], item)) return Value::Bool(true);
  }
  return Value::Bool(false);
}

std::uint64_t OncePerPair(Args args, const Value&) noexcept {
  return 1 + CostSize(args[0]) * CostSize(args[1]);
}

std::uint64_t TwicePerPair(Args args, const Value&) noexcept {
  return 1 + 2 * CostSize(args[0]) * CostSize(args[1]);
}

constexpr Overload kSetsOverloads[] = {
    {"list_sets_contains_list", "sets.contains", "(list(T), list(T)) -> bool", Contains, kTracked,
     OncePerPair},
    {"list_sets_equivalent_list", "sets.equivalent", "(list(T), list(T)) -> bool", Equivalent,
     kTracked, TwicePerPair},
    {"list_sets_intersects_list", "sets.intersects", "(list(T), list(T)) -> bool", Intersects,
     kTracked, OncePerPair},
};

constexpr Library kSetsLibrary{"cel.lib.ext.sets", kSetsOverloads};

}  // namespace

const Library& SetsLibrary() { return kSetsLibrary; }

}  // namespace portcullis::cel
