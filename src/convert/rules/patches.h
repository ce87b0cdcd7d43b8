#ifndef PORTCULLIS_CONVERT_RULES_PATCHES_H_
#define PORTCULLIS_CONVERT_RULES_PATCHES_H_

// Both forms of a classic mutation as JSON patches in CEL, and a merge also as an
// ApplyConfiguration where that does the same (configuration.h).

#include <vector>

#include "convert/language/scope.h"
#include "patch/strategic_merge.h"

namespace portcullis::convert {

// A list of JSONPatch operations. All steps of a patch read the object as it was before the first.
struct PatchStep {
  Expr operations;
  // What a `foreach` must know to repeat it.
  bool is_idempotent = true;
  bool depends_on_order = true;  // two elements may write the same place
  bool keeps_first = false;      // it adds what is missing
};
using PatchSteps = std::vector<PatchStep>;

// Which items of a list in the object a merge changes without stating an order. Only Kyverno moves
// those to the front.
enum class Moved : std::uint8_t { kNoneOrAll, kElement, kSome };

struct Patch {
  PatchSteps steps;
  Expr error = Bool(false);
  Moved moved = Moved::kNoneOrAll;         // of the init containers
  Moved moved_others = Moved::kNoneOrAll;  // of the containers, or of their `env`
  bool adds_in_list = false;               // an item of a list has `+( )`
  bool merges = false;                     // it is no JSON Patch
  // The same as an ApplyConfiguration, which counts where `applies`. Null if there is none.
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

// The object that is changed.
struct PatchTarget {
  Cases object;
  Expr path;  // the JSON pointer to it: empty, or that of a Pod template
  patch::MergePlace place;
  std::vector<Element> elements;
  Expr has_fixed_positions = Bool(false);  // see patch::Positions
};

// `patchStrategicMerge`. It mirrors src/pattern/overlay.cc and src/patch/strategic_merge.cc.
Patch TranslateMerge(const doc::Value& patch, const PatchTarget& target, const Scope& scope);
// `patchesJson6902`, in which Kyverno creates missing parents and ignores missing removals.
Patch TranslateJsonPatch(std::string_view text, const PatchTarget& target, const Scope& scope);

// `[JSONPatch{op: OP, path: PATH, value: VALUE}]`. `value` may be null.
Expr Operation(std::string_view op, const Expr& path, const Expr& value = nullptr);
// The pointer to a member.
Expr Below(const Expr& path, const Expr& key);
inline Expr OnlyIf(const Expr& condition, const Expr& operations) {
  return If(condition, operations, List({}));
}
// The operations of `body` for each item of a list.
Expr ForEach(const Element& element, const Expr& body, bool is_reversed = false);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_PATCHES_H_
