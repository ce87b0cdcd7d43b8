// Assigns the loaded policies to webhooks, builds the webhook configurations, and selects the
// policies that each webhook call evaluates. A "need" (PolicyNeed) holds the rules, selectors and
// settings that one policy requires of its webhook.

#include "server/routing.h"

#include <algorithm>

#include "controllers/native/translate.h"
#include "json/json.h"
#include "server/ignored_failures.h"
#include "webhooks/known_needs.h"
#include "webhooks/reach.h"

namespace portcullis::server {
namespace {

// KnownReach says why no request can reach a policy, and KnownRevision is a document's hash for the
// revisions of webhooks. Both are cached with the document from one load to the next.
struct KnownReach {
  std::string problem;
};
struct KnownRevision {
  std::string digest;
};

}  // namespace

Routing::Routing(world::Builder& builder, const std::shared_ptr<const engine::Snapshot>& snapshot,
                 const std::optional<webhooks::WebhookTarget>& target, input::Diagnostics& notes,
                 std::vector<webhooks::PolicyNeed> recordings,
                 const webhooks::RequestFilter& filter, std::uint64_t settings_state)
    : target_(target) {
  const auto compiled_of = [&builder](const policy::PolicyInfo& policy) {
    const world::PolicySource* source = builder.policies().FindPolicy(policy);
    return source == nullptr ? nullptr : source->compiled.get();
  };
  const std::vector<doc::Value> attached = builder.policies().Attached();
  input::Diagnostics ignored;
  std::vector<webhooks::PolicyNeed> needs =
      webhooks::KnownNeedsOf(*snapshot, compiled_of, attached, target ? notes : ignored);
  for (const webhooks::PolicyNeed& need : needs) {
    PolicyTraits& traits = traits_[need.policy];
    traits.enforces = need.can_deny || need.changes;
    traits.uses_roles = need.policy->type->family == policy::Family::kKyvernoClassic &&
                        (need.policy->reads.roles || need.policy->exception_reads.roles);
    std::vector<policy::LoadReport::Note> already_reported;
    traits.self_service = policy::kyverno::SelfService::Load(need.document, already_reported);
  }
  protections_ = webhooks::Protections(needs);
  if (!target) return;
  // Finds a compiled document by the address of its root value.
  absl::flat_hash_map<std::uint64_t, const engine::SetDocument*> compiled;
  for (const world::PolicySource& source : builder.policies().all()) {
    if (!source.loaded) continue;
    for (const doc::Value& root : {source.document.root, source.compiled->value})
      compiled.emplace(root.bits(), source.compiled.get());
  }
  const webhooks::Installation installation{*snapshot->types, *target, filter, true};
  for (const webhooks::PolicyNeed& need : needs) {
    const engine::SetDocument& known = *compiled.at(need.document.bits());
    const KnownReach reach = known.Derived<KnownReach>(
        [&] { return KnownReach{webhooks::ReachOf(known.value, installation).problem}; },
        settings_state);
    if (!reach.problem.empty()) unreachable_[need.policy->span.file] = reach.problem;
  }
  Translate(needs, attached, *snapshot->types, target->generates_native);
  std::ranges::move(recordings, std::back_inserter(needs));
  std::vector<webhooks::HookPlan> plans =
      webhooks::PlanHooks(needs, webhooks::PlanOptionsOf(*target), *snapshot->types);
  webhooks::PinHooks(plans, attached, [&](const doc::Value& document) {
    const engine::SetDocument& known = *compiled.at(document.bits());
    const auto derive = [&] { return KnownRevision{webhooks::RevisionDigest(known.value)}; };
    return known.Derived<KnownRevision>(derive).digest;
  });
  controllers::PartialPlanner::FullPlan full_plan;
  for (const webhooks::HookPlan& plan : plans) {
    // Skip the webhook that runs mutations a second time, because its path has no revision.
    if (plan.call == webhooks::Route::Call::kAgain) continue;
    RoutedHook& hook = hooks_[plan.revision];
    for (const webhooks::PolicyNeed* need : plan.policies) {
      hook.policies.insert(need->policy);
      full_plan[plan.revision].insert(controllers::PartialPlanner::NameOf(*need->policy));
      hook.enforces = hook.enforces || need->can_deny || need->changes;
      if (need->records) recorded_.insert(need->policy);
      if (need->alone) native_[need->policy->span.file].revision = plan.revision;
    }
  }
  base::Arena arena;
  for (const doc::Value& configuration :
       webhooks::GenerateConfigurations(plans, *target, *snapshot->types, arena))
    configurations_.push_back(json::ToString(configuration));
  planner_ = std::make_shared<controllers::PartialPlanner>(snapshot, *target, std::move(needs),
                                                           std::move(full_plan));
}

void Routing::Translate(std::vector<webhooks::PolicyNeed>& needs,
                        const std::vector<doc::Value>& attached, const schema::TypeTable& types,
                        bool is_enabled) {
  // Each translated policy has its own webhook. The limit ensures that they all fit into one
  // configuration, even if no native policy takes over.
  constexpr std::size_t kMaxTranslated = 200;
  std::size_t translated = 0;
  for (webhooks::PolicyNeed& need : needs) {
    const std::string place = need.policy->kind + " " + need.policy->name;
    // A policy that was loaded from a file cannot be the owner of a native policy.
    if (need.policy->span.file != place || !controllers::AsksForNativePolicy(need.document))
      continue;
    controllers::NativeForm& form = native_[place];
    if (!is_enabled) {
      form.problem = "the native-policies controller is not enabled; " +
                     controllers::StaleNativePolicyWarning(need.document);
      continue;
    }
    if (translated == kMaxTranslated) {
      form.problem = "at most " + std::to_string(kMaxTranslated) + " native policies are generated";
      continue;
    }
    base::Arena arena;
    form = controllers::TranslateToNative(WithStoredFailurePolicy(need.document, arena), attached,
                                          types);
    need.alone = form.problem.empty();
    if (need.alone) ++translated;
  }
}

const RoutedHook* Routing::HookOf(const webhooks::Endpoint& endpoint) const {
  const auto found = endpoint.route() ? hooks_.find(endpoint.route()->revision) : hooks_.end();
  return found == hooks_.end() ? nullptr : &found->second;
}

RoutedPolicies::RoutedPolicies(const Routing& routing, const webhooks::Endpoint& endpoint,
                               const match::AdmissionRequest& request)
    : routing_(routing), endpoint_(endpoint), hook_(routing.HookOf(endpoint)) {
  if (!request.resource.group.empty() || request.resource.resource != "namespaces")
    namespace_ = request.ns;
  if (endpoint.route()) protected_ = routing.protections().Classify(request);
}

bool RoutedPolicies::Includes(const policy::PolicyInfo& policy) const {
  if (!policy.ns.empty() && policy.ns != namespace_) return false;
  if (hook_ != nullptr ? !hook_->policies.contains(&policy) : !endpoint_.Concerns(policy))
    return false;
  if (!endpoint_.route()) return true;
  if (endpoint_.route()->records()) return routing_.Records(policy);
  return routing_.Find(policy) != nullptr && !routing_.protections().KeepsFrom(policy, protected_);
}

bool RoutedPolicies::NeedsConversion() const {
  const auto& route = endpoint_.route();
  return !route || hook_ != nullptr ||
         (!route->is_pinned() && route->call != webhooks::Route::Call::kAgain);
}

}  // namespace portcullis::server
