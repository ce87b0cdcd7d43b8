// Tests what GenerateRecords stores for the next leader, when it forgets that, and when a hold
// ends. tests/compatibility/journal_test.cc has the keys of earlier releases.

#include "background/triggers/model/generate_records.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "doc/accessors.h"
#include "json/json.h"

namespace portcullis::background {
namespace {

class Records : public testing::Test {
 protected:
  // Stores the changes as SyncStateStore does, and returns the records of the next leader.
  GenerateRecords NextLeader() {
    for (const std::string& key : records_.TakeChanges()) {
      journal_[key] = records_.EntryAt(key);
      if (journal_[key].empty()) journal_.erase(key);
    }
    return {journal_, 0};
  }

  void StoreOneOfEach() {
    records_.SetRequest(shop_, creation_);
    records_.MarkServed(shop_);
    records_.SetHold("object", shop_, Hold());
  }

  void Tidy(bool has_rule, bool has_trigger, bool has_object,
            const std::set<std::string>& edited = {}) {
    records_.Tidy(
        has_rule ? std::set{shop_.rule} : std::set<std::string>(), edited,
        [=](const Owner&) { return has_trigger; }, [=](const std::string&) { return has_object; });
  }

  const Owner shop_{"ClusterPolicy//p/r", "shop"};
  const std::string creation_ = R"({"operation":"CREATE"})";
  std::map<std::string, std::string> journal_;
  GenerateRecords records_{{}, /*compares_until=*/100};
};

TEST_F(Records, EachKindOfHoldReachesTheNextLeader) {
  using enum Hold::Kind;
  const std::map<std::string, Hold> holds = {{"a", {kCompared, 0xfedcba9876543211}},
                                             {"b", {kTimes, 7}},
                                             {"c", {kApplied}},
                                             {"d", {kUncompared}},
                                             {"e", {kCompared, Hold::kTriggerGone}}};
  for (const auto& [uid, hold] : holds) records_.SetHold(uid, shop_, hold);
  GenerateRecords next = NextLeader();
  for (const auto& [uid, hold] : holds) EXPECT_EQ(next.NoteOf(uid).hold, hold) << uid;
  EXPECT_TRUE(next.TakeChanges().empty());
}

TEST_F(Records, AHoldStaysInItsEntryUntilItEnds) {
  const Owner other{"ClusterPolicy//renamed/r", "lab"};
  records_.SetHold("object", shop_, Hold());
  const std::set<std::string> keys = records_.TakeChanges();
  records_.SetHold("object", other, Hold());
  EXPECT_TRUE(records_.TakeChanges().empty());
  records_.SetHold("object", other, Hold{.wanted = 7});
  EXPECT_EQ(records_.TakeChanges(), keys);

  records_.Confirm("object", TriggerRule(), {}, {});
  records_.ForgetObject("object");
  EXPECT_FALSE(records_.NoteOf("object").is_confirmed);
  EXPECT_EQ(records_.NoteOf("object").hold, Hold{.wanted = 7});

  records_.SetHold("object", other, std::nullopt);
  ASSERT_EQ(records_.TakeChanges(), keys);
  EXPECT_EQ(records_.EntryAt(*keys.begin()), "");
}

TEST_F(Records, TheHoldsOfRelease09AreReadUnderAnyRule) {
  GenerateRecords old({{"c1.shop", R"({"compared":true,"edited":["a"],"stale":{"b":5}})"},
                       {"c2.shop", R"({"uids":["ignored"],"applied":["c"]})"},
                       {"c3.shop", "damaged"}},
                      0);
  EXPECT_EQ(old.NoteOf("a").hold, Hold());
  EXPECT_EQ(old.NoteOf("b").hold, Hold());
  EXPECT_EQ(old.NoteOf("c").hold, Hold{Hold::Kind::kApplied});
  EXPECT_EQ(old.NoteOf("ignored").hold, std::nullopt);

  old.SetHold("a", shop_, std::nullopt);
  const GenerateRecords next({{"c1.shop", old.EntryAt("c1.shop")}}, 0);
  EXPECT_EQ(next.NoteOf("a").hold, std::nullopt);
  EXPECT_EQ(next.NoteOf("b").hold, Hold());
}

TEST_F(Records, RequestsAndMarksBelongToOneRuleAndTrigger) {
  StoreOneOfEach();
  const GenerateRecords next = NextLeader();
  EXPECT_EQ(next.RequestOf(shop_), creation_);
  EXPECT_TRUE(next.IsServed(shop_));
  for (const Owner& other : {Owner{shop_.rule, "lab"}, Owner{"ClusterPolicy//p/other", "shop"}}) {
    EXPECT_EQ(next.RequestOf(other), "");
    EXPECT_FALSE(next.IsServed(other));
  }
  EXPECT_TRUE(next.Knows("shop"));
  EXPECT_FALSE(next.Knows("lab"));
}

TEST_F(Records, OnlyAClusterWideRuleLendsACreation) {
  records_.SetRequest({"Policy/shop/p/r", "shop"}, creation_);
  records_.SetRequest({"ClusterPolicy//p/updates", "shop"}, R"({"operation":"UPDATE"})");
  records_.SetRequest({shop_.rule, "lab"}, creation_);
  EXPECT_EQ(records_.CreationRequestOf("shop"), "");
  EXPECT_EQ(records_.CreationRequestOf("lab"), creation_);
}

TEST_F(Records, TidyRemovesOnlyWhatIsGoneTwiceInARow) {
  StoreOneOfEach();
  for (const bool exists : {false, true, false}) Tidy(exists, exists, exists);
  NextLeader();
  EXPECT_EQ(journal_.size(), 3U);
  Tidy(false, false, false);
  NextLeader();
  EXPECT_TRUE(journal_.empty());
}

TEST_F(Records, AHoldOutlastsItsRuleAndTrigger) {
  for (const bool has_rule : {false, true}) {
    StoreOneOfEach();
    for (int call = 0; call < 2; ++call) Tidy(has_rule, !has_rule, /*has_object=*/true);
    const GenerateRecords next = NextLeader();
    EXPECT_EQ(next.RequestOf(shop_), "");
    EXPECT_FALSE(next.IsServed(shop_));
    EXPECT_EQ(next.NoteOf("object").hold, Hold());
    Tidy(true, true, true);
  }
}

TEST_F(Records, AProofLastsAsLongAsItsObject) {
  records_.Prove("object", shop_);
  for (const bool has_object : {true, false}) {
    for (int call = 0; call < 2; ++call) Tidy(false, false, has_object);
    EXPECT_EQ(NextLeader().NoteOf("object").is_original(), has_object);
  }
}

TEST_F(Records, OnlyAnUnseenObjectFromBeforeTheTakeoverIsCompared) {
  EXPECT_TRUE(records_.MayBeHeld({}, 100));
  EXPECT_FALSE(records_.MayBeHeld({}, 101));
  EXPECT_FALSE(records_.MayBeHeld({.is_confirmed = true}, 100));
  EXPECT_FALSE(records_.MayBeHeld({.is_approved = true}, 100));
  records_.CompareUntil(0);
  EXPECT_FALSE(records_.MayBeHeld({}, 100));
  EXPECT_TRUE(records_.MayBeHeld({.hold = Hold(), .is_confirmed = true}, 101));
}

TEST_F(Records, OnlyHeldAccessAndTimesFollowTheirNextChange) {
  const ObjectNote compared{.hold = Hold{Hold::Kind::kCompared, 7}};
  const ObjectNote times{.hold = Hold{Hold::Kind::kTimes, 7}};
  for (const bool is_access : {false, true}) {
    EXPECT_TRUE(StaysHeld(compared, is_access, 7));
    EXPECT_TRUE(StaysHeld(times, is_access, 7));
    for (const std::uint64_t wanted : {std::uint64_t{8}, Hold::kNothing, Hold::kTriggerGone}) {
      EXPECT_EQ(StaysHeld(compared, is_access, wanted), !is_access);
      EXPECT_FALSE(StaysHeld(times, is_access, wanted));
      // The first comparison is no change.
      EXPECT_TRUE(StaysHeld({}, is_access, wanted));
      EXPECT_TRUE(StaysHeld({.hold = Hold()}, is_access, wanted));
    }
  }
}

TEST_F(Records, AnEditedRuleKeepsTheEntriesOfAMarkedTrigger) {
  records_.SetRequest(shop_, "{\"a\":1}");
  records_.MarkServed(shop_);
  for (int call = 0; call < 2; ++call) Tidy(true, /*has_trigger=*/false, true, {shop_.rule});
  EXPECT_TRUE(records_.IsServed(shop_));
  EXPECT_EQ(records_.RequestOf(shop_), "{\"a\":1}");
  for (int call = 0; call < 2; ++call) Tidy(true, /*has_trigger=*/false, true);
  EXPECT_FALSE(records_.IsServed(shop_));
}

}  // namespace
}  // namespace portcullis::background
