#include "webhooks/grouping.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>

#include "json/json.h"
#include "webhooks/hook.h"
#include "webhooks/housekeeping.h"
#include "webhooks/merge_rules.h"
#include "webhooks/recovery.h"
#include "webhooks/shared_requests.h"

namespace portcullis::webhooks {
namespace {

using doc::Value;

// These bounds keep a webhook configuration below etcd's size limit for one object. A filter may be
// stored twice: in a webhook, and in the fail-open copy that takes its housekeeping requests (those
// that end Pods or keep nodes in service). So may the condition that separates the two.
constexpr std::size_t kMaxFilters = 128;
constexpr std::size_t kMaxFilterBytes = 4096;
// This total includes the conditions that separate housekeeping requests.
constexpr std::size_t kMaxAllFilterBytes = std::size_t{320} << 10;
constexpr std::size_t kMaxTenantHooks = 24;  // for each policy kind
constexpr std::size_t kMaxTenantRules = 32;
// The most webhook calls for the mutating policies of one kind in one namespace.
constexpr std::size_t kMaxTenantCalls = 4;
constexpr std::size_t kMaxSkippedRules = 2000;
constexpr std::size_t kMaxOwnConditions = 48;  // a webhook may have 64 conditions in all

// Serializes a filter, so that equal filters give equal texts. An empty filter gives an empty
// string.
std::string FilterText(const HookFilter& filter) {
  std::string out;
  for (const Value& part : {filter.namespace_selector, filter.object_selector, filter.conditions}) {
    out += part.is_null() || part.size() == 0 ? "-" : json::ToString(part, {.sort_keys = true});
  }
  if (filter.exact) out += "exact";
  return out == "---" ? std::string() : out;
}

template <typename T>
void AppendAll(std::vector<T>& to, const std::vector<T>& more) {
  to.insert(to.end(), more.begin(), more.end());
}

// Merges the webhook `other` into `into`. The result fails open only if both do.
void Absorb(HookPlan& into, const HookPlan& other) {
  AppendAll(into.policies, other.policies);
  into.rules.Add(other.rules);
  AppendAll(into.skipped, other.skipped);
  if (other.only_in.empty()) into.only_in.clear();
  if (!into.only_in.empty()) into.only_in.insert(other.only_in.begin(), other.only_in.end());
  into.fails_open = into.fails_open && other.fails_open;
}

using HookGroups = std::map<std::pair<bool, std::string>, HookPlan>;

void AddToGroup(HookGroups& groups, const HookGroups::key_type& key, const HookPlan& hook) {
  if (const auto [group, is_new] = groups.try_emplace(key, hook); !is_new)
    Absorb(group->second, hook);
}

// Returns true if the webhook is limited to certain namespaces, as those of namespaced policies
// are.
bool IsOfTenants(const HookPlan& hook) { return !hook.only_in.empty(); }

// Returns true if both webhooks are for namespaced policies of the same kind in the same namespace.
bool IsOfSameTenant(const HookPlan& a, const HookPlan& b) {
  return IsOfTenants(a) && a.only_in == b.only_in &&
         a.policies.front()->policy->kind == b.policies.front()->policy->kind;
}

// Returns the length that the names of the cluster-wide policies take in the webhook's path. A
// cluster-wide mutation runs only if the path names it.
std::size_t SizeOfNames(const HookPlan& hook) {
  std::size_t out = 0;
  for (const PolicyNeed* need : hook.policies) {
    if (need->policy->ns.empty()) out += need->policy->name.size() + 1;
  }
  return out;
}

// Returns true if the webhook can answer for other policies too. It must be called for every
// request of its rules. If it fails closed, it must let none of those requests pass during an
// outage.
bool CanHost(const HookPlan& hook) {
  const PolicyNeed& need = *hook.policies.front();
  return !IsOfTenants(hook) && !need.alone && !need.records && !need.only_new_images &&
         FilterText(hook.filter).empty() && (hook.fails_open || !ReachesNodes(need.rules));
}

std::string VersionsKey(const std::string& versions) {
  return versions.empty() ? versions : " versions " + versions;
}

}  // namespace

bool HookPlan::TakesConfiguredConditions() const {
  return std::ranges::any_of(policies, &PolicyNeed::takes_configured_conditions);
}

bool MayMeet(const HookPlan& a, const HookPlan& b) {
  const auto is_in_both = [&](const std::string& ns) {
    return !a.not_in.contains(ns) && !b.not_in.contains(ns) &&
           (a.only_in.empty() || a.only_in.contains(ns)) &&
           (b.only_in.empty() || b.only_in.contains(ns));
  };
  const std::set<std::string>& namespaces = a.only_in.empty() ? b.only_in : a.only_in;
  return !(a.phase == b.phase && (a.is_shared || b.is_shared)) &&
         (namespaces.empty() || std::ranges::any_of(namespaces, is_in_both)) &&
         MayOverlap(a.rules, b.rules);
}

HookPlan Grouping::HookOf(const PolicyNeed& need, bool mutating) {
  HookPlan hook;
  hook.mutating = mutating;
  hook.fails_open = need.policy->fails_open || !(need.can_deny || (mutating && need.changes));
  hook.policies = {&need};
  hook.rules = (mutating ? mutating_rules_ : validating_rules_).Get(need.rules, [&] {
    return SingleRules(need.rules, types_, mutating);
  });
  if (options_.split_by_kind && !mutating)
    hook.key = need.policy->kind + (need.can_deny ? "" : " audit");
  if (need.records) hook.key += " records";
  if (need.only_new_images) hook.key += " new images";
  if (EscapesConditions(hook)) hook.key += " without configured conditions";
  if (!need.policy->ns.empty()) {
    hook.only_in = {need.policy->ns};
    return hook;
  }
  hook.filter = Usable(need.filter, hook.rules);
  hook.key += FilterText(hook.filter);
  if (need.timeout_seconds != 0 && need.timeout_seconds != options_.timeout_seconds)
    hook.key += " " + std::to_string(need.timeout_seconds) + "s";
  if (need.alone) hook.key += " only " + need.policy->kind + " " + need.policy->name;
  // Keep this webhook separate. It lets the requests that new nodes need pass during an outage,
  // which other policies' webhooks must not do.
  if (!hook.fails_open && ReachesNodes(need.rules)) hook.key += " nodes";
  hook.key += VersionsKey(NamedVersions(hook.rules, types_));
  return hook;
}

std::vector<HookPlan> Grouping::MutatingHooksOf(std::span<const PolicyNeed> needs) {
  std::vector<const PolicyNeed*> ordered;
  for (const PolicyNeed& need : needs) {
    if (need.mutates) ordered.push_back(&need);
  }
  std::ranges::stable_sort(ordered, {}, [](const PolicyNeed* need) {
    return std::tuple(engine::StageOf(*need->policy), std::string_view(need->policy->ns));
  });
  MatchCache<std::string> known_versions;
  const auto versions = [&](const HookPlan& hook) {
    return known_versions.Get(
        hook.rules, [&] { return NamedVersions(hook.rules, types_, /*only_unconvertible=*/true); });
  };
  std::vector<HookPlan> out;
  std::size_t calls = 0;  // the webhooks so far for the current kind and namespace
  for (const PolicyNeed* need : ordered) {
    HookPlan hook = HookOf(*need, /*mutating=*/true);
    if (out.empty() || !IsOfSameTenant(out.back(), hook)) calls = 0;
    if (calls == kMaxTenantCalls ||
        (calls != 0 && (!MayMeet(out.back(), hook) || versions(out.back()) == versions(hook)))) {
      Absorb(out.back(), hook);
    } else {
      out.push_back(std::move(hook));
      ++calls;
    }
  }
  return out;
}

// Returns as much of the filter as a webhook can have. It drops parts until the filter is valid and
// within the size limits.
HookFilter Grouping::Usable(HookFilter filter, std::span<const match::Rule> rules) {
  for (Value* part : {&filter.conditions, &filter.object_selector, &filter.namespace_selector}) {
    std::string text = FilterText(filter);
    if (text.empty() || filters_.contains(text)) break;
    const std::size_t bytes =
        text.size() + HousekeepingAmong(rules, /*for_any_resource=*/true).condition.size();
    if (filters_.size() < kMaxFilters && text.size() <= kMaxFilterBytes &&
        filter_bytes_ + bytes <= kMaxAllFilterBytes && IsValidFilter(filter)) {
      filter_bytes_ += bytes;
      filters_.insert(std::move(text));
      break;
    }
    *part = Value();
  }
  return filter;
}

bool Grouping::EscapesConditions(const HookPlan& hook) const {
  return options_.has_conditions && !hook.TakesConfiguredConditions();
}

// Returns true if the shared webhook `host` can also evaluate the policies of `hook`.
bool Grouping::IsGuest(const HookPlan& hook, const HookPlan& host) const {
  const PolicyNeed& need = *hook.policies.front();
  if (need.alone || need.records || (host.fails_open && !hook.fails_open) ||
      EscapesConditions(hook))
    return false;
  if (hook.mutating) return true;
  if (IsOfTenants(hook) ||
      (need.timeout_seconds != 0 && need.timeout_seconds != options_.timeout_seconds))
    return false;
  return !options_.split_by_kind || !need.can_deny || (!hook.fails_open && CanHost(hook));
}

// Adds a shared webhook to `out` if that saves a call, and removes its requests from the rules of
// `hooks`.
void Grouping::Share(std::vector<HookPlan>& hooks, bool fails_open,
                     std::vector<HookPlan>& out) const {
  if (hooks.empty()) return;
  HookPlan shared;
  shared.mutating = hooks.front().mutating;
  shared.fails_open = fails_open;
  shared.is_shared = true;
  for (const HookPlan& hook : hooks) {
    if (hook.fails_open == fails_open && CanHost(hook) && IsGuest(hook, shared))
      shared.rules.Add(hook.rules);
  }
  shared.rules = ShareableRules(shared.rules, types_);
  if (shared.rules.empty()) return;
  for (const HookPlan& hook : hooks) {
    // A mutation that cannot join the shared webhook could not run between that webhook's
    // mutations, so its requests are not shared.
    if (!hook.mutating || IsGuest(hook, shared)) continue;
    std::erase_if(shared.rules.Edit(),
                  [&](const match::Rule& rule) { return MayOverlap({&rule, 1}, hook.rules); });
  }
  std::vector<HookPlan> rest;
  std::set<std::tuple<bool, bool, std::string>> replaced;
  std::size_t skipped = 0;
  for (HookPlan hook : hooks) {
    if (IsGuest(hook, shared) && MayOverlap(hook.rules, shared.rules)) {
      replaced.emplace(hook.fails_open, IsOfTenants(hook), hook.key);
      AppendAll(shared.policies, hook.policies);
      const std::vector<match::Rule> more = RemoveShared(hook.rules.Edit(), shared.rules);
      AppendAll(hook.skipped, more);
      skipped += more.size();
      if (hook.rules.empty()) continue;
    }
    rest.push_back(std::move(hook));
  }
  if (replaced.size() < 2 || skipped > kMaxSkippedRules ||
      (shared.mutating && SizeOfNames(shared) > kMaxNamesInPath))
    return;
  hooks = std::move(rest);
  out.push_back(std::move(shared));
}

std::vector<HookPlan> Grouping::Validating(std::vector<HookPlan> hooks) const {
  std::map<std::string_view, std::vector<HookPlan>> kinds;
  HookGroups tenants;
  MatchCache<std::string> known_versions;
  for (HookPlan& hook : hooks) {
    const policy::PolicyInfo& policy = *hook.policies.front()->policy;
    if (IsOfTenants(hook)) {
      const std::string& versions =
          known_versions.Get(hook.rules, [&] { return NamedVersions(hook.rules, types_); });
      const std::string place = policy.ns + "/" + hook.key + VersionsKey(versions);
      AddToGroup(tenants, {hook.fails_open, place}, hook);
    } else {
      kinds[options_.split_by_kind ? std::string_view(policy.kind) : ""].push_back(std::move(hook));
    }
  }
  std::vector<HookPlan> out;
  for (auto& [kind, rest] : kinds) {
    std::vector<HookPlan> shared;
    for (const bool fails_open : {false, true}) Share(rest, fails_open, shared);
    HookGroups groups;
    for (const HookPlan& hook : rest) AddToGroup(groups, {hook.fails_open, hook.key}, hook);
    for (HookPlan& hook : shared) {
      // Merge the default webhook into the shared one, unless a request would then be evaluated
      // twice by one of the shared webhook's policies.
      hook.key = kind;
      const auto plain = groups.find({hook.fails_open, hook.key});
      const auto would_see = [&](const PolicyNeed* need) {
        return std::ranges::count(plain->second.policies, need) == 0 &&
               MayOverlap(need->rules, plain->second.rules);
      };
      if (plain != groups.end() && plain->second.skipped.empty() &&
          std::ranges::none_of(hook.policies, would_see)) {
        std::erase_if(hook.policies, [&](const PolicyNeed* need) {
          return std::ranges::count(plain->second.policies, need) != 0;
        });
        Absorb(hook, groups.extract(plain).mapped());
      }
      out.push_back(std::move(hook));
    }
    for (auto& [key, hook] : groups) out.push_back(std::move(hook));
  }
  std::vector<HookPlan> of_tenants;
  // Webhooks that fail closed sort first, so that they can also evaluate the `Ignore` policies of
  // their namespace.
  std::map<std::string, std::size_t> failing;
  for (auto& [key, hook] : tenants) {
    if (!hook.fails_open) failing[key.second] = of_tenants.size();
    if (const auto host = failing.find(key.second);
        hook.fails_open && !hook.records() && !options_.split_by_kind && host != failing.end()) {
      HookPlan& into = of_tenants[host->second];
      std::vector<match::Rule> rest = hook.rules.ToVector();
      RemoveShared(rest, ShareableRules(into.rules, types_));
      if (rest.empty()) {
        AppendAll(into.policies, hook.policies);
        continue;
      }
    }
    of_tenants.push_back(std::move(hook));
  }
  AddTenants(std::move(of_tenants), out);
  return out;
}

std::vector<HookPlan> Grouping::Mutating(std::vector<HookPlan> hooks) const {
  std::vector<HookPlan> out;
  Share(hooks, /*fails_open=*/false, out);
  for (auto hook = hooks.begin(); hook != hooks.end();) {
    if (!IsOfTenants(*hook)) {
      AddInOrder(std::move(*hook++), out);
      continue;
    }
    // Sort this kind's webhooks into rounds: the first webhook of each namespace, then the second,
    // and so on.
    std::vector<HookPlan> rounds[kMaxTenantCalls];
    const std::string& kind = hook->policies.front()->policy->kind;
    for (; hook != hooks.end() && hook->policies.front()->policy->kind == kind; ++hook) {
      const auto is_free = [&](const std::vector<HookPlan>& round) {
        return round.empty() || !IsOfSameTenant(round.back(), *hook);
      };
      std::ranges::find_if(rounds, is_free)->push_back(std::move(*hook));
    }
    for (std::vector<HookPlan>& round : rounds) AddTenants(std::move(round), out);
  }
  return out;
}

// Merges `hook` into the last compatible webhook of `out`. If a later webhook may see the same
// requests, that would change the order, so `hook` is appended instead.
void Grouping::AddInOrder(HookPlan hook, std::vector<HookPlan>& out) const {
  // A webhook with `failurePolicy: Ignore` blocks nothing, so its filter may be dropped to merge
  // it.
  const auto can_widen = [&](const HookPlan& one) {
    return one.fails_open && !one.policies.front()->alone && !EscapesConditions(one);
  };
  for (auto other = out.rbegin(); other != out.rend(); ++other) {
    const bool meets = MayMeet(*other, hook);
    const bool has_room = !other->is_shared && !IsOfTenants(*other) &&
                          other->fails_open == hook.fails_open &&
                          SizeOfNames(*other) + SizeOfNames(hook) <= kMaxNamesInPath;
    if (has_room && other->key == hook.key) return Absorb(*other, hook);
    if (!meets) continue;
    if (!has_room || !can_widen(hook) || !can_widen(*other) ||
        NamedVersions(hook.rules, types_, /*only_unconvertible=*/true) !=
            NamedVersions(other->rules, types_, /*only_unconvertible=*/true))
      break;
    if (FilterText(other->filter) != FilterText(hook.filter)) other->filter = {};
    other->key = FilterText(other->filter) + " joined";
    return Absorb(*other, hook);
  }
  out.push_back(std::move(hook));
}

// Adds the webhooks of namespaced policies to `out`. Namespaces that need the same webhook share
// it. Beyond a limit, the remaining namespaces share a wider webhook, in which the engine converts
// between API versions if it can. It never converts a request that is recorded for the controllers.
void Grouping::AddTenants(std::vector<HookPlan> hooks, std::vector<HookPlan>& out) const {
  struct TenantRules {
    RuleList bounded;
    std::string text;  // `bounded` as the JSON of a webhook's rules
    std::string versions;
    std::string unconvertible_versions;
  };
  MatchCache<TenantRules> known;
  HookGroups shared;
  for (HookPlan& hook : hooks) {
    const auto& [bounded, text, all_versions, unconvertible_versions] = known.Get(hook.rules, [&] {
      base::Arena arena;
      const RuleList rules = BoundedRules(hook.rules.ToVector(), kMaxTenantRules);
      return TenantRules{rules, json::ToString(MergedRules(rules, types_, hook.mutating, arena)),
                         NamedVersions(hook.rules, types_),
                         NamedVersions(hook.rules, types_, /*only_unconvertible=*/true)};
    });
    const std::string& versions = hook.records() ? all_versions : unconvertible_versions;
    hook.rules = bounded;
    hook.key += " tenants";
    int timeout = 0;
    for (const PolicyNeed* need : hook.policies)
      timeout = std::max(timeout, need->TimeoutOr(options_.timeout_seconds));
    const std::string exact = hook.key + " " + std::to_string(timeout) + text;
    const auto has_room = [&](const std::string& key, std::size_t most) {
      return shared.size() < most || shared.contains({hook.fails_open, key});
    };
    if (has_room(exact, kMaxTenantHooks)) {
      hook.key = exact;
    } else if (has_room(hook.key + VersionsKey(versions), 2 * kMaxTenantHooks)) {
      hook.key += VersionsKey(versions);
    }
    AddToGroup(shared, {hook.fails_open, hook.key}, hook);
  }
  for (auto& [key, hook] : shared) {
    hook.rules = BoundedRules(std::move(hook.rules.Edit()), 4 * kMaxTenantRules);
    out.push_back(std::move(hook));
  }
}

std::vector<HookPlan> Grouping::Exclusive(std::vector<HookPlan> hooks) const {
  std::vector<HookPlan> out;
  if (hooks.empty()) return out;
  HookPlan rest = hooks.front();
  for (const HookPlan& hook : std::span(hooks).subspan(1)) Absorb(rest, hook);
  rest.filter = {};
  rest.key.clear();
  HookPlan shared = rest;
  shared.rules = {};
  for (const HookPlan& hook : hooks) {
    if (!hook.fails_open && CanHost(hook)) shared.rules.Add(hook.rules);
  }
  shared.rules = ShareableRules(shared.rules, types_);
  shared.fails_open = false;
  shared.is_shared = true;
  rest.skipped = RemoveShared(rest.rules.Edit(), shared.rules);
  rest.rules = BoundedRules(std::move(rest.rules.Edit()), kMaxSkippedRules);
  if (!rest.rules.empty() && MayOverlap(rest.rules, shared.rules))
    rest.skipped = shared.rules.ToVector();
  rest.fails_open = true;
  for (HookPlan* hook : {&shared, &rest}) {
    if (!hook->rules.empty()) out.push_back(std::move(*hook));
  }
  return out;
}

bool IsOurCondition(const Value& condition) {
  const std::string_view name = condition.StringAt("name");
  return name == "not-by-nodes" || name.starts_with("portcullis/");
}

bool IsValidFilter(const HookFilter& filter) {
  if (filter.conditions.is_list()) {
    if (filter.conditions.size() > kMaxOwnConditions ||
        std::ranges::any_of(filter.conditions.as_list(), IsOurCondition))
      return false;
  }
  std::string text =
      R"({"apiVersion":"admissionregistration.k8s.io/v1",)"
      R"("kind":"ValidatingWebhookConfiguration","metadata":{"name":"a"},"webhooks":[{)"
      R"("name":"a.b.c","sideEffects":"None","admissionReviewVersions":["v1"],)"
      R"("clientConfig":{"url":"https://localhost"})";
  for (const auto& [name, value] : {std::pair{"namespaceSelector", filter.namespace_selector},
                                    std::pair{"objectSelector", filter.object_selector},
                                    std::pair{"matchConditions", filter.conditions}}) {
    if (!value.is_null())
      text.append(",\"").append(name).append("\":").append(json::ToString(value));
  }
  base::Arena arena;
  const base::Result<Value> parsed = json::Parse(text + "}]}", arena);
  if (!parsed.ok()) return false;
  policy::SourceDocument source;
  source.value = *parsed;
  policy::LoadReport report;
  LoadConfiguration(source, policy::LoadMode::kStrict, arena, report);
  return report.errors.empty();
}

}  // namespace portcullis::webhooks
