#include "project/config/config.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>

#include "doc/fields.h"
#include "doc/path.h"
#include "input/document_stream.h"
#include "input/oci_inputs.h"
#include "project/config/schema_locations.h"
#include "project/files/search.h"
#include "project/git/git_sources.h"
#include "schema/kubernetes_version.h"

namespace portcullis::project {

doc::Field FieldOf(const ConfigKey& key) {
  doc::Field field{key.name, doc::FieldType::kString};
  field.values = key.values;
  switch (key.type) {
    case ConfigType::kText:
    case ConfigType::kPath:
      break;
    case ConfigType::kPaths:
    case ConfigType::kTexts:
    case ConfigType::kOutputs:
      field.type = doc::FieldType::kStrings;
      break;
    case ConfigType::kOn:
    case ConfigType::kOff:
      field.type = doc::FieldType::kBool;
      break;
    case ConfigType::kNumber:
      field.type = doc::FieldType::kInteger;
      break;
    case ConfigType::kMap:
      field.type = doc::FieldType::kStringMap;
      break;
    case ConfigType::kEnvironments:
      field.type = doc::FieldType::kAny;
      break;
  }
  return field;
}

namespace {

namespace fs = std::filesystem;
using doc::Value;

class ConfigReader {
 public:
  ConfigReader(std::span<const ConfigKey> keys, const std::string& path) : keys_(keys) {
    out_.folder = fs::path(path).parent_path().string();
  }

  Config Read(const input::InputFile& file) {
    input::DocumentStream stream({file},
                                 {.keep_limit = input::kKeepAll, .shape = input::Shape::kValues});
    input::Document document;
    std::size_t count = 0;
    while (stream.Next(&document)) {
      if (document.root.is_null()) continue;
      if (++count == 1) {
        out_.settings = ReadSettings(document, document.root, "");
      } else {
        Fail(document, {base::ErrorCode::kTooMany, "the configuration must be a single document"});
      }
    }
    out_.problems.insert(out_.problems.begin(), stream.diagnostics().begin(),
                         stream.diagnostics().end());
    return std::move(out_);
  }

 private:
  void Fail(const input::Document& document, base::Error error) {
    error.span = document.LocateField(error.path);
    out_.problems.push_back({input::Severity::kError, std::move(error)});
  }

  // `path` is that of an environment, or empty for the whole file.
  std::vector<Setting> ReadSettings(const input::Document& document, const Value& object,
                                    const std::string& path) {
    std::vector<doc::Field> fields;
    for (const ConfigKey& key : keys_) {
      if (path.empty() || key.is_per_environment) fields.push_back(FieldOf(key));
    }
    doc::FieldFindings found =
        doc::CheckMembers(object, {"", doc::FieldType::kObject, fields}, path);
    for (std::size_t i = 0; i < found.unknown.size(); ++i) {
      const std::string name = WithoutDot(found.unknown[i]);
      base::Error error(base::ErrorCode::kUnknownField, "unknown key \"" + name + "\"", name);
      if (!found.hints[i].empty()) error.hint = "did you mean \"" + found.hints[i] + "\"?";
      Fail(document, std::move(error));
    }
    for (base::Error& error : found.errors) {
      error.path = WithoutDot(error.path);
      Fail(document, std::move(error));
    }
    std::vector<Setting> settings;
    if (!out_.problems.empty() || !object.is_map()) return settings;
    for (const ConfigKey& key : keys_) {
      const Value* value = object.Find(key.name);
      const std::string place = WithoutDot(path + "." + std::string(key.name));
      if (value == nullptr || (value->is_null() && key.name != "pss")) continue;
      if (value->is_null()) {
        Fail(document, {base::ErrorCode::kRequired, "expected baseline or restricted", place});
      } else if (key.type == ConfigType::kEnvironments) {
        ReadEnvironments(document, *value);
      } else if (std::optional<Setting> setting = SettingOf(key, *value)) {
        setting->place = document.LocateField(place);
        std::string why =
            key.name == "kubernetesVersion" ? KubernetesVersionProblem(setting->values[0]) : "";
        if (!why.empty()) Fail(document, {base::ErrorCode::kUnsupported, std::move(why), place});
        settings.push_back(*std::move(setting));
      }
    }
    return settings;
  }

  void ReadEnvironments(const input::Document& document, const Value& map) {
    if (!map.is_map())
      return Fail(document,
                  {base::ErrorCode::kInvalid, "expected settings by name", "environments"});
    for (const auto& [key, object] : map.as_map()) {
      const std::string name(key.as_string());
      const std::string path = doc::RenderPath(doc::Path{"environments", name});
      const auto is_odd = [](char c) {
        return c <= ' ' || c > '~' || c == ',' || c == ':' || c == '#';
      };
      if (name.empty() || std::ranges::any_of(name, is_odd))
        Fail(document, {base::ErrorCode::kInvalid, "expected a name such as prod-eu", path});
      out_.environments.emplace_back(name, ReadSettings(document, object, path));
    }
  }

  static std::string WithoutDot(const std::string& path) {
    return path.starts_with('.') ? path.substr(1) : path;
  }

  std::optional<Setting> SettingOf(const ConfigKey& key, const Value& value) const {
    Setting setting{&key, {}};
    std::vector<std::string>& values = setting.values;
    switch (key.type) {
      case ConfigType::kText:
        values.emplace_back(value.as_string());
        break;
      case ConfigType::kPath:
        values.push_back(PathOf(value.as_string()));
        break;
      case ConfigType::kPaths:
        for (const Value& item : value.as_list()) {
          if (!item.is_string()) continue;
          const bool is_name = key.name == "schemas" && IsCatalogName(item.as_string());
          values.push_back(is_name ? std::string(item.as_string()) : PathOf(item.as_string()));
        }
        break;
      case ConfigType::kTexts:
        for (const Value& item : value.as_list()) {
          if (item.is_string()) values.emplace_back(item.as_string());
        }
        // As in the chart, an empty list trusts no namespace. Without the flag, all are trusted.
        if (values.empty() && key.name == "exceptionNamespaces") values.emplace_back();
        break;
      case ConfigType::kOutputs:
        for (const Value& item : value.as_list()) {
          if (item.is_string()) values.push_back(OutputOf(item.as_string()));
        }
        break;
      case ConfigType::kOn:
      case ConfigType::kOff:
        if (value.as_bool() != (key.type == ConfigType::kOn)) return std::nullopt;
        break;
      case ConfigType::kNumber:
        values.push_back(std::to_string(value.as_int()));
        break;
      case ConfigType::kMap:
        for (const doc::MapEntry& entry : value.as_map()) {
          values.push_back(std::string(entry.key.as_string())
                               .append("=")
                               .append(entry.value.is_string() ? entry.value.as_string() : ""));
        }
        break;
      case ConfigType::kEnvironments:
        break;
    }
    const bool is_switch = key.type == ConfigType::kOn || key.type == ConfigType::kOff;
    return is_switch || !values.empty() ? std::optional(std::move(setting)) : std::nullopt;
  }

  std::string PathOf(std::string_view path) const {
    if (IsGitUrl(path) || input::IsOciUrl(path) || IsSchemaUrl(path)) return std::string(path);
    const fs::path out = (fs::path(out_.folder) / path).lexically_normal();
    // A name that begins with a dash would be an option, and `-` standard input.
    return out.string().starts_with('-') ? "./" + out.string() : out.string();
  }

  std::string OutputOf(std::string_view output) const {
    const std::size_t equals = output.find('=');
    if (equals == std::string_view::npos) {
      // A word is a format, and anything else the name of a file.
      const bool is_word = output.find_first_of("./") == std::string_view::npos;
      return is_word ? std::string(output) : PathOf(output);
    }
    return std::string(output.substr(0, equals + 1)) + PathOf(output.substr(equals + 1));
  }

  std::span<const ConfigKey> keys_;
  Config out_;
};

}  // namespace

std::string FindConfig(const std::string& start) {
  const std::string repository = RepositoryOf(start);
  std::error_code error;
  std::string up;
  for (fs::path at = AbsolutePath(start);; at = at.parent_path()) {
    for (const char* name : {"portcullis.yaml", "portcullis.yml"}) {
      if (fs::is_regular_file(at / name, error)) return up + name;
    }
    // Outside of a repository nobody knows whose file stands further up.
    if (repository.empty() || at == repository || !at.has_relative_path()) return {};
    up += "../";
  }
}

std::string KubernetesVersionProblem(const std::string& word) {
  const int minor = schema::ParseKubernetesVersion(word).value_or(0);
  if (minor >= schema::kOldestKubernetes) return {};
  std::string text = "unknown Kubernetes version " + word + "; the known ones are ";
  for (int known = schema::kOldestKubernetes; known <= schema::kNewestKubernetes; ++known)
    text.append(known == schema::kOldestKubernetes ? "" : ", ")
        .append(schema::KubernetesName(known));
  return text;
}

Config ReadConfig(std::span<const ConfigKey> keys, const std::string& path) {
  return ReadConfig(keys, path, {.path = path});
}

Config ReadConfig(std::span<const ConfigKey> keys, const std::string& path,
                  const input::InputFile& file) {
  return ConfigReader(keys, path).Read(file);
}

}  // namespace portcullis::project
