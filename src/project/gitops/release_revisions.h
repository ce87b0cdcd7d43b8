#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASE_REVISIONS_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASE_REVISIONS_H_

// Finds releases that point at this git repository, but at a revision that is not checked out, or
// at a path that does not exist. A release is a Flux or Argo CD object that deploys other objects,
// such as a HelmRelease or an Application. Not thread-safe.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "project/files/input_record.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

// If the release deploys another branch, tag or commit than the working tree has, returns one
// reason that names the first such revision. Otherwise returns an empty list.
std::vector<UncheckedReason> WhyOtherRevision(const input::Document& release, GitOpsIndex& index);

// A `path` that does not exist, and the `field` of the release that names it, such as `spec.path`.
struct MissingPath {
  doc::Path field;
  std::string path;
};

class MissingPaths {
 public:
  explicit MissingPaths(GitOpsIndex& index) : index_(index) {}

  // Returns the release's paths that do not exist. It looks only at sources that are certainly this
  // repository: the URL is that of a git remote, or another release uses the source with a
  // directory that exists here.
  std::vector<MissingPath> Of(const input::Document& release);

 private:
  const std::set<std::string_view>& OwnSources();

  GitOpsIndex& index_;
  std::optional<std::set<std::string_view>> own_sources_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASE_REVISIONS_H_
