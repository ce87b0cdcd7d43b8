#include "model/template_entries.h"

#include <algorithm>

#include "doc/accessors.h"
#include "go/comma_separated.h"
#include "model/policy.h"

namespace portcullis::model {

std::vector<std::string_view> TemplateEntryNames(const doc::Value& policy) {
  return go::CommaSeparated(
      doc::MapAt(policy, {"metadata", "annotations"}).StringAt(kTemplatesAnnotation));
}

std::vector<doc::Value> ContextEntriesOf(const doc::Value& rule) {
  std::vector<doc::Value> out;
  for (const doc::Value& part : DecodeRule(rule).Scopes()) {
    const auto entries = doc::Items(part, "context");
    out.insert(out.end(), entries.begin(), entries.end());
  }
  return out;
}

bool UsesTemplates(const doc::Value& policy, const doc::Value& rule) {
  const std::vector<std::string_view> names = TemplateEntryNames(policy);
  return !names.empty() &&
         std::ranges::any_of(ContextEntriesOf(rule), [&](const doc::Value& entry) {
           return std::ranges::count(names, entry.StringAt("name")) != 0;
         });
}

}  // namespace portcullis::model
