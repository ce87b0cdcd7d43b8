#ifndef PORTCULLIS_PROJECT_GITOPS_APPLICATION_SETS_H_
#define PORTCULLIS_PROJECT_GITOPS_APPLICATION_SETS_H_

// Expands an Argo CD ApplicationSet into its Applications, without a cluster. It supports the
// generators `list`, `git` and `matrix`, and templates that only insert parameters
// (docs/gitops.md). One thread.

#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "input/document.h"
#include "project/files/input_record.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

// Each Application has the file and line of the ApplicationSet, and lives in `arena`. An error says
// why the ApplicationSet cannot be expanded.
base::Result<std::vector<input::Document>> ApplicationsOf(const input::Document& set,
                                                          GitOpsIndex& index, base::Arena& arena);

// Returns the Applications of an ApplicationSet that can be expanded. For any other release, it
// returns that release.
std::vector<input::Document> ExpandRelease(const input::Document& release, GitOpsIndex& index,
                                           base::Arena& arena);

// Adds the name of a generated Application to `reason`, so that it can be reported for the
// ApplicationSet: "in its Application web, ...".
void NameApplication(const input::Document& application, UncheckedReason& reason);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_APPLICATION_SETS_H_
