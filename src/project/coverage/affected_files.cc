#include "project/coverage/affected_files.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "base/output_file.h"
#include "project/gitops/release_sources.h"
#include "project/gitops/release_values.h"
#include "project/graph/build.h"

namespace portcullis::project {
namespace {

bool DefinesBuild(const std::string& file) {
  return IsKustomizationName(file) || FileNameOf(file) == "Chart.yaml";
}

// Returns the files and directories that a changed kustomization or chart includes, or may have
// included before the change.
std::set<std::string> PartsOfChangedBuilds(const ChangedFiles& changed, Graph& graph) {
  std::set<std::string> parts;
  for (const std::string& file : changed.files()) {
    if (!DefinesBuild(file)) continue;
    graph.CollectParts(base::FolderOf(file), parts);
    // A patch that the kustomization no longer names is read as a manifest.
    for (const std::string& other : VisibleFilesBelow(base::FolderOf(file))) {
      if (!graph.IsListed(other) && graph.DescriptionOf(other).empty() && !DefinesBuild(other))
        parts.insert(other);
    }
  }
  const auto has_changed = [&](const auto& file) { return changed.Contains(file.path); };
  for (const std::string& directory : graph.Kustomizations()) {
    if (std::ranges::any_of(graph.KustomizationIn(directory)->files, has_changed))
      graph.CollectParts(directory, parts);
  }
  return parts;
}

// Returns the release's file if it has changed, or else a changed file that defines the variables
// that a parent Flux Kustomization substitutes in the release. Otherwise the result is empty.
std::string ChangedFileOfRelease(const GitOpsIndex::Object& release, const ChangedFiles& changed,
                                 FluxVariables& variables) {
  if (changed.Contains(release.path)) return release.path;
  base::Arena arena;
  for (const Substituted& variant : variables.VariantsByScope(release.document, arena)) {
    for (const std::string& file : variant.scope->files) {
      if (changed.Contains(file)) return file;
    }
  }
  return {};
}

}  // namespace

PathSet AddIncludedFiles(ChangedFiles& changed, std::span<const input::Document> old_releases,
                         GitOpsIndex& index, FluxVariables& variables) {
  const std::set<std::string> parts = PartsOfChangedBuilds(changed, index.graph());
  changed.files().insert(parts.begin(), parts.end());
  PathSet added;
  const auto add_deployed = [&](const input::Document& release) {
    std::set<std::string> deployed = {SourcePath(release.input)};
    for (const ReleaseSource& source : SourcesOf(release, {}, {}, index))
      index.graph().CollectParts(source.path, deployed);
    for (const std::string& path : deployed) {
      if (changed.files().insert(path).second) added.insert(path);
    }
  };
  std::ranges::for_each(old_releases, add_deployed);
  // A release may deploy further releases.
  std::vector<GitOpsIndex::Object> waiting = index.Releases();
  const auto follow = [&](const GitOpsIndex::Object& release) {
    if (ChangedFileOfRelease(release, changed, variables).empty()) return false;
    add_deployed(release.document);
    return true;
  };
  for (bool has_found = true; has_found;) has_found = std::erase_if(waiting, follow) != 0;
  return added;
}

std::string ChangedFileOfBuild(const ChangedFiles& changed, GitOpsIndex& index,
                               FluxVariables& variables) {
  for (const std::string& file : changed.files()) {
    if (DefinesBuild(file) || LiesInChart(file)) return file;
  }
  const auto first_changed = [&](const auto& paths) {
    const auto found = std::ranges::find_if(paths, [&](const std::string& path) {
      return !IsDirectory(path) && changed.Contains(path);
    });
    return found == paths.end() ? std::string() : *found;
  };
  Graph& graph = index.graph();
  for (const std::string& directory : graph.Kustomizations()) {
    std::string file = first_changed(KustomizeBuild(graph, directory, {}).paths());
    if (!file.empty()) return file;
  }
  for (const GitOpsIndex::Object& release : std::vector(index.Releases())) {
    std::string file = ChangedFileOfRelease(release, changed, variables);
    if (file.empty()) file = first_changed(ValuesOf(release.document, index, variables).files);
    if (!file.empty()) return file;
  }
  return {};
}

}  // namespace portcullis::project
