#include "project/coverage/chart_installers.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <initializer_list>
#include <set>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "go/text.h"
#include "input/document_stream.h"
#include "input/files.h"
#include "input/helmfile.h"
#include "project/files/file_kind.h"
#include "project/graph/neighbours.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;

constexpr std::uintmax_t kLargestInstaller = 256 << 10;
// How far below a word such as `chart:` or `helm(` its argument may stand.
constexpr std::size_t kArgumentLines = 3;

bool IsAmong(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::count(words, word) != 0;
}

bool HasAnyPart(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(
      parts, [text](std::string_view part) { return text.find(part) != std::string_view::npos; });
}

// Unlike a script, such a file says what is deployed, not what a developer may also run.
bool IsDeclarative(const fs::path& file) {
  return IsAmong(file.extension().string(), {".yaml", ".yml", ".tf", ".tofu", ".hcl", ".gotmpl"}) ||
         file.filename() == "Tiltfile";
}

// Makefiles and the like have no extension. Prose and programs are left out.
bool IsConfigurationOrScript(const fs::path& file) {
  const std::string name = file.filename().string();
  if (name.starts_with("README") || name.starts_with("CHANGELOG") || name == "fleet.yaml" ||
      std::ranges::count(kKustomizationNames, name) != 0)
    return false;
  return IsDeclarative(file) || IsAmong(file.extension().string(),
                                        {"", ".json", ".toml", ".sh", ".bash", ".ps1", ".mk",
                                         ".just", ".groovy", ".star", ".bzl", ".bazel", ".nix"});
}

// Objects are checked as objects, and releases as releases.
bool HoldsObjects(const std::string& path, std::string_view text) {
  if (!input::HasManifestExtension(path) || KindOfFile(path, text).role == FileKind::Role::kOther)
    return false;
  input::DocumentStream stream({input::TextInput(path, text)});
  input::Document first;
  // Some tools borrow `apiVersion` and `kind`, but not `metadata`.
  if (!stream.Next(&first)) return HasAnyPart(text, {"metadata"});
  return first.role != input::DocumentRole::kToolConfig && first.root.Find("metadata") != nullptr;
}

// The longest runs of letters, digits and `more`.
std::vector<std::string_view> RunsIn(std::string_view line, std::string_view more) {
  const auto belongs = [more](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || more.find(c) != more.npos;
  };
  std::vector<std::string_view> runs;
  for (std::size_t start = 0, at = 0; at <= line.size(); ++at) {
    if (at < line.size() && belongs(line[at])) continue;
    if (at > start) runs.push_back(line.substr(start, at - start));
    start = at + 1;
  }
  return runs;
}

// What follows a run of the line.
std::string_view TextAfter(std::string_view run, std::string_view line) {
  return line.substr(static_cast<std::size_t>(run.data() - line.data()) + run.size());
}

// Whether a value or a block follows.
bool IsKeyIn(std::string_view word, std::string_view line) {
  const std::string_view rest = TextAfter(word, line);
  const std::size_t next = rest.find_first_not_of("\"' ");
  return next != std::string_view::npos && HasAnyPart(":={", {rest.substr(next, 1)});
}

// A command that only looks at a chart.
bool OnlyInspects(std::string_view line) {
  const std::vector<std::string_view> words = RunsIn(line, "_-");
  const auto has = [&words](std::initializer_list<std::string_view> some) {
    return std::ranges::any_of(words, [&](std::string_view word) { return IsAmong(word, some); });
  };
  if (has({"portcullis"})) return has({"validate", "apply"}) && !has({"install", "upgrade"});
  return has({"helm", "HELM"}) && !has({"install", "upgrade", "apply"}) &&
         has({"lint", "unittest", "template", "package", "dependency", "dep"});
}

// Without comments and such commands, and with continued lines joined.
std::vector<std::string> StatementsOf(std::string_view text) {
  std::vector<std::string> lines;
  for (bool continues = false; !text.empty();) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    line = go::TrimSpace(line.substr(0, line.find(" # ")));
    if (line.empty() || line.starts_with('#') || line.starts_with("//")) continue;
    if (!continues) lines.emplace_back();
    lines.back().append(line).append(" ");
    continues = line.ends_with('\\');
  }
  std::erase_if(lines, OnlyInspects);
  return lines;
}

bool GivesValues(const std::string& written) {
  const std::string line = go::ToLower(written);
  return std::ranges::any_of(RunsIn(line, "_-"), [&line](std::string_view word) {
    if (word == "-f") return HasAnyPart(line, {"helm"});
    if (word.starts_with("--")) return word.starts_with("--set") || word == "--values";
    if (HasAnyPart(word, {"setvalue", "valuesfile", "valuefile"}) || word == "overrides")
      return true;
    return IsKeyIn(word, line) &&
           (HasAnyPart(word, {"values", "value_file", "value-file", "override"}) ||
            IsAmong(word, {"set", "set_list", "set_sensitive", "setfiles"}));
  });
}

bool IsChartDirectory(const fs::path& directory) {
  std::error_code error;
  return fs::exists(directory / "Chart.yaml", error);
}

void AddChartsBelow(const fs::path& directory, std::set<std::string>& charts) {
  std::error_code error;
  for (fs::directory_iterator at(directory, error), end; !error && at != end; at.increment(error)) {
    if (IsChartDirectory(at->path())) charts.insert(AbsolutePath(at->path().string()));
  }
}

class InstallerReader {
 public:
  InstallerReader(const fs::path& file, std::string_view text) : lines_(StatementsOf(text)) {
    // A script is run from its directory, or from one above it.
    const std::string top = RepositoryOf(file.string());
    const fs::path last = top.empty() ? AbsolutePath(".") : top;
    for (fs::path at = file.parent_path(); at.has_relative_path(); at = at.parent_path()) {
      roots_.push_back(at);
      if (at == last) break;
    }
  }

  std::set<std::string> ConfiguredCharts() const {
    std::set<std::string> charts;
    if (std::ranges::none_of(lines_, GivesValues)) return charts;
    std::size_t near_until = 0;
    for (std::size_t i = 0; i < lines_.size(); ++i) {
      if (HasAnyPart(go::ToLower(lines_[i]), {"helm", "chart"}))
        near_until = i + 1 + kArgumentLines;
      charts.merge(ChartsIn(lines_[i], /*takes_words=*/i < near_until));
    }
    return charts;
  }

  // Whether the argument of some key for a chart is no directory here.
  bool HasRemoteChart() const {
    for (std::size_t i = 0; i < lines_.size(); ++i) {
      for (const std::string_view word : RunsIn(lines_[i], "_-")) {
        const std::string_view rest = TextAfter(word, lines_[i]);
        const bool is_call =
            IsAmong(word, {"helm_remote", "helm_resource"}) && rest.starts_with('(');
        if (!is_call && !(IsAmong(word, {"chart", "remoteChart", "chart_ref", "chartName"}) &&
                          IsKeyIn(word, lines_[i]) && !rest.starts_with(":=")))
          continue;
        std::string argument(rest);
        const bool goes_on = is_call || RunsIn(rest, "").empty();
        for (std::size_t next = i + 1;
             goes_on && next <= i + kArgumentLines && next < lines_.size(); ++next)
          argument += lines_[next];
        if (word == "remoteChart" || ChartsIn(argument, /*takes_words=*/true).empty()) return true;
      }
    }
    return false;
  }

 private:
  // A word without a slash is seldom meant as a directory.
  std::set<std::string> ChartsIn(std::string_view line, bool takes_words) const {
    std::set<std::string> charts;
    for (const std::string_view run : RunsIn(line, "_-./")) {
      if (!takes_words && run.find('/') == std::string_view::npos) continue;
      const fs::path path = fs::path(run).relative_path();  // a variable may stand before it
      if (path.empty()) continue;
      const bool is_open = run.ends_with('/') && TextAfter(run, line).find_first_of("${*%") == 0;
      for (const fs::path& root : roots_) {
        if (is_open) {
          AddChartsBelow(root / path, charts);
        } else if (IsChartDirectory(root / path)) {
          charts.insert(AbsolutePath((root / path).string()));
          break;
        }
      }
    }
    return charts;
  }

  std::vector<std::string> lines_;
  std::vector<fs::path> roots_;
};

void AddInstaller(const fs::path& file, std::vector<ChartInstaller>& found) {
  const std::string path = file.string();
  if (std::error_code error; fs::file_size(file, error) > kLargestInstaller) return;
  const std::string text = input::ReadWhole({.path = path}).value_or("");
  const bool is_helmfile = input::HasHelmfileName(path);
  if ((!is_helmfile && !HasAnyPart(text, {"helm", "Helm", "HELM"})) ||
      text.find('\0') != std::string::npos || HoldsObjects(path, text))
    return;
  // What Helm itself reads is data, whatever it says.
  const std::string name = file.filename().string();
  if (input::HasManifestExtension(name) && (name == "Chart.yaml" || HasAnyPart(name, {"values"})))
    return;
  const InstallerReader reader(file, text);
  // A Helmfile is counted as a whole.
  ChartInstaller installer{path, reader.ConfiguredCharts(),
                           !is_helmfile && IsDeclarative(file) && reader.HasRemoteChart()};
  if (installer.has_remote_chart || !installer.configured.empty())
    found.push_back(std::move(installer));
}

}  // namespace

std::vector<ChartInstaller> ChartInstallersIn(const std::string& path, bool hidden,
                                              SearchFilter& filter) {
  std::vector<ChartInstaller> found;
  std::error_code error;
  if (fs::is_regular_file(path, error) && IsConfigurationOrScript(path)) AddInstaller(path, found);
  for (fs::recursive_directory_iterator
           at(path, fs::directory_options::skip_permission_denied, error),
       end;
       !error && at != end; at.increment(error)) {
    const fs::path& entry = at->path();
    const std::string name = entry.filename().string();
    std::error_code ignored;
    const bool is_directory = at->is_directory(ignored);
    if (!is_directory && !(IsConfigurationOrScript(entry) && at->is_regular_file(ignored)))
      continue;
    if (name == ".git" || (!hidden && name.starts_with('.')) ||
        (IsAmong(name, {"templates", "tests"}) && IsChartDirectory(entry.parent_path())) ||
        filter.LeavesOut(entry.string(), is_directory)) {
      at.disable_recursion_pending();
    } else if (!is_directory) {
      AddInstaller(entry, found);
    }
  }
  std::ranges::sort(found, {}, &ChartInstaller::file);
  return found;
}

}  // namespace portcullis::project
