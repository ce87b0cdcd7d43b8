#ifndef PORTCULLIS_PATTERN_OVERLAY_H_
#define PORTCULLIS_PATTERN_OVERLAY_H_

// `mutate.patchStrategicMerge` with its anchors (docs/spec/kyverno-classic.md 8.3): `(name): "*"`
// picks the elements that are changed, `+(runAsNonRoot): true` adds what is missing.
//
// The anchors are resolved against the resource, which gives a plain patch, and that is merged by
// the keys of the resource's kind (patch/strategic_merge.h). Elements that the patch does not
// mention stay as they are, and in their order. Pure function; the result lives in the arena and
// shares what did not change.

#include <string_view>

#include "base/arena.h"
#include "doc/value.h"
#include "patch/strategic_merge.h"

namespace portcullis::pattern {

struct Overlaid {
  doc::Value object;       // equal to the resource when no condition held
  std::string_view error;  // not empty: patch and resource do not go together

  bool ok() const { return error.empty(); }
};

// For a list item with anchors: a `name` with wildcards selects items, as `(name)` does.
doc::Value WithNameAsCondition(const doc::Value& item, base::Arena& arena);

// `patch` must have no variables left.
Overlaid ApplyOverlay(const doc::Value& patch, const doc::Value& resource, base::Arena& arena,
                      patch::Positions positions = patch::Positions::kMayChange);

}  // namespace portcullis::pattern

#endif  // PORTCULLIS_PATTERN_OVERLAY_H_
