// What teams do after a cut-over, and the end of their migration, in the simulated cluster.

#include <algorithm>
#include <functional>
#include <string>

#include "background/triggers/journal/journal.h"
#include "background/triggers/model/checkpoint.h"
#include "example.h"
#include "model.h"

namespace portcullis::simulation {
namespace {

// `match` has further members of the resource filter, and `rest` those of the rule.
void AddRule(Example& e, const std::string& match, const std::string& rest) {
  Expect(e.cluster()
             .Create(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy",
    "metadata":{"name":"added"},"spec":{"rules":[{
    "match":{"any":[{"resources":{"kinds":["Deployment"])" +
                     match + "}}]}," + rest + "}]}}")
             .ok());
  e.cluster().RunFor(kUntilListed);
}

void AddMutation(Example& e, const std::string& operation) {
  AddRule(e, R"(,"operations":[")" + operation + R"("])",
          R"("name":"r","mutate":{"mutateExistingOnPolicyUpdate":true,
    "targets":[{"apiVersion":"v1","kind":"ConfigMap","namespace":"shop","name":"data-web-3"}],
    "patchStrategicMerge":{"data":{"v":"mutated"}}})");
}

void ServeMutatingPolicies(Example& e) {
  e.cluster().server().AddResource({.group = "policies.kyverno.io",
                                    .version = "v1",
                                    .plural = "mutatingpolicies",
                                    .kind = "MutatingPolicy",
                                    .has_status = true});
  e.Restart();
}

void ExpectAnOldDeletionToSpareANewTarget(Example& e) {
  e.cluster().Delete(kForeignKey);
  e.Do(kDelete, 0);
  e.cluster().Create(R"({"kind":"ConfigMap","metadata":{"namespace":"shop","name":"data-web-3"}})");
  e.cluster().RunFor(kResyncPeriod);
  Expect(e.ValueOf(kForeignKey).empty());
  e.Do(kDelete, 1);
  Expect(e.ValueOf(kForeignKey) == "mutated");
}

void HoldsOutlastThePredictionUntilTheirUserEndsThem(Example& e) {
  e.Begin({.data = Form::kOperations, .password = Form::kClassic, .budget = true});
  e.Do(kEdit, 0, "data");
  e.Do(kEdit, 0, "password");
  e.Do(kScale, 0);
  e.StopPredicting();
  e.Do(kRenamePolicy);
  e.Do(kUpdate, 0);
  e.Do(kEdit, 1, "data");
  e.Do(kScale, 1);
  Expect(!e.IsEdited("data", 1));
  Expect(e.ValueOf("budget", 1) == "gone");
  e.Restart();
  Expect(e.Held() == Names{"data-web-0", "password-web-0", "budget-web-0"});
  e.Do(kRelease, 0, "data");
  e.Do(kRelease, 0, "password");
  e.Do(kDeleteObject, 0, "budget");
  e.Do(kEdit, 0, "data");
  Expect(!e.IsEdited("data", 0) && !e.IsEdited("password", 0));
  Expect(e.Held().empty());
}

void AnEditOutlastsTheHoldOfADeletion(Example& e) {
  e.Begin({.clone = Form::kOperations});
  e.Do(kCreate, 2);
  e.cluster().StopReplicas();
  e.DoAtOnce({{kEdit, 0, "clone"}, {kRemoveKey, 1, "clone"}, {kDeleteSource}});
  e.Start();
  e.StopPredicting();
  e.Do(kRotate);
  Expect(e.IsEdited("clone", 0) && e.Held() == Names{"clone-web-0", "clone-web-1"});
  Expect(e.ValueOf("clone", 2) == e.ValueOf(kSourceKey));
}

void AHeldEditOutlastsASecondRenaming(Example& e) {
  e.Begin({.password = Form::kClassic});
  e.Do(kEdit, 0, "password");
  e.Do(kRenamePolicy);
  e.DoAtOnce({{kRenamePolicy, 0, "password", 300}, {kUpdate, 0, "password", kUntilListed}});
  Expect(e.IsEdited("password", 0));
  Expect(e.Held() == Names{"password-web-0"});
}

void ExpectTheTargetToOutlastThePrediction(Example& e) {
  e.StopPredicting();
  Expect(e.Held() == Names{"data-web-3"});
  Expect(e.ValueOf(kForeignKey) == "foreign");
  e.Do(kCreate, 2);
  Expect(e.ValueOf(kForeignKey) == "mutated");
}

void AHeldTargetOutlastsThePrediction(Example& e) {
  e.Begin({});
  AddMutation(e, "CREATE");
  ExpectTheTargetToOutlastThePrediction(e);
}

void ARetryReleasesATargetUnderANewLeader(Example& e) {
  e.Begin({});
  AddMutation(e, "CREATE");
  e.Restart();
  e.cluster().Patch(kForeignKey, R"({"metadata":{"annotations":{"portcullis/overwrite":"true"}}})");
  Expect(e.ValueOf(kForeignKey) == "foreign");
  e.cluster().Patch("leases/portcullis/portcullis",
                    R"({"metadata":{"annotations":{"portcullis/retry-triggers":"1"}}})");
  e.cluster().RunFor(3000);  // the first resync comes later
  Expect(e.ValueOf(kForeignKey) == "mutated");
}

void ARequestEndsNoHoldThatItKeptBeforeTheSwitch(Example& e) {
  e.Begin({});
  ServeMutatingPolicies(e);
  e.cluster().Create(R"({"apiVersion":"policies.kyverno.io/v1","kind":"MutatingPolicy",
    "metadata":{"name":"added"},"spec":{"evaluation":{"mutateExisting":{"enabled":true}},
    "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
      "operations":["CREATE","UPDATE"],"resources":["deployments"]}]},
    "targetMatchConstraints":{"objectSelector":{},"resourceRules":[{"apiGroups":[""],
      "apiVersions":["v1"],"resources":["configmaps"]}]},
    "mutations":[{"patchType":"JSONPatch","jsonPatch":{"expression":
      "[JSONPatch{op: 'add', path: '/data/v', value: 'mutated'}]"}}]}})");
  e.cluster().RunFor(kUntilListed);
  e.StopPredicting();
  e.Do(kUpdate, 0);
  Expect(e.Held() == Names{"data-web-3"});
  Expect(e.ValueOf(kForeignKey) == "foreign");
  e.cluster().Patch(kForeignKey, R"({"metadata":{"annotations":{"portcullis/overwrite":"true"}}})");
  e.Do(kUpdate, 0);
  Expect(e.ValueOf(kForeignKey) == "mutated");
}

void AnObjectUnderAnExceptionIsListed(Example& e) {
  const auto unclaimed = [&] {
    e.cluster().RunFor(kUntilListed);
    return ListedNames(e.cluster(), background::BacklogState::kUnclaimed);
  };
  e.BeginAsGiven({.budget = true});
  e.cluster().server().AddResource({.group = "kyverno.io",
                                    .version = "v2",
                                    .plural = "policyexceptions",
                                    .kind = "PolicyException",
                                    .namespaced = true});
  e.cluster().Create(R"({"apiVersion":"kyverno.io/v2","kind":"PolicyException",
    "metadata":{"namespace":"shop","name":"web"},"spec":{
    "exceptions":[{"policyName":"budget","ruleNames":["r"]}],
    "match":{"any":[{"resources":{"kinds":["Deployment"],"names":["web-0"]}}]}}})");
  Expect(unclaimed() == Names{"budget-web-0"});
  e.Restart();
  Expect(unclaimed() == Names{"budget-web-0"});
  e.cluster().Delete("policyexceptions/shop/web");
  Expect(unclaimed().empty());
  Expect(e.ValueOf("budget", 0) == "budget");
}

void TheNextLeaderRunsRulesForAnExpiredObject(Example& e) {
  Setup setup{.budget = true};
  setup.settings.cleans_up = true;
  e.BeginAsGiven(setup);
  e.cluster().Create(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy",
    "metadata":{"name":"added"},"spec":{"rules":[{"name":"r",
    "match":{"any":[{"resources":{"kinds":["ConfigMap"],"operations":["DELETE"]}}]},
    "generate":{"apiVersion":"v1","kind":"ConfigMap","namespace":"shop","name":"added-web-0",
    "data":{"data":{"v":"made"}}}}]}})");
  e.cluster().RunFor(kUntilListed);
  e.Do(kDelete, 1);  // the rule's own deletion triggers nothing
  Expect(e.ValueOf("budget", 1) == "gone" && e.ValueOf("added", 0) == "gone");
  e.cluster().Delete(kBudgetKey);  // or it would take the label off again
  e.cluster().Patch(ObjectKey("budget", 0),
                    R"({"metadata":{"labels":{"cleanup.kyverno.io/ttl":"2020-01-01"},
    "annotations":{"cleanup.kyverno.io/propagation-policy":"Background"}}})");
  const std::uint64_t end = e.cluster().now() + 3 * kResyncPeriod;
  while (e.ValueOf("budget", 0) != "gone" && e.cluster().now() < end) e.cluster().RunFor(1);
  Expect(e.ValueOf("budget", 0) == "gone" && e.ValueOf("added", 0) == "gone");
  e.Do(kCrash);
  e.cluster().RunFor(2 * kResyncPeriod);
  Expect(e.ValueOf("added", 0) == "made");
}

void ADeletionWithoutItsTargetIsFinished(Example& e) {
  e.BeginAsGiven({});
  AddMutation(e, "DELETE");
  ExpectAnOldDeletionToSpareANewTarget(e);
}

void AReturningSourceLeavesWhatATeamHasMadeItsOwn(Example& e) {
  e.Begin({.clone = Form::kClassic});
  e.Do(kCreate, 2);
  e.Do(kDeleteSource);
  e.cluster().Patch(ObjectKey("clone", 1), R"({"metadata":{"labels":null}})");
  e.Do(kReplace, 0, "clone");
  e.cluster().RunFor(2 * kGracePeriod);
  e.Do(kRotate);
  Expect(e.IsEdited("clone", 0));
  Expect(e.ValueOf("clone", 1) == "first");
  Expect(e.ValueOf("clone", 2) == e.ValueOf(kSourceKey));
}

void AnEditOfATerminatingObjectIsUndone(Example& e) {
  e.BeginAsGiven({.budget = true});
  e.cluster().Patch(ObjectKey("budget", 0), R"({"metadata":{"finalizers":["example.com/keep"]}})");
  e.Do(kDeleteObject, 0, "budget");
  e.Do(kEdit, 0, "budget");
  Expect(e.ValueOf("budget", 0) == "budget");
  e.cluster().Patch(ObjectKey("budget", 0), R"({"metadata":{"finalizers":null}})");
  e.cluster().RunFor(kUntilListed);
  Expect(e.ValueOf("budget", 0) == "budget");
}

void AStoredRuleWithoutANameDeletesItsObjects(Example& e) {
  e.BeginAsGiven({});
  AddRule(e, "", R"("name":"","generate":{"apiVersion":"v1","kind":"ConfigMap","namespace":"shop",
    "name":"added-web-2","synchronize":true,"data":{"data":{"v":"made"}}})");
  e.Do(kCreate, 2);
  e.Restart();
  Expect(e.ValueOf("added", 2) == "made");
  e.Do(kDelete, 2);
  Expect(e.ValueOf("added", 2) == "gone");
}

void ACloneLosesItsTrackingOnlyWithAChange(Example& e) {
  const std::string tracking =
      R"({"metadata":{"annotations":{"argocd.argoproj.io/tracking-id":"vault"}}})";
  const auto is_tracked = [&] {
    return !doc::FieldAt(e.cluster().server().Find(ObjectKey("clone", 0)),
                         {"metadata", "annotations"})
                .is_null();
  };
  e.Begin({.clone = Form::kOperations});
  e.cluster().Patch(kSourceKey, tracking);
  e.Do(kRotate);
  Expect(!is_tracked());
  e.cluster().StopReplicas();
  e.cluster().Patch(ObjectKey("clone", 0), tracking, {}, "portcullis");  // an earlier release
  e.Start();
  Expect(is_tracked() && e.Held().empty());
  e.Do(kRotate);
  Expect(!is_tracked() && e.ValueOf("clone", 0) == e.ValueOf(kSourceKey));
}

void AChangeOfASecretCostsWhatItTouches(Example& e) {
  for (const std::string selector : {R"("matchLabels":{"for":"{{request.namespace}}"})",
                                     R"("matchExpressions":[{"key":"for","operator":"Exists"}])"}) {
    e.BeginAsGiven({});
    AddRule(e, R"(,"names":["web-0"])",
            R"("name":"r","generate":{"namespace":"shop","synchronize":true,"generateExisting":true,
    "cloneList":{"namespace":"vault","kinds":["v1/Secret"],"selector":{)" +
                selector + "}}}");
    const auto runs_for = [&](const std::string& patch) {
      const unsigned before = e.cluster().observations().trigger_reads;
      e.cluster().Patch(kSourceKey, patch);
      e.cluster().RunFor(1000);
      return e.cluster().observations().trigger_reads != before;
    };
    Expect(!runs_for(R"({"stringData":{"v":"second"}})"));
    Expect(runs_for(R"({"metadata":{"labels":{"for":"shop"}}})"));
    Expect(e.ValueOf("secrets/shop/source") == "second");
    Expect(runs_for(R"({"metadata":{"labels":null}})"));
  }
}

void AMutatingPolicyWithoutItsTargetIsFinished(Example& e) {
  e.BeginAsGiven({});
  ServeMutatingPolicies(e);
  e.cluster().Create(R"x({"apiVersion":"policies.kyverno.io/v1","kind":"MutatingPolicy",
    "metadata":{"name":"added"},"spec":{"evaluation":{"mutateExisting":{"enabled":true}},
    "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
      "operations":["DELETE"],"resources":["deployments"]}]},
    "targetMatchConstraints":{"expression":"resource.Get('v1', 'configmaps', 'shop', 'data-web-3')"},
    "mutations":[{"patchType":"JSONPatch","jsonPatch":{"expression":
      "[JSONPatch{op: 'add', path: '/data', value: {'v': 'mutated'}}]"}}]}})x");
  e.cluster().RunFor(kUntilListed);
  ExpectAnOldDeletionToSpareANewTarget(e);
}

// Stops the replicas first.
void EditCheckpoint(Example& e, const std::function<void(background::Checkpoint&)>& edit) {
  const std::string key = "secrets/portcullis/portcullis-journal-0";
  e.cluster().StopReplicas();
  background::Checkpoint checkpoint = *background::Checkpoint::Parse(
      Unpacked(doc::MapAt(e.cluster().server().Find(key), "data").StringAt("checkpoint")));
  edit(checkpoint);
  Expect(e.cluster()
             .Patch(key, R"({"data":{"checkpoint":")" + background::PackEntry(checkpoint.ToJson()) +
                             R"("}})")
             .ok());
}

void DropWhatVersion02DoesNotKnow(background::Checkpoint& checkpoint) {
  checkpoint.upgraded_at.reset();
  for (auto& [id, record] : checkpoint.rules) record.held_targets.clear();
}

void AHeldTargetNeedsNoRoomInTheJournal(Example& e) {
  e.Begin({.once = true});
  EditCheckpoint(e, [](background::Checkpoint& checkpoint) {
    for (int i = 0; i < 5000; ++i)
      checkpoint.rules.at("ClusterPolicy//once/r")
          .held_targets.insert("other-" + std::to_string(i));
  });
  e.Start();
  AddMutation(e, "CREATE");
  ExpectTheTargetToOutlastThePrediction(e);
}

void ATargetThatVersion02HeldOutlastsThePrediction(Example& e) {
  e.Begin({});
  AddMutation(e, "CREATE");
  EditCheckpoint(e, DropWhatVersion02DoesNotKnow);
  ExpectTheTargetToOutlastThePrediction(e);
}

void AnUpgradeHoldsWhatWasRestoredBeforeIt(Example& e) {
  e.Begin({.clone = Form::kClassic});
  // Version 0.2 handles the trigger's creation, and leaves the restored object unclaimed.
  EditCheckpoint(e, DropWhatVersion02DoesNotKnow);
  e.cluster().Delete(ObjectKey("clone", 0));
  e.cluster().Create(R"({"kind":"Secret","stringData":{"v":"old"},"metadata":{"namespace":"shop",
    "name":"clone-web-0","labels":{"generate.kyverno.io/policy-name":"clone",
    "generate.kyverno.io/rule-name":"r","generate.kyverno.io/trigger-uid":"lost"}}})",
                     kBackupUser);
  e.Start();
  Expect(e.ValueOf("clone", 0) == "old" && e.Held() == Names{"clone-web-0"});
  e.Do(kRelease, 0, "clone");
  e.cluster().RunFor(kResyncPeriod);
  Expect(e.ValueOf("clone", 0) == "first");
  e.Do(kRestoreNamespace, 0, "clone");
  Expect(e.ValueOf("clone", 0) == e.ValueOf(kSourceKey) && e.Held().empty());
}

void AnAppliedObjectStaysWhenItsRuleReturns(Example& e) {
  for (const bool predicts : {false, true}) {
    for (const std::uint64_t absence : {std::uint64_t{0}, 2 * kGracePeriod}) {
      e.BeginAsGiven(
          {.settings = {.kyverno_compat = predicts}, .clone = Form::kClassic, .budget = true});
      e.DoAtOnce({{kApplyOwn, 0, "clone"}, {kApplyOwn, 0, "data", absence}, {kRecreatePolicy, 3}});
      e.Do(kRotate);
      e.Restart();
      e.Do(kUpdate, 0);
      Expect(e.ValueOf("budget", 0) == "own" && e.ValueOf("clone", 0) == "first");
      Expect(e.ValueOf("budget", 1) == "budget" && e.ValueOf("clone", 1) == e.ValueOf(kSourceKey));
      Expect(ListedNames(e.cluster(), background::BacklogState::kUnclaimed) ==
             Names{"budget-web-0", "clone-web-0"});
      e.cluster().Patch(ObjectKey("budget", 0), R"({"metadata":{"labels":null}})");
      e.Do(kDeleteObject, 0, "clone");
      Expect(e.ValueOf("budget", 0) == "own" && e.ValueOf("clone", 0) == e.ValueOf(kSourceKey));
    }
  }
}

void ApplyOwnBudget(Example& e) {
  e.cluster().Patch(ObjectKey("budget", 0), R"({"data":{"v":"own"},"metadata":{"annotations":
    {"kubectl.kubernetes.io/last-applied-configuration":"own"}}})",
                    {}, kApplyingUser);
  e.cluster().RunFor(kUntilListed);
}

void ExpectTheAppliedBudgetToStay(Example& e) {
  e.cluster().RunFor(kResyncPeriod);
  Expect(e.ValueOf("budget", 0) == "own" && e.Held().empty());
  Expect(ListedNames(e.cluster(), background::BacklogState::kUnclaimed) == Names{"budget-web-0"});
  Expect(std::ranges::count(
             e.cluster().Listed(),
             "kubectl -n shop label configmaps/budget-web-0 generate.kyverno.io/policy-name-",
             [](const auto& item) { return item.remedy.command; }) == 1);
  e.Do(kDeleteObject, 0, "budget");
  Expect(e.ValueOf("budget", 0) == "budget");
}

void AHeldObjectThatIsAppliedStaysWhenItsRuleReturns(Example& e) {
  for (const bool has_leader : {true, false}) {
    e.Begin({.budget = true});
    e.cluster().StopReplicas();
    e.Do(kDeletePolicy);
    e.Start();
    Expect(e.Held() == Names{"budget-web-0", "budget-web-1"});
    if (has_leader) ApplyOwnBudget(e);
    e.StopPredicting();
    e.cluster().StopReplicas();
    if (!has_leader) ApplyOwnBudget(e);
    e.Do(kRecreatePolicy, 3);
    e.Start();
    ExpectTheAppliedBudgetToStay(e);
  }
}

void AHeldObjectThatIsAppliedStaysWhenItsTriggerMatchesAgain(Example& e) {
  for (const bool predicts : {true, false}) {
    for (const bool has_leader : {true, false}) {
      e.Begin({.budget = true});
      e.Do(kScale, 0);
      if (!predicts) e.StopPredicting();
      Expect(e.Held() == Names{"budget-web-0"});
      if (!has_leader) e.cluster().StopReplicas();
      ApplyOwnBudget(e);
      if (has_leader) e.Restart();
      e.Do(kScale, 0);
      e.Start();
      ExpectTheAppliedBudgetToStay(e);
    }
  }
}

void AnotherRuleTakesOverAllButTheAppliedObject(Example& e) {
  e.BeginAsGiven({.budget = true});
  e.DoAtOnce({{kApplyOwn, 0, "data", 100}, {kEdit, 1, "budget"}});
  AddRule(e, "", R"("name":"r","generate":{"apiVersion":"v1","kind":"ConfigMap","namespace":"shop",
    "name":"budget-{{request.object.metadata.name}}","synchronize":true,"generateExisting":true,
    "data":{"data":{"v":"made"}}})");
  e.Restart();
  e.cluster().RunFor(kResyncPeriod);
  Expect(e.ValueOf("budget", 0) == "own" && e.ValueOf("budget", 1) == "made");
  Expect(ListedNames(e.cluster(), background::BacklogState::kUnclaimed) == Names{"budget-web-0"});
  e.Do(kDeleteObject, 0, "budget");
  Expect(e.ValueOf("budget", 0) == "made");
}

void AnUpdateBetweenTwoLeadersCutsNoGracePeriodShort(Example& e) {
  e.BeginAsGiven({.budget = true});
  e.Do(kRecreatePolicy, 0);
  e.cluster().StopReplicas();
  e.Do(kUpdate, 0);
  e.Start();
  Expect(e.ValueOf("budget", 0) == "budget");
  e.cluster().RunFor(kGracePeriod);
  Expect(e.ValueOf("budget", 0) == "gone");
}

void ATakeoverHoldsAnEditThatNoLeaderHasSeen(Example& e) {
  e.Begin({.password = Form::kClassic});
  e.cluster().StopReplicas();
  e.Do(kRestoreNamespace, 0);
  e.Do(kEdit, 0, "password");
  e.Start();
  Expect(e.Held() == Names{"password-web-0"});
  e.Do(kUpdate, 0);
  Expect(e.IsEdited("password", 0));
  e.Do(kRelease, 0, "password");
  Expect(!e.IsEdited("password", 0) && e.Held().empty());
}

// In some rounds, the watch has not even shown the restored object when the rule runs again.
void AnEditJustAfterATakeoverIsUndone(Example& e) {
  const auto is_taken_over = [&] {
    return TriggerUidOf(e.cluster().server().Find(ObjectKey("password", 0))) ==
           UidOf(e.cluster().server().Find(TriggerKey(0)));
  };
  e.BeginAsGiven({.password = Form::kClassic});
  e.Do(kLag);
  for (int round = 0; round < 100 && !e.ValueOf("password", 0).empty(); ++round) {
    e.DoAtOnce({{kRestoreNamespace}});
    for (std::uint64_t i = 0; i < kUntilListed && !is_taken_over(); ++i) e.cluster().RunFor(1);
    e.DoAtOnce({{kRemoveKey, 0, "password"}, {kScale, 0, "password", kUntilListed}});
  }
  Expect(is_taken_over() && !e.ValueOf("password", 0).empty());
}

}  // namespace

void RunDayTwoExamples() {
  for (const auto run : {HoldsOutlastThePredictionUntilTheirUserEndsThem,
                         AHeldTargetOutlastsThePrediction,
                         ARetryReleasesATargetUnderANewLeader,
                         ADeletionWithoutItsTargetIsFinished,
                         AReturningSourceLeavesWhatATeamHasMadeItsOwn,
                         AnEditOfATerminatingObjectIsUndone,
                         AStoredRuleWithoutANameDeletesItsObjects,
                         ACloneLosesItsTrackingOnlyWithAChange,
                         AChangeOfASecretCostsWhatItTouches,
                         ARequestEndsNoHoldThatItKeptBeforeTheSwitch,
                         AnObjectUnderAnExceptionIsListed,
                         TheNextLeaderRunsRulesForAnExpiredObject,
                         AHeldEditOutlastsASecondRenaming,
                         AnEditJustAfterATakeoverIsUndone,
                         AnEditOutlastsTheHoldOfADeletion,
                         ATakeoverHoldsAnEditThatNoLeaderHasSeen,
                         AMutatingPolicyWithoutItsTargetIsFinished,
                         AHeldTargetNeedsNoRoomInTheJournal,
                         ATargetThatVersion02HeldOutlastsThePrediction,
                         AnUpgradeHoldsWhatWasRestoredBeforeIt,
                         AnAppliedObjectStaysWhenItsRuleReturns,
                         AnotherRuleTakesOverAllButTheAppliedObject,
                         AnUpdateBetweenTwoLeadersCutsNoGracePeriodShort,
                         AHeldObjectThatIsAppliedStaysWhenItsRuleReturns,
                         AHeldObjectThatIsAppliedStaysWhenItsTriggerMatchesAgain}) {
    Example example;
    run(example);
  }
}

}  // namespace portcullis::simulation
