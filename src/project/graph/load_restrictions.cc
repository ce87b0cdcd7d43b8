#include "project/graph/load_restrictions.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "doc/edit.h"
#include "go/text.h"
#include "input/files.h"
#include "project/files/repository_files.h"
#include "project/files/search.h"
#include "project/render/overlay.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

// Members of a kustomization whose files name no further files, as those of plug-ins may.
constexpr std::string_view kSelfContainedMembers[] = {"apiVersion",
                                                      "kind",
                                                      "metadata",
                                                      "namespace",
                                                      "namePrefix",
                                                      "nameSuffix",
                                                      "labels",
                                                      "commonLabels",
                                                      "commonAnnotations",
                                                      "images",
                                                      "replicas",
                                                      "configMapGenerator",
                                                      "secretGenerator",
                                                      "generatorOptions",
                                                      "buildMetadata",
                                                      "sortOptions",
                                                      "replacements",
                                                      "configurations",
                                                      "patches",
                                                      "patchesStrategicMerge",
                                                      "patchesJson6902",
                                                      "vars",
                                                      kMergedImages,
                                                      kOptionalComponents};

// Each function returns false if the build may read something outside the repository.
class ReadLimit {
 public:
  explicit ReadLimit(std::string repository) : repository_(std::move(repository)) {}

  bool Part(const std::string& path) {
    std::error_code error;
    if (!IsInside(path) || !std::filesystem::exists(path, error)) return false;
    if (!std::filesystem::is_directory(path, error) || !visited_.insert(path).second) return true;
    if (HasKustomization(path))
      return Members(ReadKustomizationIn(path, arena_).value_or(doc::Value::Null()), path);
    for (std::filesystem::directory_iterator at(path, error), end; !error && at != end;
         at.increment(error)) {
      if (!at->path().filename().string().starts_with('.') &&
          !Part(AbsolutePath(at->path().string())))
        return false;
    }
    return !error;
  }

  bool Edits(const std::string& edits, const std::string& directory) {
    return edits.empty() ||
           Members(yaml::Parse(edits, arena_).value_or(doc::Value::Null()), directory);
  }

  bool leaves_directory() const { return leaves_directory_; }

 private:
  bool IsInside(const std::string& path) const {
    return (path + "/").starts_with(repository_ + "/") &&
           (path + "/").find("/.git/") == std::string::npos;
  }

  // As Kustomize does, this removes `..` before it follows links.
  static std::string Resolve(const std::string& directory, std::string_view name) {
    const std::filesystem::path written = std::filesystem::path(directory) / name;
    return AbsolutePath(written.lexically_normal().string());
  }

  bool Members(const doc::Value& root, const std::string& directory) {
    // Kustomize takes these for remote repositories, even if such a directory exists.
    const auto is_local_part = [&](const doc::Value& item) {
      return item.is_string() && item.as_string().find_first_of(":@") == std::string_view::npos &&
             go::ToLower(item.as_string()).find("github.com") == std::string::npos &&
             Part(Resolve(directory, item.as_string()));
    };
    return root.is_map() && std::ranges::all_of(root.as_map(), [&](const doc::MapEntry& member) {
             const std::string_view key = member.key.as_string();
             const bool is_known = key == "resources" || key == "bases" || key == "components"
                                       ? std::ranges::all_of(doc::Items(root, key), is_local_part)
                                       : std::ranges::count(kSelfContainedMembers, key) != 0;
             return is_known && Names(member.value, directory);
           });
  }

  // Any string may name a file, also as `key=file`.
  bool Names(const doc::Value& value, const std::string& directory) {
    const auto names = [&](const doc::Value& below) { return Names(below, directory); };
    if (value.is_list()) return std::ranges::all_of(value.as_list(), names);
    if (value.is_map()) return std::ranges::all_of(value.as_map(), names, &doc::MapEntry::value);
    if (!value.is_string()) return true;
    const std::string_view text = value.as_string();
    return File(text, directory) && File(text.substr(text.find('=') + 1), directory);
  }

  bool File(std::string_view name, const std::string& directory) {
    std::error_code error;
    const std::string path = Resolve(directory, name);
    // It reads an absolute path as it is written.
    if (name.starts_with('/') && name.find("..") != std::string_view::npos) return false;
    if (!std::filesystem::exists(path, error) || std::filesystem::is_directory(path, error))
      return true;
    leaves_directory_ = leaves_directory_ || !path.starts_with(directory + "/");
    return IsInside(path);
  }

  std::string repository_;
  base::Arena arena_;
  std::set<std::string> visited_;
  bool leaves_directory_ = false;
};

// The answer is kept for the process, because it takes a search of the whole repository.
bool HasFluxKustomization(const std::string& repository) {
  static std::mutex mutex;
  static std::map<std::string, bool> answers;
  const std::scoped_lock lock(mutex);
  const auto [answer, is_new] = answers.try_emplace(repository, false);
  if (!is_new) return answer->second;
  const SearchOptions options;
  RepositoryFiles files(options);
  answer->second =
      std::ranges::any_of(files.Outside(repository).gitops, [](const input::InputFile& file) {
        return input::ReadWhole(file).value_or("").find(
                   "apiVersion: kustomize.toolkit.fluxcd.io/") != std::string::npos;
      });
  return answer->second;
}

}  // namespace

bool NeedsFluxLoadRules(const std::string& directory, const std::string& edits) {
  const std::string root = AbsolutePath(directory);
  const std::string repository = RepositoryOf(root);
  if (repository.empty()) return false;
  ReadLimit limit(repository);
  return limit.Part(root) && limit.Edits(edits, root) && limit.leaves_directory() &&
         HasFluxKustomization(repository);
}

}  // namespace portcullis::project
