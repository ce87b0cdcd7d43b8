// The two formatters behind string.format. Versions 1 to 3 print numbers as the locale en_US does,
// "1,234.5"; this is what users of Kubernetes and Kyverno see (docs/spec/cel.md 15.2). From version
// 4 on the text is the same in every language (docs/spec/cel.md 15.5).

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "cel/check/type.h"
#include "cel/lib/format.h"
#include "go/text.h"
#include "go/time.h"

namespace portcullis::cel {

using doc::Tag;
using doc::Value;

namespace {

constexpr int kDefaultPrecision = 6;
constexpr int kMaxDepth = 512;
constexpr std::string_view kInfinity = "\xE2\x88\x9E";
constexpr std::string_view kTimesTen =
    "\xC3\x97"
    "10";
constexpr std::string_view kSuperscriptMinus = "\xE2\x81\xBB";
constexpr std::array<std::string_view, 10> kSuperscripts = {
    "\xE2\x81\xB0", "\xC2\xB9",     "\xC2\xB2",     "\xC2\xB3",     "\xE2\x81\xB4",
    "\xE2\x81\xB5", "\xE2\x81\xB6", "\xE2\x81\xB7", "\xE2\x81\xB8", "\xE2\x81\xB9"};

// NaN and the infinities; empty for a finite number.
std::string LocalisedSpecial(double value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return (value < 0 ? "-" : "") + std::string(kInfinity);
  return {};
}

// The formatter behind cel-go gives up reading a number that has digits after a million, and then
// finds no verb.
constexpr std::int64_t kUnreadablePrecision = 10'000'010;

// A zero has no sign.
double WithoutNegativeZero(double value) { return value == 0 ? 0.0 : value; }

// The formatter behind cel-go keeps the largest number of decimals in 16 bits and the smallest one
// in 8: beyond 255 trailing zeros fall away.
void AppendGrouped(double value, std::int64_t precision, std::string& out) {
  const std::string special = LocalisedSpecial(value);
  if (!special.empty()) {
    out += special;
    return;
  }
  const auto most = static_cast<std::int16_t>(precision);
  const std::size_t least = static_cast<std::uint8_t>(precision);
  std::string plain = go::GoFixed(WithoutNegativeZero(value), most);
  if (precision > std::numeric_limits<std::uint8_t>::max()) {
    const std::size_t decimals = plain.find('.') + 1;
    while (plain.size() > decimals + least && plain.back() == '0') plain.pop_back();
    if (plain.back() == '.') plain.pop_back();
  }
  std::size_t begin = 0;
  if (plain[0] == '-') {
    out += '-';
    begin = 1;
  }
  const std::size_t point = std::min(plain.find('.'), plain.size());
  for (std::size_t i = begin; i < point; ++i) {
    if (i != begin && (point - i) % 3 == 0) out += ',';
    out += plain[i];
  }
  out.append(plain, point);
}

// Six decimals whatever the precision, which is the least width instead.
void AppendScientific(double value, std::uint16_t width, std::string& out) {
  std::string text = LocalisedSpecial(value);
  if (text.empty()) {
    const std::string plain = go::GoExponent(WithoutNegativeZero(value), kDefaultPrecision);
    const std::size_t e = plain.find('e');
    text = plain.substr(0, e);
    text += kTimesTen;
    for (const char c : std::string_view(plain).substr(e + 1)) {
      if (c == '-') text += kSuperscriptMinus;
      if (c >= '0' && c <= '9') text += kSuperscripts[static_cast<std::size_t>(c - '0')];
    }
  }
  const std::size_t length = base::CountCodePoints(text);
  if (width > length) out.append(width - length, ' ');
  out += text;
}

// The number of a %f or %e clause: a double, or a string that names a special value.
bool ReadDouble(const Value& value, double& number) {
  if (value.tag() == Tag::kDouble) {
    number = value.as_double();
    return true;
  }
  if (!value.is_string()) return false;
  const std::string_view text = value.as_string();
  if (text == "NaN") {
    number = std::numeric_limits<double>::quiet_NaN();
  } else if (text == "Infinity") {
    number = std::numeric_limits<double>::infinity();
  } else if (text == "-Infinity") {
    number = -std::numeric_limits<double>::infinity();
  } else {
    return false;
  }
  return true;
}

bool AppendKey(const Value& key, std::string& out, std::string& error) {
  switch (key.tag()) {
    case Tag::kString:
      go::AppendGoQuote(out, key.as_string());
      return true;
    case Tag::kBool:
      out += key.as_bool() ? "true" : "false";
      return true;
    case Tag::kInt:
      out += std::to_string(key.as_int());
      return true;
    case Tag::kUint:
      out += std::to_string(key.as_uint());
      return true;
    default:
      error.assign("no formatting function for map key of type ").append(RuntimeTypeName(key));
      return false;
  }
}

struct Nesting {
  int depth;
  std::size_t limit;  // FormatClause::limit
  Nesting Inner() const { return {depth + 1, limit}; }
};

// Writes a value inside a list or map; false with an error for one that has no text.
using AppendNested = bool (*)(const Value& value, Nesting nesting, std::string& out,
                              std::string& error);

// "[a, b]"
bool AppendList(const Value& list, Nesting nesting, AppendNested append, std::string& out,
                std::string& error) {
  out += '[';
  bool first = true;
  for (const Value& item : list.as_list()) {
    if (!first) out += ", ";
    first = false;
    if (!append(item, nesting.Inner(), out, error)) return false;
  }
  out += ']';
  return true;
}

using NamedValues = std::vector<std::pair<std::string, const Value*>>;

// "{a: 1, b: 2}" in the order of the names; `colon` stands between a name and its value.
bool AppendMap(NamedValues entries, std::string_view colon, Nesting nesting, AppendNested append,
               std::string& out, std::string& error) {
  std::sort(entries.begin(), entries.end(),
            [](const auto& a, const auto& b) { return a.first < b.first; });
  out += '{';
  bool first = true;
  for (const auto& [key, value] : entries) {
    if (!first) out += ", ";
    first = false;
    out.append(key).append(colon);
    if (!append(*value, nesting.Inner(), out, error)) return false;
  }
  out += '}';
  return true;
}

bool AppendElement(const Value& value, Nesting nesting, std::string& out, std::string& error);

bool AppendMapLocalised(const Value& map, Nesting nesting, std::string& out, std::string& error) {
  NamedValues entries;
  entries.reserve(map.size());
  for (const doc::MapEntry& entry : map.as_map()) {
    std::string key;
    if (!AppendKey(entry.key, key, error)) return false;
    entries.emplace_back(std::move(key), &entry.value);
  }
  return AppendMap(std::move(entries), ":", nesting, AppendElement, out, error);
}

// A value inside of a list or map.
bool AppendElement(const Value& value, Nesting nesting, std::string& out, std::string& error) {
  if (out.size() > nesting.limit) return true;
  if (nesting.depth > kMaxDepth) {
    error = "value is nested too deeply";
    return false;
  }
  switch (value.tag()) {
    case Tag::kNull:
      out += "null";
      return true;
    case Tag::kBool:
      out += value.as_bool() ? "true" : "false";
      return true;
    case Tag::kInt:
      out += std::to_string(value.as_int());
      return true;
    case Tag::kUint:
      out += std::to_string(value.as_uint());
      return true;
    case Tag::kDouble: {
      const double number = value.as_double();
      if (std::isnan(number)) {
        out += "\"NaN\"";
      } else if (std::isinf(number)) {
        out += number < 0 ? "\"-Inf\"" : "\"+Inf\"";
      } else {
        out += go::GoFixed(number, kDefaultPrecision);
      }
      return true;
    }
    case Tag::kString:
      go::AppendGoQuote(out, value.as_string());
      return true;
    case Tag::kBytes:
      out += 'b';
      go::AppendGoQuote(out, value.as_string());
      return true;
    case Tag::kDuration:
      out.append("duration(\"").append(go::CelDuration(value.duration_ns())).append("\")");
      return true;
    case Tag::kTimestamp:
      out.append("timestamp(\"").append(go::FormatRfc3339(InstantOf(value))).append("\")");
      return true;
    case Tag::kType:
      out += BareName(*static_cast<const Type*>(value.type_ptr()));
      return true;
    case Tag::kList:
      return AppendList(value, nesting, AppendElement, out, error);
    case Tag::kMap:
      return AppendMapLocalised(value, nesting, out, error);
    default:
      error.assign("no formatting function for ").append(RuntimeTypeName(value));
      return false;
  }
}

// A value of a %s clause; false without an error when the kind has no text.
bool AppendText(const Value& value, std::size_t limit, std::string& out, std::string& error) {
  switch (value.tag()) {
    case Tag::kString:
      out += value.as_string();
      return true;
    case Tag::kBytes:
      if (!base::IsValidUtf8(value.as_string())) {
        error =
            "could not convert argument \"invalid UTF-8 in bytes, cannot convert to string\" "
            "to string";
        return false;
      }
      out += value.as_string();
      return true;
    case Tag::kDouble:
      out += go::CelDouble(value.as_double());
      return true;
    case Tag::kDuration:
      out += go::CelDuration(value.duration_ns());
      return true;
    case Tag::kTimestamp:
      out += go::FormatRfc3339(InstantOf(value));
      return true;
    case Tag::kOptional:
    case Tag::kHost:
    case Tag::kError:
      return false;
    default:
      return AppendElement(value, {0, limit}, out, error);
  }
}

}  // namespace

bool FormatValueLocalised(const FormatClause& clause, const Value& value, std::string& out,
                          std::string& error) {
  const std::int64_t precision = clause.precision < 0 ? kDefaultPrecision : clause.precision;
  error.clear();
  double number = 0;
  bool done = false;
  if (precision >= kUnreadablePrecision && (clause.verb == 'f' || clause.verb == 'e') &&
      ReadDouble(value, number)) {
    out += "%!(NOVERB)";
    return true;
  }
  switch (clause.verb) {
    case 's':
      done = AppendText(value, clause.limit, out, error);
      break;
    case 'd':
      done = value.is_int() || value.tag() == Tag::kUint;
      if (done) AppendInBase(value, 10, false, out);
      break;
    case 'f':
      done = ReadDouble(value, number);
      if (done) AppendGrouped(number, precision, out);
      break;
    case 'e':
      done = ReadDouble(value, number);
      if (done) AppendScientific(number, static_cast<std::uint16_t>(precision), out);
      break;
    default:
      done = AppendRadixClause(clause, value, out);
  }
  if (!done && error.empty()) {
    error.assign(FormatComplaint(clause.verb, false));
    error.append(", was given ").append(RuntimeTypeName(value));
  }
  return done;
}

using doc::Tag;
using doc::Value;

namespace {

constexpr std::int64_t kFormatNumbersMaxPrecision = 1000;  // of base::GoFixed
// NaN and the infinities; empty for a finite number.
std::string_view PortableSpecial(double value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value < 0 ? "-Infinity" : "Infinity";
  return {};
}

std::string PlainDouble(double value) {
  const std::string_view special = PortableSpecial(value);
  return special.empty() ? go::GoFloatPlain(value) : std::string(special);
}

bool ReadNumber(const Value& value, double& number) {
  switch (value.tag()) {
    case Tag::kDouble:
      number = value.as_double();
      return true;
    case Tag::kInt:
      number = static_cast<double>(value.as_int());
      return true;
    case Tag::kUint:
      number = static_cast<double>(value.as_uint());
      return true;
    default:
      return false;
  }
}

bool AppendText(const Value& value, Nesting nesting, std::string& out, std::string& error);

bool AppendMapPortable(const Value& map, Nesting nesting, std::string& out, std::string& error) {
  NamedValues entries;
  entries.reserve(map.size());
  for (const doc::MapEntry& entry : map.as_map()) {
    switch (entry.key.tag()) {
      case Tag::kString:
      case Tag::kBool:
      case Tag::kInt:
      case Tag::kUint:
        break;
      default:
        error.assign(
            "map keys formatted as strings must be of type string, bool, int, or uint, "
            "was given ");
        error.append(RuntimeTypeName(entry.key));
        return false;
    }
    std::string key;
    if (!AppendText(entry.key, nesting.Inner(), key, error)) return false;
    entries.emplace_back(std::move(key), &entry.value);
  }
  return AppendMap(std::move(entries), ": ", nesting, AppendText, out, error);
}

bool AppendText(const Value& value, Nesting nesting, std::string& out, std::string& error) {
  if (out.size() > nesting.limit) return true;
  if (nesting.depth > kMaxDepth) {
    error = "value is nested too deeply";
    return false;
  }
  switch (value.tag()) {
    case Tag::kNull:
      out += "null";
      return true;
    case Tag::kBool:
      out += value.as_bool() ? "true" : "false";
      return true;
    case Tag::kInt:
      out += std::to_string(value.as_int());
      return true;
    case Tag::kUint:
      out += std::to_string(value.as_uint());
      return true;
    case Tag::kDouble:
      out += PlainDouble(value.as_double());
      return true;
    case Tag::kString:
      out += value.as_string();
      return true;
    case Tag::kBytes:
      out += base::ToValidUtf8(value.as_string());
      return true;
    case Tag::kDuration:
      out += go::CelDuration(value.duration_ns());
      return true;
    case Tag::kTimestamp: {
      go::Instant instant = InstantOf(value);
      instant.offset_minutes = 0;
      out += go::FormatRfc3339(instant);
      return true;
    }
    case Tag::kType:
      out += BareName(*static_cast<const Type*>(value.type_ptr()));
      return true;
    case Tag::kList:
      return AppendList(value, nesting, AppendText, out, error);
    case Tag::kMap:
      return AppendMapPortable(value, nesting, out, error);
    default:
      error.assign(FormatComplaint('s', true));
      error.append(", was given ").append(RuntimeTypeName(value));
      return false;
  }
}

}  // namespace

bool FormatValuePortable(const FormatClause& clause, const Value& value, std::string& out,
                         std::string& error) {
  const int precision =
      clause.precision < 0
          ? kDefaultPrecision
          : static_cast<int>(std::min(clause.precision, kFormatNumbersMaxPrecision));
  error.clear();
  double number = 0;
  bool done = false;
  switch (clause.verb) {
    case 's':
      return AppendText(value, {0, clause.limit}, out, error);
    case 'd':
      done = value.is_number();
      if (value.tag() == Tag::kDouble) {
        out += PlainDouble(value.as_double());
      } else if (done) {
        AppendInBase(value, 10, false, out);
      }
      break;
    case 'f':
    case 'e':
      done = ReadNumber(value, number);
      if (done && !PortableSpecial(number).empty()) {
        out += PortableSpecial(number);
      } else if (done) {
        out +=
            clause.verb == 'f' ? go::GoFixed(number, precision) : go::GoExponent(number, precision);
      }
      break;
    default:
      done = AppendRadixClause(clause, value, out);
  }
  if (!done) {
    error.assign(FormatComplaint(clause.verb, true));
    error.append(", was given ").append(RuntimeTypeName(value));
  }
  return done;
}

}  // namespace portcullis::cel
