#include "baseline/file.h"

#include <algorithm>
#include <span>
#include <string_view>
#include <tuple>
#include <utility>

#include "doc/accessors.h"
#include "doc/fields.h"
#include "input/document_stream.h"
#include "yaml/yaml.h"

namespace portcullis::baseline {
namespace {

using doc::FieldType;
using doc::Value;

constexpr doc::Field kUncheckedFields[] = {
    {"environment", FieldType::kString}, {"path", FieldType::kString, {}, true},
    {"object", FieldType::kString},      {"class", FieldType::kString},
    {"digest", FieldType::kString},      {"reason", FieldType::kString},
    {"code", FieldType::kString},        {"field", FieldType::kString},
    {"count", FieldType::kInteger},      {"command", FieldType::kString},
    {"version", FieldType::kInteger},    {"file", FieldType::kString},
};
constexpr doc::Field kFindingFields[] = {
    {"environment", FieldType::kString}, {"policy", FieldType::kString, {}, true},
    {"rule", FieldType::kString},        {"resource", FieldType::kString, {}, true},
    {"path", FieldType::kString},        {"count", FieldType::kInteger},
    {"digest", FieldType::kString},      {"source", FieldType::kString},
    {"value", FieldType::kString},       {"version", FieldType::kInteger},
    {"release", FieldType::kString},     {"releasePath", FieldType::kString},
};
constexpr doc::Field kNamesakeFields[] = {
    {"environment", FieldType::kString},        {"source", FieldType::kString, {}, true},
    {"resource", FieldType::kString, {}, true}, {"release", FieldType::kString},
    {"releasePath", FieldType::kString},
};
constexpr doc::Field kFileFields[] = {{"findings", FieldType::kObjects, kFindingFields},
                                      {"unchecked", FieldType::kObjects, kUncheckedFields},
                                      {"warnings", FieldType::kObjects, kUncheckedFields},
                                      {"namesakes", FieldType::kObjects, kNamesakeFields},
                                      {"version", FieldType::kInteger}};

// Maps a YAML key to a member of Identity. The tables below list the keys in the order in which
// they are written.
using IdentityKey = std::pair<std::string_view, std::string Identity::*>;
constexpr IdentityKey kFindingKeys[] = {{"policy", &Identity::check},
                                        {"rule", &Identity::part},
                                        {"resource", &Identity::object},
                                        {"path", &Identity::field},
                                        {"digest", &Identity::digest},
                                        {"value", &Identity::value},
                                        {"source", &Identity::source},
                                        {"release", &Identity::release},
                                        {"releasePath", &Identity::release_path}};
constexpr IdentityKey kUncheckedKeys[] = {
    {"path", &Identity::source}, {"object", &Identity::object}, {"class", &Identity::check},
    {"code", &Identity::part},   {"field", &Identity::field},   {"digest", &Identity::digest}};
constexpr IdentityKey kNamesakeKeys[] = {{"source", &Identity::source},
                                         {"resource", &Identity::object},
                                         {"release", &Identity::release},
                                         {"releasePath", &Identity::release_path}};

constexpr std::pair<Section, std::string_view> kSections[] = {{Section::kFindings, "findings"},
                                                              {Section::kUnchecked, "unchecked"},
                                                              {Section::kWarnings, "warnings"},
                                                              {Section::kNamesakes, "namesakes"}};

std::span<const IdentityKey> KeysOf(Section section) {
  if (section == Section::kFindings) return kFindingKeys;
  if (section == Section::kNamesakes) return kNamesakeKeys;
  return kUncheckedKeys;
}

Entry EntryFrom(const Value& item, Section section, std::int64_t file_version) {
  constexpr std::int64_t kMaxEntryCount = 1'000'000'000;
  Entry entry{.id = {.section = section}};
  for (const auto& [key, member] : KeysOf(section)) entry.id.*member = item.StringAt(key);
  entry.scope = {std::string(item.StringAt("environment")), std::string(item.StringAt("command"))};
  entry.count = std::clamp<std::int64_t>(doc::IntegerAt(item, "count", 1), 0, kMaxEntryCount);
  // An entry in the `namesakes` list only records where another object of the same name is defined.
  // It means the same in every format version, so its version is not read.
  if (section != Section::kNamesakes) entry.version = doc::IntegerAt(item, "version", file_version);
  entry.reason = item.StringAt("reason");
  entry.file = item.StringAt("file");
  return entry;
}

// Appends `key: text` to a YAML map in flow style. The text is quoted if it has a character that is
// special there, such as a bracket or a comma.
void AppendMember(std::string& line, std::string_view key, std::string_view text) {
  line.append(line.ends_with('{') ? "" : ", ").append(key).append(": ");
  const bool is_plain = text.find_first_of("[]{},#&*!|>'\"%@`: \t") == std::string_view::npos &&
                        yaml::ChooseStyle(text, false) == yaml::StringStyle::kPlain;
  if (is_plain) {
    line += text;
  } else {
    yaml::AppendDoubleQuoted(&line, text);
  }
}

std::string LineOf(const Entry& entry) {
  std::string line = "- {";
  const auto add = [&line](std::string_view key, std::string_view text) {
    if (!text.empty() || key == "policy") AppendMember(line, key, text);
  };
  add("environment", entry.scope.environment);
  for (const auto& [key, member] : KeysOf(entry.id.section)) add(key, entry.id.*member);
  if (entry.count > 1) line += ", count: " + std::to_string(entry.count);
  if (entry.version != kVersion) line += ", version: " + std::to_string(entry.version);
  add("command", entry.scope.command);
  add("file", entry.file);
  add("reason", entry.reason);
  return line + "}\n";
}

// Orders the file's entries. Findings are grouped by environment and policy, and all other entries
// by file.
bool ComesBefore(const Entry& a, const Entry& b) {
  const auto order = [](const Entry& one) {
    const bool is_finding = one.id.section == Section::kFindings;
    return std::tie(one.id.section, is_finding ? one.scope.environment : one.id.source, one.id,
                    one.scope, one.version);
  };
  return order(a) < order(b);
}

}  // namespace

File Read(const input::InputFile& file, input::Diagnostics& problems) {
  input::DocumentStream stream({file},
                               {.keep_limit = input::kKeepAll, .shape = input::Shape::kValues});
  File out;
  input::Document document;
  input::Diagnostics mistakes;
  const auto fail = [&](base::Error error) {
    if (error.path.starts_with('.')) error.path.erase(0, 1);
    error.span = document.LocateField(error.path);
    mistakes.push_back({input::Severity::kError, std::move(error)});
  };
  while (stream.Next(&document)) {
    if (document.root.is_null()) continue;
    doc::FieldFindings found =
        doc::CheckMembers(document.root, {"", FieldType::kObject, kFileFields}, "");
    for (const std::string& unknown : found.unknown)
      fail({base::ErrorCode::kUnknownField, "unknown key", unknown});
    for (base::Error& error : found.errors) fail(std::move(error));
    out.version = doc::IntegerAt(document.root, "version", 1);
    bool is_newer = out.version > kVersion;
    for (const auto& [section, key] : kSections) {
      for (const Value& item : doc::Items(document.root, key)) {
        if (!item.is_map()) continue;
        out.entries.push_back(EntryFrom(item, section, out.version));
        is_newer = is_newer || out.entries.back().version > kVersion;
      }
    }
    if (is_newer) {
      fail({base::ErrorCode::kUnsupported, "the baseline was written by a newer release",
            "version"});
    }
  }
  problems.insert(problems.end(), stream.diagnostics().begin(), stream.diagnostics().end());
  problems.insert(problems.end(), mistakes.begin(), mistakes.end());
  return out;
}

std::string Write(std::vector<Entry> entries) {
  std::ranges::sort(entries, ComesBefore);
  std::string out = "# Suppressed findings. Written by `portcullis apply --update-baseline`.\n";
  out += "version: " + std::to_string(kVersion) + "\n";
  for (const auto& [section, key] : kSections) {
    std::string lines;
    for (const Entry& entry : entries) {
      if (entry.id.section == section && entry.count != 0) lines += LineOf(entry);
    }
    if (!lines.empty()) {
      out.append(key).append(":\n").append(lines);
    } else if (section == Section::kFindings) {
      out += "findings: []\n";
    }
  }
  return out;
}

}  // namespace portcullis::baseline
