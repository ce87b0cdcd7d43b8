#include "patch/structured_merge.h"

#include <algorithm>
#include <charconv>
#include <cstring>
#include <optional>
#include <vector>

#include "base/work_meter.h"
#include "doc/edit.h"
#include "doc/value.h"
#include "patch/merge_parts.h"

namespace portcullis::patch {
namespace {

constexpr std::size_t kNone = KeyIndex::kNone;

// The items of one side of an associative list.
struct Side {
  std::span<const doc::Value> items;
  KeyIndex keys;
};

bool HasEmptyList(const doc::Value& value) {
  if (value.is_list()) {
    const auto items = value.as_list();
    return items.empty() || std::any_of(items.begin(), items.end(), HasEmptyList);
  }
  if (!value.is_map()) return false;
  const auto entries = value.as_map();
  return std::any_of(entries.begin(), entries.end(),
                     [](const doc::MapEntry& entry) { return HasEmptyList(entry.value); });
}

// Whether `whole` has all items of `part`, in their order.
bool HasItemsOf(const doc::Value& whole, const doc::Value& part) {
  std::size_t found = 0;
  for (const doc::Value& item : whole.as_list()) {
    if (found < part.size() && doc::DataEqual(item, part.as_list()[found])) ++found;
  }
  return found == part.size();
}

class Merger {
 public:
  Merger(base::Arena& arena, const MergeOptions& options) : arena_(arena), options_(options) {}

  // The path of a list that MergeOptions::is_schema_partial protects. The result is void then.
  const std::optional<std::string>& refused_list() const { return refused_list_; }

  // `patch` is a checked document of `type`.
  doc::Value Merge(const TypeRef& type, const doc::Value& live, const doc::Value& patch) {
    if (live.is_map() && patch.is_map()) return MergeMaps(Resolve(type), live, patch);
    if (live.is_list() && patch.is_list()) return MergeLists(Resolve(type), live, patch);
    return Taken(patch);
  }

 private:
  // What is taken from the patch as it is. Go parity: a list without items is a nil slice there,
  // which is written as null.
  doc::Value Taken(const doc::Value& value) {
    if (options_.keep_empty_lists || !HasEmptyList(value)) return value;
    if (value.is_list()) {
      if (value.size() == 0) return doc::Value::Null();
      doc::ListBuilder out(value);
      for (doc::Value& item : out.items()) item = Taken(item);
      return out.Build(arena_);
    }
    doc::MapBuilder out(value);
    for (const doc::MapEntry& entry : value.as_map()) out.Set(entry.key, Taken(entry.value));
    return out.Build(arena_);
  }

  doc::Value MergeMaps(const Atom& atom, const doc::Value& live, const doc::Value& patch) {
    if (atom.atomic_map || patch.size() == 0) return atom.atomic_map ? Taken(patch) : live;
    doc::MapBuilder out(live);
    for (const doc::MapEntry& entry : patch.as_map()) {
      const std::string_view name = entry.key.as_string();
      const schema::Field* field = atom.FindField(name);
      const TypeRef type = field != nullptr ? TypeRef::Of(field->schema) : atom.map_element;
      const doc::Value* held = live.Find(name);
      out.Set(entry.key, held != nullptr && type.kind != TypeRef::Kind::kNothing
                             ? Merge(type, *held, entry.value)
                             : Taken(entry.value));
      if (refused_list_) {
        refused_list_ = "." + std::string(name) + *refused_list_;
        break;
      }
    }
    return out.Build(arena_);
  }

  doc::Value MergeLists(const Atom& atom, const doc::Value& live, const doc::Value& patch) {
    if (options_.is_schema_partial && atom.node == nullptr && !HasItemsOf(patch, live))
      refused_list_.emplace();
    if (atom.list == ListRelation::kAtomic) return Taken(patch);
    if (patch.size() == 0) return live.size() == 0 ? Taken(patch) : live;
    const Side left = SideOf(atom, live);
    const Side right = SideOf(atom, patch);
    return Zip(atom, left, right);
  }

  Side SideOf(const Atom& atom, const doc::Value& list) {
    Side side{list.as_list(), {}};
    std::string ignored;
    for (const doc::Value& item : side.items) {
      ItemKey key;
      KeyOfItem(atom, item, key, ignored, arena_);
      side.keys.Add(std::move(key));
    }
    return side;
  }

  // Items of the patch keep their order, and items that only the live list has keep their place
  // between the shared ones.
  doc::Value Zip(const Atom& atom, const Side& left, const Side& right) {
    std::vector<std::size_t> in_right(left.items.size());
    for (std::size_t i = 0; i < in_right.size(); ++i)
      in_right[i] = right.keys.Find(left.keys.key(i));
    std::vector<std::size_t> shared;  // items of the patch that the live list has, in patch order
    for (std::size_t i = 0; i < right.items.size(); ++i) {
      if (left.keys.Find(right.keys.key(i)) != kNone) shared.push_back(i);
    }
    std::vector<bool> merged(right.items.size(), false);
    std::size_t next = 0;  // of `shared`
    std::vector<doc::Value> out;
    std::size_t l = 0;
    std::size_t r = 0;
    while (l < left.items.size() || r < right.items.size()) {
      if (l < left.items.size() && r < right.items.size()) {
        if (in_right[l] == r) {
          out.push_back(MergeItem(atom, left, right, r));
          merged[r] = true;
          ++l;
          ++r;
          if (next < shared.size()) ++next;
          continue;
        }
        if (in_right[l] != kNone && next < shared.size() && in_right[l] != shared[next]) {
          ++l;  // shared, but its turn comes later
          continue;
        }
      }
      if (l < left.items.size()) {
        if (in_right[l] == kNone) {
          out.push_back(left.items[l++]);
          continue;
        }
        if (merged[in_right[l]]) ++l;
      }
      if (r < right.items.size()) {
        out.push_back(MergeItem(atom, left, right, r));
        merged[r] = true;
        if (next < shared.size() && shared[next] == r) ++next;
        ++r;
      }
    }
    return doc::MakeList(arena_, out);
  }

  doc::Value MergeItem(const Atom& atom, const Side& left, const Side& right, std::size_t r) {
    const std::size_t l = left.keys.Find(right.keys.key(r));
    // Live items that share a key are not merged: the patch's item replaces them.
    if (l == kNone || left.keys.Repeated(l)) return Taken(right.items[r]);
    return refused_list_ ? left.items[l] : Merge(atom.list_element, left.items[l], right.items[r]);
  }

  base::Arena& arena_;
  const MergeOptions& options_;
  std::optional<std::string> refused_list_;
};

}  // namespace

MergeResult ApplyConfiguration(base::Arena& arena, const schema::Schema& schema,
                               const doc::Value& live, const doc::Value& patch,
                               const MergeOptions& options) {
  MergeResult result;
  const TypeRef root = TypeRef::Of(&schema);
  const std::string error = CheckTyped(arena, root, patch, {.null_is_absent = false});
  if (!error.empty()) {
    result.error = "failed to convert patch object to typed object: " + error;
    return result;
  }
  std::vector<std::string> atomics;
  if (!options.replace_atomics) atomics = FindAtomics(root, patch);
  if (!atomics.empty()) {
    result.error = "invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: ";
    for (const std::string& path : atomics) {
      if (&path != &atomics.front()) result.error += ", ";
      result.error += path;
    }
    return result;
  }
  Merger merger(arena, options);
  result.value = merger.Merge(root, live, patch);
  if (merger.refused_list())
    result.error = *merger.refused_list() + ": cannot merge into this list without its schema";
  return result;
}

namespace {

bool SameHandle(const doc::Value& a, const doc::Value& b) {
  return std::memcmp(&a, &b, sizeof a) == 0;
}

}  // namespace

Overlay::Ref Overlay::New(const doc::Value& value) {
  slots_.push_back({value, kNone});
  return static_cast<Ref>(slots_.size() - 1);
}

Overlay::OpenMap& Overlay::Map(Ref ref) {
  Slot& slot = slots_[ref];
  if (slot.open == kNone) {
    slot.open = static_cast<std::uint32_t>(maps_.size());
    maps_.emplace_back().size = slot.value.size();
  }
  return maps_[slot.open];
}

Overlay::OpenList& Overlay::List(Ref ref) {
  if (slots_[ref].open == kNone) {
    slots_[ref].open = static_cast<std::uint32_t>(lists_.size());
    std::vector<Ref> items;
    const auto values = slots_[ref].value.as_list();
    items.reserve(values.size());
    for (const doc::Value& value : values) items.push_back(New(value));
    lists_.emplace_back().items = std::move(items);
  }
  return lists_[slots_[ref].open];
}

Overlay::Ref Overlay::Find(Ref map, std::string_view key) {
  OpenMap& open = Map(map);
  const auto known = open.members.find(key);
  if (known != open.members.end()) return known->second;
  const doc::Value original = slots_[map].value;
  const doc::Value* value = original.Find(key);
  if (value == nullptr) return kNone;
  const Ref child = New(*value);
  open.members.emplace(key, child);
  return child;
}

void Overlay::Set(Ref map, std::string_view key, Ref child) {
  OpenMap& open = Map(map);
  const bool original = slots_[map].value.Find(key) != nullptr;
  const auto [member, fresh] = open.members.try_emplace(key, child);
  const bool present = fresh ? original : member->second != kNone;
  if (!present) ++open.size;
  if (fresh && !original) open.added.push_back(key);
  member->second = child;
  open.changed = true;
}

void Overlay::Erase(Ref map, std::string_view key) {
  OpenMap& open = Map(map);
  open.members.insert_or_assign(key, kNone);
  --open.size;
  open.changed = true;
}

std::size_t Overlay::Size(Ref list) { return List(list).items.size(); }

Overlay::Ref Overlay::Item(Ref list, std::size_t index) { return List(list).items[index]; }

void Overlay::SetItem(Ref list, std::size_t index, Ref child) {
  OpenList& open = List(list);
  open.items[index] = child;
  open.changed = true;
}

void Overlay::Insert(Ref list, std::size_t index, Ref child) {
  OpenList& open = List(list);
  base::CountWork((open.items.size() - index) / base::kBytesPerUnit);
  open.items.insert(open.items.begin() + static_cast<std::ptrdiff_t>(index), child);
  open.changed = true;
}

void Overlay::EraseItem(Ref list, std::size_t index) {
  OpenList& open = List(list);
  base::CountWork((open.items.size() - index) / base::kBytesPerUnit);
  open.items.erase(open.items.begin() + static_cast<std::ptrdiff_t>(index));
  open.changed = true;
}

// Calls visit(key, value, child) for each member in order, where child is kNone for one that was
// never looked at. Stops at false.
template <typename Visit>
bool Overlay::EachMember(const Slot& slot, const OpenMap& map, Visit&& visit) const {
  for (const doc::MapEntry& entry : slot.value.as_map()) {
    const auto member = map.members.find(entry.key.as_string());
    const bool touched = member != map.members.end();
    if (touched && member->second == kNone) continue;
    if (!visit(entry.key, entry.value, touched ? member->second : kNone)) return false;
  }
  for (const std::string_view key : map.added) {
    const Ref child = map.members.find(key)->second;
    if (child == kNone) continue;
    if (!visit(doc::Value::String(key), doc::Value::Null(), child)) return false;
  }
  return true;
}

bool Overlay::Equals(Ref ref, const doc::Value& value) const {
  const Slot& slot = slots_[ref];
  if (slot.open == kNone) return doc::DataEqual(slot.value, value);
  if (slot.value.is_list()) {
    const OpenList& list = lists_[slot.open];
    if (!value.is_list() || value.size() != list.items.size()) return false;
    for (std::size_t i = 0; i < list.items.size(); ++i) {
      if (!Equals(list.items[i], value.as_list()[i])) return false;
    }
    return true;
  }
  const OpenMap& map = maps_[slot.open];
  if (!value.is_map() || value.size() != map.size) return false;
  return EachMember(slot, map, [&](const doc::Value& key, const doc::Value& held, Ref child) {
    const doc::Value* other = value.FindKey(key);
    return other != nullptr &&
           (child == kNone ? doc::DataEqual(held, *other) : Equals(child, *other));
  });
}

std::size_t Overlay::JsonSize(Ref ref, std::size_t limit) const {
  const Slot& slot = slots_[ref];
  if (slot.open == kNone) return patch::JsonSize(slot.value, limit);
  std::size_t size = 1;
  const auto add = [&](std::size_t bytes) {
    size += bytes + 1;  // and a comma or the closing bracket
    return size <= limit;
  };
  if (slot.value.is_list()) {
    const OpenList& list = lists_[slot.open];
    if (list.items.empty()) return 2;
    for (const Ref item : list.items) {
      if (!add(JsonSize(item, limit - size))) return size;
    }
    return size;
  }
  const OpenMap& map = maps_[slot.open];
  if (map.size == 0) return 2;
  EachMember(slot, map, [&](const doc::Value& key, const doc::Value& held, Ref child) {
    const std::size_t name = patch::JsonSize(key, limit) + 1;
    if (size + name > limit) {
      size += name;
      return false;
    }
    const std::size_t rest = limit - size - name;
    return add(name + (child == kNone ? patch::JsonSize(held, rest) : JsonSize(child, rest)));
  });
  return size;
}

bool Overlay::Freeze(Ref ref, std::size_t depth, doc::Value& out) const {
  constexpr std::uint64_t kWorkOfNode = 8;
  base::CountWork(kWorkOfNode);
  const Slot& slot = slots_[ref];
  out = slot.value;
  if (slot.open == kNone) return true;
  if (depth == 0) return false;
  if (slot.value.is_list()) {
    const OpenList& list = lists_[slot.open];
    bool changed = list.changed;
    std::vector<doc::Value> items(list.items.size());
    for (std::size_t i = 0; i < items.size(); ++i) {
      if (!Freeze(list.items[i], depth - 1, items[i])) return false;
      changed = changed || !SameHandle(items[i], slot.value.as_list()[i]);
    }
    if (changed) out = doc::MakeList(arena_, items);
    return true;
  }
  const OpenMap& map = maps_[slot.open];
  bool changed = map.changed;
  std::vector<doc::MapEntry> entries;
  entries.reserve(map.size);
  const bool done =
      EachMember(slot, map, [&](const doc::Value& key, const doc::Value& held, Ref child) {
        doc::Value member = held;
        if (child != kNone) {
          if (!Freeze(child, depth - 1, member)) return false;
          changed = changed || !SameHandle(member, held);
        }
        entries.push_back({key, member});
        return true;
      });
  if (done && changed) out = doc::MakeMap(arena_, entries);
  return done;
}

namespace {

std::size_t StringSize(std::string_view text) {
  std::size_t size = 2;
  for (const char c : text) {
    const auto u = static_cast<unsigned char>(c);
    if (c == '"' || c == '\\' || c == '\n' || c == '\r' || c == '\t') {
      size += 2;
    } else if (u < 0x20 || c == '<' || c == '>' || c == '&') {
      size += 6;
    } else {
      size += 1;
    }
  }
  return size;
}

std::size_t ScalarSize(const doc::Value& value) {
  char buffer[32];
  switch (value.tag()) {
    case doc::Tag::kNull:
      return 4;
    case doc::Tag::kBool:
      return value.as_bool() ? 4 : 5;
    case doc::Tag::kInt:
      return static_cast<std::size_t>(
          std::to_chars(buffer, buffer + sizeof buffer, value.as_int()).ptr - buffer);
    case doc::Tag::kUint:
      return static_cast<std::size_t>(
          std::to_chars(buffer, buffer + sizeof buffer, value.as_uint()).ptr - buffer);
    case doc::Tag::kDouble:
      return static_cast<std::size_t>(
          std::to_chars(buffer, buffer + sizeof buffer, value.as_double()).ptr - buffer);
    case doc::Tag::kString:
      return StringSize(value.as_string());
    default:
      return 0;
  }
}

}  // namespace

std::size_t DepthOf(const doc::Value& value, std::size_t limit) {
  if (limit == 0 || !base::CountWork(1)) return 1;
  std::size_t deepest = 0;
  if (value.is_list()) {
    for (const doc::Value& item : value.as_list()) {
      deepest = std::max(deepest, DepthOf(item, limit - 1));
      if (deepest >= limit) break;
    }
  } else if (value.is_map()) {
    for (const doc::MapEntry& entry : value.as_map()) {
      deepest = std::max(deepest, DepthOf(entry.value, limit - 1));
      if (deepest >= limit) break;
    }
  }
  return deepest + 1;
}

std::size_t JsonSize(const doc::Value& value, std::size_t limit) {
  if (!value.is_list() && !value.is_map()) return ScalarSize(value);
  std::size_t size = 2;
  if (value.is_list()) {
    for (const doc::Value& item : value.as_list()) {
      if (size > limit) return size;
      size += 1 + JsonSize(item, limit - size);
    }
  } else {
    for (const doc::MapEntry& entry : value.as_map()) {
      if (size > limit) return size;
      size += StringSize(entry.key.as_string()) + 2;
      if (size > limit) return size;
      size += JsonSize(entry.value, limit - size);
    }
  }
  return value.size() == 0 ? size : size - 1;  // one comma less than members
}

}  // namespace portcullis::patch
