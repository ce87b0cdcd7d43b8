#ifndef PORTCULLIS_PATCH_STRATEGIC_MERGE_H_
#define PORTCULLIS_PATCH_STRATEGIC_MERGE_H_

// Strategic merge as classic Kyverno policies have it (docs/spec/kyverno-classic.md 8.3, stage b):
// maps are merged, null deletes, lists of a built-in kind are merged by their keys, and all other
// lists are replaced. Items that are there keep their place, changed or not, and new ones come
// first. But if a list of the patch states an order, its items come first in that order. An item
// whose key is null is skipped.
//
// `$patch: delete` deletes the map that holds it, `$patch: replace` replaces it; an element
// `{$patch: replace}` of a list replaces the list by its other elements.
//
// How lists are merged is a table of constants (merge_place.cc): the keys that Kubernetes 1.21
// declares for its kinds. Kyverno knows no later ones.
//
// The result lives in the arena and shares what did not change. Pure functions, thread-safe.

#include <cstdint>
#include <span>
#include <string_view>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::patch {

struct MergeType;  // merge_place.cc

// How a value is merged, by where it stands in an object.
struct MergePlace {
  enum class List : std::uint8_t {
    kReplace,
    kByKeys,  // items with equal `keys` are one
    kUnion,   // of scalars
  };
  List list = List::kReplace;
  std::span<const std::string_view> keys;
  const MergeType* type = nullptr;  // of the value or, for a list, of its items; null: unknown

  // The place of an object as a whole, by its apiVersion and kind.
  static MergePlace Of(const doc::Value& object);
  // The place of a member of a map.
  MergePlace Member(std::string_view name) const;
  // The place of an item of a list.
  MergePlace Item() const { return {List::kReplace, {}, type}; }

  // Are these two items of the list at this place one and the same? A key after the first that one
  // of them leaves out fits any value.
  bool SameItem(const doc::Value& a, const doc::Value& b) const;
};

// Whether these items of a patch state an order for the keyed list at `place`: they name two or
// more items that stay, or one of them has nothing but its keys.
bool StatesOrder(const MergePlace& place, std::span<const doc::Value> items);

// As an item of a keyed list in a patch: the items after it were selected by anchors, so they state
// no order.
inline constexpr std::string_view kSelectedItems = "$selected";

// Whether a stated order moves the items that the object has. New items go where it says anyway.
enum class Positions : std::uint8_t { kMayChange, kFixed };

// Error: a map meets a list or a scalar, or `$patch` has an unknown value.
base::Result<doc::Value> StrategicMerge(base::Arena& arena, const doc::Value& object,
                                        const doc::Value& patch,
                                        Positions positions = Positions::kMayChange);

// The same for a part of an object. `value` null: there is none yet. A result that is null: there
// is nothing at the place any more.
base::Result<doc::Value> StrategicMerge(base::Arena& arena, const MergePlace& place,
                                        const doc::Value& value, const doc::Value& patch,
                                        Positions positions = Positions::kMayChange);

}  // namespace portcullis::patch

#endif  // PORTCULLIS_PATCH_STRATEGIC_MERGE_H_
