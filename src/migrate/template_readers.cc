#include "migrate/template_readers.h"

#include <algorithm>

#include "doc/accessors.h"
#include "mistakes/template_reads.h"
#include "model/template_entries.h"

namespace portcullis::migrate {
namespace {

// Returns whether the rule, or a template in `data`, may read a template that only Kyverno fills
// in.
bool ReadsTemplateAsText(const doc::Value& rule, std::string_view entry, const doc::Value& data) {
  using Way = mistakes::TemplateRead::Way;
  return std::ranges::any_of(mistakes::TemplateReadsOf(rule, entry, data), [](const auto& read) {
    return read.way == Way::kCopied || read.way == Way::kExpression || read.way == Way::kUnknown;
  });
}

// Returns true if the policy reads the ConfigMap, and Portcullis fills in the `{{ }}` variables of
// the values that it reads.
bool FillsAllTemplatesOf(const doc::Value& config_map, const doc::Value& policy) {
  const std::vector<std::string_view> names = model::TemplateEntryNames(policy);
  if (names.empty()) return false;
  bool has_entry = false;
  for (const doc::Value& rule : doc::Items(doc::MapAt(policy, "spec"), "rules")) {
    for (const doc::Value& entry : model::ContextEntriesOf(rule)) {
      if (doc::MapAt(entry, "configMap").StringAt("name") !=
          doc::MapAt(config_map, "metadata").StringAt("name"))
        continue;
      if (std::ranges::count(names, entry.StringAt("name")) == 0) return false;
      if (ReadsTemplateAsText(rule, entry.StringAt("name"), doc::MapAt(config_map, "data")))
        return false;
      has_entry = true;
    }
  }
  return has_entry;
}

}  // namespace

std::vector<world::Reader> WithoutTemplateUsers(std::vector<world::Reader> readers,
                                                const doc::Value& config_map,
                                                const world::PolicySources& policies) {
  // A reader is a kind and a name, which Policies of several namespaces can share.
  std::erase_if(readers, [&](const world::Reader& reader) {
    return std::ranges::all_of(policies.all(), [&](const world::PolicySource& source) {
      const input::Document& policy = source.document;
      return reader.kind != policy.kind || reader.name != policy.name() ||
             FillsAllTemplatesOf(config_map, policy.root);
    });
  });
  return readers;
}

}  // namespace portcullis::migrate
