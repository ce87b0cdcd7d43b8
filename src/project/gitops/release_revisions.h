#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASE_REVISIONS_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASE_REVISIONS_H_

// Releases that take from this repository what the working tree does not have: another revision, or
// a path that does not exist. One thread.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "project/files/input_record.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

// Why the working tree is not what the release deploys; empty if it is.
std::vector<HoleReason> WhyOtherRevision(const input::Document& release, GitOpsIndex& index);

struct MissingPath {
  doc::Path field;
  std::string path;
};

class MissingPaths {
 public:
  explicit MissingPaths(GitOpsIndex& index) : index_(index) {}

  // Only those of a source that is certainly this repository: it has the URL of a remote, or
  // another release takes a directory from it that exists here.
  std::vector<MissingPath> Of(const input::Document& release);

 private:
  const std::set<std::string_view>& OwnSources();

  GitOpsIndex& index_;
  std::optional<std::set<std::string_view>> own_sources_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASE_REVISIONS_H_
