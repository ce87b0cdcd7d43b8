#include "project/coverage/undeployed_files.h"

#include "project/gitops/release_sources.h"
#include "project/render/render.h"

namespace portcullis::project {

void UndeployedFiles::AddBuilds(std::span<const std::string> arguments, bool is_complete) {
  arguments_.insert(arguments_.end(), arguments.begin(), arguments.end());
  has_failed_build_ = has_failed_build_ || !is_complete;
  in_use_.clear();
}

const Kustomization* UndeployedFiles::KustomizationAbove(const std::string& file) {
  const Kustomization* nearest = nullptr;
  for (std::string directory = file; directory.rfind('/') != 0;) {
    directory.resize(directory.rfind('/'));
    const bool is_built = found_.IsReplaced(directory);
    if (!is_built && !index_.files().inputs().Contains(directory)) continue;
    const Kustomization* own = index_.graph().KustomizationIn(directory);
    // A Component is never built by itself, so it is unused if none of the builds includes it.
    if (own == nullptr || !(is_built || (own->is_component() && found_.HasBuilds()))) continue;
    // A plugin may read any file below its kustomization.
    if (own->is_opaque) return nullptr;
    if (nearest == nullptr) nearest = own;
  }
  return nearest;
}

std::set<std::string> UndeployedFiles::PathsInUse(const std::string& repository) {
  Graph& graph = index_.graph();
  std::set<std::string> parts;
  const auto add_sources = [&](const std::vector<ReleaseSource>& sources) {
    for (const ReleaseSource& source : sources) graph.CollectParts(source.path, parts);
  };
  index_.ReadOutsideKustomizations(repository);
  for (const std::string& directory : graph.Kustomizations()) {
    if (graph.IsBuildable(directory)) graph.CollectParts(directory, parts);
  }
  const std::vector<GitOpsIndex::Object> releases = index_.Releases();
  for (const GitOpsIndex::Object& release : releases) {
    std::vector<OutsideChange> changes = index_.ChangesTo(release.document);
    // This checkout may be a fork or a mirror of the release's source, so its URL proves nothing.
    changes.push_back({{"/spec/sourceRef", {}}, {}, /*is_by_release=*/false});
    add_sources(SourcesOf(release.document, changes, {}, index_));
  }
  for (const input::InputFile& file : index_.files().Outside(repository)) {
    if (!index_.IsInChart(file.path) || !MayHoldGitOps(file)) continue;
    input::Document from;
    from.input = file.path;
    add_sources(SourcesOfTemplate(from, FileText(file.path), index_));
  }
  std::set<std::string> resolved = NamedFilesIn(arguments_);
  for (const std::string& part : parts) resolved.insert(AbsolutePath(part));
  return resolved;
}

const Kustomization* UndeployedFiles::OmittedBy(std::string_view input) {
  if (arguments_.empty() || has_failed_build_ || IsRendered(input) || !IsFile(std::string(input)))
    return nullptr;
  const std::string file = SourcePath(input);
  const Kustomization* kustomization = KustomizationAbove(file);
  // Helm and Fleet read files that no kustomization lists.
  if (kustomization == nullptr || found_.IsInChart(input) || found_.IsInFleetBundle(file))
    return nullptr;
  const std::string repository = RepositoryOf(file);
  const auto [known, is_new] = in_use_.try_emplace(repository);
  if (is_new) known->second = PathsInUse(repository);
  return known->second.contains(file) ? nullptr : kustomization;
}

}  // namespace portcullis::project
