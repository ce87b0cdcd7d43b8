#include "project/coverage/flux_paths.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "base/text.h"
#include "project/discovery/repeated_objects.h"
#include "project/files/file_kind.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kNamesThatFluxOmits[] = {".git", ".github", ".circleci", ".sops.yaml",
                                                    ".flux.yaml"};

// Adds the hidden manifests below `directory` to `found`. `parent` is the directory that contains
// the first hidden name on the path, or empty if there is none yet.
void FindHidden(const fs::path& directory, const std::string& parent, SearchFilter& filter,
                std::vector<HiddenManifest>& found) {
  std::error_code error;
  for (fs::directory_iterator at(directory, error), end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename().string();
    std::error_code ignored;
    const bool is_directory = at->is_directory(ignored) && !at->is_symlink(ignored);
    const bool is_hidden = !parent.empty() || name.starts_with('.');
    if (!is_directory &&
        !(is_hidden && input::HasManifestExtension(name) && at->is_regular_file(ignored)))
      continue;
    const std::string path = at->path().lexically_normal().string();
    if (std::ranges::count(kNamesThatFluxOmits, name) != 0 || filter.LeavesOut(path, is_directory))
      continue;
    const std::string first =
        is_hidden && parent.empty() ? AbsolutePath(directory.string()) : parent;
    if (is_directory) {
      FindHidden(path, first, filter, found);
    } else if (KindOfFile(path, FileText(path)).role == FileKind::Role::kManifest) {
      found.push_back({path, first});
    }
  }
}

bool IsFluxVariableName(std::string_view name) {
  return !name.empty() && !base::IsDigit(name.front()) &&
         name.find_first_not_of(
             "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") ==
             std::string_view::npos;
}

// Returns the directory that a Flux Kustomization deploys. Returns an empty string unless Flux
// certainly gets all files in that directory.
std::string WholeDirectoryOf(const input::Document& release, GitOpsIndex& index) {
  const doc::Value spec = FieldAt(release.root, {"spec"});
  const doc::Value reference = FieldAt(spec, {"sourceRef"});
  const std::string_view path = spec.StringAt("path");
  // Every repository has a root, so the path `./` does not show that the source is this repository.
  if (reference.StringAt("kind") != "GitRepository" ||
      path.find_first_not_of("./") == std::string_view::npos)
    return {};
  const auto* source = index.Find("GitRepository", reference.StringAt("name"), release);
  if (source != nullptr && !FieldAt(source->document.root, {"spec", "ignore"}).is_null()) return {};
  std::string directory = index.FluxDirectory(release, reference, path);
  for (fs::path at = directory; at.has_relative_path(); at = at.parent_path()) {
    if (Exists(at / ".sourceignore")) return {};
  }
  return directory;
}

}  // namespace

std::vector<HiddenManifest> HiddenManifestsIn(const std::string& directory, SearchFilter& filter) {
  std::vector<HiddenManifest> found;
  FindHidden(directory, {}, filter, found);
  std::ranges::sort(found, {}, &HiddenManifest::file);
  return found;
}

base::ErrorList ObstaclesOf(const input::Document& release, GitOpsIndex& index) {
  base::ErrorList obstacles;
  const doc::Value variables = FieldAt(release.root, {"spec", "postBuild", "substitute"});
  for (std::size_t i = 0; variables.is_map() && i < variables.size(); ++i) {
    const std::string name(variables.as_map()[i].key.as_string());
    if (IsFluxVariableName(name)) continue;
    obstacles
        .emplace_back(
            base::ErrorCode::kInvalid,
            "the variable name " + name + " may have only letters, digits and underscores")
        .span = release.Locate(doc::Path{"spec", "postBuild", "substitute", name});
  }
  const std::string directory = WholeDirectoryOf(release, index);
  if (!directory.empty() && index.HasInputIn(directory)) {
    if (auto mistake = MistakeInFluxPath(directory, index.graph(), index.files()))
      obstacles.push_back(std::move(*mistake));
  }
  for (base::Error& obstacle : obstacles)
    obstacle.message.insert(
        0, "Flux cannot apply Kustomization " + std::string(release.name()) + ": ");
  return obstacles;
}

}  // namespace portcullis::project
