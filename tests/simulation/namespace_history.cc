#include "namespace_history.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "change_history.h"
#include "model.h"

namespace portcullis::simulation {
namespace {

// The Namespaces are numbered from 10, so that their names sort as their numbers do.
constexpr unsigned kFirstShop = 10;
constexpr unsigned kShops = 28;
// Most steps concern these Namespaces, which are the first and the last ones of a backlog.
constexpr std::array<unsigned, 6> kBusyShops = {10, 11, 12, 13, 36, 37};

std::string ShopName(unsigned number) { return "shop-" + std::to_string(number); }
std::string HomeOfTeam(unsigned number) { return ShopName(kFirstShop + number % 2); }

std::string TenantNamespace(const std::string& name) {
  return Fill(R"({"kind":"Namespace","metadata":{"name":"%1","labels":{"tenant":"yes"}}})", {name});
}

// The rule matches the Namespaces that have `label`. `generate` has the members that differ.
std::string ShopRule(std::string_view name, std::string_view label, std::string_view generate) {
  return Fill(R"({"name":"%1","match":{"any":[{"resources":{"kinds":["Namespace"],
      "selector":{"matchExpressions":[{"key":"%2","operator":"Exists"}]}}}]},
      "generate":{"synchronize":true,"generateExisting":true,%3}})",
              {name, label, generate});
}

std::string ShopPolicy(std::string_view name, const std::string& rules) {
  return Fill(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"%1"},
      "spec":{"rules":[%2]}})",
              {name, rules});
}

std::string SharingPolicy() {
  constexpr std::string_view kTeam = "{{request.object.metadata.labels.team}}";
  const std::string members =
      Fill(R"("apiVersion":"rbac.authorization.k8s.io/v1","kind":"RoleBinding",
      "namespace":"%1","name":"members","data":{%2})",
           {kTeam, BindingFor(kTeam)});
  const std::string shared = Fill(R"("apiVersion":"v1","kind":"ConfigMap","namespace":"common",
      "name":"%1","data":{"data":{"v":"shared"}})",
                                  {kTeam});
  // It comes after the policy `tenant`, so a slow write of that one delays it.
  return ShopPolicy("very-shared", ShopRule("members", "team", members) + "," +
                                       ShopRule("shared", "team", shared));
}

}  // namespace

std::string NamespaceStep::Describe() const {
  constexpr std::array kNames = {"toggle-tenant",
                                 "toggle-team",
                                 "update",
                                 "delete-deny",
                                 "copy-deny",
                                 "rotate",
                                 "edit-policy",
                                 "delay-writes",
                                 "stop-replicas",
                                 "fault",
                                 "repair-in-backlog",
                                 "revoke-in-backlog",
                                 "tenant-among-repairs"};
  return Fill("%1 %2 with the choices %3, then %4 ms",
              {kNames[static_cast<std::size_t>(action)], ShopName(number), std::to_string(choices),
               std::to_string(wait)});
}

NamespaceHistory NamespaceHistory::Draw(std::uint64_t seed) {
  using enum NamespaceAction;
  constexpr int kSteps = 24;
  constexpr std::array<std::uint64_t, 8> kWaits = {0, 0, 0, 5, 30, 300, 1000, 3000};
  constexpr std::array kActions = {kToggleTenant, kToggleTenant, kToggleTeam,  kToggleTeam,
                                   kToggleTeam,   kToggleTeam,   kUpdate,      kUpdate,
                                   kDeleteDeny,   kDeleteDeny,   kCopyDeny,    kRotate,
                                   kRotate,       kEditPolicy,   kDelayWrites, kDelayWrites,
                                   kStopReplicas, kStopReplicas, kFault};
  constexpr std::array kInBacklog = {kRepairInBacklog, kRevokeInBacklog, kTenantAmongRepairs};
  Dice dice(~seed);
  NamespaceHistory out{.follows_kyverno = dice.Chance(40)};
  for (int i = 0; i < kSteps; ++i) {
    out.steps.push_back({kActions[dice.Below(kActions.size())],
                         kBusyShops[dice.Below(kBusyShops.size())], dice.Below(1'000'000),
                         kWaits[dice.Below(kWaits.size())]});
  }
  out.steps[dice.Below(kSteps)].action = kInBacklog[dice.Below(kInBacklog.size())];
  return out;
}

NamespaceActor::NamespaceActor(Cluster& cluster, const NamespaceHistory& history)
    : cluster_(cluster) {
  ServeBindingsAndClaims(cluster.server());
  for (const char* ns : {"vault", "common"})
    cluster.Create(Fill(R"({"kind":"Namespace","metadata":{"name":"%1"}})", {ns}));
  cluster.Create(R"({"kind":"Secret","metadata":{"namespace":"vault","name":"pull"}})");
  cluster.Create(TenantPolicy());
  cluster.Create(SharingPolicy());
  for (unsigned number = kFirstShop; number != kFirstShop + kShops; ++number)
    cluster.Create(TenantNamespace(ShopName(number)));
  for (const unsigned number : kBusyShops) {
    Label(number, "team", Fill(R"("%1")", {HomeOfTeam(number)}));
    if (history.follows_kyverno) GenerateAsKyverno(number);
    if (history.follows_kyverno && number % 3 == 0) Label(number, "tenant", "null");
  }
  ComeToRest();
}

std::string NamespaceActor::TenantPolicy() {
  constexpr std::string_view kPlace = R"("namespace":"{{request.object.metadata.name}}")";
  revision_ = Next();
  const std::string deny = Fill(R"("apiVersion":"v1","kind":"ConfigMap",%1,"name":"deny",
      "data":{"data":{"v":"%2"}})",
                                {kPlace, revision_});
  const std::string access =
      Fill(R"("apiVersion":"rbac.authorization.k8s.io/v1","kind":"RoleBinding",
      %1,"name":"access","data":{%2})",
           {kPlace, BindingFor("tenant-" + revision_)});
  const std::string pull = Fill(R"("apiVersion":"v1","kind":"Secret",%1,"name":"pull",
      "clone":{"namespace":"vault","name":"pull"})",
                                {kPlace});
  return ShopPolicy("tenant", ShopRule("deny", "tenant", deny) + "," +
                                  ShopRule("access", "tenant", access) + "," +
                                  ShopRule("pull", "tenant", pull));
}

void NamespaceActor::GenerateAsKyverno(unsigned number) {
  const std::string ns = ShopName(number);
  const auto generate = [&](std::string_view kind, std::string_view rule,
                            std::string_view content) {
    cluster_.Create(
        Fill(R"({"kind":"%1","metadata":{"namespace":"%2","name":"%3","labels":{
        "app.kubernetes.io/managed-by":"kyverno","generate.kyverno.io/policy-name":"tenant",
        "generate.kyverno.io/policy-namespace":"","generate.kyverno.io/rule-name":"%3",
        "generate.kyverno.io/trigger-group":"","generate.kyverno.io/trigger-version":"v1",
        "generate.kyverno.io/trigger-kind":"Namespace","generate.kyverno.io/trigger-namespace":"",
        "generate.kyverno.io/trigger-uid":"%4"}},%5})",
             {kind, ns, rule, UidOf(cluster_.server().Find("namespaces//" + ns)), content}),
        "background-controller");
  };
  generate("ConfigMap", "deny", Fill(R"("data":{"v":"%1"})", {revision_}));
  generate("RoleBinding", "access", BindingFor("tenant-" + revision_));
}

void NamespaceActor::Label(unsigned number, const std::string& key, const std::string& json) {
  cluster_.Patch("namespaces//" + ShopName(number),
                 Fill(R"({"metadata":{"labels":{"%1":%2}}})", {key, json}));
}

void NamespaceActor::CopyDeny(unsigned number, bool keeps_managed_fields) {
  // Within a second of the original's last write, no timestamp could tell the two apart.
  constexpr std::uint64_t kOldEnoughMilliseconds = 2000;
  const Value original = cluster_.server().Find(Fill("configmaps/%1/deny", {ShopName(number)}));
  if (original.is_null()) return;
  cluster_.RunFor(kOldEnoughMilliseconds);
  base::Arena& arena = cluster_.server().arena();
  const Value name = doc::MakeString(arena, "copy-" + Next());
  cluster_.Restore(background::WithMetadata(original, "name", name, arena), keeps_managed_fields,
                   "ann");
}

void NamespaceActor::DelayWrites(Dice& dice) {
  constexpr std::array<std::uint64_t, 8> kDelays = {0, 200, 1000, 1000, 3000, 3000, 10'000, 60'000};
  constexpr std::array<std::string_view, 4> kKinds = {"Secret", "Secret", "ConfigMap",
                                                      "RoleBinding"};
  const std::uint64_t delay = kDelays[dice.Below(kDelays.size())];
  // A long delay concerns only one Namespace, because a backlog would otherwise last for minutes.
  const std::string ns =
      delay > 3000 || dice.Chance(40) ? ShopName(kBusyShops[dice.Below(kBusyShops.size())]) : "";
  longest_delay_milliseconds_ = std::max(longest_delay_milliseconds_, delay);
  cluster_.DelayWrites([delay, ns, kind = kKinds[dice.Below(kKinds.size())]](const Value& object) {
    const bool is_delayed = object.StringAt("kind") == kind && !PolicyOf(object).empty() &&
                            (ns.empty() || MetadataField(object, "namespace") == ns);
    return is_delayed ? delay : 0;
  });
}

void NamespaceActor::Rotate() {
  cluster_.Patch("secrets/vault/pull", Fill(R"({"stringData":{"v":"%1"}})", {Next()}));
}

void NamespaceActor::ComeToRest() {
  // A leader starts, publishes its backlog and saves its checkpoint within this time.
  constexpr std::uint64_t kUntilSavedMilliseconds = 6000;
  constexpr std::uint64_t kLongestWorkMilliseconds = 300'000;
  // After a crash, a replica that has just started takes the Lease within this time.
  constexpr std::uint64_t kUntilRecoveredMilliseconds = 25'000;
  cluster_.Heal();
  cluster_.DelayWrites({});
  cluster_.StartReplicas();
  const std::uint64_t disturbance =
      std::exchange(is_disturbed_, false) ? kUntilRecoveredMilliseconds : 0;
  cluster_.RunFor(std::max(disturbance, std::exchange(longest_delay_milliseconds_, 0)));
  const std::uint64_t end = cluster_.now() + kLongestWorkMilliseconds;
  const auto is_deleting = [this] {
    return std::ranges::count(cluster_.Listed(), BacklogState::kDeleting,
                              &background::Backlog::Item::state) != 0;
  };
  do {
    cluster_.RunFor(kUntilSavedMilliseconds);
  } while ((cluster_.HasQueuedWork() || is_deleting()) && cluster_.now() < end);
}

void NamespaceActor::CauseBacklog(Dice& dice) {
  const std::uint64_t kind = dice.Below(3);
  if (kind == 0 && !std::exchange(has_had_burst_, true)) {
    for (unsigned i = 0; i < kShops; ++i) cluster_.Create(TenantNamespace("new-" + Next()));
  } else if (kind == 1) {
    cluster_.Patch("clusterpolicies//tenant", TenantPolicy());
  } else {
    Rotate();
  }
}

// A pause makes sure that all of the work is queued before any of it starts.
void NamespaceActor::PlayInBacklog(const NamespaceStep& step, Dice& dice) {
  constexpr std::uint64_t kUntilPausedMilliseconds = 2500;
  constexpr std::uint64_t kUntilQueuedMilliseconds = 500;
  const std::string ns = ShopName(step.number);
  Label(step.number, "tenant", R"("yes")");
  ComeToRest();
  cluster_.Pause(true);
  cluster_.RunFor(kUntilPausedMilliseconds);
  std::string key = Fill("configmaps/%1/deny", {ns});
  if (step.action == NamespaceAction::kTenantAmongRepairs) {
    for (unsigned number = kFirstShop; number != kFirstShop + kShops; ++number)
      cluster_.Delete(Fill("configmaps/%1/deny", {ShopName(number)}));
  } else {
    CauseBacklog(dice);
  }
  cluster_.RunFor(kUntilQueuedMilliseconds);
  if (step.action == NamespaceAction::kRepairInBacklog) {
    cluster_.Delete(key);
  } else if (step.action == NamespaceAction::kRevokeInBacklog) {
    Label(step.number, "tenant", "null");
    key = Fill("rolebindings/%1/access", {ns});
  } else {
    const std::string newcomer = "new-" + Next();
    cluster_.Create(TenantNamespace(newcomer));
    key = Fill("configmaps/%1/deny", {newcomer});
  }
  cluster_.RunFor(kUntilQueuedMilliseconds);
  urgent_writes_.push_back({key, cluster_.server().log().size()});
  // The judge takes the order of the writes for that of the jobs. No queue can keep other jobs from
  // overtaking a thread that stalls.
  cluster_.AllowLateThreads(false);
  cluster_.Pause(false);
  ComeToRest();
  cluster_.AllowLateThreads(true);
}

void NamespaceActor::Play(const NamespaceStep& step) {
  using enum NamespaceAction;
  constexpr std::array kFaults = {Action::kRestart, Action::kCrash, Action::kLag, Action::kHeal};
  Dice dice(step.choices);
  const std::string ns = ShopName(step.number);
  const auto toggle = [&](const std::string& key, const std::string& value) {
    const bool has_label =
        LabelsOf(cluster_.server().Find("namespaces//" + ns)).Find(key) != nullptr;
    Label(step.number, key, has_label ? "null" : Fill(R"("%1")", {value}));
  };
  if (step.action == kToggleTenant) toggle("tenant", "yes");
  if (step.action == kToggleTeam) toggle("team", HomeOfTeam(step.number));
  if (step.action == kUpdate) Label(step.number, "step", Fill(R"("%1")", {Next()}));
  if (step.action == kDeleteDeny) cluster_.Delete(Fill("configmaps/%1/deny", {ns}));
  if (step.action == kCopyDeny) CopyDeny(step.number, dice.Chance(50));
  if (step.action == kRotate) Rotate();
  if (step.action == kEditPolicy) cluster_.Patch("clusterpolicies//tenant", TenantPolicy());
  if (step.action == kDelayWrites) DelayWrites(dice);
  if (step.action == kStopReplicas) cluster_.StopReplicas();
  if (step.action == kFault) PlayFault(cluster_, kFaults[dice.Below(kFaults.size())]);
  if (step.action == kFault) is_disturbed_ = true;
  if (step.action > kFault) PlayInBacklog(step, dice);
  if (step.action != kStopReplicas && dice.Chance(30)) cluster_.StartReplicas();
  cluster_.RunFor(step.wait);
}

}  // namespace portcullis::simulation
