// Mutate-existing rules: how often they run, which targets they may change, and the targets that a
// migration from Kyverno holds.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "background/triggers/journal/journal.h"
#include "json/json.h"
#include "patch/json_patch.h"
#include "promise_cluster.h"

namespace portcullis::simulation {
namespace {

// The ConfigMap kLookup is the target of these examples, and a rule gives it the label `mutated`.
Policy Mutation(std::string_view operations, bool reaches_existing = true) {
  return {.objects = {kConfigMap.Named("mutated")},
          .operations = operations,
          .reaches_existing = reaches_existing};
}

bool IsMutated(PromiseCluster& c, const std::string& key = kLookup.Key()) {
  return LabelsOf(c.Find(key)).Find("mutated") != nullptr;
}

// The rule restarts its own trigger by writing a random value to the template of its Pods.
void AddRestartRule(PromiseCluster& c) {
  c.Add(PolicyWithSpec("restart", kClusterPolicy, R"x("background":false,"rules":[{"name":"r",
      "match":{"any":[{"resources":{"kinds":["Deployment"]}}]},
      "mutate":{"targets":[{"apiVersion":"apps/v1","kind":"Deployment","namespace":"shop",
        "name":"{{request.object.metadata.name}}"}],"patchStrategicMerge":{"spec":{"template":
        {"metadata":{"annotations":{"restart":"{{random('[a-z]{12}')}}"}}}}}}}])x"));
}

std::size_t RestartsDuring(PromiseCluster& c, const std::function<void()>& steps) {
  const std::size_t before = c.WritesOf(Trigger{}.Key());
  steps();
  c.RunFor(kUntilListed);
  return c.WritesOf(Trigger{}.Key()) - before;
}

// Switches the trigger between one and three replicas.
void ToggleReplicas(PromiseCluster& c, const std::string& subresource,
                    const std::string& user = "ann") {
  const bool is_large = doc::IntegerAt(c.Find(Trigger{}.Key()), {"spec", "replicas"}) > 1;
  c.Patch(Trigger{}.Key(), Fill(R"({"spec":{"replicas":%1}})", {is_large ? "1" : "3"}), subresource,
          user);
}

void OneChangeRestartsAWorkloadOnce(PromiseCluster& c) {
  AddRestartRule(c);
  Expect(RestartsDuring(c, [&c] { c.AddTrigger("a"); }) == 1);
  Expect(RestartsDuring(c, [&c] { c.Label("a", "v", "second"); }) == 1);
  Expect(RestartsDuring(c, [&c] {
           ToggleReplicas(c, "/scale", "autoscaler");
           c.Rest();
           c.StopReplicas();
           ToggleReplicas(c, "/scale", "autoscaler");
           c.Lead();
           c.Rest();
         }) == 0);
}

void ARejectedUpdateIsNotCreditedWithAScaling(PromiseCluster& c) {
  AddRestartRule(c);
  c.AddTrigger("a");
  const auto scale = [&c] { ToggleReplicas(c, "/scale", "autoscaler"); };
  // The scaling sets the same number as the rejected update.
  const auto restarts_with = [&](const std::function<void()>& next_step) {
    return RestartsDuring(c, [&] {
      ToggleReplicas(c, "", kRejectedUser);
      scale();
      next_step();
    });
  };
  Expect(restarts_with([] {}) == 0);
  Expect(restarts_with([&c] { c.ExpireHistory(); }) == 0);
  // The record of the later update shows the scaled object, but without its managedFields.
  Expect(restarts_with([&c] { c.Label("a", "v", "second"); }) == 1);
  // This update is stored, although the last write of its number is a scaling too.
  Expect(RestartsDuring(c, [&] {
           ToggleReplicas(c, "");
           scale();
           scale();
         }) == 1);
}

// The watch can show the rule's own write before its answer has arrived.
void AnOrderlyStopRepeatsNoMutation(PromiseCluster& c) {
  AddRestartRule(c);
  for (std::uint64_t wait = 0; wait != 60; ++wait) {
    Expect(RestartsDuring(c, [&] {
             c.Delete(Trigger{}.Key());
             c.Create(Trigger{}.Json());
             c.RunFor(wait / 2);
             c.StopReplicas();
             c.StartReplicas();
           }) == 1);
  }
}

// The leader stops before its rule for the requester has begun to follow the triggers.
void ABriefLeaderRepeatsNoMutation(PromiseCluster& c) {
  AddRestartRule(c);
  c.Apply(
      {.objects = {kConfigMap.With("<user>")}, .kind = kClusterPolicy, .operations = kCreateOnly});
  for (std::size_t round = 1; round <= 10; ++round) {
    c.SetPaused(true);
    c.Create(Trigger{}.Json());
    c.StopReplicas();
    c.Pause(false);
    c.StartReplicas();
    c.RunUntil([&] { return c.WritesOf(Trigger{}.Key()) == round; });
    c.Restart();
    Expect(c.WritesOf(Trigger{}.Key()) == round);
    c.RemoveTrigger("a");
  }
}

void ANewPolicyReachesAllExistingTargets(PromiseCluster& c) {
  c.AddTrigger("a");
  c.Add(kConfigMap.Named("other"));
  c.Apply(Mutation({}));
  Expect(IsMutated(c) && IsMutated(c, kConfigMap.Key("other")));
}

void AnOldDeletionSparesANewTarget(PromiseCluster& c) {
  constexpr std::string_view kClassic = R"("rules":[{"name":"r",
      "match":{"any":[{"resources":{"kinds":["Deployment"],"operations":["DELETE"]}}]},
      "mutate":{"targets":[{"apiVersion":"v1","kind":"ConfigMap","namespace":"shop","name":"lookup"}],
      "patchStrategicMerge":{"metadata":{"labels":{"mutated":"yes"}}}}}])";
  constexpr std::string_view kCel = R"x("evaluation":{"mutateExisting":{"enabled":true}},
      "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
        "operations":["DELETE"],"resources":["deployments"]}]},
      "targetMatchConstraints":{"expression":"resource.Get('v1', 'configmaps', 'shop', 'lookup')"},
      "mutations":[{"patchType":"JSONPatch","jsonPatch":{"expression":
        "[JSONPatch{op: 'add', path: '/metadata/labels', value: {'mutated': 'yes'}}]"}}])x";
  for (const std::string_view name : {"a", "b"}) c.AddTrigger(name);
  c.Add(PolicyWithSpec("p", c.kind(), c.kind().is_cel ? kCel : kClassic));
  c.Remove(kLookup.Key());
  c.RemoveTrigger("a");
  c.Add(kLookup);
  c.Rest();
  Expect(!IsMutated(c));
  c.RemoveTrigger("b");
  Expect(IsMutated(c));
}

void ADeletionDoesNotMutateANamesake(PromiseCluster& c) {
  for (const std::string_view name : {"a", "b"}) c.AddTrigger(name);
  c.Add(Replaced(PolicyJson(Mutation(R"(["DELETE"])", false), c.kind()),
                 R"("apiVersion":"v1","kind":"ConfigMap")",
                 R"("apiVersion":"apps/v1","kind":"Deployment")"));
  c.SetPaused(true);
  c.RemoveTrigger("a");
  c.AddTrigger("a");
  c.SetPaused(false);
  Expect(!IsMutated(c, Trigger{"a"}.Key()) && IsMutated(c, Trigger{"b"}.Key()));
}

void OnlyAClusterWideRuleMutatesAGeneratedTarget(PromiseCluster& c) {
  for (const PolicyKind& maker : {kClusterPolicy, kGeneratingPolicy})
    c.Apply({.objects = {kConfigMap.Named(maker.is_cel ? "cel" : "classic")},
             .name = "maker",
             .kind = maker,
             .triggers = {"Job"},
             .synchronizes = false});
  c.Add(Trigger{.kind = "Job"});
  c.Apply(Mutation({}, /*reaches_existing=*/false));
  c.AddTrigger("a");
  Expect(IsMutated(c));
  for (const char* key : {"configmaps/shop/classic", "configmaps/shop/cel"})
    Expect(c.Has(key) && IsMutated(c, key) != c.kind().is_namespaced);
}

void OnlyAClusterWideRuleMutatesTheStatusOfAQuota(PromiseCluster& c) {
  const Manifest quota{.kind = "ResourceQuota", .name = "quota"};
  c.Add(quota);
  c.Patch(quota.Key(), R"({"status":{"hard":{"pods":"1"}}})", "/status");
  constexpr std::string_view kClassic = R"("rules":[{"name":"r",
      "match":{"any":[{"resources":{"kinds":["Deployment"]}}]},
      "mutate":{"targets":[{"apiVersion":"v1","kind":"ResourceQuota/status","namespace":"shop"}],
      "patchStrategicMerge":{"status":{"hard":{"pods":"100"}}}}}])";
  constexpr std::string_view kCel = R"("evaluation":{"mutateExisting":{"enabled":true}},
      "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
        "resources":["deployments"],"operations":["CREATE"]}]},
      "targetMatchConstraints":{"resourceRules":[{"apiGroups":[""],"apiVersions":["v1"],
        "resources":["resourcequotas/status"],"operations":["UPDATE"]}]},
      "mutations":[{"patchType":"JSONPatch","jsonPatch":{"expression":
        "[JSONPatch{op: 'add', path: '/status/hard/pods', value: '100'}]"}}])";
  c.Add(PolicyWithSpec("p", c.kind(), c.kind().is_cel ? kCel : kClassic));
  c.AddTrigger("a");
  c.Rest();
  const bool is_tenant = c.kind().is_namespaced;
  Expect(FieldAt(c.Find(quota.Key()), {"status", "hard"}).StringAt("pods") ==
         (is_tenant ? "1" : "100"));
  Expect(c.Failed() == (is_tenant ? Names{"a"} : Names{}));
}

// Stops the replicas, and applies a merge patch to the checkpoint.
void PatchCheckpoint(PromiseCluster& c, const std::string& patch) {
  const std::string key = "secrets/portcullis/portcullis-journal-0";
  c.StopReplicas();
  const Value old = c.server().Parse(Unpacked(MapAt(c.Find(key), "data").StringAt("checkpoint")));
  const Value patched = patch::ApplyMergePatch(c.server().arena(), old, c.server().Parse(patch));
  Expect(!doc::DataEqual(patched, old));
  c.Edit(key,
         Fill(R"({"data":{"checkpoint":"%1"}})", {background::PackEntry(json::ToString(patched))}));
}

void EndPrediction(PromiseCluster& c) {
  c.StopReplicas();
  c.StopPredicting();
  c.Lead();
  c.Rest();
}

enum class HeldTargets : std::uint8_t { kStored, kWithoutRoom, kOfVersion02 };

// Kyverno runs a rule for CREATE for no existing trigger, so the target is held.
void AHeldTargetOutlastsThePrediction(PromiseCluster& c, HeldTargets journal) {
  c.AddTrigger("a");
  if (journal == HeldTargets::kWithoutRoom) {
    c.Apply({.name = "other", .kind = kClusterPolicy, .label = "none", .synchronizes = false});
    std::string uids = R"("other")";
    for (int i = 0; i < 5000; ++i) uids += Fill(R"(,"other-%1")", {std::to_string(i)});
    PatchCheckpoint(
        c, Fill(R"({"rules":{"ClusterPolicy//other/configmaps-0":{"heldTargets":[%1]}}})", {uids}));
    c.Lead();
  }
  c.Apply(Mutation(kCreateOnly), kUntilListed);
  if (journal == HeldTargets::kOfVersion02)
    PatchCheckpoint(
        c, R"({"upgradedAt":null,"rules":{"ClusterPolicy//p/configmaps-0":{"heldTargets":null}}})");
  EndPrediction(c);
  Expect(c.Held() == Names{"lookup"} && !IsMutated(c));
  c.AddTrigger("b");
  Expect(IsMutated(c));
}

void ARetryReleasesATargetUnderANewLeader(PromiseCluster& c) {
  c.AddTrigger("a");
  c.Apply(Mutation(kCreateOnly), kUntilListed);
  c.Restart();
  c.AskToOverwrite(kLookup.Key());
  Expect(!IsMutated(c));
  c.RetryFailed();
  c.RunFor(3000);  // the first resync comes later
  Expect(IsMutated(c));
}

// Kyverno's selector `{}` selects no target.
void ARequestEndsNoHoldThatItKeptBeforeTheSwitch(PromiseCluster& c) {
  c.AddTrigger("a");
  c.Add(Replaced(PolicyJson(Mutation({}), c.kind()), R"("targetMatchConstraints":{)",
                 R"("targetMatchConstraints":{"objectSelector":{},)"));
  EndPrediction(c);
  c.Label("a", "v", "second");
  Expect(c.Held() == Names{"lookup"} && !IsMutated(c));
  c.AskToOverwrite(kLookup.Key());
  c.Label("a", "v", "third");
  Expect(IsMutated(c));
}

}  // namespace

void RunMutationExamples() {
  const Variants classic{{kMutatingClusterPolicy}};
  Try<OneChangeRestartsAWorkloadOnce>(classic);
  Try<ARejectedUpdateIsNotCreditedWithAScaling>(classic);
  Try<AnOrderlyStopRepeatsNoMutation>(classic);
  Try<ABriefLeaderRepeatsNoMutation>(classic);
  Try<ANewPolicyReachesAllExistingTargets>(Mutating());
  Try<AnOldDeletionSparesANewTarget>({{kMutatingClusterPolicy, kMutatingPolicy}});
  Try<ADeletionDoesNotMutateANamesake>(classic);
  Try<OnlyAClusterWideRuleMutatesAGeneratedTarget>(Mutating());
  Try<OnlyAClusterWideRuleMutatesTheStatusOfAQuota>(Mutating());
  const Settings migrating{.kyverno_compat = true};
  for (const HeldTargets journal :
       {HeldTargets::kStored, HeldTargets::kWithoutRoom, HeldTargets::kOfVersion02})
    Try<AHeldTargetOutlastsThePrediction>(classic.With(migrating), journal);
  Try<ARetryReleasesATargetUnderANewLeader>(classic.With(migrating));
  Try<ARequestEndsNoHoldThatItKeptBeforeTheSwitch>({{kMutatingPolicy}, migrating});
}

}  // namespace portcullis::simulation
