#ifndef PORTCULLIS_PROJECT_GIT_GIT_SOURCES_H_
#define PORTCULLIS_PROJECT_GIT_GIT_SOURCES_H_

// Clones the git URLs on a command line into a temporary directory (docs/gitops.md). One thread.

#include <map>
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
};

bool IsGitUrl(std::string_view path);

class GitSources {
 public:
  explicit GitSources(GitOptions options) : options_(std::move(options)) {}

  // The local path for a URL. It exists as long as this object.
  base::Result<std::string> Fetch(const std::string& url);

 private:
  base::Result<void> Clone(const std::string& repository, const std::string& branch,
                           const std::string& target) const;

  GitOptions options_;
  TemporaryDirectory directory_;
  std::map<std::pair<std::string, std::string>, std::string> clones_;  // by repository and branch
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GIT_GIT_SOURCES_H_
