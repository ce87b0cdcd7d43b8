#ifndef PORTCULLIS_PROJECT_GITOPS_APPLICATION_SETS_H_
#define PORTCULLIS_PROJECT_GITOPS_APPLICATION_SETS_H_

// Expands an Argo CD ApplicationSet into its Applications, without a cluster. It supports the
// generators `list`, `git` and `matrix`, and templates that only insert parameters
// (docs/reference/checking-files.md). Not thread-safe.

#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "input/document.h"
#include "project/files/input_record.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

// Returns the Applications that `set` generates, or an error that says why it cannot be expanded.
// Each Application has the file and line of the ApplicationSet, and lives in `arena`.
base::Result<std::vector<input::Document>> ApplicationsOf(const input::Document& set,
                                                          GitOpsIndex& index, base::Arena& arena);

// Returns the generated Applications if `release` is an ApplicationSet that can be expanded. For
// any other object, such as a HelmRelease, returns a list that holds only that object.
std::vector<input::Document> ExpandRelease(const input::Document& release, GitOpsIndex& index,
                                           base::Arena& arena);

// Adds the name of a generated Application to `reason`, which says why that Application was not
// checked. The reason can then be reported on the ApplicationSet: "in its Application web, ...".
void NameApplication(const input::Document& application, UncheckedReason& reason);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_APPLICATION_SETS_H_
