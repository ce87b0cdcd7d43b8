#include "base/work_meter.h"

#include <gtest/gtest.h>

#include <string>

#include "base/text.h"

namespace portcullis::base {
namespace {

TEST(WorkMeterTest, SmallAmountsAddUpAndARefusalLasts) {
  const WorkAllowance allowance(100'000);
  int allowed = 0;
  while (allowed < 1'000'000 && MayWork(1)) ++allowed;
  EXPECT_GE(allowed, 100'000);
  EXPECT_LT(allowed, 110'000);
  EXPECT_FALSE(CountWork(0));
  EXPECT_TRUE(WasWorkRefused());
}

TEST(WorkMeterTest, AnInnerAllowanceCountsForTheOuterOne) {
  const WorkAllowance outer(50'000);
  {
    const WorkAllowance small(10'000);
    EXPECT_FALSE(CountWork(20'000));
  }
  EXPECT_TRUE(CountWork(1));
  EXPECT_EQ(outer.used(), 20'001U);
  const WorkAllowance large(1'000'000);
  EXPECT_FALSE(CountWork(40'000));
  EXPECT_TRUE(outer.has_refused());
}

TEST(WorkMeterTest, OnlyALongWildcardMatchIsInterrupted) {
  const std::string pattern = "*" + std::string(500, 'a') + "b";
  const std::string text = std::string(5000, 'a') + "b";
  EXPECT_TRUE(WildcardMatch(pattern, text));
  const WorkAllowance allowance(0);
  EXPECT_FALSE(WildcardMatch(pattern, text));
  EXPECT_TRUE(WildcardMatch("a*", "ab"));
}

}  // namespace
}  // namespace portcullis::base
