#ifndef PORTCULLIS_PROJECT_COVERAGE_AFFECTED_FILES_H_
#define PORTCULLIS_PROJECT_COVERAGE_AFFECTED_FILES_H_

// Works out which other inputs a branch's changes can affect, for --changed-since. A release is a
// Flux or Argo CD object that deploys other objects. Not thread-safe.

#include <span>
#include <string>

#include "input/document.h"
#include "project/git/revisions.h"
#include "project/gitops/flux_variables.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

// Adds to `changed` every file that a changed or deleted kustomization, chart or release includes
// or may have included. `old_releases` are the releases that the changed files defined before the
// change. Returns the files that were added only because of a release.
PathSet AddIncludedFiles(ChangedFiles& changed, std::span<const input::Document> old_releases,
                         GitOpsIndex& index, FluxVariables& variables);

// Returns a changed file that a chart, kustomization or release may read. The result is empty only
// if there is none.
std::string ChangedFileOfBuild(const ChangedFiles& changed, GitOpsIndex& index,
                               FluxVariables& variables);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_AFFECTED_FILES_H_
