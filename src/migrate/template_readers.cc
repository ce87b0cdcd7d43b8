#include "migrate/template_readers.h"

#include <algorithm>

#include "doc/accessors.h"
#include "model/policy.h"
#include "model/template_entries.h"
#include "variables/stored_template.h"
#include "variables/template.h"

namespace portcullis::migrate {
namespace {

// Whether the rule, or a template in `data`, may read a template of the entry in another way than
// by a plain `{{ ENTRY.data.KEY }}`. An expression that cannot be parsed in advance may.
bool ReadsTemplateAsText(const doc::Value& rule, std::string_view entry, const doc::Value& data) {
  const auto leads_to_template = [&](const jmespath::KeyPath& path) {
    if (!path.empty() && path[0] != entry) return false;
    return path.size() < 3 || data.StringAt(path[2]).find("{{") != std::string_view::npos;
  };
  const auto may_read = [&](const jmespath::Expression* expression) {
    return expression == nullptr || expression->reads_whole_root() ||
           std::ranges::any_of(expression->root_paths(), leads_to_template);
  };
  const auto has_other_use = [&](const doc::Value& part, bool keeps_whole_values) {
    base::Arena arena;
    const auto compiled = variables::Template::Compile(part, {}, arena);
    return std::ranges::any_of(compiled.holes(), [&](const variables::Hole& hole) {
      const bool is_plain =
          hole.expression != nullptr && variables::IsPlainDataKey(*hole.expression);
      return may_read(hole.expression) && (!is_plain || (keeps_whole_values && !hole.is_embedded));
    });
  };
  const auto is_queried_by = [&](std::string_view query) {
    const auto parsed = jmespath::Expression::Parse(query);
    return !query.empty() && may_read(parsed.ok() ? &*parsed : nullptr);
  };
  for (const doc::Value& part : model::DecodeRule(rule).Scopes()) {
    if (is_queried_by(part.StringAt("list"))) return true;
    // Kyverno also fills in a template that a `variable` entry has copied.
    for (const doc::Value& other : doc::Items(part, "context")) {
      const doc::Value variable = doc::MapAt(other, "variable");
      if (is_queried_by(variable.StringAt("jmesPath")) ||
          has_other_use(variable, /*keeps_whole_values=*/true))
        return true;
    }
  }
  return has_other_use(rule, /*keeps_whole_values=*/false) ||
         has_other_use(data, /*keeps_whole_values=*/false);
}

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

std::vector<std::string> WithoutTemplateUsers(std::vector<std::string> readers,
                                              const doc::Value& config_map,
                                              const world::PolicySources& policies) {
  // A reader is a kind and a name, which Policies of several namespaces can share.
  std::erase_if(readers, [&](const std::string& reader) {
    return std::ranges::all_of(policies.all(), [&](const world::PolicySource& source) {
      const input::Document& policy = source.document;
      return reader != std::string(policy.kind) + " " + std::string(policy.name()) ||
             FillsAllTemplatesOf(config_map, policy.root);
    });
  });
  return readers;
}

}  // namespace portcullis::migrate
