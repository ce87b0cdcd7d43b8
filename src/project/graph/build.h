#ifndef PORTCULLIS_PROJECT_GRAPH_BUILD_H_
#define PORTCULLIS_PROJECT_GRAPH_BUILD_H_

// Lists the files that one `kustomize build` would read, without running it. Callers use that to
// decide whether the build is allowed, can be cached, or needs special flags. Thread-safe.

#include <set>
#include <string>
#include <vector>

#include "project/files/search.h"
#include "project/graph/graph.h"

namespace portcullis::project {

class KustomizeBuild {
 public:
  // `directory` is absolute, or empty when Helm's output is post-rendered. `edits` are a release's
  // changes, as a kustomization in JSON, and may be empty.
  KustomizeBuild(Graph& graph, const std::string& directory, const std::string& edits);

  // Kustomize downloads whatever is named by URL, and has no flag to prevent that. Returns why the
  // options do not allow the build, and the flag that would; empty if they do.
  std::string ForbiddenDownload(const SearchOptions& options) const;

  // Sets the code of a failed build's error to kIo if the build may download something. Kustomize
  // does not distinguish an outage from a mistake, and no baseline may accept an outage.
  // `has_flags` says that the user passed flags, which may enable plugins that download.
  base::Error Classified(base::Error error, bool has_flags) const;

  // Whether the build reads only paths() and, possibly, environment variables.
  bool IsSelfContained() const;

  // Whether a kustomization reads a file outside its own directory, which Kustomize forbids and
  // Flux allows, while the build certainly reads nothing outside the repository.
  bool NeedsWholeRepository() const;

  // Whether it merges patches, and certainly only into custom resources. Kustomize then need not
  // parse the schemas of built-in kinds, which takes twice as long as the rest of a small build.
  bool MergesOnlyCustomResources() const;

  const std::vector<const Kustomization*>& kustomizations() const { return kustomizations_; }
  // The resources, bases, components, patches and other files that the kustomizations name.
  const std::set<std::string>& paths() const { return paths_; }

 private:
  void Add(const Kustomization& kustomization);
  void AddPath(const std::string& path, bool holds_plugins);

  Graph& graph_;
  std::string directory_;
  std::vector<const Kustomization*> kustomizations_;
  std::set<std::string> paths_;
  std::set<std::string> parts_;
  std::set<std::string> plugins_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_BUILD_H_
