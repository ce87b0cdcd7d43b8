#include "project/render/charts.h"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>
#include <vector>

#include "base/output_file.h"
#include "base/read_files.h"
#include "base/strings.h"
#include "go/semver.h"
#include "go/text.h"
#include "json/json.h"
#include "project/render/downloads.h"
#include "project/system/process.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;
using doc::Value;

bool IsLoopbackRegistry(std::string_view url) {
  return url.starts_with("oci://localhost:") || url.starts_with("oci://127.0.0.1:");
}

// Returns the subdirectory into which `helm pull --untar` has unpacked a chart, or an empty string.
std::string UnpackedChart(const std::string& directory) {
  for (const std::string& entry : VisibleEntriesOf(directory)) {
    if (Exists(entry + "/Chart.yaml")) return entry;
  }
  return {};
}

base::Result<std::string> RunHelmDownload(const std::vector<std::string>& words) {
  return RunTool(words, {},
                 {.deadline = std::chrono::steady_clock::now() + std::chrono::minutes(5)});
}

// Returns the names under which `helm repo add` has stored this URL.
std::vector<std::string> HelmNamesOf(std::string_view url) {
  const auto trimmed = [](std::string_view text) {
    return text.substr(0, text.find_last_not_of('/') + 1);
  };
  const std::string listed = RunTool({"helm", "repo", "list", "--output=json"}).value_or("");
  base::Arena arena;
  const Value entries = json::Parse(listed, arena).value_or(Value::Null());
  std::vector<std::string> names;
  if (!entries.is_list()) return names;
  for (const Value& entry : entries.as_list()) {
    if (trimmed(entry.StringAt("url")) == trimmed(url)) names.emplace_back(entry.StringAt("name"));
  }
  return names;
}

base::Result<std::string> RunHelmPull(const ChartReference& chart, const std::string& directory,
                                      bool plain_http) {
  const bool is_digest = chart.version.starts_with("sha256:");
  const auto pull = [&](const std::string& flag, const std::string& name) {
    std::vector<std::string> words = {"helm", "pull", "--untar", "--destination=" + directory};
    if (!is_digest && !chart.version.empty()) words.push_back("--version=" + chart.version);
    if (!flag.empty()) words.push_back(flag);
    words.insert(words.end(), {"--", name});
    return RunHelmDownload(words);
  };
  if (chart.repository.starts_with("oci://")) {
    return pull(plain_http ? "--plain-http" : "",
                chart.repository.substr(0, chart.repository.find_last_not_of('/') + 1) +
                    (chart.name.empty() ? "" : "/" + chart.name) +
                    (is_digest ? "@" + chart.version : ""));
  }
  auto pulled = pull("--repo=" + chart.repository, chart.name);
  if (pulled.ok()) return pulled;
  // The pull is retried as NAME/CHART, the only form for which Helm uses a stored login. That form
  // needs a cached index, which is downloaded to a private directory: the user's copy may be old or
  // missing, and must not be changed.
  const std::string cache = "--repository-cache=" + directory + "/.indexes";
  for (const std::string& name : HelmNamesOf(chart.repository)) {
    if (!RunHelmDownload({"helm", "repo", "update", cache, "--", name}).ok()) continue;
    pulled = pull(cache, name + "/" + chart.name);
    if (pulled.ok()) break;
  }
  return pulled;
}

// Returns the dependencies that name a repository and that `charts/` lacks. A version range is
// replaced by the lock file's version.
std::vector<Value> MissingDependencies(const std::string& directory, Graph& graph) {
  std::set<std::string, std::less<>> present;
  for (const std::string& entry : VisibleEntriesOf(directory + "/charts")) {
    if (const HelmChart* part = graph.ChartIn(entry))
      present.emplace(part->metadata.StringAt("name"));
    if (!entry.ends_with(".tgz")) continue;
    for (std::string& name : ChartNamesOfArchive(entry)) present.insert(std::move(name));
  }
  std::vector<Value> missing;
  const HelmChart* chart = graph.ChartIn(directory);
  for (std::size_t i = 0; chart != nullptr && i < chart->dependencies.size(); ++i) {
    const Value& listed = chart->dependencies[i];
    // Helm itself reports a dependency that has no repository.
    if (!present.contains(listed.StringAt("name")) && !listed.StringAt("repository").empty())
      missing.push_back(IsExactVersion(listed.StringAt("version")) ? listed : chart->locked[i]);
  }
  return missing;
}

// Writes a stub chart for a dependency that was not downloaded. Its version is taken from the
// dependency's range, because Helm applies an alias only if the version fits.
base::Result<void> WriteStandIn(const Value& dependency, const std::string& directory) {
  std::string_view range = dependency.StringAt("version");
  range.remove_prefix(std::min(range.find_first_not_of("^~>= "), range.size()));
  std::string version(range.substr(0, range.find_first_of(" ,")));
  std::ranges::replace_if(version, [](char c) { return c == 'x' || c == '*'; }, '0');
  std::error_code error;
  fs::create_directories(directory + "/templates", error);
  PC_TRY(base::WriteWhole(
      directory + "/Chart.yaml",
      "apiVersion: v2\nname: " + json::ToString(Value::String(dependency.StringAt("name"))) +
          "\nversion: " + (IsExactVersion(version) ? version : "0.0.0") + "\n"));
  return base::WriteWhole(directory + "/templates/mark.yaml",
                          "kind: " + std::string(ChartStore::kStandInMark) + "\n");
}

// Returns true if the chart's .helmignore certainly excludes `git`, the path of a `.git` in the
// chart. Otherwise Helm lets templates read it like any other file.
bool IsGitIgnoredByHelm(const std::string& chart, const std::string& git) {
  const std::string rules = FileText(chart + "/.helmignore");
  bool is_ignored = false;
  for (std::string_view rule : base::SplitNonEmpty(rules, '\n')) {
    rule = go::TrimSpace(rule);
    if (rule.starts_with('!')) return false;
    is_ignored |= rule == ".git" || (rule == ".git/" && IsDirectory(git));
  }
  return is_ignored;
}

// Records the chart's files as read, so that the run does not write its output over a file that
// only Helm reads.
void NoteChartRead(const std::string& chart) {
  for (const std::string& file : ListChart(chart).files) base::NoteRead(file);
}

}  // namespace

bool IsExactVersion(std::string_view version) {
  return go::ParseSemver(version.substr(version.starts_with('v') ? 1 : 0)).ok();
}

std::vector<std::string> ChartNamesOfArchive(const std::string& archive) {
  const std::string stem = fs::path(archive).stem().string();
  std::vector<std::string> names = {stem};
  for (std::size_t dash = stem.find('-'); dash != std::string::npos;
       dash = stem.find('-', dash + 1)) {
    if (IsExactVersion(stem.substr(dash + 1))) names.push_back(stem.substr(0, dash));
  }
  return names;
}

ChartListing ListChart(const std::string& chart) {
  constexpr std::size_t kMostEntries = 20'000;
  ChartListing listing;
  std::vector<std::string> directories = {chart};
  for (std::size_t next = 0; next < directories.size(); ++next) {
    std::error_code error;
    for (std::string& entry : AllEntriesOf(directories[next], error))
      (IsDirectory(entry) ? directories : listing.files).push_back(std::move(entry));
    if (error || directories.size() + listing.files.size() > kMostEntries) return listing;
  }
  listing.is_complete = std::ranges::all_of(directories, [&](const std::string& directory) {
    const std::string git = directory + "/.git";
    return !Exists(git) || IsGitIgnoredByHelm(chart, git);
  });
  return listing;
}

base::Result<void> CopyChart(const std::string& chart, const std::string& copy) {
  std::error_code error;
  fs::create_directories(copy, error);
  for (fs::directory_iterator at(chart, error); !error && at != fs::directory_iterator();) {
    if (at->path().filename() != ".git")
      fs::copy(at->path(), copy / at->path().filename(), fs::copy_options::recursive, error);
    if (!error) at.increment(error);
  }
  if (error) return base::OutputError(chart, "cannot copy the chart: " + error.message());
  return {};
}

bool ChartReference::IsValid() const {
  const bool is_http = repository.starts_with("https://") || repository.starts_with("http://");
  return !ToString().contains("${") &&
         (repository.starts_with("oci://") ||
          (is_http && !name.empty() && !version.starts_with("sha256:")));
}

std::string ChartReference::ToString() const {
  return repository + (name.empty() ? "" : " " + name) + (version.empty() ? "" : " " + version);
}

base::Result<std::string> ChartStore::Pull(const ChartReference& chart,
                                           TemporaryDirectory& scratch) {
  const std::string key = chart.repository + '\0' + chart.name + '\0' + chart.version;
  const bool is_pinned =
      chart.version.starts_with("sha256:") || (!chart.may_move && IsExactVersion(chart.version));
  const std::string cached = is_pinned ? cache_.PathOf(key) : "";
  if (std::string found = cached.empty() ? "" : UnpackedChart(cached); !found.empty()) {
    cache_.Touch(key);
    return found;
  }
  PC_ASSIGN(const std::string directory, scratch.Path());
  auto pulled = RunHelmPull(chart, directory, chart.plain_http);
  const bool plain_http = chart.plain_http || IsLoopbackRegistry(chart.repository);
  if (!pulled.ok() && plain_http != chart.plain_http) pulled = RunHelmPull(chart, directory, true);
  const bool is_refused = !pulled.ok() && pulled.error().code == base::ErrorCode::kRefused &&
                          IsRefusedByRepository(chart, plain_http);
  // The repository is reachable now, so the pull is retried. The first attempt may have hit an
  // outage, and Helm may have a login that the probe lacks.
  if (is_refused) pulled = RunHelmPull(chart, directory, plain_http);
  std::string found = UnpackedChart(directory);
  if (!pulled.ok() || found.empty()) {
    return base::Error(is_refused ? base::ErrorCode::kForbidden : base::ErrorCode::kIo,
                       "cannot fetch the chart " + chart.ToString() + ": " +
                           (pulled.ok() ? "it has no Chart.yaml" : pulled.error().message));
  }
  if (std::string partial = cached + ".XXXXXX";
      !cached.empty() && ::mkdtemp(partial.data()) != nullptr) {
    std::error_code error;
    if (CopyChart(found, partial + "/chart").ok()) fs::rename(partial, cached, error);
    fs::remove_all(partial, error);
  }
  return found;
}

base::Result<std::string> ChartStore::Fetch(const ChartReference& chart) {
  Download* download = nullptr;
  {
    const std::scoped_lock lock(mutex_);
    download = &downloads_[chart.ToString() + (chart.may_move ? "\ntag" : "") +
                           (chart.plain_http ? "\nplain" : "")];
  }
  std::call_once(download->done,
                 [&] { download->directory.emplace(Pull(chart, download->scratch)); });
  if (!download->directory->ok()) return download->directory->error();
  return download->directory->value();
}

base::Result<std::string> ChartStore::Locate(const Value& dependency, const std::string& chart) {
  const std::string name(dependency.StringAt("name"));
  const std::string repository(dependency.StringAt("repository"));
  if (const auto path = LocalPathOf(dependency)) {
    std::string directory = AbsolutePath(fs::path(chart) / *path);
    if (graph_.ChartIn(directory) != nullptr && directory.starts_with(RepositoryOf(chart) + "/"))
      return directory;
    return base::Error(base::ErrorCode::kInvalid, "its dependency " + name + " at " + repository +
                                                      " is not a chart in this repository");
  }
  const Value* version = doc::Member(dependency, "version");
  const ChartReference remote{repository, name,
                              version != nullptr && version->is_number()
                                  ? json::ToString(*version)
                                  : std::string(dependency.StringAt("version"))};
  if (fetches_ && remote.IsValid()) return Fetch(remote);
  return base::Error(base::ErrorCode::kUnsupported,
                     "its dependency " + name + " is not in this repository" +
                         (remote.IsValid() ? "; use --fetch-charts" : ", and has no URL"));
}

base::Result<void> ChartStore::CopyWithDependencies(const std::string& chart,
                                                    const std::string& copy, int depth,
                                                    bool stands_in) {
  constexpr int kDeepest = 10;
  if (depth > kDeepest)
    return base::Error(base::ErrorCode::kResourceLimit, "its dependencies form a cycle");
  PC_TRY(CopyChart(chart, copy));
  // The dependencies copied so far. Aliases of one chart share a copy.
  std::set<std::string> added;
  for (const Value& dependency : MissingDependencies(chart, graph_)) {
    auto located = Locate(dependency, chart);
    if (stands_in && !located.ok() && located.error().code == base::ErrorCode::kUnsupported) {
      PC_TRY(WriteStandIn(dependency, copy + "/charts/stand-in" + std::to_string(added.size())));
      added.insert(std::to_string(added.size()));
      continue;
    }
    PC_ASSIGN(const std::string source, std::move(located));
    if (!added.insert(source).second) continue;
    NoteChartRead(source);
    PC_TRY(CopyWithDependencies(source, copy + "/charts/dependency" + std::to_string(added.size()),
                                depth + 1, stands_in));
  }
  // Rules for `charts/` are removed from .helmignore, because Flux and Argo CD add dependencies
  // regardless of them.
  if (!added.empty()) {
    std::string kept;
    const std::string rules = FileText(copy + "/.helmignore");
    for (const std::string_view line : base::SplitNonEmpty(rules, '\n')) {
      if (!line.starts_with("charts") && !line.starts_with("/charts")) (kept += line) += '\n';
    }
    PC_TRY(base::WriteWhole(copy + "/.helmignore", kept));
  }
  return {};
}

base::Result<std::string> ChartStore::Prepare(const std::string& chart,
                                              const std::optional<std::string>& values,
                                              TemporaryDirectory& scratch, bool stands_in) {
  NoteChartRead(chart);
  if (!values && MissingDependencies(chart, graph_).empty()) return chart;
  PC_ASSIGN(std::string copy, scratch.Path());
  copy += "/" + fs::path(chart).filename().string();
  PC_TRY(CopyWithDependencies(chart, copy, 0, stands_in));
  if (values) PC_TRY(base::WriteWhole(copy + "/values.yaml", *values));
  return copy;
}

}  // namespace portcullis::project
