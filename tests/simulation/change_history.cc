#include "change_history.h"

#include <algorithm>
#include <array>
#include <cstddef>

#include "base/join.h"
#include "judge/rules.h"
#include "model.h"

namespace portcullis::simulation {
namespace {

// Only parts that match the same operations can share a CEL policy. Empty: all operations.
std::string_view OperationsOfPart(std::string_view part) {
  if (part == "password" || part == "owner") return R"(["CREATE"])";
  return part == "editor" ? R"(["CREATE","UPDATE"])" : "";
}

struct PartText {
  std::string_view api_version, kind;
  std::string classic, cel;  // its members, apart from the type and the metadata
};

PartText TextOfPart(std::string_view part, std::string_view revision) {
  if (part == "claim" || part == "shared")
    return {"v1", "ConfigMap", Fill(R"("data":{"v":"%1"})", {revision}),
            Fill("'data': dyn({'v': '%1'})", {revision})};
  if (part == "files")
    return {"v1", "PersistentVolumeClaim", R"("spec":{"storageClassName":"slow"})",
            "'spec': dyn({'storageClassName': 'slow'})"};
  if (part == "password")
    return {"v1", "Secret", R"x("stringData":{"v":"{{random('[a-z]{16}')}}"})x",
            "'stringData': dyn({'v': random('[a-z]{16}')})"};
  return {"rbac.authorization.k8s.io/v1", "RoleBinding",
          BindingFor(part == "access" ? "team" : "{{request.userInfo.username}}"),
          Fill("'roleRef': dyn({'kind': 'Role', 'name': 'r'}), "
               "'subjects': dyn([{'kind': dyn('User'), 'name': dyn(%1)}])",
               {part == "access" ? "'team'" : "request.userInfo.username"})};
}

std::string RuleForPart(const ChangeActor::Policy& policy, std::string_view part) {
  const PartText text = TextOfPart(part, policy.revision);
  const bool is_shared = part == "shared" || part == "access" || part == "lead";
  if (policy.is_cel)
    return Fill(R"x({"expression":"generator.Apply(object.metadata.namespace, [{'apiVersion': )x"
                R"x(dyn('%1'), 'kind': dyn('%2'), 'metadata': dyn({'name': '%3'%4}), %5}])"})x",
                {text.api_version, text.kind, part,
                 is_shared ? "" : " + '-' + object.metadata.name", text.cel});
  const std::string_view operations =
      policy.operations.empty() ? OperationsOfPart(part) : policy.operations;
  return Fill(
      R"({"name":"%3","match":{"any":[{"resources":{"kinds":["Deployment"]%6}}]},
      "generate":{"apiVersion":"%1","kind":"%2","name":"%3%4","namespace":"%7",
      "synchronize":true,"generateExisting":%8,"data":{%5}}})",
      {text.api_version, text.kind, part, is_shared ? "" : "-{{request.object.metadata.name}}",
       text.classic, operations.empty() ? "" : Fill(R"(,"operations":%1)", {operations}),
       policy.ns.empty() ? "{{request.namespace}}" : policy.ns,
       policy.generates_existing ? "true" : "false"});
}

}  // namespace

void ServeBindingsAndClaims(ApiServer& server) {
  server.AddResource({.group = "",
                      .version = "v1",
                      .plural = "persistentvolumeclaims",
                      .kind = "PersistentVolumeClaim",
                      .namespaced = true});
  server.AddResource({.group = "rbac.authorization.k8s.io",
                      .version = "v1",
                      .plural = "rolebindings",
                      .kind = "RoleBinding",
                      .namespaced = true});
}

void ServeExceptions(ApiServer& server, bool is_cel) {
  const background::ApiResource resource{.group = is_cel ? "policies.kyverno.io" : "kyverno.io",
                                         .version = is_cel ? "v1" : "v2",
                                         .plural = "policyexceptions",
                                         .kind = "PolicyException",
                                         .namespaced = true};
  server.AddResource(resource);
  server.Load(server.Parse(R"({"kind":"CustomResourceDefinition","metadata":{"name":")" +
                           resource.name() + R"(","uid":"exceptions","resourceVersion":"1"}})"));
}

void PrepareTeams(Cluster& cluster) {
  ServeBindingsAndClaims(cluster.server());
  for (const char* ns : {"team-0", "team-1"})
    cluster.Create(Fill(R"({"kind":"Namespace","metadata":{"name":"%1"}})", {ns}));
}

std::string BindingFor(std::string_view user) {
  return Fill(R"("roleRef":{"kind":"Role","name":"r"},"subjects":[{"kind":"User","name":"%1"}])",
              {user});
}

std::string_view BoundUser(const doc::Value& binding) {
  const auto subjects = doc::Items(binding, "subjects");
  return subjects.empty() ? "" : subjects.front().StringAt("name");
}

std::string ChangeStep::Describe() const {
  constexpr std::array kChanges = {"keep",  "rename", "recreate",  "convert",
                                   "split", "merge",  "edit-match"};
  constexpr std::array kEvents = {"nothing for", "create", "update", "delete"};
  return Fill("%1 %2%3%4; %5",
              {kChanges[static_cast<std::size_t>(change)], part,
               removes_first ? " removes-first" : "", generates_existing ? " generateExisting" : "",
               event == AppEvent::kFault
                   ? Step{.action = fault, .wait = wait}.Describe()
                   : Fill("%1 app %2 of team-%3, then %4 ms",
                          {kEvents[static_cast<std::size_t>(event)], std::to_string(app),
                           std::to_string(team), std::to_string(wait)})});
}

ChangeHistory ChangeHistory::Draw(std::uint64_t seed) {
  using enum Action;
  constexpr int kSteps = 10;
  constexpr std::array<std::uint64_t, 5> kWaits = {0, 30, 300, 1000, 2000};
  constexpr std::array kParts = {"claim",    "files", "shared", "access",
                                 "password", "owner", "editor"};
  constexpr std::array kFaults = {kRestart, kCrash, kErrors, kLostAnswers, kLag, kHeal};
  Dice dice(~seed);
  ChangeHistory out{{.kyverno_compat = dice.Chance(20)}, dice.Chance(50), dice.Chance(30)};
  out.settings.slow_creations = SlowCreationsOf(seed);
  // Every history can change its leader, and half of them can have the other faults too.
  const std::size_t faults = dice.Chance(50) ? 2 : kFaults.size();
  for (int i = 0; i < kSteps; ++i) {
    out.steps.push_back({static_cast<PolicyChange>(dice.Chance(30) ? 0 : 1 + dice.Below(6)),
                         kParts[dice.Below(kParts.size())], dice.Chance(50), dice.Chance(25),
                         static_cast<AppEvent>(dice.Below(5)), static_cast<int>(dice.Below(2)),
                         static_cast<int>(dice.Below(3)), kFaults[dice.Below(faults)],
                         kWaits[dice.Below(kWaits.size())]});
  }
  return out;
}

std::string ChangeActor::Policy::Key() const {
  return (is_cel ? "generatingpolicies//" : "clusterpolicies//") + name;
}

std::string ChangeActor::Policy::Json() const {
  const std::string rules =
      base::Join(parts, ",", [this](std::string_view part) { return RuleForPart(*this, part); });
  if (!is_cel)
    return Fill(R"({"apiVersion":"kyverno.io/v1","kind":"%1","metadata":{"name":"%2"%3},
        "spec":{"background":false,"rules":[%4]}})",
                {ns.empty() ? "ClusterPolicy" : "Policy", name,
                 ns.empty() ? "" : Fill(R"(,"namespace":"%1")", {ns}), rules});
  Policy classic = *this;
  classic.is_cel = false;
  const std::string_view matched =
      operations.empty() ? OperationsOfPart(parts.front()) : operations;
  constexpr std::string_view kSelector =
      R"(,"objectSelector":{"matchExpressions":[{"key":"absent","operator":"DoesNotExist"}]})";
  return Fill(R"({"apiVersion":"policies.kyverno.io/v1","kind":"GeneratingPolicy",
      "metadata":{"name":"%1","annotations":{%7}},"spec":{
      "evaluation":{"synchronize":{"enabled":true},"generateExisting":{"enabled":%2}},
      "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
        "resources":["deployments"],"operations":%3}]%6},
      "matchConditions":[{"name":"c","expression":"object.metadata.name != '%4'"}],
      "generate":[%5]}})",
              {name, generates_existing ? "true" : "false",
               matched.empty() ? R"(["CREATE","UPDATE"])" : matched, excluded, rules,
               has_selector ? kSelector : "", ModelAnnotation(classic.Json())});
}

ChangeActor::ChangeActor(Cluster& cluster, const ChangeHistory& history) : cluster_(cluster) {
  constexpr std::uint64_t kUntilSettled = 5000;
  PrepareTeams(cluster);
  Apply({Next("policy"), {"claim", "files", "shared", "access"}, history.begins_with_cel});
  for (const char* part : {"password", "owner", "editor"})
    Apply({Next("policy"), {part}, history.begins_with_cel});
  cluster.StartReplicas();
  cluster.RunFor(kUntilSettled);
  for (const int team : {0, 0, 1, 1}) PlayEvent({.event = AppEvent::kCreate, .team = team});
  cluster.RunFor(kUntilSettled);
  if (!history.has_rival) return;
  cluster.Create(Policy{.name = std::string(kRivalPolicy),
                        .parts = {"shared", "access"},
                        .generates_existing = true,
                        .revision = "tenant",
                        .ns = "team-0"}
                     .Json());
}

std::string ChangeActor::Next(std::string_view prefix) {
  return Fill("%1-%2", {prefix, std::to_string(++serial_)});
}

const ChangeActor::Policy& ChangeActor::PolicyFor(std::string_view part) const {
  for (const auto& [name, policy] : policies_) {
    if (std::ranges::count(policy.parts, part) != 0) return policy;
  }
  Abort(Fill("no policy generates %1", {part}));
}

std::vector<std::string> ChangeActor::AppsOf(int team) const {
  std::vector<std::string> out;
  for (const auto& [key, object] : cluster_.server().objects()) {
    if (key.starts_with("deployments/team-" + std::to_string(team))) out.push_back(key);
  }
  return out;
}

void ChangeActor::Apply(const Policy& policy) {
  if (!cluster_.Patch(policy.Key(), policy.Json()).ok() && !cluster_.Create(policy.Json()).ok())
    Abort("cannot apply " + policy.Json());
  policies_[policy.name] = policy;
}

ChangeActor::Plan ChangeActor::PlanFor(const ChangeStep& step) {
  using enum PolicyChange;
  const Policy old = PolicyFor(step.part);
  const bool is_plain = OperationsOfPart(step.part).empty();
  const auto successor = [&](Policy policy) {
    policy.name = Next("policy");
    if (step.change == kRename) return policy;
    policy.is_cel = policy.is_cel != (step.change == kConvert);
    policy.generates_existing = is_plain && step.generates_existing;
    policy.revision = Next("revision");
    return policy;
  };
  Policy edited = old;
  if (step.change == kRename || step.change == kConvert) {
    if (step.part != "editor") return {{successor(old)}, {}, {old}};
    // Both policies that read the requester change together.
    return {{successor(old), successor(PolicyFor("owner"))}, {}, {old, PolicyFor("owner")}};
  }
  if (step.change == kRecreate) return {{old}, {}, {old}};
  if (step.change == kEditMatch && old.is_cel) {
    edited.excluded = Next("absent");
    return {{}, {edited}, {}};
  }
  if (step.change == kSplit && old.parts.size() > 1) {
    Policy moved = successor(old);
    moved.parts = {step.part};
    std::erase(edited.parts, step.part);
    if (old.is_cel) return {{moved}, {edited}, {}};
    return {{moved, successor(edited)}, {}, {old}};
  }
  if (step.change != kMerge) return {};
  for (const auto& [name, other] : policies_) {
    if (name == old.name || OperationsOfPart(other.parts.front()) != OperationsOfPart(step.part))
      continue;
    edited.parts.insert(edited.parts.end(), other.parts.begin(), other.parts.end());
    if (is_plain) return {{edited}, {}, {other}};
    return {{successor(edited)}, {}, {old, other}};
  }
  return {};
}

void ChangeActor::PlayEvent(const ChangeStep& step) {
  if (step.event == AppEvent::kFault) PlayFault(cluster_, step.fault);
  const std::string user = Next("user");
  if (step.event == AppEvent::kCreate)
    cluster_.Create(Fill(R"({"kind":"Deployment","metadata":{"namespace":"team-%1","name":"%2"}})",
                         {std::to_string(step.team), Next("app")}),
                    user);
  const std::vector<std::string> apps = AppsOf(step.team);
  if (apps.empty()) return;
  const std::string& key = apps[static_cast<std::size_t>(step.app) % apps.size()];
  if (step.event == AppEvent::kUpdate)
    cluster_.Patch(key, Fill(R"({"metadata":{"labels":{"by":"%1"}}})", {user}), {}, user);
  if (step.event == AppEvent::kDelete) cluster_.Delete(key);
}

// The team finishes one change before it begins the next.
void ChangeActor::AwaitTakeover() {
  const auto is_waiting = [this](const auto& item) {
    const std::string policy = PolicyOf(item.second);
    return !policy.empty() && policy != kRivalPolicy &&
           policy != PolicyFor(RuleOf(item.second)).name;
  };
  const std::uint64_t end = cluster_.now() + 3 * kGracePeriod;
  cluster_.RunFor(kGracePeriod / 3);
  while (cluster_.now() < end && std::ranges::any_of(cluster_.server().objects(), is_waiting))
    cluster_.RunFor(1000);
}

void ChangeActor::Play(const ChangeStep& step) {
  const Plan plan = PlanFor(step);
  const auto add = [&] {
    for (const Policy& policy : plan.added) Apply(policy);
  };
  const auto remove = [&] {
    for (const Policy& policy : plan.reduced) Apply(policy);
    for (const Policy& policy : plan.deleted) {
      cluster_.Delete(policy.Key());
      policies_.erase(policy.name);
    }
  };
  const bool removes_first = step.removes_first || step.change == PolicyChange::kRecreate;
  removes_first ? remove() : add();
  cluster_.RunFor(step.wait);
  PlayEvent(step);
  cluster_.RunFor(step.wait);
  removes_first ? add() : remove();
  if (!plan.added.empty()) AwaitTakeover();
}

}  // namespace portcullis::simulation
