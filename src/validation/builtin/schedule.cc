#include "validation/builtin/schedule.h"

#include <algorithm>

#include "base/join.h"
#include "base/strings.h"
#include "go/text.h"
#include "go/time.h"
#include "validation/node.h"

namespace portcullis::validation {
namespace {

struct CronField {
  std::int64_t first;
  std::int64_t last;
  std::string_view names;  // Three-letter names for the values, starting with the name for `first`.
};
constexpr CronField kCronFields[] = {{0, 59, ""},
                                     {0, 23, ""},
                                     {1, 31, ""},
                                     {1, 12, "jan feb mar apr may jun jul aug sep oct nov dec"},
                                     {0, 6, "sun mon tue wed thu fri sat"}};

base::Error CronError(std::string message) {
  return {base::ErrorCode::kInvalid, std::move(message)};
}

base::Result<std::int64_t> CronNumber(std::string_view text, const CronField& field) {
  if (const std::string name = go::ToLower(text); !name.empty() && IsOneOf(name, field.names))
    return field.first + static_cast<std::int64_t>(field.names.find(name) / 4);
  std::int64_t number = 0;
  const go::NumberStatus status = go::ParseInt(text, number);
  if (status != go::NumberStatus::kOk)
    return CronError(
        Cat("failed to parse int from ", text, ": ", go::NumberErrorText("Atoi", text, status)));
  if (number < 0) return CronError(Cat("negative number (", number, ") not allowed: ", text));
  return number;
}

// Checks one range in a cron field, which has the form FROM[-TO][/STEP].
base::Result<void> CronRange(std::string_view text, const CronField& field) {
  const auto fail = [&](const auto&... words) { return CronError(Cat(words..., ": ", text)); };
  const std::vector<std::string_view> parts = base::Split(text, '/');
  const std::vector<std::string_view> ends = base::Split(parts[0], '-');
  std::int64_t from = field.first;
  std::int64_t to = field.last;
  if (!IsOneOf(ends[0], "* ?")) {
    PC_ASSIGN(from, CronNumber(ends[0], field));
    if (ends.size() > 2) return fail("too many hyphens");
    if (ends.size() == 2 || parts.size() == 1) {
      PC_ASSIGN(to, CronNumber(ends.back(), field));
    }
  }
  if (parts.size() > 2) return fail("too many slashes");
  PC_ASSIGN(const std::int64_t step, CronNumber(parts.size() == 2 ? parts[1] : "1", {}));
  if (from < field.first)
    return fail("beginning of range (", from, ") below minimum (", field.first, ")");
  if (to > field.last) return fail("end of range (", to, ") above maximum (", field.last, ")");
  if (from > to) return fail("beginning of range (", from, ") beyond end of range (", to, ")");
  if (step == 0) return fail("step of range should be a positive number");
  return {};
}

}  // namespace

std::string ScheduleError(std::string_view schedule) {
  constexpr std::string_view kEvery = "@every ";
  if (schedule.starts_with("TZ=") || schedule.starts_with("CRON_TZ="))
    schedule = go::TrimSpace(schedule.substr(schedule.find(' ') + 1));
  if (IsOneOf(schedule, "@yearly @annually @monthly @weekly @daily @midnight @hourly")) return {};
  if (schedule.starts_with(kEvery)) {
    const auto interval = go::ParseGoDuration(schedule.substr(kEvery.size()));
    return interval.ok()
               ? ""
               : Cat("failed to parse duration ", schedule, ": ", interval.error().message);
  }
  if (schedule.starts_with('@')) return Cat("unrecognized descriptor: ", schedule);
  std::string spaced(schedule);
  std::ranges::replace_if(spaced, [](char c) { return c >= '\t' && c <= '\r'; }, ' ');
  std::vector<std::string_view> fields = base::Split(spaced, ' ');
  std::erase(fields, "");
  if (fields.size() != std::size(kCronFields))
    return Cat("expected exactly 5 fields, found ", fields.size(), ": [", base::Join(fields, " "),
               "]");
  for (std::size_t i = 0; i < fields.size(); ++i) {
    for (const std::string_view range : base::Split(fields[i], ',')) {
      if (range.empty()) continue;
      if (const auto checked = CronRange(range, kCronFields[i]); !checked.ok())
        return checked.error().message;
    }
  }
  return {};
}

}  // namespace portcullis::validation
