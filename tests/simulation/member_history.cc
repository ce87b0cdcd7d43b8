#include "member_history.h"

#include <array>
#include <cstddef>

#include "change_history.h"
#include "judge/rules.h"
#include "model.h"

namespace portcullis::simulation {
namespace {

class MemberActor {
 public:
  MemberActor(Cluster& cluster, const MemberHistory& history)
      : cluster_(cluster), history_(history) {}

  std::string ClassicEquivalent() const {
    constexpr std::string_view kAccount = "{{request.object.metadata.labels.account}}";
    // The rule matches an active team in which `label` is "yes" too.
    const auto rule = [](std::string_view kind, std::string_view name, std::string_view content,
                         std::string_view label = {}) {
      return Fill(R"({"match":{"any":[{"resources":{"kinds":["Deployment"],
          "selector":{"matchLabels":{"active":"yes"%4}}}}]},
          "generate":{"kind":"%1","namespace":"{{request.namespace}}","name":"%2","data":{%3}}})",
                  {kind, name, content, label.empty() ? "" : Fill(R"(,"%1":"yes")", {label})});
    };
    std::string rules = Fill(
        "%1,%2,%3,%4",
        {rule("RoleBinding", "lead", BindingFor("{{request.object.metadata.labels.lead}}")),
         rule("ServiceAccount", kAccount, ""), rule("RoleBinding", "robot", BindingFor(kAccount)),
         rule("ConfigMap", "settings", Fill(R"("data":{"v":"%1"})", {std::to_string(revision_)}))});
    for (const std::string user : {"ann", "bob", "cy"})
      rules += "," + rule("RoleBinding", "member-" + user, BindingFor(user), user);
    if (history_.has_password)
      rules += "," + rule("Secret", history_.has_random_name ? "token-{{random()}}" : "db",
                          R"x("stringData":{"v":"{{random()}}"})x");
    return Fill(R"({"spec":{"rules":[%1]}})", {rules});
  }

  std::string NextPolicy() {
    const auto object = [](std::string_view kind, std::string_view name, std::string_view rest) {
      return Fill(
          "dyn({'apiVersion': dyn('%1v1'), 'kind': dyn('%2'), "
          "'metadata': dyn({'name': dyn(%3)})%4})",
          {kind == "RoleBinding" ? "rbac.authorization.k8s.io/" : "", kind, name, rest});
    };
    const auto binding = [&](std::string_view name, std::string_view subject) {
      return object("RoleBinding", name,
                    Fill(", 'roleRef': dyn({'kind': 'Role', 'name': 'r'}), "
                         "'subjects': dyn([{'kind': dyn('User'), 'name': dyn(%1)}])",
                         {subject}));
    };
    std::string fixed =
        Fill("%1, %2, %3, %4",
             {binding("'lead'", "variables.labels.lead"),
              object("ServiceAccount", "variables.labels.account", ""),
              binding("'robot'", "variables.labels.account"),
              object("ConfigMap", "'settings'",
                     Fill(", 'data': dyn({'v': '%1'})", {std::to_string(++revision_)}))});
    if (history_.has_password)
      fixed += ", " + object("Secret",
                             history_.has_random_name ? "'token-' + random('[a-z]{8}')" : "'db'",
                             ", 'stringData': dyn({'v': random('[a-z]{16}')})");
    return Fill(
        R"x({"apiVersion":"policies.kyverno.io/v1","kind":"GeneratingPolicy",
        "metadata":{"name":"members","annotations":{%4}},
        "spec":{"evaluation":{"synchronize":{"enabled":true}},
        "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
          "resources":["deployments"],"operations":["CREATE"%1]}]},
        "matchConditions":[{"name":"c","expression":"object.metadata.labels.active == 'yes'"}],
        "variables":[{"name":"labels","expression":"object.metadata.labels"}],
        "generate":[{"expression":"generator.Apply(object.metadata.namespace, [%2])"},
          {"expression":"generator.Apply(object.metadata.namespace, ['ann', 'bob', 'cy'].filter(m, variables.labels[m] == 'yes').map(m, %3))"}]}})x",
        {history_.matches_updates ? R"(,"UPDATE")" : "", fixed, binding("'member-' + m", "m"),
         ModelAnnotation(ClassicEquivalent())});
  }

  void Play(const MemberStep& step) {
    using enum MemberAction;
    const std::string team = Fill("deployments/%1/app", {step.ns});
    const auto label = [&](std::string_view key, std::string_view text) {
      cluster_.Patch(team, Fill(R"({"metadata":{"labels":{"%1":"%2"}}})", {key, text}));
    };
    if (step.is_unseen) cluster_.StopReplicas();
    if (step.action == kJoin || step.action == kLeave)
      label(step.user, step.action == kJoin ? "yes" : "no");
    if (step.action == kSetLead) label("lead", step.user);
    if (step.action == kSetAccount) label("account", step.user);
    if (step.action == kToggleActive)
      label("active",
            LabelsOf(cluster_.server().Find(team)).StringAt("active") == "yes" ? "no" : "yes");
    if (step.action == kToggleTeam && !cluster_.Delete(team).ok())
      cluster_.Create(Fill(R"({"kind":"Deployment","metadata":{"namespace":"%1","name":"app",
          "labels":{"active":"yes","ann":"yes","bob":"yes","cy":"no","lead":"%2","account":"%2"}}})",
                           {step.ns, step.user}));
    if (step.action == kDeleteBinding)
      cluster_.Delete(Fill("rolebindings/%1/member-%2", {step.ns, step.user}));
    if (step.action == kEditPolicy) cluster_.Patch("generatingpolicies//members", NextPolicy());
    if (step.action == kFault) PlayFault(cluster_, step.fault);
    cluster_.StartReplicas();
    cluster_.RunFor(step.wait);
  }

 private:
  Cluster& cluster_;
  const MemberHistory& history_;
  unsigned revision_ = 0;
};

}  // namespace

std::string MemberStep::Describe() const {
  constexpr std::array kNames = {"join",          "leave",       "set-lead",       "set-account",
                                 "toggle-active", "toggle-team", "delete-binding", "edit-policy"};
  if (action == MemberAction::kFault) return Step{.action = fault, .wait = wait}.Describe();
  return Fill("%1 %2 %3%4, then %5 ms", {kNames[static_cast<std::size_t>(action)], ns, user,
                                         is_unseen ? " unseen" : "", std::to_string(wait)});
}

MemberHistory MemberHistory::Draw(std::uint64_t seed) {
  using enum Action;
  constexpr int kSteps = 14;
  constexpr std::array<std::uint64_t, 5> kWaits = {30, 1000, 4000, 4000, 2 * kGracePeriod};
  constexpr std::array kFaults = {kRestart, kCrash, kErrors, kLostAnswers, kLag, kHeal};
  constexpr std::array<std::string_view, 3> kUsers = {"ann", "bob", "cy"};
  Dice dice(~seed);
  MemberHistory out{.matches_updates = dice.Chance(30),
                    .has_password = dice.Chance(80),
                    .has_random_name = dice.Chance(25)};
  const bool has_faults = dice.Chance(50);
  for (int i = 0; i < kSteps; ++i) {
    const MemberAction last = dice.Chance(40) ? MemberAction::kSetLead : MemberAction::kFault;
    const auto action = static_cast<MemberAction>(dice.Below(static_cast<std::size_t>(last)));
    out.steps.push_back({has_faults && dice.Chance(15) ? MemberAction::kFault : action,
                         dice.Chance(70) ? "team-0" : "team-1", kUsers[dice.Below(kUsers.size())],
                         has_faults && dice.Chance(10), kFaults[dice.Below(kFaults.size())],
                         kWaits[dice.Below(kWaits.size())]});
  }
  return out;
}

void PlayMembers(Cluster& cluster, const MemberHistory& history) {
  constexpr std::uint64_t kUntilSettled = 4000;
  MemberActor actor(cluster, history);
  PrepareTeams(cluster);
  cluster.Create(actor.NextPolicy());
  cluster.StartReplicas();
  cluster.RunFor(kUntilSettled);
  for (const std::string_view ns : {"team-0", "team-1"})
    actor.Play({.action = MemberAction::kToggleTeam, .ns = ns, .wait = kUntilSettled});
  for (const MemberStep& step : history.steps) actor.Play(step);
}

}  // namespace portcullis::simulation
