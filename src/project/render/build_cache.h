#ifndef PORTCULLIS_PROJECT_RENDER_BUILD_CACHE_H_
#define PORTCULLIS_PROJECT_RENDER_BUILD_CACHE_H_

// Runs Kustomize and Helm, and caches their output on disk between runs. The cache key is made from
// the program's version, its arguments and the contents of all files that it reads. The key has no
// absolute paths, so all checkouts of a repository share their entries. Failures are not cached,
// and neither is a build that may read anything else, such as a URL.
//
// The output may hold Secrets, so it is encrypted with the cache key, which only someone who has
// those files can compute. Thread-safe.

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "project/files/search.h"
#include "project/graph/build.h"
#include "project/graph/graph.h"
#include "project/render/chart_features.h"
#include "project/render/render.h"
#include "project/system/cache.h"

namespace portcullis::project {

// Keeps entries of the cache in memory, so that the two sides of `diff` read and decrypt each once.
class SharedBuilds {
 public:
  std::optional<std::string> Find(const std::string& key);
  void Add(const std::string& key, const std::string& text);

 private:
  std::mutex mutex_;
  std::map<std::string, std::string> texts_;
};

class BuildCache {
 public:
  BuildCache(Graph& graph, const SearchOptions& options)
      : graph_(graph),
        flags_(options.kustomize_flags),
        builds_("builds", options.cache, Cache::Storage::kEncrypted),
        charts_("rendered-charts", options.cache && !options.deploys_objects,
                Cache::Storage::kEncrypted),
        may_report_objects_(options.reports_objects),
        shared_(options.shared_builds) {}

  // Call it once it is known that no policy produces objects, and while no build is running.
  void AllowCachedCharts() { may_report_objects_ = false; }

  // Returns the YAML that building the directory produces. `edits` holds the patches and other
  // changes that Flux or Argo CD adds, as a kustomization in JSON, and may be empty. With
  // `is_unrestricted`, a kustomization may read files outside its own directory.
  base::Result<std::string> Build(const std::string& directory, const std::string& edits,
                                  bool is_unrestricted);

  // Returns the output of `helm template`. `options.flags` must not name files.
  base::Result<std::string> Template(const std::string& chart, const ChartFeatures& features,
                                     const HelmOptions& options);

  // Applies a HelmRelease's post-renderer to Helm's output. The arguments are those of PostRender.
  base::Result<std::string> ApplyPostRenderer(std::string_view manifests, const std::string& edits,
                                              bool with_hooks);

 private:
  // These functions return the cache key, or an empty string if the output cannot be cached.
  std::string KeyOfBuild(const KustomizeBuild& build, const std::string& root,
                         const std::string& edits, const std::vector<std::string>& flags);
  std::string KeyOfChart(const std::string& chart, const HelmOptions& options);
  // Returns the file's SHA-256, or nullopt if it is unreadable, very large or not a regular file.
  std::optional<std::string> DigestOf(const std::string& file);
  // Returns a text that changes when the program does, or an empty string if the program fails.
  // `version_command` is the program, followed by the arguments that make it print its version.
  std::string IdentityOf(const std::vector<std::string>& version_command);
  const std::string& KustomizeIdentity();

  Graph& graph_;
  std::vector<std::string> flags_;
  Cache builds_;
  Cache charts_;
  bool may_report_objects_;
  std::shared_ptr<SharedBuilds> shared_;
  std::mutex mutex_;
  // Caches DigestOf, keyed by the file's path, inode, size and change time.
  std::map<std::string, std::string> digests_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_BUILD_CACHE_H_
