#include "project/render/chart_features.h"

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "base/output_file.h"
#include "doc/edit.h"
#include "go/encoding.h"
#include "json/json.h"
#include "project/render/charts.h"
#include "project/render/render.h"
#include "schema/schema.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

// Returns the quoted text after each occurrence of `key`.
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

// Returns the literal arguments of `.APIVersions.Has`, in order, as views into `text`.
std::vector<std::string_view> ApisQueriedIn(std::string_view text) {
  return QuotedAfter(text, ".APIVersions.Has");
}

// Adds a file to `files`. A packaged subchart is unpacked as the directory NAME.tgz.d, without its
// links, which Helm ignores too.
void AddChartFile(const std::string& path, std::string text, ChartFiles& files, int depth = 0) {
  constexpr std::size_t kBlock = 512;
  constexpr std::size_t kLargest = std::size_t{100} << 20;  // Helm's limit
  constexpr int kDeepest = 5;
  const bool is_archive = path.ends_with(".tgz") && depth < kDeepest &&
                          std::filesystem::path(path).parent_path().filename() == "charts";
  const std::string tar = is_archive ? go::GzipDecompress(text, kLargest).value_or("") : "";
  if (tar.empty()) files[path] = std::move(text);
  std::string long_name;
  for (std::size_t at = 0; at + kBlock <= tar.size() && tar[at] != '\0';) {
    const auto field = [&](std::size_t start, std::size_t size) {
      return tar.substr(at + start, ::strnlen(&tar[at + start], size));
    };
    const std::string body =
        tar.substr(at + kBlock, std::strtoull(field(124, 12).c_str(), nullptr, 8));
    const std::string prefix = field(257, 6) == "ustar" ? field(345, 155) : "";
    std::string name = std::exchange(long_name, {});
    if (name.empty()) name = JoinPath(prefix, field(0, 100));
    const std::string type = field(156, 1);
    const std::size_t key = body.find(" path=");
    if (type == "L") long_name = body.substr(0, body.find('\0'));
    if (type == "x" && key != std::string::npos)
      long_name = body.substr(key + 6, body.find('\n', key) - key - 6);
    const std::string inner = JoinPath(path + ".d", name.substr(name.find('/') + 1));
    if ((type.empty() || type == "0") && inner.starts_with(path + ".d/"))
      AddChartFile(inner, body, files, depth + 1);
    at += kBlock + (body.size() + kBlock - 1) / kBlock * kBlock;
  }
}

bool IsUnendedValuesFile(std::string_view path, std::string_view text) {
  return FileNameOf(path) == "values.yaml" && NeedsFinalNewline(text);
}

// Edits the files in `chart`, which must be a copy, so that `.APIVersions.Has` is false for `apis`,
// and so that Helm reads each values.yaml to its end.
base::Result<void> EditChartFiles(const std::string& chart, const std::set<std::string>& apis) {
  ChartFiles files = ReadChartFiles(chart);
  if (IsFile(chart + "/values.yaml")) files["values.yaml"] = FileText(chart + "/values.yaml");
  for (auto& [path, text] : files) {
    const std::string original = text;
    const std::vector<std::string_view> asked = ApisQueriedIn(original);
    for (auto api = asked.rbegin(); api != asked.rend(); ++api) {
      if (apis.contains(std::string(*api)))
        text.insert(static_cast<std::size_t>(api->data() - original.data()), "unserved/");
    }
    if (IsUnendedValuesFile(path, text)) text += '\n';
    const std::filesystem::path file = chart + "/" + path;
    if (text == original && Exists(file)) continue;
    std::error_code error;
    if (const std::size_t end = path.find(".tgz.d/"); end != std::string::npos)
      std::filesystem::remove(chart + "/" + path.substr(0, end) + ".tgz", error);
    std::filesystem::create_directories(file.parent_path(), error);
    PC_TRY(base::WriteWhole(file.string(), text));
  }
  return {};
}

base::Result<void> SetBuildMetadata(const std::string& file, const std::string& metadata) {
  base::Arena arena;
  const doc::Value chart = yaml::Parse(FileText(file), arena).value_or(doc::Value::Null());
  const std::string_view version = chart.StringAt("version");
  if (version.empty()) return {};
  const std::string_view edited = arena.Join({version.substr(0, version.find('+')), "+", metadata});
  return base::WriteWhole(
      file, json::ToString(doc::WithEntry(arena, chart, "version", doc::Value::String(edited))));
}

bool IsCustomApi(std::string_view api) {
  const std::string_view group = api.substr(0, api.find('/'));
  return group.contains('.') && api.find_first_of(", ") == std::string_view::npos &&
         std::ranges::none_of(schema::kBuiltinKinds,
                              [group](const schema::Kind& kind) { return kind.group == group; });
}

// Records the references to other documents in a JSON Schema, at any depth.
void AddSchemaReferences(const doc::Value& schema, ChartFeatures& features) {
  if (schema.is_list()) {
    for (const doc::Value& item : schema.as_list()) AddSchemaReferences(item, features);
  }
  if (!schema.is_map()) return;
  for (const auto& entry : schema.as_map()) AddSchemaReferences(entry.value, features);
  for (const char* key : {"$ref", "$dynamicRef", "$recursiveRef"}) {
    const std::string_view reference = schema.StringAt(key);
    const std::string_view document = reference.substr(0, reference.find('#'));
    features.has_external_schema |= !document.empty();
    features.has_remote_schema |= document.starts_with("http");
  }
  // Helm has the standard dialects built in, and downloads any other.
  const std::string_view dialect = schema.StringAt("$schema");
  if (dialect.empty() || dialect.starts_with("http://json-schema.org/") ||
      dialect.starts_with("https://json-schema.org/"))
    return;
  features.has_external_schema = true;
  features.has_remote_schema |= dialect.starts_with("http");
}

void AddValuesSchema(std::string_view text, ChartFeatures& features) {
  base::Arena arena;
  if (const auto schema = json::Parse(text, arena); schema.ok())
    return AddSchemaReferences(*schema, features);
  // Helm may still be able to parse this schema, so its URLs are found in the text. Helm must not
  // download anything that the user has not allowed.
  features.has_external_schema = true;
  for (const std::string_view reference : QuotedAfter(text, "\"$ref\""))
    features.has_remote_schema |= reference.starts_with("http");
}

}  // namespace

ChartFiles ReadChartFiles(const std::string& chart) {
  ChartFiles files;
  if (std::string schema = FileText(chart + "/values.schema.json"); !schema.empty())
    files["values.schema.json"] = std::move(schema);
  for (const char* part : {"/templates", "/charts"}) {
    std::error_code error;
    for (std::filesystem::recursive_directory_iterator
             at(chart + part, std::filesystem::directory_options::follow_directory_symlink, error),
         end;
         !error && at != end; at.increment(error)) {
      const std::string path = at->path().string();
      if (IsFile(path)) AddChartFile(path.substr(chart.size() + 1), FileText(path), files);
    }
  }
  return files;
}

ChartFeatures FeaturesOf(const std::string& chart) {
  ChartFeatures features;
  features.needs_final_newlines = NeedsFinalNewline(FileText(chart + "/values.yaml"));
  for (const auto& [path, text] : ReadChartFiles(chart)) {
    features.needs_final_newlines |= IsUnendedValuesFile(path, text);
    if (FileNameOf(path) == "values.schema.json") AddValuesSchema(text, features);
    for (const char* name : {".IsUpgrade", ".IsInstall"})
      features.checks_install_or_upgrade |= text.contains(name);
    for (const std::string_view api : ApisQueriedIn(text)) {
      if (IsCustomApi(api)) {
        features.apis.emplace(api);
      } else if (std::ranges::count(api, '/') == 1 && !api.starts_with("v1/")) {
        features.builtin_versions.emplace(api);
      }
    }
  }
  return features;
}

base::Result<std::string> EditChart(const std::string& chart, const ChartEdits& edits,
                                    TemporaryDirectory& scratch) {
  const bool edits_files = !edits.unserved_apis.empty() || edits.adds_final_newlines;
  if (!edits_files && edits.build_metadata.empty()) return chart;
  PC_ASSIGN(std::string copy, scratch.Path());
  copy.append("/").append(FileNameOf(AbsolutePath(chart)));
  PC_TRY(CopyChart(chart, copy));
  if (edits_files) PC_TRY(EditChartFiles(copy, edits.unserved_apis));
  if (!edits.build_metadata.empty())
    PC_TRY(SetBuildMetadata(copy + "/Chart.yaml", edits.build_metadata));
  return copy;
}

}  // namespace portcullis::project
