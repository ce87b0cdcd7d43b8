#include "baseline/secret_values.h"

#include <algorithm>
#include <cctype>
#include <cstddef>

#include "doc/edit.h"
#include "go/encoding.h"
#include "input/secrets.h"
#include "project/gitops/gitops_index.h"
#include "yaml/yaml.h"

namespace portcullis::baseline {
namespace {

// Shorter texts occur everywhere by chance.
constexpr std::size_t kShortestSecret = 4;

bool IsInsideWord(std::string_view text, std::size_t at) {
  const auto is_word = [](unsigned char c) { return std::isalnum(c) != 0; };
  return at != 0 && at < text.size() && is_word(text[at - 1]) && is_word(text[at]);
}

// A user name such as `postgres` is often the name of a container and of its image, too.
bool IsPublicField(std::string_view key) {
  constexpr std::string_view kKeys[] = {"apiVersion", "kind", "name", "namespace", "image"};
  return std::ranges::count(kKeys, key) != 0;
}

}  // namespace

void SecretValues::Add(std::string_view value) {
  if (value.size() < kShortestSecret || value == "true" || value == "false") return;
  for (const std::string& form : {std::string(value), go::Base64Encode(value)})
    by_start_[form.substr(0, kShortestSecret)].insert(form);
}

void SecretValues::AddStringsIn(const doc::Value& value) {
  if (value.is_string()) {
    Add(value.as_string());
  } else if (value.is_list()) {
    for (const doc::Value& item : value.as_list()) AddStringsIn(item);
  } else if (value.is_map()) {
    for (const doc::MapEntry& entry : value.as_map()) AddStringsIn(entry.value);
  }
}

void SecretValues::Learn(const doc::Value& secret) {
  for (const auto& [key, value] : project::DataOf(secret)) {
    if (!value) continue;
    Add(*value);
    base::Arena arena;
    if (const auto parsed = yaml::Parse(*value, arena); parsed.ok()) AddStringsIn(*parsed);
  }
}

std::size_t SecretValues::LengthAtStart(std::string_view text) const {
  const auto values = by_start_.find(text.substr(0, kShortestSecret));
  if (values == by_start_.end()) return 0;
  std::size_t length = 0;
  for (const std::string& value : values->second) {
    if (text.starts_with(value) && !IsInsideWord(text, value.size()))
      length = std::max(length, value.size());
  }
  return length;
}

std::string SecretValues::Hide(std::string_view text) const {
  if (empty()) return std::string(text);
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t length = IsInsideWord(text, at) ? 0 : LengthAtStart(text.substr(at));
    out += length == 0 ? text.substr(at, 1) : input::kMasked;
    at += std::max<std::size_t>(length, 1);
  }
  return out;
}

doc::Value SecretValues::Hide(const doc::Value& value, base::Arena& arena) const {
  if (empty()) return value;
  if (value.is_string()) return doc::MakeString(arena, Hide(value.as_string()));
  if (value.is_list()) {
    doc::ListBuilder items;
    for (const doc::Value& item : value.as_list()) items.Add(Hide(item, arena));
    return items.Build(arena);
  }
  if (!value.is_map()) return value;
  doc::MapBuilder members;
  for (const auto& [key, member] : value.as_map()) {
    const bool is_public = member.is_string() && IsPublicField(key.as_string());
    members.Set(key, is_public ? member : Hide(member, arena));
  }
  return members.Build(arena);
}

}  // namespace portcullis::baseline
