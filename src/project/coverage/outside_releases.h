#ifndef PORTCULLIS_PROJECT_COVERAGE_OUTSIDE_RELEASES_H_
#define PORTCULLIS_PROJECT_COVERAGE_OUTSIDE_RELEASES_H_

// Finds the Flux and Argo CD objects in the rest of the git repository that deploy the resources
// in a form that the run does not check (docs/gitops.md, "What a run guarantees"). One thread.

#include "project/discovery/found_files.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

// Records each such release as unchecked. `index` and `found` must already have the files of
// `resources`.
void RecordOutsideReleases(const InputPaths& resources, GitOpsIndex& index, FoundFiles& found);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_OUTSIDE_RELEASES_H_
