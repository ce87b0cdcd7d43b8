#ifndef PORTCULLIS_PROJECT_COVERAGE_FLUX_PATHS_H_
#define PORTCULLIS_PROJECT_COVERAGE_FLUX_PATHS_H_

// Inspects the directory that a Flux Kustomization deploys for two things that the normal search
// for manifests misses: hidden files, such as apps/.old/pod.yaml, and mistakes that keep Flux from
// applying anything (docs/gitops.md). Not thread-safe.

#include <string>
#include <vector>

#include "base/error.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

struct HiddenManifest {
  std::string file;  // the path as the user would write it
  // The absolute directory that contains the hidden name: /repo/apps for apps/.old/pod.yaml.
  std::string parent;
};

// Returns the manifests below `directory` that the normal search skips only because a file or
// directory name begins with a dot. Names that Flux skips too, such as `.github`, are left out.
std::vector<HiddenManifest> HiddenManifestsIn(const std::string& directory, SearchFilter& filter);

// Returns the errors that would stop the Flux Kustomization `release` before it applies anything,
// such as an invalid variable name or an object that is defined twice. It does not look for
// duplicates below a kustomization.yaml that changes its objects, because it may rename them.
base::ErrorList ObstaclesOf(const input::Document& release, GitOpsIndex& index);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_FLUX_PATHS_H_
