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

// Units as people write them; what begins with the last name of a unit is that unit, too:
// "minutes".
struct TtlUnit {
  std::array<std::string_view, 3> names;
  std::int64_t nanoseconds;
};
constexpr std::int64_t kHour = 3600 * kNanosecondsPerSecond;
constexpr TtlUnit kTtlUnits[] = {
    {{"ns", "nano"}, 1},
    {{"us", "micro"}, 1000},
    {{"ms", "milli"}, 1'000'000},
    {{"s", "sec"}, kNanosecondsPerSecond},
    {{"m", "min"}, 60 * kNanosecondsPerSecond},
    {{"h", "hr", "hour"}, kHour},
    {{"d", "day"}, 24 * kHour},
    {{"w", "wk", "week"}, 168 * kHour},
};

const TtlUnit* FindTtlUnit(std::string_view name) {
  for (const TtlUnit& unit : kTtlUnits) {
    std::string_view last;
    for (const std::string_view known : unit.names) {
      if (known.empty()) continue;
      if (name == known) return &unit;
      last = known;
    }
    if (name.starts_with(last)) return &unit;
  }
  return nullptr;
}

// Numbers with units, "1d12h". What is between them does not matter, if one of them has a unit.
bool ParseTtlDuration(std::string_view text, std::int64_t& nanoseconds) {
  if (go::ParseGoDuration(text, nanoseconds)) return true;
  bool found = false;
  nanoseconds = 0;
  std::size_t at = 0;
  while (at < text.size()) {
    std::int64_t number = 0;
    const std::size_t start = at;
    for (; at < text.size() && base::IsDigit(text[at]); ++at) {
      if (__builtin_mul_overflow(number, 10, &number) ||
          __builtin_add_overflow(number, text[at] - '0', &number)) {
        return false;
      }
    }
    if (at == start) {
      ++at;
      continue;
    }
    std::string name;
    for (; at < text.size(); ++at) {
      const char c =
          text[at] >= 'A' && text[at] <= 'Z' ? static_cast<char>(text[at] + 32) : text[at];
      if (c < 'a' || c > 'z') break;
      name += c;
    }
    const TtlUnit* unit = name.empty() ? nullptr : FindTtlUnit(name);
    if (unit == nullptr) continue;
    found = true;
    if (__builtin_mul_overflow(number, unit->nanoseconds, &number) ||
        __builtin_add_overflow(nanoseconds, number, &nanoseconds)) {
      nanoseconds = std::numeric_limits<std::int64_t>::max();
      return true;
    }
  }
  return found;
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
  out.error = std::string(kTtlLabel) +
              " label value cannot be parsed as any recognizable format (" + error + ")";
  return out;
}

std::optional<std::int64_t> KnownEndOfLife(const doc::Value& object) {
  const std::optional<TimeToLive> ttl = ReadTimeToLive(object, 0);
  if (!ttl || !ttl->error.empty() || ReadTimeToLive(object, 1).value_or(*ttl).end != ttl->end)
    return std::nullopt;
  return ttl->end;
}

}  // namespace portcullis::policy::kyverno
