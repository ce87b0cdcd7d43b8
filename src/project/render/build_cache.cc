#include "project/render/build_cache.h"

#include <sys/stat.h>
#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/platform.h"
#include "base/read_files.h"
#include "base/strings.h"
#include "functions/crypto.h"
#include "go/text.h"
#include "project/graph/build.h"
#include "project/render/charts.h"
#include "project/render/overlay.h"
#include "project/render/render.h"
#include "project/system/process.h"

namespace portcullis::project {
namespace {

// This version is part of every cache key. Change it whenever Portcullis starts to build the same
// inputs differently.
constexpr std::string_view kBuildFormat = "6";

constexpr std::string_view kUnrestrictedFlag = "--load-restrictor=LoadRestrictionsNone";

// Returns the first file of this name in the directories of PATH, or an empty string.
std::string FindProgram(const std::string& name) {
  const std::string directories = EnvironmentValue("PATH");
  for (const std::string_view directory : base::SplitNonEmpty(directories, ':')) {
    if (std::string file = JoinPath(std::string(directory), name); IsFile(file)) return file;
  }
  return {};
}

// Appends a part to a cache key. The length prefix keeps the parts distinct, whatever they contain.
void AddToKey(std::string& key, std::string_view part) {
  key.append(std::to_string(part.size())).append(":").append(part);
}

// Returns true for the Kustomize flags that only permit what a kustomization visibly asks for.
bool IsCacheableFlag(const std::string& flag) {
  return flag == kUnrestrictedFlag || flag == "--enable-helm";
}

// Returns true if the env file has a line without `=`. Before version 5, Kustomize takes the value
// for such a line from the environment.
bool NamesEnvironmentVariable(const std::string& env_file) {
  const std::string text = FileText(env_file);
  return std::ranges::any_of(base::SplitNonEmpty(text, '\n'), [](std::string_view line) {
    line = go::TrimSpace(line);
    return !line.empty() && !line.starts_with('#') && !line.contains('=');
  });
}

// Returns the cached output, or else calls `run` and stores its output. `key_of` returns an empty
// string for output that cannot be cached.
base::Result<std::string> ReadOrRun(Cache& cache, SharedBuilds* shared,
                                    const std::function<std::string()>& key_of,
                                    const std::function<base::Result<std::string>()>& run) {
  const std::string key = cache.PathOf({}).empty() ? "" : key_of();
  if (key.empty()) return run();
  if (auto known = shared == nullptr ? std::nullopt : shared->Find(key)) return *std::move(known);
  if (auto entry = cache.Read(key)) {
    cache.Touch(key);
    if (shared != nullptr) shared->Add(key, entry->text);
    return std::move(entry->text);
  }
  auto text = run();
  // The key is computed again, because a file may have changed while the program ran.
  if (text.ok() && key == key_of()) cache.Write(key, *text);
  return text;
}

// Remembers Helm's refusals until the process ends, so that both sides of `diff`, and all
// environments, share one attempt at a chart that does not render. `key` may be empty.
base::Result<std::string> RunHelmUnlessRefused(const std::string& key, const std::string& chart,
                                               const HelmOptions& options) {
  static std::mutex mutex;
  static std::map<std::string, base::Error> refusals;
  std::unique_lock lock(mutex);
  if (const auto known = refusals.find(key); known != refusals.end()) {
    base::Error error = known->second;
    error.span.file = chart;
    return error;
  }
  lock.unlock();
  auto text = RunHelmTemplate(chart, options);
  if (text.ok() || key.empty() || text.error().code != base::ErrorCode::kRefused) return text;
  // An error that names a path is not remembered, because it would be wrong for another checkout.
  const auto is_named = [&](const std::string& path) {
    return text.error().message.contains(path);
  };
  if (is_named(chart) || std::ranges::any_of(options.values_files, is_named)) return text;
  lock.lock();
  refusals.emplace(key, text.error());
  return text;
}

}  // namespace

std::optional<std::string> SharedBuilds::Find(const std::string& key) {
  const std::scoped_lock lock(mutex_);
  const auto known = texts_.find(key);
  return known == texts_.end() ? std::nullopt : std::optional(known->second);
}

void SharedBuilds::Add(const std::string& key, const std::string& text) {
  const std::scoped_lock lock(mutex_);
  texts_.emplace(key, text);
}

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
  const std::optional<std::string> bytes = FileBytes(file);
  if (!bytes) return std::nullopt;
  return digests_[state] = functions::Sha256(*bytes).view();
}

// The file's digest tells wrapper scripts apart, and the printed version identifies the program
// that a wrapper runs.
std::string BuildCache::IdentityOf(const std::vector<std::string>& version_command) {
  const auto version = RunTool(version_command);
  if (!version.ok()) return {};
  std::string identity;
  AddToKey(identity, kBuildFormat);
  AddToKey(identity, *version);
  AddToKey(identity, DigestOf(FindProgram(version_command.front())).value_or(""));
  return identity;
}

const std::string& BuildCache::KustomizeIdentity() {
  static const std::string identity = FindProgram("kubectl").empty()
                                          ? IdentityOf({"kustomize", "version"})
                                          : IdentityOf({"kubectl", "version", "--client"});
  return identity;
}

std::string BuildCache::KeyOfBuild(const KustomizeBuild& build, const std::string& root,
                                   const std::string& edits,
                                   const std::vector<std::string>& flags) {
  if (!std::ranges::all_of(flags, IsCacheableFlag) || KustomizeIdentity().empty()) return {};
  const auto relative = [directory = std::filesystem::path(root)](const std::string& path) {
    return std::filesystem::path(path).lexically_relative(directory).string();
  };
  std::string key = KustomizeIdentity();
  for (const std::string& flag : flags) AddToKey(key, flag);
  AddToKey(key, edits);
  // A build with edits runs in a copy, which sees nothing outside the repository.
  if (!edits.empty()) AddToKey(key, relative(RepositoryOf(root)));
  for (const Kustomization* one : build.kustomizations()) {
    if (one->is_opaque || !one->urls.empty() ||
        std::ranges::any_of(one->env_files, NamesEnvironmentVariable))
      return {};
    // The key includes the parsed text, because the file may have changed since it was parsed.
    AddToKey(key, one->document.source.text());
  }
  for (const std::string& path : build.paths()) {
    const std::optional<std::string> content = IsDirectory(path) ? "directory"
                                               : Exists(path)    ? DigestOf(path)
                                                                 : "none";
    if (!content) return {};
    AddToKey(key, relative(path));
    AddToKey(key, *content);
    // Kustomize refuses a file if a link leads it out of the kustomization.
    const std::string target = AbsolutePath(path);
    AddToKey(key, target == path ? "" : relative(target));
  }
  return key;
}

std::string BuildCache::KeyOfChart(const std::string& chart, const HelmOptions& options) {
  static const std::string helm = IdentityOf({"helm", "version"});
  const ChartListing listing = ListChart(chart);
  if (helm.empty() || !listing.is_complete) return {};
  std::string key = helm;
  for (const std::string& argument : HelmArguments(chart, options)) AddToKey(key, argument);
  const auto add_file = [&](std::string_view name, const std::string& file) {
    const std::optional<std::string> digest = DigestOf(file);
    AddToKey(key, name);
    AddToKey(key, digest.value_or(""));
    return digest.has_value();
  };
  for (const std::string& file : listing.files) {
    if (!add_file(file.substr(chart.size()), file)) return {};
  }
  for (const std::string& file : options.values_files) {
    // Helm reads --values as CSV, so a name with a comma, quote or newline would refer to other
    // files.
    if (file.find_first_of(",\"\n") != std::string::npos || !add_file("--values", file)) return {};
  }
  for (const std::string& values : options.values) AddToKey(key, "values " + values);
  return key;
}

base::Result<std::string> BuildCache::Build(const std::string& directory, const std::string& edits,
                                            bool is_unrestricted) {
  std::vector<std::string> flags = flags_;
  if (is_unrestricted) flags.emplace_back(kUnrestrictedFlag);
  const std::string root = AbsolutePath(directory);
  const KustomizeBuild build(graph_, root, edits);
  for (const std::string& path : build.paths()) base::NoteRead(path);
  const auto key_of = [&] { return KeyOfBuild(build, root, edits, flags); };
  auto text = ReadOrRun(builds_, shared_.get(), key_of, [&] {
    return edits.empty() ? RenderKustomization(directory, flags)
                         : BuildWithEdits(graph_, root, edits, flags);
  });
  if (!text.ok()) return build.Classified(text.TakeError(), !flags.empty());
  return text;
}

base::Result<std::string> BuildCache::Template(const std::string& chart,
                                               const ChartFeatures& features,
                                               const HelmOptions& options) {
  for (const std::string& file : options.values_files) base::NoteRead(file);
  std::string key;
  const auto key_of = [&] {
    if (!features.has_external_schema && !may_report_objects_) key = KeyOfChart(chart, options);
    return key;
  };
  return ReadOrRun(charts_, shared_.get(), key_of,
                   [&] { return RunHelmUnlessRefused(key, chart, options); });
}

base::Result<std::string> BuildCache::ApplyPostRenderer(std::string_view manifests,
                                                        const std::string& edits, bool with_hooks) {
  const auto key_of = [&] {
    std::string key = KeyOfBuild(KustomizeBuild(graph_, {}, edits), {}, edits, {});
    if (key.empty() || may_report_objects_) return std::string();
    AddToKey(key, with_hooks ? "with hooks" : "without hooks");
    AddToKey(key, manifests);
    return key;
  };
  return ReadOrRun(charts_, shared_.get(), key_of,
                   [&] { return PostRender(graph_, manifests, edits, with_hooks); });
}

}  // namespace portcullis::project
