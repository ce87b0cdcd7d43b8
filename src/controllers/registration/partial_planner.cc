// Plans the webhooks for only some of the policies, after the API server has refused the
// configuration for all of them (the "full plan"). A "need" (PolicyNeed) holds the rules, selectors
// and settings that one policy requires of its webhook.

#include "controllers/registration/partial_planner.h"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "controllers/registration/keyed_paths.h"
#include "controllers/registration/webhook_edits.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "json/json.h"
#include "webhooks/endpoint.h"
#include "webhooks/merge_rules.h"
#include "webhooks/plan.h"

namespace portcullis::controllers {
namespace {

using doc::Value;
using webhooks::PolicyNeed;

// Returns the match conditions that the policy asks to have in its webhook.
std::span<const Value> OwnConditions(const PolicyNeed& need) {
  return need.filter.conditions.is_list() ? need.filter.conditions.as_list()
                                          : std::span<const Value>();
}

// Returns false if the webhook's selector lists namespaces by name, as it does for namespaced
// policies, and `ns` is not among them.
bool MayServeNamespace(const Value& webhook, std::string_view ns) {
  const Value* selector = doc::Member(webhook, "namespaceSelector");
  const auto omits = [ns](const Value& requirement) {
    return requirement.StringAt("key") == "kubernetes.io/metadata.name" &&
           requirement.StringAt("operator") == "In" &&
           std::ranges::none_of(doc::Items(requirement, "values"), [ns](const Value& value) {
             return value.is_string() && value.as_string() == ns;
           });
  };
  return selector == nullptr ||
         std::ranges::none_of(doc::Items(*selector, "matchExpressions"), omits);
}

// Returns the rule for the requests that both `a` and `b` match, or nullopt if there are none. Both
// rules must come from webhooks::SingleRules().
std::optional<match::Rule> CommonRule(match::Rule a, const match::Rule& b) {
  const auto narrow = [](std::string& mine, const std::string& other) {
    if (mine == "*") mine = other;
    return other == "*" || mine == other;
  };
  a.operations &= b.operations;
  if (a.scope == match::Scope::kAny) a.scope = b.scope;
  const bool overlaps = a.operations != 0 &&
                        (b.scope == match::Scope::kAny || a.scope == b.scope) &&
                        narrow(a.groups[0], b.groups[0]) && narrow(a.versions[0], b.versions[0]) &&
                        narrow(a.resources[0].resource, b.resources[0].resource) &&
                        narrow(a.resources[0].subresource, b.resources[0].subresource);
  return overlaps ? std::optional(std::move(a)) : std::nullopt;
}

// Removes from `need` the rules, selectors and conditions that none of the `stored` webhooks has.
// Our server still applies the selectors and conditions that are removed here.
void LimitToStored(PolicyNeed& need, std::span<const Value> stored, const schema::TypeTable& types,
                   base::Arena& arena) {
  const std::vector<match::Rule> wanted =
      webhooks::SingleRules(std::exchange(need.rules, {}), types, /*mutating=*/false);
  std::int64_t timeout = 0;
  for (const Value& webhook : stored) {
    for (const match::Rule& rule : RulesOfWebhook(webhook, types)) {
      for (const match::Rule& own : wanted) {
        if (auto common = CommonRule(own, rule)) need.rules.Edit().push_back(*std::move(common));
      }
    }
    if (const Value* seconds = doc::Member(webhook, "timeoutSeconds"); seconds && seconds->is_int())
      timeout = std::max(timeout, seconds->as_int());
  }
  if (need.timeout_seconds != 0) need.timeout_seconds = static_cast<int>(timeout);
  const auto keep_if_stored = [&](Value& selector, std::string_view field) {
    const auto has_it = [&](const Value& webhook) {
      return SelectsAllOf(&selector, doc::Member(webhook, field));
    };
    if (std::ranges::none_of(stored, has_it)) selector = {};
  };
  keep_if_stored(need.filter.namespace_selector, "namespaceSelector");
  keep_if_stored(need.filter.object_selector, "objectSelector");
  doc::ListBuilder conditions;
  for (const Value& condition : OwnConditions(need)) {
    const auto has_it = [&](const Value& webhook) { return HasMatchCondition(webhook, condition); };
    if (std::ranges::any_of(stored, has_it)) conditions.Add(condition);
  }
  need.filter.conditions = conditions.size() == 0 ? Value() : conditions.Build(arena);
  if (need.new_images == nullptr) return;
  auto new_images = std::make_shared<PolicyNeed>(*need.new_images);
  new_images->policy = need.policy;
  LimitToStored(*new_images, stored, types, arena);
  need.new_images = new_images->rules.empty() ? nullptr : std::move(new_images);
}

}  // namespace

PartialPlanner::PartialPlanner(std::shared_ptr<const engine::Snapshot> snapshot,
                               webhooks::WebhookTarget target, std::vector<PolicyNeed> needs,
                               FullPlan full_plan)
    : snapshot_(std::move(snapshot)),
      target_(std::move(target)),
      needs_(std::move(needs)),
      full_plan_(std::move(full_plan)) {
  CopyValues(target_.filter);
  target_.labels = target_.annotations = {};
  for (PolicyNeed& need : needs_) {
    CopyValues(need);
    needs_by_name_.emplace(NameOf(*need.policy), &need);
  }
}

void PartialPlanner::CopyValues(webhooks::HookFilter& filter) {
  for (Value* part : {&filter.namespace_selector, &filter.object_selector, &filter.conditions})
    *part = doc::DeepCopy(arena_, *part);
}

void PartialPlanner::CopyValues(PolicyNeed& need) {
  need.document = Value::EmptyMap();  // a copy of each policy would take too much memory
  CopyValues(need.filter);
  if (need.new_images == nullptr) return;
  auto new_images = std::make_shared<PolicyNeed>(*need.new_images);
  CopyValues(*new_images);
  need.new_images = std::move(new_images);
}

std::string PartialPlanner::NameOf(const policy::PolicyInfo& policy) {
  return policy.kind + " " + policy.ns + (policy.ns.empty() ? "" : "/") + policy.name;
}

PartialPlanner::Names PartialPlanner::Policies(bool mutating) const {
  Names out;
  for (const auto& [name, need] : needs_by_name_) {
    if (mutating ? need->mutates : need->validates) out.insert(name);
  }
  return out;
}

PartialPlanner::Names PartialPlanner::PoliciesOf(const Value& webhook) const {
  const std::string path = PathOfWebhook(webhook);
  const std::optional<webhooks::Endpoint> endpoint = webhooks::Endpoint::Parse(path);
  if (!endpoint || endpoint->kyverno() != nullptr) return {};
  std::optional<webhooks::Route> route = endpoint->route();
  const bool records = route && route->records();
  if (route) {
    if (const auto known = full_plan_.find(route->revision); known != full_plan_.end())
      return known->second;

    if (records) route->kind = "any";
  }
  const bool mutating = endpoint->part() == engine::Part::kMutation;
  Names out;
  for (const auto& [name, need] : needs_by_name_) {
    const policy::PolicyInfo& policy = *need->policy;
    if ((mutating ? need->mutates : need->validates) && need->records == records &&
        (route ? route->Selects(policy, endpoint->names()) : endpoint->Concerns(policy)) &&
        (policy.ns.empty() || MayServeNamespace(webhook, policy.ns)))
      out.insert(name);
  }
  return out;
}

PartialPlanner::Names PartialPlanner::ConditionsOf(const std::string& policy) const {
  Names out;
  for (auto [one, end] = needs_by_name_.equal_range(policy); one != end; ++one) {
    for (const Value& condition : OwnConditions(*one->second))
      out.emplace(condition.StringAt("expression"));
  }
  return out;
}

std::string PartialPlanner::Fingerprint(const std::string& policy) const {
  std::string out;
  base::Arena arena;
  for (auto [one, end] = needs_by_name_.equal_range(policy); one != end; ++one) {
    const PolicyNeed& need = *one->second;
    for (const Value& part :
         {webhooks::MergedRules(need.rules, types(), /*mutating=*/false, arena),
          need.filter.namespace_selector, need.filter.object_selector, need.filter.conditions,
          Value::Bool(need.filter.exact), Value::Bool(need.policy->fails_open),
          Value::Bool(need.can_deny), Value::Bool(need.reinvoke), Value::Int(need.timeout_seconds)})
      out += json::ToString(part, {.sort_keys = true});
  }
  return out;
}

Value PartialPlanner::Webhooks(bool mutating, const Names& left_out, const Names& as_stored,
                               const Value& stored, base::Arena& arena) const {
  std::map<std::string, std::vector<Value>> stored_webhooks;  // by policy
  for (const Value& webhook : doc::Items(stored, "webhooks")) {
    for (const std::string& name : as_stored.empty() ? Names() : PoliciesOf(webhook))
      stored_webhooks[name].push_back(webhook);
  }
  const auto fails_open = [](const Value& webhook) {
    return webhook.StringAt("failurePolicy") == "Ignore";
  };
  std::deque<policy::PolicyInfo> failing_open;
  std::vector<PolicyNeed> needs;
  for (PolicyNeed need : needs_) {
    const std::string name = NameOf(*need.policy);
    if (left_out.contains(name)) continue;
    if (as_stored.contains(name)) {
      if (std::ranges::all_of(stored_webhooks[name], fails_open)) {
        need.policy = &failing_open.emplace_back(*need.policy);
        failing_open.back().fails_open = true;
      }
      LimitToStored(need, stored_webhooks[name], types(), arena);
    }
    needs.push_back(std::move(need));
  }
  std::vector<webhooks::HookPlan> plans =
      webhooks::PlanHooks(needs, webhooks::PlanOptionsOf(target_), types());
  Pin(plans);
  for (const Value& configuration :
       webhooks::GenerateConfigurations(plans, target_, types(), arena)) {
    if (mutating == (configuration.StringAt("kind") == "MutatingWebhookConfiguration"))
      return doc::DeepCopy(arena, doc::FieldAt(configuration, "webhooks"));
  }
  return doc::ListBuilder().Build(arena);
}

// Sets the revision in each planned webhook's URL path. A webhook with the same policies as one of
// the full plan gets that webhook's revision.
void PartialPlanner::Pin(std::vector<webhooks::HookPlan>& plans) const {
  std::map<Names, std::string> revisions;
  // A replica updates its policies when it sees a new revision. So the revision of the partial
  // webhooks is derived from all others, and changes whenever a policy does.
  std::string all;
  for (const auto& [revision, names] : full_plan_) {
    revisions.emplace(names, revision);
    all += revision;
  }
  const std::string unknown = webhooks::ShortDigest(all, 24);
  for (webhooks::HookPlan& plan : plans) {
    Names names;
    for (const PolicyNeed* need : plan.policies) names.insert(NameOf(*need->policy));
    const auto same = revisions.find(names);
    plan.revision = same == revisions.end() ? unknown : same->second;
  }
}

}  // namespace portcullis::controllers
