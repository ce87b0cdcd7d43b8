#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASE_REVISIONS_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASE_REVISIONS_H_

// Finds Flux and Argo CD releases that point at this git repository, but at a revision that is not
// checked out, or at a path that does not exist. One thread.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "project/files/input_record.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

// Returns a reason for each source of the release that names another branch, tag or commit than the
// working tree has.
std::vector<UncheckedReason> WhyOtherRevision(const input::Document& release, GitOpsIndex& index);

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
