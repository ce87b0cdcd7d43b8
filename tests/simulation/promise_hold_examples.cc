// The promises of docs/holds.md, each with every kind of policy that deletes generated objects.

#include <string>
#include <string_view>

#include "promise_cluster.h"

namespace portcullis::simulation {
namespace {

constexpr const char* kObjectOfA = "configmaps/shop/made-a";
constexpr const char* kClone = "configmaps/shop/settings";
constexpr const char* kManualEdit = R"({"data":{"v":"edited"}})";

void GenerateForA(PromiseCluster& c, const PromiseRule& rule = {}) {
  c.Apply(rule);
  c.AddTrigger("a");
  Expect(c.Has(kObjectOfA));
}

// Clones a new ConfigMap with the value `source` to shop/settings, and returns the source's key.
std::string CloneForA(PromiseCluster& c, std::string_view source) {
  // A Policy can read only its own namespace, and a CEL clone keeps the name of its source.
  const std::string_view ns = c.kind().is_namespaced ? "shop" : "vault";
  const std::string_view name = c.kind().is_cel ? "settings" : source;
  c.AddConfigMap(ns, name, source);
  c.Apply({.name = RuleText::Of("settings"), .source = name, .source_ns = ns});
  if (!c.Has("deployments/shop/a")) c.AddTrigger("a");
  Expect(c.ValueOf(kClone) == source);
  return Fill("configmaps/%1/%2", {ns, name});
}

// Returns whether the ConfigMap in shop is still there and listed as held after all grace periods.
bool StaysHeld(PromiseCluster& c, const std::string& name = "made-a") {
  c.Rest();
  return c.Has("configmaps/shop/" + name) && c.Held().contains(name);
}

void WhatDiffersAtTheBeginningIsHeld(PromiseCluster& c) {
  GenerateForA(c);
  c.AddTrigger("b");
  c.StopReplicas();
  c.Edit(kObjectOfA, kManualEdit);
  c.Remove("secrets/portcullis/portcullis-journal-0");
  c.Lead();
  c.Apply({.value = RuleText::Of("second")});
  Expect(StaysHeld(c) && c.ValueOf(kObjectOfA) == "edited");
  Expect(c.ValueOf("configmaps/shop/made-b") == "second");
}

void AnEditOfRandomValuesOrUnderOperationsIsHeld(PromiseCluster& c) {
  GenerateForA(c, {.value = RuleText::Random()});
  c.Apply(
      {.policy = "named", .name = RuleText::Of("named"), .operations = R"(["CREATE","UPDATE"])"});
  c.Label("a", "v", R"("second")");
  for (const char* key : {kObjectOfA, "configmaps/shop/named"}) c.Edit(key, kManualEdit);
  c.Label("a", "v", R"("third")");
  Expect(StaysHeld(c) && c.ValueOf(kObjectOfA) == "edited");
  Expect(c.ValueOf("configmaps/shop/named") == (c.kind().is_cel ? "made" : "edited"));
}

void OnlyACauseThatALeaderSawDeletes(PromiseCluster& c) {
  const std::string source = CloneForA(c, "first");
  c.Apply({.policy = "data"});
  c.Apply({.policy = "gone", .name = RuleText::Of("gone")});
  for (const std::string_view name : {"seen", "deleted", "unmatched"}) c.AddTrigger(name);
  c.RemoveTrigger("seen");
  Expect(!c.Has("configmaps/shop/made-seen"));
  c.StopReplicas();
  c.RemoveTrigger("deleted");
  c.Label("unmatched", "on", "null");
  c.Remove(source);
  c.RemovePolicy("gone");
  c.Lead();
  for (const char* name : {"made-deleted", "made-unmatched", "settings", "gone"})
    Expect(StaysHeld(c, name));
}

void AnExemptUserHoldsTheDeletionsOfTriggers(PromiseCluster& c) {
  GenerateForA(c);
  c.AddTrigger("b");
  c.RemoveTrigger("a");
  c.Label("b", "on", "null");
  Expect(StaysHeld(c) && StaysHeld(c, "made-b"));
}

void AnExemptUserHoldsTheDeletionOfAClassicClone(PromiseCluster& c) {
  c.Remove(CloneForA(c, "first"));
  Expect(StaysHeld(c, "settings") != c.kind().is_cel);
}

void AClassicRuleKeepsTheObjectOfAnExceptedTrigger(PromiseCluster& c) {
  GenerateForA(c);
  c.AddTrigger("b");
  const std::string exception = c.kind().is_cel
                                    ? R"("policyRefs":[{"kind":"GeneratingPolicy","name":"p"}],
            "matchConditions":[{"name":"a","expression":"request.name == 'a'"}])"
                                    : Fill(R"("exceptions":[{"policyName":"%1p","ruleNames":["r"]}],
            "match":{"any":[{"resources":{"kinds":["Deployment"],"names":["a"]}}]})",
                                           {c.kind().is_namespaced ? "shop/" : ""});
  const std::string version = c.kind().is_cel ? "policies.kyverno.io/v1" : "kyverno.io/v2";
  c.Add(Fill(R"({"apiVersion":"%1","kind":"PolicyException",
      "metadata":{"namespace":"shop","name":"e"},"spec":{%2}})",
             {version, exception}));
  for (const std::string_view name : {"a", "b"}) c.RemoveTrigger(name);
  c.Rest();
  Expect(c.Has(kObjectOfA) != c.kind().is_cel && !c.Has("configmaps/shop/made-b"));
}

void AGeneratedTriggerHoldsTheDeletionOfAClassicRule(PromiseCluster& c) {
  GenerateForA(c);
  c.Label("a", "generate.kyverno.io/policy-name", R"("another")");
  c.RemoveTrigger("a");
  Expect(StaysHeld(c) != c.kind().is_cel);
}

void ANewLeaderHoldsACloneInItsGracePeriod(PromiseCluster& c) {
  c.Remove(CloneForA(c, "first"));
  c.Restart();
  Expect(StaysHeld(c, "settings"));
}

void ANewLeaderHoldsWhatARecreatedPolicyLeaves(PromiseCluster& c) {
  GenerateForA(c);
  c.RemovePolicy();
  Expect(c.Patch("deployments/shop/a", R"({"metadata":{"labels":{"on":null}}})").ok());
  c.Apply({});
  c.Restart();
  Expect(StaysHeld(c));
}

void ALeaderThatStartsInAPauseHoldsAClone(PromiseCluster& c) {
  const std::string source = CloneForA(c, "first");
  c.SetPaused(true);
  c.Restart();
  c.Remove(source);
  c.SetPaused(false);
  Expect(StaysHeld(c, "settings"));
}

void ADeletionThatTheWatchHasLostIsHeld(PromiseCluster& c) {
  GenerateForA(c);
  c.AddTrigger("replayed");
  c.CutOff(c.leader());
  c.RemoveTrigger("replayed");
  c.Heal();
  c.Rest();
  Expect(!c.Has("configmaps/shop/made-replayed"));
  c.CutOff(c.leader());
  Expect(c.Delete("deployments/shop/a").ok());
  c.AddConfigMap("vault", "later", "write");
  c.ExpireHistory();
  c.Heal();
  c.Rest();
  Expect(StaysHeld(c));
}

void ADeletionWithoutSynchronizeIsNotMadeUpFor(PromiseCluster& c) {
  GenerateForA(c);
  c.AddTrigger("b");
  c.Apply({.synchronizes = false});
  c.RemoveTrigger("a");
  c.Label("b", "on", "null");
  c.Apply({});
  Expect(StaysHeld(c));
  Expect(StaysHeld(c, "made-b") != c.kind().is_cel);  // the edit is a cause of its own
}

void ARuleWithAnotherTargetHoldsItsEarlierObject(PromiseCluster& c) {
  GenerateForA(c);
  c.Apply({.name = RuleText::WithTrigger("new-")});
  Expect(c.Has("configmaps/shop/new-a"));
  c.Label("a", "v", R"("second")");
  c.RemoveTrigger("a");
  Expect(StaysHeld(c) && !c.Has("configmaps/shop/new-a"));
}

void ARuleWithAnotherSourceHoldsItsEarlierClone(PromiseCluster& c) {
  CloneForA(c, "first");
  CloneForA(c, "second");
  c.RemoveTrigger("a");
  Expect(StaysHeld(c, "settings"));
}

void AnUpdateOfTheTriggerEndsTheDoubtAboutAnotherSource(PromiseCluster& c) {
  CloneForA(c, "first");
  CloneForA(c, "second");
  c.Label("a", "v", R"("second")");
  c.RemoveTrigger("a");
  Expect(!c.Has(kClone));
}

void ARenamedPolicyHoldsWhatTheOldOneOrphaned(PromiseCluster& c) {
  GenerateForA(c, {.orphans = true});
  c.AddTrigger("b");
  c.Apply({.policy = "renamed", .orphans = true});
  c.RemovePolicy();
  c.Rest();
  Expect(PolicyOf(c.server().Find(kObjectOfA)) == "renamed");
  c.Label("b", "v", R"("second")");
  for (const std::string_view name : {"a", "b"}) c.RemoveTrigger(name);
  Expect(StaysHeld(c));
  Expect(StaysHeld(c, "made-b") == c.kind().is_cel);
}

void AGeneratingPolicyHoldsAnObjectFromABackup(PromiseCluster& c) {
  GenerateForA(c);
  const Value saved = c.server().Find(kObjectOfA);
  c.RemoveTrigger("a");
  c.SetPaused(true);
  c.Restore(saved, /*keeps_managed_fields=*/true, kBackupUser);
  c.AddTrigger("a");
  c.SetPaused(false);
  Expect(TriggerUidOf(c.server().Find(kObjectOfA)) == c.Uid("deployments/shop/a"));
  c.Label("a", "v", R"("second")");
  c.RemoveTrigger("a");
  Expect(StaysHeld(c) == c.kind().is_cel);
}

void AnObjectThatOutlivedItsPolicyIsHeld(PromiseCluster& c) {
  GenerateForA(c);
  c.RemovePolicy();
  c.Edit(kObjectOfA, kManualEdit);
  c.Rest();
  c.Label("a", "on", "null");
  c.Apply({});
  Expect(StaysHeld(c));
}

void AClassicRuleHoldsTwoCausesInOnePause(PromiseCluster& c) {
  GenerateForA(c);
  c.SetPaused(true);
  c.Label("a", "on", "null");
  c.RemoveTrigger("a");
  c.SetPaused(false);
  Expect(StaysHeld(c) != c.kind().is_cel);
}

void ANewLeaderTakesAHeldUpdateForAHeldDeletion(PromiseCluster& c) {
  GenerateForA(c, {.value = RuleText::Random()});
  c.Edit("configmaps/shop/made-a", R"({"data":{"v":"edited"}})");
  c.SetPaused(true);
  c.Restart();
  c.RemoveTrigger("a");
  c.SetPaused(false);
  Expect(StaysHeld(c) == c.kind().is_cel);
}

void AnEmptySelectorHoldsWhatIsOlderThanTheLeader(PromiseCluster& c) {
  GenerateForA(c, {.has_empty_selector = true});
  c.AddTrigger("updated");
  c.Restart();
  c.AddTrigger("new");
  c.Label("updated", "v", R"("second")");
  for (const std::string_view name : {"a", "updated", "new"}) c.RemoveTrigger(name);
  Expect(StaysHeld(c) && !c.Has("configmaps/shop/made-new"));
  Expect(!c.Has("configmaps/shop/made-updated"));
}

}  // namespace

void RunHoldPromises() {
  const Settings predicts{.kyverno_compat = true};
  const auto deleting = [](const PolicyKind& kind) { return kind.deletes(); };
  for (const auto example :
       {WhatDiffersAtTheBeginningIsHeld, AnEditOfRandomValuesOrUnderOperationsIsHeld})
    TryPromise(example, [](const PolicyKind& kind) { return kind.generates; }, predicts);
  for (const auto example :
       {OnlyACauseThatALeaderSawDeletes, AClassicRuleKeepsTheObjectOfAnExceptedTrigger,
        AGeneratedTriggerHoldsTheDeletionOfAClassicRule, ANewLeaderHoldsACloneInItsGracePeriod,
        ANewLeaderHoldsWhatARecreatedPolicyLeaves, ALeaderThatStartsInAPauseHoldsAClone,
        ADeletionThatTheWatchHasLostIsHeld, ADeletionWithoutSynchronizeIsNotMadeUpFor,
        ARenamedPolicyHoldsWhatTheOldOneOrphaned, AGeneratingPolicyHoldsAnObjectFromABackup,
        AnObjectThatOutlivedItsPolicyIsHeld, AClassicRuleHoldsTwoCausesInOnePause,
        ANewLeaderTakesAHeldUpdateForAHeldDeletion})
    TryPromise(example, deleting, predicts);
  for (const auto example :
       {AnExemptUserHoldsTheDeletionsOfTriggers, AnExemptUserHoldsTheDeletionOfAClassicClone})
    TryPromise(example, deleting, {.kyverno_compat = true, .excludes_user = true});
  for (const auto example :
       {ARuleWithAnotherTargetHoldsItsEarlierObject, ARuleWithAnotherSourceHoldsItsEarlierClone,
        AnUpdateOfTheTriggerEndsTheDoubtAboutAnotherSource})
    TryPromise(
        example, [](const PolicyKind& kind) { return kind.generates && !kind.is_cel; }, predicts);
  TryPromise(
      AnEmptySelectorHoldsWhatIsOlderThanTheLeader,
      [](const PolicyKind& kind) { return kind.name == "GeneratingPolicy"; }, predicts);
}

}  // namespace portcullis::simulation
