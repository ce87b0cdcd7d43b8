#ifndef PORTCULLIS_PROJECT_GIT_WORKING_TREE_H_
#define PORTCULLIS_PROJECT_GIT_WORKING_TREE_H_

// The git revisions that a working tree stands for: what is checked out, and the branches that a
// change is made for (docs/gitops.md). Asks git and the variables of CI systems, and never fetches.

#include <functional>
#include <set>
#include <string>
#include <string_view>

namespace portcullis::project {

class WorkingTree {
 public:
  // `repository` is empty outside of git.
  explicit WorkingTree(const std::string& repository);

  // `revision` is a branch, a tag, a full reference or a commit, which may be abbreviated.
  bool StandsFor(std::string_view revision) const;

 private:
  std::set<std::string, std::less<>> names_;
  std::string commit_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GIT_WORKING_TREE_H_
