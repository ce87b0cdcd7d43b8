#include "go/time.h"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <string>

#include "absl/time/time.h"
#include "base/hash.h"
#include "base/strings.h"
#include "base/text.h"
#include "go/text.h"

namespace portcullis::go {
namespace {

constexpr std::uint64_t kLimit = std::uint64_t{1} << 63;

std::uint64_t UnitNanoseconds(std::string_view unit) {
  if (unit == "ns") return 1;
  if (unit == "us" || unit == "\xC2\xB5s" || unit == "\xCE\xBCs") return 1'000;
  if (unit == "ms") return 1'000'000;
  if (unit == "s") return 1'000'000'000;
  if (unit == "m") return 60'000'000'000;
  if (unit == "h") return 3'600'000'000'000;
  return 0;
}

// Leading digits; false on overflow of 2^63.
bool TakeInteger(std::string_view& text, std::uint64_t& out) {
  out = 0;
  while (!text.empty() && base::IsDigit(text[0])) {
    if (out > kLimit / 10) return false;
    out = out * 10 + static_cast<std::uint64_t>(text[0] - '0');
    if (out > kLimit) return false;
    text.remove_prefix(1);
  }
  return true;
}

// Digits after the point; further ones are dropped once they cannot be held.
void TakeFraction(std::string_view& text, std::uint64_t& out, double& scale) {
  bool full = false;
  for (; !text.empty() && base::IsDigit(text[0]); text.remove_prefix(1)) {
    if (full) continue;
    if (out > (kLimit - 1) / 10) {
      full = true;
      continue;
    }
    const std::uint64_t next = out * 10 + static_cast<std::uint64_t>(text[0] - '0');
    if (next > kLimit) {
      full = true;
      continue;
    }
    out = next;
    scale *= 10;
  }
}

enum class TimeFault { kNone, kInvalid, kMissingUnit, kUnknownUnit };

// One number with its unit, added to `total`.
TimeFault TakePart(std::string_view& text, std::uint64_t& total, std::string_view& unit_text) {
  if (text[0] != '.' && !base::IsDigit(text[0])) return TimeFault::kInvalid;
  std::uint64_t whole = 0;
  std::uint64_t fraction = 0;
  double scale = 1;
  const std::size_t before = text.size();
  if (!TakeInteger(text, whole)) return TimeFault::kInvalid;
  bool digits = text.size() != before;
  if (!text.empty() && text[0] == '.') {
    text.remove_prefix(1);
    const std::size_t point = text.size();
    TakeFraction(text, fraction, scale);
    digits = digits || text.size() != point;
  }
  if (!digits) return TimeFault::kInvalid;
  std::size_t length = 0;
  while (length < text.size() && text[length] != '.' && !base::IsDigit(text[length])) ++length;
  if (length == 0) return TimeFault::kMissingUnit;
  unit_text = text.substr(0, length);
  text.remove_prefix(length);
  const std::uint64_t unit = UnitNanoseconds(unit_text);
  if (unit == 0) return TimeFault::kUnknownUnit;
  if (whole > kLimit / unit) return TimeFault::kInvalid;
  whole *= unit;
  if (fraction > 0) {
    whole += static_cast<std::uint64_t>(static_cast<double>(fraction) *
                                        (static_cast<double>(unit) / scale));
    if (whole > kLimit) return TimeFault::kInvalid;
  }
  total += whole;
  return total > kLimit ? TimeFault::kInvalid : TimeFault::kNone;
}

TimeFault ReadDuration(std::string_view text, std::int64_t& out, std::string_view& unit) {
  out = 0;
  const bool negative = !text.empty() && text[0] == '-';
  if (negative || (!text.empty() && text[0] == '+')) text.remove_prefix(1);
  if (text == "0") return TimeFault::kNone;
  if (text.empty()) return TimeFault::kInvalid;
  std::uint64_t total = 0;
  while (!text.empty()) {
    const TimeFault fault = TakePart(text, total, unit);
    if (fault != TimeFault::kNone) return fault;
  }
  if (!negative && total == kLimit) return TimeFault::kInvalid;
  out = static_cast<std::int64_t>(negative ? 0 - total : total);
  return TimeFault::kNone;
}

base::Result<std::int32_t> NumericOffset(std::string_view name, std::size_t colon) {
  std::int64_t hours = 0;
  std::int64_t minutes = 0;
  const std::string_view hour_text = name.substr(0, colon);
  const std::string_view minute_text = name.substr(colon + 1);
  NumberStatus status = ParseInt(hour_text, hours);
  if (status != NumberStatus::kOk) {
    return base::Error(base::ErrorCode::kInvalid, NumberErrorText("Atoi", hour_text, status));
  }
  status = ParseInt(minute_text, minutes);
  if (status != NumberStatus::kOk) {
    return base::Error(base::ErrorCode::kInvalid, NumberErrorText("Atoi", minute_text, status));
  }
  const base::Int128 total = static_cast<base::Int128>(hours) * 60 +
                             (name[0] == '-' ? -static_cast<base::Int128>(minutes) : minutes);
  constexpr base::Int128 kMaxMinutes = 2'147'483'647 / 60;  // far beyond any zone
  return static_cast<std::int32_t>(std::clamp<base::Int128>(total, -kMaxMinutes, kMaxMinutes)) * 60;
}

}  // namespace

std::string TimeQuote(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    const auto u = static_cast<unsigned char>(c);
    if (u < 0x20 || u >= 0x80) {
      out += "\\x";
      base::AppendHex(out, u, 2);
    } else {
      if (c == '"' || c == '\\') out += '\\';
      out += c;
    }
  }
  return out + "\"";
}

bool ParseGoDuration(std::string_view text, std::int64_t& nanoseconds) {
  std::string_view unit;
  return ReadDuration(text, nanoseconds, unit) == TimeFault::kNone;
}

base::Result<std::int64_t> ParseGoDuration(std::string_view text) {
  std::int64_t out = 0;
  std::string_view unit;
  switch (ReadDuration(text, out, unit)) {
    case TimeFault::kNone:
      return out;
    case TimeFault::kMissingUnit:
      return base::Error(base::ErrorCode::kInvalid,
                         "time: missing unit in duration " + TimeQuote(text));
    case TimeFault::kUnknownUnit:
      return base::Error(base::ErrorCode::kInvalid, "time: unknown unit " + TimeQuote(unit) +
                                                        " in duration " + TimeQuote(text));
    case TimeFault::kInvalid:
      break;
  }
  return base::Error(base::ErrorCode::kInvalid, "time: invalid duration " + TimeQuote(text));
}

std::string CelDuration(std::int64_t nanoseconds) {
  constexpr std::int64_t kSecond = 1'000'000'000;
  const double seconds =
      static_cast<double>(nanoseconds / kSecond) + static_cast<double>(nanoseconds % kSecond) / 1e9;
  return GoFloatPlain(seconds) + "s";
}

base::Result<std::int32_t> ZoneOffset(std::string_view name, std::int64_t seconds) {
  // "Local" would depend on the machine; a policy must not.
  if (name.empty() || name == "UTC" || name == "Local") return 0;
  const std::size_t colon = name.find(':');
  if (colon != std::string_view::npos) return NumericOffset(name, colon);
  if (name.find("..") != std::string_view::npos || name[0] == '/' || name[0] == '\\') {
    return base::Error(base::ErrorCode::kInvalid, "time: invalid location name");
  }
  absl::TimeZone zone;
  // absl knows names that Go does not: "localtime" and "Fixed/UTC+hh:mm:ss".
  if (name == "localtime" || !absl::LoadTimeZone(std::string(name), &zone)) {
    return base::Error(base::ErrorCode::kInvalid, "unknown time zone " + std::string(name));
  }
  return static_cast<std::int32_t>(zone.At(absl::FromUnixSeconds(seconds)).offset);
}

namespace {

constexpr std::int64_t kDaySeconds = 86'400;

std::chrono::year YearOf(std::int64_t year) { return std::chrono::year(static_cast<int>(year)); }

// A reader of fixed fields; every function returns false at the first mismatch.
struct TimeReader {
  std::string_view text;

  bool Digits(std::size_t count, int& out) {
    if (text.size() < count) return false;
    out = 0;
    for (std::size_t i = 0; i < count; ++i) {
      if (!base::IsDigit(text[i])) return false;
      out = out * 10 + (text[i] - '0');
    }
    text.remove_prefix(count);
    return true;
  }
  bool Char(char c) {
    if (text.empty() || text[0] != c) return false;
    text.remove_prefix(1);
    return true;
  }
};

bool ReadDate(TimeReader& in, CivilTime& out) {
  int year = 0;
  if (!in.Digits(4, year) || !in.Char('-') || !in.Digits(2, out.month) || !in.Char('-') ||
      !in.Digits(2, out.day)) {
    return false;
  }
  out.year = year;
  return out.month >= 1 && out.month <= 12 && out.day >= 1 &&
         out.day <= DaysInMonth(year, out.month);
}

bool ReadClock(TimeReader& in, TimeRules rules, CivilTime& out) {
  const bool short_hour = in.text.size() >= 2 && in.text[1] == ':';
  if (short_hour && rules == TimeRules::kStrict) return false;
  return in.Digits(short_hour ? 1 : 2, out.hour) && in.Char(':') && in.Digits(2, out.minute) &&
         in.Char(':') && in.Digits(2, out.second) && out.hour <= 23 && out.minute <= 59 &&
         out.second <= 59;
}

// Optional fraction, cut to nanoseconds.
bool ReadFraction(TimeReader& in, TimeRules rules, std::uint32_t& nanos) {
  if (in.text.size() < 2 || !base::IsDigit(in.text[1])) return true;
  const char mark = in.text[0];
  if (mark != '.' && (mark != ',' || rules == TimeRules::kStrict)) return true;
  in.text.remove_prefix(1);
  std::uint32_t unit = 100'000'000;
  while (!in.text.empty() && base::IsDigit(in.text[0])) {
    nanos += static_cast<std::uint32_t>(in.text[0] - '0') * unit;
    unit /= 10;
    in.text.remove_prefix(1);
  }
  return true;
}

bool ReadZone(TimeReader& in, TimeRules rules, std::int16_t& minutes) {
  if (in.Char('Z')) return true;
  const bool negative = in.Char('-');
  if (!negative && !in.Char('+')) return false;
  int hours = 0;
  int rest = 0;
  if (!in.Digits(2, hours) || !in.Char(':') || !in.Digits(2, rest)) return false;
  const bool strict = rules == TimeRules::kStrict;
  if (hours > (strict ? 23 : 24) || rest > (strict ? 59 : 60)) return false;
  const int total = hours * 60 + rest;
  minutes = static_cast<std::int16_t>(negative ? -total : total);
  return true;
}

void AppendPadded(std::string& out, std::int64_t value, std::size_t width) {
  const std::string digits = std::to_string(std::llabs(value));
  if (value < 0) out += '-';
  if (digits.size() < width) out.append(width - digits.size(), '0');
  out += digits;
}

}  // namespace

int DaysInMonth(std::int64_t year, int month) {
  const auto last = YearOf(year) / month / std::chrono::last;
  return static_cast<int>(static_cast<unsigned>(last.day()));
}

std::int64_t DaysFromCivil(std::int64_t year, int month, int day) {
  return std::chrono::sys_days(YearOf(year) / month / day).time_since_epoch().count();
}

CivilTime CivilFromSeconds(std::int64_t seconds, std::int32_t offset_seconds) {
  const std::chrono::sys_seconds at(std::chrono::seconds(seconds + offset_seconds));
  const auto day = std::chrono::floor<std::chrono::days>(at);
  const std::chrono::year_month_day date(day);
  const auto clock = static_cast<int>((at - day).count());
  CivilTime out;
  out.year = static_cast<int>(date.year());
  out.month = static_cast<int>(static_cast<unsigned>(date.month()));
  out.day = static_cast<int>(static_cast<unsigned>(date.day()));
  out.hour = clock / 3'600;
  out.minute = clock / 60 % 60;
  out.second = clock % 60;
  out.day_of_week = static_cast<int>(std::chrono::weekday(day).c_encoding());
  const std::chrono::sys_days new_year(date.year() / std::chrono::January / 1);
  out.day_of_year = static_cast<int>((day - new_year).count()) + 1;
  return out;
}

std::optional<Instant> ParseRfc3339(std::string_view text, TimeRules rules) {
  TimeReader in{text};
  CivilTime civil;
  Instant out;
  if (!ReadDate(in, civil) || !in.Char('T') || !ReadClock(in, rules, civil) ||
      !ReadFraction(in, rules, out.nanos) || !ReadZone(in, rules, out.offset_minutes) ||
      !in.text.empty()) {
    return std::nullopt;
  }
  out.seconds = DaysFromCivil(civil.year, civil.month, civil.day) * kDaySeconds +
                civil.hour * 3'600 + civil.minute * 60 + civil.second -
                std::int64_t{out.offset_minutes} * 60;
  if (out.seconds < kMinTimestampSeconds || out.seconds > kMaxTimestampSeconds) return std::nullopt;
  return out;
}

std::string FormatRfc3339(const Instant& instant) {
  const CivilTime civil = CivilFromSeconds(instant.seconds, instant.offset_minutes * 60);
  std::string out;
  out.reserve(36);
  AppendPadded(out, civil.year, 4);
  out += '-';
  AppendPadded(out, civil.month, 2);
  out += '-';
  AppendPadded(out, civil.day, 2);
  out += 'T';
  AppendPadded(out, civil.hour, 2);
  out += ':';
  AppendPadded(out, civil.minute, 2);
  out += ':';
  AppendPadded(out, civil.second, 2);
  if (instant.nanos != 0) {
    out += '.';
    AppendPadded(out, instant.nanos, 9);
    out.erase(out.find_last_not_of('0') + 1);
  }
  if (instant.offset_minutes == 0) return out + "Z";
  const int minutes = std::abs(static_cast<int>(instant.offset_minutes));
  out += instant.offset_minutes < 0 ? '-' : '+';
  AppendPadded(out, minutes / 60, 2);
  out += ':';
  AppendPadded(out, minutes % 60, 2);
  return out;
}

}  // namespace portcullis::go
