#include "policy/kyverno/classic/validate_policy.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/text.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "model/field_names.h"
#include "model/policy.h"
#include "policy/kyverno/classic/policy_checks.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

bool IsEnforce(std::string_view action) {
  return model::ParseAction(action) == model::Action::kEnforce;
}
bool IsOldAction(std::string_view action) { return action == "enforce" || action == "audit"; }

// ---- actions ------------------------------------------------------------------------------------

void WarnOfActions(const model::Policy& policy, std::vector<std::string>& warnings) {
  const auto warn = [&](std::string_view action, const std::string& path) {
    if (!IsOldAction(action)) return;
    warnings.push_back(path +
                       ": Validation failure actions enforce/audit are deprecated, use "
                       "Enforce/Audit instead.");
  };
  const auto visit = [&](const model::Actions& actions, const std::string& owner) {
    warn(actions.declared.text(), owner + "." + actions.declared.path);
    const std::span<const Value> overrides = actions.overrides.items();
    for (std::size_t i = 0; i < overrides.size(); ++i)
      warn(overrides[i].StringAt("action"),
           Index(owner + "." + actions.overrides.path, i) + ".action");
  };
  visit(policy.settings.actions, "spec");
  for (std::size_t i = 0; i < policy.rules.size(); ++i) {
    if (policy.rules[i].validate) visit(policy.rules[i].actions, Index("spec.rules", i));
  }
}

using Names = std::set<std::string, std::less<>>;

// Namespaces with one action, as they are written and as patterns.
struct ActionNames {
  Names plain, patterns;
};

// The first pattern that matches one of `names`, and that name.
std::pair<std::string, std::string> FirstMatch(const Names& patterns, const Names& names) {
  for (const std::string& pattern : patterns) {
    for (const std::string& name : names) {
      if (base::WildcardMatch(pattern, name)) return {pattern, name};
    }
  }
  return {};
}

// Two actions for one namespace. `said`: the path in Kyverno's text.
void CheckOverrides(std::span<const Value> overrides, const std::string& said,
                    const std::string& path, FieldErrors& errors) {
  ActionNames enforce, audit;
  for (std::size_t i = 0; i < overrides.size(); ++i) {
    const std::string_view action = overrides[i].StringAt("action");
    const std::string at = Index(path, i);
    if (!IsEnforce(action) && action != "Audit" && action != "audit") {
      return errors.Refused(at + ".action", "invalid action");
    }
    ActionNames& own = IsEnforce(action) ? enforce : audit;
    const ActionNames& other = IsEnforce(action) ? audit : enforce;
    const std::string place = Index(said, i) + ".namespaces: ";
    Names plain;
    for (const Value& item : doc::Items(overrides[i], "namespaces")) {
      if (!item.is_string()) continue;
      (base::HasWildcard(item.as_string()) ? own.patterns : plain).emplace(item.as_string());
    }
    std::string common;
    for (const std::string& name : plain) {
      if (!other.plain.contains(name)) continue;
      common += (common.empty() ? "" : ", ") + name;
    }
    if (!common.empty()) {
      return errors.Refused(at + ".namespaces",
                            "conflicting namespaces found in path: " + place + common);
    }
    own.plain.merge(plain);
    const auto refuse = [&](const std::pair<std::string, std::string>& found,
                            std::string_view middle) {
      if (found.first.empty()) return false;
      std::string text = "path: " + place + "wildcard pattern '" + found.first + "' ";
      text.append(middle).append(" '").append(found.second).append("'");
      errors.Refused(at + ".namespaces", std::move(text));
      return true;
    };
    if (refuse(FirstMatch(audit.patterns, enforce.plain), "matches with namespace") ||
        refuse(FirstMatch(enforce.patterns, audit.plain), "matches with namespace") ||
        refuse(FirstMatch(audit.patterns, enforce.patterns), "conflicts with the pattern") ||
        refuse(FirstMatch(enforce.patterns, audit.patterns), "conflicts with the pattern")) {
      return;
    }
  }
}

void CheckActions(const CheckedPolicy& policy, FieldErrors& errors) {
  if (policy.namespaced) return;
  const std::vector<model::Rule>& rules = policy.decoded.rules;
  for (std::size_t i = 0; i < rules.size(); ++i) {
    const std::string path = Index("spec.rules", i) + ".validate.";
    CheckOverrides(rules[i].actions.overrides.items(), path + "validationFailureActionOverrides",
                   path + "failureActionOverrides", errors);
    if (!errors.empty()) return;
  }
  const std::string path = "spec.validationFailureActionOverrides";
  CheckOverrides(policy.decoded.settings.actions.overrides.items(), path, path, errors);
}

// ---- where a policy is used ---------------------------------------------------------------------

void CheckUse(const CheckedPolicy& policy, FieldErrors& errors) {
  if (policy.decoded.settings.on_admission) return;
  if (!policy.background) {
    return errors.Refused("spec.background",
                          "disabling both admission and background processing is not allowed");
  }
  const auto does_more = [](const model::Rule& rule) {
    return rule.type != model::RuleType::kValidate;
  };
  if (std::ranges::any_of(policy.decoded.rules, does_more)) {
    errors.Refused("spec.admission",
                   "disabling admission processing is only allowed with validation policies");
  }
}

// ---- updates of generate rules ------------------------------------------------------------------

// The parts of a generate rule that an update must keep.
struct KeptParts {
  Value rule;    // without what it generates
  Value target;  // what and where, without the data
};

std::vector<KeptParts> PartsOf(const model::Policy& policy, bool keeps_match, base::Arena& arena) {
  constexpr std::string_view kMayChange[] = {"synchronize", "data", model::field::kForeach,
                                             "orphanDownstreamOnPolicyDelete", "generateExisting"};
  std::vector<KeptParts> out;
  for (const model::Rule& rule : policy.rules) {
    if (!rule.generate || !rule.generate.value.is_map()) continue;
    doc::MapBuilder kept(rule.written);
    kept.Remove("generate");
    if (!keeps_match) kept.Remove("match");
    doc::MapBuilder target(rule.generate.value);
    for (const std::string_view name : kMayChange) target.Remove(name);
    out.push_back({kept.Build(arena), target.Build(arena)});
  }
  return out;
}

// Objects that rules generated before must still be known to them. True: nothing else is checked.
bool CheckUpdate(const model::Policy& policy, const Value& replaced, base::Arena& arena,
                 FieldErrors& errors, std::vector<std::string>& warnings) {
  if (!replaced.is_map()) return false;
  const Value* spec = doc::Member(replaced, "spec");
  const model::Policy previous = model::DecodePolicy(spec == nullptr ? Value() : *spec);
  const bool synchronizes = std::ranges::any_of(
      previous.rules, [](const model::Rule& rule) { return rule.generate.synchronizes; });
  const std::vector<KeptParts> before = PartsOf(previous, synchronizes, arena);
  const std::vector<KeptParts> now = PartsOf(policy, synchronizes, arena);
  const auto keeps_all = [&](Value KeptParts::* part) {
    return std::all_of(before.begin(), before.end(), [&](const KeptParts& old) {
      return std::any_of(now.begin(), now.end(), [&](const KeptParts& other) {
        return doc::DataEqual(old.*part, other.*part);
      });
    });
  };
  if (!keeps_all(&KeptParts::target)) {
    warnings.emplace_back(
        "no synchronization will be performed to the old target resource upon policy updates: "
        "changes in the generate rule pattern could result in stale targets");
    return true;
  }
  if (keeps_all(&KeptParts::rule)) return false;
  errors.Refused(
      "spec.rules",
      "changes of immutable fields of a rule spec in a generate rule is disallowed; to make this "
      "change, first add a new policy name to the exceptions and label selectors that name this "
      "policy, then apply the changed policy under that name, and then delete this one");
  return true;
}

// ---- all steps ----------------------------------------------------------------------------------

void CheckComputedRules(const CheckedPolicy& policy, FieldErrors& errors,
                        std::vector<std::string>& warnings) {
  base::Arena arena;
  const autogen::ComputedRules computed = autogen::ClassicRules(policy.document, arena);
  std::vector<CheckedRule> rules;
  for (const autogen::ComputedRule& rule : computed.rules) {
    if (rule.IsForAll()) rules.push_back({policy, rule, rules.size()});
  }
  for (const CheckedRule& rule : rules) {
    if (!CheckKinds(rule, errors, warnings)) return;
  }
  for (const CheckedRule& rule : rules) {
    CheckRule(rule, errors, warnings);
    if (!errors.empty()) return;
  }
  WarnOfTypes(policy, warnings);
}

}  // namespace

void ValidatePolicy(const Value& document, const Surroundings& surroundings, base::Arena& arena,
                    FieldErrors& errors, std::vector<std::string>& warnings) {
  const Value* spec = doc::Member(document, "spec");
  if (spec == nullptr) return errors.Required("spec");
  const Value* metadata = doc::Member(document, "metadata");
  const bool namespaced = document.StringAt("kind") == "Policy";
  // The API server drops the namespace of a ClusterPolicy, such as the one that Kustomize sets.
  const std::string_view ns =
      metadata == nullptr || !namespaced ? std::string_view() : metadata->StringAt("namespace");
  const CheckedPolicy policy{document,
                             *spec,
                             namespaced,
                             ns.empty() ? "default" : ns,
                             KnownKinds(surroundings),
                             model::DecodeSettings(*spec).in_background,
                             model::DecodePolicy(*spec)};
  WarnOfActions(policy.decoded, warnings);
  CheckVariables(policy, arena, errors);
  if (errors.empty()) CheckStructure(policy, errors);
  if (errors.empty()) CheckActions(policy, errors);
  if (errors.empty()) CheckUse(policy, errors);
  if (!errors.empty() ||
      CheckUpdate(policy.decoded, surroundings.replaced, arena, errors, warnings)) {
    return;
  }
  CheckComputedRules(policy, errors, warnings);
}

void AddDeprecatedKind(const Value& document, std::vector<std::string>& warnings) {
  constexpr std::pair<std::string_view, std::string_view> kReplacements[] = {
      {"ClusterPolicy",
       "ValidatingPolicy, MutatingPolicy, GeneratingPolicy or ImageValidatingPolicy"},
      {"Policy", "NamespacedValidatingPolicy and the other namespaced policy types"},
      {"ClusterCleanupPolicy", "DeletingPolicy"},
      {"CleanupPolicy", "NamespacedDeletingPolicy"},
      {"PolicyException", "PolicyException"},
  };
  const std::string_view kind = document.StringAt("kind");
  for (const auto& [old, replacement] : kReplacements) {
    if (old != kind) continue;
    std::string text(document.StringAt("apiVersion"));
    text.append(" ").append(kind);
    text += " is deprecated in Kyverno and keeps running in Portcullis; `portcullis convert` can ";
    warnings.push_back(text + "rewrite it as " + std::string(replacement) +
                       " (policies.kyverno.io)");
  }
}

void AddDeprecatedActions(const Value& document, std::vector<std::string>& warnings) {
  const Value* spec = doc::Member(document, "spec");
  if (spec != nullptr && document.StringAt("kind").ends_with("Policy"))
    WarnOfActions(model::DecodePolicy(*spec), warnings);
}

Status RefusalOf(const FieldErrors& errors, base::Arena& arena) {
  PC_CHECK(!errors.empty());
  std::vector<std::string> texts;
  for (const base::Error& error : errors.list()) {
    std::string text = error.code == base::ErrorCode::kRefused || error.path.empty()
                           ? error.message
                           : error.path + ": " + error.message;
    // Equal errors are said once.
    if (std::find(texts.begin(), texts.end(), text) == texts.end()) texts.push_back(text);
  }
  std::string message = texts[0];
  for (std::size_t i = 1; i < texts.size(); ++i) message += ", " + texts[i];
  if (texts.size() > 1) message = "[" + message + "]";
  Status status;
  status.code = 400;
  status.message = arena.CopyString(message);
  status.has_details = false;
  return status;
}

void ValidateNewSpec(const Value& document, const Value& replaced, FieldErrors& errors) {
  const Value spec = doc::MapAt(document, "spec");
  if (replaced.is_map() && doc::DataEqual(spec, doc::MapAt(replaced, "spec"))) return;
  const std::vector<model::Rule> rules = model::DecodePolicy(spec).rules;
  // The labels of a generated object identify its rule by name.
  const auto lacks_name = [](const model::Rule& rule) {
    return rule.type == model::RuleType::kGenerate && rule.name.empty();
  };
  // A rule cannot be renamed, so a policy that is stored with such a rule can still be updated.
  const bool needs_names =
      std::ranges::none_of(model::DecodePolicy(doc::MapAt(replaced, "spec")).rules, lacks_name);
  for (std::size_t i = 0; i < rules.size(); ++i) {
    if (needs_names && lacks_name(rules[i]))
      return errors.Required(Index("spec.rules", i) + ".name");
    const model::Check& check = rules[i].validate;
    if (!check.assertion || check.form != model::Check::Form::kNone) continue;
    const std::string path = Index("spec.rules", i) + ".validate";
    return errors.Refused(
        path + ".assert",
        "path: " + path + "..: one of pattern, anyPattern, deny, foreach, cel must be specified",
        "`assert` checks nothing: write a pattern, or a ValidatingPolicy");
  }
}

}  // namespace portcullis::policy::kyverno::classic
