#include "telemetry/line_budget.h"

#include <gtest/gtest.h>

#include <chrono>
#include <optional>

namespace portcullis::telemetry {
namespace {

constexpr LineBudget::Time kNoon{std::chrono::hours(12)};

int LinesOfFlood(LineBudget& budget, LineBudget::Time now, bool is_dry_run = false) {
  int lines = 0;
  for (int i = 0; i < 1000; ++i) lines += budget.Take(now, is_dry_run) ? 1 : 0;
  return lines;
}

TEST(LineBudget, TheNextLineCountsTheOmittedOnes) {
  LineBudget budget;
  EXPECT_EQ(LinesOfFlood(budget, kNoon), 100);
  EXPECT_EQ(budget.Take(kNoon + std::chrono::milliseconds(999), false), std::nullopt);
  EXPECT_EQ(budget.Take(kNoon + std::chrono::seconds(2), false), 901U);
  EXPECT_EQ(budget.Take(kNoon + std::chrono::seconds(2), false), 0U);
  EXPECT_EQ(budget.Take(kNoon + std::chrono::seconds(2), false), std::nullopt);
}

TEST(LineBudget, AQuietDayEarnsOnlyOneBurst) {
  LineBudget budget;
  EXPECT_EQ(LinesOfFlood(budget, kNoon), 100);
  EXPECT_EQ(LinesOfFlood(budget, kNoon + std::chrono::hours(24)), 100);
}

TEST(LineBudget, DryRunsTakeNoLineOfRealRequests) {
  LineBudget budget;
  EXPECT_EQ(LinesOfFlood(budget, kNoon, /*is_dry_run=*/true), 100);
  EXPECT_EQ(budget.Take(kNoon, false), 0U);
}

}  // namespace
}  // namespace portcullis::telemetry
