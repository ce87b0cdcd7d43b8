#ifndef PORTCULLIS_PROJECT_RENDER_BUILD_CACHE_H_
#define PORTCULLIS_PROJECT_RENDER_BUILD_CACHE_H_

// Runs Kustomize, and caches its output on disk between runs. The cache key is made from the
// contents of all files that the build reads. A build that may read anything else, such as a URL,
// is not cached. The output may hold Secrets, so it is encrypted with the cache key, which only
// someone who has those files can compute. Thread-safe.

#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "base/error.h"
#include "project/files/search.h"
#include "project/graph/graph.h"
#include "project/system/cache.h"

namespace portcullis::project {

class BuildCache {
 public:
  // Any --kustomize-flag turns the cache off, because a flag can let the build read other files.
  BuildCache(Graph& graph, const SearchOptions& options)
      : graph_(graph),
        flags_(options.kustomize_flags),
        cache_("builds", options.cache && flags_.empty(), Cache::Storage::kEncrypted) {}

  // Returns the YAML that building the directory produces. `edits` holds the patches and other
  // changes that Flux or Argo CD adds, as a kustomization in JSON, and may be empty.
  base::Result<std::string> Build(const std::string& directory, const std::string& edits);

 private:
  // Returns the cache key, or an empty string if the build cannot be cached.
  std::string KeyOf(const std::string& directory, const std::string& edits);
  // Returns the file's SHA-256, or nullopt if it is unreadable, very large or not a regular file.
  std::optional<std::string> DigestOf(const std::string& file);

  Graph& graph_;
  std::vector<std::string> flags_;
  Cache cache_;
  std::once_flag identified_;
  // The version and digest of the kubectl or kustomize program, which are part of every key.
  std::string tool_;
  std::mutex mutex_;
  // Caches DigestOf, keyed by the file's path, inode, size and change time.
  std::map<std::string, std::string> digests_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_BUILD_CACHE_H_
