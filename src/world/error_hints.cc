// Builds the hint that tells a policy's author how to fix an evaluation error, such as a missing
// key.

#include "world/error_hints.h"

#include <algorithm>
#include <optional>

#include "doc/accessors.h"
#include "guide/error_help.h"
#include "guide/jmespath_defaults.h"
#include "guide/variable_help.h"
#include "jmespath/jmespath.h"
#include "model/template_entries.h"
#include "policy/common/family.h"
#include "policy/kyverno/classic/policy_checks.h"
#include "variables/stored_template.h"
#include "variables/template.h"

namespace portcullis::world {
namespace {

// Returns true if the policy declares a parameter, but was evaluated without one.
bool HasNullParams(const policy::ResultRow& row, const PolicySources& sources) {
  const PolicySource* policy = sources.FindPolicy(*row.policy);
  if (policy == nullptr || !doc::FieldAt(policy->document.root, {"spec", "paramKind"}).is_map())
    return false;
  return std::ranges::none_of(sources.all(), [&](const PolicySource& source) {
    const input::Document& binding = source.document;
    const doc::Value spec = doc::MapAt(binding.root, "spec");
    return binding.role == input::DocumentRole::kNativeBinding &&
           spec.StringAt("policyName") == row.policy->name &&
           (row.binding.empty() || binding.name() == row.binding) &&
           doc::FieldAt(spec, "paramRef").is_map();
  });
}

// Returns true if `evaluated` is the variable `written`, either unchanged or as autogen rewrites it
// for a workload.
bool IsFormOfVariable(std::string_view evaluated, std::string_view written) {
  for (const std::string_view object : {"request.object.", "request.oldObject."}) {
    if (written.starts_with(object) && evaluated.starts_with(object))
      return evaluated.ends_with(written.substr(object.size() - 1));
  }
  return evaluated == written;
}

// Returns true if the variable reads a ConfigMap's value that the policy uses as a template.
bool ReadsTemplate(std::string_view variable, const doc::Value& policy) {
  const auto parsed = jmespath::Expression::Parse(variable);
  return parsed.ok() && variables::IsPlainDataKey(*parsed) &&
         std::ranges::count(model::TemplateEntryNames(policy), parsed->root_members().front()) != 0;
}

// Returns a hint that quotes the variable as its author wrote it. The error quotes the form that
// autogen made for a workload, and copying that form into a rule for Pods would break the rule.
std::string HelpForWrittenVariable(guide::AbsentKey absent, const doc::Value& policy,
                                   doc::Path path, std::string_view rule_name,
                                   const schema::Kind* kind) {
  const bool is_in_rule = path.size() >= 3 && path[2].is_index();
  path = is_in_rule ? doc::Path(path.begin(), path.begin() + 3) : doc::Path{"spec"};
  const doc::Value rule = doc::ValueAt(policy, path);
  const bool is_generated = is_in_rule && rule.StringAt("name") != rule_name;
  base::Arena arena;
  const variables::Template compiled = variables::Template::Compile(rule, {}, arena);
  for (const variables::Hole& hole : compiled.holes()) {
    if (hole.expression == nullptr) continue;
    const std::string& written = hole.expression->text();
    if (is_generated ? !IsFormOfVariable(absent.source, written) : absent.source != written)
      continue;
    absent.source = written;
    absent.is_as_written = true;
    if (is_generated) kind = schema::TypeTable::Builtin().FindKind("v1", "Pod");
    const doc::Path below =
        doc::ParsePath(policy::kyverno::classic::FieldPath(rule, hole.path)).value_or({});
    path.insert(path.end(), below.begin(), below.end());
    break;
  }
  return guide::HelpForAbsentKey(
      absent, guide::VariablesAt(policy, path, guide::Members::OfObject({&kind, 1})));
}

// Returns the failed CEL expression as its author wrote it, and not as autogen has rewritten it. If
// a variable of the policy has read the absent key, it returns that variable's expression.
std::string_view WrittenExpression(const policy::ResultRow& row, const doc::Value& policy,
                                   const doc::Path& path) {
  if (row.expression.empty()) return {};
  const doc::Value place = doc::ValueAt(policy, path);
  const std::string_view written =
      place.is_string() ? place.as_string() : place.StringAt("expression", row.expression);
  if (guide::MayHaveReadAbsentKey(row.message, written)) return written;
  for (const doc::Value& variable : doc::Items(doc::MapAt(policy, "spec"), "variables")) {
    const std::string_view expression = variable.StringAt("expression");
    if (guide::MayHaveReadAbsentKey(row.message, expression)) return expression;
  }
  return written;
}

}  // namespace

std::string HintForError(const policy::ResultRow& row, const schema::Kind* kind,
                         const PolicySources& sources) {
  const PolicySource* source = sources.FindPolicy(*row.policy);
  const doc::Value policy = source == nullptr ? doc::Value() : source->document.root;
  const doc::Path path = doc::ParsePath(row.policy_path).value_or({});
  const std::optional<guide::AbsentKey> absent = guide::AbsentKeyIn(row.message);
  if (absent && row.policy->type != nullptr && row.policy->type->has_rules) {
    if (ReadsTemplate(absent->source, policy))
      return "add `" + std::string(absent->key) +
             "` to the ConfigMap, because a template that is read with a default is not filled in";
    std::string help = HelpForWrittenVariable(*absent, policy, path, row.rule, kind);
    if (!help.empty()) return help;
  }
  return guide::HelpForEvaluation(row.message, WrittenExpression(row, policy, path), row.path,
                                  row.value, HasNullParams(row, sources));
}

}  // namespace portcullis::world
