#include "world/hints/error_hints.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

#include "doc/accessors.h"
#include "guide/error_help.h"
#include "guide/jmespath_defaults.h"
#include "guide/variable_help.h"
#include "jmespath/jmespath.h"
#include "model/cel_spec.h"
#include "model/template_entries.h"
#include "pattern/operators.h"
#include "policy/common/family.h"
#include "policy/kyverno/classic/policy_checks.h"
#include "variables/stored_template.h"
#include "variables/template.h"
#include "world/hints/yaml_hints.h"

namespace portcullis::world {
namespace {

// Returns true if the policy declares a parameter, but was evaluated without one.
bool HasNullParams(const policy::ResultRow& row, const PolicySources& sources) {
  const PolicySource* policy = sources.FindPolicy(*row.policy);
  if (policy == nullptr || !model::CelSpec::Of(policy->document.root).param_kind().is_map())
    return false;
  return std::ranges::none_of(sources.all(), [&](const PolicySource& source) {
    const input::Document& binding = source.document;
    const doc::Value spec = doc::MapAt(binding.root, "spec");
    return binding.role == input::DocumentRole::kNativeBinding &&
           spec.StringAt("policyName") == row.policy->name &&
           (row.binding.empty() || binding.name() == row.binding) &&
           model::CelSpec(spec).param_ref().is_map();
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

// Returns true for a classic condition that compares sizes, or that has a number on one side.
bool IsNumericCondition(const doc::Value& condition) {
  using enum pattern::Operator;
  const auto operation = pattern::ParseOperator(condition.StringAt("operator"));
  if (!operation) return false;
  constexpr pattern::Operator kOfSize[] = {
      kGreaterThan,      kGreaterThanOrEquals,     kLessThan,
      kLessThanOrEquals, kDurationGreaterThan,     kDurationGreaterThanOrEquals,
      kDurationLessThan, kDurationLessThanOrEquals};
  return std::ranges::count(kOfSize, *operation) != 0 ||
         doc::FieldAt(condition, "key").is_number() || doc::FieldAt(condition, "value").is_number();
}

// The readers of documents limit the depth of the recursion.
bool HasNumericCondition(const doc::Value& value) {
  if (value.is_list()) return std::ranges::any_of(value.as_list(), HasNumericCondition);
  return value.is_map() &&
         (IsNumericCondition(value) ||
          std::ranges::any_of(value.as_map(), HasNumericCondition, &doc::MapEntry::value));
}

// Notes in `absent` how `rule` uses the variable in its field `path`.
void NoteUseAsNumber(const doc::Value& rule, doc::PathView path, guide::AbsentKey& absent) {
  if (path.empty()) return;
  const doc::Value text = doc::ValueAt(rule, path);
  // A pattern compares sizes with `<` and `>`.
  const bool is_bound =
      text.is_string() && (text.as_string().starts_with('<') || text.as_string().starts_with('>'));
  const bool is_side = path.back().key == "key" || path.back().key == "value";
  absent.is_used_as_number =
      is_bound || (is_side && IsNumericCondition(doc::ValueAt(rule, path.first(path.size() - 1))));
  absent.may_be_used_as_number =
      std::ranges::count(path, doc::PathStep("context")) != 0 && HasNumericCondition(rule);
}

// Returns the help for a rule that reads the name of a Pod template, which has none. A default
// would let the Pod controller pass.
base::Hint HelpForTemplateName() {
  return "on Pod controllers this reads the name of the Pod template, which has none: write " +
         base::Edit(guide::VariableForMetadata("name")) + " for it";
}

// Returns a hint that quotes the variable as its author wrote it. The error quotes the form that
// autogen made for a workload, and copying that form into a rule for Pods would break the rule.
// `path` is moved to the field that has the variable.
base::Hint HelpForWrittenVariable(guide::AbsentKey absent, const doc::Value& policy,
                                  doc::Path& path, std::string_view rule_name,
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
    const jmespath::KeyPath metadata = {"request", "object", "metadata", absent.key};
    if (is_generated && absent.key == "name" &&
        std::ranges::count(hole.expression->root_paths(), metadata) != 0)
      return HelpForTemplateName();
    NoteUseAsNumber(rule, below, absent);
    break;
  }
  // The field of a variable with nested variables is not known.
  if (!absent.is_as_written) absent.may_be_used_as_number = HasNumericCondition(rule);
  return guide::HelpForAbsentKey(
      absent, guide::VariablesAt(policy, path, guide::Members::OfObject({&kind, 1})));
}

// Returns the failed CEL expression as its author wrote it, and not as autogen has rewritten it. If
// a variable of the policy has read the absent key, it returns that variable's expression. `path`
// is moved to the field that has the expression.
std::string_view WrittenExpression(const policy::ResultRow& row, const doc::Value& policy,
                                   doc::Path& path) {
  if (row.expression.empty()) return {};
  const doc::Value place = doc::ValueAt(policy, path);
  const std::string_view written =
      place.is_string() ? place.as_string() : place.StringAt("expression", row.expression);
  if (!place.is_string()) path.emplace_back("expression");
  if (guide::MayHaveReadAbsentKey(row.message, written)) return written;
  const auto variables = model::CelSpec::Of(policy).variables();
  for (std::size_t i = 0; i < variables.size(); ++i) {
    const std::string_view expression = variables[i].StringAt("expression");
    if (!guide::MayHaveReadAbsentKey(row.message, expression)) continue;
    path = {"spec", "variables", static_cast<std::int64_t>(i), "expression"};
    return expression;
  }
  return written;
}

}  // namespace

std::string HintForError(const policy::ResultRow& row, const schema::Kind* kind,
                         const PolicySources& sources) {
  const PolicySource* source = sources.FindPolicy(*row.policy);
  const doc::Value policy = source == nullptr ? doc::Value() : source->document.root;
  const doc::Path path = doc::ParsePath(row.policy_path).value_or({});
  const auto fitted = [source](const doc::Path& field, const base::Hint& hint) {
    return source == nullptr ? hint.text : FitHintToYaml(source->document, field, hint);
  };
  const std::optional<guide::AbsentKey> absent = guide::AbsentKeyIn(row.message);
  if (absent && row.policy->type != nullptr && row.policy->type->has_rules) {
    if (ReadsTemplate(absent->source, policy))
      return "add `" + std::string(absent->key) +
             "` to the ConfigMap, because a template that is read with a default is not filled in";
    doc::Path field = path;
    const base::Hint help = HelpForWrittenVariable(*absent, policy, field, row.rule, kind);
    if (!help.empty()) return fitted(field, help);
  }
  doc::Path field = path;
  const std::string_view expression = WrittenExpression(row, policy, field);
  return fitted(field, guide::HelpForEvaluation(row.message, expression, row.path, row.value,
                                                HasNullParams(row, sources)));
}

}  // namespace portcullis::world
