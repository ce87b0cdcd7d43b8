#include "engine/match_key.h"

#include <cstddef>
#include <string_view>

namespace portcullis::engine {
namespace {

// Appends the number as a varint: each byte has seven bits, and its high bit says that more bytes
// follow.
void AddToKey(std::size_t number, std::string& key) {
  for (; number >= 0x80; number >>= 7) key += static_cast<char>(number | 0x80);
  key += static_cast<char>(number);
}

void AddToKey(std::string_view text, std::string& key) {
  AddToKey(text.size(), key);
  key += text;
}

}  // namespace

std::string MatchKey(std::span<const match::Rule> rules) {
  std::string key;
  AddToKey(rules.size(), key);
  // This structured binding stops compiling if match::Rule gets a new member, so that the key
  // cannot miss it.
  for (const auto& [groups, versions, resources, names, operations, scope] : rules) {
    for (const auto* list : {&groups, &versions, &names}) {
      AddToKey(list->size(), key);
      for (const std::string& text : *list) AddToKey(text, key);
    }
    AddToKey(resources.size(), key);
    for (const auto& [resource, subresource] : resources) {
      AddToKey(resource, key);
      AddToKey(subresource, key);
    }
    AddToKey(operations, key);
    AddToKey(static_cast<std::size_t>(scope), key);
  }
  return key;
}

std::string MatchKey(const policy::IndexEntry& entry) {
  const auto& [rules, equivalent, kinds] = entry;
  std::string key = MatchKey(rules);
  key += equivalent ? '~' : '=';
  for (const auto& [kind, operations, group, version, pattern, subresource] : kinds) {
    for (const std::string* text : {&kind, &group, &version, &pattern, &subresource})
      AddToKey(*text, key);
    AddToKey(operations, key);
  }
  return key;
}

}  // namespace portcullis::engine
