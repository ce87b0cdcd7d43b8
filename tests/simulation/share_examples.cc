// An object stays while any rule wants it for any trigger, whatever is slow or refused. It follows
// one trigger until that one stops wanting it, and goes with the last.

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "promise_cluster.h"

namespace portcullis::simulation {
namespace {

constexpr std::uint64_t kSecond = 1000;
constexpr Trigger kStatefulSet{.name = "set", .kind = "StatefulSet"};

// The Deployments and StatefulSets in shop share a claim, a password and a database. The Deployment
// `a` is their first trigger.
class SharedData {
 public:
  explicit SharedData(PromiseCluster& c, bool has_two_policies = false) : c_(c) {
    if (has_two_policies) {
      c.Apply({objects_});
      c.Apply({.objects = objects_, .name = "sets", .triggers = {"StatefulSet"}});
    } else {
      c.Apply({.objects = objects_, .triggers = {"Deployment", "StatefulSet"}});
    }
    c.AddTrigger("a");
    first_ = c.Identities(objects_);
    c.RunFor(kGracePeriod);
  }

  bool IsKept() { return c_.Identities(objects_) == first_; }
  bool GoesLater() {
    return std::ranges::all_of(objects_,
                               [this](const Manifest& one) { return c_.GoesLater(one.Key()); });
  }

 private:
  PromiseCluster& c_;
  const std::vector<Manifest> objects_ = {kClaim.Named("shared"), kPassword.Named("shared"),
                                          kDatabase.Named("shared")};
  Names first_;
};

void ASharedObjectStaysUntilItsLastTrigger(PromiseCluster& c) {
  SharedData data(c);
  for (const std::string_view name : {"b", "c"}) c.AddTrigger(name);
  c.RemoveTrigger("c");
  c.Restart();
  c.RemoveTrigger("a");
  c.Create(Trigger{"d"}.Json());
  c.RemoveTrigger("b");
  c.Rest();
  Expect(data.IsKept());
  c.RemoveTrigger("d");
  Expect(data.GoesLater());
}

void ASharedObjectFollowsOneTriggerUntilThatOneLeaves(PromiseCluster& c) {
  const Manifest shared = kBinding.Named("shared").With("<name>-<v>");
  c.Apply({{shared}});
  for (const std::string_view name : {"a", "b"}) c.AddTrigger(name);
  c.Label("b", "v", "second");
  c.Restart();
  c.Rest();
  Expect(c.BoundUsers() == Names{"a-first"} && c.CountWrites() == 1 && c.Failed().empty());
  c.Label("a", "on", "");
  Expect(c.BoundUsers() == Names{"b-second"} && c.CountWrites() == 2);
}

void AReplacementKeepsTheData(PromiseCluster& c) {
  SharedData data(c);
  c.Create(Trigger{"b"}.Json());
  c.RemoveTrigger("a");
  Expect(data.IsKept());
  c.RemoveTrigger("b");
  Expect(data.GoesLater());
}

void DataStaysForATriggerWhoseWatchIsLate(PromiseCluster& c, bool has_two_policies) {
  SharedData data(c, has_two_policies);
  c.StallWatches("statefulsets", 2 * kGracePeriod);
  c.Create(kStatefulSet.Json());
  c.RemoveTrigger("a");
  c.Rest();
  Expect(data.IsKept());
  c.Remove(kStatefulSet.Key());
  Expect(data.GoesLater());
}

void DataWaitsUntilAllKindsOfTriggerAreListed(PromiseCluster& c, bool has_two_policies) {
  SharedData data(c, has_two_policies);
  c.Add(kStatefulSet);
  c.ThrottleLists("statefulsets", kMinute);
  c.Restart();
  c.RemoveTrigger("a");
  c.RunFor(kMinute);
  c.Rest();
  Expect(data.IsKept());
  Expect(TriggerUidOf(c.Find(kClaim.Key("shared"))) == c.Uid(kStatefulSet.Key()));
}

void ASharedObjectKeepsItsTriggerUnderAnotherRule(PromiseCluster& c, bool is_split) {
  const Manifest shared = kConfigMap.Named("shared");
  c.Apply({{shared, kBinding}});
  for (const std::string_view name : {"b", "a", "c"}) c.AddTrigger(name);
  c.Apply({.objects = {shared}, .name = "new"});
  is_split ? c.Apply({{kBinding}}) : c.RemovePolicy();
  c.Rest();
  Expect(PolicyOf(c.Find(shared.Key())) == "new");
  Expect(TriggerUidOf(c.Find(shared.Key())) == c.Uid(Trigger{"b"}.Key()));
}

void SharingAnObjectStartsNoRuleForAnOlderTrigger(PromiseCluster& c) {
  const Manifest owner = kBinding.With("<user>");
  c.Apply({{owner}});
  c.AddTrigger("a");
  c.RunFor(kGracePeriod);
  c.Apply({.objects = {owner, kConfigMap.With("<user>")}, .name = "new"});
  c.Rest();
  Expect(c.Has(owner.Key()) && !c.Has(kConfigMap.Key()));
}

void ABindingGoesAlthoughAnotherKindOfTriggerIsThrottled(PromiseCluster& c) {
  c.Apply({.objects = {kBinding}, .triggers = {"Deployment", "StatefulSet"}});
  c.AddTrigger("a");
  c.ThrottleLists("statefulsets", kMinute);
  c.Restart();
  c.Delete(Trigger{}.Key());
  Expect(c.GoesAtOnce(kBinding.Key()));
}

void DataWaitsWhileTheWatchOfItsTriggersFails(PromiseCluster& c) {
  SharedData data(c);
  c.ThrottleLists("deployments", 2 * kMinute);
  c.ExpireHistory();
  c.AddTrigger("b");
  c.RemoveTrigger("a");
  c.Edit(kClaim.Key("shared"), R"({"metadata":{"labels":{"edited":"yes"}}})");
  c.RunFor(2 * kMinute);
  c.Rest();
  Expect(data.IsKept());
  c.RemoveTrigger("b");
  Expect(data.GoesLater());
}

// The seed chooses the time between the two deletions.
void AnOlderTriggerKeepsOnlyDataAndCustomResources(PromiseCluster& c) {
  c.AddTrigger("older");
  const std::vector<Manifest> kept = {kClaim.Named("shared"), kDatabase.Named("shared")};
  const std::vector<Manifest> others = {kConfigMap.Named("shared"), kBinding.Named("shared")};
  // A GeneratingPolicy is one rule, which serves a trigger once it holds any object for it.
  c.Apply({.objects = kept, .name = "data"});
  c.Apply({others});
  c.AddTrigger("a");
  const Names before = c.Identities(kept);
  Expect(c.Identities(others).size() == 2);
  c.RemoveTrigger("a");
  c.Rest();
  Expect(c.Identities(kept) == before && !c.Has(others[0].Key()) && !c.Has(others[1].Key()));
}

// All triggers of the returning policy try to take the shared object over at once.
void LosingATakeoverStartsNoRuleForAnOlderTrigger(PromiseCluster& c) {
  const Manifest shared = kConfigMap.Named("shared");
  const Policy policy{{shared, kConfigMap}};
  const Names older = {"x", "y", "z"};
  c.Apply(policy);
  c.AddTrigger("a");
  c.RemovePolicy(policy, /*wait=*/1000);
  for (const std::string& name : older) Expect(c.Create(Trigger{name}.Json()).ok());
  c.RunFor(2000);
  c.Apply(policy);
  c.Rest();
  for (const std::string& name : older) {
    const bool has_won = TriggerUidOf(c.Find(shared.Key())) == c.Uid(Trigger{name}.Key());
    Expect(c.Has(kConfigMap.Key(name)) == has_won);
  }
}

void DataGoesWithItsLastTriggerDuringATakeover(PromiseCluster& c, bool is_watch_silent) {
  SharedData data(c);
  c.AddTrigger("b");
  if (is_watch_silent) c.StallGeneratedWatches(kResyncPeriod);
  c.Delete(Trigger{"a"}.Key());
  c.RunFor((c.seed() - 1) * 20);
  c.RemoveTrigger("b");
  Expect(data.GoesLater());
}

void DataPassesOnTwiceWhileItsWatchIsSilent(PromiseCluster& c) {
  SharedData data(c, /*has_two_policies=*/true);
  c.StallGeneratedWatches(kResyncPeriod);
  c.Add(kStatefulSet);
  c.RemoveTrigger("a");
  c.AddTrigger("b");
  c.Remove(kStatefulSet.Key());
  c.Rest();
  Expect(data.IsKept());
}

void DataWaitsForATriggerThatCannotTakeItOver(PromiseCluster& c) {
  SharedData data(c);
  c.Refuse([](const auto& request) { return request.operation == match::Operation::kUpdate; });
  c.AddTrigger("b");
  c.RemoveTrigger("a");
  c.Rest();
  Expect(data.IsKept());
  c.Refuse({});
  c.RemoveTrigger("b");
  c.Rest();
  Expect(data.GoesLater());
}

// A trigger comes while the deletion is refused, and fails to take the data over.
void ARefusedDeletionIsDecidedAgain(PromiseCluster& c) {
  SharedData data(c);
  c.RefuseWritesOf("shared");
  c.RemoveTrigger("a");
  c.RunFor(2 * kResyncPeriod);
  c.AddTrigger("b");
  c.Refuse([](const auto& request) { return request.operation == match::Operation::kUpdate; });
  c.RetryFailed();
  c.Rest();
  Expect(data.IsKept());
}

// An edit of the binding starts a run, which can find the trigger gone before the watch has shown
// the trigger that replaces it.
void ABindingWaitsForALateWatch(PromiseCluster& c) {
  const Manifest shared = kBinding.Named("shared");
  c.Apply({{shared}});
  c.AddTrigger("a");
  const Names before = c.Identities({shared});
  c.Disturb({.lag = 2500});
  c.Patch(shared.Key(), R"({"metadata":{"labels":{"edited":"yes"}}})");
  c.Create(Trigger{"b"}.Json());
  c.RemoveTrigger("a");
  c.RunFor(kResyncPeriod);
  Expect(c.Identities({shared}) == before);
}

// The takeover is refused for a moment, as by a webhook that is being replaced, or it is slow.
void ABindingWaitsForABriefDelayOfItsTakeover(PromiseCluster& c, bool is_refused) {
  const Manifest shared = kBinding.Named("shared");
  c.Apply({{shared}});
  for (const std::string_view name : {"a", "b"}) c.AddTrigger(name);
  const Names before = c.Identities({shared});
  if (is_refused)
    c.Refuse([](const auto& request) { return request.operation == match::Operation::kUpdate; });
  if (!is_refused) c.DelayWritesOf("shared", kGracePeriod);
  c.RemoveTrigger("a");
  c.Refuse({});
  c.Rest();
  Expect(c.Identities({shared}) == before);
  c.RemoveTrigger("b");
  Expect(c.GoesAtOnce(shared.Key()));
}

void ATenantKeepsItsDataUnderAnotherPlan(PromiseCluster& c) {
  for (const std::string_view plan : {"basic", "premium"})
    c.Apply({.objects = {kClaim, kPassword, kDatabase, kBinding.Named(plan).With(plan)},
             .name = plan,
             .when = Condition{"<plan>", plan}});
  c.Add(Trigger{.labels = R"("plan":"basic")"});
  const Names before = c.Identities({kClaim, kPassword, kDatabase});
  for (const char* plan : {"premium", "basic"}) {
    c.Label("a", "plan", plan);
    c.Rest();
    Expect(c.Identities({kClaim, kPassword, kDatabase}) == before);
    Expect(PolicyOf(c.Find(kClaim.Key())) == plan && c.BoundUsers() == Names{plan});
  }
}

// The slow admission makes the claim look like a copy, and its trigger is gone before a retry.
void AClaimIsListedAfterASlowCreationWithoutAnAnswer(PromiseCluster& c) {
  c.Apply({{kClaim}});
  c.DelayWritesOf(kClaim.kind, 3 * kSecond);
  c.Create(Trigger{}.Json());
  c.RunFor(kSecond);
  c.Delete(Trigger{}.Key());
  c.RunFor(2 * kSecond - 100);
  c.Disturb({.lost_answers = 100});
  Expect(c.RunUntil([&c] { return c.Has(kClaim.Key()); }));
  c.Heal();
  c.Rest();
  // Its managedFields make it look like a copy, and no leader has seen its trigger want it.
  Expect(c.Has(kClaim.Key()) && c.IsListed(kClaim.Key()));
}

}  // namespace

void RunShareExamples() {
  Try<ASharedObjectStaysUntilItsLastTrigger>(Generating());
  Try<ASharedObjectFollowsOneTriggerUntilThatOneLeaves>(Generating());
  Try<AReplacementKeepsTheData>(ClusterWide().Seeds(5));
  for (const bool flag : {false, true}) {
    Try<ASharedObjectKeepsItsTriggerUnderAnotherRule>(ClusterWide().Seeds(3), flag);
    Try<DataStaysForATriggerWhoseWatchIsLate>(ClusterWide(), flag);
    Try<DataWaitsUntilAllKindsOfTriggerAreListed>(ClusterWide(), flag);
    Try<DataGoesWithItsLastTriggerDuringATakeover>(ClusterWide().Seeds(5), flag);
    Try<ABindingWaitsForABriefDelayOfItsTakeover>(ClusterWide(), flag);
  }
  Try<ABindingGoesAlthoughAnotherKindOfTriggerIsThrottled>(ClusterWide());
  Try<SharingAnObjectStartsNoRuleForAnOlderTrigger>(ClusterWide());
  Try<LosingATakeoverStartsNoRuleForAnOlderTrigger>(Cel().Seeds(5));
  Try<DataWaitsWhileTheWatchOfItsTriggersFails>(ClusterWide());
  Try<DataPassesOnTwiceWhileItsWatchIsSilent>(ClusterWide());
  Try<DataWaitsForATriggerThatCannotTakeItOver>(ClusterWide());
  Try<ARefusedDeletionIsDecidedAgain>(ClusterWide());
  Try<ABindingWaitsForALateWatch>(ClusterWide().Seeds(5));
  Try<ATenantKeepsItsDataUnderAnotherPlan>(ClusterWide());
  Try<AClaimIsListedAfterASlowCreationWithoutAnAnswer>(ClusterWide());
  Try<AnOlderTriggerKeepsOnlyDataAndCustomResources>(Generating());
}

}  // namespace portcullis::simulation
