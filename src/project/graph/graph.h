#ifndef PORTCULLIS_PROJECT_GRAPH_GRAPH_H_
#define PORTCULLIS_PROJECT_GRAPH_GRAPH_H_

// The graph of a repository's kustomizations and charts: which files and directories each includes
// or patches. A directory is parsed once, at the first call that names it. Flux and Argo CD
// releases are not in the graph; GitOpsIndex has them.
//
// Paths are absolute. Answers live as long as the graph. Thread-safe.

#include <cstddef>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "project/graph/fields.h"
#include "project/graph/kustomization.h"
#include "project/system/paths.h"

namespace portcullis::project {

struct HelmChart {
  doc::Value metadata;                   // Chart.yaml; null if it cannot be parsed
  std::vector<doc::Value> dependencies;  // also those of requirements.yaml
  std::vector<doc::Value> locked;        // for each, its entry in the lock file, or else itself
};

class Graph {
 public:
  // These return null if the directory has no kustomization, or no Chart.yaml.
  const Kustomization* KustomizationIn(const std::string& directory);
  const HelmChart* ChartIn(const std::string& directory);
  // Parses `edits`, a release's changes as a kustomization in JSON, with paths relative to
  // `directory`.
  const Kustomization& EditsIn(const std::string& directory, const std::string& edits);

  // Whether the directory has a kustomization that is not a Component.
  bool IsBuildable(const std::string& directory);
  // Whether the directory has a kustomization that changes or generates objects.
  bool HasPatches(const std::string& directory);
  // The outermost chart in whose `templates` the directory lies; empty if there is none.
  const std::string& ChartAround(const std::string& directory);

  // What building the path includes directly. A directory without a kustomization includes
  // everything in it, as in Flux, and a link includes its target.
  std::span<const std::string> EntriesOf(const std::string& path);
  // Adds the path and all that it includes.
  void CollectParts(const std::string& path, std::set<std::string>& parts);
  // Returns the directory and all that it includes, also through the `components` in a release's
  // `options`.
  std::set<std::string> PartsOf(const std::string& directory, const doc::Value& options = {});

  // Returns the kustomization's components at any depth, and then the kustomization. Kustomize
  // applies them in that order.
  std::vector<const Kustomization*> WithComponents(const Kustomization& kustomization);
  // Returns the kustomization's own patches, without those of its components.
  const std::vector<PatchFields>& PatchesOf(const Kustomization& kustomization);

  // The remaining functions know only the directories that have been parsed so far.
  std::vector<std::string> Kustomizations();
  // Whether a kustomization lists the file or directory.
  bool IsListed(const std::string& path);
  // The role of the file in a kustomization or a Chainsaw test, such as "kustomize patch". Empty if
  // none names the file, or if one uses it as a manifest.
  std::string_view DescriptionOf(const std::string& file);
  // The path, and all that includes it.
  std::set<std::string> IncludersOf(const std::string& path);

 private:
  struct Node {
    bool is_directory = false;
    std::optional<Kustomization> kustomization;
    std::optional<std::vector<std::string>> entries;
  };

  Node& NodeAt(const std::string& path);
  void Describe(const std::string& file, std::string_view description);
  void ReadChainsaw(const std::string& directory, const doc::Value& value);

  std::recursive_mutex mutex_;
  base::Arena arena_;
  std::map<std::string, Node> nodes_;
  std::map<std::string, std::optional<HelmChart>> charts_;
  std::map<std::string, std::string> charts_around_;
  std::map<std::pair<std::string, std::string>, Kustomization> edits_;
  std::map<const Kustomization*, std::vector<PatchFields>> patches_;
  std::multimap<std::string, std::string> includers_;  // by what they include
  std::set<std::string> listed_;
  std::map<std::string, std::string_view> descriptions_;
};

// Finds the releases or overlays that include a file. The caller adds the directory of each under a
// number of its choice, and Of returns the numbers of those that include a path. One thread.
class Roots {
 public:
  explicit Roots(Graph& graph) : graph_(graph) {}

  // The `components` of `options` count as a part of `path`.
  void Add(const std::string& path, std::size_t number, const doc::Value& options = {});
  std::set<std::size_t> Of(const std::string& path) const;
  bool empty() const { return numbers_.empty(); }
  void clear() { numbers_.clear(); }

 private:
  Graph& graph_;
  std::set<std::string> parts_;  // of all; the graph knows their includers
  std::multimap<std::string, std::size_t> numbers_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_GRAPH_H_
