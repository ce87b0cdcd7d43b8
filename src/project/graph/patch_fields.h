#ifndef PORTCULLIS_PROJECT_GRAPH_PATCH_FIELDS_H_
#define PORTCULLIS_PROJECT_GRAPH_PATCH_FIELDS_H_

// Which fields of which objects a kustomization may change, found without building it. The answer
// errs towards a change: selectors and regular expressions are taken to match. Values live in the
// arena. Thread-safe.

#include <string>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "input/document.h"

namespace portcullis::project {

struct PatchedField {
  std::string pointer;  // as in JSON Patch; empty for the whole object
  doc::Value value;     // a scalar; null if the field is removed or its value is unknown
};

struct PatchFields {
  doc::Value target;  // `group`, `kind` and `name`, each optional
  std::vector<PatchedField> fields;
  std::string file = {};          // absolute; empty for an inline patch
  bool merges_by_target = false;  // a merge patch with an explicit `target`
  input::Document body = {};      // a merge patch or a list of operations; null for other changes
  std::string_view text = {};     // of an inline patch

  bool MaySelect(const input::Document& object) const;
};

// The patches, replacements, merging generators and transformers of a kustomization in
// `directory`.
std::vector<PatchFields> PatchFieldsOf(const doc::Value& kustomization,
                                       const std::string& directory, base::Arena& arena);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_PATCH_FIELDS_H_
