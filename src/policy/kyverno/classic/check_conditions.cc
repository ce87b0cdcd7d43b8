// The conditions in rules (errors E35 to E37).

#include <algorithm>

#include "base/text.h"
#include "doc/value.h"
#include "go/text.h"
#include "policy/kyverno/classic/policy_checks.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

constexpr std::string_view kOperators[] = {
    "Equal",
    "Equals",
    "NotEqual",
    "NotEquals",
    "In",
    "AnyIn",
    "AllIn",
    "NotIn",
    "AnyNotIn",
    "AllNotIn",
    "GreaterThanOrEquals",
    "GreaterThan",
    "LessThanOrEquals",
    "LessThan",
    "DurationGreaterThanOrEquals",
    "DurationGreaterThan",
    "DurationLessThanOrEquals",
    "DurationLessThan",
};

std::string OperatorProblem() {
  std::string out = "entered value of `operator` is invalid. valid values: [";
  for (const std::string_view name : kOperators) {
    if (out.back() != '[') out += ' ';
    go::AppendGoQuote(out, name);
  }
  return out + ']';
}

std::string Suggest(std::string_view name, std::span<const std::string_view> known) {
  const std::string_view closest = base::ClosestName(name, known);
  return closest.empty() || closest == name ? std::string()
                                            : "did you mean \"" + std::string(closest) + "\"?";
}

class ConditionChecker {
 public:
  ConditionChecker(const CheckedRule& rule, FieldErrors& errors) : rule_(rule), errors_(errors) {}

  // The conditions of the rule and of all its parts. True if something is wrong.
  bool Check() {
    const model::Rule& rule = rule_.decoded();
    if (rule.preconditions &&
        Conditions(rule.preconditions.value, "validate.preconditions", "preconditions", true))
      return true;
    if (Deny(rule.validate.value, "validate.deny.conditions", "validate.deny.conditions", true) ||
        Loops(rule.validate, "validate.foreach") || Loops(rule.mutate, "mutate.foreach"))
      return true;
    for (const model::ImageCheck& check : rule.images) {
      const std::string& path = check.path;
      const std::span<const Value> attestations = doc::Items(check.value, "attestations");
      for (std::size_t j = 0; j < attestations.size(); ++j) {
        for (const Value& conditions : doc::Items(attestations[j], "conditions")) {
          if (Conditions(conditions, "verifyImages.attestations.conditions",
                         Index(path + ".attestations", j) + ".conditions", false)) {
            return true;
          }
        }
      }
      const Value* validate = doc::Member(check.value, "validate");
      if (validate != nullptr && Deny(*validate, "imageVerify.validate.deny.conditions",
                                      path + ".validate.deny.conditions", true)) {
        return true;
      }
    }
    return false;
  }

 private:
  // `path: spec.rules[0].WHERE.: TEXT`.
  bool Say(std::string_view where, std::string text, std::string_view path, std::string hint) {
    std::string said = "path: " + rule_.said() + ".";
    said.append(where).append(".: ").append(text);
    errors_.Refused(rule_.PathOf(path), std::move(said), std::move(hint));
    return true;
  }

  // `said` and `path`: where the conditions are for Kyverno, and in the rule. `complete`: each must
  // have all its members.
  bool Conditions(const Value& conditions, const std::string& said, const std::string& path,
                  bool complete) {
    if (conditions.is_list()) return List(conditions.as_list(), said, path, complete);
    for (const char* form : {"any", "all"}) {
      if (List(doc::Items(conditions, form), said + "." + form, path + "." + form, complete)) {
        return true;
      }
    }
    return false;
  }

  bool List(std::span<const Value> list, const std::string& said, const std::string& path,
            bool complete) {
    for (std::size_t i = 0; complete && i < list.size(); ++i) {
      if (doc::Member(list[i], "key") != nullptr && doc::Member(list[i], "value") != nullptr &&
          !list[i].StringAt("operator").empty()) {
        if (Operations(list[i], Index(said, i), Index(path, i) + ".value")) return true;
        continue;
      }
      return Say(Index(said, i),
                 "entered value of `key`, `value` or `operator` is missing or misspelled",
                 Index(path, i), MisspeltMember(list[i]));
    }
    for (std::size_t i = 0; i < list.size(); ++i) {
      const std::string_view name = list[i].StringAt("operator");
      if (std::find(std::begin(kOperators), std::end(kOperators), name) != std::end(kOperators)) {
        continue;
      }
      return Say(Index(said, i), OperatorProblem(), Index(path, i) + ".operator",
                 Suggest(name, kOperators));
    }
    return false;
  }

  // What the operation of a request is compared with must be one.
  bool Operations(const Value& condition, const std::string& said, const std::string& path) {
    std::string key(condition.StringAt("key"));
    std::erase(key, ' ');
    if (key != "{{request.operation}}") return false;
    const Value& value = *doc::Member(condition, "value");
    const auto say = [&](const std::string& where, const std::string& text, std::string hint) {
      errors_.Refused(rule_.PathOf(path),
                      "path: " + rule_.said() + "." + said + "." + where + ": " + text,
                      std::move(hint));
      return true;
    };
    const auto unknown = [&](std::string_view name, const std::string& where) {
      constexpr std::string_view kKnown[] = {"CREATE", "UPDATE", "DELETE", "CONNECT"};
      if (std::ranges::find(kKnown, name) != std::end(kKnown)) return false;
      return say(where,
                 "unknown value '" + std::string(name) +
                     "' found under the 'value' field. Only the following values are allowed: "
                     "[CREATE, UPDATE, DELETE, CONNECT]",
                 Suggest(name, kKnown));
    };
    if (value.is_string()) {
      const std::string_view name = value.as_string();
      if (name.starts_with("{{") && name.ends_with("}}")) return false;
      return unknown(name, "value: " + std::string(name));
    }
    if (!value.is_list()) {
      const std::string_view type = value.is_map() ? "map" : value.is_bool() ? "bool" : "float64";
      return say("value",
                 "'value' field found to be of the type " + std::string(type) +
                     ". The provided value/values are expected to be either in the form of a "
                     "string or list",
                 {});
    }
    for (std::size_t i = 0; i < value.size(); ++i) {
      const Value& item = value.as_list()[i];
      const std::string where = Index("value", i);
      if (!item.is_string()) {
        const char* type = item.is_number() ? "float64"
                           : item.is_bool() ? "bool"
                           : item.is_map()  ? "map[string]interface {}"
                           : item.is_list() ? "[]interface {}"
                                            : "<nil>";
        return say(where,
                   "'" + where + "' found to be of the type " + type +
                       ". The provided values are expected to be strings",
                   {});
      }
      if (unknown(item.as_string(), where)) return true;
    }
    return false;
  }

  static std::string MisspeltMember(const Value& condition) {
    constexpr std::string_view kMembers[] = {"key", "operator", "value", "message"};
    if (!condition.is_map()) return {};
    for (const doc::MapEntry& entry : condition.as_map()) {
      if (std::string hint = Suggest(entry.key.as_string(), kMembers); !hint.empty()) return hint;
    }
    return {};
  }

  bool Deny(const Value& body, const std::string& said, const std::string& path, bool complete) {
    const Value* deny = doc::Member(body, "deny");
    const Value* conditions = deny == nullptr ? nullptr : doc::Member(*deny, "conditions");
    return conditions != nullptr && Conditions(*conditions, said, path, complete);
  }

  template <typename Part>
  bool Loops(const Part& owner, const std::string& said) {
    for (const Part& loop : owner.loops) {
      const std::string& at = loop.path;
      const Value* conditions = doc::Member(loop.value, "preconditions");
      if (conditions != nullptr &&
          Conditions(*conditions, said + ".conditions", at + ".preconditions", false)) {
        return true;
      }
      if (Deny(loop.value, said + ".deny.conditions", at + ".deny.conditions", false)) return true;
      const std::size_t dot = said.find('.');
      const std::string name = said.substr(0, said.find('.', dot + 1));
      if (Loops(loop, said + "." + name)) return true;
    }
    return false;
  }

  const CheckedRule& rule_;
  FieldErrors& errors_;
};

}  // namespace

bool CheckConditions(const CheckedRule& rule, FieldErrors& errors) {
  return ConditionChecker(rule, errors).Check();
}

}  // namespace portcullis::policy::kyverno::classic
