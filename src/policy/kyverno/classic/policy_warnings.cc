// What Kyverno tells the author of a policy that it accepts.

#include <algorithm>

#include "base/shorten.h"
#include "base/strings.h"
#include "base/text.h"
#include "doc/path.h"
#include "doc/value.h"
#include "json/json.h"
#include "model/cel_spec.h"
#include "policy/kyverno/classic/match.h"
#include "policy/kyverno/classic/policy_checks.h"
#include "policy/native/validating/type_check.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

std::vector<std::string_view> AllKinds(const Value& block) {
  std::vector<std::string_view> out;
  const auto add = [&](const Value& filter) {
    for (const Value& kind : KindsOf(filter)) {
      if (kind.is_string()) out.push_back(kind.as_string());
    }
  };
  add(block);
  for (const Value& filter : doc::Items(block, "all")) add(filter);
  for (const Value& filter : doc::Items(block, "any")) add(filter);
  return out;
}

void WarnOfSubresource(std::string_view text, std::span<const std::string_view> kinds,
                       std::vector<std::string>& warnings) {
  const auto names = [&](std::string_view part) {
    return std::any_of(kinds.begin(), kinds.end(), [&](std::string_view kind) {
      return base::Lower(kind).find(part) != std::string::npos;
    });
  };
  const auto has = [&](std::string_view part) { return text.find(part) != std::string_view::npos; };
  if (has("replicas") && !names("scale")) {
    warnings.emplace_back(
        "You are matching on replicas but not including the scale subresource in the policy.");
  }
  if ((has(".status") || has("\"status\":")) && !names("status")) {
    warnings.emplace_back(
        "You are matching on status but not including the status subresource in the policy.");
  }
}

void WarnOfOperators(const Value* conditions, std::vector<std::string>& warnings) {
  if (conditions == nullptr) return;
  const auto warn = [&](std::span<const Value> list) {
    for (const Value& condition : list) {
      const std::string_view name = condition.StringAt("operator");
      if (name != "In" && name != "NotIn") continue;
      warnings.push_back("Operator " + std::string(name) +
                         " has been deprecated and will be removed soon. Use these instead: " +
                         (name == "In" ? "[\"AllIn\" \"AnyIn\"]" : "[\"AllNotIn\" \"AnyNotIn\"]"));
    }
  };
  if (conditions->is_list()) return warn(conditions->as_list());
  warn(doc::Items(*conditions, "any"));
  warn(doc::Items(*conditions, "all"));
}

const Value* DenyConditions(const model::Check& check) {
  return doc::Member(check.deny.value, "conditions");
}

bool LeavesOutControllers(const Value& document) {
  const Value* annotations = doc::LookupKeys(document, {"metadata", "annotations"});
  const std::string_view value =
      annotations == nullptr ? std::string_view()
                             : annotations->StringAt("pod-policies.kyverno.io/autogen-controllers");
  if (value.empty() || value == "none") return false;
  const std::string lower = base::Lower(value);
  std::vector<std::string_view> names = base::Split(lower, ',');
  std::sort(names.begin(), names.end());
  return names !=
         std::vector<std::string_view>{"cronjob", "daemonset", "deployment", "job", "statefulset"};
}

}  // namespace

void WarnOfRule(const CheckedRule& rule, std::vector<std::string>& warnings) {
  const Value match = BlockOf(rule.rule(), "match");
  std::vector<std::string_view> kinds = AllKinds(match);
  const auto is_pod = [](std::string_view kind) { return KindPattern::Parse(kind).kind == "Pod"; };
  // A cluster answers as Kyverno does. In files, `check` names each kind that autogen does not
  // know.
  if (rule.policy.kinds.complete() && !kinds.empty() &&
      std::all_of(kinds.begin(), kinds.end(), is_pod) &&
      LeavesOutControllers(rule.policy.document)) {
    warnings.emplace_back(
        "Policies that match Pods apply to all Pods including those created and managed by "
        "controllers excluded from autogen. Use preconditions to exclude the Pods managed by "
        "controllers which are excluded from autogen. Refer to "
        "https://kyverno.io/docs/policy-types/cluster-policy/autogen/ for details.");
  }
  const std::vector<std::string_view> excluded = AllKinds(BlockOf(rule.rule(), "exclude"));
  kinds.insert(kinds.end(), excluded.begin(), excluded.end());
  const model::Rule& decoded = rule.decoded();
  if (decoded.validate) {
    std::string text;
    for (const doc::MapEntry& entry : decoded.validate.value.as_map()) {
      if (entry.key.as_string() != "deny") text += json::Excerpt(entry.value, base::kLongestText);
    }
    WarnOfSubresource(text, kinds, warnings);
    WarnOfOperators(DenyConditions(decoded.validate), warnings);
    for (const model::Check& loop : decoded.validate.loops) {
      WarnOfOperators(doc::Member(loop.value, "preconditions"), warnings);
      WarnOfOperators(DenyConditions(loop), warnings);
    }
  }
  if (decoded.mutate) {
    for (const model::Field& target : decoded.targets)
      kinds.push_back(target.value.StringAt("kind"));
    WarnOfSubresource(json::Excerpt(decoded.mutate.value, base::kLongestText), kinds, warnings);
  }
  for (const model::ImageCheck& check : decoded.images) {
    for (const Value& attestation : doc::Items(check.value, "attestations")) {
      if (const std::string type(attestation.StringAt("predicateType")); !type.empty()) {
        warnings.push_back("predicateType has been deprecated use 'type: " + type +
                           "' instead of 'predicateType: " + type + "'");
      }
      for (const Value& conditions : doc::Items(attestation, "conditions")) {
        WarnOfOperators(&conditions, warnings);
      }
    }
  }
}

void WarnOfTypes(const CheckedPolicy& policy, std::vector<std::string>& warnings) {
  const std::span<const Value> rules = doc::Items(policy.spec, "rules");
  if (!policy.kinds.complete() || rules.size() != 1) return;
  const Value* cel = doc::LookupKeys(rules[0], {"validate", "cel"});
  if (cel == nullptr) return;
  const schema::TypeTable& types = policy.kinds.types();
  native::TypeCheckInput input;
  for (const std::string_view name : AllKinds(BlockOf(rules[0], "match"))) {
    const KindPattern kind = KindPattern::Parse(name);
    for (const schema::Kind* known : types.KindsNamed(kind.kind)) {
      if (base::WildcardMatch(kind.group, known->group)) input.kinds.push_back(known);
    }
  }
  const std::span<const Value> expressions = doc::Items(*cel, "expressions");
  for (std::size_t i = 0; i < expressions.size(); ++i) {
    const std::string path = Index("spec.rules[0].validate.cel.expressions", i);
    for (const char* name : {"expression", "messageExpression"}) {
      const std::string_view text = expressions[i].StringAt(name);
      if (!text.empty()) input.expressions.push_back({path + "." + name, text});
    }
  }
  for (const Value& variable : model::CelSpec(*cel).variables()) {
    input.variables.push_back({variable.StringAt("name"), variable.StringAt("expression")});
  }
  if (const Value* param = doc::Member(*cel, "paramKind")) {
    input.has_params = true;
    input.param_kind = types.FindKind(param->StringAt("apiVersion"), param->StringAt("kind"));
  }
  for (native::TypeCheckWarning& warning : native::TypeCheck(input)) {
    std::replace(warning.warning.begin(), warning.warning.end(), '\n', ';');
    warnings.push_back(warning.field_ref + ":" + warning.warning);
  }
}

}  // namespace portcullis::policy::kyverno::classic
