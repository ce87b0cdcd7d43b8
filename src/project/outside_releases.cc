#include "project/outside_releases.h"

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <filesystem>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "input/document_stream.h"
#include "project/releases.h"

namespace portcullis::project {
namespace {

// The paths that were passed, as absolute paths; as a filter, it selects all other files.
class InputPaths final : public input::FolderFilter {
 public:
  explicit InputPaths(const SearchOptions& options) : filter_(options) {}

  void Add(const std::string& path) {
    const std::string root = RepositoryOf(path);
    if (root.empty()) return;
    const std::string& absolute = *paths_.insert(AbsolutePath(path)).first;
    // Nothing is deployed from an ignored directory, such as build output.
    for (std::filesystem::path at = absolute; at != root; at = at.parent_path()) {
      std::error_code error;
      if (filter_.LeavesOut(at.string(), std::filesystem::is_directory(at, error))) return;
    }
    roots_.insert(root);
  }

  bool Contains(std::string_view path) const {
    for (std::size_t end = path.size(); end != 0 && end != std::string_view::npos;
         end = path.rfind('/', end - 1)) {
      if (paths_.contains(path.substr(0, end))) return true;
    }
    return false;
  }

  std::vector<input::InputFile> OtherFiles() {
    std::vector<std::string> roots;
    for (const std::string& root : roots_) {
      if (!Contains(root)) roots.push_back(root);
    }
    input::Diagnostics ignored;  // these files are not inputs of the run
    return input::ExpandPaths(roots, &ignored, this);
  }

  bool LeavesOut(const std::string& path, bool is_folder) override {
    return paths_.contains(path) || filter_.LeavesOut(path, is_folder);
  }

 private:
  SearchFilter filter_;
  std::set<std::string, std::less<>> paths_;
  std::set<std::string> roots_;
};

bool MayHoldRelease(const input::InputFile& file) {
  if (file.size > kLargestIndexedFile) return false;
  const auto text = input::ReadWhole(file);
  // Several times faster than find(), which stops at each occurrence of the first letter.
  const auto has = [&](std::string_view group) {
    return ::memmem(text->data(), text->size(), group.data(), group.size()) != nullptr;
  };
  return text.ok() && (has("kustomize.toolkit.fluxcd.io/") || has("argoproj.io/"));
}

// What the releases among the inputs deploy. They select the cluster that is checked.
std::set<std::string> SelectedParts(GitOpsIndex& index) {
  std::set<std::string> parts;
  for (const char* kind : {"Kustomization", "Application"}) {
    for (const GitOpsIndex::Object& object : index.OfKind(kind)) {
      if (!object.is_input || !IsRelease(object.document.api_version, kind)) continue;
      ReleasePlan plan = PlanRelease(object.document, index);
      for (ReleasePlan::Path& path : plan.paths) parts.merge(path.parts);
    }
  }
  return parts;
}

}  // namespace

void RecordOutsideReleases(std::span<const std::string> paths, const SearchOptions& options,
                           GitOpsIndex& index, FoundFiles& found) {
  InputPaths inputs(options);
  bool searches = options.render || options.strict;
  std::error_code error;
  for (const std::string& path : paths)
    searches = searches || std::filesystem::is_directory(path, error);
  if (!searches) return;  // checking single files must stay fast in a large repository
  for (const std::string& path : paths) {
    if (std::filesystem::exists(path, error)) {
      inputs.Add(path);
    } else if (input::Diagnostics reported; path != "-") {
      for (const input::InputFile& match : input::ExpandPaths({&path, 1}, &reported))
        inputs.Add(match.path);
    }
  }
  std::vector<input::InputFile> files = inputs.OtherFiles();
  std::erase_if(files, std::not_fn(MayHoldRelease));
  for (input::InputFile& file : files)
    file.path = std::filesystem::path(file.path).lexically_proximate(AbsolutePath(".")).string();

  std::optional<std::set<std::string>> selected;
  const auto is_missed = [&](const std::string& part) {
    if (!inputs.Contains(part)) return false;
    if (!selected) selected = SelectedParts(index);
    return !selected->contains(part);
  };
  const auto changes_inputs = [&](const ReleasePlan::Path& path) {
    return path.changes_objects() && std::ranges::any_of(path.parts, is_missed);
  };
  input::DocumentStream stream(std::move(files), {.keep_limit = 0});
  for (input::Document release; stream.Next(&release, IsRelease);) {
    if (std::ranges::none_of(PlanRelease(release, index, PlannedPaths::kAll).paths, changes_inputs))
      continue;
    found.AddUncheckedRelease(release, InputUse::kResources,
                              "it patches the resources or sets their namespace, which was not "
                              "applied; add this file to the resources and use --render");
  }
}

}  // namespace portcullis::project
