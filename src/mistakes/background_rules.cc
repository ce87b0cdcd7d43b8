#include "mistakes/background_rules.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "analysis/analysis.h"
#include "analysis/failure_policy.h"
#include "analysis/random_values.h"
#include "analysis/requests.h"
#include "doc/accessors.h"
#include "model/cel_spec.h"
#include "model/policy.h"

namespace portcullis::mistakes {
namespace {

bool IsClassicRule(const analysis::Rule& rule) {
  return rule.family == policy::Family::kKyvernoClassic;
}

bool IsSynchronizedRule(const analysis::Rule& rule) {
  if (rule.type != analysis::Type::kGenerate) return false;
  return IsClassicRule(rule) ? model::DecodeRule(rule.spec).generate.synchronizes
                             : model::CelSpec(rule.spec).synchronizes();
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

base::Error RuleWarning(std::string path, std::string message, std::string hint) {
  base::Error out(base::ErrorCode::kInvalid, std::move(message), std::move(path));
  out.hint = std::move(hint);
  return out;
}

bool MayGenerateSecrets(const analysis::Rule& rule) {
  return std::ranges::any_of(rule.addresses, [](const analysis::Address& one) {
    return one.kind == "Secret" || one.kind == "*";
  });
}

// Returns true if the two versions of a rule differ in what they put into their objects.
bool DifferInContent(const analysis::Rule& before, const analysis::Rule& after) {
  base::Arena arena;
  return !doc::DataEqual(analysis::PartsBehindValues(before.spec, IsClassicRule(before), arena),
                         analysis::PartsBehindValues(after.spec, IsClassicRule(after), arena));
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

// Which of the admission requests that start a rule are admitted if they cannot be recorded.
enum class Unrecorded : std::uint8_t { kNone, kSome, kAll };

Unrecorded AdmittedUnrecordedRequests(const analysis::Rule& rule, FailureFlags flags) {
  if (IsGeneratingPolicy(rule)) {
    const auto [fail, ignore] =
        analysis::SplitByFailurePolicy(rule, flags.ignores_failures || flags.kyverno_compat);
    if (ignore.empty()) return Unrecorded::kNone;
    return fail.empty() ? Unrecorded::kAll : Unrecorded::kSome;
  }
  const doc::Value spec = doc::MapAt(rule.document, "spec");
  const bool runs_for_requests = IsClassicRule(rule) ? model::DecodeSettings(spec).on_admission
                                                     : model::CelSpec(spec).on_admission();
  const bool ignores = flags.ignores_failures || model::DecodeSettings(spec).ignores_errors;
  return runs_for_requests && ignores ? Unrecorded::kAll : Unrecorded::kNone;
}

bool GeneratesOrMutatesExisting(const analysis::Rule& rule) {
  if (rule.type == analysis::Type::kGenerate) return true;
  return IsClassicRule(rule) ? rule.type == analysis::Type::kMutateExisting
                             : model::CelSpec(rule.spec).mutates_existing();
}

}  // namespace

std::vector<base::Error> FindTimesInNames(const doc::Value& policy) {
  std::vector<base::Error> out;
  for (const analysis::Rule& rule : analysis::RulesOf(policy)) {
    if (IsSynchronizedRule(rule) &&
        std::ranges::any_of(rule.addresses, &analysis::Address::has_time))
      out.push_back(RuleWarning(
          PathOfRule(rule) + ".generate",
          "this rule puts the time into the name of an object, so it runs as if it lacked "
          "`synchronize`, and never updates or deletes its objects",
          "move the time into an annotation, or turn `synchronize` off"));
  }
  return out;
}

std::vector<base::Error> FindRequesterRisks(const analysis::Rule& rule, bool can_generate_rbac,
                                            FailureFlags flags) {
  std::vector<base::Error> out;
  if (!GeneratesOrMutatesExisting(rule) || !ReadsRequester(rule)) return out;
  if (can_generate_rbac && RunsForMoreThanCreation(rule))
    out.push_back(RuleWarning(
        PathOfMatch(rule),
        "this rule reads the requester, can generate RBAC objects and matches more than CREATE, so "
        "any client that the webhook answers can get access by claiming somebody's update or "
        "deletion",
        "set `operations: [CREATE]`, or the chart value clientCA"));
  if (const Unrecorded admitted = AdmittedUnrecordedRequests(rule, flags);
      admitted != Unrecorded::kNone) {
    const std::string limit = admitted == Unrecorded::kSome
                                  ? " except for the creation of Namespaces and custom resources"
                                  : "";
    std::string setting = "`failurePolicy: Fail`";
    if (IsGeneratingPolicy(rule)) {
      setting = "the annotation `portcullis/failure-policy: Fail`";
    } else if (flags.ignores_failures) {
      setting += " and remove the server's flag --ignore-failures";
    }
    out.push_back(RuleWarning(
        PathOfRule(rule),
        "this rule reads the requester and its failure policy is Ignore" + limit +
            ", so it never runs for a "
            "request that the webhook cannot check in time, as on a busy API server",
        "set " + setting +
            ", but the requests that it matches then fail during an outage of Portcullis; or set "
            "the chart value clientCA"));
  }
  return out;
}

std::vector<base::Error> FindValuesKeptByEdit(const doc::Value& before, const doc::Value& after) {
  std::vector<base::Error> out;
  if (!AreVersionsOfOnePolicy(before, after)) return out;
  const std::vector<analysis::Rule> old_rules = analysis::RulesOf(before);
  for (const analysis::Rule& rule : analysis::RulesOf(after)) {
    const auto old = std::ranges::find(old_rules, rule.name, &analysis::Rule::name);
    if (old == old_rules.end() || !IsSynchronizedRule(rule) || !DifferInContent(*old, rule))
      continue;
    const auto warn = [&](const char* message) {
      out.push_back(RuleWarning(
          PathOfRule(rule), message,
          "to replace those values, give the object the annotation `portcullis/overwrite=true`"));
    };
    if (rule.IsRandom()) {
      warn(
          "existing objects keep each field that contains a random value, so a connection string "
          "keeps its old host, and a fixed password stays when its rule turns random");
    } else if (old->IsRandom() && MayGenerateSecrets(*old)) {
      warn("the rule no longer calls `random`, but existing Secrets keep their random keys");
    }
  }
  return out;
}

}  // namespace portcullis::mistakes
