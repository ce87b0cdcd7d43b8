#ifndef PORTCULLIS_PROJECT_GIT_CHECKOUT_H_
#define PORTCULLIS_PROJECT_GIT_CHECKOUT_H_

// A temporary directory that looks as the working tree would after `git checkout REVISION`. The
// files that Git tracks come from the revision, also in submodules. All else is as it is today: the
// directory's name, the remotes, and the files outside the repository.
//
// The repository, its index and its working tree are never changed. The checkout has links to the
// user's files, so callers must not write to it. Not thread-safe.

#include <string>
#include <vector>

#include "base/error.h"
#include "project/system/paths.h"
#include "project/system/temporary_directory.h"

namespace portcullis::project {

class Checkout {
 public:
  // `directory` is any directory of the repository.
  base::Result<void> Open(const std::string& revision, const std::string& directory);
  // Adds today's files that Git ignores, and other repositories that lie in the working tree.
  // `withheld` has the absolute paths of those to leave out.
  base::Result<void> AddUnversionedFiles(const PathSet& withheld) const;

  // Returns where a path or glob of the working tree is in the checkout, whether or not it exists
  // there. A path that leads out of the repository is returned unchanged. It is an error if the
  // path is in one of missing_submodules().
  base::Result<std::string> PathOf(const std::string& path) const;
  // Replaces the checkout's paths in a message with names such as `main:deploy/web.yaml`.
  std::string Shown(std::string text) const;

  // The absolute paths of the working tree, and of its counterpart in the checkout.
  const std::string& repository() const { return repository_; }
  std::string root() const { return prefix_ + repository_; }
  std::string CounterpartOf(const std::string& absolute) const { return prefix_ + absolute; }
  const std::string& commit() const { return commit_; }
  // The directories in which the revision has a chart, as absolute paths of the working tree.
  const std::vector<std::string>& charts() const { return charts_; }
  // The absolute paths of the submodules that have changed or are gone, and whose commit in the
  // revision is not available. They are empty in the checkout.
  const std::vector<std::string>& missing_submodules() const { return missing_submodules_; }

 private:
  // In these functions, `repository` is the working tree or one of its submodules.
  base::Result<void> Export(const std::string& repository, const std::string& commit);
  base::Result<void> CompleteLinksAndSubmodules(const std::string& repository);
  base::Result<void> ShareUnversionedFiles(const std::string& repository,
                                           const PathSet& withheld) const;

  std::string revision_;
  std::string commit_;
  std::string repository_;
  // The counterpart of an absolute path is this directory, followed by that path.
  std::string prefix_;
  std::vector<std::string> exported_;  // the repository and its submodules
  std::vector<std::string> missing_submodules_;
  std::vector<std::string> charts_;
  TemporaryDirectory directory_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GIT_CHECKOUT_H_
