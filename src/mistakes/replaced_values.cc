#include "mistakes/replaced_values.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "analysis/analysis.h"
#include "analysis/deletions.h"
#include "analysis/random_values.h"
#include "doc/accessors.h"
#include "match/request.h"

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

bool RunsForUpdates(const analysis::Rule& rule) {
  using match::Operation;
  // A condition that compares the operation only with CREATE is another way to write `operations`.
  if (IsReadIn(rule, "request/operation", {"preconditions", "matchConditions"})) {
    const analysis::Texts& compared = rule.reads.at("request/operation").constants;
    if (compared.contains("CREATE") && !compared.contains("UPDATE")) return false;
  }
  if (IsClassicRule(rule))
    return doc::BoolAt(doc::MapAt(rule.document, "spec"), "admission", true) &&
           analysis::DeletesOn(Operation::kUpdate, rule.document, rule.spec) !=
               analysis::Deletes::kNever;
  const auto has_update = [](const doc::Value& one) {
    return (match::Rule::FromValue(one).operations & BitOf(Operation::kUpdate)) != 0;
  };
  return doc::BoolAt(doc::MapAt(doc::MapAt(rule.spec, "evaluation"), "admission"), "enabled",
                     true) &&
         std::ranges::any_of(doc::Items(doc::MapAt(rule.spec, "matchConstraints"), "resourceRules"),
                             has_update);
}

// "spec.rules[2]", or "spec" for a CEL policy.
std::string PathOfRule(const analysis::Rule& rule) {
  if (!IsClassicRule(rule)) return "spec";
  const auto rules = doc::Items(doc::MapAt(rule.document, "spec"), "rules");
  const auto found = std::ranges::find(rules, rule.name,
                                       [](const doc::Value& one) { return one.StringAt("name"); });
  return "spec.rules[" + std::to_string(found - rules.begin()) + "]";
}

base::Error ValueWarning(std::string path, std::string message, std::string hint) {
  base::Error out(base::ErrorCode::kInvalid, std::move(message), std::move(path));
  out.hint = std::move(hint);
  return out;
}

bool AreVersionsOfOnePolicy(const doc::Value& a, const doc::Value& b) {
  const auto agree = [&](std::string_view field) {
    return doc::MapAt(a, "metadata").StringAt(field) == doc::MapAt(b, "metadata").StringAt(field);
  };
  return a.is_map() && b.is_map() && agree("name") && agree("namespace") &&
         a.StringAt("kind") == b.StringAt("kind");
}

}  // namespace

std::vector<base::Error> FindValuesReplacedByUpdates(const doc::Value& policy) {
  std::vector<base::Error> out;
  for (const analysis::Rule& rule : analysis::RulesOf(policy)) {
    if (!IsSynchronizedRule(rule) || !RunsForUpdates(rule)) continue;
    std::string effect = rule.IsRandom() ? "replaces the random values that it has generated" : "";
    if (GeneratesRequester(rule))
      effect.append(effect.empty() ? "" : ", and ")
          .append("generates its objects again for the user who made that update");
    if (effect.empty()) continue;
    out.push_back(ValueWarning(
        PathOfRule(rule) + (IsClassicRule(rule) ? ".match" : ".matchConstraints"),
        "this synchronized rule matches UPDATE, so any update of a trigger, such as a new label, " +
            effect,
        IsClassicRule(rule) ? "set `operations: [CREATE]`, in a renamed copy if the policy is "
                              "installed; the objects then outlive their trigger"
                            : "set `operations: [CREATE]`"));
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
    if (old == old_rules.end() || !old->IsRandom() || !IsSynchronizedRule(rule)) continue;
    const auto changes = [&](const auto& parts_of) {
      base::Arena arena;
      return !doc::DataEqual(parts_of(old->spec, IsClassicRule(rule), arena),
                             parts_of(rule.spec, IsClassicRule(rule), arena));
    };
    if (changes(analysis::PartsBehindValues)) {
      out.push_back(ValueWarning(
          PathOfRule(rule),
          "this edit can replace the random values, such as passwords, in "
          "all objects that the rule has generated",
          "to keep them, apply the change in a renamed copy of the policy "
          "instead, and then delete the old policy; each existing object, even a binding, then "
          "stays as it is until you annotate it with portcullis/overwrite=true"));
    } else if (changes(analysis::WithoutSyncSettings)) {
      out.push_back(ValueWarning(
          PathOfRule(rule),
          "this edit keeps the generated values only if the controllers are running when you apply "
          "it",
          "during an outage or rollout of Portcullis, use a renamed copy of the policy instead"));
    }
  }
  return out;
}

}  // namespace portcullis::mistakes
