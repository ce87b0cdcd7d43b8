#include "patch/strategic_merge.h"

#include <algorithm>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/shorten.h"
#include "base/work_meter.h"
#include "doc/edit.h"
#include "doc/expansion.h"
#include "json/json.h"
#include "patch/merge_parts.h"

namespace portcullis::patch {
namespace {

using doc::Value;
using Merged = base::Result<Value>;

constexpr std::string_view kDirective = "$patch";
constexpr std::size_t kMaxPatchDepth = 500;

std::string_view NodeKindName(const Value& value) {
  if (value.is_map()) return "MappingNode";
  return value.is_list() ? "SequenceNode" : "ScalarNode";
}

// Null: nothing is there yet, so anything may come.
bool GoTogether(const Value& value, const Value& patch) {
  return value.is_null() || NodeKindName(value) == NodeKindName(patch);
}

enum class Directive : std::uint8_t { kMerge, kReplace, kDelete };

base::Result<Directive> ReadDirective(const Value& map) {
  const Value* directive = map.Find(kDirective);
  if (directive == nullptr) return Directive::kMerge;
  const std::string text = directive->is_string() ? std::string(directive->as_string())
                                                  : json::Excerpt(*directive, base::kLongestText);
  if (text == "merge") return Directive::kMerge;
  if (text == "replace") return Directive::kReplace;
  if (text == "delete") return Directive::kDelete;
  return base::Error(base::ErrorCode::kInvalid, "unknown patch strategy '" + text + "'");
}

bool IsSelectedMark(const Value& item) {
  return item.is_string() && item.as_string() == kSelectedItems;
}

// A variable without a value gives such a key.
bool HasNullKey(const MergePlace& place, const Value& item) {
  const Value* key = item.Find(place.keys[0]);
  return key != nullptr && key->is_null();
}

base::Error Interrupted() { return {base::ErrorCode::kResourceLimit, "operation interrupted"}; }

class StrategicMerger {
 public:
  StrategicMerger(base::Arena& arena, Positions positions) : arena_(arena), positions_(positions) {}

  // Null in place of `value` or of the result: nothing is there.
  Merged Merge(const MergePlace& place, const Value& value, const Value& patch) {
    if (!base::CountWork(1 + (value.is_list() ? value.size() : 0))) return Interrupted();
    if (patch.is_null()) return Value();
    // One patch can be merged into each item of a long list.
    if (!arena_.MayExpand(0))
      return base::Error(base::ErrorCode::kResourceLimit, std::string(doc::kTooLargeToExpand));
    if (!GoTogether(value, patch)) {
      return base::Error(base::ErrorCode::kInvalid,
                         "wrong node kind: expected " + std::string(NodeKindName(value)) +
                             " but got " + std::string(NodeKindName(patch)) + ": node contents:\n" +
                             json::Excerpt(patch, base::kLongestText) + "\n");
    }
    if (patch.is_map()) return MergeMaps(place, value, patch);
    if (patch.is_list()) return MergeLists(place, value, patch);
    // What stands in the place of a text is one: `replicas: 3` over "2" is "3".
    if (value.is_string() && !patch.is_string()) {
      constexpr std::size_t kLongestNumber = 32;
      return Value::String(json::WriteWithin(patch, kLongestNumber, arena_).value());
    }
    return patch;
  }

 private:
  Merged MergeMaps(const MergePlace& place, const Value& value, const Value& patch) {
    PC_ASSIGN(const Directive directive, ReadDirective(patch));
    if (directive == Directive::kDelete) return Value();
    const bool replaces = directive == Directive::kReplace;
    const bool is_new = value.is_null() || replaces;
    doc::MapBuilder out;
    if (!is_new) out = doc::MapBuilder(value);
    for (const std::uint32_t at : doc::KeyOrder(patch)) {
      const doc::MapEntry& entry = patch.as_map()[at];
      const std::string_view key = entry.key.as_string();
      if (key == kDirective) continue;
      const Value* member = out.Find(key);
      PC_ASSIGN(const Value merged,
                Merge(place.Member(key), member == nullptr ? Value() : *member, entry.value));
      if (merged.is_null()) {
        out.Remove(key);
      } else {
        out.Set(entry.key, merged);
      }
    }
    return out.Build(arena_);
  }

  Merged MergeLists(const MergePlace& place, const Value& value, const Value& patch) {
    // `{$patch: replace}` among the items is about the whole list.
    bool replaces = place.list == MergePlace::List::kReplace || value.is_null();
    std::vector<Value> items;
    items.reserve(patch.size());
    for (const Value& item : patch.as_list()) {
      if (item.is_map() && item.size() == 1 && item.Find(kDirective) != nullptr) {
        PC_ASSIGN(const Directive directive, ReadDirective(item));
        if (directive == Directive::kDelete) return Value();
        replaces = replaces || directive == Directive::kReplace;
      } else {
        items.push_back(item);
      }
    }
    switch (place.list) {
      case MergePlace::List::kReplace:
        return doc::MakeList(arena_, items);
      case MergePlace::List::kUnion:
        return Unite(replaces ? Value() : value, items);
      case MergePlace::List::kByKeys:
        break;
    }
    return MergeByKeys(place, replaces ? Value() : value, items);
  }

  // The items of the patch come first.
  Merged Unite(const Value& value, std::vector<Value>& items) {
    if (!value.is_list()) return doc::MakeList(arena_, items);
    std::unordered_map<std::uint32_t, std::vector<std::size_t>> known;
    for (std::size_t i = 0; i < items.size(); ++i) known[Hash(items[i])].push_back(i);
    for (const Value& item : value.as_list()) {
      if (!base::CountWork(1)) return Interrupted();
      const auto alike = known.find(Hash(item));
      if (alike == known.end() ||
          std::none_of(alike->second.begin(), alike->second.end(),
                       [&](std::size_t i) { return doc::DataEqual(items[i], item); })) {
        items.push_back(item);
      }
    }
    return doc::MakeList(arena_, items);
  }

  static std::uint32_t Hash(const Value& value) {
    return value.is_list() || value.is_map() ? 1U : doc::HashKey(value);
  }

  // An item of the patch changes the item with its keys, or is a new one.
  Merged MergeByKeys(const MergePlace& place, const Value& value, std::span<const Value> items) {
    constexpr std::size_t kWorkOfSlot = 8;
    std::vector<Value> slots;
    std::unordered_multimap<std::uint32_t, std::size_t> by_key;
    const auto add = [&](const Value& item) {
      base::CountWork(kWorkOfSlot);
      by_key.emplace(FirstKeyHash(place, item), slots.size());
      slots.push_back(item);
    };
    if (value.is_list()) {
      for (const Value& item : value.as_list()) add(item);
    }
    const std::size_t held = slots.size();
    bool is_ordered =
        StatesOrder(place, {items.begin(), std::ranges::find_if(items, IsSelectedMark)});
    std::vector<std::size_t> front;
    for (const Value& item : items) {
      if (IsSelectedMark(item)) is_ordered = false;
      if (IsSelectedMark(item) || HasNullKey(place, item)) continue;
      const std::size_t found = FindSlot(place, slots, by_key, item);
      if (found == slots.size()) {
        PC_ASSIGN(const Value made, Merge(place.Item(), Value(), item));
        if (made.is_null()) continue;
        add(made);
        front.push_back(found);
      } else {
        PC_ASSIGN(slots[found], Merge(place.Item(), slots[found], item));
        if (is_ordered && !slots[found].is_null()) front.push_back(found);
      }
    }
    return Arranged(slots, held, front);
  }

  // The slots of `front`, and then the others. The first `held` slots are the object's own items,
  // and a null slot has been deleted.
  Value Arranged(std::vector<Value>& slots, std::size_t held, std::span<const std::size_t> front) {
    auto* const out = arena_.AllocateArray<Value>(slots.size());
    std::size_t size = 0;
    const auto take = [&](Value& slot) {
      if (!slot.is_null()) out[size++] = std::exchange(slot, Value());
    };
    std::size_t next = 0;
    for (const std::size_t slot : front) {
      if (slot >= held || positions_ == Positions::kMayChange) {
        take(slots[slot]);
        continue;
      }
      while (next + 1 < held && slots[next].is_null()) ++next;
      take(slots[next]);
    }
    std::ranges::for_each(slots, take);
    return Value::List({out, size});
  }

  static std::uint32_t FirstKeyHash(const MergePlace& place, const Value& item) {
    const Value* key = item.Find(place.keys[0]);
    return key == nullptr ? 0 : Hash(*key);
  }

  // The number of slots if there is none. An item that has the very same keys goes before one that
  // merely does not contradict, and then the first one.
  static std::size_t FindSlot(const MergePlace& place, const std::vector<Value>& slots,
                              const std::unordered_multimap<std::uint32_t, std::size_t>& by_key,
                              const Value& item) {
    std::pair<bool, std::size_t> best(true, slots.size());
    const auto [begin, end] = by_key.equal_range(FirstKeyHash(place, item));
    for (auto it = begin; it != end; ++it) {
      const Value& other = slots[it->second];
      base::CountWork(1);
      if (!place.SameItem(item, other)) continue;
      const bool loose =
          std::any_of(place.keys.begin(), place.keys.end(), [&](std::string_view key) {
            return (item.Find(key) == nullptr) != (other.Find(key) == nullptr);
          });
      best = std::min(best, {loose, it->second});
    }
    return best.second;
  }

  base::Arena& arena_;
  Positions positions_;
};

}  // namespace

bool StatesOrder(const MergePlace& place, std::span<const Value> items) {
  const auto is_key = [&](const doc::MapEntry& entry) {
    return std::ranges::count(place.keys, entry.key.as_string()) != 0;
  };
  std::size_t named = 0;
  for (const Value& item : items) {
    if (doc::Member(item, place.keys[0]) == nullptr || item.StringAt(kDirective) == "delete")
      continue;
    if (++named == 2 || std::ranges::all_of(item.as_map(), is_key)) return true;
  }
  return false;
}

Merged StrategicMerge(base::Arena& arena, const MergePlace& place, const Value& value,
                      const Value& patch, Positions positions) {
  if (DepthOf(patch, kMaxPatchDepth) > kMaxPatchDepth) {
    return base::Error(
        base::ErrorCode::kResourceLimit,
        "the patch is nested more than " + std::to_string(kMaxPatchDepth) + " levels");
  }
  return StrategicMerger(arena, positions).Merge(place, value, patch);
}

Merged StrategicMerge(base::Arena& arena, const Value& object, const Value& patch,
                      Positions positions) {
  PC_ASSIGN(const Value merged,
            StrategicMerge(arena, MergePlace::Of(object), object, patch, positions));
  // Deleting from a missing map leaves an empty one, as in kyaml, except for the annotations.
  const Value* annotations = doc::LookupKeys(merged, {"metadata", "annotations"});
  if (annotations == nullptr || !annotations->is_map() || annotations->size() != 0 ||
      doc::LookupKeys(object, {"metadata", "annotations"}) != nullptr) {
    return merged;
  }
  return doc::RemoveAt(arena, merged, doc::Path{"metadata", "annotations"});
}

}  // namespace portcullis::patch
