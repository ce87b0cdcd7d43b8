#include "background/triggers/model/timed_decisions.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <random>
#include <string>
#include <vector>

#include "background/triggers/model/checkpoint.h"

namespace portcullis::background {
namespace {

using base::ErrorCode;

TEST(Decisions, RetriesEndWithTheirObjectOrAfterADay) {
  constexpr int kDay = 86'400;
  for (const ErrorCode error : {ErrorCode::kIo, ErrorCode::kForbidden, ErrorCode::kInvalid}) {
    EXPECT_EQ(WhyRetriesEnd(Presence::kExists, error, kDay + 1), "");
    EXPECT_EQ(WhyRetriesEnd(Presence::kNotStored, error, kDay - 1), "");
    EXPECT_NE(WhyRetriesEnd(Presence::kNotStored, error, kDay), "");
    EXPECT_EQ(WhyRetriesEnd(Presence::kGone, error, 0).empty(), error == ErrorCode::kIo);
    EXPECT_NE(WhyRetriesEnd(Presence::kGone, error, kDay), "");
  }
}

TEST(Decisions, AGracePeriodIsNeverShortened) {
  EXPECT_EQ(GraceLeft(1000, 600, 1000), 600U);
  EXPECT_EQ(GraceLeft(1000, 600, 1599), 1U);
  EXPECT_EQ(GraceLeft(1000, 600, 1600), 0U);
  EXPECT_EQ(GraceLeft(1000, 600, 5), 600U);
  EXPECT_EQ(GraceLeft(1000, 0, 1000), 0U);
}

TEST(Decisions, TheCheckpointNeverPairsWhatNoLeaderHasPaired) {
  std::mt19937 random(1);
  for (int round = 0; round < 40; ++round) {
    std::deque<std::string> uids;
    std::vector<Pairing::Object> objects;
    const std::size_t count = random() % 2 == 0 ? 20 : 1500;
    for (std::size_t i = 0; i < count; ++i)
      objects.push_back({uids.emplace_back(std::to_string(i)),
                         1 + static_cast<std::int64_t>(random() % 30), random() % 2 == 0});
    Checkpoint stored;
    stored.rules["r"].paired["secrets"] = Pairing::Of(objects);
    const Pairing pairing = Checkpoint::Parse(stored.ToJson())->rules["r"].paired["secrets"];
    EXPECT_LE(pairing.unpaired.size(), Pairing::kMaxListed);
    for (const Pairing::Object& object : objects) {
      const bool is_covered = pairing.Covers(std::string(object.uid), object.created);
      EXPECT_TRUE(count > Pairing::kMaxListed ? !is_covered || object.is_paired
                                              : is_covered == object.is_paired);
    }
    const auto newest = std::ranges::max(objects, {}, &Pairing::Object::created).created;
    EXPECT_FALSE(pairing.Covers("restored", newest));
    EXPECT_FALSE(pairing.Covers("restored", newest + 1));
  }
  EXPECT_FALSE(Pairing().Covers("any", 0));
}

TEST(Decisions, AFailedTriggerWaitsAsLongAsItHasFailed) {
  Failures failures;
  for (unsigned i = 1; i < Failures::kQuickAttempts; ++i)
    EXPECT_EQ(failures.Add(ErrorCode::kForbidden, false, 1000), std::nullopt);
  EXPECT_FALSE(failures.quick_retries_exhausted);
  EXPECT_EQ(failures.Add(ErrorCode::kForbidden, false, 21'000), 20'000U);
  // A conflict is still tried again at once.
  EXPECT_EQ(failures.Add(ErrorCode::kIo, false, 41'000), std::nullopt);
  EXPECT_EQ(failures.Add(ErrorCode::kForbidden, false, 86'400'000), 900'000U);
  EXPECT_TRUE(failures.quick_retries_exhausted);
}

TEST(Decisions, FailuresDoNotCrowdOutOtherWork) {
  EXPECT_EQ(Failures().Add(ErrorCode::kDuplicate, false, 0), 10'000U);
  EXPECT_EQ(Failures().Add(ErrorCode::kResourceLimit, false, 0), 10'000U);
  EXPECT_EQ(Failures().Add(ErrorCode::kForbidden, /*is_crowded=*/true, 0), 10'000U);
  Failures outage;
  std::optional<std::uint64_t> delay;
  for (std::uint64_t minute = 0; minute < 30; ++minute)
    delay = outage.Add(ErrorCode::kIo, false, minute * 60'000);
  EXPECT_EQ(delay, 30'000U);
}

TEST(Decisions, ARequestIsDiscardedOnlyOnceItCannotBeStored) {
  EXPECT_EQ(DisposalOf(Fate::kStored, 100, 100'000), Disposal::kHandle);
  EXPECT_EQ(DisposalOf(Fate::kRejected, 100, 100), Disposal::kDiscard);
  EXPECT_EQ(DisposalOf(Fate::kUndecided, 100, 139), Disposal::kWait);
  EXPECT_EQ(DisposalOf(Fate::kUndecided, 100, 140), Disposal::kDiscard);
  EXPECT_EQ(DisposalOf(std::nullopt, 100, 699), Disposal::kWait);
  EXPECT_EQ(DisposalOf(std::nullopt, 100, 700), Disposal::kLose);
}

}  // namespace
}  // namespace portcullis::background
