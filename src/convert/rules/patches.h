#ifndef PORTCULLIS_CONVERT_RULES_PATCHES_H_
#define PORTCULLIS_CONVERT_RULES_PATCHES_H_

// Translates `patchStrategicMerge` and `patchesJson6902` into JSON patches in CEL. A merge is also
// translated into an ApplyConfiguration if that has the same effect (configuration.h).

#include <vector>

#include "convert/language/scope.h"
#include "patch/strategic_merge.h"

namespace portcullis::convert {

// A list of JSONPatch operations. All steps of a patch read the object as it was before the first.
struct PatchStep {
  Expr operations;
  // The remaining members tell a `foreach` how it may repeat this step.
  bool is_idempotent = true;
  bool depends_on_order = true;  // true if two elements may write the same field
  bool keeps_first = false;      // true if the step only adds a missing field
};
using PatchSteps = std::vector<PatchStep>;

// Says which items of a list a merge changes without stating their order. Kyverno moves such items
// to the front, and the new policy does not.
enum class Moved : std::uint8_t { kNoneOrAll, kElement, kSome };

struct Patch {
  PatchSteps steps;
  Expr error = Bool(false);
  Moved moved = Moved::kNoneOrAll;         // which init containers Kyverno would move
  Moved moved_others = Moved::kNoneOrAll;  // which containers or `env` entries it would move
  bool adds_in_list = false;               // true if a list item has the anchor `+( )`
  bool merges = false;                     // true for a strategic merge, false for a JSON Patch
  // The same change as an ApplyConfiguration, to be used if `applies` is true. It is null if the
  // patch has no such form.
  Expr configuration = nullptr;
  Expr applies = Bool(true);
};

// An element of an enclosing `foreach`.
struct Element {
  Expr list;
  Case item;
  Expr index;
  Expr applies = Bool(true);  // the preconditions of the loop
};

// The object that a patch changes.
struct PatchTarget {
  Cases object;
  Expr path;  // The JSON pointer to the patched object: empty, or the path of a Pod template.
  patch::MergePlace place;
  std::vector<Element> elements;
  // True if the object's lists must not be reordered (see patch::Positions).
  Expr has_fixed_positions = Bool(false);
};

// Translates `patchStrategicMerge`. The result must agree with src/pattern/overlay.cc and
// src/patch/strategic_merge.cc.
Patch TranslateMerge(const doc::Value& patch, const PatchTarget& target, const Scope& scope);
// Translates `patchesJson6902`. As in Kyverno, missing parents are created, and removing a missing
// field does nothing.
Patch TranslateJsonPatch(std::string_view text, const PatchTarget& target, const Scope& scope);

// Returns `[JSONPatch{op: OP, path: PATH, value: VALUE}]`. If `value` is null, that field is left
// out.
Expr Operation(std::string_view op, const Expr& path, const Expr& value = nullptr);
// Returns CEL for the JSON pointer `path` with the escaped `key` appended.
Expr Below(const Expr& path, const Expr& key);
inline Expr OnlyIf(const Expr& condition, const Expr& operations) {
  return If(condition, operations, List({}));
}
// Returns the operations of `body`, repeated for each item of `element.list`.
Expr ForEach(const Element& element, const Expr& body, bool is_reversed = false);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_PATCHES_H_
