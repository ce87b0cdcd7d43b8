// Refused writes, waiting requests and waiting deletions that the seeded histories rarely reach.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <ranges>
#include <string>
#include <string_view>
#include <vector>

#include "change_history.h"
#include "example.h"
#include "model.h"
#include "namespace_history.h"
#include "team_cluster.h"

namespace portcullis::simulation {
namespace {

// One object for each part of the trigger's label `v`. `value` is CEL.
std::string GrantsPolicy(std::string_view value) {
  return Fill(R"x({"apiVersion":"policies.kyverno.io/v1","kind":"GeneratingPolicy",
      "metadata":{"name":"grants"},"spec":{"evaluation":{"synchronize":{"enabled":true}},
      "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
        "resources":["deployments"],"operations":["CREATE","UPDATE"]}]},
      "generate":[{"expression":"generator.Apply('shop', object.metadata.labels.v.split('.'))x"
              R"x(.map(g, {'apiVersion': dyn('v1'), 'kind': dyn('ConfigMap'), )x"
              R"x('metadata': dyn({'name': g}), 'data': dyn({'v': %1})}))"}]}})x",
              {value});
}

void ARefusedWriteKeepsNoRevokedObject(bool predicts, std::string_view value) {
  Example e;
  e.BeginAsGiven({.settings = {.kyverno_compat = predicts}});
  e.cluster().Create(GrantsPolicy(value));
  e.cluster().Refuse([](const match::AdmissionRequest& request) { return request.name == "bad"; });
  const auto grant = [&](std::string_view names) {
    e.cluster().Patch(TriggerKey(0), Fill(R"({"metadata":{"labels":{"v":"%1"}}})", {names}));
    e.cluster().RunFor(kUntilListed);
  };
  const auto has = [&](const std::string& name) {
    return e.ValueOf("configmaps/shop/" + name) != "gone";
  };
  e.cluster().RunFor(kUntilListed);
  grant("bad.kept.revoked");
  e.cluster().RunFor(2 * kResyncPeriod);
  Expect(has("kept") && has("revoked") && !has("bad"));
  Expect(ListedNames(e.cluster(), BacklogState::kFailed) == Names{"web-0"});
  grant("bad.kept");
  Expect(has("kept") && !has("revoked"));
  e.cluster().Refuse({});
  e.Restart();
  Expect(has("kept") && has("bad") && !has("revoked") && e.cluster().Listed().empty());
}

void TheOnlyObjectStaysUntilItsReplacementExists(bool predicts) {
  Example e;
  e.BeginAsGiven({.settings = {.kyverno_compat = predicts}});
  e.cluster().Create(GrantsPolicy("'same'"));
  e.cluster().Refuse([](const match::AdmissionRequest& request) { return request.name == "new"; });
  for (const std::string_view name : {"old", "new"}) {
    e.cluster().RunFor(kUntilListed);
    e.cluster().Patch(TriggerKey(0), Fill(R"({"metadata":{"labels":{"v":"%1"}}})", {name}));
  }
  e.cluster().RunFor(2 * kResyncPeriod);
  Expect(e.ValueOf("configmaps/shop/old") == "same");
  e.cluster().Refuse({});
  e.cluster().RetryFailed();
  e.cluster().RunFor(kUntilListed);
  Expect(e.ValueOf("configmaps/shop/old") == "gone" && e.ValueOf("configmaps/shop/new") == "same");
}

void ARejectedUpdateIsNotCreditedWithAScaling() {
  Example e;
  e.BeginAsGiven({.restart = true});
  // Plays the steps, and returns how often the rule has run in that time.
  const auto runs_during = [&e](std::initializer_list<Step> steps) {
    const std::vector<Write>& log = e.cluster().server().log();
    const std::size_t first = log.size();
    e.DoAtOnce(steps);
    e.cluster().RunFor(kUntilListed);
    return std::ranges::count_if(log | std::views::drop(first), [](const Write& write) {
      return IsByControllers(write) && write.Key() == TriggerKey(0);
    });
  };
  // The step kScale then sets the same number.
  const auto send_rejected_update = [&e] {
    const Value trigger = e.cluster().server().Find(TriggerKey(0));
    const char* number = doc::IntegerAt(trigger, {"spec", "replicas"}) > 1 ? "1" : "3";
    e.cluster().Patch(TriggerKey(0), Fill(R"({"spec":{"replicas":%1}})", {number}), {},
                      kRejectedUser);
  };
  send_rejected_update();
  Expect(runs_during({{kScale}}) == 0);
  send_rejected_update();
  Expect(runs_during({{kScale}, {kExpireHistory}}) == 0);
  // The record of the later update shows the scaled object, but without its managedFields.
  send_rejected_update();
  Expect(runs_during({{kScale}, {kUpdate}}) == 1);
  // This update is stored, although the last write of its number is a scaling too.
  Expect(runs_during({{kToggleReplicas}, {kScale}, {kScale}}) == 1);
}

// A later update hides the version that the first one has made, and each read of the watch history
// takes a second.
void AnUpdateReadsItsHistoryOnceForAllRules() {
  Example e;
  e.Begin({.data = Form::kClassic,
           .password = Form::kClassic,
           .clone = Form::kClassic,
           .budget = true,
           .shared = true});
  e.DoAtOnce({{kToggleSelection, 0}, {kAnnotateStatus, 0, "data", 3000}});
  Expect(e.ValueOf("data", 0) == "gone");
}

// The rule `restart` updates each trigger again, so a second request queues behind the deletion.
void DeletionsDoNotWaitForEachOther() {
  Example e;
  e.Begin({.data = Form::kCel, .restart = true});
  e.DoAtOnce({{kToggleSelection, 1}, {kToggleSelection, 0}});
  e.cluster().RunFor(kUntilListed);
  Expect(ListedNames(e.cluster(), background::BacklogState::kPending).empty());
  for (const int trigger : {0, 1}) Expect(e.ValueOf("data", trigger) == "gone");
}

// The policy is edited, and the trigger is updated before the pass that follows the edit has run.
void AnEditDelaysARevocationOnlyIfItMayBeTheCause() {
  struct Case {
    std::string_view excluded;  // the value of the label `v` that the edited policy does not match
    std::string_view users;     // those who get a binding after the edit, in CEL
    std::string_view label;     // the new value of the trigger's label `v`
    bool is_revoked_at_once = false;
  };
  const auto policy = [](std::string_view excluded, std::string_view users) {
    return Fill(R"x({"apiVersion":"policies.kyverno.io/v1","kind":"GeneratingPolicy",
      "metadata":{"name":"access"},"spec":{"evaluation":{"synchronize":{"enabled":true}},
      "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
        "resources":["deployments"],"operations":["CREATE","UPDATE"]}]},
      "matchConditions":[{"name":"c","expression":"object.metadata.labels.v != '%1'"}],
      "generate":[{"expression":"generator.Apply('shop', %2.map(user, {'kind': dyn('RoleBinding'),)x"
                R"x( 'apiVersion': dyn('rbac.authorization.k8s.io/v1'),)x"
                R"x( 'metadata': dyn({'name': object.metadata.name + '-' + user})}))"}]}})x",
                {excluded, users});
  };
  for (const Case& one :
       {Case{"out", "['ann', 'bob']", "out", true}, Case{"other", "['ann']", "other", false},
        Case{"out", "['ann'].filter(user, false)", "other", false}}) {
    Cluster cluster(1, {}, QuietLog());
    ServeBindingsAndClaims(cluster.server());
    const auto has_binding = [&] {
      return !cluster.server().Find("rolebindings/shop/web-ann").is_null();
    };
    cluster.Create(R"({"kind":"Namespace","metadata":{"name":"shop"}})");
    cluster.Create(policy("out", "['ann']"));
    cluster.StartReplicas();
    cluster.RunFor(kUntilListed);
    cluster.Create(R"({"kind":"Deployment",
        "metadata":{"namespace":"shop","name":"web","labels":{"v":"in"}}})");
    cluster.RunFor(kUntilListed);
    cluster.Pause(true);
    cluster.RunFor(kUntilListed);
    cluster.Patch("generatingpolicies//access", policy(one.excluded, one.users));
    cluster.RunFor(kUntilListed);
    cluster.Patch("deployments/shop/web",
                  Fill(R"({"metadata":{"labels":{"v":"%1"}}})", {one.label}));
    Expect(has_binding());
    cluster.Pause(false);
    cluster.RunFor(kGracePeriod / 2);
    Expect(has_binding() != one.is_revoked_at_once);
    cluster.RunFor(kGracePeriod);
    Expect(!has_binding());
  }
}

// shop-11 takes the team's binding from shop-37, and leaves while a slow write blocks shop-37.
void ARevocationWaitsForTheFormerTriggerOfItsBinding() {
  using enum NamespaceAction;
  Cluster cluster(1, {}, QuietLog());
  NamespaceActor actor(cluster, {});
  const auto binding = [&] { return cluster.server().Find("rolebindings/shop-11/members"); };
  const auto belongs_to = [&](const std::string& ns) {
    return TriggerUidOf(binding()) == UidOf(cluster.server().Find("namespaces//" + ns));
  };
  const auto play = [&](NamespaceAction action, unsigned number) {
    actor.Play({.action = action, .number = number, .wait = 1000});
  };
  play(kToggleTeam, 13);
  play(kUpdate, 37);
  const std::string uid = UidOf(binding());
  cluster.DelayWrites([](const Value& object) -> std::uint64_t {
    return MetadataField(object, "namespace") == "shop-37" ? 5000 : 0;
  });
  play(kRotate, 37);
  play(kUpdate, 11);
  Expect(belongs_to("shop-11"));
  play(kToggleTeam, 11);
  actor.ComeToRest();
  Expect(belongs_to("shop-37") && UidOf(binding()) == uid);
}

// A trigger takes a shared object, and is deleted while the watches lag.
void ADeletionWaitsUntilTheWatchShowsItsTakeover(std::uint64_t seed) {
  TeamCluster c(seed);
  const auto shared = [&] { return c.server().Find("configmaps/team-0/shared"); };
  c.Apply({"policy", {"shared"}});
  c.Deploy("ann");
  const Value first = shared();
  PlayFault(c, kLag);
  c.Create(R"({"kind":"Deployment","metadata":{"namespace":"team-0","name":"bob"}})");
  const std::uint64_t end = c.now() + kUntilListed;
  while (TriggerUidOf(shared()) == TriggerUidOf(first) && c.now() < end) c.RunFor(1);
  Expect(TriggerUidOf(shared()) != TriggerUidOf(first));
  c.Undeploy("bob");
  Expect(UidOf(shared()) == UidOf(first) && TriggerUidOf(shared()) == TriggerUidOf(first));
}

void AnObjectWaitsForAFailingPolicyIntoWhichItWasMerged() {
  TeamCluster c(1);
  const auto claim = [&] { return c.server().Find("configmaps/team-0/claim-ann"); };
  TeamCluster::Policy older{"older", {"shared"}, /*is_cel=*/true};
  const TeamCluster::Policy merged{"merged", {"claim", "access"}, /*is_cel=*/true};
  c.Apply(older);
  c.Apply(merged);
  c.Deploy("ann");
  const std::string uid = UidOf(claim());
  older.parts = {"shared", "claim", "access"};
  older.revision = "' + object.absent + '";
  c.Apply(older);
  c.RunFor(3 * kResyncPeriod);
  c.Remove(merged);
  // A failing policy that is older than the removed one delays no end of access.
  Expect(c.server().Find("rolebindings/team-0/access").is_null());
  older.revision = "mended";
  c.Apply(older);
  Expect(UidOf(claim()) == uid && PolicyOf(claim()) == "older");
}

void AnOlderPolicyWhoseWriteIsRefusedKeepsNoObjectThatItDoesNotGenerate() {
  TeamCluster c(1);
  TeamCluster::Policy older{"older", {"shared"}, /*is_cel=*/true};
  const TeamCluster::Policy removed{"removed", {"claim"}, /*is_cel=*/true};
  c.Refuse([](const match::AdmissionRequest& request) { return request.name == "shared"; });
  c.Apply(older);
  c.Apply(removed);
  c.Deploy("ann");
  older.revision = "edited";
  c.Apply(older);
  c.RunFor(3 * kResyncPeriod);
  Expect(!c.server().Find("configmaps/team-0/claim-ann").is_null());
  c.Remove(removed);
  c.RunFor(3 * kResyncPeriod);
  Expect(c.server().Find("configmaps/team-0/claim-ann").is_null());
}

void ADeletionDoesNotMutateANamesake() {
  Example e;
  e.BeginAsGiven({});
  e.cluster().Create(
      R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"p"},
      "spec":{"rules":[{"name":"r",
      "match":{"any":[{"resources":{"kinds":["Deployment"],"operations":["DELETE"]}}]},
      "mutate":{"targets":[{"apiVersion":"apps/v1","kind":"Deployment","namespace":"shop"}],
      "patchStrategicMerge":{"metadata":{"labels":{"v":"mutated"}}}}}]}})");
  for (const Action action : {kPause, kDelete, kCreate, kResume}) e.Do(action);
  const auto label = [&](int trigger) {
    return LabelsOf(e.cluster().server().Find(TriggerKey(trigger))).StringAt("v");
  };
  Expect(label(0) != "mutated" && label(1) == "mutated");
}

// The leader of a cut-over has run no rule yet, and the deletion first waits for the other trigger.
void ATriggerThatGoesInTheFirstPauseTakesItsObject(Form form) {
  Example e;
  e.Begin({.data = form});
  e.Do(kPause);
  e.cluster().StopReplicas();
  e.cluster().Delete("secrets/portcullis/portcullis-journal-0");
  e.Start();
  e.Do(kDelete, 0);
  e.Do(kResume);
  Expect(e.ValueOf("data", 0) == "gone" && e.ValueOf("data", 1) != "gone");
  Expect(e.Held().empty());
}

void ARequestOfADeletedObjectIsNeverListedAsFailed() {
  Example e;
  e.BeginAsGiven({});
  e.cluster().Create(
      R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"p"},
      "spec":{"background":false,"rules":[{"name":"r",
      "match":{"any":[{"resources":{"kinds":["Deployment"]}}]},
      "generate":{"apiVersion":"v1","kind":"ConfigMap","name":"bad","namespace":"shop",
      "data":{"data":{"v":"{{request.userInfo.username}}"}}}}]}})");
  e.cluster().Refuse([](const match::AdmissionRequest& request) { return request.name == "bad"; });
  e.cluster().RunFor(kUntilListed);
  for (const int trigger : {0, 1}) e.Do(kUpdate, trigger);
  e.Do(kDelete, 0);
  Names failed;
  for (int second = 0; second < 90; ++second) {
    e.cluster().RunFor(1000);
    failed.merge(ListedNames(e.cluster(), BacklogState::kFailed));
  }
  Expect(failed == Names{"web-1"} && !e.cluster().HasQueuedWork());
}

}  // namespace

void RunWaitingExamples() {
  for (const bool predicts : {false, true}) {
    for (const std::string_view value : {"'same'", "request.userInfo.username"})
      ARefusedWriteKeepsNoRevokedObject(predicts, value);
    TheOnlyObjectStaysUntilItsReplacementExists(predicts);
  }
  ARejectedUpdateIsNotCreditedWithAScaling();
  AnUpdateReadsItsHistoryOnceForAllRules();
  DeletionsDoNotWaitForEachOther();
  AnEditDelaysARevocationOnlyIfItMayBeTheCause();
  ARevocationWaitsForTheFormerTriggerOfItsBinding();
  for (std::uint64_t seed = 1; seed <= 10; ++seed)
    ADeletionWaitsUntilTheWatchShowsItsTakeover(seed);
  AnObjectWaitsForAFailingPolicyIntoWhichItWasMerged();
  AnOlderPolicyWhoseWriteIsRefusedKeepsNoObjectThatItDoesNotGenerate();
  ADeletionDoesNotMutateANamesake();
  for (const Form form : {Form::kClassic, Form::kCel})
    ATriggerThatGoesInTheFirstPauseTakesItsObject(form);
  ARequestOfADeletedObjectIsNeverListedAsFailed();
}

}  // namespace portcullis::simulation
