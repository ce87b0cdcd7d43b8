#include "baseline/digests.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <utility>

#include "base/join.h"
#include "base/text.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "functions/crypto.h"
#include "json/json.h"
#include "project/files/file_kind.h"
#include "yaml/yaml.h"

namespace portcullis::baseline {
namespace {

using doc::Value;

// A string in a list is identified by its text up to this length, and otherwise by its index.
constexpr std::size_t kMaxName = 100;

// Returns the text to hash for a scalar. An image loses its tag and digest.
std::string ScalarText(std::string_view key, const Value& value) {
  if (!value.is_string()) return json::ToString(value);
  return std::string(key == "image" ? RepositoryOfImage(value.as_string()) : value.as_string());
}

// Adds the path and type of `value` and of the fields below it to `fields`. All items of a list
// share one path. Free-form fields are left out: the object's labels and annotations and, with
// `is_release`, Helm values, list generator elements and Flux variables.
void AddFields(const Value& value, const std::string& path, bool is_release,
               std::set<std::string>& fields) {
  if (path == "/metadata/labels" || path == "/metadata/annotations") return;
  if (is_release && (path == "/spec/values" || path.ends_with("/helm/valuesObject") ||
                     path.ends_with("/list/elements") || path == "/spec/postBuild/substitute"))
    return;
  fields.insert(path + (value.is_string()   ? " string"
                        : value.is_number() ? " number"
                        : value.is_bool()   ? " boolean"
                                            : ""));
  if (value.is_list()) {
    for (const Value& item : value.as_list()) AddFields(item, path + "[]", is_release, fields);
  } else if (value.is_map()) {
    for (const auto& [key, member] : value.as_map())
      AddFields(member, path + "/" + std::string(key.as_string()), is_release, fields);
  }
}

std::string DigestOfFields(const Value& object, bool is_release) {
  std::set<std::string> fields;
  AddFields(object, "", is_release, fields);
  return ShortDigest(base::Join(fields, "\n"));
}

// Returns true if the text has no white space. A value with white space could inject YAML into a
// template, so it never counts as a routine setting.
bool IsOneWord(std::string_view text) { return text.find_first_of(" \t\r\n") == text.npos; }

// Returns true for a version such as `16`, `8.4` or `v3.1.0-rc.1`. A bare `v1` does not count,
// because it is usually the version of an API.
bool IsVersionNumber(const Value& value) {
  if (!value.is_string()) return value.is_number();
  std::string_view text = value.as_string();
  if (text.starts_with('v') && text.find('.') != text.npos) text.remove_prefix(1);
  return !text.empty() && base::IsDigit(text.front()) && IsOneWord(text);
}

// Returns true for a version or a number of replicas, which digests ignore. This includes the
// `version` fields and labels in which operators and charts repeat an image's version.
bool IsRoutineSetting(std::string_view name, const Value& value) {
  if (name == "version" || name.ends_with(".version")) return IsVersionNumber(value);
  if (name == "app.kubernetes.io/version" || name == "helm.sh/chart")
    return value.is_string() && IsOneWord(value.as_string());
  return IsTagOrReplicas(name, value);
}

// Returns the text to hash for a string setting. An image's version is replaced with a fixed word.
std::string TextOfSetting(std::string_view key, std::string_view text) {
  const bool is_image =
      key == "image" || key == "images" || key == "imageName" || key.ends_with("Image");
  return is_image ? WithoutImageVersion(text) : std::string(text);
}

// Parses a multi-line string that holds a YAML map or list, as Helm values and patches often do.
// Any other value is returned unchanged.
Value ParsedIfYaml(const Value& value, base::Arena& arena) {
  if (!value.is_string() || !value.as_string().contains('\n') ||
      value.as_string().contains("\n---"))
    return value;
  const Value parsed = yaml::Parse(value.as_string(), arena).value_or(value);
  return parsed.is_map() || parsed.is_list() ? parsed : value;
}

// Returns the value without the settings that `rules` ignores, such as image tags. `key` is the
// nearest map key above the value.
Value WithoutRoutineSettings(const Value& written, std::string_view key, const DigestRules& rules,
                             base::Arena& arena) {
  const Value value = WithoutSecretValues(ParsedIfYaml(written, arena), arena);
  if (value.is_string()) return doc::MakeString(arena, rules.string_text(key, value.as_string()));
  if (value.is_list()) {
    doc::ListBuilder items;
    for (const Value& item : value.as_list()) {
      // An Argo CD Application lists its Helm parameters as items with a name and a value.
      const Value* setting = key == "parameters" ? item.Find("value") : nullptr;
      if (setting == nullptr || !rules.is_routine(item.StringAt("name"), *setting))
        items.Add(WithoutRoutineSettings(item, key, rules, arena));
    }
    return items.Build(arena);
  }
  if (!value.is_map()) return value;
  doc::MapBuilder members;
  for (const auto& [name, member] : value.as_map()) {
    if (!rules.is_routine(name.as_string(), member))
      members.Set(name, WithoutRoutineSettings(member, name.as_string(), rules, arena));
  }
  return members.Build(arena);
}

std::string SortedYaml(const Value& value) { return yaml::ToString(value, {.sort_keys = true}); }

// Returns the text to hash for a document that does not parse, such as a template. If it defines
// only Secrets, a fixed text stands in for it.
std::string UnparsedText(std::string_view text) {
  if (!project::Mentions(text, "kind: Secret")) return std::string(text);
  const std::multiset<std::string_view> kinds = project::KindsInTemplate(text);
  return std::string(kinds.count("Secret") == kinds.size() ? "only a Secret" : text);
}

// Returns the text that is hashed for one YAML document.
std::string DocumentText(std::string_view text, const DigestRules& rules, bool is_verbatim) {
  base::Arena arena;
  const auto parsed = yaml::Parse(text, arena);
  if (!parsed.ok()) return rules.unparsed_text(text);
  // A kustomization's `secretGenerator` holds a Secret's values, so it must not be hashed.
  const bool generates = parsed->Find("secretGenerator") != nullptr;
  const Value root = generates ? doc::WithoutEntry(arena, *parsed, "secretGenerator") : *parsed;
  if (!is_verbatim) return SortedYaml(WithoutRoutineSettings(root, {}, rules, arena));
  return generates || root.StringAt("kind") == "Secret"
             ? SortedYaml(WithoutSecretValues(root, arena))
             : std::string(text);
}

std::string DigestOfTexts(std::span<const std::string> texts, const DigestRules& rules,
                          bool is_verbatim) {
  std::multiset<std::string> parts;
  for (const std::string& text : texts) {
    std::string part;
    yaml::Splitter splitter(text);
    for (std::string_view rest = text; !rest.empty(); rest = splitter.rest()) {
      yaml::Chunk chunk;
      if (!splitter.Next(&chunk).ok()) chunk.text = rest;
      part += DocumentText(chunk.text, rules, is_verbatim) + "\n---\n";
    }
    parts.insert(std::move(part));
  }
  return ShortDigest(base::Join(parts, "\n"));
}

}  // namespace

const DigestRules kDigestRules = {IsRoutineSetting, TextOfSetting, UnparsedText};

bool IsTagOrReplicas(std::string_view name, const Value& value) {
  constexpr std::string_view kNames[] = {"tag",      "newTag",       "imageTag",    "digest",
                                         "replicas", "replicaCount", "minReplicas", "maxReplicas"};
  return std::ranges::count(kNames, name.substr(name.rfind('.') + 1)) != 0 &&
         (value.is_number() ||
          (value.is_string() && value.as_string() != "latest" && IsOneWord(value.as_string())));
}

std::string ShortDigest(std::string_view text) {
  constexpr std::size_t kDigits = 12;
  return std::string(functions::Sha256(text).view().substr(0, kDigits));
}

std::string StablePath(const Value& object, std::string_view path) {
  const auto steps = doc::ParsePath(path);
  if (!steps.ok()) return std::string(path);
  std::string out;
  const Value* at = &object;
  for (const doc::PathStep& step : *steps) {
    const Value* next = nullptr;
    if (at != nullptr && step.is_index() && at->is_list() &&
        static_cast<std::uint64_t>(step.index) < at->size()) {
      next = &at->as_list()[static_cast<std::size_t>(step.index)];
    } else if (at != nullptr && !step.is_index() && at->is_map()) {
      next = at->Find(step.key);
    }
    // A string item serves as its own name, so another string at the same index is another finding.
    std::string_view name;
    if (step.is_index() && next != nullptr) {
      if (next->is_map()) name = next->StringAt("name");
      if (next->is_string() && next->size() <= kMaxName) name = next->as_string();
    }
    if (name.empty()) {
      doc::AppendStep(&out, step);
    } else {
      out.append("[").append(name).append("]");
    }
    at = next;
  }
  return out;
}

std::string WithoutIndexes(std::string path) {
  for (std::size_t at = path.find('['); at != std::string::npos; at = path.find('[', at + 1)) {
    const std::size_t end = path.find_first_not_of("0123456789", at + 1);
    if (end != std::string::npos && path[end] == ']') path.erase(at + 1, end - at - 1);
  }
  return path;
}

std::string_view RepositoryOfImage(std::string_view image) {
  return image.substr(0, image.find_first_of(":@", image.rfind('/') + 1));
}

std::string WithoutImageVersion(std::string_view image) {
  const std::string repository(RepositoryOfImage(image));
  const bool has_version = repository != image && !image.ends_with(":latest") && IsOneWord(image);
  return has_version ? repository + ":VERSION" : std::string(image);
}

Value WithoutSecretValues(const Value& object, base::Arena& arena) {
  if (object.StringAt("kind") != "Secret") return object;
  Value out = object;
  for (const char* field : {"data", "stringData"}) {
    const Value* data = object.Find(field);
    if (data == nullptr) continue;
    doc::MapBuilder keys;
    for (std::size_t i = 0; data->is_map() && i < data->size(); ++i)
      keys.Set(data->as_map()[i].key, Value::String("hidden"));
    out = doc::WithEntry(arena, out, field, keys.Build(arena));
  }
  // kubectl keeps a copy of the Secret's values in this annotation.
  const doc::Path copy = {"metadata", "annotations",
                          "kubectl.kubernetes.io/last-applied-configuration"};
  if (doc::Lookup(out, copy) == nullptr) return out;
  return doc::SetAt(arena, out, copy, Value::String("hidden")).value();
}

std::string ValueDigest(const Value& object, std::string_view path) {
  const doc::Path steps = doc::ParsePath(path).value_or({});
  const Value* value = doc::Lookup(object, steps);
  if (steps.empty() || value == nullptr || object.StringAt("kind") == "Secret") return {};
  std::set<std::string> parts;
  if (value->is_string() || value->is_number()) parts.insert(ScalarText(steps.back().key, *value));
  for (std::size_t i = 0; value->is_map() && i < value->size(); ++i) {
    const auto& [key, member] = value->as_map()[i];
    if (member.is_map() || member.is_list() || steps.front().key == "metadata") return {};
    parts.insert(std::string(key.as_string()) + ": " + ScalarText(key.as_string(), member));
  }
  if (parts.empty()) return {};
  return ShortDigest(base::Join(parts, "\n"));
}

std::string ObjectDigest(const Value& object, std::string_view prefix) {
  base::Arena arena;
  const Value shown =
      object.StringAt("kind") != "Secret"
          ? object
          : doc::WithoutEntry(arena, doc::WithoutEntry(arena, object, "data"), "stringData");
  return ShortDigest(std::string(prefix) + SortedYaml(shown));
}

std::string FieldsDigest(const Value& object) { return DigestOfFields(object, false); }

std::string ReleaseFieldsDigest(const Value& release) { return DigestOfFields(release, true); }

std::string UnreadDigest(const Value& values, const DigestRules& rules) {
  base::Arena arena;
  return ShortDigest(SortedYaml(WithoutRoutineSettings(values, {}, rules, arena)));
}

std::string UnreadDigest(std::span<const std::string> texts, const DigestRules& rules) {
  return DigestOfTexts(texts, rules, /*is_verbatim=*/false);
}

std::string TextsDigest(std::span<const std::string> texts, const DigestRules& rules) {
  return DigestOfTexts(texts, rules, /*is_verbatim=*/true);
}

}  // namespace portcullis::baseline
