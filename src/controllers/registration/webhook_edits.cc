#include "controllers/registration/webhook_edits.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include "base/join.h"
#include "webhooks/merge_rules.h"
#include "webhooks/risks.h"

namespace portcullis::controllers {
namespace {

using doc::Value;

// The combined requirements that a selector places on one label.
struct LabelDemand {
  std::optional<std::set<std::string_view>> allowed;  // unset if any value is allowed
  std::set<std::string_view> excluded;
  bool is_required = false;
  bool is_forbidden = false;

  void AllowOnly(std::set<std::string_view> values) {
    std::erase_if(values, [this](std::string_view one) { return !Admits(one); });
    allowed = std::move(values);
    is_required = true;
  }
  bool Admits(std::string_view value) const {
    return !is_forbidden && !excluded.contains(value) && (!allowed || allowed->contains(value));
  }
  // Returns true if every object that meets `inner` also meets these requirements.
  bool FollowsFrom(const LabelDemand& inner) const {
    if ((is_required && !inner.is_required) || (is_forbidden && !inner.is_forbidden)) return false;
    const auto is_lost = [&](std::string_view one) { return inner.Admits(one) && !Admits(one); };
    if (inner.allowed) return std::ranges::none_of(*inner.allowed, is_lost);
    return !allowed && std::ranges::none_of(excluded, is_lost);
  }
};

std::map<std::string_view, LabelDemand> LabelDemandsOf(const Value* selector) {
  std::map<std::string_view, LabelDemand> out;
  if (selector == nullptr) return out;
  if (const Value* labels = doc::Member(*selector, "matchLabels"); labels && labels->is_map()) {
    for (const auto& [key, value] : labels->as_map())
      out[key.as_string()].AllowOnly({labels->StringAt(key.as_string())});
  }
  for (const Value& requirement : doc::Items(*selector, "matchExpressions")) {
    std::set<std::string_view> values;
    for (const Value& value : doc::Items(requirement, "values")) {
      if (value.is_string()) values.insert(value.as_string());
    }
    LabelDemand& demand = out[requirement.StringAt("key")];
    const std::string_view relation = requirement.StringAt("operator");
    if (relation == "In") {
      demand.AllowOnly(std::move(values));
    } else if (relation == "NotIn") {
      demand.excluded.merge(values);
    } else {
      (relation == "Exists" ? demand.is_required : demand.is_forbidden) = true;
    }
  }
  return out;
}

// Returns true if the rules of the stored webhook match every request that the sent one's rules
// match.
bool KeepsRules(const Value& sent, const Value& stored, const schema::TypeTable& types) {
  const std::vector<match::Rule> kept = RulesOfWebhook(stored, types);
  return std::ranges::all_of(RulesOfWebhook(sent, types), [&](match::Rule rule) {
    std::uint8_t missing = std::exchange(rule.operations, 0);
    for (const match::Rule& other : kept) {
      if (webhooks::IsCovered(rule, other)) missing &= static_cast<std::uint8_t>(~other.operations);
    }
    return missing == 0;
  });
}

// Returns true if `stored` has each field of `sent` with the same value. `stored` may have more
// fields.
bool KeepsFields(const Value& sent, const Value* stored) {
  if (stored == nullptr) return false;
  if (!sent.is_map()) return doc::DataEqual(sent, *stored);
  return std::ranges::all_of(sent.as_map(), [&](const doc::MapEntry& entry) {
    return KeepsFields(entry.value, doc::Member(*stored, entry.key.as_string()));
  });
}

std::int64_t TimeoutOfWebhook(const Value& webhook) {
  const Value* seconds = doc::Member(webhook, "timeoutSeconds");
  return seconds != nullptr && seconds->is_int() ? seconds->as_int() : 10;
}

// Returns the names of the fields in which the stored webhook may be weaker than the sent one.
std::vector<std::string_view> WeakeningFields(const Value& sent, const Value& stored,
                                              const schema::TypeTable& types) {
  std::vector<std::string_view> out;
  const auto check = [&out](std::string_view field, bool is_kept) {
    if (!is_kept) out.push_back(field);
  };
  for (const auto& [field, weaker] :
       {std::pair{"failurePolicy", "Ignore"}, std::pair{"matchPolicy", "Exact"}})
    check(field, stored.StringAt(field) != weaker || sent.StringAt(field) == weaker);
  for (const char* field : {"namespaceSelector", "objectSelector"})
    check(field, SelectsAllOf(doc::Member(stored, field), doc::Member(sent, field)));
  for (const char* field : {"clientConfig", "reinvocationPolicy", "sideEffects"}) {
    const Value* value = doc::Member(sent, field);
    check(field, value == nullptr || KeepsFields(*value, doc::Member(stored, field)));
  }
  check("matchConditions",
        std::ranges::all_of(doc::Items(stored, "matchConditions"),
                            [&](const Value& one) { return HasMatchCondition(sent, one); }));
  check("rules", KeepsRules(sent, stored, types));
  check("timeoutSeconds", TimeoutOfWebhook(stored) >= TimeoutOfWebhook(sent));
  return out;
}

}  // namespace

std::vector<WeakenedWebhook> WeakenedWebhooks(const Value& sent, const Value& stored,
                                              const schema::TypeTable& types) {
  const bool has_order = sent.StringAt("kind") == "MutatingWebhookConfiguration";
  const std::span<const Value> kept = doc::Items(stored, "webhooks");
  auto latest = kept.begin();
  std::vector<WeakenedWebhook> out;
  for (const Value& webhook : doc::Items(sent, "webhooks")) {
    const auto found = std::ranges::find(kept, webhook.StringAt("name"),
                                         [](const Value& one) { return one.StringAt("name"); });
    if (found == kept.end()) {
      out.push_back({webhook, {}});
      continue;
    }
    std::vector<std::string_view> fields = WeakeningFields(webhook, *found, types);
    if (has_order && found < latest) fields.emplace_back("position");
    latest = std::max(latest, found);
    if (!fields.empty()) out.push_back({webhook, base::Join(fields)});
  }
  return out;
}

std::vector<match::Rule> RulesOfWebhook(const Value& webhook, const schema::TypeTable& types) {
  std::vector<match::Rule> rules;
  for (const Value& rule : doc::Items(webhook, "rules"))
    rules.push_back(match::Rule::FromValue(rule));
  return webhooks::SingleRules(rules, types, /*mutating=*/false);
}

bool SelectsAllOf(const Value* outer, const Value* inner) {
  std::map<std::string_view, LabelDemand> given = LabelDemandsOf(inner);
  return std::ranges::all_of(LabelDemandsOf(outer), [&](const auto& entry) {
    return entry.second.FollowsFrom(given[entry.first]);
  });
}

bool HasMatchCondition(const Value& webhook, const Value& condition) {
  return std::ranges::any_of(doc::Items(webhook, "matchConditions"), [&](const Value& one) {
    return one.StringAt("expression") == condition.StringAt("expression");
  });
}

}  // namespace portcullis::controllers
