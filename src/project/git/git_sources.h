#ifndef PORTCULLIS_PROJECT_GIT_GIT_SOURCES_H_
#define PORTCULLIS_PROJECT_GIT_GIT_SOURCES_H_

// Lets users pass a git URL in place of a local path, by cloning the repository into a temporary
// directory (docs/gitops.md). Not thread-safe.

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "base/error.h"
#include "project/system/temporary_directory.h"

namespace portcullis::project {

struct GitOptions {
  std::string branch;
  std::string username;  // for HTTP basic authentication
  std::string password;

  bool has_login() const { return !username.empty() || !password.empty(); }
};

bool IsGitUrl(std::string_view path);

class GitSources {
 public:
  explicit GitSources(GitOptions options) : options_(std::move(options)) {}

  // Fails if GitOptions has a login and these URLs name several HTTP servers, because one server
  // would get the password of another. Call it before Fetch.
  base::Result<void> CheckLogin(std::span<const std::string> urls) const;
  // Returns the local path for a URL such as `https://github.com/org/repo//policies`, where the
  // part after the second `//` is a path in the repository. Each repository and branch is cloned
  // once. The clones are deleted when this object is destroyed.
  base::Result<std::string> Fetch(const std::string& url);

 private:
  base::Result<void> Clone(const std::string& repository, const std::string& branch,
                           const std::string& target) const;

  GitOptions options_;
  TemporaryDirectory directory_;
  // Maps a repository URL and a branch to the directory of the clone.
  std::map<std::pair<std::string, std::string>, std::string> clones_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GIT_GIT_SOURCES_H_
