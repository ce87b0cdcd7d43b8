#include "webhooks/plan.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <tuple>
#include <utility>

#include "doc/edit.h"
#include "doc/path.h"
#include "json/json.h"
#include "webhooks/hook.h"
#include "webhooks/merge_rules.h"
#include "webhooks/route.h"

namespace portcullis::webhooks {
namespace {

using doc::Value;

// With these bounds a configuration stays below etcd's limit for one object.
constexpr std::size_t kMaxFilters = 128;
constexpr std::size_t kMaxFilterBytes = 4096;
constexpr std::size_t kMaxTenantHooks = 24;  // for each kind
constexpr std::size_t kMaxTenantRules = 32;
constexpr std::size_t kMaxOwnConditions = 48;  // of the 64 that a webhook may have
constexpr std::size_t kMaxNamespacesInCondition = 200;

// Equal for equal filters; empty for none.
std::string FilterText(const HookFilter& filter) {
  std::string out;
  for (const Value& part : {filter.namespace_selector, filter.object_selector, filter.conditions}) {
    out += part.is_null() || part.size() == 0 ? "-" : json::ToString(part, {.sort_keys = true});
  }
  if (filter.exact) out += "exact";
  return out == "---" ? std::string() : out;
}

// Such a webhook may be told to skip requests of nodes, which must not exempt them from others.
bool ReachesNodes(const PolicyNeed& need) {
  const match::Rule nodes{{}, {}, {{"nodes", "*"}, {"certificatesigningrequests", ""}}, {}, 0xFF};
  return MayOverlap(need.rules, {&nodes, 1});
}

void Absorb(HookPlan& into, const HookPlan& other) {
  into.policies.insert(into.policies.end(), other.policies.begin(), other.policies.end());
  into.rules.insert(into.rules.end(), other.rules.begin(), other.rules.end());
  into.tenants.insert(other.tenants.begin(), other.tenants.end());
  into.fails_open = into.fails_open && other.fails_open;
  into.reinvoke = into.reinvoke && other.reinvoke;
  into.timeout_seconds = std::max(into.timeout_seconds, other.timeout_seconds);
}

using HookGroups = std::map<std::pair<bool, std::string>, HookPlan>;

void AddToGroup(HookGroups& groups, const HookGroups::key_type& key, const HookPlan& hook) {
  if (const auto [group, is_new] = groups.try_emplace(key, hook); !is_new)
    Absorb(group->second, hook);
}

class Planner {
 public:
  Planner(const PlanOptions& options, const schema::TypeTable& types, bool mutating)
      : options_(options), types_(types), mutating_(mutating) {}

  std::vector<HookPlan> Plan(std::span<const PolicyNeed> needs) {
    for (const PolicyNeed& need : needs) {
      if (mutating_ ? !need.mutates : !need.validates) continue;
      if (mutating_ && need.policy->kind != std::exchange(last_kind_, need.policy->kind))
        FlushTenants();
      HookPlan hook = HookOf(need);
      if (!need.policy->ns.empty()) {
        // One call keeps the order of a namespace's mutations.
        AddToGroup(tenants_, {!mutating_ && hook.fails_open, need.policy->ns + "/" + hook.key},
                   hook);
      } else if (mutating_) {
        AddInOrder(std::move(hook));
      } else {
        AddToGroup(groups_, {hook.fails_open, hook.key}, hook);
      }
    }
    for (auto& [key, hook] : groups_) out_.push_back(std::move(hook));
    FlushTenants();
    return std::move(out_);
  }

 private:
  HookPlan HookOf(const PolicyNeed& need) {
    HookPlan hook;
    hook.mutating = mutating_;
    hook.fails_open = need.policy->fails_open || (!mutating_ && !need.can_deny);
    hook.policies = {&need};
    hook.rules = need.rules;
    hook.reinvoke = mutating_ && need.reinvoke;
    hook.timeout_seconds =
        need.timeout_seconds != 0 ? need.timeout_seconds : options_.timeout_seconds;
    if (options_.split_by_kind) hook.key = need.policy->kind;
    // However long they take, they must not make an enforcing webhook time out.
    if (!mutating_ && !need.can_deny) hook.key += " audit";
    if (need.records) hook.key += " records";
    if (!need.policy->ns.empty()) {
      hook.tenants = {need.policy->ns};
      return hook;
    }
    hook.filter = Usable(need.filter);
    hook.key += FilterText(hook.filter);
    if (hook.timeout_seconds != options_.timeout_seconds)
      hook.key += " " + std::to_string(hook.timeout_seconds) + "s";
    if (need.alone) hook.key += " only " + need.policy->kind + " " + need.policy->name;
    if (!hook.fails_open && ReachesNodes(need)) hook.key += " nodes";
    return hook;
  }

  // As much of the filter as a webhook can have.
  HookFilter Usable(HookFilter filter) {
    for (Value* part : {&filter.conditions, &filter.object_selector, &filter.namespace_selector}) {
      std::string text = FilterText(filter);
      if (text.empty() || filters_.contains(text)) break;
      if (filters_.size() < kMaxFilters && text.size() <= kMaxFilterBytes &&
          IsValidFilter(filter)) {
        filters_.insert(std::move(text));
        break;
      }
      *part = Value();
    }
    return filter;
  }

  void AddInOrder(HookPlan hook) {
    const auto traits = [](const HookPlan& one) {
      return std::tie(one.fails_open, one.key, one.reinvoke, one.policies.front()->policy->kind);
    };
    const std::size_t size = NameSegment(hook.policies.front()->policy->name).size() + 1;
    names_size_ += size;
    if (!out_.empty() && traits(out_.back()) == traits(hook) && names_size_ <= kMaxNamesInPath)
      return Absorb(out_.back(), hook);
    names_size_ = size;
    out_.push_back(std::move(hook));
  }

  // Namespaces that need the same webhook share it.
  void FlushTenants() {
    HookGroups shared;
    for (auto& [place, hook] : std::exchange(tenants_, {})) {
      base::Arena arena;
      hook.rules = BoundedRules(std::move(hook.rules), kMaxTenantRules);
      hook.key += hook.reinvoke ? " tenants, reinvoked " : " tenants ";
      const std::string exact = hook.key + std::to_string(hook.timeout_seconds) +
                                json::ToString(MergedRules(hook.rules, types_, mutating_, arena));
      if (shared.size() < kMaxTenantHooks || shared.contains({hook.fails_open, exact}))
        hook.key = exact;
      AddToGroup(shared, {hook.fails_open, hook.key}, hook);
    }
    for (auto& [key, hook] : shared) {
      hook.rules = BoundedRules(std::move(hook.rules), 4 * kMaxTenantRules);
      out_.push_back(std::move(hook));
    }
  }

  const PlanOptions& options_;
  const schema::TypeTable& types_;
  const bool mutating_;
  std::string_view last_kind_;
  std::size_t names_size_ = 0;  // of the last webhook
  std::set<std::string> filters_;
  HookGroups groups_;
  HookGroups tenants_;
  std::vector<HookPlan> out_;
};

// The API server cannot tell our changes from those of other webhooks. So wherever one of our own
// webhooks follows that of a classic policy, only the rules that can be repeated run again.
void LimitReinvocation(HookPlan& hook, std::span<const HookPlan> later) {
  bool everywhere = false;
  for (const HookPlan& other : later) {
    if (!MayOverlap(hook.rules, other.rules)) continue;
    everywhere = everywhere || other.tenants.empty();
    for (const std::string& ns : other.tenants) {
      if (hook.tenants.empty() || hook.tenants.contains(ns)) hook.again_in.insert(ns);
    }
  }
  if (!everywhere && hook.again_in.size() <= kMaxNamespacesInCondition) return;
  hook.again_in.clear();
  hook.again = hook.is_classic();
  hook.reinvoke = hook.once = !hook.again;
}

// Independent of the API version in which a replica has read the document.
std::string DigestOf(const Value& document) {
  std::string text(document.StringAt("kind"));
  for (const std::string_view field : {"namespace", "name", "uid", "generation", "annotations"}) {
    const Value* value = doc::LookupKeys(document, {"metadata", field});
    json::Write(value == nullptr ? Value() : *value, &text, {.sort_keys = true});
  }
  if (const Value* spec = doc::Member(document, "spec"))
    json::Write(*spec, &text, {.sort_keys = true});
  return ShortDigest(text, 32);
}

}  // namespace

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

std::vector<HookPlan> PlanHooks(std::span<const PolicyNeed> needs, const PlanOptions& options,
                                const schema::TypeTable& types) {
  std::vector<HookPlan> out = Planner(options, types, /*mutating=*/true).Plan(needs);
  for (std::size_t i = 0; i < out.size(); ++i) {
    if (out[i].reinvoke) LimitReinvocation(out[i], std::span(out).subspan(i + 1));
  }
  for (HookPlan& hook : Planner(options, types, /*mutating=*/false).Plan(needs))
    out.push_back(std::move(hook));
  return out;
}

void PinHooks(std::vector<HookPlan>& hooks, std::span<const Value> attached) {
  std::set<std::string> digests;
  for (const Value& document : attached) digests.insert(DigestOf(document));
  std::string common;
  for (const std::string& digest : digests) common += digest;
  common = ShortDigest(common, 32);
  for (HookPlan& hook : hooks) {
    std::string text = common + (hook.mutating ? "m" : hook.records() ? "r" : "v");
    for (const PolicyNeed* need : hook.policies) text += DigestOf(need->document);
    hook.revision = ShortDigest(text, 24);
  }
}

}  // namespace portcullis::webhooks
