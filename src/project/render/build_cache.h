#ifndef PORTCULLIS_PROJECT_RENDER_BUILD_CACHE_H_
#define PORTCULLIS_PROJECT_RENDER_BUILD_CACHE_H_

// Keeps the output of Kustomize between runs. An entry is keyed by all files that the graph shows
// for its build, and a build that may read anything else is not cached. The output may hold
// Secrets, so it is encrypted with that key. Thread-safe.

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
  // Flags can lift the restriction on files, so any flag turns the cache off.
  BuildCache(Graph& graph, const SearchOptions& options)
      : graph_(graph),
        flags_(options.kustomize_flags),
        cache_("builds", options.cache && flags_.empty(), Cache::Storage::kEncrypted) {}

  // The objects of a directory, with `edits` (overlay.h) unless they are empty.
  base::Result<std::string> Build(const std::string& directory, const std::string& edits);

 private:
  // Empty if the build cannot be cached.
  std::string KeyOf(const std::string& directory, const std::string& edits);
  // Nothing for what is not a regular file of moderate size.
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
