#include "project/chart_values.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <set>
#include <string>
#include <system_error>
#include <vector>

#include "base/join.h"
#include "input/files.h"
#include "project/search.h"

namespace portcullis::project {
namespace {

// The YAML and JSON files below `part` of the chart, relative to the chart and sorted.
std::vector<std::string> ChartFilesIn(const std::string& chart, const std::string& part,
                                      bool recurses) {
  namespace fs = std::filesystem;
  std::vector<std::string> files;
  std::error_code error;
  for (fs::recursive_directory_iterator at(fs::path(chart) / part, error), end; !error && at != end;
       at.increment(error)) {
    if (!recurses) at.disable_recursion_pending();
    const std::string name = at->path().filename().string();
    if (input::HasManifestExtension(name) && !name.starts_with('_'))
      files.push_back(at->path().lexically_relative(chart).string());
  }
  std::ranges::sort(files);
  return files;
}

}  // namespace

std::string UnusedPartsOf(const std::string& chart, const std::set<std::string>& rendered,
                          bool names_values) {
  constexpr std::size_t kMostNames = 3;
  std::vector<std::string> templates = ChartFilesIn(chart, "templates", /*recurses=*/true);
  std::erase_if(templates, [&](const std::string& file) {
    return rendered.contains(AbsolutePath(chart + "/" + file));
  });
  std::vector<std::string> values;
  for (const char* part : {"", "ci"}) {
    for (const std::string& file : ChartFilesIn(chart, part, /*recurses=*/false)) {
      if (names_values && file.find("values") != std::string::npos && file != "values.yaml" &&
          !file.ends_with(".json"))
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
