#include "share_history.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include "base/join.h"
#include "change_history.h"
#include "judge/rules.h"
#include "model.h"

namespace portcullis::simulation {
namespace {

constexpr std::uint64_t kBusyMilliseconds = 12'000;

std::string_view KindOfSharedPart(std::string_view part) {
  return part == "files" ? "PersistentVolumeClaim" : part == "password" ? "Secret" : "ConfigMap";
}

std::string_view PluralOfWorkload(std::string_view kind) {
  return kind == "Deployment" ? "deployments" : "statefulsets";
}

std::string CelOfSharedPart(std::string_view part, std::string_view revision, bool notes_user) {
  const std::string body = part == "files"      ? "'spec': dyn({'storageClassName': 'slow'})"
                           : part == "password" ? "'stringData': dyn({'v': random('[a-z]{16}')})"
                                                : Fill("'data': dyn({'v': '%1'})", {revision});
  return Fill(R"x({"expression":"generator.Apply('team-0', [{'apiVersion': dyn('v1'), )x"
              R"x('kind': dyn('%1'), 'metadata': dyn({'name': )x"
              R"x(dyn('%2-' + object.metadata.labels.data)%3}), %4}])"})x",
              {KindOfSharedPart(part), part,
               notes_user ? ", 'annotations': dyn({'by': request.userInfo.username})" : "", body});
}

std::string RuleOfSharedPart(std::string_view part, std::string_view revision, bool notes_user,
                             const std::string& kinds) {
  const std::string body = part == "files" ? R"("spec":{"storageClassName":"slow"})"
                           : part == "password"
                               ? R"x("stringData":{"v":"{{random('[a-z]{16}')}}"})x"
                               : Fill(R"("data":{"v":"%1"})", {revision});
  return Fill(
      R"({"name":"%2","match":{"any":[{"resources":{"kinds":[%5]}}]},"generate":{
      "apiVersion":"v1","kind":"%1","name":"%2-{{request.object.metadata.labels.data}}",
      "namespace":"team-0","synchronize":true,"data":{%3%4}}})",
      {KindOfSharedPart(part), part,
       notes_user ? R"("metadata":{"annotations":{"by":"{{request.userInfo.username}}"}},)" : "",
       body, kinds});
}

}  // namespace

std::string ShareStep::Describe() const {
  constexpr std::array kNames = {"create",      "update",        "delete-owner",  "replace",
                                 "visit",       "recreate",      "rename-policy", "split-policy",
                                 "edit-policy", "stop-replicas", "restart-busy",  "stall-claims"};
  if (action == ShareAction::kFault) return Step{.action = fault, .wait = wait}.Describe();
  return Fill("%1 %2%3 within %4 ms, then %5 ms",
              {kNames[static_cast<std::size_t>(action)], data, is_second_kind ? " second-kind" : "",
               std::to_string(gap), std::to_string(wait)});
}

ShareHistory ShareHistory::Draw(std::uint64_t seed) {
  using enum ShareAction;
  constexpr int kSteps = 16;
  constexpr std::array<std::uint64_t, 6> kGaps = {0, 0, 10, 50, 300, 1500};
  constexpr std::array<std::uint64_t, 6> kWaits = {0, 30, 300, 1000, 3000, 3000};
  constexpr std::array kActions = {kCreate,      kCreate,      kCreate,      kUpdate,
                                   kDeleteOwner, kDeleteOwner, kReplace,     kReplace,
                                   kVisit,       kVisit,       kRecreate,    kRenamePolicy,
                                   kSplitPolicy, kEditPolicy,  kRestartBusy, kStopReplicas,
                                   kStallClaims, kFault,       kFault};
  constexpr std::array kFaults = {Action::kRestart,     Action::kCrash,         Action::kErrors,
                                  Action::kLostAnswers, Action::kLag,           Action::kSilence,
                                  Action::kCutOff,      Action::kExpireHistory, Action::kHeal};
  Dice dice(~seed);
  ShareHistory out{.settings = {.kyverno_compat = dice.Chance(20)},
                   .is_cel = dice.Chance(50),
                   .reads_requester = dice.Chance(50),
                   .workloads = static_cast<Workloads>(dice.Below(3)),
                   .follows_kyverno = dice.Chance(25)};
  out.settings.slow_creations = SlowCreationsOf(seed);
  // Every history can change its leader, and half of them can have the other faults too.
  const std::size_t faults = dice.Chance(50) ? 1 : kFaults.size();
  for (int i = 0; i < kSteps; ++i) {
    out.steps.push_back({kActions[dice.Below(kActions.size())], dice.Chance(75) ? "red" : "blue",
                         dice.Chance(40), kFaults[dice.Below(faults)],
                         kGaps[dice.Below(kGaps.size())], kWaits[dice.Below(kWaits.size())]});
  }
  return out;
}

void ServeStatefulSets(ApiServer& server) {
  server.AddResource({.group = "apps",
                      .version = "v1",
                      .plural = "statefulsets",
                      .kind = "StatefulSet",
                      .namespaced = true,
                      .has_status = true});
}

ShareActor::ShareActor(Cluster& cluster, const ShareHistory& history)
    : cluster_(cluster), history_(history) {
  constexpr std::uint64_t kUntilSettled = 5000;
  PrepareTeams(cluster);
  ServeStatefulSets(cluster.server());
  policies_ = {{Next("policy"), {"Deployment"}, {"files", "password", "notes"}}};
  if (history.workloads == Workloads::kBothInOnePolicy)
    policies_.front().kinds.emplace_back("StatefulSet");
  if (history.workloads == Workloads::kBothInTwoPolicies)
    policies_.push_back({Next("policy"), {"StatefulSet"}, {"files", "password"}});
  for (const Policy& policy : policies_) Apply(policy);
  cluster.RunFor(kUntilSettled);
  if (history.follows_kyverno) GenerateAsKyverno();
  cluster.RunFor(kUntilSettled);
  cluster.StartReplicas();
  cluster.RunFor(kUntilSettled);
}

std::string ShareActor::Next(std::string_view prefix) {
  return Fill("%1-%2", {prefix, std::to_string(++serial_)});
}

std::string ShareActor::KeyOf(const Policy& policy) const {
  return (history_.is_cel ? "generatingpolicies//" : "clusterpolicies//") + policy.name;
}

void ShareActor::Apply(const Policy& policy) {
  const auto kinds = [&](bool is_cel) {
    return base::Join(policy.kinds, ",", [&](std::string_view kind) {
      return Fill(R"("%1")", {is_cel ? PluralOfWorkload(kind) : kind});
    });
  };
  const auto rules = [&](bool is_cel) {
    return base::Join(policy.parts, ",", [&](std::string_view part) {
      const bool notes_user = history_.reads_requester && part != "notes";
      return is_cel ? CelOfSharedPart(part, policy.revision, notes_user)
                    : RuleOfSharedPart(part, policy.revision, notes_user, kinds(false));
    });
  };
  constexpr std::string_view kCel = R"({"apiVersion":"policies.kyverno.io/v1",
      "kind":"GeneratingPolicy","metadata":{"name":"%1","annotations":{%4}},"spec":{
      "evaluation":{"synchronize":{"enabled":true}},"generate":[%2],
      "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
        "resources":[%3],"operations":["CREATE","UPDATE"]}]}}})";
  constexpr std::string_view kClassic = R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy",
      "metadata":{"name":"%1"},"spec":{"background":false,"rules":[%2]}})";
  std::string json = Fill(kClassic, {policy.name, rules(false)});
  if (history_.is_cel)
    json = Fill(kCel, {policy.name, rules(true), kinds(true), ModelAnnotation(json)});
  if (!cluster_.Patch(KeyOf(policy), json).ok() && !cluster_.Create(json).ok())
    Abort("cannot apply " + json);
}

void ShareActor::GenerateAsKyverno() {
  // Portcullis has no webhook yet.
  const auto admit = std::exchange(cluster_.server().admit, [](const auto&) { return true; });
  Create("red", /*is_second_kind=*/false, "old");
  cluster_.server().admit = admit;
  const auto generate = [this](std::string_view part, std::string_view content) {
    const std::string rule =
        Fill(R"("generate.kyverno.io/policy-namespace":"","generate.kyverno.io/rule-name":"%1",)",
             {part});
    cluster_.Create(
        Fill(R"({"kind":"%1","metadata":{"namespace":"team-0","name":"%2-red","labels":{
        "app.kubernetes.io/managed-by":"kyverno","generate.kyverno.io/policy-name":"%3",%4
        "generate.kyverno.io/trigger-group":"apps","generate.kyverno.io/trigger-version":"v1",
        "generate.kyverno.io/trigger-kind":"Deployment",
        "generate.kyverno.io/trigger-namespace":"team-0",
        "generate.kyverno.io/trigger-uid":"%5"}},%6})",
             {KindOfSharedPart(part), part, policies_.front().name, history_.is_cel ? "" : rule,
              UidOf(cluster_.server().Find("deployments/team-0/old")), content}),
        "background-controller");
  };
  generate("files", R"("spec":{"storageClassName":"slow"})");
  generate("password", R"("stringData":{"v":"from-kyverno"})");
  generate("notes", R"("data":{"v":"first"})");
}

std::string ShareActor::Create(std::string_view data, bool is_second_kind, std::string name) {
  const std::string_view kind = is_second_kind && history_.workloads != Workloads::kDeployments
                                    ? "StatefulSet"
                                    : "Deployment";
  if (name.empty()) name = Next("app");
  cluster_.Create(
      Fill(R"({"kind":"%1","metadata":{"namespace":"team-0","name":"%2","labels":{"data":"%3"}}})",
           {kind, name, data}),
      Next("user"));
  return Fill("%1/team-0/%2", {PluralOfWorkload(kind), name});
}

std::vector<std::string> ShareActor::WorkloadsOf(std::string_view data) const {
  ApiServer& server = cluster_.server();
  const std::string owner =
      TriggerUidOf(server.Find(Fill("persistentvolumeclaims/team-0/files-%1", {data})));
  std::vector<std::string> out;
  for (const auto& [key, object] : server.objects()) {
    if (LabelsOf(object).StringAt("data") == data)
      out.insert(UidOf(object) == owner ? out.end() : out.begin(), key);
  }
  return out;
}

// The team lets one change end before it begins the next, and applies each in one commit.
void ShareActor::ChangePolicy(const ShareStep& step) {
  constexpr std::uint64_t kUntilTakenOver = 4 * kGracePeriod;
  if (const std::uint64_t end = changed_milliseconds_ + kUntilTakenOver; cluster_.now() < end) {
    cluster_.StartReplicas();
    cluster_.RunFor(end - cluster_.now());
  }
  changed_milliseconds_ = cluster_.now();
  const Policy old = policies_.front();
  Policy next = old;
  if (step.action == ShareAction::kEditPolicy) next.revision = Next("revision");
  if (step.action == ShareAction::kRenamePolicy) next.name = Next("policy");
  const std::string_view moved = step.is_second_kind ? "password" : "files";
  if (step.action == ShareAction::kSplitPolicy && std::erase(next.parts, moved) != 0)
    Apply(policies_.emplace_back(Policy{Next("policy"), old.kinds, {moved}}));
  Apply(policies_.front() = next);
  if (next.name != old.name) cluster_.Delete(KeyOf(old));
}

void ShareActor::Play(const ShareStep& step) {
  using enum ShareAction;
  const std::vector<std::string> workloads = WorkloadsOf(step.data);
  const std::string owner = workloads.empty() ? "" : workloads.back();
  if (step.action == kCreate || step.action == kReplace || step.action == kVisit) {
    const std::string created = Create(step.data, step.is_second_kind);
    cluster_.RunFor(step.gap);
    if (step.action != kCreate) cluster_.Delete(step.action == kVisit ? created : owner);
  }
  if (step.action == kUpdate && !workloads.empty()) {
    const std::string user = Next("user");
    cluster_.Patch(workloads.front(), Fill(R"({"metadata":{"labels":{"by":"%1"}}})", {user}), {},
                   user);
  }
  if (step.action == kDeleteOwner) cluster_.Delete(owner);
  if (step.action == kRecreate) {
    for (const std::string& key : workloads) cluster_.Delete(key);
    cluster_.RunFor(step.gap);
    Create(step.data, owner.starts_with("statefulsets"), owner.substr(owner.rfind('/') + 1));
  }
  if (step.action >= kRenamePolicy && step.action <= kEditPolicy) ChangePolicy(step);
  if (step.action == kRestartBusy) {
    cluster_.ThrottleLists(step.is_second_kind ? "deployments" : "statefulsets", kBusyMilliseconds);
    PlayFault(cluster_, Action::kRestart);
  }
  if (step.action == kStallClaims) cluster_.StallGeneratedWatches(kBusyMilliseconds);
  if (step.action == kFault) PlayFault(cluster_, step.fault);
  step.action == kStopReplicas ? cluster_.StopReplicas() : cluster_.StartReplicas();
  cluster_.RunFor(step.wait);
}

}  // namespace portcullis::simulation
