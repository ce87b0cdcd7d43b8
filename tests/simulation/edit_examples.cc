// An object that an edit of its policy has withdrawn gets the whole grace period, even if the edit
// could pass for a change of the trigger. A revert of the edit brings the object back.

#include <cstdint>
#include <source_location>
#include <string>

#include "promise_cluster.h"

namespace portcullis::simulation {
namespace {

// Expects that the object is deleted, but no sooner than a grace period after the time `edited`.
void ExpectGracePeriod(PromiseCluster& c, const std::string& key, std::uint64_t edited,
                       std::source_location at = std::source_location::current()) {
  Expect(c.Has(key), at);
  Expect(c.RunUntil([&] { return !c.Has(key); }, kMinute) && c.now() >= edited + kGracePeriod, at);
}

void AMatchConditionOfThePolicyCountsAsAnEdit(PromiseCluster& c) {
  c.Apply({{kBinding}});
  c.AddTrigger("a");
  const std::uint64_t edited = c.now();
  c.Edit(c.PolicyKey(), R"({"spec":{"webhookConfiguration":
      {"matchConditions":[{"name":"none","expression":"false"}]}}})");
  ExpectGracePeriod(c, kBinding.Key(), edited);
}

// Under `applyRules: One`, a rule does not apply if an earlier one does.
void AnEarlierRuleThatTakesPrecedenceCountsAsAnEdit(PromiseCluster& c, bool updates_trigger) {
  c.Apply({{kClaim, kBinding}});
  c.AddTrigger("a");
  const std::uint64_t edited = c.now();
  c.Edit(c.PolicyKey(), R"({"spec":{"applyRules":"One"}})");
  if (updates_trigger) c.Label("a", "v", "second");
  ExpectGracePeriod(c, kBinding.Key(), edited);
  Expect(c.Has(kClaim.Key()));
}

void ARevertCountsAsAnEdit(PromiseCluster& c, bool restarts) {
  const Manifest renamed = kConfigMap.Named("new-<name>");
  c.Apply({});
  c.AddTrigger("a");
  c.Apply({{renamed}});
  if (restarts) c.StopReplicas();
  const std::uint64_t edited = c.now();
  c.Apply({}, /*wait=*/0);
  if (restarts) c.StartReplicas();
  ExpectGracePeriod(c, renamed.Key(), edited);
  Expect(c.WritesOf(kConfigMap.Key()) == 1);
}

// The leader loads the edit while it knows of no object of the rule.
void AnEditCountsForAnObjectThatNoWatchHasShown(PromiseCluster& c, bool is_write_slow) {
  c.Apply({});
  c.AddTrigger("earlier");
  c.RemoveTrigger("earlier");
  is_write_slow ? c.DelayWritesOf("ConfigMap", kStep / 2) : c.StallGeneratedWatches(kStep);
  c.Create(Trigger{}.Json());
  c.RunFor(kStep / 4);
  const std::uint64_t edited = c.now();
  c.Apply({.when = kNoTrigger});
  ExpectGracePeriod(c, kConfigMap.Key(), edited);
}

// The source changes just before the edit and just after it.
void AnEditCountsAlthoughTheSourceChangesToo(PromiseCluster& c) {
  const std::string source = kPullSecret.In("vault").Key();
  c.Apply({{kPullSecret}});
  c.AddTrigger("a");
  c.Patch(source, R"({"stringData":{"v":"second"}})");
  c.RunFor(c.seed());
  const std::uint64_t edited = c.now();
  c.Apply({.objects = {kPullSecret}, .when = kNoTrigger}, /*wait=*/c.seed());
  c.Patch(source, R"({"stringData":{"v":"third"}})");
  ExpectGracePeriod(c, kPullSecret.Key(), edited);
}

// The new leader knows only from the journal that the rule has served the trigger.
void ARevertRestoresWhatTheEditHasRemoved(PromiseCluster& c, bool changes_kind) {
  c.Apply({});
  c.AddTrigger("a");
  const std::uint64_t edited = c.now();
  c.Apply(changes_kind ? Policy{.triggers = {"Team"}} : Policy{.label = "typo"});
  Expect(c.RunUntil([&c] { return !c.ListedAs(BacklogState::kDeleting).empty(); }, kStep));
  ExpectGracePeriod(c, kConfigMap.Key(), edited);
  c.RunFor(5 * kMinute);
  c.Restart();
  c.RunFor(5 * kMinute);
  c.Apply({});
  Expect(c.Has(kConfigMap.Key()));
}

}  // namespace

void RunEditExamples() {
  Try<AMatchConditionOfThePolicyCountsAsAnEdit>(Classic());
  for (const bool flag : {false, true}) {
    Try<AnEarlierRuleThatTakesPrecedenceCountsAsAnEdit>(Classic(), flag);
    Try<ARevertCountsAsAnEdit>(Generating(), flag);
    Try<ARevertRestoresWhatTheEditHasRemoved>(Generating(), flag);
    Try<AnEditCountsForAnObjectThatNoWatchHasShown>(Generating(), flag);
  }
  Try<AnEditCountsAlthoughTheSourceChangesToo>(ClusterWide().Seeds(10));
}

}  // namespace portcullis::simulation
