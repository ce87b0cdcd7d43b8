// Functions on times (docs/spec/jmespath.md 7, Time).

#include <algorithm>
#include <limits>
#include <string>

#include "base/hash.h"
#include "functions/time.h"
#include "go/text.h"
#include "go/time.h"
#include "jmespath/functions.h"

namespace portcullis::jmespath {
namespace {

using doc::Value;
using go::Instant;

constexpr std::int64_t kSecond = 1'000'000'000;

bool ReadTime(Call& call, std::string_view layout, std::string_view text, Instant& out) {
  const auto time = go::ParseTime(layout, text);
  if (!time.ok()) return call.Fail(time.error().message);
  out = *time;
  return true;
}
bool TimeAt(Call& call, std::size_t i, Instant& out) {
  return ReadTime(call, go::kRfc3339Layout, call.Text(i), out);
}

bool DurationAt(Call& call, std::size_t i, std::int64_t& out) {
  const auto duration = go::ParseGoDuration(call.Text(i));
  if (!duration.ok()) return call.Fail(duration.error().message);
  out = *duration;
  return true;
}

// Results have whole seconds.
bool ReturnTime(Call& call, Instant time, Value& out) {
  time.nanos = 0;
  return call.Return(go::FormatRfc3339(time), out);
}

bool NowAt(Call& call, Instant& out) {
  if (call.host.clock() == nullptr) return call.Refuse("the current time is not available");
  const std::int64_t now = call.host.clock()->NowNanoseconds();
  out.seconds = now / kSecond - (now % kSecond < 0 ? 1 : 0);
  out.nanos = static_cast<std::uint32_t>((now % kSecond + kSecond) % kSecond);
  return true;
}

base::Int128 Nanoseconds(const Instant& time) {
  return static_cast<base::Int128>(time.seconds) * kSecond + time.nanos;
}
bool IsBefore(const Instant& a, const Instant& b) { return Nanoseconds(a) < Nanoseconds(b); }

// Go's durations end at 292 years.
std::string Between(const Instant& start, const Instant& end) {
  using Limits = std::numeric_limits<std::int64_t>;
  return go::GoDuration(static_cast<std::int64_t>(std::clamp<base::Int128>(
      Nanoseconds(end) - Nanoseconds(start), Limits::min(), Limits::max())));
}

bool TimeNow(Call& call, Value& out) {
  Instant now;
  return NowAt(call, now) && ReturnTime(call, now, out);
}

// A layout that is a number stands for seconds since 1970.
bool TimeParse(Call& call, Value& out) {
  Instant time;
  std::int64_t ignored = 0;
  if (go::ParseInt(call.Text(0), ignored) != go::NumberStatus::kOk) {
    return ReadTime(call, call.Text(0), call.Text(1), time) && ReturnTime(call, time, out);
  }
  const go::NumberStatus status = go::ParseInt(call.Text(1), time.seconds);
  if (status != go::NumberStatus::kOk) {
    return call.Fail(go::NumberErrorText("ParseInt", call.Text(1), status));
  }
  constexpr std::int64_t kMaxSeconds = 1'000'000'000'000;  // some thirty thousand years
  if (time.seconds > kMaxSeconds || time.seconds < -kMaxSeconds) {
    return call.Refuse("the time is out of range");
  }
  return ReturnTime(call, time, out);
}

bool TimeUtc(Call& call, Value& out) {
  Instant time;
  if (!TimeAt(call, 0, time)) return false;
  time.offset_minutes = 0;
  return ReturnTime(call, time, out);
}

bool TimeAdd(Call& call, Value& out) {
  Instant time;
  std::int64_t duration = 0;
  if (!TimeAt(call, 0, time) || !DurationAt(call, 1, duration)) return false;
  const base::Int128 sum = Nanoseconds(time) + duration;
  time.seconds = static_cast<std::int64_t>((sum - (sum % kSecond + kSecond) % kSecond) / kSecond);
  return ReturnTime(call, time, out);
}

bool TimeDiff(Call& call, Value& out) {
  Instant start;
  Instant end;
  return TimeAt(call, 0, start) && TimeAt(call, 1, end) && call.Return(Between(start, end), out);
}

bool TimeSince(Call& call, Value& out) {
  const std::string_view layout = call.Text(0).empty() ? go::kRfc3339Layout : call.Text(0);
  Instant start;
  Instant end;
  if (!ReadTime(call, layout, call.Text(1), start)) return false;
  const bool ended =
      call.Text(2).empty() ? NowAt(call, end) : ReadTime(call, layout, call.Text(2), end);
  return ended && call.Return(Between(start, end), out);
}

bool TimeBefore(Call& call, Value& out) {
  Instant a;
  Instant b;
  if (!TimeAt(call, 0, a) || !TimeAt(call, 1, b)) return false;
  out = Value::Bool(IsBefore(a, b));
  return true;
}

bool TimeAfter(Call& call, Value& out) {
  Instant a;
  Instant b;
  if (!TimeAt(call, 0, a) || !TimeAt(call, 1, b)) return false;
  out = Value::Bool(IsBefore(b, a));
  return true;
}

bool TimeBetween(Call& call, Value& out) {
  Instant time;
  Instant start;
  Instant end;
  if (!TimeAt(call, 0, time) || !TimeAt(call, 1, start) || !TimeAt(call, 2, end)) return false;
  out = Value::Bool(IsBefore(start, time) && IsBefore(time, end));
  return true;
}

bool TimeTruncate(Call& call, Value& out) {
  Instant time;
  std::int64_t step = 0;
  return TimeAt(call, 0, time) && DurationAt(call, 1, step) &&
         ReturnTime(call, functions::Truncate(time, step), out);
}

bool TimeToCron(Call& call, Value& out) {
  Instant time;
  return TimeAt(call, 0, time) && call.Return(functions::CronText(time), out);
}

constexpr FunctionRow kTimeRows[] = {
    {"time_add", "string, string", "string", TimeAdd, "adds a duration such as 1h30m to a time"},
    {"time_after", "string, string", "bool", TimeAfter, "whether the first time is later"},
    {"time_before", "string, string", "bool", TimeBefore, "whether the first time is earlier"},
    {"time_between", "string, string, string", "bool", TimeBetween,
     "whether the first time lies between the others"},
    {"time_diff", "string, string", "string", TimeDiff,
     "the duration from the first to the second"},
    {"time_now", kAnyArity, "string", TimeNow, "the current time in UTC", Source::kClock},
    {"time_now_utc", kAnyArity, "string", TimeNow, "the current time in UTC", Source::kClock},
    {"time_parse", "string, string", "string", TimeParse,
     "parses a time with a Go layout, or as Unix seconds if the layout is a number"},
    {"time_since", "string, string, string", "string", TimeSince,
     "the duration between two times in a layout; an empty second time means now", Source::kClock},
    {"time_to_cron", "string", "string", TimeToCron, "the cron expression for a time"},
    {"time_truncate", "string, string", "string", TimeTruncate,
     "rounds a time down to a multiple of a duration"},
    {"time_utc", "string", "string", TimeUtc, "the same time in UTC"},
};

}  // namespace

std::span<const FunctionRow> TimeFunctions() { return kTimeRows; }

}  // namespace portcullis::jmespath
