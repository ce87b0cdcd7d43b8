#ifndef PORTCULLIS_PROJECT_GRAPH_BUILD_H_
#define PORTCULLIS_PROJECT_GRAPH_BUILD_H_

// All that one run of Kustomize reads, and what follows from that. Thread-safe.

#include <set>
#include <string>
#include <vector>

#include "project/files/search.h"
#include "project/graph/graph.h"

namespace portcullis::project {

class KustomizeBuild {
 public:
  // `directory` is absolute, or empty for Helm's output. `edits` (render/overlay.h) may be empty.
  KustomizeBuild(Graph& graph, const std::string& directory, const std::string& edits);

  // Kustomize downloads whatever is named by URL, and has no flag to prevent that. Returns why the
  // options do not allow the build, and the flag that would; empty if they do.
  std::string ForbiddenDownload(const SearchOptions& options) const;

  // Kustomize does not tell a failed download from a mistake. So the error of a build that may
  // download gets the code kIo, which no baseline accepts. With `has_flags`, it may run plugins.
  base::Error Classified(base::Error error, bool has_flags) const;

  // Whether it reads nothing but `paths`, and perhaps the environment.
  bool IsSelfContained() const;

  // Whether a kustomization reads a file outside its own directory, which Kustomize forbids and
  // Flux allows, while the build certainly reads nothing outside the repository.
  bool NeedsWholeRepository() const;

  // Whether it merges patches, and certainly only into custom resources. Kustomize then need not
  // parse the schemas of built-in kinds, which takes twice as long as the rest of a small build.
  bool MergesOnlyCustomResources() const;

  const std::vector<const Kustomization*>& kustomizations() const { return kustomizations_; }
  // Its parts, and the other files that the kustomizations name.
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
