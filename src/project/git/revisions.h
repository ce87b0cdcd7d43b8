#ifndef PORTCULLIS_PROJECT_GIT_REVISIONS_H_
#define PORTCULLIS_PROJECT_GIT_REVISIONS_H_

// What git knows about the files of a repository: which have changed, and what they were. Asks the
// `git` of the machine, and never changes the repository, its index or its working tree. Not
// thread-safe.

#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "project/system/paths.h"

namespace portcullis::project {

// Returns the root of the repository that contains the directory, or an error if there is none.
base::Result<std::string> RepositoryWith(const std::string& folder);
// Returns the ID of the commit that a branch, tag or other revision names.
base::Result<std::string> CommitOf(const std::string& revision, const std::string& repository);

// The files that differ from a revision: committed since, changed or deleted in the working tree,
// or new and not ignored.
class ChangedFiles {
 public:
  // Compares with where the current branch left `revision`, so that what others did there since
  // does not count. `folder` lies in the repository.
  static base::Result<ChangedFiles> Since(const std::string& revision, const std::string& folder);

  // Whether the file has changed, or any file below the folder.
  bool Contains(const std::string& path) const;

  // A changed or deleted file as it was.
  struct OldFile {
    std::string path;  // absolute
    std::string text;
  };
  // Those with manifests that lie at or below one of the paths. What git does not give is left out.
  std::vector<OldFile> Before(const std::vector<std::string>& paths) const;
  PathSet& files() { return files_; }  // absolute

 private:
  PathSet files_;
  std::string repository_;
  std::string commit_;
  PathSet old_files_;  // those that were there before
};

// The revisions that a working tree stands for: what is checked out, and the branches that a change
// is made for (docs/reference/checking-files.md). It also reads the variables of CI systems.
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

#endif  // PORTCULLIS_PROJECT_GIT_REVISIONS_H_
