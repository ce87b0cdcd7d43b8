// Tests the members of the checkpoint that decide about holds and deletions.

#include "background/triggers/model/checkpoint.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>

namespace portcullis::background {
namespace {

TEST(StoredCheckpoint, AComparisonThatIsDoneDiffersFromOneThatHasNotBegun) {
  for (const std::optional<std::int64_t> until : {std::optional<std::int64_t>(), {0}, {100}}) {
    Checkpoint checkpoint;
    checkpoint.compares_until = until;
    EXPECT_EQ(Checkpoint::Parse(checkpoint.ToJson())->compares_until, until);
  }
}

TEST(StoredCheckpoint, EachSettingOfARuleIsStoredOnItsOwn) {
  for (bool RuleRecord::* setting :
       {&RuleRecord::lists_objects, &RuleRecord::clones_list, &RuleRecord::is_for_create_alone,
        &RuleRecord::is_random, &RuleRecord::is_removed, &RuleRecord::ends_access}) {
    Checkpoint checkpoint;
    checkpoint.rules["r"].*setting = true;
    EXPECT_EQ(*Checkpoint::Parse(checkpoint.ToJson()), checkpoint) << checkpoint.ToJson();
  }
}

TEST(StoredCheckpoint, ARuleOfAnEarlierReleaseListsWhatItDeletesOrOrphans) {
  const auto checkpoint = Checkpoint::Parse(
      R"({"version":1,"rules":{"a":{"deletes":true},"b":{"orphans":true},"c":{}}})");
  EXPECT_TRUE(checkpoint->rules.at("a").lists_objects);
  EXPECT_TRUE(checkpoint->rules.at("b").lists_objects);
  EXPECT_FALSE(checkpoint->rules.at("c").lists_objects);
}

TEST(StoredCheckpoint, ARuleIsSteadyUntilAnEditOrAnUpgrade) {
  TriggerRule rule;
  rule.digest = 5;
  Checkpoint checkpoint;
  EXPECT_FALSE(checkpoint.rules["r"].IsSteady(rule));
  checkpoint.rules["r"].NoteSteady(rule);
  RuleRecord record = Checkpoint::Parse(checkpoint.ToJson())->rules.at("r");
  EXPECT_TRUE(record.IsSteady(rule));
  rule.digest = 6;
  EXPECT_FALSE(record.IsSteady(rule));
  rule.equal_digests = {5};
  EXPECT_TRUE(record.IsSteady(rule));
  record.steady_release = "0.1.0";
  EXPECT_FALSE(record.IsSteady(rule));
}

TEST(StoredCheckpoint, OnlyASynchronizedRuleForStoredTriggersTakesItsObjectsAlong) {
  const auto deletes = [](bool synchronizes, bool orphans, bool on_delete) {
    TriggerRule rule;
    rule.resources.emplace_back().resources.emplace_back();
    rule.synchronizes = synchronizes;
    rule.orphans = orphans;
    rule.on_delete = on_delete;
    RuleRecord record;
    record.TakeSettingsOf(rule);
    return record.deletes;
  };
  EXPECT_TRUE(deletes(true, false, false));
  EXPECT_FALSE(deletes(/*synchronizes=*/false, false, false));
  EXPECT_FALSE(deletes(true, /*orphans=*/true, false));
  EXPECT_FALSE(deletes(true, false, /*on_delete=*/true));
}

}  // namespace
}  // namespace portcullis::background
