#include "mistakes/background_rules.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "analysis/analysis.h"
#include "analysis/random_values.h"
#include "analysis/requests.h"
#include "doc/accessors.h"
#include "jmespath/jmespath.h"
#include "model/policy.h"
#include "policy/kyverno/classic/match.h"
#include "variables/template.h"

namespace portcullis::mistakes {
namespace {

bool IsClassicRule(const analysis::Rule& rule) {
  return rule.family == policy::Family::kKyvernoClassic;
}

bool IsSynchronizedRule(const analysis::Rule& rule) {
  if (rule.type != analysis::Type::kGenerate) return false;
  return IsClassicRule(rule) ? doc::BoolAt(rule.spec, {"generate", "synchronize"})
                             : doc::BoolAt(rule.spec, {"evaluation", "synchronize", "enabled"});
}

// Returns the rule's path, such as "spec.rules[2]", or "spec" for a CEL policy.
std::string PathOfRule(const analysis::Rule& rule) {
  if (!IsClassicRule(rule)) return "spec";
  const auto rules = doc::Items(doc::MapAt(rule.document, "spec"), "rules");
  const auto found = std::ranges::find(rules, rule.name,
                                       [](const doc::Value& one) { return one.StringAt("name"); });
  return "spec.rules[" + std::to_string(found - rules.begin()) + "]";
}

std::string PathOfMatch(const analysis::Rule& rule) {
  return PathOfRule(rule) + (IsClassicRule(rule) ? ".match" : ".matchConstraints");
}

base::Error ValueWarning(std::string path, std::string message, std::string hint) {
  base::Error out(base::ErrorCode::kInvalid, std::move(message), std::move(path));
  out.hint = std::move(hint);
  return out;
}

// Says whether a rule can generate random values in Secrets, and in other kinds. If the rule
// computes the kind, both are true.
struct KindsWithValues {
  bool secrets = false;
  bool others = false;

  static KindsWithValues Of(const analysis::Rule& rule) {
    if (!rule.IsRandom()) return {};
    analysis::Texts kinds = rule.products;
    for (const analysis::Objects& one : rule.written) kinds.insert(one.kind + one.resource);
    const auto is_secret = [](const std::string& kind) {
      return kind == "Secret" || kind == "secrets";
    };
    if (kinds.empty() || !std::ranges::all_of(kinds, analysis::IsKnown)) return {true, true};
    return {std::ranges::any_of(kinds, is_secret), !std::ranges::all_of(kinds, is_secret)};
  }
};

// Returns true if the text is a single variable that gives the name of the triggering Namespace.
bool IsNameOfTrigger(std::string_view text) {
  base::Arena arena;
  const auto compiled = variables::Template::Compile(doc::Value::String(text), {}, arena);
  if (compiled.holes().size() != 1) return false;
  const variables::Hole& hole = compiled.holes().front();
  const jmespath::KeyPath names[] = {
      {"request", "object", "metadata", "name"}, {"request", "name"}, {"request", "namespace"}};
  return !hole.is_embedded && hole.expression != nullptr &&
         hole.expression->root_paths().size() == 1 &&
         std::ranges::count(names, hole.expression->root_paths().front()) != 0;
}

// Returns true if a classic rule generates only in the Namespace that triggers it. Kubernetes then
// deletes the generated objects together with their trigger.
bool GeneratesInsideTrigger(const analysis::Rule& rule) {
  namespace classic = policy::kyverno::classic;
  const classic::Block match = classic::Block::Compile(doc::MapAt(rule.spec, "match"));
  const auto matches_namespaces = [](const classic::Filter& filter) {
    return std::ranges::all_of(filter.kinds,
                               [](const auto& one) { return one.kind == "Namespace"; });
  };
  const model::Rule decoded = model::DecodeRule(rule.spec);
  return std::ranges::all_of(match.filters(), matches_namespaces) &&
         std::ranges::all_of(decoded.generate.parts(), [](const model::Generation& part) {
           return IsNameOfTrigger(part.value.StringAt("namespace"));
         });
}

// Returns the hint for a synchronized rule that should not match UPDATE.
std::string AdviceAgainstUpdates(const analysis::Rule& rule) {
  const bool has_passwords = KindsWithValues::Of(rule).secrets;
  if (IsClassicRule(rule)) {
    std::string out =
        "set `operations: [CREATE]`, in a renamed copy if the policy is installed; the objects "
        "then outlive their trigger";
    if (has_passwords && !GeneratesInsideTrigger(rule))
      out += ", and the next trigger that generates the Secret's name gets its old password";
    return out;
  }
  std::string out =
      "set `operations: [CREATE]`, unless Kyverno runs the policy, because it then deletes the "
      "objects at each update";
  if (has_passwords)
    out +=
        "; also generate passwords in a separate policy, because the objects beside a password, "
        "except most RBAC objects, then stop following their trigger";
  return out;
}

bool AreVersionsOfOnePolicy(const doc::Value& a, const doc::Value& b) {
  const auto agree = [&](std::string_view field) {
    return doc::MapAt(a, "metadata").StringAt(field) == doc::MapAt(b, "metadata").StringAt(field);
  };
  return a.is_map() && b.is_map() && agree("name") && agree("namespace") &&
         a.StringAt("kind") == b.StringAt("kind");
}

bool IsGeneratingPolicy(const analysis::Rule& rule) {
  return !IsClassicRule(rule) && rule.type == analysis::Type::kGenerate;
}

// Returns whether admission requests start this generate or mutate-existing rule, and are admitted
// even if the webhook cannot record them.
bool AdmitsUnrecordedRequests(const analysis::Rule& rule, bool ignores_failures) {
  const doc::Value spec = doc::MapAt(rule.document, "spec");
  const bool runs_for_requests =
      IsClassicRule(rule)
          ? doc::BoolAt(spec, "admission", true)
          : doc::BoolAt(doc::MapAt(spec, {"evaluation", "admission"}), "enabled", true);
  if (!runs_for_requests) return false;
  if (!IsGeneratingPolicy(rule))
    return ignores_failures || model::DecodeSettings(spec).ignores_errors;
  return doc::MapAt(rule.document, {"metadata", "annotations"})
             .StringAt("portcullis/failure-policy", "Ignore") == "Ignore";
}

bool GeneratesOrMutatesExisting(const analysis::Rule& rule) {
  if (rule.type == analysis::Type::kGenerate) return true;
  return IsClassicRule(rule) ? rule.type == analysis::Type::kMutateExisting
                             : doc::BoolAt(rule.spec, {"evaluation", "mutateExisting", "enabled"});
}

}  // namespace

std::optional<base::Error> FindValueReplacedByUpdates(const analysis::Rule& rule) {
  if (!IsSynchronizedRule(rule) || !RunsForUpdates(rule)) return std::nullopt;
  std::string effect = rule.IsRandom() ? "replaces the random values that it has generated" : "";
  if (GeneratesRequester(rule))
    effect.append(effect.empty() ? "" : ", and ")
        .append("generates its objects again for the user who made that update");
  if (effect.empty()) return std::nullopt;
  return ValueWarning(
      PathOfMatch(rule),
      "this synchronized rule matches UPDATE, so any update of a trigger, such as a new label, " +
          effect,
      AdviceAgainstUpdates(rule));
}

std::vector<base::Error> FindValuesReplacedByUpdates(const doc::Value& policy) {
  std::vector<base::Error> out;
  for (const analysis::Rule& rule : analysis::RulesOf(policy)) {
    if (auto warning = FindValueReplacedByUpdates(rule)) out.push_back(std::move(*warning));
  }
  return out;
}

std::vector<base::Error> FindRequesterRisks(const analysis::Rule& rule, bool can_generate_rbac,
                                            bool ignores_failures) {
  std::vector<base::Error> out;
  if (!GeneratesOrMutatesExisting(rule) || !ReadsRequester(rule)) return out;
  if (can_generate_rbac && RunsForMoreThanCreation(rule))
    out.push_back(ValueWarning(
        PathOfMatch(rule),
        "this rule reads the requester, can generate RBAC objects and matches more than CREATE, so "
        "any client that reaches the webhook can get access by claiming somebody's update or "
        "deletion",
        "set `operations: [CREATE]`, or the chart value clientCA; for CREATE alone, a classic rule "
        "keeps a binding outside its trigger as `unclaimed` when the trigger is deleted, and a "
        "GeneratingPolicy does not"));
  if (AdmitsUnrecordedRequests(rule, ignores_failures)) {
    std::string setting = "`failurePolicy: Fail`";
    if (IsGeneratingPolicy(rule)) {
      setting = "the annotation `portcullis/failure-policy: Fail`";
    } else if (ignores_failures) {
      setting += " and remove the server's flag --ignore-failures";
    }
    out.push_back(ValueWarning(
        PathOfRule(rule),
        "this rule reads the requester and its failure policy is Ignore, so it never runs for a "
        "request that the webhook cannot check in time, as on a busy API server",
        "set " + setting +
            ", but the requests that it matches then fail during an outage of Portcullis; or set "
            "the chart value clientCA"));
  }
  return out;
}

std::vector<base::Error> FindValuesReplacedByEdit(const doc::Value& before,
                                                  const doc::Value& after) {
  std::vector<base::Error> out;
  if (!AreVersionsOfOnePolicy(before, after)) return out;
  const std::vector<analysis::Rule> old_rules = analysis::RulesOf(before);
  for (const analysis::Rule& rule : analysis::RulesOf(after)) {
    const auto old = std::ranges::find(old_rules, rule.name, &analysis::Rule::name);
    if (old == old_rules.end() || !IsSynchronizedRule(rule)) continue;
    const auto changes = [&](const auto& parts_of) {
      base::Arena arena;
      return !doc::DataEqual(parts_of(old->spec, IsClassicRule(rule), arena),
                             parts_of(rule.spec, IsClassicRule(rule), arena));
    };
    const auto warn = [&](const char* message, const char* hint) {
      out.push_back(ValueWarning(PathOfRule(rule), message, hint));
    };
    const KindsWithValues had = KindsWithValues::Of(*old);
    if (!changes(analysis::PartsBehindValues)) {
      // The edit does not change what the rule generates. But only a replica of Portcullis that has
      // loaded both versions can know that.
      if (had.others && changes(analysis::WithoutSyncSettings))
        warn(
            "this edit keeps random values outside Secrets only if the controllers are running "
            "when you apply it",
            "during an outage or rollout of Portcullis, use a renamed copy of the policy instead");
      continue;
    }
    if (KindsWithValues::Of(rule).secrets)
      warn(
          "existing Secrets keep each key that contains a random value, so a connection string "
          "keeps its old host, and a fixed password stays when its rule turns random",
          "to replace those keys, run `kubectl annotate secret NAME portcullis/overwrite=true`");
    if (had.secrets && !rule.IsRandom())
      warn(
          "the rule no longer calls `random`, so its Secrets no longer count as passwords, and "
          "this edit can overwrite or delete them",
          "to keep them, leave them out of a renamed copy of the policy instead, and then delete "
          "the old policy");
    if (had.others)
      warn("this edit can replace the random values in generated objects other than Secrets",
           "to keep them, apply the change in a renamed copy of the policy instead, and then "
           "delete the old policy");
  }
  return out;
}

}  // namespace portcullis::mistakes
