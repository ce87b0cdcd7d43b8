#include "baseline/secret_values.h"

#include <algorithm>
#include <cctype>
#include <cstddef>

#include "baseline/digests.h"
#include "doc/edit.h"
#include "go/encoding.h"
#include "go/text.h"
#include "input/secrets.h"
#include "project/files/file_kind.h"
#include "project/gitops/gitops_index.h"
#include "project/graph/changes.h"
#include "yaml/yaml.h"

namespace portcullis::baseline {
namespace {

// Shorter values are not masked, because they occur everywhere by chance.
constexpr std::size_t kShortestSecret = 4;

bool IsInsideWord(std::string_view text, std::size_t at) {
  const auto is_word = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  return at != 0 && at < text.size() && is_word(text[at - 1]) && is_word(text[at]);
}

// Returns true for a field that is never masked. A Secret may hold a user name such as `postgres`,
// which is often also the name of a container and of its image.
bool IsPublicField(std::string_view key) {
  constexpr std::string_view kKeys[] = {"apiVersion", "kind", "name", "namespace", "image"};
  return std::ranges::count(kKeys, key) != 0;
}

// Returns the length of the hexadecimal word at the start of the text. Returns 0 if the word is too
// short for a hash, or has only decimal digits.
std::size_t HashLengthAtStart(std::string_view text) {
  constexpr std::size_t kShortestHash = 8;
  const std::size_t end = std::min(text.find_first_not_of("0123456789abcdefABCDEF"), text.size());
  const bool is_hash = end >= kShortestHash && !IsInsideWord(text, end) &&
                       text.find_first_not_of("0123456789") < end;
  return is_hash ? end : 0;
}

// Returns the lower-case name of the setting at `key`. For the `value` of an environment variable
// or a Helm parameter, that is the `name` beside it.
std::string SettingName(const doc::Value& map, std::string_view key) {
  return go::ToLower(key == "value" ? map.StringAt("name") : key);
}

bool IsNameOfHash(std::string_view name) {
  return name.contains("checksum") || name.ends_with("hash");
}

bool IsPassword(std::string_view name, const doc::Value& value) {
  constexpr std::string_view kEndings[] = {"password",  "token",     "apikey",
                                           "accesskey", "secretkey", "clientsecret"};
  // A multi-line value is not masked, because it may inject YAML into a template. Nor is a
  // reference to a variable, which is not a password.
  const std::string_view text = value.is_string() ? value.as_string() : "";
  return !text.empty() && text != "true" && text != "false" && text.find('\n') == text.npos &&
         text.find("${") == text.npos && text.find("{{") == text.npos &&
         std::ranges::any_of(kEndings,
                             [name](std::string_view end) { return name.ends_with(end); });
}

doc::Value WithPasswordsHidden(const doc::Value& value, base::Arena& arena) {
  if (value.is_string()) {
    const bool may_be_yaml = value.as_string().find_first_of("\n{") != std::string_view::npos;
    return may_be_yaml ? doc::MakeString(arena, WithoutPasswords(value.as_string())) : value;
  }
  if (value.is_list()) {
    doc::ListBuilder items;
    for (const doc::Value& item : value.as_list()) items.Add(WithPasswordsHidden(item, arena));
    return items.Build(arena);
  }
  if (!value.is_map()) return value;
  const doc::Value map = WithoutSecretValues(value, arena);
  doc::MapBuilder members;
  for (const auto& [key, member] : map.as_map()) {
    const std::string_view name = key.as_string();
    const bool is_hidden = IsPassword(SettingName(map, name), member) ||
                           (name == "patch" && project::PatchesSecret(map)) ||
                           (name == "value" && map.StringAt("path").starts_with("/stringData"));
    members.Set(key, is_hidden ? doc::Value::String("hidden") : WithPasswordsHidden(member, arena));
  }
  return members.Build(arena);
}

}  // namespace

void SecretValues::Add(std::string_view value, Hiding from) {
  if (value.size() < kShortestSecret || value == "true" || value == "false") return;
  for (const std::string& form : {std::string(value), go::Base64Encode(value)}) {
    Hiding& least = by_start_[form.substr(0, kShortestSecret)].emplace(form, from).first->second;
    least = std::min(least, from);
  }
}

void SecretValues::AddStringsIn(const doc::Value& value, Hiding from) {
  if (value.is_string()) {
    Add(value.as_string(), from);
  } else if (value.is_list()) {
    for (const doc::Value& item : value.as_list()) AddStringsIn(item, from);
  } else if (value.is_map()) {
    for (const doc::MapEntry& entry : value.as_map()) AddStringsIn(entry.value, from);
  }
}

void SecretValues::Learn(const doc::Value& secret, Hiding from) {
  for (const auto& [key, value] : project::DataOf(secret)) {
    if (!value) continue;
    Add(*value, from);
    base::Arena arena;
    if (const auto parsed = yaml::Parse(*value, arena); parsed.ok()) AddStringsIn(*parsed, from);
  }
}

bool SecretValues::HidesNothing(Hiding hiding) const {
  return hiding == Hiding::kNothing || (hiding == Hiding::kValues && by_start_.empty());
}

std::size_t SecretValues::LengthAtStart(std::string_view text, Hiding hiding) const {
  std::size_t length = hiding == Hiding::kAll ? HashLengthAtStart(text) : 0;
  const auto values = by_start_.find(text.substr(0, kShortestSecret));
  if (values == by_start_.end()) return length;
  for (const auto& [value, from] : values->second) {
    if (from <= hiding && text.starts_with(value) && !IsInsideWord(text, value.size()))
      length = std::max(length, value.size());
  }
  return length;
}

std::string SecretValues::Hide(std::string_view text, Hiding hiding) const {
  if (HidesNothing(hiding)) return std::string(text);
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t length = IsInsideWord(text, at) ? 0 : LengthAtStart(text.substr(at), hiding);
    out += length == 0 ? text.substr(at, 1) : input::kMasked;
    at += std::max<std::size_t>(length, 1);
  }
  return out;
}

doc::Value SecretValues::Hide(const doc::Value& value, Hiding hiding, base::Arena& arena) const {
  if (HidesNothing(hiding)) return value;
  if (value.is_string()) return doc::MakeString(arena, Hide(value.as_string(), hiding));
  if (value.is_list()) {
    doc::ListBuilder items;
    for (const doc::Value& item : value.as_list()) items.Add(Hide(item, hiding, arena));
    return items.Build(arena);
  }
  if (!value.is_map()) return value;
  doc::MapBuilder members;
  for (const auto& [key, member] : value.as_map()) {
    const bool is_text = member.is_string() && !member.as_string().empty();
    if (is_text && IsPublicField(key.as_string())) {
      members.Set(key, member);
    } else if (is_text && hiding == Hiding::kAll &&
               IsNameOfHash(SettingName(value, key.as_string()))) {
      members.Set(key, doc::Value::String(input::kMasked));
    } else {
      members.Set(key, Hide(member, hiding, arena));
    }
  }
  return members.Build(arena);
}

std::string WithoutPasswords(std::string_view text) {
  return HideInDocuments(text, WithPasswordsHidden);
}

std::string HideInDocuments(std::string_view text,
                            doc::Value (*hide)(const doc::Value&, base::Arena&)) {
  if (project::HasTemplateActions(text) || project::HasActionsInComments(text))
    return std::string(text);
  std::string out;
  bool hides = false;
  yaml::Splitter splitter(text);
  for (std::string_view rest = text; !rest.empty(); rest = splitter.rest()) {
    yaml::Chunk chunk;
    if (!splitter.Next(&chunk).ok()) return std::string(text);
    base::Arena arena;
    const doc::Value root = yaml::Parse(chunk.text, arena).value_or(doc::Value::Null());
    const doc::Value hidden = root.is_map() || root.is_list() ? hide(root, arena) : root;
    const bool differs = !doc::DataEqual(root, hidden);
    out.append(out.empty() ? "" : "\n---\n");
    out.append(differs ? yaml::ToString(hidden, {.sort_keys = true}) : std::string(chunk.text));
    hides = hides || differs;
  }
  return hides ? out : std::string(text);
}

}  // namespace portcullis::baseline
