#include "kube/server_clock.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string>

#include "go/time.h"

namespace portcullis::kube {
namespace {

std::chrono::microseconds SinceZero(ServerClock::Monotonic::time_point time) {
  return std::chrono::floor<std::chrono::microseconds>(time.time_since_epoch());
}

// Returns nullopt unless the text has the one form of a date that HTTP servers may send.
std::optional<ServerClock::Time> ParseHttpDate(std::string_view text) {
  constexpr std::string_view kExample = "Sat, 09 Jan 2027 00:41:18 GMT";
  constexpr std::array<std::string_view, 12> kMonths = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                                        "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  if (text.size() != kExample.size() || !text.ends_with(" GMT")) return std::nullopt;
  const auto month = std::ranges::find(kMonths, text.substr(8, 3)) - kMonths.begin() + 1;
  std::string timestamp(text.substr(12, 4));
  timestamp.append(month < 10 ? "-0" : "-").append(std::to_string(month));
  timestamp.append("-").append(text.substr(5, 2)).append("T").append(text.substr(17, 8));
  const auto time = go::ParseRfc3339(timestamp + "Z", go::TimeRules::kStrict);
  if (!time) return std::nullopt;
  return ServerClock::Time(std::chrono::seconds(time->seconds));
}

}  // namespace

ServerClock::ServerClock(std::chrono::system_clock::time_point guess, Monotonic::time_point now)
    : origin_(std::chrono::floor<std::chrono::microseconds>(guess) - SinceZero(now)) {}

void ServerClock::Observe(std::string_view date, Monotonic::time_point sent,
                          Monotonic::time_point received) {
  const std::optional<Time> written = ParseHttpDate(date);
  if (!written) return;
  const Time earliest = *written - SinceZero(received);
  const Time latest = *written + std::chrono::seconds(1) - SinceZero(sent);
  const std::scoped_lock lock(mutex_);
  // The earliest time is the safe one, because nothing then expires too soon.
  if (origin_ < earliest || origin_ >= latest) origin_ = earliest;
}

ServerClock::Time ServerClock::Now(Monotonic::time_point now) {
  constexpr std::chrono::seconds kLongestStandstill(2);
  const std::scoped_lock lock(mutex_);
  const Time time = origin_ + SinceZero(now);
  // After a small correction, the clock nearly stands still until the true time has caught up.
  const bool stands_still = time <= last_ && last_ - time <= kLongestStandstill;
  last_ = stands_still ? last_ + std::chrono::microseconds(1) : time;
  return last_;
}

}  // namespace portcullis::kube
