// Named formats such as dns1123Label: format.NAME(), format.named, validate, and the checks behind
// them that are no plain checks of names (docs/spec/cel.md 16.6). A check returns its messages;
// none means that the text is valid.

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "base/strings.h"
#include "base/text.h"
#include "cel/k8s/format.h"
#include "cel/k8s/libraries.h"
#include "go/time.h"
#include "go/url.h"
#include "schema/names.h"

namespace portcullis::cel::k8s {

namespace {

using schema::Messages;

bool IsBase64Char(char c) { return base::IsAlnum(c) || c == '+' || c == '/'; }

// Two digits of at most `limit` at the start, which are removed.
bool TakePair(std::string_view& text, int limit) {
  if (text.size() < 2 || !base::IsDigit(text[0]) || !base::IsDigit(text[1])) return false;
  const int value = (text[0] - '0') * 10 + (text[1] - '0');
  text.remove_prefix(2);
  return value <= limit;
}

bool TakeChar(std::string_view& text, char c) {
  if (text.empty() || text[0] != c) return false;
  text.remove_prefix(1);
  return true;
}

bool IsDate(std::string_view text) {
  if (text.size() != 10 || text[4] != '-' || text[7] != '-') return false;
  constexpr int kDigits[] = {0, 1, 2, 3, 5, 6, 8, 9};
  int value[10] = {};
  for (const int i : kDigits) {
    if (!base::IsDigit(text[static_cast<std::size_t>(i)])) return false;
    value[i] = text[static_cast<std::size_t>(i)] - '0';
  }
  const int year = value[0] * 1000 + value[1] * 100 + value[2] * 10 + value[3];
  const int month = value[5] * 10 + value[6];
  const int day = value[8] * 10 + value[9];
  return month >= 1 && month <= 12 && day >= 1 && day <= go::DaysInMonth(year, month);
}

// A fraction may begin with any one character: the original expression leaves its dot unescaped.
void SkipFraction(std::string_view& text) {
  const std::size_t mark = base::DecodeRune(text).size;
  std::size_t end = mark;
  while (end < text.size() && base::IsDigit(text[end])) ++end;
  if (mark != 0 && end > mark && text[0] != '\n') text.remove_prefix(end);
}

bool IsClock(std::string_view text) {
  if (!TakePair(text, 23) || !TakeChar(text, ':') || !TakePair(text, 59) || !TakeChar(text, ':') ||
      !TakePair(text, 59)) {
    return false;
  }
  // "+01:00" itself starts like a fraction: prefer the zone.
  const auto is_zone = [](std::string_view zone) {
    if (zone == "z" || zone == "Z") return true;
    if (zone.empty() || (zone[0] != '+' && zone[0] != '-')) return false;
    zone.remove_prefix(1);
    return TakePair(zone, 99) && TakeChar(zone, ':') && TakePair(zone, 99) && zone.empty();
  };
  if (is_zone(text)) return true;
  SkipFraction(text);
  return is_zone(text);
}

}  // namespace

Messages CheckDns1123LabelPrefix(std::string_view text) {
  return schema::ValidateDns1123Label(schema::MaskTrailingDash(text));
}
Messages CheckDns1123SubdomainPrefix(std::string_view text) {
  return schema::ValidateDns1123Subdomain(schema::MaskTrailingDash(text));
}
Messages CheckDns1035LabelPrefix(std::string_view text) {
  return schema::ValidateDns1035Label(schema::MaskTrailingDash(text));
}

Messages CheckUri(std::string_view text) {
  const auto url = go::ParseRequestUri(text);
  if (url.ok()) return {};
  return {url.error().message};
}

Messages CheckUuid(std::string_view text) {
  constexpr int kGroups[] = {8, 4, 4, 4, 12};
  std::string_view rest = text;
  bool ok = true;
  for (std::size_t group = 0; ok && group < std::size(kGroups); ++group) {
    if (group > 0) TakeChar(rest, '-');
    const auto length = static_cast<std::size_t>(kGroups[group]);
    ok = rest.size() >= length &&
         std::all_of(rest.begin(), rest.begin() + kGroups[group], base::IsHexDigit);
    if (ok) rest.remove_prefix(length);
  }
  if (ok && rest.empty()) return {};
  return {"does not match the UUID format"};
}

Messages CheckByte(std::string_view text) {
  std::string_view digits = text;
  for (int i = 0; i < 2 && digits.ends_with('='); ++i) digits.remove_suffix(1);
  if (!text.empty() && text.size() % 4 == 0 &&
      std::all_of(digits.begin(), digits.end(), IsBase64Char)) {
    return {};
  }
  return {"invalid base64"};
}

Messages CheckDate(std::string_view text) {
  if (IsDate(text)) return {};
  return {"invalid date"};
}

Messages CheckDateTime(std::string_view text) {
  const std::size_t mark = text.find_first_of("tT");
  if (mark != std::string_view::npos && IsDate(text.substr(0, mark))) {
    // Compatibility: what follows a second T is not looked at.
    const std::string_view clock = text.substr(mark + 1);
    if (IsClock(clock.substr(0, clock.find_first_of("tT")))) return {};
  }
  return {"invalid datetime"};
}

}  // namespace portcullis::cel::k8s

namespace portcullis::cel {
namespace {

using doc::Value;

struct FormatRep : doc::HostRep {
  std::string_view name;
  schema::Messages (*check)(std::string_view text) = nullptr;
  std::uint64_t regex_size = 0;  // of the regular expression that the check stands for, for cost
};

Value EqualFormats(CallContext& context, const Value& a, const Value& b);
std::string FormatText(const Value& value) {
  return std::string(k8s::RepOf<FormatRep>(value).name);
}

constexpr Type kFormatType{TypeKind::kOpaque, "kubernetes.NamedFormat", {}};
constexpr CelHostType kFormatHost = k8s::MakeHostType(kFormatType, EqualFormats, FormatText);

Value EqualFormats(CallContext& context, const Value& a, const Value& b) {
  if (!IsHost(b, kFormatHost)) return context.NoSuchOverload();
  return Value::Bool(k8s::RepOf<FormatRep>(a).name == k8s::RepOf<FormatRep>(b).name);
}

constexpr FormatRep MakeFormat(std::string_view name, schema::Messages (*check)(std::string_view),
                               std::uint64_t regex_size) {
  return FormatRep{{&kFormatHost}, name, check, regex_size};
}

constexpr FormatRep kFormats[] = {
    MakeFormat("dns1123Label", schema::ValidateDns1123Label, 30),
    MakeFormat("dns1123Subdomain", schema::ValidateDns1123Subdomain, 60),
    MakeFormat("dns1035Label", schema::ValidateDns1035Label, 30),
    MakeFormat("qualifiedName", schema::ValidateQualifiedName, 60),
    MakeFormat("dns1123LabelPrefix", k8s::CheckDns1123LabelPrefix, 30),
    MakeFormat("dns1123SubdomainPrefix", k8s::CheckDns1123SubdomainPrefix, 60),
    MakeFormat("dns1035LabelPrefix", k8s::CheckDns1035LabelPrefix, 30),
    MakeFormat("labelValue", schema::ValidateLabelValue, 40),
    MakeFormat("uri", k8s::CheckUri, 1103),
    MakeFormat("uuid", k8s::CheckUuid, 70),
    MakeFormat("byte", k8s::CheckByte, 84),
    MakeFormat("date", k8s::CheckDate, 71),
    MakeFormat("datetime", k8s::CheckDateTime, 71),
};

constexpr std::size_t kFormatCount = std::size(kFormats);

// The names of the functions and overloads, `format.uuid`.
// clang-format off: it does not settle on a layout.
#define PC_FORMAT_NAMES(X)                                                     \
  X(0, dns1123Label) X(1, dns1123Subdomain) X(2, dns1035Label)                 \
  X(3, qualifiedName) X(4, dns1123LabelPrefix) X(5, dns1123SubdomainPrefix)    \
  X(6, dns1035LabelPrefix) X(7, labelValue) X(8, uri) X(9, uuid) X(10, byte)   \
  X(11, date) X(12, datetime)
// clang-format on

template <std::size_t kIndex>
Value Constant(CallContext&, Args) noexcept {
  static_assert(kIndex < kFormatCount);
  return Value::Host(&kFormats[kIndex]);
}

Value Named(CallContext& context, Args args) noexcept {
  for (const FormatRep& format : kFormats) {
    if (format.name == args[0].as_string()) return context.OptionalOf(Value::Host(&format));
  }
  return Value::OptionalNone();
}

Value Validate(CallContext& context, Args args) noexcept {
  const schema::Messages messages = k8s::RepOf<FormatRep>(args[0]).check(args[1].as_string());
  if (messages.empty()) return Value::OptionalNone();
  ListBuilder list(context.arena, messages.size());
  for (const std::string& message : messages) list.Add(context.String(message));
  return context.OptionalOf(list.Finish());
}

std::uint64_t ValidateCost(Args args, const Value&) noexcept {
  if (!IsHost(args[0], kFormatHost)) return 1;
  const std::uint64_t size = k8s::RepOf<FormatRep>(args[0]).regex_size;
  return CostTenth(1 + CostSize(args[1])) * ((size + 3) / 4);
}

#define PC_FORMAT_ROW(index, name) \
  {"format_" #name, "format." #name, "() -> kubernetes.NamedFormat", Constant<index>},

constexpr Overload kNamedFormatOverloads[] = {
    PC_FORMAT_NAMES(PC_FORMAT_ROW){"format_named", "format.named",
                                   "(string) -> optional(kubernetes.NamedFormat)", Named},
    {"format_validate", "validate", "(kubernetes.NamedFormat, string) -> optional(list(string))",
     Validate, kMember},
};

#undef PC_FORMAT_ROW
#undef PC_FORMAT_NAMES

constexpr FunctionCost kNamedFormatCosts[] = {{"validate", ValidateCost}};

constexpr Library kNamedFormatLibrary{"k8s.format", kNamedFormatOverloads, kNamedFormatCosts};

}  // namespace

const Library& KubernetesFormatLibrary() { return kNamedFormatLibrary; }

}  // namespace portcullis::cel
