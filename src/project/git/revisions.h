#ifndef PORTCULLIS_PROJECT_GIT_REVISIONS_H_
#define PORTCULLIS_PROJECT_GIT_REVISIONS_H_

// What git knows about the files of a repository: which have changed, and what they were. Asks the
// `git` of the machine, and never changes the repository, its index or its working tree. Not
// thread-safe.

#include <map>
#include <optional>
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

// The files that differ from a revision, also in submodules: committed since, changed or deleted in
// the working tree, or new and not ignored.
class ChangedFiles {
 public:
  // Compares with where the current branch left `revision`, so that what others did there since
  // does not count. `folder` lies in the repository.
  static base::Result<ChangedFiles> Since(const std::string& revision, const std::string& folder);
  // Compares with exactly this commit.
  static base::Result<ChangedFiles> From(const std::string& commit, const std::string& repository);

  // Whether Git reports a change of the file, of a file below the folder, or of a link on the way.
  bool Contains(const std::string& path) const;
  // Whether Git would notice a change of the file. It does not for one that it ignores, or that
  // lies in another repository.
  bool IsTracked(const std::string& path) const;
  // The only proof that a manifest is unchanged.
  bool IsUnchanged(const std::string& path) const { return IsTracked(path) && !Contains(path); }

  // A changed or deleted file as it was.
  struct OldFile {
    std::string path;  // absolute
    // The text as a checkout would write it, after Git's filters. It is missing for a link or a
    // submodule, and if Git fails.
    std::optional<std::string> text;
  };
  // Those that may have had manifests.
  std::vector<OldFile> Before() const;
  // These have absolute paths.
  PathSet& files() { return files_; }
  const PathSet& files() const { return files_; }
  const PathSet& deleted() const { return deleted_; }

 private:
  struct OldEntry {
    std::string repository;
    std::string blob;  // empty unless it was a regular file
  };

  // `repository` is the working tree or one of its submodules.
  base::Result<void> AddRepository(const std::string& repository, const std::string& commit);
  // Returns the submodules with their commits.
  base::Result<std::map<std::string, std::string>> AddTracked(const std::string& repository);

  std::string repository_;
  PathSet files_;
  PathSet deleted_;
  PathSet tracked_;
  std::map<std::string, OldEntry> old_files_;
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
