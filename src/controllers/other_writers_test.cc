#include "controllers/other_writers.h"

#include <gtest/gtest.h>

namespace portcullis::controllers {
namespace {

class Fight : public testing::Test {
 protected:
  // Simulates another writer undoing the write. Returns the seconds until the write is repeated.
  std::uint64_t Round() {
    write_.based_on += "1";
    const std::uint64_t pause = others_.Ask(write_, now_).milliseconds;
    EXPECT_EQ(others_.Ask(write_, now_).milliseconds, pause);
    now_ += std::chrono::milliseconds(pause);
    EXPECT_EQ(others_.Ask(write_, now_).milliseconds, 0U);
    others_.Wrote(write_, now_);
    return pause / 1000;
  }

  OtherWriters others_;
  OtherWriters::Clock::time_point now_ = OtherWriters::Clock::now();
  IntendedWrite write_{WriteType::kStatus, "a", 1, "1"};
};

TEST_F(Fight, StatusWaitsUpToAnHour) {
  for (const unsigned seconds : {0U, 0U, 60U, 120U, 240U, 480U, 960U, 1920U, 3600U, 3600U})
    EXPECT_EQ(Round(), seconds);
  EXPECT_EQ(others_.Contested(WriteType::kStatus, now_), 1U);
  EXPECT_EQ(others_.Contested(WriteType::kReport, now_), 0U);
  ++write_.content;
  EXPECT_EQ(Round(), 0U);
  EXPECT_EQ(others_.Contested(WriteType::kStatus, now_), 0U);
}

TEST_F(Fight, WebhooksNeverGiveUp) {
  write_.type = WriteType::kWebhooks;
  for (const unsigned seconds : {0U, 0U, 1U, 2U, 4U, 8U, 16U}) EXPECT_EQ(Round(), seconds);
  for (int i = 0; i < 100; ++i) EXPECT_EQ(Round(), 30U);
}

TEST_F(Fight, RareEditsAndStaleCachesAreNoFight) {
  for (int i = 0; i < 5; ++i) {
    EXPECT_EQ(Round(), 0U);
    now_ += std::chrono::minutes(5);
  }
  for (int i = 0; i < 5; ++i) {
    others_.Wrote(write_, now_);
    EXPECT_EQ(others_.Ask(write_, now_).milliseconds, 0U);
  }
}

}  // namespace
}  // namespace portcullis::controllers
