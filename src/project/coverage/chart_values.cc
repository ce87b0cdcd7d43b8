#include "project/coverage/chart_values.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "doc/edit.h"
#include "input/files.h"
#include "input/source_names.h"
#include "project/files/file_kind.h"
#include "project/files/search.h"
#include "project/render/render.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;

// The files below `part` of the chart, relative to the chart and sorted.
std::vector<std::string> ChartFilesIn(const std::string& chart, const std::string& part,
                                      bool recurses) {
  std::vector<std::string> files;
  std::error_code error;
  for (fs::recursive_directory_iterator at(fs::path(chart) / part, error), end; !error && at != end;
       at.increment(error)) {
    if (!recurses) at.disable_recursion_pending();
    const std::string name = at->path().filename().string();
    if (std::error_code ignored;
        !name.starts_with('_') && !name.starts_with('.') && at->is_regular_file(ignored))
      files.push_back(at->path().lexically_relative(chart).string());
  }
  std::ranges::sort(files);
  return files;
}

// The kinds that stand at the outermost level of the documents, unless an action gives them.
std::multiset<std::string_view> KindsIn(std::string_view text) {
  constexpr std::string_view kKey = "kind:";
  std::multiset<std::string_view> kinds;
  while (!text.empty()) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (!line.starts_with(kKey) || line.find("{{") != std::string_view::npos) continue;
    line.remove_prefix(std::min(line.find_first_not_of(" \"'", kKey.size()), line.size()));
    kinds.insert(line.substr(0, line.find_first_of(" \"'\r")));
  }
  return kinds;
}

// Helm gives objects from a file of any name. Other files than manifests usually hold only helpers.
bool HasIdleObjects(const std::string& file, std::string_view output) {
  const std::string text = input::ReadWhole({.path = file}).value_or("");
  if (output.empty() && input::HasManifestExtension(file)) return !HoldsNothing(text);
  return !std::ranges::includes(KindsIn(output), KindsIn(text));
}

doc::Value ChartFile(const std::string& chart, const char* name, base::Arena& arena) {
  return yaml::Parse(input::ReadWhole({.path = chart + "/" + name}).value_or(""), arena)
      .value_or(doc::Value::Null());
}

// `output` is the directory after which the chart's output is named: Helm names that of a subchart
// by its name or alias. `shown` is the same, relative to the top chart.
void FindIdleTemplates(const std::string& chart, const std::string& output,
                       const std::string& shown, const RenderedSources& rendered,
                       std::vector<std::string>& idle) {
  for (const std::string& file : ChartFilesIn(chart, "templates", /*recurses=*/true)) {
    const auto text = rendered.find(AbsolutePath(output + "/" + file));
    const std::string_view given = text == rendered.end() ? "" : text->second;
    if (!file.ends_with("NOTES.txt") && HasIdleObjects(chart + "/" + file, given))
      idle.push_back((given.empty() ? "" : "a part of ") + shown + file);
  }
  base::Arena arena;
  std::map<std::string, std::string, std::less<>> directories;  // by the name of the subchart
  std::error_code error;
  for (fs::directory_iterator at(chart + "/charts", error), end; !error && at != end;
       at.increment(error)) {
    const doc::Value metadata = ChartFile(at->path().string(), "Chart.yaml", arena);
    // A link may lead back to the chart.
    if (std::error_code ignored; metadata.is_map() && !at->is_symlink(ignored))
      directories.emplace(metadata.StringAt("name"), at->path().string());
  }
  std::map<std::string, std::string> subcharts(directories.begin(), directories.end());  // by alias
  for (const char* file : {"Chart.yaml", "requirements.yaml"}) {
    for (const doc::Value& dependency : doc::Items(ChartFile(chart, file, arena), "dependencies")) {
      const std::string name(dependency.StringAt("name"));
      const std::string alias(dependency.StringAt("alias", name));
      const std::string prefix = AbsolutePath(output + "/charts/" + alias) + "/";
      const auto first = rendered.lower_bound(prefix);
      if (const auto local = directories.find(name); local != directories.end()) {
        subcharts.erase(name);
        subcharts[alias] = local->second;
      } else if (!dependency.StringAt("condition").empty() &&
                 (first == rendered.end() || !first->first.starts_with(prefix))) {
        idle.push_back(shown + "charts/" + alias);
      }
    }
  }
  for (const auto& [alias, directory] : subcharts)
    FindIdleTemplates(directory, output + "/charts/" + alias, shown + "charts/" + alias + "/",
                      rendered, idle);
}

void AddValuesFile(const std::string& path, ValuesFiles& files) {
  const std::string name = fs::path(path).filename().string();
  if (!input::HasManifestExtension(name) || name.ends_with(".json") ||
      name.starts_with("kustomization."))
    return;
  std::vector<std::string> keys = OuterKeys(input::ReadWhole({.path = path}).value_or(""));
  if (!keys.empty() && std::ranges::count(keys, "apiVersion") == 0)
    files.emplace(AbsolutePath(path), std::move(keys));
}

bool LiesInChart(const std::string& file) {
  std::error_code error;
  for (fs::path at = fs::path(file).parent_path(); at.has_relative_path(); at = at.parent_path()) {
    if (fs::exists(at / "Chart.yaml", error)) return true;
  }
  return false;
}

}  // namespace

// A file is for the chart if the chart reads all its keys, or one if it is named as values.
std::vector<std::string> ValuesFilesOf(const std::string& chart, ValuesFiles loose,
                                       const std::function<bool(const std::string&)>& counts) {
  const std::string root = AbsolutePath(chart);
  const std::string parent = fs::path(root).parent_path().string();
  std::string templates;
  for (const std::string& file : ChartFilesIn(root, "", /*recurses=*/true)) {
    if (file.starts_with("templates/")) {
      templates += input::ReadWhole({.path = root + "/" + file}).value_or("");
    } else if (!file.starts_with("charts/") && !file.starts_with("crds/") &&
               !file.starts_with('.') && file != "values.yaml") {
      AddValuesFile(root + "/" + file, loose);
    }
  }
  for (const std::string& file : ChartFilesIn(parent, "", /*recurses=*/false)) {
    if (file.find("values") != std::string::npos && !LiesInChart(parent + "/" + file))
      AddValuesFile(parent + "/" + file, loose);
  }
  const std::vector<std::string> defaults =
      OuterKeys(input::ReadWhole({.path = root + "/values.yaml"}).value_or(""));
  const auto is_read = [&](const std::string& key) {
    return std::ranges::count(defaults, key) != 0 ||
           templates.find(".Values." + key) != std::string::npos;
  };
  std::vector<std::string> unused;
  for (const auto& [path, keys] : loose) {
    std::string shown = fs::path(path).lexically_relative(root).string();
    const bool is_named = shown.find("values") != std::string::npos;
    const bool fits = is_named ? !shown.starts_with("..") || std::ranges::any_of(keys, is_read)
                               : std::ranges::all_of(keys, is_read);
    if (fits && counts(path)) unused.push_back(std::move(shown));
  }
  return unused;
}

RenderedSources SourcesAmong(std::span<const input::InputFile> files) {
  RenderedSources sources;
  for (const input::InputFile& file : files) {
    if (IsRendered(file.path))
      sources.emplace(AbsolutePath(std::string(input::RenderedSource(file.path))),
                      file.text.value_or(""));
  }
  return sources;
}

ValuesFiles LooseValuesFiles(std::span<const input::InputFile> files) {
  ValuesFiles found;
  for (const input::InputFile& file : files) {
    if (!file.text && file.spool == nullptr) AddValuesFile(file.path, found);
  }
  std::erase_if(found, [](const auto& file) { return LiesInChart(file.first); });
  return found;
}

std::vector<std::string> IdleTemplatesOf(const std::string& chart,
                                         const RenderedSources& rendered) {
  std::vector<std::string> templates;
  FindIdleTemplates(chart, chart, "", rendered, templates);
  return templates;
}

}  // namespace portcullis::project
