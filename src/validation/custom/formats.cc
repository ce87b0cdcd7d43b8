#include "validation/custom/formats.h"

#include <algorithm>

#include "base/strings.h"
#include "base/text.h"
#include "cel/k8s/format.h"
#include "go/regex.h"
#include "go/text.h"
#include "go/time.h"
#include "schema/names.h"
#include "validation/values.h"

namespace portcullis::validation {
namespace {

template <schema::Messages (*kCheck)(std::string_view)>
bool Passes(std::string_view text) {
  return kCheck(text).empty();
}

template <char kSeparator>
bool IsAddress(std::string_view text) {
  return text.contains(kSeparator) && ParseLenientIp(text).has_value();
}

std::string Without(std::string_view text, std::string_view characters) {
  std::string out(text);
  std::erase_if(out, [&](char c) { return characters.contains(c); });
  return out;
}

template <char kVersion>
bool IsUuid(std::string_view text) {
  if (!Passes<cel::k8s::CheckUuid>(text)) return false;
  const std::string digits = Without(text, "-");
  return digits[12] == kVersion &&
         (kVersion == '3' || std::string_view("89abAB").contains(digits.substr(16, 1)));
}

bool IsHostname(std::string_view text) {
  const std::vector<std::string_view> labels = base::Split(text, '.');
  if (text.size() > 255 ||
      std::ranges::any_of(labels, [](std::string_view label) { return label.size() > 63; }))
    return false;
  // A name without dots may have a dash only as its second character.
  if (labels.size() == 1) return MatchesPattern(text, R"([\d\pS\pL]-?[\d\pS\pL]*)");
  return MatchesPattern(labels.back(), R"(\pL\pL+)") &&
         std::ranges::all_of(labels, [](std::string_view label) {
           return !label.starts_with('-') && !label.ends_with('-') &&
                  MatchesPattern(label, R"([-\d\pS\pL]+)");
         });
}

// Returns true for an RFC 5322 email address, either alone or in angle brackets after a display
// name.
bool IsEmail(std::string_view text) {
  constexpr std::string_view kAtom = R"([^\x00-\x20\x7f()<>\[\]:;@\\,."]+)";
  constexpr std::string_view kQuoted = R"("([^"\\]|\\.)+")";
  const std::string dotted = Cat(kAtom, "(\\.", kAtom, ")*");
  const std::string address =
      Cat("(", dotted, "|", kQuoted, ")@(", dotted, R"(|\[[.:[:xdigit:]]+\]))");
  return MatchesPattern(go::TrimSpace(text), Cat("(", address, "|(", kAtom, "|", kQuoted,
                                                 "|[. \t])*<", address, R"(>)(\s*\(.*\))?)"));
}

// Returns the sum of `term(digit, position)` over all digits. Positions count from 0 at the right.
template <typename Term>
int Checksum(std::string_view digits, const Term& term) {
  int sum = 0;
  int position = static_cast<int>(digits.size());
  for (const char c : digits) sum += term(c == 'X' ? 10 : c - '0', --position);
  return sum;
}

bool IsIsbn10(std::string_view text) {
  const std::string digits = Without(text, "- \t\r\n\f");
  return MatchesPattern(digits, R"(\d{9}[\dX])") &&
         Checksum(digits, [](int digit, int at) { return digit * (at + 1); }) % 11 == 0;
}

bool IsIsbn13(std::string_view text) {
  const std::string digits = Without(text, "- \t\r\n\f");
  return MatchesPattern(digits, R"(\d{13})") &&
         Checksum(digits, [](int digit, int at) { return digit * (1 + at % 2 * 2); }) % 10 == 0;
}

bool IsCreditCard(std::string_view text) {
  std::string digits(text);
  std::erase_if(digits, [](char c) { return !base::IsDigit(c); });
  const auto luhn = [](int digit, int at) {
    return at % 2 == 0 ? digit : digit * 2 % 10 + digit / 5;
  };
  return MatchesPattern(
             digits,
             R"(4\d{12}|(30[0-5]|3[68]\d)\d{11}|(3[47]\d\d|2131|1800)\d{11}|(4\d{3}|(5[1-5]|65|35)\d\d|6011)\d{12})") &&
         Checksum(digits, luhn) % 10 == 0;
}

bool IsMac(std::string_view text) {
  const std::size_t digits = Without(text, ":-.").size();
  return (digits == 12 || digits == 16 || digits == 40) &&
         MatchesPattern(
             text,
             R"((?i)([\da-f]{2}:)+[\da-f]{2}|([\da-f]{2}-)+[\da-f]{2}|([\da-f]{4}\.)+[\da-f]{4}|[\da-f]+)");
}

bool IsRgbColor(std::string_view text) {
  constexpr std::string_view kByte = R"(\s*([1-9]?\d|1\d\d|2[0-4]\d|25[0-5])\s*)";
  return MatchesPattern(text, Cat("rgb\\(", kByte, ",", kByte, ",", kByte, "\\)"));
}

struct Format {
  std::string_view name;  // the format's name, with dashes removed
  bool (*accepts)(std::string_view);
  std::string_view pattern = {};  // a regular expression, used if `accepts` is null
};

constexpr Format kFormats[] = {
    {"datetime", Passes<cel::k8s::CheckDateTime>},
    {"date", Passes<cel::k8s::CheckDate>},
    {"duration", [](std::string_view text) { return ParseSchemaDuration(text).has_value(); }},
    {"byte", Passes<cel::k8s::CheckByte>},
    {"uri", Passes<cel::k8s::CheckUri>},
    {"email", IsEmail},
    {"hostname", IsHostname},
    {"ipv4", IsAddress<'.'>},
    {"ipv6", IsAddress<':'>},
    {"cidr", [](std::string_view text) { return ParseLenientCidr(text).has_value(); }},
    {"mac", IsMac},
    {"uuid", Passes<cel::k8s::CheckUuid>},
    {"uuid3", IsUuid<'3'>},
    {"uuid4", IsUuid<'4'>},
    {"uuid5", IsUuid<'5'>},
    {"k8sshortname", schema::IsDns1123Label},
    {"k8slongname", schema::IsDns1123Subdomain},
    {"isbn", [](std::string_view text) { return IsIsbn10(text) || IsIsbn13(text); }},
    {"isbn10", IsIsbn10},
    {"isbn13", IsIsbn13},
    {"creditcard", IsCreditCard},
    {"rgbcolor", IsRgbColor},
    {"hexcolor", nullptr, "#?([[:xdigit:]]{3}){1,2}"},
    {"ssn", nullptr, R"(\d{3}[- ]\d\d[- ]\d{4})"},
    {"bsonobjectid", nullptr, "[[:xdigit:]]{24}"},
    {"password", nullptr, "(?s).*"},
};

const Format* FindFormat(std::string_view name) {
  if (name.empty()) return nullptr;
  const std::string plain = Without(name, "-");
  const Format* format = std::ranges::find(kFormats, std::string_view(plain), &Format::name);
  return format == std::end(kFormats) ? nullptr : format;
}

}  // namespace

bool IsKnownFormat(std::string_view format) { return FindFormat(format) != nullptr; }

bool HasFormat(std::string_view text, std::string_view format) {
  const Format* known = FindFormat(format);
  if (known == nullptr) return true;
  return known->accepts != nullptr ? known->accepts(text) : MatchesPattern(text, known->pattern);
}

std::optional<std::int64_t> ParseSchemaDuration(std::string_view text) {
  struct Unit {
    std::string_view symbols, word;
    std::uint64_t nanoseconds;
  };
  constexpr std::uint64_t kSecond = 1'000'000'000;
  constexpr Unit kUnits[] = {{"ns", "nano", 1},
                             {"us µs", "micro", 1000},
                             {"ms", "milli", 1'000'000},
                             {"s", "sec", kSecond},
                             {"m", "min", 60 * kSecond},
                             {"h hr", "hour", 3600 * kSecond},
                             {"d", "day", 86'400 * kSecond},
                             {"w wk", "week", 604'800 * kSecond}};
  std::int64_t count = 0;
  if (go::ParseGoDuration(text, count)) return count;
  std::optional<std::int64_t> total;
  const auto add_term = [&](std::string_view /*before*/, const std::vector<go::Group>& term) {
    if (go::ParseInt(term[1].value_or(""), count) != go::NumberStatus::kOk) {
      total.reset();
      return false;
    }
    const std::string name = go::ToLower(term[2].value_or(""));
    for (const Unit& unit : kUnits) {
      if (!IsOneOf(name, unit.symbols) && !name.starts_with(unit.word)) continue;
      total = static_cast<std::int64_t>(static_cast<std::uint64_t>(total.value_or(0)) +
                                        static_cast<std::uint64_t>(count) * unit.nanoseconds);
    }
    return true;
  };
  (*go::Cached(R"((\d+)\s*([A-Za-zµ]+))"))->ForEachMatch(text, -1, add_term);
  return total;
}

}  // namespace portcullis::validation
