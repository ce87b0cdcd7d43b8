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
  // `directory` is the absolute directory to build, or empty when Helm's output is post-rendered.
  // `edits` holds the patches and other changes that Flux or Argo CD adds, as a kustomization in
  // JSON, and may be empty.
  KustomizeBuild(Graph& graph, const std::string& directory, const std::string& edits);

  // Returns a message if the build would download something that `options` do not allow, and
  // otherwise an empty string. The message names the flag that allows the download. Call this
  // before building, because Kustomize has no flag that stops it from fetching URLs.
  std::string ForbiddenDownload(const SearchOptions& options) const;

  // A build that downloads something may fail because of a network outage, which users must not
  // record as an accepted failure. For such a build, this changes the error's code from kInvalid to
  // kIo. Set `has_flags` if the user passed Kustomize flags, which may enable plugins that
  // download.
  base::Error Classified(base::Error error, bool has_flags) const;

  // Returns true if the build reads only paths() and, possibly, environment variables.
  bool IsSelfContained() const;

  // Returns true if a kustomization reads a file outside its own directory, but the build certainly
  // stays within the repository. Flux allows that, while Kustomize forbids it by default.
  bool NeedsWholeRepository() const;

  // Returns true if the build has merge patches, and all of them certainly target custom resources.
  // Kustomize can then skip loading the built-in schemas, which is the slowest part of a small
  // build.
  bool MergesOnlyCustomResources() const;

  const std::vector<const Kustomization*>& kustomizations() const { return kustomizations_; }
  // Returns the paths of the kustomizations, and of all files and directories that they name.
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
