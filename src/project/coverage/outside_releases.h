#ifndef PORTCULLIS_PROJECT_COVERAGE_OUTSIDE_RELEASES_H_
#define PORTCULLIS_PROJECT_COVERAGE_OUTSIDE_RELEASES_H_

// Detects when Flux or Argo CD deploys something other than what the run has checked. For example,
// the user checks apps/, but a Flux Kustomization in clusters/ patches those manifests
// (docs/gitops.md, "What a run guarantees").
//
// A release is a Flux or Argo CD object that deploys other objects, such as a HelmRelease or an
// Application. Paths are absolute. Not thread-safe.

#include "project/discovery/found_files.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

// `source` is a path that a release deploys. Returns the first of its files or kustomizations whose
// deployed form the run does not check. Returns an empty string if everything is checked or was
// excluded by the user.
std::string FirstUncheckedPart(const std::string& source, GitOpsIndex& index,
                               const FoundFiles& found);

// Finds the releases elsewhere in the repository that change the manifests in `resources`, the
// paths that the user asked to check. Records those releases in `found` as unchecked. `index` and
// `found` must already know the files of `resources`.
void RecordOutsideReleases(const InputPaths& resources, GitOpsIndex& index, FoundFiles& found);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_OUTSIDE_RELEASES_H_
