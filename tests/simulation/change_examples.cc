// Policies can be renamed, recreated, converted, split and merged within the grace period.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "promise_cluster.h"

namespace portcullis::simulation {
namespace {

enum class Change : std::uint8_t { kRename, kRecreate, kConvert, kSplit, kMerge };

// The change of a policy `p` whose objects are `moving`, in two steps. No time passes in either.
class Move {
 public:
  // Applies the policies as they are before the change.
  Move(PromiseCluster& c, Change change, const std::vector<Manifest>& moving)
      : next{.objects = moving, .name = change == Change::kRecreate ? "p" : "next"},
        c_(c),
        change_(change) {
    const Manifest quota{.kind = "ResourceQuota"};
    Policy old{moving};
    if (change == Change::kSplit) old.objects.push_back(quota);
    if (change == Change::kConvert)
      next.kind = c.kind().is_cel ? kClusterPolicy : kGeneratingPolicy;
    if (change == Change::kMerge) {
      c.Apply({.objects = {quota}, .name = next.name});
      next.objects.push_back(quota);
    }
    c.Apply(old);
  }

  void AddNew() { c_.Apply(next, /*wait=*/0); }
  void RemoveOld() {
    if (change_ == Change::kSplit) return c_.Apply({{Manifest{.kind = "ResourceQuota"}}}, 0);
    c_.RemovePolicy({}, /*wait=*/0);
  }

  Policy next;

 private:
  PromiseCluster& c_;
  const Change change_;
};

// The seed chooses what happens to the leader between the steps.
void ObjectsSurviveAChangeOfTheirPolicy(PromiseCluster& c, Change change, bool removes_first) {
  const Manifest lead = kBinding.Named("lead").With("<user>");
  const std::vector<Manifest> objects = {
      kConfigMap, kClaim, kPassword, kDatabase, kBinding.With("<user>"), lead, kPullSecret};
  Move move(c, change, objects);
  c.AddTrigger("a", "ann");
  c.AddTrigger("b", "bob");
  const Names before = c.Identities(objects);
  removes_first ? move.RemoveOld() : move.AddNew();
  c.RunFor(1000);
  c.Interrupt(static_cast<Interruption>(c.seed() - 1));
  c.RunFor(2000);
  removes_first ? move.AddNew() : move.RemoveOld();
  c.RunFor(3 * kGracePeriod);
  c.Heal();
  c.Rest();
  Expect(c.Identities(objects) == before && c.Failed().empty());
  Expect(c.ValueOf(kBinding.Key("a")) == "ann" && c.ValueOf(kBinding.Key("b")) == "bob");
  move.next.objects.front().value = "edited";
  c.Apply(move.next);
  Expect(c.ValueOf(kConfigMap.Key()) == "edited");
  c.Rest();
  c.RemoveTrigger("a");
  Expect(c.GoesAtOnce(kBinding.Key()) && c.GoesLater(kClaim.Key()));
  Expect(c.ValueOf(lead.Key()) == "bob");
  c.RemoveTrigger("b");
  Expect(c.GoesAtOnce(lead.Key()) && c.GoesAtOnce(kPullSecret.Key()));
}

// The seed chooses how long after the first step the trigger in the objects' labels goes.
void SharedDataSurvivesATriggerThatGoesDuringAChange(PromiseCluster& c, Change change) {
  const std::vector<Manifest> objects = {kClaim.Named("shared"), kPassword.Named("shared"),
                                         kDatabase.Named("shared").With("<user>")};
  Move move(c, change, objects);
  c.AddTrigger("a", "ann");
  c.AddTrigger("b", "bob");
  const Names before = c.Identities(objects);
  move.RemoveOld();
  c.RunFor((c.seed() - 1) * 500);
  c.RemoveTrigger("a");
  move.AddNew();
  c.Rest();
  Expect(c.Identities(objects) == before && c.ValueOf(kDatabase.Key("shared")) == "bob");
}

void ASharedBindingPassesOnIfTheNewRuleExcludesItsTrigger(PromiseCluster& c, Change change) {
  const Manifest lead = kBinding.Named("lead").With("<user>");
  Move move(c, change, {lead});
  c.AddTrigger("a", "ann");
  c.AddTrigger("b", "bob");
  const Names before = c.Identities({lead});
  move.next.when = Condition{"<name>", "b"};
  move.AddNew();
  move.RemoveOld();
  c.RunFor(1000);
  c.Interrupt(static_cast<Interruption>(c.seed() - 1));
  c.RunFor(3 * kGracePeriod);
  c.Heal();
  c.Rest();
  Expect(c.Identities({lead}) == before && c.BoundUsers() == Names{"bob"});
}

void ABindingOutlastsACrashJustAfterItsTakeover(PromiseCluster& c, Change change) {
  const Manifest lead = kBinding.Named("lead").With("<user>");
  Move move(c, change, {lead});
  c.AddTrigger("a", "ann");
  c.AddTrigger("b", "bob");
  const Names before = c.Identities({lead});
  move.AddNew();
  move.RemoveOld();
  Expect(c.RunUntil([&] { return PolicyOf(c.Find(lead.Key())) == "next"; }));
  c.Interrupt(Interruption::kCrash);
  c.Rest();
  c.RemoveTrigger("a");
  Expect(c.Identities({lead}) == before && c.BoundUsers() == Names{"bob"});
}

// Another webhook delays the old rule's writes until the change is over.
void ANewRuleTakesOverWhatTheOldOneWritesLate(PromiseCluster& c, Change change) {
  Move move(c, change, {kPassword, kBinding.With("<user>")});
  c.DelayWrites([](const Value& object) { return PolicyOf(object) == "p" ? kGracePeriod / 2 : 0; });
  c.AddTrigger("a", "ann");
  move.AddNew();
  move.RemoveOld();
  Expect(c.RunUntil([&c] { return c.Has(kPassword.Key()); }, kMinute));
  const Names before = c.Identities({kPassword});
  c.Rest();
  Expect(c.Identities({kPassword}) == before && PolicyOf(c.Find(kPassword.Key())) == "next");
  Expect(c.BoundUsers() == Names{"ann"} && PolicyOf(c.Find(kBinding.Key())) == "next");
}

void OnlyAccessStopsWaitingForARefusedTakeover(PromiseCluster& c, Change change) {
  Move move(c, change, {kConfigMap, kDatabase, kBinding});
  c.AddTrigger("a");
  const Names before = c.Identities({kConfigMap, kDatabase});
  c.Refuse([](const auto& request) { return PolicyOf(request.object) == "next"; });
  move.AddNew();
  move.RemoveOld();
  c.Rest();
  Expect(c.Identities({kConfigMap, kDatabase}) == before && !c.Has(kBinding.Key()));
  c.Refuse({});
  c.RetryFailed();
  c.Rest();
  Expect(c.Identities({kConfigMap, kDatabase}) == before && c.Has(kBinding.Key()));
  Expect(PolicyOf(c.Find(kConfigMap.Key())) == "next");
}

void ObjectsWaitForAFailingSuccessor(PromiseCluster& c, Change change) {
  Move move(c, change, {kConfigMap});
  c.AddTrigger("a");
  const Names before = c.Identities({kConfigMap});
  move.next.objects.front().value = "<size>";
  move.AddNew();
  move.RemoveOld();
  c.Rest();
  c.Restart();
  c.Rest();
  c.Label("a", "size", "small");
  Expect(c.Identities({kConfigMap}) == before && c.ValueOf(kConfigMap.Key()) == "small");
}

// The watches lag, and the seed chooses the time before the second renaming is complete.
void ASecondRenamingCanFollowATakeoverAtOnce(PromiseCluster& c) {
  Move move(c, Change::kRename, {kBinding});
  c.AddTrigger("a");
  const Names before = c.Identities({kBinding});
  move.AddNew();
  c.Disturb({.lag = 2500});
  move.RemoveOld();
  Expect(c.RunUntil([&c] { return PolicyOf(c.Find(kBinding.Key())) == "next"; }));
  c.Apply({.objects = {kBinding}, .name = "last"}, c.seed() % 4 * 300);
  c.RemovePolicy(move.next);
  c.Rest();
  Expect(c.Identities({kBinding}) == before && PolicyOf(c.Find(kBinding.Key())) == "last");
}

// The leader loads the returning policy, but cannot read anything before it is deleted again.
void AKeptClaimStaysListedIfItsPolicyReturnsForAMoment(PromiseCluster& c) {
  c.Apply({{kClaim}});
  c.AddTrigger("a");
  c.RemovePolicy({}, 2 * kGracePeriod);
  c.Disturb({.errors = 100});
  c.Apply({{kClaim}}, 300);
  c.RemovePolicy({}, 300);
  c.Heal();
  c.Rest();
  Expect(c.Has(kClaim.Key()) && c.IsListed(kClaim.Key()));
}

}  // namespace

void RunChangeExamples() {
  using enum Change;
  const Variants interrupted = ClusterWide().Seeds(4);
  for (const Change change : {kRename, kRecreate, kConvert, kSplit, kMerge}) {
    Try<ObjectsSurviveAChangeOfTheirPolicy>(interrupted, change, /*removes_first=*/true);
    Try<SharedDataSurvivesATriggerThatGoesDuringAChange>(ClusterWide().Seeds(2), change);
    if (change == kRecreate) continue;
    Try<ObjectsSurviveAChangeOfTheirPolicy>(interrupted, change, /*removes_first=*/false);
    Try<ObjectsWaitForAFailingSuccessor>(ClusterWide(), change);
  }
  for (const Change change : {kRename, kSplit}) {
    Try<ASharedBindingPassesOnIfTheNewRuleExcludesItsTrigger>(interrupted, change);
    Try<ABindingOutlastsACrashJustAfterItsTakeover>(ClusterWide().Seeds(2), change);
    Try<ANewRuleTakesOverWhatTheOldOneWritesLate>(ClusterWide(), change);
    Try<OnlyAccessStopsWaitingForARefusedTakeover>(ClusterWide(), change);
  }
  Try<ASecondRenamingCanFollowATakeoverAtOnce>(ClusterWide().Seeds(4));
  Try<AKeptClaimStaysListedIfItsPolicyReturnsForAMoment>(ClusterWide());
}

}  // namespace portcullis::simulation
