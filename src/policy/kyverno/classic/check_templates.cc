#include "policy/kyverno/classic/check_templates.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.h"
#include "doc/accessors.h"
#include "go/text.h"
#include "model/policy.h"
#include "model/template_entries.h"
#include "schema/names.h"

namespace portcullis::policy::kyverno::classic {
namespace {

constexpr std::string_view kRulesWithTemplates =
    "only validate rules and mutations at admission can use templates";

// Returns the reason why the context entry cannot hold templates, or an empty string if it can.
std::string_view TemplateEntryProblem(const doc::Value& entry, model::RuleType type) {
  if (type != model::RuleType::kValidate && type != model::RuleType::kMutate)
    return kRulesWithTemplates;
  const doc::Value* config_map = doc::Member(entry, "configMap");
  if (config_map == nullptr) return "this entry is not a configMap";
  // The name and namespace must be literal. With a variable, a user could make the policy read a
  // ConfigMap that they have written themselves.
  if (!schema::IsDns1123Subdomain(config_map->StringAt("name")) ||
      !schema::IsDns1123Label(config_map->StringAt("namespace")))
    return "the ConfigMap must have a literal name and namespace";
  return {};
}

void CheckTemplateName(std::string_view name, const std::vector<model::Rule>& rules,
                       FieldErrors& errors) {
  const std::string path(model::kTemplatesPath);
  if (rules.empty()) return errors.Invalid(path, name, kRulesWithTemplates);
  std::vector<std::string_view> known;
  for (const model::Rule& rule : rules) {
    for (const doc::Value& entry : model::ContextEntriesOf(rule.written)) {
      if (known.emplace_back(entry.StringAt("name")) != name) continue;
      const std::string_view problem = TemplateEntryProblem(entry, rule.type);
      if (problem.empty()) continue;
      return errors.Invalid(path, name,
                            "in rule " + go::GoQuote(rule.name) + ": " + std::string(problem));
    }
  }
  if (std::ranges::count(known, name) != 0) return;
  errors.Invalid(path, name, "no rule has a context entry of this name");
  if (const std::string_view near = base::ClosestName(name, known); !near.empty())
    errors.HelpWithLast("did you mean " + go::GoQuote(near) + "?");
}

}  // namespace

void CheckTemplateEntries(const doc::Value& document, FieldErrors& errors) {
  const std::vector<std::string_view> names = model::TemplateEntryNames(document);
  if (names.empty()) return;
  const model::Policy policy = model::DecodePolicy(doc::MapAt(document, "spec"));
  for (const std::string_view name : names) {
    if (errors.empty()) CheckTemplateName(name, policy.rules, errors);
  }
}

}  // namespace portcullis::policy::kyverno::classic
