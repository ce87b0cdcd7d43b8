#include "policy/kyverno/common/ttl.h"

#include <algorithm>
#include <array>
#include <limits>

#include "base/text.h"
#include "go/text.h"
#include "go/time.h"
#include "match/match_resources.h"

namespace portcullis::policy::kyverno {
namespace {

constexpr std::int64_t kNanosecondsPerSecond = 1'000'000'000;
constexpr std::string_view kTtlDigits = "0123456789";

// A unit of time, with its symbol and its words. A word may also have a plural, as in "minutes".
struct TtlUnit {
  std::string_view symbol;
  std::array<std::string_view, 2> words;
  std::int64_t nanoseconds;
};
constexpr std::int64_t kHour = 3600 * kNanosecondsPerSecond;
constexpr TtlUnit kTtlUnits[] = {
    {"ns", {"nano", "nanosecond"}, 1},
    {"us", {"micro", "microsecond"}, 1000},
    {"ms", {"milli", "millisecond"}, 1'000'000},
    {"s", {"sec", "second"}, kNanosecondsPerSecond},
    {"m", {"min", "minute"}, 60 * kNanosecondsPerSecond},
    {"h", {"hr", "hour"}, kHour},
    {"d", {"day"}, 24 * kHour},
    {"w", {"wk", "week"}, 168 * kHour},
};

// Returns null for an unknown unit. `M` is unknown, because it may mean months.
const TtlUnit* FindTtlUnit(std::string_view written) {
  if (written == "M") return nullptr;
  const std::string name = go::ToLower(written);
  const std::string_view singular =
      std::string_view(name).substr(0, name.size() - (name.ends_with('s') ? 1 : 0));
  for (const TtlUnit& unit : kTtlUnits) {
    if (name == unit.symbol || (!singular.empty() && std::ranges::count(unit.words, singular) != 0))
      return &unit;
  }
  return nullptr;
}

// Reads one of Go's durations, or whole numbers with units and nothing else, as in "1d12h".
bool ParseTtlDuration(std::string_view text, std::int64_t& nanoseconds) {
  if (go::ParseGoDuration(text, nanoseconds)) return true;
  const auto take = [&text](std::size_t size) {
    const std::string_view part = text.substr(0, size);
    text.remove_prefix(part.size());
    return part;
  };
  nanoseconds = 0;
  do {
    const std::string_view digits = take(text.find_first_not_of(kTtlDigits));
    const TtlUnit* unit = FindTtlUnit(take(text.find_first_of(kTtlDigits)));
    std::int64_t number = 0;
    if (unit == nullptr || go::ParseInt(digits, number) != go::NumberStatus::kOk) return false;
    if (__builtin_mul_overflow(number, unit->nanoseconds, &number) ||
        __builtin_add_overflow(nanoseconds, number, &nanoseconds))
      nanoseconds = std::numeric_limits<std::int64_t>::max();
  } while (!text.empty());
  return true;
}

// A moment in a fixed form, in which a letter of `layout` stands for a digit: "YYYY-MM-DD". On
// failure `error` is what Go says of the layout 2006-01-02.
bool ParseTtlMoment(std::string_view text, std::string_view layout, std::int64_t& seconds,
                    std::string& error) {
  struct Part {
    char letter;
    std::string_view element;
    std::int64_t value = 0;
  };
  std::array<Part, 6> parts = {
      {{'Y', "2006"}, {'M', "01"}, {'D', "02"}, {'h', "15"}, {'m', "04"}, {'s', "05"}}};
  const auto fail = [&](std::string_view what) {
    error = "parsing time " + go::GoQuote(text) + " as \"2006-01-02\": " + std::string(what);
    return false;
  };
  const auto no_element = [&](std::size_t at, std::string_view element) {
    return fail("cannot parse " + go::GoQuote(text.substr(std::min(at, text.size()))) + " as \"" +
                std::string(element) + "\"");
  };
  for (std::size_t i = 0; i < layout.size(); ++i) {
    const auto part = std::ranges::find(parts, layout[i], &Part::letter);
    if (part == parts.end()) {
      if (i >= text.size() || text[i] != layout[i]) return no_element(i, layout.substr(i, 1));
      continue;
    }
    const std::size_t start = layout.find(layout[i]);
    if (i >= text.size() || !base::IsDigit(text[i])) return no_element(start, part->element);
    part->value = part->value * 10 + (text[i] - '0');
  }
  if (text.size() > layout.size()) {
    return fail("extra text: " + go::GoQuote(text.substr(layout.size())));
  }
  const auto& [year, month, day, hour, minute, second] = parts;
  if (month.value < 1 || month.value > 12) return fail("month out of range");
  if (day.value < 1 || day.value > go::DaysInMonth(year.value, static_cast<int>(month.value))) {
    return fail("day out of range");
  }
  if (hour.value > 23 || minute.value > 59 || second.value > 59) return fail("hour out of range");
  seconds =
      go::DaysFromCivil(year.value, static_cast<int>(month.value), static_cast<int>(day.value)) *
          86400 +
      hour.value * 3600 + minute.value * 60 + second.value;
  return true;
}

}  // namespace

std::optional<TimeToLive> ReadTimeToLive(const doc::Value& object, std::int64_t now) {
  const doc::Value labels = match::LabelsOf(object);
  const doc::Value* label = labels.is_map() ? labels.Find(kTtlLabel) : nullptr;
  if (label == nullptr || !label->is_string()) return std::nullopt;
  const std::string_view text = label->as_string();
  TimeToLive out;
  std::int64_t nanoseconds = 0;
  if (ParseTtlDuration(text, nanoseconds)) {
    const doc::Value* metadata = doc::Member(object, "metadata");
    const auto created =
        go::ParseRfc3339(metadata->StringAt("creationTimestamp"), go::TimeRules::kStrict);
    out.end = (created ? created->seconds : now) + nanoseconds / kNanosecondsPerSecond;
    return out;
  }
  std::string error;
  if (ParseTtlMoment(text, "YYYY-MM-DDThhmmssZ", out.end, error) ||
      ParseTtlMoment(text, "YYYY-MM-DD", out.end, error)) {
    return out;
  }
  out.error.append(kTtlLabel)
      .append(" label value cannot be parsed as any recognizable format (")
      .append(error)
      .append(")");
  out.is_meant_to_end = text.find_first_of(kTtlDigits) != std::string_view::npos;
  return out;
}

std::optional<std::int64_t> KnownEndOfLife(const doc::Value& object) {
  const std::optional<TimeToLive> ttl = ReadTimeToLive(object, 0);
  if (!ttl || !ttl->error.empty() || ReadTimeToLive(object, 1).value_or(*ttl).end != ttl->end)
    return std::nullopt;
  return ttl->end;
}

}  // namespace portcullis::policy::kyverno
