#include "controllers/registration/wanted_configuration.h"

#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "controllers/registration/keyed_paths.h"
#include "controllers/registration/partial_planner.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "json/json.h"
#include "kube/lease.h"
#include "webhooks/endpoint.h"
#include "webhooks/generate.h"

namespace portcullis::controllers {
namespace {

using doc::Value;
using PartType = ConfigurationPart::Type;

// Returns the configuration with failurePolicy Ignore in every webhook.
Value FailingOpen(const Value& configuration, base::Arena& arena) {
  std::vector<Value> hooks;
  for (const Value& hook : doc::Items(configuration, "webhooks"))
    hooks.push_back(doc::WithEntry(arena, hook, "failurePolicy", Value::String("Ignore")));
  return doc::WithEntry(arena, configuration, "webhooks", doc::MakeList(arena, hooks));
}

// Returns the names of the webhooks that evaluate no policies.
std::set<std::string> ChecksIn(const Value& configuration) {
  std::set<std::string> out;
  for (const Value& webhook : doc::Items(configuration, "webhooks")) {
    const std::string path = PathOfWebhook(webhook);
    const auto endpoint = webhooks::Endpoint::Parse(path);
    if (!endpoint || endpoint->kyverno() != nullptr) out.emplace(webhook.StringAt("name"));
  }
  return out;
}

// Returns "condition NAME of PATH" for the first webhook that has a match condition with this
// expression, or an empty string if there is none.
std::string DescribeCondition(const Value& configuration, const std::string& expression) {
  for (const Value& webhook : doc::Items(configuration, "webhooks")) {
    for (const Value& condition : doc::Items(webhook, "matchConditions")) {
      if (condition.StringAt("expression") != expression) continue;
      return "condition " + std::string(condition.StringAt("name")) + " of " +
             PathOfWebhook(webhook);
    }
  }
  return {};
}

// Returns the policies whose webhooks have been replaced by generated native policies.
std::set<std::string> HandedOverPolicies(const LoadedState& state) {
  std::set<std::string> out;
  for (const auto& [path, policy] : state.policies) {
    if (policy.native.is_enforced && !policy.native.is_partial) out.insert(policy.object->place);
  }
  return out;
}

}  // namespace

WantedConfiguration::WantedConfiguration(std::shared_ptr<const LoadedState> state,
                                         const WebhookKind& kind, bool fails_open)
    : state_(std::move(state)),
      mutating_(kind.kind == "MutatingWebhookConfiguration"),
      fails_open_(fails_open) {
  for (const std::string& configuration : state_->webhooks) {
    base::Arena arena;
    const Value read = *json::Parse(configuration, arena);
    if (read.StringAt("kind") != kind.kind) continue;
    // `migrate status` reads the mode from this annotation. It cannot infer the mode from
    // `failurePolicy`, because policies may choose Ignore themselves.
    whole_ = json::ToString(kube::WithAnnotation(fails_open ? FailingOpen(read, arena) : read,
                                                 "portcullis/mode",
                                                 fails_open ? "observe" : "enforce", arena));
  }
}

std::set<std::string> WantedConfiguration::Policies() const {
  if (whole_.empty()) return {};
  std::set<std::string> out = state_->planner->Policies(mutating_);
  for (const std::string& name : HandedOverPolicies(*state_)) out.erase(name);
  return out;
}

std::string WantedConfiguration::Without(const Omissions& omissions,
                                         const std::string& stored) const {
  if (omissions.empty()) return whole_;
  std::map<PartType, std::set<std::string>> left_out;
  std::set<std::string> as_stored;
  for (const auto& [part, omission] : omissions)
    (omission.form == Omission::Form::kAsStored ? as_stored : left_out[part.type])
        .insert(part.name);
  base::Arena arena;
  Value out = *json::Parse(whole_, arena);
  if (std::set<std::string>& policies = left_out[PartType::kPolicy];
      !policies.empty() || !as_stored.empty()) {
    policies.merge(HandedOverPolicies(*state_));
    const Value earlier = json::Parse(stored, arena).value_or(Value::EmptyMap());
    out = doc::WithEntry(arena, out, "webhooks",
                         state_->planner->Webhooks(mutating_, policies, as_stored, earlier, arena));
    if (fails_open_) out = FailingOpen(out, arena);
  }
  doc::ListBuilder kept;
  for (const Value& webhook : doc::Items(out, "webhooks")) {
    if (!left_out[PartType::kCheck].contains(std::string(webhook.StringAt("name"))))
      kept.Add(webhook);
  }
  out = doc::WithEntry(arena, out, "webhooks", kept.Build(arena));
  return json::ToString(
      webhooks::WithoutPolicyConditions(out, arena, &left_out[PartType::kCondition]));
}

std::string WantedConfiguration::Fingerprint(const ConfigurationPart& part) const {
  if (whole_.empty()) return {};
  if (part.type == PartType::kPolicy) return state_->planner->Fingerprint(part.name);
  base::Arena arena;
  const Value configuration = *json::Parse(whole_, arena);
  const bool is_present =
      part.type == PartType::kCondition
          ? !DescribeCondition(configuration, part.name).empty()
          : part.type == PartType::kOwners || ChecksIn(configuration).contains(part.name);
  return is_present ? "present" : "";
}

std::string WantedConfiguration::Describe(const ConfigurationPart& part) const {
  if (part.type == PartType::kPolicy) return part.name;
  if (part.type == PartType::kOwners) return "the owner references";
  if (part.type == PartType::kCheck) return "webhook " + part.name;
  base::Arena arena;
  const std::string text = DescribeCondition(*json::Parse(whole_, arena), part.name);
  return text.empty() ? "condition " + part.name : text;
}

RefusalSearch::Options WantedConfiguration::SearchOptions(const Omissions& known,
                                                          const std::string& stored) const {
  RefusalSearch::Options out;
  out.known = known;
  out.conditions_of = [planner = state_->planner](const std::string& policy) {
    return planner->ConditionsOf(policy);
  };
  base::Arena arena;
  const Value configuration = json::Parse(stored, arena).value_or(Value::EmptyMap());
  for (const Value& webhook : doc::Items(configuration, "webhooks")) {
    for (const std::string& name : state_->planner->PoliciesOf(webhook))
      out.stored.insert({PartType::kPolicy, name});
  }
  for (const std::string& name : ChecksIn(configuration))
    out.stored.insert({PartType::kCheck, name});
  return out;
}

RefusalSearch::Options WantedConfiguration::SearchAmongOthers(const Omissions& known,
                                                              const std::string& stored) const {
  RefusalSearch::Options out = SearchOptions(known, stored);
  out.suspects.resize(2);
  const auto add = [&](ConfigurationPart part) {
    if (known.contains(part)) return;
    RefusalSearch::Parts& group = out.suspects[out.stored.contains(part) ? 0 : 1];
    group.push_back(std::move(part));
  };
  base::Arena arena;
  for (const std::string& name : Policies()) add({PartType::kPolicy, name});
  for (const std::string& name : ChecksIn(*json::Parse(whole_, arena)))
    add({PartType::kCheck, name});
  add({PartType::kOwners, {}});
  return out;
}

RefusalSearch::Options WantedConfiguration::SearchAgain(const Omissions& known,
                                                        const std::string& stored) const {
  RefusalSearch::Options out = SearchOptions(known, stored);
  for (const auto& [part, omission] : known) out.suspects.push_back({part});
  return out;
}

}  // namespace portcullis::controllers
