#include "functions/time.h"

#include "base/hash.h"

namespace portcullis::functions {

go::Instant Truncate(const go::Instant& instant, std::int64_t step) {
  constexpr std::int64_t kSecond = 1'000'000'000;
  if (step <= 0) return instant;
  const base::Int128 since =
      static_cast<base::Int128>(instant.seconds - go::kMinTimestampSeconds) * kSecond +
      instant.nanos;
  const base::Int128 whole = since - since % step;
  go::Instant out = instant;
  out.seconds = static_cast<std::int64_t>(whole / kSecond) + go::kMinTimestampSeconds;
  out.nanos = static_cast<std::uint32_t>(whole % kSecond);
  return out;
}

std::string CronText(const go::Instant& instant) {
  constexpr std::int32_t kMinute = 60;
  const go::CivilTime at = go::CivilFromSeconds(instant.seconds, instant.offset_minutes * kMinute);
  std::string text;
  for (const int field : {at.minute, at.hour, at.day, at.month})
    text += std::to_string(field) + ' ';
  // Cron runs when the day or the weekday fits, so a weekday would also run it weeks too early.
  return text + '*';
}

}  // namespace portcullis::functions
