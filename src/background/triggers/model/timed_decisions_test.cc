#include "background/triggers/model/timed_decisions.h"

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>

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
  EXPECT_EQ(DisposalOf(Fate::kStored, std::chrono::seconds(99900)), Disposal::kHandle);
  EXPECT_EQ(DisposalOf(Fate::kRejected, std::chrono::seconds(0)), Disposal::kDiscard);
  EXPECT_EQ(DisposalOf(Fate::kUndecided, std::chrono::seconds(39)), Disposal::kWait);
  EXPECT_EQ(DisposalOf(Fate::kUndecided, std::chrono::seconds(40)), Disposal::kDiscard);
  EXPECT_EQ(DisposalOf(std::nullopt, std::chrono::seconds(599)), Disposal::kWait);
  EXPECT_EQ(DisposalOf(std::nullopt, std::chrono::seconds(600)), Disposal::kLose);
}

}  // namespace
}  // namespace portcullis::background
