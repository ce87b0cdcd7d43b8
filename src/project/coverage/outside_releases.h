#ifndef PORTCULLIS_PROJECT_COVERAGE_OUTSIDE_RELEASES_H_
#define PORTCULLIS_PROJECT_COVERAGE_OUTSIDE_RELEASES_H_

// Compares what releases deploy with what the run checks, by following their paths through the
// graph (docs/gitops.md, "What a run guarantees"). Paths are absolute. One thread.

#include "project/discovery/found_files.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

// A file or kustomization below `source` that the run does not check as it is deployed from
// there; empty if there is none. Excluded paths do not count.
std::string FirstUncheckedPart(const std::string& source, GitOpsIndex& index,
                               const FoundFiles& found);

// Records the releases outside the inputs that deploy the resources in a form that is not checked.
// `index` and `found` must already have the files of `resources`.
void RecordOutsideReleases(const InputPaths& resources, GitOpsIndex& index, FoundFiles& found);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_OUTSIDE_RELEASES_H_
