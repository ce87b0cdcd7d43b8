#ifndef PORTCULLIS_PROJECT_GITOPS_FLUX_REFUSALS_H_
#define PORTCULLIS_PROJECT_GITOPS_FLUX_REFUSALS_H_

// Finds what makes the `postBuild` step of a Flux Kustomization fail, so that Flux deploys none of
// its objects (docs/gitops.md). Flux writes each object as YAML without needless quotes,
// substitutes in that text, and parses it again. So `schedule: "${SCHEDULE}"` fails with the value
// `*/5 * * * *`.
//
// Only certain failures are reported, and no message has a variable's value, which may be a secret.
// The functions are pure.

#include <string_view>
#include <vector>

#include "base/error.h"
#include "doc/path.h"
#include "doc/value.h"
#include "input/document.h"
#include "project/gitops/substitution.h"

namespace portcullis::project {

// A field that keeps Flux from building its object.
struct RefusedField {
  doc::Path path;
  base::Error warning;
};

// Returns the fields of the document that Flux cannot build with the variables of `scope`.
std::vector<RefusedField> FindRefusedFields(const input::Document& document,
                                            const VariableScope& scope);

// Adds a warning to `scope` for each key that is no variable name in the map at `path` of `source`.
void NoteRefusedNames(const input::Document& source, const doc::Path& path, VariableScope& scope);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_FLUX_REFUSALS_H_
