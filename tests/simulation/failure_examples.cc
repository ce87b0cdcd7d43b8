// A failure deletes nothing: an object stays if a read fails, or if a rule that could name it fails
// or exempts its trigger. Only access does not wait for ever.

#include <cstddef>
#include <string>
#include <string_view>

#include "background/triggers/journal/journal.h"
#include "promise_cluster.h"

namespace portcullis::simulation {
namespace {

void AFailedEvaluationDeletesNothing(PromiseCluster& c) {
  const Policy policy{{kConfigMap.With("<v>"), kPassword.With("<random><v>")}};
  c.Apply(policy);
  c.AddTrigger("a");
  c.Label("a", "v", "");
  c.Rest();
  c.Restart();
  c.Rest();
  Expect(c.Failed() == Names{"a"} && c.CountWrites() == 2);
  c.RemoveTrigger("a");
  Expect(c.GoesAtOnce(kConfigMap.Key()) && c.GoesLater(kPassword.Key()));
}

void AnEditThatMakesTheRuleFailRevokesLater(PromiseCluster& c, bool changes_leader) {
  c.Apply({{kBinding.With("<v>")}});
  c.AddTrigger("a");
  c.Label("a", "v", "");
  Expect(c.Has(kBinding.Key()));
  if (changes_leader) c.Restart();
  c.Rest();
  Expect(c.Has(kBinding.Key()) == changes_leader && c.Failed() == Names{"a"});
  c.Label("a", "v", "second");
  Expect(c.BoundUsers() == Names{"second"});
}

// The trigger is edited too, but the rule has failed since its own edit.
void ABrokenRuleRevokesNothing(PromiseCluster& c) {
  c.Apply({{kBinding.With("<v>")}});
  c.AddTrigger("a");
  c.Apply({{kBinding.With("<typo>")}});
  c.Rest();
  c.Label("a", "v", "second");
  c.Rest();
  Expect(c.BoundUsers() == Names{"first"} && c.Failed() == Names{"a"});
}

void AFailedLookupDeletesNothing(PromiseCluster& c) {
  const Manifest account{.kind = "ServiceAccount", .name = "default"};
  c.Add(account);
  c.Apply({.objects = {kBinding}, .when = Condition{"<accounts>", "1"}});
  c.AddTrigger("a");
  c.ThrottleLists("serviceaccounts", 3 * kMinute);
  c.Label("a", "v", "second");
  c.RunFor(3 * kMinute);
  Expect(c.WritesOf(kBinding.Key()) == 1);
  c.Remove(account.Key());
  c.RunFor(kMinute);
  c.Rest();
  Expect(!c.Has(kBinding.Key()));  // a lookup that finds nothing does delete
}

void NothingIsDeletedWhileEveryCallFails(PromiseCluster& c) {
  c.Apply({{kConfigMap, kBinding, kPullSecret, kClaim}});
  c.AddTrigger("a");
  for (const unsigned percent : {50U, 100U}) {
    c.Disturb({.errors = percent});
    c.ExpireHistory();
    c.Rest();
  }
  c.Heal();
  c.Rest();
  Expect(c.CountWrites() == 4);
}

void AnExceptedTriggerGetsNothingAndLosesNothing(PromiseCluster& c) {
  constexpr std::string_view kCel = R"("policyRefs":[{"kind":"GeneratingPolicy","name":"p"}])";
  constexpr std::string_view kClassic = R"("exceptions":[{"policyName":"p","ruleNames":["*"]}],
      "match":{"any":[{"resources":{"kinds":["Deployment"]}}]})";
  c.Apply({{kBinding.With("<name>")}});
  for (const std::string_view name : {"a", "deleted"}) c.AddTrigger(name);
  c.Add(Fill(R"({"apiVersion":"%1","kind":"PolicyException",
      "metadata":{"namespace":"shop","name":"e"},"spec":{%2}})",
             {c.kind().is_cel ? "policies.kyverno.io/v1" : "kyverno.io/v2",
              c.kind().is_cel ? kCel : kClassic}));
  c.AddTrigger("new");
  c.RemoveTrigger("deleted");
  c.Rest();
  c.Restart();
  c.Rest();
  Expect(c.BoundUsers() == Names{"a"} && c.IsListed(kBinding.Key()));
  c.Remove("policyexceptions/shop/e");
  c.Rest();
  Expect(c.BoundUsers() == Names{"a", "new"} && !c.IsListed(kBinding.Key()));
}

void AFailingRuleKeepsOnlyWhatItCouldName(PromiseCluster& c) {
  c.Apply({{kConfigMap, kConfigMap.Named("other")}});
  c.Apply({.objects = {kConfigMap.With("<absent>")}, .name = "failing"});
  c.AddTrigger("a");
  c.RemovePolicy();
  c.Rest();
  Expect(c.Has(kConfigMap.Key()) && !c.Has("configmaps/shop/other"));
  Expect(c.IsListed(kConfigMap.Key()));
  c.RemovePolicy({.name = "failing"});
  c.Rest();
  Expect(!c.Has(kConfigMap.Key()));
}

void AFailingTriggerKeepsNoObjectOfAnotherName(PromiseCluster& c) {
  c.Apply({{kClaim.With("<v>")}});
  c.AddTrigger("a");
  c.Add(Trigger{.name = "failing", .labels = R"("v":null)"});
  c.RemoveTrigger("a");
  Expect(c.GoesLater(kClaim.Key()));
}

void SharedDataStaysForAFailingTrigger(PromiseCluster& c, bool is_older_failing) {
  const Policy policy{{kClaim.Named("shared").With("<v>"), kDatabase.Named("shared").With("<v>")}};
  c.Apply(policy);
  for (const std::string_view name : {"older", "newer"}) c.AddTrigger(name);
  const Names before = c.Identities(policy.objects);
  c.Label(is_older_failing ? "older" : "newer", "v", "");
  c.Restart();
  c.RemoveTrigger(is_older_failing ? "newer" : "older");
  c.Rest();
  Expect(c.Identities(policy.objects) == before);
}

void AccessWaitsBrieflyForAFailingTriggerAndReturns(PromiseCluster& c) {
  const Manifest binding = kBinding.Named("shared").With("<v>");
  c.Apply({{binding}});
  c.AddTrigger("a");
  c.Add(Trigger{.name = "failing", .labels = R"("v":null)"});
  c.RemoveTrigger("a");
  Expect(c.RunUntil([&] { return !c.Has(binding.Key()); }, 30'000));
  c.Label("failing", "v", "mended");
  Expect(c.BoundUsers() == Names{"mended"});
}

void AccessDoesNotWaitForTriggersThatCannotBeListed(PromiseCluster& c) {
  const Policy policy{.objects = {kBinding.Named("shared"), kClaim.Named("shared")},
                      .triggers = {"Deployment", "StatefulSet"}};
  c.Apply(policy);
  c.AddTrigger("a");
  c.Add(Trigger{.kind = "StatefulSet"});
  const Names claim = c.Identities({kClaim}, "shared");
  c.ThrottleLists("statefulsets", kMinute);
  c.Restart();
  c.RemoveTrigger("a");
  Expect(c.GoesAtOnce("rolebindings/shop/shared"));
  c.RunFor(kMinute);
  c.Rest();
  Expect(c.Has("rolebindings/shop/shared") && c.Identities({kClaim}, "shared") == claim);
}

void AnAbsentFieldInAPreconditionIsNeitherRetriedNorStored(PromiseCluster& c, bool synchronizes) {
  c.Apply({.when = Condition{"<spec.tier>", "gold"}, .synchronizes = synchronizes});
  c.AddTrigger("a");
  c.RunFor(kUntilListed);
  Expect(!c.HasQueuedWork());
  c.Restart();
  c.Rest();
  Expect(c.CountWrites() == 0 && c.Failed().empty());
  for (const std::size_t shard : background::kKeptShards) {
    const Value secret = c.Find("secrets/portcullis/portcullis-journal-" + std::to_string(shard));
    Expect(MapAt(secret, "data").size() == 0);
  }
  c.Edit(Trigger{}.Key(), R"({"spec":{"tier":"gold"}})");
  Expect(c.Has(kConfigMap.Key()));
}

void NoAccessIsDeletedByAnOutdatedPolicy(PromiseCluster& c) {
  c.Apply({{kBinding}});
  c.AddTrigger("a");
  c.StallPolicies(kMinute);
  c.Apply({.objects = {kBinding}, .synchronizes = false});
  c.RemoveTrigger("a");
  c.Rest();
  Expect(c.Has(kBinding.Key()));
}

void RemovingAnOptInLabelEndsOnlyAccess(PromiseCluster& c) {
  c.Apply({.objects = {kBinding, kPullSecret, kConfigMap}, .when = Condition{"<v>", "first"}});
  c.AddTrigger("a");
  Expect(c.CountWrites() == 3);
  c.Label("a", "v", "");
  Expect(c.GoesAtOnce(kBinding.Key()) && c.GoesAtOnce(kPullSecret.Key()));
  c.Rest();
  Expect(c.Has(kConfigMap.Key()) && c.Failed() == Names{"a"});
}

// The first precondition holds for an empty label, and the second reads no label or annotation.
void AnyOtherAbsentFieldEndsOnlyABindingAndLater(PromiseCluster& c) {
  c.Apply({.objects = {kBinding}, .when = Condition{"<v>", "off", /*is_equal=*/false}});
  c.Apply({.objects = {kPullSecret}, .name = "tier", .when = Condition{"<spec.tier>", "gold"}});
  c.Add(Trigger{.spec = R"("tier":"gold")"});
  c.Edit(Trigger{}.Key(), R"({"metadata":{"labels":{"v":null}},"spec":{"tier":null}})");
  Expect(c.CountWrites() == 2);
  c.Rest();
  Expect(!c.Has(kBinding.Key()) && c.Has(kPullSecret.Key()) && c.Failed() == Names{"a"});
}

}  // namespace

void RunFailureExamples() {
  for (const bool flag : {false, true})
    Try<AnEditThatMakesTheRuleFailRevokesLater>(Generating(), flag);
  Try<ABrokenRuleRevokesNothing>(Generating());
  Try<AFailedEvaluationDeletesNothing>(Generating());
  Try<AFailedLookupDeletesNothing>(Generating());
  Try<NothingIsDeletedWhileEveryCallFails>(ClusterWide());
  Try<AnExceptedTriggerGetsNothingAndLosesNothing>(ClusterWide());
  Try<AFailingRuleKeepsOnlyWhatItCouldName>(ClusterWide());
  Try<AFailingTriggerKeepsNoObjectOfAnotherName>(ClusterWide());
  Try<AccessWaitsBrieflyForAFailingTriggerAndReturns>(ClusterWide());
  Try<AccessDoesNotWaitForTriggersThatCannotBeListed>(ClusterWide());
  for (const bool flag : {false, true}) {
    Try<SharedDataStaysForAFailingTrigger>(ClusterWide(), flag);
    Try<AnAbsentFieldInAPreconditionIsNeitherRetriedNorStored>(ClusterWide(), flag);
  }
  Try<RemovingAnOptInLabelEndsOnlyAccess>(ClusterWide());
  Try<AnyOtherAbsentFieldEndsOnlyABindingAndLater>(ClusterWide());
  Try<NoAccessIsDeletedByAnOutdatedPolicy>(Generating());
}

}  // namespace portcullis::simulation
