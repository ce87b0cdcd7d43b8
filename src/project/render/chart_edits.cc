#include "project/render/chart_edits.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <vector>

#include "input/files.h"
#include "project/files/search.h"
#include "project/render/chart_features.h"
#include "project/render/charts.h"
#include "project/system/output_file.h"
#include "project/system/process.h"

namespace portcullis::project {
namespace {

// Files and links. It follows no link.
std::vector<std::filesystem::directory_entry> LeavesBelow(const std::string& directory) {
  std::vector<std::filesystem::directory_entry> leaves;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator at(directory, error), end; !error && at != end;
       at.increment(error)) {
    if (std::error_code ignored; at->is_symlink(ignored) || at->is_regular_file(ignored))
      leaves.push_back(*at);
  }
  return leaves;
}

// Replaces each packaged subchart with a directory. Helm ignores links in an archive, so they go.
base::Result<void> UnpackSubcharts(const std::string& chart) {
  for (const auto& archive : LeavesBelow(chart + "/charts")) {
    if (archive.path().extension() != ".tgz" || archive.path().parent_path().filename() != "charts")
      continue;
    const std::string directory = archive.path().string() + ".d";
    std::error_code error;
    std::filesystem::create_directory(directory, error);
    PC_TRY(RunProgram(
        {"tar", "-xzf", archive.path().string(), "-C", directory, "--strip-components=1"}));
    std::filesystem::remove(archive.path(), error);
    for (const auto& leaf : LeavesBelow(directory)) {
      if (leaf.is_symlink(error)) std::filesystem::remove(leaf.path(), error);
    }
  }
  return {};
}

base::Result<void> HideApis(const std::string& chart, const std::set<std::string>& apis) {
  PC_TRY(UnpackSubcharts(chart));
  for (const auto& file : LeavesBelow(chart)) {
    PC_ASSIGN(const std::string text, input::ReadWhole({.path = file.path().string()}));
    std::string edited = text;
    const std::vector<std::string_view> asked = AskedApis(text);
    for (auto api = asked.rbegin(); api != asked.rend(); ++api) {
      if (apis.contains(std::string(*api)))
        edited.insert(static_cast<std::size_t>(api->data() - text.data()), "unserved/");
    }
    if (edited != text) PC_TRY(WriteWhole(file.path().string(), edited));
  }
  return {};
}

base::Result<void> SetBuildMetadata(const std::string& chart, const std::string& metadata) {
  const std::string path = chart + "/Chart.yaml";
  PC_ASSIGN(std::string text, input::ReadWhole({.path = path}));
  text.insert(0, "\n");
  const std::size_t key = text.find("\nversion:");
  const std::size_t begin =
      key == text.npos ? key : text.find_first_not_of(": \t\"'", text.find(':', key));
  if (begin == text.npos) return {};
  const std::size_t end = std::min(text.find_first_of(" \t\"'\r\n", begin), text.size());
  const std::size_t plus = std::min(text.find('+', begin), end);
  return WriteWhole(path, text.replace(plus, end - plus, "+" + metadata).substr(1));
}

}  // namespace

base::Result<std::string> EditChart(const std::string& chart, const ChartEdits& edits,
                                    TemporaryDirectory& scratch) {
  if (edits.unserved_apis.empty() && edits.build_metadata.empty()) return chart;
  PC_ASSIGN(std::string copy, scratch.Path());
  copy += "/" + std::filesystem::path(AbsolutePath(chart)).filename().string();
  PC_TRY(CopyChart(chart, copy));
  if (!edits.unserved_apis.empty()) PC_TRY(HideApis(copy, edits.unserved_apis));
  if (!edits.build_metadata.empty()) PC_TRY(SetBuildMetadata(copy, edits.build_metadata));
  return copy;
}

}  // namespace portcullis::project
