#include "project/render/changed_dependencies.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "json/json.h"
#include "project/graph/graph.h"
#include "project/render/charts.h"

namespace portcullis::project {
namespace {

// Maps a dependency's name to its repositories and versions. With aliases, one name can have
// several.
using DependencySources = std::map<std::string, std::set<std::string>>;

DependencySources SourcesOfDependencies(const HelmChart& chart, bool with_lock) {
  DependencySources sources;
  for (std::size_t i = 0; i < chart.dependencies.size(); ++i) {
    const doc::Value& listed = chart.dependencies[i];
    std::string source(listed.StringAt("repository"));
    source += json::ToString(FieldAt(listed, {"version"}));
    if (with_lock) source += json::ToString(FieldAt(chart.locked[i], {"version"}));
    sources[std::string(listed.StringAt("name"))].insert(source);
  }
  return sources;
}

// Compares the dependencies of a chart in a git revision with those in the working tree.
class DependencyComparison {
 public:
  DependencyComparison(const Checkout& revision, const ChangedFiles& changed)
      : revision_(revision), changed_(changed) {}

  void AddFilesOf(const std::string& directory, PathSet& files) {
    const std::set<std::string> names = ChangedNamesOf(directory);
    if (names.empty()) return;
    files.insert({directory + "/Chart.lock", directory + "/requirements.lock"});
    const auto has_changed = [&names](const std::string& name) { return names.contains(name); };
    for (const std::string& entry : VisibleEntriesOf(directory + "/charts")) {
      const HelmChart* unpacked = graph_.ChartIn(entry);
      if (unpacked != nullptr ? has_changed(std::string(unpacked->metadata.StringAt("name")))
                              : std::ranges::any_of(ChartNamesOfArchive(entry), has_changed))
        files.insert(entry);
    }
  }

 private:
  std::set<std::string> ChangedNamesOf(const std::string& directory) {
    const std::string old_directory = revision_.CounterpartOf(directory);
    const HelmChart* old_chart = graph_.ChartIn(old_directory);
    const HelmChart* new_chart = graph_.ChartIn(directory);
    if (old_chart == nullptr || new_chart == nullptr) return {};
    const bool with_lock =
        Exists(old_directory + "/Chart.lock") || Exists(old_directory + "/requirements.lock");
    DependencySources before = SourcesOfDependencies(*old_chart, with_lock);
    DependencySources after = SourcesOfDependencies(*new_chart, with_lock);
    std::set<std::string> names;
    for (const HelmChart* chart : {old_chart, new_chart}) {
      for (const doc::Value& dependency : chart->dependencies) {
        const std::string name(dependency.StringAt("name"));
        std::set<std::string> seen;
        if (before[name] != after[name] || HasLocalChange(dependency, directory, seen))
          names.insert(name);
      }
    }
    return names;
  }

  // Returns true if a `file://` dependency has changed. Its own dependencies count too, because its
  // archive contains them.
  bool HasLocalChange(const doc::Value& dependency, const std::string& directory,
                      std::set<std::string>& seen) {
    const auto path = LocalPathOf(dependency);
    if (!path) return false;
    const std::string source = JoinPath(directory, *path);
    if (changed_.Contains(source)) return true;
    const HelmChart* chart = graph_.ChartIn(source);
    return chart != nullptr && seen.insert(AbsolutePath(source)).second &&
           std::ranges::any_of(chart->dependencies, [&](const doc::Value& inner) {
             return HasLocalChange(inner, source, seen);
           });
  }

  const Checkout& revision_;
  const ChangedFiles& changed_;
  Graph graph_;
};

}  // namespace

PathSet FilesOfChangedDependencies(const Checkout& revision, const ChangedFiles& changed) {
  DependencyComparison comparison(revision, changed);
  PathSet files;
  for (const std::string& chart : revision.charts()) comparison.AddFilesOf(chart, files);
  return files;
}

}  // namespace portcullis::project
