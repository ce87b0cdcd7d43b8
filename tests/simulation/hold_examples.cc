// The one comparison after a takeover from Kyverno or an earlier release, and the objects that it
// holds. A lost journal leaves the cluster as Kyverno does.

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "input/files.h"
#include "json/json.h"
#include "promise_cluster.h"

namespace portcullis::simulation {
namespace {

void ATakeoverWritesNothingAndHoldsNothingThatAgrees(PromiseCluster& c) {
  c.Apply({{kConfigMap.With("<now>"), kPassword, kBinding, kClaim, kPullSecret}});
  c.AddTrigger("a");
  const std::size_t writes = c.CountWrites();
  c.LoseJournal();
  c.Lead();
  c.Rest();
  Expect(writes >= 5 && c.CountWrites() == writes && c.Held().empty());
  c.RemoveTrigger("a");
  Expect(c.GoesAtOnce(kConfigMap.Key()) && c.GoesLater(kClaim.Key()));
}

void WhatDiffersIsHeldUntilYouDecideOrTheTwoAgree(PromiseCluster& c) {
  const Names edited = {"agreeing", "deleted", "released"};
  c.Apply({});
  for (const std::string& name : edited) c.AddTrigger(name);
  c.AddTrigger("a");
  c.LoseJournal();
  for (const std::string& name : edited) c.SetValue(kConfigMap, "edited", name);
  c.Lead();
  const Policy renamed{.objects = {kConfigMap.With("<v>")}, .name = "renamed"};
  c.Apply(renamed);
  c.RemovePolicy();
  c.Label("released", "v", "second");
  c.Restart();
  c.Rest();
  Expect(c.Held() == edited && c.ValueOf(kConfigMap.Key()) == "first");
  for (const std::string& name : edited) Expect(c.ValueOf(kConfigMap.Key(name)) == "edited");
  c.AskToOverwrite(kConfigMap.Key("released"));
  c.Remove(kConfigMap.Key("deleted"));
  c.Label("agreeing", "v", "edited");
  c.Label("agreeing", "v", "second");
  Expect(c.ValueOf(kConfigMap.Key("released")) == "second" &&
         c.ValueOf(kConfigMap.Key("deleted")) == "first" &&
         c.ValueOf(kConfigMap.Key("agreeing")) == "second" && c.Held().empty());
}

void WhatNobodyWantsIsHeld(PromiseCluster& c) {
  c.Apply({{kConfigMap, kBinding, kClaim}});
  c.Apply({.objects = {kPullSecret}, .name = "clone"});
  for (const std::string_view name : {"deleted", "unmatched", "a"}) c.AddTrigger(name);
  const std::size_t writes = c.CountWrites();
  c.LoseJournal();
  c.RemoveTrigger("deleted");
  c.Label("unmatched", "on", "");
  c.Remove(kPullSecret.In("vault").Key());
  for (int start = 0; start < 2; ++start) {
    c.Restart();
    c.Rest();
    Expect(c.Held() == Names{"deleted", "pull", "unmatched"} && c.CountWrites() == writes);
  }
  c.Remove(kConfigMap.Key("deleted"));
  c.RemoveTrigger("unmatched");
  c.Rest();
  Expect(!c.Has(kConfigMap.Key("deleted")) && c.Has(kClaim.Key("unmatched")));
}

void HeldAccessFollowsItsNextChange(PromiseCluster& c) {
  c.Apply({{kBinding.With("<name>-<v>"), kPullSecret}});
  for (const std::string_view name : {"a", "b", "c"}) c.AddTrigger(name);
  c.LoseJournal();
  for (const std::string_view name : {"a", "b"}) c.Label(name, "v", "second");
  c.Label("c", "on", "");
  c.SetValue(kPullSecret.In("vault"), "second");
  c.Lead();
  c.Label("a", "unread", "yes");
  c.Rest();
  Expect(c.Held() == Names{"a", "b", "c", "pull"} && c.CountWrites() == 4);
  c.Label("a", "v", "third");
  c.Label("b", "on", "");
  c.RemoveTrigger("c");
  c.SetValue(kPullSecret.In("vault"), "third");
  Expect(c.BoundUsers() == Names{"a-third"} && c.ValueOf(kPullSecret.Key()) == "third");
}

// The source changes while no engine runs, as it can during a cut-over.
void AHeldCloneFollowsTheNextChangeOfItsSource(PromiseCluster& c) {
  const Manifest clone{.name = "settings", .source_ns = "vault"};
  c.Add(Manifest{.name = "settings", .value = "first"}.In("vault"));
  c.Apply({{clone}});
  c.AddTrigger("a");
  c.LoseJournal();
  c.SetValue(clone.In("vault"), "second");
  c.Lead();
  Expect(c.Held() == Names{"settings"} && c.ValueOf(clone.Key()) == "first");
  c.SetValue(clone.In("vault"), "third");
  Expect(c.ValueOf(clone.Key()) == "third");
  c.Rest();
  Expect(c.Held().empty());
}

void EndingAHoldKeepsThePassword(PromiseCluster& c) {
  c.Apply(
      {{Manifest{.kind = "Secret", .content = R"("stringData":{"v":"<random>","host":"db"})"}}});
  c.AddTrigger("a");
  const Names before = c.Identities({kPassword});
  c.LoseJournal();
  c.Edit(kPassword.Key(), R"({"stringData":{"host":"edited"}})");
  c.Lead();
  Expect(c.Held() == Names{"a"});
  c.AskToOverwrite(kPassword.Key());
  c.Rest();
  Expect(c.Identities({kPassword}) == before && c.ValueOf(kPassword.Key(), "host") == "db");
}

// The watches lag, so the leader crashes before it sees its own writes.
void AHoldOfASharedObjectOutlastsItsTriggerAndACrash(PromiseCluster& c) {
  const Manifest shared = kConfigMap.Named("shared");
  c.Apply({{shared}});
  for (const std::string_view name : {"a", "b"}) c.AddTrigger(name);
  c.LoseJournal();
  c.SetValue(shared, "edited");
  c.Lead();
  c.Disturb({.lag = 2500});
  c.Delete(Trigger{}.Key());
  c.RunFor(c.seed() * 700);
  c.Interrupt(Interruption::kCrash);
  c.Heal();
  c.Rest();
  Expect(c.ValueOf(shared.Key()) == "edited" && c.Held() == Names{"shared"});
  c.AskToOverwrite(shared.Key());
  Expect(c.ValueOf(shared.Key()) == "made" && c.Held().empty());
}

// The seed chooses how long the first leader lives.
void ACrashDuringTheComparisonLosesNoHold(PromiseCluster& c) {
  c.Apply({});
  for (const std::string_view name : {"a", "b"}) c.AddTrigger(name);
  c.LoseJournal();
  c.SetValue(kConfigMap, "edited");
  c.RemoveTrigger("b");
  c.StartReplicas();
  Expect(c.RunUntil([&c] { return c.Has("secrets/portcullis/portcullis-journal-0"); }));
  c.RunFor((c.seed() - 1) * 40);
  c.Interrupt(Interruption::kCrash);
  c.Rest();
  Expect(c.Held() == Names{"a", "b"} && c.CountWrites() == 2);
}

// Each recording has the objects and the journal that a release left in a real cluster.
void AnUpgradeChangesNoObjectAndEndsNoHold() {
  for (const char* release : {"44ec7724", "51595222", "8c449c8c", "dab00a1f", "a714e34b",
                              "0fccfecf", "2dc71baf", "7b8d3a26"}) {
    base::Arena arena;
    const std::string path = Fill("tests/data/compatibility/holds-%1.json", {release});
    const Value recording =
        *json::Parse(arena.CopyString(*input::ReadWhole({.path = path})), arena);
    Cluster cluster(1, {.kyverno_compat = true, .start = doc::IntegerAt(recording, {"time"}) + 10},
                    ExampleLog());
    for (const Value& object : doc::Items(recording, "objects")) cluster.server().Load(object);
    std::vector<std::string> held = doc::StringsAt(recording, "held");
    // An edited random value is never overwritten, and so needs no hold.
    std::erase(held, "password-a");
    for (int start = 0; start < 2; ++start) {
      cluster.StartReplicas();
      cluster.RunFor(2 * kResyncPeriod);
      Expect(NamesListedAs(BacklogState::kHeld, cluster) == Names(held.begin(), held.end()));
      cluster.StopReplicas();
    }
    Expect(std::ranges::none_of(cluster.server().log(), [](const Write& write) {
      return write.resource->plural == "configmaps";
    }));
  }
}

}  // namespace

void RunHoldExamples() {
  for (const bool kyverno_compat : {false, true}) {
    const Variants variants = ClusterWide().With({.kyverno_compat = kyverno_compat});
    Try<ATakeoverWritesNothingAndHoldsNothingThatAgrees>(variants);
    Try<WhatDiffersIsHeldUntilYouDecideOrTheTwoAgree>(variants);
    Try<WhatNobodyWantsIsHeld>(variants);
  }
  Try<HeldAccessFollowsItsNextChange>(ClusterWide());
  Try<AHeldCloneFollowsTheNextChangeOfItsSource>(ClusterWide());
  Try<EndingAHoldKeepsThePassword>(Generating());
  Try<AHoldOfASharedObjectOutlastsItsTriggerAndACrash>(Classic().Seeds(4));
  Try<ACrashDuringTheComparisonLosesNoHold>(Classic().Seeds(4));
  Run<AnUpgradeChangesNoObjectAndEndsNoHold>();
}

}  // namespace portcullis::simulation
