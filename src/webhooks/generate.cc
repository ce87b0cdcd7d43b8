#include "webhooks/generate.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdio>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "base/join.h"
#include "doc/edit.h"
#include "doc/literals.h"
#include "engine/manifest.h"
#include "go/text.h"
#include "json/json.h"
#include "model/cel_spec.h"
#include "schema/names.h"
#include "webhooks/housekeeping.h"
#include "webhooks/merge_rules.h"
#include "webhooks/probe.h"
#include "webhooks/protected_requests.h"
#include "webhooks/recovery.h"
#include "webhooks/route.h"
#include "webhooks/shared_requests.h"

namespace portcullis::webhooks {
namespace {

using doc::Value;

constexpr std::string_view kNameLabel = "kubernetes.io/metadata.name";
// For the UPDATE of a Pod.
constexpr std::string_view kNewImagesCondition =
    "['containers', 'initContainers'].exists(k, k in object.spec && k in oldObject.spec && "
    "object.spec[k].map(c, c.image) != oldObject.spec[k].map(c, c.image))";

// A short name for a filter that does not change while the filter does not: FNV-1a.
std::string ShortHash(std::string_view text) {
  std::uint32_t hash = 0x811C9DC5U;
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 0x01000193U;
  char out[16];
  std::snprintf(out, sizeof out, "%08x", hash);
  return out;
}

// What Kyverno calls the webhook for such policies.
std::string KyvernoName(const HookPlan& plan) {
  // The name shows in denials, so those policies count that can deny.
  std::vector<const PolicyNeed*> named = plan.policies;
  std::erase_if(named, [](const PolicyNeed* need) { return !need->can_deny && !need->changes; });
  if (named.empty()) named = plan.policies;
  const auto classic = std::ranges::find_if(
      named, [](const PolicyNeed* need) { return need->policy->type->has_rules; });
  const PolicyNeed& first = classic == named.end() ? *named.front() : **classic;
  const policy::PolicyKind& kind = *first.policy->type;
  std::string out = plan.mutating ? "mutate" : "validate";
  if (kind.verb == policy::Verb::kVerifyImages) {
    out = "ivpol." + out;
  } else if (kind.family == policy::Family::kKyvernoCel) {
    out = std::string(kind.namespaced ? "n" : "") + (plan.mutating ? "m" : "v") + "pol.validate";
  }
  out += plan.fails_open ? ".kyverno.svc-ignore" : ".kyverno.svc-fail";
  const Value* spec = doc::Member(first.document, "spec");
  const bool has_own = first.filter.conditions.is_list() ||
                       (kind.family == policy::Family::kKyvernoCel &&
                        (first.filter.exact || first.timeout_seconds != 0 ||
                         (spec != nullptr && !model::CelSpec(*spec).match_conditions().empty())));
  const std::string own =
      out + "-finegrained-" + first.policy->ns + (kind.namespaced ? "-" : "") + first.policy->name;
  return has_own && named.size() == 1 && own.size() < 240 && schema::IsDns1123Subdomain(own) ? own
                                                                                             : out;
}

// A part of a planned webhook that needs a failurePolicy of its own.
struct HookPart {
  bool fails_open = false;
  int timeout_seconds = 0;
  std::map<std::string_view, std::string> conditions;  // by name
  std::vector<match::Rule> rules = {};                 // empty: those of the plan
};

bool SkipsNodes(const PolicyNeed* need) { return need->SkipsNodes(); }

// Moves the requests that must pass during an outage from the first of `parts`, which fails closed,
// to a new one that fails open.
void AddRecoveryPart(const HookPlan& plan, const WebhookTarget& target,
                     std::vector<HookPart>& parts) {
  // A kubelet gives up after ten seconds, and its request may meet three webhooks.
  constexpr int kRecoveryTimeout = 3;
  // An error in a user's match condition denies a request before the server can spare it.
  const bool has_users_conditions = std::ranges::any_of(
      std::array{plan.filter.conditions,
                 plan.TakesConfiguredConditions() ? target.filter.conditions : Value()},
      [](const Value& conditions) { return conditions.is_list() && conditions.size() != 0; });
  HousekeepingMatch housekeeping = HousekeepingAmong(plan.rules, has_users_conditions);
  std::vector<std::string> conditions;
  if (!plan.is_shared && std::ranges::any_of(plan.policies, [](const PolicyNeed* need) {
        return ReachesNodes(need->rules);
      })) {
    if (std::ranges::all_of(plan.policies, SkipsNodes)) {
      parts[0].conditions["not-by-nodes"] = "!" + std::string(kByNodeCondition);
    } else {
      conditions.emplace_back(kByNodeCondition);
    }
    conditions.push_back(NodeSetupCondition(ExcludedNamespaces(target)));
    housekeeping.rules.clear();  // these two conditions are about any resource
  }
  if (!housekeeping.condition.empty()) conditions.push_back(housekeeping.condition);
  if (conditions.empty()) return;
  const std::string recovery = base::Join(conditions, " || ");
  parts.push_back({true, std::min(plan.timeout_seconds, kRecoveryTimeout), parts[0].conditions,
                   std::move(housekeeping.rules)});
  parts.back().conditions["portcullis/recovery"] = recovery;
  parts[0].conditions["portcullis/not-recovery"] = "!(" + recovery + ")";
}

// Parts that exclude each other.
std::vector<HookPart> PartsOf(const HookPlan& plan, const WebhookTarget& target) {
  std::vector<HookPart> out = {{plan.fails_open, plan.timeout_seconds, {}}};
  if (!plan.skipped.empty())
    out[0].conditions["portcullis/not-shared"] = ConditionExcept(plan.skipped);
  if (std::ranges::all_of(plan.policies, &PolicyNeed::only_new_images))
    out[0].conditions["portcullis/new-images"] = kNewImagesCondition;
  unsigned named = 0;
  for (const PolicyNeed* need : plan.policies) named |= ProtectedUseOf(need->rules).named;
  const unsigned matched = ProtectedUseOf(plan.rules).matched;
  unsigned skipped = matched & ~named;
  // Policies can be repaired while the server is down.
  if ((matched & named & kPolicyChanges) != 0 && !plan.fails_open) {
    skipped |= kPolicyChanges;
    out.push_back({true,
                   plan.timeout_seconds,
                   {{"portcullis/policy-changes", ProtectedCondition(kPolicyChanges)}}});
  }
  if (skipped != 0)
    out[0].conditions["portcullis/not-protected"] = "!(" + ProtectedCondition(skipped) + ")";
  if (!plan.fails_open) AddRecoveryPart(plan, target, out);
  return out;
}

// Whether one of its requests may meet namespaced mutations of one of its kinds in another webhook.
bool SplitsTenant(const HookPlan& plan, std::span<const HookPlan* const> siblings) {
  std::set<std::string_view> kinds;
  for (const PolicyNeed* need : plan.policies) kinds.insert(need->policy->kind);
  const auto is_other_part = [&](const PolicyNeed* need) {
    const std::string& ns = need->policy->ns;
    return !ns.empty() && kinds.contains(need->policy->kind) && !plan.not_in.contains(ns) &&
           (plan.only_in.empty() || plan.only_in.contains(ns)) &&
           std::ranges::count(plan.policies, need) == 0;
  };
  return std::ranges::any_of(siblings, [&](const HookPlan* other) {
    return other != &plan && other->call != Route::Call::kAgain && MayMeet(plan, *other) &&
           std::ranges::any_of(other->policies, is_other_part);
  });
}

// `siblings` are all webhooks of the configuration.
std::string PathOf(const HookPlan& plan, const HookPart& own,
                   std::span<const HookPlan* const> siblings) {
  const bool fails_open = own.fails_open;
  std::set<std::string> kinds;
  for (const PolicyNeed* need : plan.policies) kinds.insert(go::ToLower(need->policy->kind));
  if (plan.mutating && plan.call != Route::Call::kAgain && SplitsTenant(plan, siblings))
    kinds.insert("named");
  const std::string all_kinds = std::string(kKindsPrefix) + base::Join(kinds, ".");
  Route route{.revision = plan.revision, .once = plan.once, .call = plan.call};
  // By the revision, a release that knows no second run would find the policies, and repeat them.
  if (plan.call == Route::Call::kAgain) route.revision = "0";
  if (plan.records()) route.kind = kRecordingKind;
  if (plan.mutating && kinds.size() == 1) route.kind = *kinds.begin();
  if (plan.mutating && kinds.size() > 1) route.kinds = all_kinds;
  // Only with a route does the server leave out some of the policies for a kubelet's request.
  const bool tells_nodes_apart =
      !own.conditions.contains("not-by-nodes") && std::ranges::any_of(plan.policies, SkipsNodes);
  bool needs_route = route.is_pinned() || route.once || route.call != Route::Call::kOnly ||
                     !route.kinds.empty() || tells_nodes_apart;
  std::set<std::string> names;
  for (const PolicyNeed* need : plan.policies) {
    const std::string& name = need->policy->name;
    const std::string& segment = *names.insert(NameSegment(name)).first;
    needs_route = needs_route || segment != name || Route::Parse(name).has_value();
  }
  bool has_all = true;  // the policies of its failurePolicy, and no others
  for (const HookPlan* other : siblings) {
    for (const PolicyNeed* need : other->policies) {
      const bool is_mine = other == &plan;
      const bool fits = need->policy->fails_open == fails_open;
      has_all = has_all && is_mine == fits;
      // Names alone would skip a mutation, or run it twice.
      if (plan.mutating && (is_mine ? !fits : names.contains(need->policy->name)))
        needs_route = true;
    }
  }
  const std::string part =
      std::string(plan.mutating ? "/mutate" : "/validate") + (fails_open ? "/ignore" : "/fail");
  if (has_all && !needs_route) return "/admit" + part;
  std::string list;
  for (const std::string& name : names) list += "/" + name;
  if (list.size() > kMaxNamesInPath && !route.kinds.empty() && !kinds.contains("named")) {
    list.clear();
    for (const PolicyNeed* need : plan.policies) {
      if (need->policy->ns.empty()) list += "/" + NameSegment(need->policy->name);
    }
  }
  if (list.size() > kMaxNamesInPath) return "/admit" + part + "/" + route.Segment();
  return "/admit" + part + (needs_route ? "/" + route.Segment() : "") + list;
}

class Generator {
 public:
  Generator(const WebhookTarget& target, const schema::TypeTable& types, base::Arena& arena)
      : target_(target), types_(types), arena_(arena) {}

  // Null: there is nothing to ask.
  Value Configuration(std::span<const HookPlan> all, bool mutating) {
    std::vector<const HookPlan*> plans;
    for (const HookPlan& plan : all) {
      if (plan.mutating == mutating) plans.push_back(&plan);
    }
    std::vector<Value> hooks;
    for (const HookPlan* plan : plans) {
      const Value rules = MergedRules(plan->rules, types_, mutating, arena_);
      if (rules.size() == 0) continue;
      for (const HookPart& part : PartsOf(*plan, target_)) {
        const Value own =
            part.rules.empty() ? rules : MergedRules(part.rules, types_, mutating, arena_);
        hooks.push_back(HookOf(*plan, part, own, PathOf(*plan, part, plans)));
      }
    }
    check_timeout_ = TimeoutUnderIgnore(all, target_.timeout_seconds);
    if (!mutating && target_.checks_policies) hooks.push_back(PolicyCheck());
    if (!mutating && target_.checks_ttl) hooks.push_back(TtlCheck());
    if (!mutating && target_.label_protection) {
      for (const bool namespaced : {false, true})
        AddLabelCheck(*target_.label_protection, namespaced, hooks);
    }
    if (!mutating && !target_.account.empty()) hooks.push_back(ProbeWebhook());
    if (hooks.empty()) return {};
    return Document(mutating, hooks);
  }

 private:
  Value Text(std::string_view text) { return doc::MakeString(arena_, text); }

  Value Document(bool mutating, const std::vector<Value>& hooks) {
    const auto with = [&](const Value& map, std::string_view key, std::string_view text) {
      return doc::WithEntry(arena_, map.is_map() ? map : Value::EmptyMap(), key,
                            Value::String(text));
    };
    const doc::MapEntry metadata[] = {
        {Value::String("name"), Text(target_.name)},
        {Value::String("labels"), with(target_.labels, "app.kubernetes.io/part-of", "portcullis")},
        // Otherwise AKS keeps editing the selectors.
        {Value::String("annotations"),
         with(target_.annotations, "admissions.enforcer/disabled", "true")}};
    const doc::MapEntry entries[] = {
        {Value::String("apiVersion"), Value::String("admissionregistration.k8s.io/v1")},
        {Value::String("kind"), Value::String(mutating ? "MutatingWebhookConfiguration"
                                                       : "ValidatingWebhookConfiguration")},
        {Value::String("metadata"), doc::MakeMap(arena_, metadata)},
        {Value::String("webhooks"), doc::MakeList(arena_, hooks)}};
    return doc::MakeMap(arena_, entries);
  }

  std::string UniqueName(const HookPlan& plan, const HookPart& part) {
    std::string name = std::string(plan.mutating    ? "mutate"
                                   : plan.records() ? "record"
                                                    : "validate") +
                       (part.fails_open ? "-ignore" : "-fail");
    if (!plan.key.empty()) name += "-" + ShortHash(plan.key);
    if (target_.kyverno_names)
      name = plan.records() ? "record." + KyvernoName(plan) : KyvernoName(plan);
    if (plan.call == Route::Call::kAgain) name = "again." + name;
    const std::string plain = name;
    for (int number = 2; !names_.insert(name).second; ++number)
      name = plain + "-" + std::to_string(number);
    return target_.kyverno_names ? name : name + "." + target_.name + ".svc";
  }

  Value Condition(std::string_view name, std::string_view expression) {
    const doc::MapEntry entries[] = {{Value::String("name"), Text(name)},
                                     {Value::String("expression"), Text(expression)}};
    return doc::MakeMap(arena_, entries);
  }

  Value HookOf(const HookPlan& plan, const HookPart& part, const Value& rules,
               const std::string& path) {
    doc::MapBuilder out;
    out.Set("name", Text(UniqueName(plan, part)));
    out.Set("clientConfig", Client(path));
    out.Set("rules", rules);
    out.Set("matchPolicy", Value::String(plan.filter.exact ? "Exact" : "Equivalent"));
    out.Set("namespaceSelector", NamespaceSelector(plan));
    const Value objects = Both(plan.filter.object_selector, target_.filter.object_selector);
    if (objects.size() != 0) out.Set("objectSelector", objects);
    doc::ListBuilder conditions;
    if (plan.filter.conditions.is_list() && plan.filter.conditions.size() != 0) {
      // An error in them must deny, so a part that fails open leaves them to the server.
      if (part.fails_open == plan.fails_open) conditions = doc::ListBuilder(plan.filter.conditions);
    } else if (target_.filter.conditions.is_list() && plan.TakesConfiguredConditions()) {
      for (const Value& one : target_.filter.conditions.as_list()) {
        conditions.Add(Condition("portcullis/configured-" + std::to_string(conditions.size()),
                                 one.StringAt("expression")));
      }
    }
    for (const auto& [name, expression] : part.conditions)
      conditions.Add(Condition(name, expression));
    if (conditions.size() != 0) out.Set("matchConditions", conditions.Build(arena_));
    out.Set("failurePolicy", Value::String(part.fails_open ? "Ignore" : "Fail"));
    out.Set("timeoutSeconds", Value::Int(part.timeout_seconds));
    if (plan.mutating)
      out.Set("reinvocationPolicy", Value::String(plan.reinvoke ? "IfNeeded" : "Never"));
    return Completed(out, plan.records() ? "NoneOnDryRun" : "None");
  }

  Value PolicyCheck() {
    std::set<std::string> resources = {"cleanuppolicies", "clustercleanuppolicies",
                                       "globalcontextentries", "policyexceptions"};
    for (const policy::PolicyKind& kind : policy::PolicyKinds()) {
      if (kind.family != policy::Family::kNative) resources.insert(engine::GuessPlural(kind.name));
    }
    return WriteCheck("validate-policy.", "/policyvalidate/detailed",
                      {"kyverno.io", "policies.kyverno.io"}, resources);
  }

  Value TtlCheck() {
    doc::MapBuilder out(WriteCheck("validate-ttl.", "/verifyttl", {"*"}, {"*"}));
    out.Set("namespaceSelector", NamespaceSelector({}));
    out.Set("objectSelector",
            *json::Parse(
                R"({"matchExpressions":[{"key":"cleanup.kyverno.io/ttl","operator":"Exists"}]})",
                arena_));
    return out.Build(arena_);
  }

  // Kyverno's configured selectors do not apply, because a user's labels could satisfy them.
  void AddLabelCheck(const LabelProtection& protection, bool namespaced,
                     std::vector<Value>& hooks) {
    const LabelWebhook plan = PlanLabelWebhook(protection, target_.account, namespaced);
    const Value rules = MergedRules(plan.rules, types_, /*mutating=*/false, arena_);
    if (rules.size() == 0) return;
    std::vector<Value> namespaces = {Requirement(kNameLabel, "NotIn", ExcludedNamespaces(target_))};
    if (namespaced) namespaces.push_back(Requirement(kNameLabel, "In", plan.namespaces));
    const Value labelled = doc::MapWithoutUnset(
        arena_, {{"key", "generate.kyverno.io/policy-name"}, {"operator", "Exists"}});
    const Value conditions[] = {Condition("portcullis/forbidden-labels", plan.condition)};
    const std::string name =
        namespaced ? "protect-generation-labels-namespaced" : "protect-generation-labels";
    doc::MapBuilder out;
    out.Set("name", Text(name + "." + target_.name + ".svc"));
    out.Set("clientConfig", Client("/" + name + "/" + plan.revision));
    out.Set("rules", rules);
    out.Set("namespaceSelector", Both({}, {}, namespaces));
    out.Set("objectSelector", Both({}, {}, {labelled}));
    out.Set("matchConditions", doc::MakeList(arena_, conditions));
    out.Set("failurePolicy", Value::String("Fail"));
    out.Set("timeoutSeconds", Value::Int(check_timeout_));
    hooks.push_back(Completed(out));
  }

  // It matches only CREATE, so the renewal of a Lease never waits for it.
  Value ProbeWebhook() {
    const match::Rule leases[] = {{{"coordination.k8s.io"},
                                   {"v1"},
                                   {{"leases", ""}},
                                   {},
                                   BitOf(match::Operation::kCreate),
                                   match::Scope::kNamespaced}};
    const Value conditions[] = {Condition(
        "portcullis/own-dry-run",
        "request.dryRun && request.userInfo.username == " + go::GoJsonString(target_.account))};
    doc::MapBuilder out;
    out.Set("name", Text(ProbeWebhookName(target_.name)));
    out.Set("clientConfig", Client(std::string(kProbePath)));
    out.Set("rules", MergedRules(leases, types_, /*mutating=*/false, arena_));
    out.Set("namespaceSelector",
            Both({}, {}, {Requirement(kNameLabel, "In", {target_.service_namespace})}));
    out.Set("objectSelector", Both({}, {}, {Requirement(kProbeLabel, "In", {target_.name})}));
    out.Set("matchConditions", doc::MakeList(arena_, conditions));
    out.Set("failurePolicy", Value::String("Ignore"));
    out.Set("timeoutSeconds", Value::Int(kProbeTimeoutSeconds));
    return Completed(out);
  }

  // It fails open, so that these objects can be written while the server is down.
  Value WriteCheck(const std::string& name, const std::string& path,
                   const std::set<std::string>& groups, const std::set<std::string>& resources) {
    doc::MapBuilder rule;
    rule.Set("apiGroups", TextList(groups));
    rule.Set("apiVersions", TextList({"*"}));
    rule.Set("resources", TextList(resources));
    rule.Set("operations", TextList({"CREATE", "UPDATE"}));
    const Value rules[] = {rule.Build(arena_)};
    doc::MapBuilder out;
    out.Set("name", Text(name + (target_.kyverno_names ? "kyverno" : target_.name) + ".svc"));
    out.Set("clientConfig", Client(path));
    out.Set("rules", doc::MakeList(arena_, rules));
    out.Set("failurePolicy", Value::String("Ignore"));
    out.Set("timeoutSeconds", Value::Int(check_timeout_));
    return Completed(out);
  }

  Value Completed(doc::MapBuilder& hook, std::string_view side_effects = "None") {
    hook.Set("sideEffects", Value::String(side_effects));
    hook.Set("admissionReviewVersions", TextList({"v1"}));
    return hook.Build(arena_);
  }

  Value TextList(const std::set<std::string>& texts) {
    doc::ListBuilder out;
    for (const std::string& text : texts) out.Add(Text(text));
    return out.Build(arena_);
  }

  Value Client(const std::string& path) {
    doc::MapBuilder out;
    if (target_.service_namespace.empty()) {
      std::string url = target_.url;
      while (url.ends_with('/')) url.pop_back();
      out.Set("url", Text(url + path));
    } else {
      const doc::MapEntry service[] = {
          {Value::String("namespace"), Text(target_.service_namespace)},
          {Value::String("name"), Text(target_.service_name)},
          {Value::String("path"), Text(path)},
          {Value::String("port"), Value::Int(target_.port)}};
      out.Set("service", doc::MakeMap(arena_, service));
    }
    if (!target_.ca_bundle.empty()) out.Set("caBundle", Text(target_.ca_bundle));
    return out.Build(arena_);
  }

  Value Requirement(std::string_view key, std::string_view relation,
                    const std::set<std::string>& values) {
    const doc::MapEntry entries[] = {{Value::String("key"), Value::String(key)},
                                     {Value::String("operator"), Value::String(relation)},
                                     {Value::String("values"), TextList(values)}};
    return doc::MakeMap(arena_, entries);
  }

  // A selector for what `a` and `b` select and what meets `more`. Null selects everything.
  Value Both(const Value& a, const Value& b, const std::vector<Value>& more = {}) {
    doc::ListBuilder all;
    for (const auto list :
         {doc::Items(a, "matchExpressions"), std::span(more), doc::Items(b, "matchExpressions")}) {
      for (const Value& requirement : list) all.Add(requirement);
    }
    if (const Value* labels = doc::Member(b, "matchLabels")) {
      for (const auto& [key, value] : labels->as_map())
        all.Add(
            Requirement(key.as_string(), "In", {std::string(labels->StringAt(key.as_string()))}));
    }
    const Value base = a.is_map() ? a : Value::EmptyMap();
    return all.size() == 0 ? base
                           : doc::WithEntry(arena_, base, "matchExpressions", all.Build(arena_));
  }

  // The selector of the policies, and not the excluded namespaces.
  Value NamespaceSelector(const HookPlan& plan) {
    std::set<std::string> names = ExcludedNamespaces(target_);
    names.insert(plan.not_in.begin(), plan.not_in.end());
    std::vector<Value> more = {Requirement(kNameLabel, "NotIn", names)};
    if (!plan.only_in.empty()) more.push_back(Requirement(kNameLabel, "In", plan.only_in));
    return Both(plan.filter.namespace_selector, target_.filter.namespace_selector, more);
  }

  const WebhookTarget& target_;
  const schema::TypeTable& types_;
  base::Arena& arena_;
  std::set<std::string> names_;
  int check_timeout_ = 0;
};

}  // namespace

std::set<std::string> ExcludedNamespaces(const WebhookTarget& target) {
  std::set<std::string> names(target.excluded_namespaces.begin(), target.excluded_namespaces.end());
  if (!target.service_namespace.empty()) names.insert(target.service_namespace);
  names.insert({"kube-node-lease", "kube-system"});
  return names;
}

PlanOptions PlanOptionsOf(const WebhookTarget& target) {
  return {target.timeout_seconds, target.kyverno_names,
          target.filter.conditions.is_list() && target.filter.conditions.size() != 0};
}

bool ReadService(std::string_view text, WebhookTarget& target) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos) return false;
  target.service_namespace = text.substr(0, slash);
  std::string_view name = text.substr(slash + 1);
  if (const std::size_t colon = name.find(':'); colon != std::string_view::npos) {
    const std::string_view port = name.substr(colon + 1);
    const auto read = std::from_chars(port.data(), port.data() + port.size(), target.port);
    if (read.ec != std::errc() || read.ptr != port.data() + port.size()) return false;
    name = name.substr(0, colon);
  }
  target.service_name = name;
  constexpr std::int64_t kMaxPort = 65535;
  return schema::IsDns1123Label(target.service_namespace) && schema::IsDns1035Label(name) &&
         target.port >= 1 && target.port <= kMaxPort;
}

Value WithoutPolicyConditions(const Value& configuration, base::Arena& arena,
                              const std::set<std::string>* expressions) {
  doc::ListBuilder hooks;
  for (const Value& hook : doc::Items(configuration, "webhooks")) {
    doc::ListBuilder kept;
    for (const Value& condition : doc::Items(hook, "matchConditions")) {
      const bool is_named = expressions == nullptr ||
                            expressions->contains(std::string(condition.StringAt("expression")));
      if (IsOurCondition(condition) || !is_named) kept.Add(condition);
    }
    hooks.Add(kept.size() == 0 ? doc::WithoutEntry(arena, hook, "matchConditions")
                               : doc::WithEntry(arena, hook, "matchConditions", kept.Build(arena)));
  }
  return doc::WithEntry(arena, configuration, "webhooks", hooks.Build(arena));
}

std::vector<Value> GenerateConfigurations(std::span<const HookPlan> hooks,
                                          const WebhookTarget& target,
                                          const schema::TypeTable& types, base::Arena& arena) {
  Generator generator(target, types, arena);
  std::vector<Value> out;
  for (const bool mutating : {true, false}) {
    const Value configuration = generator.Configuration(hooks, mutating);
    if (!configuration.is_null()) out.push_back(configuration);
  }
  return out;
}

}  // namespace portcullis::webhooks
