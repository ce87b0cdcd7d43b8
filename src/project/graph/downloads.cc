#include "project/graph/downloads.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <set>
#include <string>
#include <string_view>
#include <system_error>

#include "doc/value.h"
#include "go/text.h"
#include "input/files.h"
#include "project/gitops/gitops_index.h"
#include "project/render/overlay.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;
using doc::Value;

// In lower case, because Kustomize accepts any. Text below every other key may name a file.
constexpr std::string_view kKeysOfData[] = {
    "metadata",         "commonannotations", "commonlabels", "annotations", "labels",
    "generatoroptions", "options",           "literals",     "patch",       "jsonop",
    "target",           "targets",           "source",       "sourcevalue", "images",
    "imagetag",         "valuesinline",      "vars",         "repo"};
constexpr std::string_view kKeysOfParts[] = {"resources", "bases", "components"};
constexpr std::string_view kKeysOfPlugins[] = {"generators", "transformers", "validators"};

bool IsHttpUrl(std::string_view name) {
  const std::string start = go::ToLower(name.substr(0, name.find(':') + 1));
  return (start == "http:" || start == "https:") && name.find('\n') == std::string_view::npos;
}

// Kustomize clones these even if such a directory exists: `SCHEME://...`, `USER@HOST:PATH` and
// `github.com/PATH`, each also after `git::`.
bool IsGitUrl(std::string_view name) {
  const std::string text = go::ToLower(name);
  const std::size_t at = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-");
  return text.find("://") != std::string::npos || text.starts_with("git::") ||
         text.starts_with("github.com/") || text.starts_with("github.com:") ||
         (at != 0 && at != std::string::npos && text[at] == '@' &&
          text.find_first_of("/:") != std::string::npos);
}

// A URL may hold a password or a token.
std::string WithoutSecrets(std::string_view url) {
  std::string shown(url.substr(0, url.find('?')));
  const std::size_t host = shown.find("://");
  if (host == std::string::npos) return shown;
  const std::size_t at = shown.rfind('@', shown.find('/', host + 3));
  return at == std::string::npos || at < host ? shown : shown.erase(host + 3, at - host - 2);
}

// Each function returns true when it has found a download.
class DownloadSearch {
 public:
  explicit DownloadSearch(const SearchOptions& options)
      : allows_urls_(options.fetch_charts),
        allows_helm_(std::ranges::any_of(options.kustomize_flags, [](const std::string& flag) {
          return flag.starts_with("--enable-helm");
        })) {}

  // With `are_plugins`, the objects that it builds configure plug-ins, which may name files too.
  bool Directory(const std::string& path, bool are_plugins) {
    const std::string directory = AbsolutePath(path);
    if (!visited_.emplace(directory, are_plugins).second) return false;
    if (HasKustomization(directory)) {
      const auto root = ReadKustomizationIn(directory, arena_);
      return root.ok() && Kustomization(*root, directory, are_plugins);
    }
    // A generated kustomization lists those below it.
    std::error_code error;
    for (fs::directory_iterator at(directory, error), end; !error && at != end;
         at.increment(error)) {
      if (std::error_code ignored; at->is_directory(ignored) &&
                                   !at->path().filename().string().starts_with('.') &&
                                   Directory(at->path().string(), are_plugins))
        return true;
    }
    return false;
  }

  bool Edits(const std::string& edits, const std::string& directory) {
    return Kustomization(yaml::Parse(edits, arena_).value_or(Value::Null()), directory, false);
  }

  const std::string& reason() const { return reason_; }

 private:
  bool Kustomization(const Value& root, const std::string& directory, bool are_plugins) {
    return root.is_map() && std::ranges::any_of(root.as_map(), [&](const doc::MapEntry& member) {
             const std::string key = go::ToLower(member.key.as_string());
             const bool lists_plugins = std::ranges::count(kKeysOfPlugins, key) != 0;
             if (!member.value.is_list() ||
                 (!lists_plugins && std::ranges::count(kKeysOfParts, key) == 0))
               return Member(member, directory);
             return std::ranges::any_of(member.value.as_list(), [&](const Value& item) {
               return item.is_string() &&
                      Part(item.as_string(), directory, are_plugins || lists_plugins);
             });
           });
  }

  bool Part(std::string_view name, const std::string& directory, bool are_plugins) {
    // A plug-in's configuration may stand in the list itself.
    if (are_plugins && name.find("kind") != std::string_view::npos &&
        name.find_first_of("\n{") != std::string_view::npos)
      return Plugins(name, directory);
    const std::string path = (fs::path(directory) / name).lexically_normal().string();
    std::error_code error;
    const bool is_file = !IsHttpUrl(name) && fs::is_regular_file(path, error);
    if (is_file)
      return are_plugins && Plugins(input::ReadWhole({.path = path}).value_or(""), directory);
    if (IsHttpUrl(name) || IsGitUrl(name)) return Url(name, directory);
    return fs::is_directory(path, error) && HasKustomization(path) && Directory(path, are_plugins);
  }

  bool Plugins(std::string_view text, const std::string& directory) {
    yaml::Splitter splitter(arena_.CopyString(text));
    for (yaml::Chunk chunk; splitter.Next(&chunk).value_or(false);) {
      const Value plugin = yaml::Parse(chunk.text, arena_).value_or(Value::Null());
      if ((plugin.StringAt("kind") == "HelmChartInflationGenerator" && Charts(directory)) ||
          Files(plugin, directory))
        return true;
    }
    return false;
  }

  bool Member(const doc::MapEntry& member, const std::string& directory) {
    const std::string key = go::ToLower(member.key.as_string());
    if (key.starts_with("helmchart") && member.value.is_list() && member.value.size() != 0 &&
        Charts(directory))
      return true;
    return std::ranges::count(kKeysOfData, key) == 0 && Files(member.value, directory);
  }

  bool Files(const Value& value, const std::string& directory) {
    if (value.is_list())
      return std::ranges::any_of(value.as_list(),
                                 [&](const Value& item) { return Files(item, directory); });
    if (value.is_map())
      return std::ranges::any_of(value.as_map(),
                                 [&](const doc::MapEntry& one) { return Member(one, directory); });
    if (!value.is_string()) return false;
    std::string_view name = value.as_string();
    if (!IsHttpUrl(name)) name.remove_prefix(name.find('=') + 1);  // `key=file`
    return IsHttpUrl(name) && Url(name, directory);
  }

  bool Url(std::string_view url, const std::string& directory) {
    if (!allows_urls_)
      reason_ = Subject(directory) + " needs " + WithoutSecrets(url) + "; use --fetch-charts";
    return !allows_urls_;
  }

  bool Charts(const std::string& directory) {
    if (!allows_helm_)
      reason_ = Subject(directory) +
                " has helmCharts; if you trust the repository, use --kustomize-flag=--enable-helm";
    return !allows_helm_;
  }

  static std::string Subject(const std::string& directory) {
    return directory.empty() ? "a post-renderer" : ShownPath(directory);
  }

  bool allows_urls_;
  bool allows_helm_;
  base::Arena arena_;
  std::set<std::pair<std::string, bool>> visited_;
  std::string reason_;
};

}  // namespace

std::string ForbiddenDownload(const std::string& directory, const std::string& edits,
                              const SearchOptions& options) {
  DownloadSearch search(options);
  const std::string root = directory.empty() ? "" : AbsolutePath(directory);
  const bool is_found =
      (!root.empty() && search.Directory(root, /*are_plugins=*/false)) || search.Edits(edits, root);
  return is_found ? search.reason() : std::string();
}

}  // namespace portcullis::project
