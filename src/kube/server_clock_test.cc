#include "kube/server_clock.h"

#include <gtest/gtest.h>

#include <chrono>

namespace portcullis::kube {
namespace {

using namespace std::chrono_literals;

// The API server's time when the monotonic clock shows kStarted.
constexpr ServerClock::Time kTrueTime = std::chrono::sys_days(2027y / 10 / 9) + 41min + 18s + 600ms;
constexpr ServerClock::Monotonic::time_point kStarted(1000s);
constexpr const char* kDate = "Sat, 09 Oct 2027 00:41:18 GMT";
constexpr const char* kNextDate = "Sat, 09 Oct 2027 00:41:19 GMT";

TEST(ServerClock, ARightClockIsNotCorrected) {
  ServerClock clock(kTrueTime, kStarted);
  clock.Observe(kDate, kStarted, kStarted + 5ms);
  clock.Observe(kNextDate, kStarted, kStarted + 30s);
  EXPECT_EQ(clock.Now(kStarted + 1h), kTrueTime + 1h);
}

TEST(ServerClock, AWrongClockIsCorrectedAndNeverEndsUpAhead) {
  for (const std::chrono::seconds error : {-86'400s, -45s, -1s, 3s, 3600s}) {
    ServerClock clock(kTrueTime + error, kStarted);
    EXPECT_EQ(clock.Now(kStarted), kTrueTime + error);
    clock.Observe(kDate, kStarted, kStarted + 5ms);
    EXPECT_EQ(clock.Now(kStarted + 10ms), kTrueTime + 10ms - 605ms);
    clock.Observe(kNextDate, kStarted + 400ms, kStarted + 405ms);
    EXPECT_EQ(clock.Now(kStarted + 1h), kTrueTime + 1h - 5ms);
  }
}

TEST(ServerClock, ASmallCorrectionKeepsTheOrderOfResults) {
  ServerClock clock(kTrueTime + 500ms, kStarted);
  const ServerClock::Time first = clock.Now(kStarted);
  clock.Observe(kDate, kStarted, kStarted + 5ms);
  EXPECT_EQ(clock.Now(kStarted + 10ms), first + 1us);
  EXPECT_EQ(clock.Now(kStarted + 20ms), first + 2us);
  EXPECT_EQ(clock.Now(kStarted + 5s), kTrueTime + 5s - 605ms);
}

TEST(ServerClock, AnInvalidDateIsIgnored) {
  ServerClock clock(kTrueTime, kStarted);
  for (const char* date :
       {"", "0", "Sat, 09 Foo 2030 00:41:18 GMT", "Sat, 32 Jan 2030 00:41:18 GMT",
        "Sat, 09 Jan 2030 00:41:18 CET", "Sat, 09 Jan 2030 00:41:xx GMT",
        "Sat, 09 Jan 2030 00:41:18 GMT, Sat, 09 Jan 2030 00:41:18 GMT"})
    clock.Observe(date, kStarted, kStarted);
  EXPECT_EQ(clock.Now(kStarted), kTrueTime);
}

}  // namespace
}  // namespace portcullis::kube
