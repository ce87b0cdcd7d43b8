#include "project/coverage/source_coverage.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <string>
#include <system_error>
#include <vector>

#include "input/document_stream.h"
#include "project/gitops/releases.h"
#include "project/render/overlay.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;

// A kustomization lists only manifests. Elsewhere, documentation and data lie beside them.
bool IsDeployedFile(const std::string& path, const Neighbours& neighbours) {
  if (neighbours.IsPart(path)) return true;
  if (!input::HasManifestExtension(path)) return false;
  input::DocumentStream stream({{.path = path}});
  for (input::Document document; stream.Next(&document);) {
    if (document.role != input::DocumentRole::kToolConfig) return true;
  }
  return false;
}

bool HasVariables(const std::string& path) {
  return input::ReadWhole({.path = path}).value_or("").find("${") != std::string::npos;
}

std::string FindUnchecked(const std::string& path, GitOpsIndex& index, const FoundFiles& found,
                          std::set<std::string>& visited) {
  if (!visited.insert(path).second || found.IsAccountedFor(path)) return {};
  Neighbours& neighbours = index.neighbours();
  const auto unless_omitted = [&] { return index.files().IsOmitted(path) ? "" : path; };
  if (std::error_code error; !fs::is_directory(path, error)) {
    const InputPaths& inputs = index.files().inputs();
    const bool is_read = inputs.Contains(path) || inputs.Contains(AbsolutePath(path));
    if (is_read && !found.IsReplaced(path)) return {};
    return IsDeployedFile(path, neighbours) ? unless_omitted() : "";
  }
  const std::vector<std::string> entries = neighbours.EntriesOf(path);
  if (neighbours.HasPatches(path)) return unless_omitted();
  for (const std::string& entry : entries) {
    if (std::string part = FindUnchecked(entry, index, found, visited); !part.empty()) return part;
  }
  return {};
}

}  // namespace

std::string FirstUncheckedPart(const std::string& source, GitOpsIndex& index,
                               const FoundFiles& found) {
  std::set<std::string> visited;
  return FindUnchecked(source, index, found, visited);
}

bool MissedResources::AnyIn(const std::string& path, ReleaseEffects effects) {
  // The first answer also ends cycles.
  const auto [answer, is_new] = answers_.try_emplace({path, effects}, false);
  if (is_new) answer->second = Search(path, effects);
  return answer->second;
}

bool MissedResources::Search(const std::string& path, ReleaseEffects effects) {
  Neighbours& neighbours = index_.neighbours();
  const auto counts = [&] { return !is_selected_(path) && !index_.files().IsOmitted(path); };
  std::error_code error;
  const fs::file_status status = fs::symlink_status(path, error);
  if (fs::is_symlink(status)) {
    const std::string target = fs::canonical(path, error).string();
    if (!error && AnyIn(target, effects)) return true;
  }
  const bool is_resource = resources_.Contains(path);
  if (!fs::is_directory(status)) {
    return is_resource && IsAffected(path, effects) && IsDeployedFile(path, neighbours) && counts();
  }
  if (effects.renders_charts && IsChart(path)) {
    if (resources_.Overlaps(path)) return counts();
    if (!HasKustomization(path)) return false;
  }
  if (is_resource && found_.IsAccountedFor(path)) return IsAffected(path, effects) && counts();
  const std::vector<std::string> entries = neighbours.EntriesOf(path);
  if (neighbours.HasPatches(path)) {
    const auto is_named = [&](const std::string& file) { return resources_.Contains(file); };
    if ((is_resource || std::ranges::any_of(neighbours.FilesNamedIn(path), is_named)) && counts())
      return true;
    effects.changes_objects = true;
  }
  return std::ranges::any_of(entries,
                             [&](const std::string& entry) { return AnyIn(entry, effects); });
}

// `path` is a file, or a kustomization that was built.
bool MissedResources::IsAffected(const std::string& path, ReleaseEffects effects) {
  if (effects.changes_objects || (found_.IsReplaced(path) && !found_.IsAccountedFor(path)))
    return true;
  if (!effects.sets_namespace && !effects.substitutes) return false;
  Neighbours& neighbours = index_.neighbours();
  base::Arena arena;
  const doc::Value kustomization = ReadKustomizationIn(path, arena).value_or(doc::Value::Null());
  const bool sets_namespace = effects.sets_namespace && kustomization.StringAt("namespace").empty();
  return std::ranges::any_of(neighbours.PartsOf(path, {}), [&](const std::string& part) {
    return (sets_namespace && LacksNamespace(part)) ||
           (effects.substitutes &&
            (HasVariables(part) ||
             std::ranges::any_of(neighbours.FilesNamedIn(part), HasVariables)));
  });
}

}  // namespace portcullis::project
