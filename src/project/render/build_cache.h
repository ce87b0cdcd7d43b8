#ifndef PORTCULLIS_PROJECT_RENDER_BUILD_CACHE_H_
#define PORTCULLIS_PROJECT_RENDER_BUILD_CACHE_H_

// Caches the output of Kustomize between runs. The key is a digest of all files that the build
// reads. A build that may read anything else, such as a URL, is not cached. The output may hold
// Secrets, so it is encrypted with the key. Thread-safe.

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

  // Returns the output of building the directory. `edits` are a release's changes, as a
  // kustomization in JSON, and may be empty.
  base::Result<std::string> Build(const std::string& directory, const std::string& edits);

 private:
  // Empty if the build cannot be cached.
  std::string KeyOf(const std::string& directory, const std::string& edits);
  // Returns nothing if the file is very large, or is not a regular file.
  std::optional<std::string> DigestOf(const std::string& file);

  Graph& graph_;
  std::vector<std::string> flags_;
  Cache cache_;
  std::once_flag identified_;
  std::string tool_;
  std::mutex mutex_;
  std::map<std::string, std::string> digests_;  // by path, size and times
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_BUILD_CACHE_H_
