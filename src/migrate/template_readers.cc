#include "migrate/template_readers.h"

#include <algorithm>

#include "doc/accessors.h"
#include "model/template_entries.h"

namespace portcullis::migrate {
namespace {

bool ListsAllEntriesFor(std::string_view config_map, const doc::Value& policy) {
  const std::vector<std::string_view> names = model::TemplateEntryNames(policy);
  if (names.empty()) return false;
  bool has_entry = false;
  for (const doc::Value& rule : doc::Items(doc::MapAt(policy, "spec"), "rules")) {
    for (const doc::Value& entry : model::ContextEntriesOf(rule)) {
      if (doc::MapAt(entry, "configMap").StringAt("name") != config_map) continue;
      if (std::ranges::count(names, entry.StringAt("name")) == 0) return false;
      has_entry = true;
    }
  }
  return has_entry;
}

}  // namespace

std::vector<std::string> WithoutTemplateUsers(std::vector<std::string> readers,
                                              std::string_view config_map,
                                              const world::PolicySources& policies) {
  // A reader is a kind and a name, which Policies of several namespaces can share.
  std::erase_if(readers, [&](const std::string& reader) {
    return std::ranges::all_of(policies.all(), [&](const world::PolicySource& source) {
      const input::Document& policy = source.document;
      return reader != std::string(policy.kind) + " " + std::string(policy.name()) ||
             ListsAllEntriesFor(config_map, policy.root);
    });
  });
  return readers;
}

}  // namespace portcullis::migrate
