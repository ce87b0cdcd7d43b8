#ifndef PORTCULLIS_PROJECT_GITOPS_APPLICATION_SETS_H_
#define PORTCULLIS_PROJECT_GITOPS_APPLICATION_SETS_H_

// The Applications that an Argo CD ApplicationSet generates, where the checkout alone decides that:
// with the generators `list`, `git` and `matrix`, and a template of plain parameters
// (docs/gitops.md). One thread.

#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "input/document.h"
#include "project/files/input_record.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

// Each Application has the file and place of the set, and lives in `arena`. The message of an error
// says why the set is unchecked.
base::Result<std::vector<input::Document>> ApplicationsOf(const input::Document& set,
                                                          GitOpsIndex& index, base::Arena& arena);

// The Applications of an ApplicationSet that can be expanded. Any other release stands for itself.
std::vector<input::Document> ExpandRelease(const input::Document& release, GitOpsIndex& index,
                                           base::Arena& arena);

// Turns a reason about a generated Application into one about its set.
void NameApplication(const input::Document& application, HoleReason& reason);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_APPLICATION_SETS_H_
