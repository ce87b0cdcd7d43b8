#ifndef PORTCULLIS_BASELINE_FIELD_EDITS_H_
#define PORTCULLIS_BASELINE_FIELD_EDITS_H_

// Changes many fields of an object at once. doc::SetAt copies a list for each changed item, which
// is too slow for a search that repairs a thousand items, a thousand times. Thread-safe.

#include <optional>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::baseline {

struct FieldEdit {
  // The field's path in the original object. It is borrowed, and never empty.
  doc::PathView path;
  // The field's new value. Without one, the field is removed.
  std::optional<doc::Value> value;

  bool removes_item() const { return !value && path.back().is_index(); }
};

// Applies the edits in their order, and creates missing parents. List items are removed last, so
// that all paths stay valid. Fails if a value cannot be set, for example below a string.
base::Result<doc::Value> WithEdits(const doc::Value& object, std::vector<FieldEdit> edits,
                                   base::Arena& arena);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_FIELD_EDITS_H_
