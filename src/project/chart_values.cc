#include "project/chart_values.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <system_error>
#include <vector>

#include "base/join.h"
#include "doc/edit.h"
#include "input/files.h"
#include "project/file_kind.h"
#include "project/search.h"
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

}  // namespace

std::string UnusedPartsOf(const std::string& chart, const RenderedSources& rendered,
                          bool names_values) {
  constexpr std::size_t kMostNames = 3;
  std::vector<std::string> templates;
  FindIdleTemplates(chart, chart, "", rendered, templates);
  std::vector<std::string> values;
  for (const char* part : {"", "ci", "values"}) {
    for (const std::string& file : ChartFilesIn(chart, part, /*recurses=*/false)) {
      if (names_values && file.find("values") != std::string::npos && file != "values.yaml" &&
          input::HasManifestExtension(file) && !file.ends_with(".json"))
        values.push_back(file);
    }
  }
  std::vector<std::string> phrases;
  if (!templates.empty())
    phrases.push_back("no object from " + base::JoinSome(templates, kMostNames));
  if (!values.empty()) phrases.push_back("not used: " + base::JoinSome(values, kMostNames));
  return base::Join(phrases, "; ");
}

}  // namespace portcullis::project
