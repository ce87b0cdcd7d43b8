#ifndef PORTCULLIS_PROJECT_GRAPH_GRAPH_H_
#define PORTCULLIS_PROJECT_GRAPH_GRAPH_H_

// Tracks which files and directories a repository's kustomizations and Helm charts include. For
// example, overlays/prod includes base, which includes base/deployment.yaml. A directory is parsed
// once, at the first call that names it.
//
// Paths are absolute. Returned pointers and references live as long as the Graph, which is
// thread-safe.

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
  // The content of Chart.yaml, or null if it cannot be parsed.
  doc::Value metadata;
  // The dependencies in Chart.yaml and requirements.yaml.
  std::vector<doc::Value> dependencies;
  // `locked[i]` is the lock file's entry for `dependencies[i]`, or a copy of `dependencies[i]` if
  // the lock file has none.
  std::vector<doc::Value> locked;
};

// Returns the path in a chart dependency's `file://` URL, or nullopt for any other dependency.
std::optional<std::string_view> LocalPathOf(const doc::Value& dependency);

class Graph {
 public:
  // Returns null if the directory has no kustomization file.
  const Kustomization* KustomizationIn(const std::string& directory);
  // Returns null if the directory has no Chart.yaml.
  const HelmChart* ChartIn(const std::string& directory);
  // Parses `edits`, the patches and other changes that a Flux or Argo CD object adds to a build.
  // They are written as a kustomization in JSON, with paths relative to `directory`.
  const Kustomization& EditsIn(const std::string& directory, const std::string& edits);

  // Returns true if the directory has a kustomization that is not a Component.
  bool IsBuildable(const std::string& directory);
  // Returns true if the directory has a kustomization that changes or generates objects.
  bool HasPatches(const std::string& directory);
  // Returns the chart whose `templates` directory is or contains `directory`, or an empty string.
  // For a subchart, it returns the top-level chart.
  const std::string& ChartAround(const std::string& directory);

  // Returns the files and directories that `path` includes directly. A directory without a
  // kustomization includes all its entries that are not hidden. A link to a directory includes its
  // target.
  std::span<const std::string> EntriesOf(const std::string& path);
  // Adds `path` and everything that it includes, at any depth, to `parts`.
  void CollectParts(const std::string& path, std::set<std::string>& parts);
  // Returns `directory` and everything that it includes, at any depth. `options` may list further
  // `components` to include, as the spec of a Flux Kustomization does.
  std::set<std::string> PartsOf(const std::string& directory, const doc::Value& options = {});

  // Returns the kustomization's components at any depth, and then the kustomization. Kustomize
  // applies them in that order.
  std::vector<const Kustomization*> WithComponents(const Kustomization& kustomization);
  // Returns the kustomization's own patches, without those of its components.
  const std::vector<PatchFields>& PatchesOf(const Kustomization& kustomization);

  // Returns the directories of the kustomizations that have been parsed so far.
  std::vector<std::string> Kustomizations();
  // Returns true if a kustomization parsed so far lists the path as a resource, base or component.
  bool IsListed(const std::string& path);
  // Returns the file's role in a kustomization or Chainsaw test parsed so far, such as "kustomize
  // patch". Returns an empty string if none names the file, or if one uses it as a manifest.
  std::string_view DescriptionOf(const std::string& file);
  // Returns `path` and every directory parsed so far that includes it, at any depth.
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
  // Maps a path to the directories that include it directly.
  std::multimap<std::string, std::string> includers_;
  std::set<std::string> listed_;
  std::map<std::string, std::string_view> descriptions_;
};

// Finds which of several root directories include a file. After Add("/repo/overlays/prod", 7),
// Of("/repo/base/pod.yaml") returns {7} if that overlay includes the file. The numbers are usually
// indexes into a list of the caller's. Not thread-safe.
class Roots {
 public:
  explicit Roots(Graph& graph) : graph_(graph) {}

  // Registers `path`, and any `components` that `options` lists, under `number`.
  void Add(const std::string& path, std::size_t number, const doc::Value& options = {});
  std::set<std::size_t> Of(const std::string& path) const;
  bool empty() const { return numbers_.empty(); }
  void clear() { numbers_.clear(); }

 private:
  Graph& graph_;
  std::set<std::string> parts_;  // every path that some root includes
  std::multimap<std::string, std::size_t> numbers_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_GRAPH_H_
