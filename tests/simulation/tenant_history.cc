#include "tenant_history.h"

#include <array>
#include <cstddef>

#include "change_history.h"
#include "judge/rules.h"

namespace portcullis::simulation {
namespace {

std::string ClassicPlan(std::string_view plan, std::string_view host, bool rotates) {
  const auto rule = [&](std::string_view version, std::string_view kind, std::string_view name,
                        std::string_view rest) {
    return Fill(R"({"name":"%3","match":{"any":[{"resources":{"kinds":["Deployment"],
        "selector":{"matchLabels":{"plan":"%5"}}%6}}]},
        "generate":{"apiVersion":"%1","kind":"%2","name":"%3","namespace":"{{request.namespace}}",
        "synchronize":true,"generateExisting":true,%4}})",
                {version, kind, name, rest, plan,
                 name == "password" && !rotates ? R"(,"operations":["CREATE"])" : ""});
  };
  return Fill(
      R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"%1"},
      "spec":{"rules":[%2,%3,%4,%5]}})",
      {plan,
       rule("v1", "PersistentVolumeClaim", "files",
            R"("data":{"spec":{"storageClassName":"slow"}})"),
       rule("v1", "Secret", "password",
            Fill(R"x("data":{"stringData":{"v":"{{random('[a-z]{16}')}}","host":"%1"}})x", {host})),
       rule("rbac.authorization.k8s.io/v1", "RoleBinding", Fill("access-%1", {plan}),
            R"x("data":{"metadata":{"annotations":{"ticket":"{{random('[a-z]{8}')}}"}},
            "roleRef":{"kind":"Role","name":"r"},
            "subjects":[{"kind":"User","name":"{{request.object.metadata.labels.lead}}"}]})x"),
       rule("v1", "Secret", Fill("pull-%1", {plan}),
            Fill(R"("clone":{"namespace":"vault","name":"pull-%1"})", {plan}))});
}

std::string CelPlan(std::string_view plan, std::string_view host, bool rotates) {
  const auto object = [](std::string_view version, std::string_view kind, std::string_view metadata,
                         std::string_view rest) {
    return Fill("dyn({'apiVersion': dyn('%1'), 'kind': dyn('%2'), 'metadata': dyn({%3}), %4})",
                {version, kind, metadata, rest});
  };
  return Fill(
      R"x({"apiVersion":"policies.kyverno.io/v1","kind":"GeneratingPolicy",
      "metadata":{"name":"%1","annotations":{%6}},"spec":{
      "evaluation":{"synchronize":{"enabled":true},"generateExisting":{"enabled":true}},
      "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
        "resources":["deployments"],"operations":["CREATE"%2]}]},
      "matchConditions":[{"name":"c","expression":"object.metadata.labels.plan == '%1'"}],
      "variables":[{"name":"pull","expression":"resource.Get('v1', 'secrets', 'vault', 'pull-%1')"}],
      "generate":[{"expression":"generator.Apply(object.metadata.namespace, [%3, %4, %5])"},
        {"expression":"generator.Apply(object.metadata.namespace, [variables.pull])"}]}})x",
      {plan, rotates ? R"(,"UPDATE")" : "",
       object("v1", "PersistentVolumeClaim", "'name': 'files'",
              "'spec': dyn({'storageClassName': 'slow'})"),
       object("v1", "Secret", "'name': 'password'",
              Fill("'stringData': dyn({'v': random('[a-z]{16}'), 'host': '%1'})", {host})),
       object("rbac.authorization.k8s.io/v1", "RoleBinding",
              Fill("'name': dyn('access-%1'), 'annotations': dyn({'ticket': random()})", {plan}),
              "'roleRef': dyn({'kind': 'Role', 'name': 'r'}), "
              "'subjects': dyn([{'kind': dyn('User'), 'name': dyn(object.metadata.labels.lead)}])"),
       ModelAnnotation(ClassicPlan(plan, host, rotates))});
}

}  // namespace

std::string TenantStep::Describe() const {
  constexpr std::array kNames = {"toggle-tenant", "set-plan",      "remove-plan",
                                 "set-lead",      "toggle-policy", "edit-policy",
                                 "rotate-source", "set-password",  "overwrite-password"};
  if (action == TenantAction::kFault) return Step{.action = fault, .wait = wait}.Describe();
  return Fill("%1 %2 %3, then %4 ms",
              {kNames[static_cast<std::size_t>(action)], plan, ns, std::to_string(wait)});
}

TenantHistory TenantHistory::Draw(std::uint64_t seed) {
  using enum Action;
  constexpr int kSteps = 14;
  constexpr std::array<std::uint64_t, 5> kWaits = {30, 1000, 4000, 4000, 2 * kGracePeriod};
  constexpr std::array kFaults = {kRestart, kCrash, kErrors, kLostAnswers, kLag, kHeal};
  Dice dice(~seed);
  TenantHistory out{{.kyverno_compat = dice.Chance(25)}, dice.Chance(50), dice.Chance(40)};
  out.settings.slow_creations = SlowCreationsOf(seed);
  const bool has_faults = dice.Chance(50);
  for (int i = 0; i < kSteps; ++i) {
    const auto action =
        static_cast<TenantAction>(dice.Below(static_cast<std::size_t>(TenantAction::kFault)));
    out.steps.push_back({has_faults && dice.Chance(20) ? TenantAction::kFault
                         : dice.Chance(15)             ? TenantAction::kSetPlan
                                                       : action,
                         dice.Chance(60) ? "basic" : "premium",
                         dice.Chance(70) ? "team-0" : "team-1", kFaults[dice.Below(kFaults.size())],
                         kWaits[dice.Below(kWaits.size())]});
  }
  return out;
}

TenantActor::TenantActor(Cluster& cluster, const TenantHistory& history)
    : cluster_(cluster), history_(history) {
  constexpr std::uint64_t kUntilSettled = 4000;
  PrepareTeams(cluster);
  cluster.Create(R"({"kind":"Namespace","metadata":{"name":"vault"}})");
  for (const std::string_view plan : {"basic", "premium"}) {
    cluster.Create(
        Fill(R"({"kind":"Secret","metadata":{"namespace":"vault","name":"pull-%1"}})", {plan}));
    Play({.action = TenantAction::kTogglePolicy, .plan = plan, .wait = 0});
  }
  cluster.StartReplicas();
  cluster.RunFor(kUntilSettled);
  for (const std::string_view ns : {"team-0", "team-1"})
    Play({.action = TenantAction::kToggleTenant, .ns = ns, .wait = kUntilSettled});
}

std::string TenantActor::KeyOfPolicy(std::string_view plan) const {
  return Fill("%1policies//%2", {history_.is_cel ? "generating" : "cluster", plan});
}

std::string TenantActor::NextPolicy(std::string_view plan) {
  return (history_.is_cel ? CelPlan : ClassicPlan)(plan, "db-" + std::to_string(++serial_),
                                                   history_.rotates);
}

void TenantActor::Play(const TenantStep& step) {
  using enum TenantAction;
  const std::string tenant = Fill("deployments/%1/app", {step.ns});
  const std::string password = Fill("secrets/%1/password", {step.ns});
  const std::string value = "edited-" + std::to_string(++serial_);
  const std::string data = Fill(R"({"stringData":{"v":"%1"}})", {value});
  const auto label = [&](std::string_view key, std::string_view text) {
    cluster_.Patch(tenant, Fill(R"({"metadata":{"labels":{"%1":"%2"}}})", {key, text}));
  };
  if (step.action == kToggleTenant && !cluster_.Delete(tenant).ok())
    cluster_.Create(Fill(R"({"kind":"Deployment","metadata":{"namespace":"%1","name":"app",
        "labels":{"plan":"%2","lead":"%3"}}})",
                         {step.ns, step.plan, value}));
  // An update that changes nothing would leave no write for the judge to count.
  if (step.action == kSetPlan)
    cluster_.Patch(
        tenant, Fill(R"({"metadata":{"labels":{"plan":"%1","step":"%2"}}})", {step.plan, value}));
  if (step.action == kRemovePlan) label("plan", "none");
  if (step.action == kSetLead) label("lead", value);
  if (step.action == kTogglePolicy && !cluster_.Delete(KeyOfPolicy(step.plan)).ok())
    cluster_.Create(NextPolicy(step.plan));
  if (step.action == kEditPolicy) cluster_.Patch(KeyOfPolicy(step.plan), NextPolicy(step.plan));
  if (step.action == kRotateSource)
    cluster_.Patch(Fill("secrets/vault/pull-%1", {step.plan}), data);
  if (step.action == kSetPassword) cluster_.Patch(password, data);
  if (step.action == kOverwritePassword)
    cluster_.Patch(password, R"({"metadata":{"annotations":{"portcullis/overwrite":"true"}}})");
  if (step.action == kFault) PlayFault(cluster_, step.fault);
  cluster_.RunFor(step.wait);
}

}  // namespace portcullis::simulation
