#ifndef PORTCULLIS_PROJECT_COVERAGE_FLUX_PATHS_H_
#define PORTCULLIS_PROJECT_COVERAGE_FLUX_PATHS_H_

// Inspects the directory that a Flux Kustomization deploys for two things that the normal file
// search misses: manifests with hidden names, and mistakes that keep Flux from applying anything
// (docs/gitops.md). One thread.

#include <string>
#include <vector>

#include "base/error.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

struct HiddenManifest {
  std::string file;  // as the user would write it
  // The absolute directory that contains the hidden name: /repo/apps for apps/.old/pod.yaml.
  std::string parent;
};

// The manifests that a search of `directory` omits only because a name begins with a dot. Those
// that Flux omits too, such as `.github`, are left out.
std::vector<HiddenManifest> HiddenManifestsIn(const std::string& directory, SearchFilter& filter);

// Returns the errors with which a Flux Kustomization would fail before it applies anything, such as
// an invalid variable name or an object that is defined twice. It does not look for duplicates
// inside a kustomization that changes its objects.
base::ErrorList ObstaclesOf(const input::Document& release, GitOpsIndex& index);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_FLUX_PATHS_H_
