#include "project/render/build_cache.h"

#include <sys/stat.h>
#include <algorithm>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "base/platform.h"
#include "doc/value.h"
#include "functions/crypto.h"
#include "go/text.h"
#include "project/render/overlay.h"
#include "project/render/render.h"
#include "project/system/process.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;

// Change it when the same inputs are built differently.
constexpr std::string_view kBuildFormat = "1";

// Members of a kustomization, or of edits, that name no file.
constexpr std::string_view kMembersWithoutFiles[] = {
    "apiVersion",  "kind",          "metadata",          "namespace",
    "namePrefix",  "nameSuffix",    "commonAnnotations", "commonLabels",
    "labels",      "images",        "replicas",          "generatorOptions",
    "sortOptions", "buildMetadata", kMergedImages,       kOptionalComponents,
    "vars"};
// Members that name files below the kustomization, or URLs.
constexpr std::string_view kMembersWithFiles[] = {
    "patches",         "patchesStrategicMerge", "patchesJson6902", "configMapGenerator",
    "secretGenerator", "replacements",          "configurations",  "crds",
    "openapi"};

// Whether a value may name a URL, a file of git, or a file that takes values from the environment.
bool MayLeaveTree(const doc::Value& value) {
  if (value.is_list()) return std::ranges::any_of(value.as_list(), MayLeaveTree);
  if (value.is_map()) {
    return std::ranges::any_of(value.as_map(), [](const doc::MapEntry& entry) {
      const std::string key = go::ToLower(entry.key.as_string());
      return key == "env" || key == "envs" ||
             (key != "patch" && key != "literals" && MayLeaveTree(entry.value));
    });
  }
  return value.is_string() && (value.as_string().find("://") != std::string_view::npos ||
                               value.as_string().find(".git/") != std::string_view::npos);
}

// The first file of this name in PATH.
std::string FindProgram(const std::string& name) {
  const char* variable = std::getenv("PATH");
  for (std::string_view rest = variable == nullptr ? "" : variable; !rest.empty();) {
    const std::string_view directory = rest.substr(0, rest.find(':'));
    rest.remove_prefix(std::min(directory.size() + 1, rest.size()));
    const fs::path file = fs::path(directory) / name;
    if (std::error_code error; fs::is_regular_file(file, error)) return file.string();
  }
  return {};
}

}  // namespace

// Lists all that a build may read. Each function returns false if that cannot be known.
class BuildCache::Inputs {
 public:
  explicit Inputs(BuildCache& cache) : cache_(cache) {}

  bool AddDirectory(const std::string& directory) {
    if (!visited_.insert(directory).second) return true;
    std::vector<std::string> below;
    if (!AddTree(directory, below)) return false;
    // A generated kustomization lists those below it.
    if (!HasKustomization(directory))
      return std::ranges::all_of(below,
                                 [this](const std::string& one) { return AddDirectory(one); });
    const auto root = ReadKustomizationIn(directory, arena_);
    return root.ok() && AddMembers(*root, directory);
  }

  bool AddEdits(const std::string& edits, const std::string& directory) {
    if (edits.empty()) return true;
    const auto root = yaml::Parse(edits, arena_);
    return root.ok() && AddMembers(*root, directory);
  }

  std::string Text() const {
    std::string text;
    for (const auto& [path, content] : entries_)
      text.append(path).append(1, '\0').append(content).append(1, '\0');
    return text;
  }

 private:
  // `kustomizations` receives the directories in the tree that have one.
  bool AddTree(const std::string& directory, std::vector<std::string>& kustomizations) {
    constexpr std::size_t kMostEntries = 20'000;
    std::error_code error;
    for (fs::recursive_directory_iterator at(directory, error), end; !error && at != end;
         at.increment(error)) {
      const std::string path = at->path().string();
      const bool is_link = at->is_symlink(error);
      if (!is_link && at->is_directory(error)) {
        entries_[path] = "directory";
        if (at->path().filename() == ".git") at.disable_recursion_pending();
        if (HasKustomization(path)) kustomizations.push_back(path);
        continue;
      }
      const std::optional<std::string> digest = cache_.DigestOf(path);
      if (!digest || entries_.size() > kMostEntries) return false;
      entries_[path] = *digest + (is_link ? AbsolutePath(path) : "");
    }
    return !error;
  }

  bool AddMembers(const doc::Value& root, const std::string& directory) {
    return root.is_map() && std::ranges::all_of(root.as_map(), [&](const doc::MapEntry& entry) {
             const std::string_view key = entry.key.as_string();
             if (key == "resources" || key == "bases" || key == "components") {
               return std::ranges::all_of(doc::Items(root, key), [&](const doc::Value& item) {
                 return item.is_string() && AddListed(item.as_string(), directory);
               });
             }
             return std::ranges::count(kMembersWithoutFiles, key) != 0 ||
                    (std::ranges::count(kMembersWithFiles, key) != 0 && !MayLeaveTree(entry.value));
           });
  }

  bool AddListed(std::string_view name, const std::string& directory) {
    // Kustomize takes these for remote repositories, even if such a directory exists.
    if (name.find_first_of(":@") != std::string_view::npos ||
        go::ToLower(name).starts_with("github.com"))
      return false;
    const std::string written = (fs::path(directory) / name).lexically_normal().string();
    const std::string target = AbsolutePath(written);
    entries_["listed " + written] = target;
    if (std::error_code error; fs::is_directory(target, error)) return AddDirectory(target);
    return entries_.contains(target);
  }

  BuildCache& cache_;
  base::Arena arena_;
  std::set<std::string> visited_;
  std::map<std::string, std::string> entries_;
};

std::optional<std::string> BuildCache::DigestOf(const std::string& file) {
  constexpr off_t kLargest = off_t{16} << 20;
  struct stat status = {};
  if (::stat(file.c_str(), &status) != 0 || !S_ISREG(status.st_mode) || status.st_size > kLargest)
    return std::nullopt;
  const timespec changed = base::StatusChangeTime(status);
  const std::string state = file + '\0' + std::to_string(status.st_ino) + " " +
                            std::to_string(status.st_size) + " " + std::to_string(changed.tv_sec) +
                            " " + std::to_string(changed.tv_nsec);
  const std::scoped_lock lock(mutex_);
  if (const auto known = digests_.find(state); known != digests_.end()) return known->second;
  // Not input::ReadWhole, which decodes the text.
  std::string bytes(static_cast<std::size_t>(status.st_size), '\0');
  std::FILE* stream = std::fopen(file.c_str(), "rbe");
  if (stream == nullptr) return std::nullopt;
  const std::size_t read = std::fread(bytes.data(), 1, bytes.size(), stream);
  std::fclose(stream);
  if (read != bytes.size()) return std::nullopt;
  return digests_[state] = functions::Sha256(bytes).view();
}

std::string BuildCache::KeyOf(const std::string& directory, const std::string& edits) {
  if (cache_.PathOf({}).empty()) return {};
  // The digest tells wrapper scripts apart, and the version what they run.
  std::call_once(identified_, [this] {
    const bool has_kubectl = !FindProgram("kubectl").empty();
    const auto version = has_kubectl ? RunProgram({"kubectl", "version", "--client"})
                                     : RunProgram({"kustomize", "version"});
    if (version.ok())
      tool_ = *version + DigestOf(FindProgram(has_kubectl ? "kubectl" : "kustomize")).value_or("");
  });
  const std::string root = AbsolutePath(directory);
  Inputs inputs(*this);
  if (tool_.empty() || !inputs.AddDirectory(root) || !inputs.AddEdits(edits, root)) return {};
  return std::string(kBuildFormat) + '\0' + tool_ + '\0' + root + '\0' + edits + '\0' +
         inputs.Text();
}

base::Result<std::string> BuildCache::Build(const std::string& directory,
                                            const std::string& edits) {
  const std::string key = KeyOf(directory, edits);
  if (auto entry = key.empty() ? std::nullopt : cache_.Read(key)) {
    cache_.Touch(key);
    return std::move(entry->text);
  }
  std::string text;
  if (edits.empty()) {
    PC_ASSIGN(std::vector<RenderedText> built, RenderKustomization(directory, flags_));
    text = std::move(built.front().text);
  } else {
    PC_ASSIGN(text, BuildWithEdits(AbsolutePath(directory), edits, flags_));
  }
  // A file may have changed during the build.
  if (!key.empty() && key == KeyOf(directory, edits)) cache_.Write(key, text);
  return text;
}

}  // namespace portcullis::project
