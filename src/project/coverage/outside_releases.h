#ifndef PORTCULLIS_PROJECT_COVERAGE_OUTSIDE_RELEASES_H_
#define PORTCULLIS_PROJECT_COVERAGE_OUTSIDE_RELEASES_H_

// Finds manifests that Flux or Argo CD deploys differently from how the run checks them. For
// example, the run checks apps/, and a Kustomization in clusters/ patches those files
// (docs/gitops.md, "What a run guarantees"). Paths are absolute. One thread.

#include "project/discovery/found_files.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

// `source` is a directory that a release deploys. Returns the first file or kustomization in it
// whose deployed form the run does not check; empty if there is none. Excluded paths do not count.
std::string FirstUncheckedPart(const std::string& source, GitOpsIndex& index,
                               const FoundFiles& found);

// Records a release as unchecked if it is outside the inputs and deploys `resources` in a form that
// the run does not see. `index` and `found` must already have the files of `resources`.
void RecordOutsideReleases(const InputPaths& resources, GitOpsIndex& index, FoundFiles& found);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_OUTSIDE_RELEASES_H_
