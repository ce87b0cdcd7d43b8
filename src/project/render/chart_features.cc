#include "project/render/chart_features.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "input/files.h"
#include "project/files/search.h"
#include "project/system/process.h"
#include "schema/schema.h"

namespace portcullis::project {
namespace {

// The quoted text after each `key`.
std::vector<std::string_view> QuotedAfter(std::string_view text, std::string_view key) {
  std::vector<std::string_view> found;
  for (std::size_t at = text.find(key); at != std::string_view::npos; at = text.find(key)) {
    text.remove_prefix(at + key.size());
    text.remove_prefix(std::min(text.find_first_not_of(": \t\r\n"), text.size()));
    if (text.starts_with('"') || text.starts_with('`'))
      found.push_back(text.substr(1, text.find_first_of("\"`\n", 1) - 1));
  }
  return found;
}

bool IsCustomApi(std::string_view api) {
  const std::string_view group = api.substr(0, api.find('/'));
  return group.find('.') != std::string_view::npos &&
         api.find_first_of(", ") == std::string_view::npos &&
         std::ranges::none_of(schema::kBuiltinKinds,
                              [group](const schema::Kind& kind) { return kind.group == group; });
}

void AddSchemaFeatures(std::string_view text, ChartFeatures& features) {
  for (const std::string_view reference : QuotedAfter(text, "\"$ref\""))
    features.has_remote_schema = features.has_remote_schema || reference.starts_with("http");
}

void AddTemplateFeatures(std::string_view text, ChartFeatures& features) {
  for (const char* name : {".IsUpgrade", ".IsInstall"})
    features.tells_upgrades = features.tells_upgrades || text.find(name) != std::string_view::npos;
  for (const std::string_view api : AskedApis(text)) {
    if (IsCustomApi(api)) {
      features.apis.emplace(api);
    } else if (std::ranges::count(api, '/') == 1 && !api.starts_with("v1/")) {
      features.builtin_versions.emplace(api);
    }
  }
}

}  // namespace

std::vector<std::string_view> AskedApis(std::string_view text) {
  return QuotedAfter(text, ".APIVersions.Has");
}

ChartFeatures FeaturesOf(const std::string& chart) {
  namespace fs = std::filesystem;
  ChartFeatures features;
  AddSchemaFeatures(input::ReadWhole({.path = chart + "/values.schema.json"}).value_or(""),
                    features);
  for (const char* part : {"/templates", "/charts"}) {
    std::error_code error;
    for (fs::recursive_directory_iterator
             at(chart + part, fs::directory_options::follow_directory_symlink, error),
         end;
         !error && at != end; at.increment(error)) {
      if (std::error_code ignored; !at->is_regular_file(ignored)) continue;
      const std::string path = at->path().string();
      // An archive holds its files as they are, one after the other.
      const bool is_archive = path.ends_with(".tgz");
      const std::string text = (is_archive ? RunProgram({"gzip", "-dc", AbsolutePath(path)})
                                           : input::ReadWhole({.path = path}))
                                   .value_or("");
      if (is_archive || path.ends_with("/values.schema.json")) AddSchemaFeatures(text, features);
      AddTemplateFeatures(text, features);
    }
  }
  return features;
}

}  // namespace portcullis::project
