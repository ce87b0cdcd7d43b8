#include "pattern/overlay.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <unordered_map>
#include <vector>

#include "base/work_meter.h"
#include "doc/edit.h"
#include "doc/expansion.h"
#include "patch/merge_parts.h"
#include "patch/strategic_merge.h"
#include "pattern/anchor.h"
#include "pattern/matcher.h"
#include "pattern/operators.h"
#include "pattern/tree.h"

namespace portcullis::pattern {
namespace {

using doc::Value;
using patch::MergePlace;

// What resolving a part of a patch against the resource came to.
enum class Verdict : std::uint8_t {
  kApplies,
  kConditionFails,  // of a list item: the next one is tried; else nothing is changed at all
  kGlobalFails,     // nothing is changed, unless another item of the list passes
  kError,           // patch and resource do not go together
};

// What a part of a patch is to the resource: nothing to merge, or a plain patch.
using Plain = std::optional<Value>;

// Which anchors stand in a list or map of the patch, at any depth.
struct AnchorsInside {
  bool any = false;  // conditions, global ones, and keys to add
  bool global = false;
  bool adds = false;
};

bool IsCondition(Anchor anchor) {
  return anchor == Anchor::kCondition || anchor == Anchor::kGlobal;
}

class Resolver {
 public:
  explicit Resolver(base::Arena& arena) : arena_(arena) {}

  // To be called for the whole patch first.
  AnchorsInside Survey(const Value& patch) {
    AnchorsInside found;
    const auto join = [&](const AnchorsInside& below) {
      found.any = found.any || below.any;
      found.global = found.global || below.global;
      found.adds = found.adds || below.adds;
    };
    if (patch.is_map()) {
      for (const doc::MapEntry& entry : patch.as_map()) {
        const Anchor anchor = ReadAnchor(entry.key.as_string()).anchor;
        const bool adds = anchor == Anchor::kAddIfMissing;
        join({adds || IsCondition(anchor), anchor == Anchor::kGlobal, adds});
        join(Survey(entry.value));
      }
    } else if (patch.is_list()) {
      for (const Value& item : patch.as_list()) join(Survey(item));
    }
    if (found.any) anchors_.emplace(patch.bits(), found);
    return found;
  }

  // `value` is what the resource has at this place; null if nothing.
  Verdict Resolve(const MergePlace& place, const Value& patch, const Value& value, Plain& out) {
    // One patch can be resolved for each item of a long list.
    if (!MayContinue(patch.is_map() ? kWorkOfKey * patch.size() : 1)) return Verdict::kError;
    if (!Inside(patch).any) {
      out = patch;
      return Verdict::kApplies;
    }
    return patch.is_map() ? ResolveMap(place, patch, value, out)
                          : ResolveList(place, patch, value, out);
  }

  const std::string& error() const { return error_; }

 private:
  static constexpr std::size_t kWorkOfKey = 8;

  struct Condition {
    const Matcher* matcher = nullptr;
    std::size_t bytes = 0;  // of the matcher
  };

  // False, with the error set, if there is no memory or no time for `work` more units.
  bool MayContinue(std::size_t work) {
    const bool has_memory = arena_.MayExpand(0);
    if (has_memory && base::CountWork(work)) return true;
    error_ = has_memory ? "operation interrupted" : doc::kTooLargeToExpand;
    return false;
  }

  AnchorsInside Inside(const Value& patch) const {
    if (!patch.is_map() && !patch.is_list()) return {};
    const auto known = anchors_.find(patch.bits());
    return known == anchors_.end() ? AnchorsInside() : known->second;
  }

  Verdict ResolveMap(const MergePlace& place, const Value& patch, const Value& value, Plain& out) {
    for (const Anchor anchor : {Anchor::kGlobal, Anchor::kCondition}) {
      for (const doc::MapEntry& entry : patch.as_map()) {
        const AnchoredKey key = ReadAnchor(entry.key.as_string());
        if (key.anchor != anchor || Holds(entry.value, value.Find(key.key))) continue;
        return anchor == Anchor::kGlobal ? Verdict::kGlobalFails : Verdict::kConditionFails;
      }
    }
    doc::MapBuilder plain;
    for (const doc::MapEntry& entry : patch.as_map()) {
      AnchoredKey key = ReadAnchor(entry.key.as_string());
      // Conditions only ask, unless there is something to add below them. Anchors that mean nothing
      // in a patch are a part of the key.
      if (IsCondition(key.anchor) && !Inside(entry.value).adds) continue;
      if (!IsCondition(key.anchor) && key.anchor != Anchor::kAddIfMissing) {
        key.key = entry.key.as_string();
      }
      const Value* member = value.Find(key.key);
      if (key.anchor == Anchor::kAddIfMissing && member != nullptr) continue;
      Plain resolved;
      const Verdict verdict = Resolve(place.Member(key.key), entry.value,
                                      member == nullptr ? Value() : *member, resolved);
      if (verdict != Verdict::kApplies) return verdict;
      if (resolved) plain.Set(key.key, *resolved);
    }
    if (plain.size() > 0) out = plain.Build(arena_);
    return Verdict::kApplies;
  }

  bool Holds(const Value& pattern, const Value* value) {
    if (value == nullptr) return false;
    // Resolving what is to be added below checks the rest.
    if (Inside(pattern).adds) return true;
    if (pattern.is_null()) return value->is_null();
    // A text that says the same as a truth value counts as it.
    if (pattern.is_bool()) {
      return MatchScalar(Value::String(pattern.as_bool() ? "true" : "false"), *value);
    }
    const bool has_size = pattern.is_string() || pattern.is_list() || pattern.is_map();
    Condition& condition =
        conditions_[{pattern.tag(), pattern.bits(), has_size ? pattern.size() : 0}];
    if (condition.matcher == nullptr) {
      const std::size_t first_byte = arena_.bytes_used();
      condition.matcher = Matcher::Compile(pattern, arena_);
      condition.bytes = arena_.bytes_used() - first_byte;
    } else {
      base::CountFreed(condition.bytes);  // its memory is used once more
    }
    return condition.matcher->Fits(*value, arena_);
  }

  // An item with anchors changes items of the resource, and never becomes a new one.
  Verdict ResolveList(const MergePlace& place, const Value& patch, const Value& value, Plain& out) {
    ItemEdits edits{place, value.is_list() ? value.as_list() : std::span<const Value>(), {}, {}};
    for (const Value& written : patch.as_list()) {
      if (!MayContinue(1)) return Verdict::kError;
      if (!Inside(written).any) {
        edits.plain.push_back(written);
        continue;
      }
      const Value item = WithNameAsCondition(written, arena_);
      if (item.bits() != written.bits()) Survey(item);
      const Verdict verdict = ResolveItem(item, edits);
      if (verdict != Verdict::kApplies) return verdict;
    }
    if (edits.plain.empty() && edits.changes.empty()) return Verdict::kApplies;
    return place.list == MergePlace::List::kReplace ? WriteWhole(edits, out)
                                                    : WriteByKeys(edits, out);
  }

  struct ItemChange {
    std::size_t index = 0;  // of the resource's item
    Value patch;
  };
  struct ItemEdits {
    MergePlace place;
    std::span<const Value> items;  // of the resource
    std::vector<Value> plain;
    std::vector<ItemChange> changes;
  };

  Verdict ResolveItem(const Value& item, ItemEdits& edits) {
    static constexpr std::string_view kName[] = {"name"};
    // An item that names itself is about that item alone.
    MergePlace identity = edits.place;
    if (identity.keys.empty()) identity.keys = kName;
    const bool named = item.Find(identity.keys[0]) != nullptr;
    const bool guards = Inside(item).global;  // it asks, and changes nothing itself
    bool passed = false;
    bool failed = false;
    bool found = false;
    base::CountWork(edits.items.size());
    for (std::size_t i = 0; i < edits.items.size(); ++i) {
      if (named && !identity.SameItem(item, edits.items[i])) continue;
      found = true;
      Plain resolved;
      const Verdict verdict = Resolve(edits.place.Item(), item, edits.items[i], resolved);
      if (verdict == Verdict::kError) return verdict;
      failed = failed || verdict == Verdict::kGlobalFails;
      if (verdict != Verdict::kApplies) continue;
      passed = true;
      if (guards) continue;
      if (resolved) edits.changes.push_back({i, *resolved});
    }
    if (!found && (named || edits.items.empty())) {
      Plain unused;
      failed = Resolve(edits.place.Item(), item, Value(), unused) == Verdict::kGlobalFails;
    }
    return failed && !passed ? Verdict::kGlobalFails : Verdict::kApplies;
  }

  // The changes name the items by their keys.
  Verdict WriteByKeys(ItemEdits& edits, Plain& out) {
    const std::size_t written = edits.plain.size();
    for (const ItemChange& change : edits.changes) {
      doc::MapBuilder keyed;
      if (change.patch.is_map()) keyed = doc::MapBuilder(change.patch);
      bool has_key = false;
      for (const std::string_view key : edits.place.keys) {
        const Value* value = edits.items[change.index].Find(key);
        if (value == nullptr) continue;
        keyed.Set(key, *value);
        has_key = true;
      }
      if (!has_key) continue;
      if (edits.plain.size() == written)
        edits.plain.push_back(Value::String(patch::kSelectedItems));
      edits.plain.push_back(keyed.Build(arena_));
    }
    if (!edits.plain.empty()) out = doc::MakeList(arena_, edits.plain);
    return Verdict::kApplies;
  }

  // A list without keys is replaced by that of the patch, which therefore has all items.
  Verdict WriteWhole(ItemEdits& edits, Plain& out) {
    std::vector<Value> items(edits.items.begin(), edits.items.end());
    for (const ItemChange& change : edits.changes) {
      auto merged =
          patch::StrategicMerge(arena_, edits.place.Item(), items[change.index], change.patch);
      if (!merged.ok()) {
        error_ = merged.error().message;
        return Verdict::kError;
      }
      items[change.index] = *merged;
    }
    std::erase_if(items, [](const Value& item) { return item.is_null(); });
    std::vector<Value> all;
    for (const Value& item : edits.plain) {
      if (!MayContinue(1)) return Verdict::kError;
      const bool is_there = std::any_of(items.begin(), items.end(), [&](const Value& other) {
        return doc::DataEqual(item, other);
      });
      if (!is_there) all.push_back(item);
    }
    all.insert(all.end(), items.begin(), items.end());
    out = doc::MakeList(arena_, all);
    return Verdict::kApplies;
  }

  base::Arena& arena_;
  std::string error_;
  std::unordered_map<std::uint64_t, AnchorsInside> anchors_;  // by what the containers point at
  // The compiled anchors, by the type, the address and the size of their patterns.
  std::map<std::tuple<doc::Tag, std::uint64_t, std::uint32_t>, Condition> conditions_;
};

}  // namespace

Value WithNameAsCondition(const Value& item, base::Arena& arena) {
  const std::string_view name = item.StringAt("name");
  if (!HasWildcard(name) || name.find("{{") != std::string_view::npos) return item;
  return doc::WithEntry(arena, doc::WithoutEntry(arena, item, "name"), "(name)",
                        Value::String(name));
}

Overlaid ApplyOverlay(const Value& patch, const Value& resource, base::Arena& arena,
                      patch::Positions positions) {
  const auto fail = [&](std::string_view text) -> Overlaid {
    return {resource, arena.CopyString(text)};
  };
  if (patch::DepthOf(patch, kMaxNesting) > kMaxNesting) {
    return fail("the patch is nested more than " + std::to_string(kMaxNesting) + " levels");
  }
  Resolver resolver(arena);
  resolver.Survey(patch);
  Plain plain;
  const Verdict verdict = resolver.Resolve(MergePlace::Of(resource), patch, resource, plain);
  if (verdict == Verdict::kError) return fail(resolver.error());
  if (verdict != Verdict::kApplies || !plain) return {resource, {}};
  const auto merged = patch::StrategicMerge(arena, resource, *plain, positions);
  if (!merged.ok()) return fail(merged.error().message);
  if (merged->is_null()) return fail("the patch deletes the resource itself");
  return {*merged, {}};
}

}  // namespace portcullis::pattern
