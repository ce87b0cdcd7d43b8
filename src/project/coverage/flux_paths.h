#ifndef PORTCULLIS_PROJECT_COVERAGE_FLUX_PATHS_H_
#define PORTCULLIS_PROJECT_COVERAGE_FLUX_PATHS_H_

// What a release finds at its path that a search of files does not show: hidden manifests, and
// mistakes that keep Flux from applying anything (docs/gitops.md). One thread.

#include <string>
#include <vector>

#include "base/error.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

struct HiddenManifest {
  std::string file;    // as the user would write it
  std::string parent;  // the absolute directory with the first hidden name of its path
};

// The manifests that a search of `directory` omits only because a name begins with a dot. Those
// that Flux omits too, such as `.github`, are left out.
std::vector<HiddenManifest> HiddenManifestsIn(const std::string& directory, SearchFilter& filter);

// Why a Flux Kustomization would fail before it applies an object. Kustomizations that change their
// objects are not looked into.
base::ErrorList ObstaclesOf(const input::Document& release, GitOpsIndex& index);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_FLUX_PATHS_H_
