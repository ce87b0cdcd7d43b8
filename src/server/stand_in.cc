#include "server/stand_in.h"

#include <algorithm>
#include <initializer_list>
#include <span>

#include "autogen/debugging.h"
#include "doc/edit.h"
#include "doc/fields.h"
#include "doc/path.h"
#include "go/text.h"
#include "json/json.h"
#include "model/policy.h"
#include "policy/common/kinds.h"
#include "webhooks/needs.h"

namespace portcullis::server {
namespace {

using doc::Value;
using webhooks::NeverDenies;

// Appends `"name":VALUE` with a comma in front, if the map has such a member.
void Copy(const Value& from, std::string_view name, std::string& out) {
  const Value* member = from.is_map() ? from.Find(name) : nullptr;
  if (member == nullptr || member->is_null()) return;
  out.append(",\"").append(name).append("\":").append(json::ToString(*member));
}

bool FailsOpen(const Value& spec) {
  return model::DecodeSettings(spec).ignores_errors || NeverDenies(spec);
}

// `{"apiVersion":...,"kind":...,"metadata":{...},"spec":{"failurePolicy":"Fail"`, to be continued.
std::string Head(const Value& policy) {
  std::string out = "{\"apiVersion\":" + go::GoJsonString(policy.StringAt("apiVersion"));
  out += ",\"kind\":" + go::GoJsonString(policy.StringAt("kind"));
  const Value* metadata = policy.Find("metadata");
  out += ",\"metadata\":{\"name\":" + go::GoJsonString(metadata->StringAt("name"));
  if (!metadata->StringAt("namespace").empty()) {
    out += ",\"namespace\":" + go::GoJsonString(metadata->StringAt("namespace"));
  }
  return out + "},\"spec\":{\"failurePolicy\":\"Fail\"";
}

std::string OfExpressions(const Value& policy, const Value& spec, const policy::PolicyKind& kind,
                          const std::string& message,
                          std::initializer_list<std::string_view> taken_over) {
  std::string out = Head(policy);
  for (const std::string_view name : taken_over) Copy(spec, name, out);
  if (kind.verb == policy::Verb::kMutate) {
    // There is no such operation, and the refusal says so in its words.
    const std::string expression = "[JSONPatch{op: " + message + R"(, path: "/"}])";
    if (kind.family == policy::Family::kNative) out += R"(,"reinvocationPolicy":"Never")";
    out += R"(,"mutations":[{"patchType":"JSONPatch","jsonPatch":{"expression":)" +
           go::GoJsonString(expression) + "}}]}}";
    return out;
  }
  if (kind.family != policy::Family::kNative) out += R"(,"validationActions":["Deny"])";
  return out + R"(,"validations":[{"expression":"false","message":)" + message + "}]}}";
}

// Whether the rule could have denied a request. Generate and mutate-existing rules run afterwards.
bool MayDeny(const Value& spec, const model::Rule& rule) {
  return rule.written.is_map() && !NeverDenies(spec, rule.written) && !rule.runs_later();
}

std::string OfRules(const Value& policy, const Value& spec, const Value& rules, std::string message,
                    bool with_conditions) {
  // The reason may quote a variable, which must not be substituted.
  std::ranges::replace(message, '{', '(');
  std::ranges::replace(message, '}', ')');
  std::erase(message, '$');
  std::string out = Head(policy);
  if (with_conditions) Copy(spec, "webhookConfiguration", out);
  out += R"(,"background":false,"rules":[)";
  bool first = true;
  for (const Value& rule : rules.as_list()) {
    const model::Rule decoded = model::DecodeRule(rule);
    if (!MayDeny(spec, decoded)) continue;
    if (!first) out += ',';
    first = false;
    out += "{\"name\":" + go::GoJsonString(rule.StringAt("name"));
    Copy(rule, "match", out);
    Copy(rule, "exclude", out);
    if (with_conditions && decoded.preconditions) {
      Copy(rule, "context", out);
      Copy(rule, "preconditions", out);
    }
    out += R"(,"validate":{"failureAction":"Enforce","allowExistingViolations":false,"message":)" +
           message;
    // Patterns, mutations and image checks never deny a DELETE.
    const model::Check& validate = decoded.validate;
    const bool sees_deletes =
        validate && !validate.pattern && !validate.any_pattern && !validate.pod_security;
    out += sees_deletes ? R"(,"deny":{}}})"
                        : R"(,"deny":{"conditions":{"all":[{"key":"{{ request.operation }}",)"
                          R"("operator":"NotEquals","value":"DELETE"}]}}}})";
  }
  return first ? std::string() : out + "]}}";
}

}  // namespace

std::vector<std::string> StandIns(const Value& policy, std::string_view why, bool is_too_large) {
  std::vector<std::string> out;
  const policy::PolicyKind* kind = policy::FindPolicyKind(policy.StringAt("kind"));
  const Value* spec = policy.Find("spec");
  const Value* metadata = policy.Find("metadata");
  if (kind == nullptr || spec == nullptr || !spec->is_map() || metadata == nullptr ||
      !metadata->is_map() || FailsOpen(*spec) || webhooks::SkipsAdmission(*spec)) {
    return out;
  }
  const std::string message =
      go::GoJsonString("the policy cannot be used, and its failurePolicy is Fail: " +
                           std::string(why.substr(0, why.find('\n'))),  // messages have one line
                       false);
  if (kind->verb == policy::Verb::kRules) {
    const Value* rules = spec->Find("rules");
    if (rules == nullptr || !rules->is_list()) return out;
    for (const bool with_conditions : {true, false}) {
      out.push_back(OfRules(policy, *spec, *rules, message, with_conditions));
      if (out.back().empty()) out.pop_back();
    }
  } else if (kind->validates() || kind->verb == policy::Verb::kMutate) {
    if (spec->Find("matchConstraints") == nullptr) return out;
    // The stand-in reads no debug containers, so it must name their request to go on seeing it.
    base::Arena arena;
    const auto extended =
        is_too_large ? std::nullopt : autogen::ConstraintsWithDebugging(kind->name, *spec, arena);
    const Value seen =
        extended ? doc::WithEntry(arena, *spec, "matchConstraints", *extended) : *spec;
    out.push_back(OfExpressions(policy, seen, *kind, message,
                                {"matchConstraints", "matchConditions", "evaluation", "autogen"}));
    out.push_back(OfExpressions(policy, seen, *kind, message, {"matchConstraints"}));
  }
  if (is_too_large && kind->namespaced && !out.empty()) {
    // So may its match rules be. A wildcard leaves policies alone, so that it can be repaired.
    base::Arena arena;
    const Value all = *json::Parse(
        R"({"matchConstraints":{"resourceRules":[{"apiGroups":["*"],"apiVersions":["*"],)"
        R"("operations":["*"],"resources":["*/*"]}]},"rules":[{"name":"all","match":{"resources":)"
        R"({"kinds":["*"]}},"validate":{"failureAction":"Enforce"}}]})",
        arena);
    out.push_back(kind->has_rules
                      ? OfRules(policy, all, *all.Find("rules"), message, false)
                      : OfExpressions(policy, all, *kind, message, {"matchConstraints"}));
  }
  return out;
}

}  // namespace portcullis::server
