// Situations in which workloads share a claim and a password, and the one in their labels goes.

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "change_history.h"
#include "example.h"
#include "model.h"
#include "share_history.h"
#include "team_cluster.h"

namespace portcullis::simulation {
namespace {

constexpr const char* kSharedClaim = "persistentvolumeclaims/team-0/files-red";
constexpr const char* kSharedPassword = "secrets/team-0/password-red";
constexpr std::uint64_t kPromptMilliseconds = 1000;

class SharedData : public Cluster {
 public:
  explicit SharedData(const ShareHistory& history, std::uint64_t seed = 1)
      : Cluster(seed, history.settings, QuietLog()), history_(history), actor_(*this, history_) {}

  // Creates a workload with the label `red`, and returns its key after `wait` milliseconds.
  std::string Add(std::uint64_t wait = kPromptMilliseconds, bool is_second_kind = false) {
    const std::string key = actor_.Create("red", is_second_kind);
    RunFor(wait);
    return key;
  }
  void Remove(const std::string& key, std::uint64_t wait = kUntilListed) {
    Delete(key);
    RunFor(wait);
  }
  void Play(const ShareStep& step) { actor_.Play(step); }
  // The next leader cannot list StatefulSets for that long. It leads once this returns.
  void RestartBusy(std::uint64_t milliseconds) {
    ThrottleLists("statefulsets", milliseconds);
    StopReplicas();
    StartReplicas();
    RunFor(2 * kPromptMilliseconds);
  }
  // Returns the UIDs of those of the claim and the password that exist.
  Names Uids() {
    Names out{UidOf(server().Find(kSharedClaim)), UidOf(server().Find(kSharedPassword))};
    out.erase("");
    return out;
  }
  bool HasReplaced(const Names& before) {
    Names all = Uids();
    all.insert(before.begin(), before.end());
    return before.size() == 2 && all.size() == 4;
  }

 private:
  const ShareHistory history_;
  ShareActor actor_;
};

void AReplacementKeepsTheData() {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    SharedData c({.is_cel = seed % 2 == 0, .reads_requester = true}, seed);
    const std::string old = c.Add();
    const Names before = c.Uids();
    const std::string next = c.Add(0);
    c.Remove(old);
    Expect(before.size() == 2 && c.Uids() == before);
    c.Remove(next, kPromptMilliseconds);
    Expect(c.Uids().empty());
  }
}

void ADeletionWaitsUntilAllKindsAreListed() {
  for (const Workloads workloads : {Workloads::kBothInOnePolicy, Workloads::kBothInTwoPolicies}) {
    SharedData c({.workloads = workloads});
    const std::string tool = c.Add();
    c.Add(kUntilListed, /*is_second_kind=*/true);
    c.Patch(tool, R"({"metadata":{"labels":{"owns":"yes"}}})");
    c.RunFor(kUntilListed);
    const Names before = c.Uids();
    c.RestartBusy(2 * kResyncPeriod);
    c.Remove(tool);
    Expect(ListedNames(c, BacklogState::kPending).size() == 1);
    c.RunFor(3 * kResyncPeriod);
    Expect(before.size() == 2 && c.Uids() == before);
    Expect(ListedNames(c, BacklogState::kPending).empty());
    Expect(
        LabelsOf(c.server().Find(kSharedPassword)).StringAt("generate.kyverno.io/trigger-kind") ==
        "StatefulSet");
  }
}

void AWorkloadThatAppearsDuringTheWaitGetsNewData() {
  for (const bool is_cel : {false, true}) {
    for (const bool reads_requester : {false, true}) {
      SharedData c({.is_cel = is_cel,
                    .reads_requester = reads_requester,
                    .workloads = Workloads::kBothInOnePolicy});
      const std::string old = c.Add(kUntilListed);
      const Names before = c.Uids();
      c.RestartBusy(kGracePeriod);
      c.Remove(old, kPromptMilliseconds);
      c.Add();
      Expect(c.Uids() == before);
      c.RunFor(kResyncPeriod);
      Expect(c.HasReplaced(before));
    }
  }
}

// The data must not go back to the StatefulSet with labels that still name a Deployment, or the
// StatefulSet would be looked for among Deployments, and taken for deleted.
void DataGoesBackOnlyToAListedWorkload() {
  for (const bool is_cel : {false, true}) {
    SharedData c({.is_cel = is_cel, .workloads = Workloads::kBothInOnePolicy});
    const std::string old = c.Add(kUntilListed, /*is_second_kind=*/true);
    const Names before = c.Uids();
    c.RestartBusy(kResyncPeriod);
    c.Remove(c.Add(), 5 * kPromptMilliseconds);
    c.Add(0);
    c.Remove(old, 3 * kResyncPeriod);
    Expect(before.size() == 2 && c.Uids() == before);
  }
}

// Its Pods have found the claim under its name, and may have stored their data there.
void AWorkloadThatHasWaitedForAMinuteKeepsTheData() {
  SharedData c({.workloads = Workloads::kBothInOnePolicy});
  const std::string old = c.Add(kUntilListed);
  const Names before = c.Uids();
  c.RestartBusy(4 * kResyncPeriod);
  c.Remove(old, kPromptMilliseconds);
  c.Add(6 * kResyncPeriod);
  Expect(before.size() == 2 && c.Uids() == before);
}

void AVisitorGivesTheDataBackWhileItsWatchIsSilent() {
  SharedData c({});
  c.Play({.action = ShareAction::kCreate, .data = "blue"});
  c.StallGeneratedWatches(kGracePeriod);
  c.Add();
  const Names before = c.Uids();
  c.Remove(c.Add(), 2 * kGracePeriod);
  Expect(before.size() == 2 && c.Uids() == before);
}

void DataGoesWithAnHeirWhileItsWatchIsSilent() {
  SharedData c({});
  const std::string heir = c.Add(kUntilListed);
  const std::string owner = c.Add(kUntilListed);
  const Names before = c.Uids();
  c.StallGeneratedWatches(kResyncPeriod);
  c.Remove(owner, kPromptMilliseconds);
  c.Remove(heir, kPromptMilliseconds);
  c.Add();
  Expect(c.HasReplaced(before));
}

void DataGoesWithAnHeirThatIsDeletedDuringTheHandover() {
  for (std::uint64_t gap = 0; gap <= 100; gap += 10) {
    SharedData c({});
    const std::string heir = c.Add();
    const std::string owner = c.Add();
    const Names before = c.Uids();
    c.Remove(owner, gap);
    c.Remove(heir, kPromptMilliseconds);
    c.Add();
    Expect(c.HasReplaced(before));
  }
}

// The rule learns of both workloads from their recorded requests.
void DataWaitsWhileTheWatchOfItsTriggersFails() {
  SharedData c({.reads_requester = true});
  c.ThrottleLists("deployments", 10 * kResyncPeriod);
  c.ExpireHistory();
  c.RunFor(kPromptMilliseconds);
  const std::string heir = c.Add();
  const Names before = c.Uids();
  c.Remove(c.Add(4 * kResyncPeriod), 10 * kResyncPeriod);
  Expect(before.size() == 2 && c.Uids() == before);
  c.Remove(heir);
  Expect(c.Uids().empty());
}

void AWorkloadWithoutARequestInheritsOnlyIrreplaceableData() {
  SharedData c({.is_cel = true, .reads_requester = true, .follows_kyverno = true});
  const Names before = c.Uids();
  const std::string visitor = c.Add(2 * kResyncPeriod);
  Expect(TriggerUidOf(c.server().Find(kSharedClaim)) == UidOf(c.server().Find(visitor)));
  c.Remove(visitor);
  Expect(before.size() == 2 && c.Uids() == before);
  Expect(c.server().Find("configmaps/team-0/notes-red").is_null());
  c.Remove("deployments/team-0/old");
  Expect(c.Uids().empty());
}

void DataThatMovesToAnotherPolicySurvivesItsOwner() {
  for (const bool reads_requester : {false, true}) {
    for (const std::uint64_t wait : {0U, 100U, 300U, 1000U}) {
      SharedData c({.is_cel = true, .reads_requester = reads_requester});
      c.Add();
      const std::string owner = c.Add();
      const Names before = c.Uids();
      c.Play({.action = ShareAction::kSplitPolicy, .wait = wait});
      c.Remove(owner, kResyncPeriod);
      Expect(before.size() == 2 && c.Uids() == before);
    }
  }
}

// A job of the unsplit policy writes the password after the split, so the next leader finds it
// newer than the policy. That leader runs an update before it can list the workloads.
void APasswordThatWasWrittenDuringASplitSurvivesAnUpdate() {
  SharedData c({.is_cel = true, .reads_requester = true, .workloads = Workloads::kBothInOnePolicy});
  const std::string owner = c.Add(3 * kResyncPeriod, /*is_second_kind=*/true);
  const Names before = c.Uids();
  c.DelayWrites([](const Value& object) -> std::uint64_t {
    return object.StringAt("kind") == "Secret" ? kPromptMilliseconds : 0;
  });
  c.Patch(owner, R"({"metadata":{"labels":{"by":"ann"}}})");
  c.RunFor(kPromptMilliseconds / 2);
  c.Play({.action = ShareAction::kSplitPolicy, .is_second_kind = true, .wait = 0});
  c.RestartBusy(kResyncPeriod);
  c.DelayWrites({});
  c.Patch(owner, R"({"metadata":{"labels":{"by":"bob"}}})");
  c.RunFor(4 * kResyncPeriod);
  Expect(before.size() == 2 && c.Uids() == before);
}

// The new workload's job takes the password under the unsplit policy, and ends after the split.
void APasswordThatIsTakenDuringASplitKeepsItsHeir() {
  SharedData c({.is_cel = true, .reads_requester = true, .follows_kyverno = true});
  c.RunFor(3 * kResyncPeriod);
  const Names before = c.Uids();
  c.DelayWrites([](const Value& object) -> std::uint64_t {
    return object.StringAt("kind") == "Secret" ? kPromptMilliseconds : 0;
  });
  const std::string visitor = c.Add(kPromptMilliseconds / 2);
  c.Play({.action = ShareAction::kSplitPolicy, .is_second_kind = true, .wait = kGracePeriod});
  c.Remove(visitor, kResyncPeriod);
  Expect(before.size() == 2 && c.Uids() == before);
}

// The StatefulSets' policy has kept the data for the Deployment, and a second StatefulSet takes it
// before the Deployment does. No watch shows either step.
void DataThatAnotherPolicyTakesStaysForItsFormerWorkload() {
  SharedData c({.workloads = Workloads::kBothInTwoPolicies});
  c.Play({.action = ShareAction::kCreate, .data = "blue"});
  c.StallGeneratedWatches(kResyncPeriod);
  const std::string first = c.Add(100, /*is_second_kind=*/true);
  const Names before = c.Uids();
  const std::string tool = c.Add(100);
  c.Remove(first, 200);
  c.Add(3 * kPromptMilliseconds, /*is_second_kind=*/true);
  Expect(TriggerUidOf(c.server().Find(kSharedClaim)) == UidOf(c.server().Find(tool)));
  c.Remove(tool, 3 * kResyncPeriod);
  Expect(before.size() == 2 && c.Uids() == before);
}

// An edit makes the first workload's run restore the labels, just after the second has taken the
// password. Returns whether the seed has led to that order.
bool APasswordWithRestoredLabelsKeepsItsHeir(std::uint64_t seed) {
  SharedData c({.is_cel = seed % 2 == 0}, seed);
  const std::string first = c.Add(kUntilListed);
  const std::string first_uid = UidOf(c.server().Find(first));
  const Names before = c.Uids();
  c.Pause(true);
  c.RunFor(3 * kPromptMilliseconds);
  c.Add();
  c.Patch(kSharedPassword, R"({"metadata":{"annotations":{"a":"b"}}})");
  c.RunFor(kPromptMilliseconds);
  c.StallGeneratedWatches(kResyncPeriod);
  c.DelayWrites([&first_uid](const Value& object) {
    return TriggerUidOf(object) == first_uid ? kPromptMilliseconds : 0;
  });
  c.Pause(false);
  c.RunFor(5 * kPromptMilliseconds);
  const bool is_restored = std::ranges::any_of(c.server().log(), [&](const Write& write) {
    return write.Key() == kSharedPassword && !write.before.is_null() &&
           TriggerUidOf(write.before) != first_uid && TriggerUidOf(write.after) == first_uid;
  });
  c.Remove(first, 3 * kResyncPeriod);
  Expect(before.size() == 2 && c.Uids() == before);
  return is_restored;
}

// Only the Deployment's recorded request shows that it wants the StatefulSet's data.
void DataStaysForAnotherPolicyWhoseWatchIsLate() {
  for (const bool is_cel : {false, true}) {
    SharedData c(
        {.is_cel = is_cel, .reads_requester = true, .workloads = Workloads::kBothInTwoPolicies});
    const std::string owner = c.Add(kUntilListed, /*is_second_kind=*/true);
    const Names before = c.Uids();
    c.StallWatches("deployments", kGracePeriod);
    const std::string heir = c.Add();
    c.Remove(owner, 3 * kResyncPeriod);
    Expect(before.size() == 2 && c.Uids() == before);
    c.Remove(heir, 3 * kResyncPeriod);
    Expect(c.Uids().empty());
  }
}

// The claim's deletion is waiting for a slow job when its policy is deleted.
void AWaitingDeletionDelaysNoRemovalOfItsRule() {
  TeamCluster c(1);
  const TeamCluster::Policy policy{.name = "old", .parts = {"files", "access"}, .is_cel = true};
  c.Apply(policy);
  for (const char* user : {"ann", "bob"}) c.Deploy(user);
  c.DelayWrites([](const Value& object) -> std::uint64_t {
    return MetadataField(object, "name") == "files-eve" ? 3 * kPromptMilliseconds : 0;
  });
  c.Create(R"({"kind":"Deployment","metadata":{"namespace":"team-0","name":"eve"}})");
  c.Delete("deployments/team-0/ann");
  c.RunFor(kPromptMilliseconds);
  c.Remove(policy);
  Expect(c.server().Find("rolebindings/team-0/access").is_null());
}

// The new policy takes the password over before it has listed all kinds of workload.
void APasswordThatMovesDuringAListKeepsItsHeir() {
  SharedData c({.is_cel = true, .reads_requester = true, .workloads = Workloads::kBothInOnePolicy});
  c.Add();
  const std::string owner = c.Add(3 * kResyncPeriod);
  const Names before = c.Uids();
  c.RestartBusy(kResyncPeriod);
  c.Play({.action = ShareAction::kSplitPolicy, .is_second_kind = true});
  c.Patch(owner, R"({"metadata":{"labels":{"by":"ann"}}})");
  c.RunFor(2 * kResyncPeriod);
  c.Remove(owner, kResyncPeriod);
  Expect(before.size() == 2 && c.Uids() == before);
}

// What remains of the old policy reads no requester, so it can tell that it no longer wants the
// claim for the workload from Kyverno's time.
void AClaimKeepsItsHeirUntilItHasMoved() {
  SharedData c({.is_cel = true, .reads_requester = true, .follows_kyverno = true});
  const Names before = c.Uids();
  c.Play({.action = ShareAction::kSplitPolicy, .is_second_kind = true});
  const std::string visitor = c.Add();
  c.Play({.action = ShareAction::kSplitPolicy});
  c.Remove(visitor, kResyncPeriod);
  Expect(before.size() == 2 && c.Uids() == before);
}

// No policy generates the claim any more, so neither workload has a reason to hand it over.
void AClaimThatHasLeftItsRuleStaysWithItsWorkload() {
  TeamCluster c(1);
  const TeamCluster::Policy policy{.name = "old", .parts = {"files", "claim"}, .is_cel = true};
  // Without this suffix, both workloads share the claim `files`.
  const std::string suffix = " + '-' + object.metadata.name";
  std::string json = policy.Json();
  c.Create(json.erase(json.find(suffix), suffix.size()));
  c.RunFor(kUntilListed);
  for (const char* user : {"ann", "bob"}) c.Deploy(user);
  const auto claim = [&c] { return c.server().Find("persistentvolumeclaims/team-0/files"); };
  const Value before = claim();
  c.GiveUpFirstPart(policy, /*is_split=*/true);
  c.RunFor(kResyncPeriod);
  Expect(!before.is_null() && doc::DataEqual(claim(), before));
  c.Undeploy("bob");
  Expect(UidOf(claim()) == UidOf(before));
  c.Undeploy("ann");
  Expect(claim().is_null());
}

// The edit keeps the new policy from taking the ConfigMap over for the remaining trigger.
void AnEditedObjectThatMayHaveMovedSurvivesItsOwner() {
  TeamCluster c(1);
  const TeamCluster::Policy policy{.name = "old", .parts = {"shared", "claim"}, .is_cel = true};
  c.Apply(policy);
  for (const char* user : {"ann", "bob"}) c.Deploy(user);
  const std::string shared = "configmaps/team-0/shared";
  const std::string before = UidOf(c.server().Find(shared));
  c.Pause(true);
  c.RunFor(kUntilListed);
  c.Patch(shared, R"({"data":{"v":"edited"}})");
  c.Apply({.name = "moved", .parts = {"shared"}, .is_cel = true});
  c.GiveUpFirstPart(policy, /*is_split=*/true);
  c.Undeploy("bob");
  c.Pause(false);
  c.RunFor(kResyncPeriod);
  Expect(!before.empty() && UidOf(c.server().Find(shared)) == before);
  Expect(ListedNames(c, BacklogState::kUnclaimed).contains("shared"));
  Expect(c.server().Find("configmaps/team-0/claim-bob").is_null());
}

void UnsharedDataGoesInTheMiddleOfASplit() {
  SharedData c({.is_cel = true});
  const std::string owner = c.Add();
  c.Play({.action = ShareAction::kSplitPolicy, .wait = 0});
  c.Remove(owner, 3 * kPromptMilliseconds);
  Expect(c.Uids().empty());
}

void DataWaitsForAnHeirThatCannotTakeItOver() {
  SharedData c({});
  const std::string old = c.Add();
  const Names before = c.Uids();
  c.Refuse([](const match::AdmissionRequest& request) {
    return request.operation == match::Operation::kUpdate;
  });
  const std::string next = c.Add();
  c.Remove(old, 3 * kResyncPeriod);
  Expect(before.size() == 2 && c.Uids() == before);
  c.Refuse({});
  c.Remove(next);
  Expect(c.Uids().empty());
}

// A workload comes while the deletion is refused, and fails to take the data over.
void ARefusedDeletionLooksForHeirsAgain() {
  SharedData c({.workloads = Workloads::kBothInOnePolicy});
  const std::string old = c.Add();
  const Names before = c.Uids();
  bool refuses_deletions = true;
  c.Refuse([&refuses_deletions](const match::AdmissionRequest& request) {
    return request.operation == match::Operation::kUpdate || refuses_deletions;
  });
  c.Remove(old, 2 * kResyncPeriod);
  c.Add(kUntilListed);
  refuses_deletions = false;
  c.RunFor(6 * kResyncPeriod);
  Expect(before.size() == 2 && c.Uids() == before);
}

// The heir's update is refused for a moment, as by a webhook that is being replaced.
void AnHeirSurvivesABriefRefusal() {
  TeamCluster c(1);
  c.Apply({.name = "access", .parts = {"access"}});
  c.Deploy("ann");
  c.Deploy("bob");
  const auto uid_of_binding = [&c] { return UidOf(c.server().Find("rolebindings/team-0/access")); };
  const std::string before = uid_of_binding();
  c.Refuse([](const match::AdmissionRequest& request) {
    return request.operation == match::Operation::kUpdate;
  });
  c.Patch("deployments/team-0/ann", R"({"metadata":{"labels":{"by":"ann"}}})");
  c.RunFor(kPromptMilliseconds);
  c.Delete("deployments/team-0/bob");
  c.RunFor(kPromptMilliseconds);
  c.Refuse({});
  c.RunFor(kResyncPeriod);
  Expect(!before.empty() && uid_of_binding() == before);
  c.Undeploy("ann");
  Expect(uid_of_binding().empty());
}

// An edit of the binding starts a run, which can find the trigger gone before the watch has shown
// the trigger that replaces it.
void ABindingWaitsForALateWatch() {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    TeamCluster c(seed);
    c.Apply({.name = "access", .parts = {"access"}});
    c.Deploy("ann");
    const std::string binding = "rolebindings/team-0/access";
    const std::string before = UidOf(c.server().Find(binding));
    c.Disturb({.lag = 2500});
    c.Patch(binding, R"({"metadata":{"labels":{"edited":"yes"}}})");
    c.Create(R"({"kind":"Deployment","metadata":{"namespace":"team-0","name":"bob"}})");
    c.Delete("deployments/team-0/ann");
    c.RunFor(kResyncPeriod);
    Expect(!before.empty() && UidOf(c.server().Find(binding)) == before);
  }
}

void ABrokenWatchDelaysTheEndOfAccessByAtMostAMinute() {
  TeamCluster c(1);
  c.Apply({.name = "access", .parts = {"access"}});
  c.Deploy("ann");
  const auto has_binding = [&c] {
    return !c.server().Find("rolebindings/team-0/access").is_null();
  };
  c.ThrottleLists("deployments", 10 * kResyncPeriod);
  c.ExpireHistory();
  c.RunFor(kPromptMilliseconds);
  c.Delete("deployments/team-0/ann");
  c.Patch("rolebindings/team-0/access", R"({"metadata":{"labels":{"edited":"yes"}}})");
  c.RunFor(kUntilListed);
  Expect(has_binding());
  c.RunFor(60'000 - kUntilListed);
  Expect(!has_binding());
}

void ObjectsThatNoWatchHasShownAreForgottenWithTheirTrigger() {
  SharedData c({});
  c.Play({.action = ShareAction::kCreate, .data = "blue"});
  c.StallGeneratedWatches(kGracePeriod);
  c.Remove(c.Add(), 2 * kPromptMilliseconds);
  Expect(c.Uids().empty());
  c.ExpireHistory();
  c.RunFor(4 * kResyncPeriod);
  Names pending;
  for (std::uint64_t left = 2 * kResyncPeriod; left != 0; left -= kPromptMilliseconds) {
    c.RunFor(kPromptMilliseconds);
    pending.merge(ListedNames(c, BacklogState::kPending));
  }
  Expect(!pending.contains("a deleted object"));
}

// The slow admission makes the claim look like a copy, and its trigger is gone before a retry.
void AClaimGoesWithItsTriggerAfterASlowCreationWithoutAnAnswer() {
  SharedData c({});
  c.DelayWrites([](const Value& object) -> std::uint64_t {
    return object.StringAt("kind") == "PersistentVolumeClaim" ? 3 * kPromptMilliseconds : 0;
  });
  c.Remove(c.Add(), 2 * kPromptMilliseconds - 100);
  c.Disturb({.lost_answers = 100});
  while (c.server().Find(kSharedClaim).is_null()) c.RunFor(1);
  c.Heal();
  Expect(MayPassForCopy(c.server().Find(kSharedClaim)));
  c.RunFor(kResyncPeriod);
  Expect(c.Uids().empty());
}

// A rejected request stays in the journal for 40 seconds.
void ARejectedRequestDelaysNoDeletion() {
  SharedData c({.reads_requester = true});
  const std::string old = c.Add();
  c.Create(R"({"kind":"Deployment","metadata":{"namespace":"team-0","name":"rejected",
      "labels":{"data":"red"}}})",
           kRejectedUser);
  c.RunFor(kGracePeriod);
  c.Remove(old, kPromptMilliseconds);
  Expect(c.Uids().empty());
}

void AHangingWebhookDelaysNoOtherRule() {
  TeamCluster c(1);
  c.Apply({.name = "access", .parts = {"access", "files"}});
  c.Create(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"slow"},
      "spec":{"rules":[{"name":"r","match":{"any":[{"resources":{"kinds":["Job"]}}]},
      "generate":{"apiVersion":"v1","kind":"ConfigMap","name":"slow","namespace":"team-0",
      "synchronize":true,"data":{"data":{"v":"1"}}}}]}})");
  c.RunFor(kUntilListed);
  c.Deploy("ann");
  const auto has = [&c](const char* key) { return !c.server().Find(key).is_null(); };
  Expect(has("rolebindings/team-0/access") && has("persistentvolumeclaims/team-0/files-ann"));
  c.DelayWrites([](const Value& object) -> std::uint64_t {
    return object.StringAt("kind") == "ConfigMap" ? 30'000 : 0;
  });
  c.Create(R"({"kind":"Job","metadata":{"namespace":"team-0","name":"job"}})");
  c.RunFor(kPromptMilliseconds);
  c.Delete("deployments/team-0/ann");
  c.RunFor(kPromptMilliseconds);
  Expect(!has("rolebindings/team-0/access") && !has("persistentvolumeclaims/team-0/files-ann"));
  c.RunFor(2 * kResyncPeriod);
}

}  // namespace

void RunShareExamples() {
  AReplacementKeepsTheData();
  ADeletionWaitsUntilAllKindsAreListed();
  AWorkloadThatAppearsDuringTheWaitGetsNewData();
  DataGoesBackOnlyToAListedWorkload();
  AWorkloadThatHasWaitedForAMinuteKeepsTheData();
  AVisitorGivesTheDataBackWhileItsWatchIsSilent();
  DataGoesWithAnHeirWhileItsWatchIsSilent();
  DataGoesWithAnHeirThatIsDeletedDuringTheHandover();
  DataWaitsWhileTheWatchOfItsTriggersFails();
  AWorkloadWithoutARequestInheritsOnlyIrreplaceableData();
  DataThatMovesToAnotherPolicySurvivesItsOwner();
  APasswordThatWasWrittenDuringASplitSurvivesAnUpdate();
  APasswordThatIsTakenDuringASplitKeepsItsHeir();
  DataThatAnotherPolicyTakesStaysForItsFormerWorkload();
  bool has_restored_labels = false;
  for (std::uint64_t seed = 1; seed <= 10; ++seed)
    has_restored_labels |= APasswordWithRestoredLabelsKeepsItsHeir(seed);
  Expect(has_restored_labels);
  DataStaysForAnotherPolicyWhoseWatchIsLate();
  AWaitingDeletionDelaysNoRemovalOfItsRule();
  APasswordThatMovesDuringAListKeepsItsHeir();
  AClaimKeepsItsHeirUntilItHasMoved();
  AClaimThatHasLeftItsRuleStaysWithItsWorkload();
  AnEditedObjectThatMayHaveMovedSurvivesItsOwner();
  UnsharedDataGoesInTheMiddleOfASplit();
  DataWaitsForAnHeirThatCannotTakeItOver();
  ARefusedDeletionLooksForHeirsAgain();
  AnHeirSurvivesABriefRefusal();
  ABindingWaitsForALateWatch();
  ABrokenWatchDelaysTheEndOfAccessByAtMostAMinute();
  ObjectsThatNoWatchHasShownAreForgottenWithTheirTrigger();
  AClaimGoesWithItsTriggerAfterASlowCreationWithoutAnAnswer();
  ARejectedRequestDelaysNoDeletion();
  AHangingWebhookDelaysNoOtherRule();
}

}  // namespace portcullis::simulation
