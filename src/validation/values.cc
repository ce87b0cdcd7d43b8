#include "validation/values.h"

#include <algorithm>
#include <utility>

#include "base/join.h"
#include "base/strings.h"
#include "base/text.h"
#include "go/regex.h"
#include "go/text.h"
#include "schema/names.h"
#include "schema/version_table.h"

namespace portcullis::validation {
namespace {

bool IsPercent(std::string_view text) {
  return text.size() > 1 && text.back() == '%' &&
         std::all_of(text.begin(), text.end() - 1, base::IsDigit);
}

std::int64_t SignOf(const Node& node) {
  return node.value().is_string() ? node.Amount().Sign() : node.Int();
}

std::string WithoutLeadingZeros(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool leads = out.empty() || out.back() == '.' || out.back() == '/' || out.back() == ':';
    if (!leads || text[i] != '0' || i + 1 == text.size() || !base::IsDigit(text[i + 1]))
      out += text[i];
  }
  return out;
}

}  // namespace

bool MatchesPattern(std::string_view text, std::string_view pattern) {
  return (*go::Cached(pattern))->FullMatch(text);
}

void DnsLabel(const Node& node) { node.InvalidFor(schema::ValidateDns1123Label(node.Text())); }
void Dns1035Label(const Node& node) { node.InvalidFor(schema::ValidateDns1035Label(node.Text())); }
void Subdomain(const Node& node) { node.InvalidFor(schema::ValidateDns1123Subdomain(node.Text())); }
void QualifiedName(const Node& node) {
  node.InvalidFor(schema::ValidateQualifiedName(node.Text()));
}
void LabelValue(const Node& node) { node.InvalidFor(schema::ValidateLabelValue(node.Text())); }
void PathSegment(const Node& node) { node.InvalidFor(schema::ValidatePathSegment(node.Text())); }

void ServiceName(const Node& node) {
  if (schema::TargetLacks("RelaxedServiceNameValidation") && !node.IsUnchanged())
    return Dns1035Label(node);
  DnsLabel(node);
}

void KindName(const Node& node) {
  const schema::Messages messages = schema::ValidateDns1035Label(go::ToLower(node.Text()));
  if (!messages.empty())
    node.Invalid("may have mixed case, but should otherwise match: " + base::Join(messages, ","));
}

void ConfigKey(const Node& node) {
  const std::string_view key = node.Text();
  const auto allowed = [](char c) { return base::IsAlnum(c) || c == '-' || c == '_' || c == '.'; };
  if (key.size() > 253) node.Invalid("must be no more than 253 characters");
  if (key.empty() || !std::ranges::all_of(key, allowed)) {
    node.Invalid(
        "a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. "
        "'key.name',  or 'KEY_NAME',  or 'key-name', regex used for validation is "
        "'[-._a-zA-Z0-9]+')");
  }
  if (key == "." || key == "..") return node.Invalid(Cat("must not be '", key, "'"));
  if (key.starts_with("..")) node.Invalid("must not start with '..'");
}

void PortName(const Node& node) {
  const std::string_view name = node.Text();
  const auto allowed = [](char c) { return base::IsLower(c) || base::IsDigit(c) || c == '-'; };
  if (name.size() > 15) node.Invalid("must be no more than 15 characters");
  if (name.empty() || !std::ranges::all_of(name, allowed))
    node.Invalid("must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)");
  if (std::ranges::none_of(name, base::IsLower))
    node.Invalid("must contain at least one letter (a-z)");
  if (name.contains("--")) node.Invalid("must not contain consecutive hyphens");
  if (name.starts_with('-') || name.ends_with('-'))
    node.Invalid("must not begin or end with a hyphen");
}

void Port(const Node& node) {
  if (node.value().is_string()) return PortName(node);
  InRange(node, 1, 65535);
}

void NonNegative(const Node& node) {
  if (node.Int() < 0 || (node.Text().starts_with('-') && SignOf(node) < 0))
    node.Invalid("must be greater than or equal to 0");
}

void Positive(const Node& node) {
  if (SignOf(node) <= 0) node.Invalid("must be greater than zero");
}

void InRange(const Node& node, std::int64_t low, std::int64_t high) {
  if (node.Int() < low || node.Int() > high)
    node.Invalid(Cat("must be between ", low, " and ", high, ", inclusive"));
}

std::int64_t NumberOrPercent(const Node& node) {
  if (!node.value().is_string()) return node.Int();
  const std::string_view text = node.Text();
  std::int64_t number = 0;
  go::ParseInt(text.substr(0, text.size() - (IsPercent(text) ? 1 : 0)), number);
  return number;
}

void CountOrPercent(const Node& node) {
  if (!node.value().is_string()) return NonNegative(node);
  if (IsPercent(node.Text())) return;
  node.Invalid(
      "a valid percent string must be a numeric string followed by an ending '%' (e.g. '1%',  or "
      "'93%', regex used for validation is '[0-9]+%')");
}

void CountOrPercentUpTo100(const Node& node) {
  CountOrPercent(node);
  if (IsPercent(node.Text()) && NumberOrPercent(node) > 100)
    node.Invalid("must not be greater than 100%");
}

void NotEmpty(const Node& node) {
  if (node.IsEmpty()) node.Required();
}

void AbsolutePath(const Node& path) {
  if (!path.Text().starts_with('/')) path.Invalid("must be an absolute path");
}

void AtMost(const Node& node, std::int64_t limit, std::string_view when) {
  if (node && node.Int() > limit) node.Invalid(Cat("must be less than or equal to ", limit, when));
}

void NoBacksteps(const Node& node) {
  if (node.Text().contains("..") && Cat("/", node.Text(), "/").contains("/../"))
    node.Invalid("must not contain '..'");
}

void RelativePath(const Node& node) {
  if (node.Text().starts_with('/')) node.Invalid("must be a relative path");
  NoBacksteps(node);
}

std::optional<go::IpAddress> ParseLenientIp(std::string_view text) {
  if (text.contains("%")) return std::nullopt;
  const auto address = go::ParseIpAddress(WithoutLeadingZeros(text));
  return address.ok() ? std::optional(*address) : std::nullopt;
}

std::optional<go::IpPrefix> ParseLenientCidr(std::string_view text) {
  const auto prefix = go::ParseIpPrefix(WithoutLeadingZeros(text));
  return prefix.ok() ? std::optional(*prefix) : std::nullopt;
}

namespace {

void CheckIp(const Node& node, bool is_strict) {
  const auto address = ParseLenientIp(node.Text());
  if (!address)
    return node.Invalid("must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)");
  if (!is_strict || node.IsUnchanged()) return;
  if (!go::ParseIpAddress(node.Text()).ok()) return node.Invalid("must not have leading 0s");
  if (address->Is4In6()) node.Invalid("must not be an IPv4-mapped IPv6 address");
}

void CheckCidr(const Node& node, bool is_strict) {
  const auto prefix = ParseLenientCidr(node.Text());
  if (!prefix)
    return node.Invalid("must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)");
  if (!is_strict || node.IsUnchanged()) return;
  if (!go::ParseIpPrefix(node.Text()).ok())
    return node.Invalid("must not have leading 0s in IP or prefix length");
  if (prefix->address.Is4In6()) return node.Invalid("must not have an IPv4-mapped IPv6 address");
  if (prefix->Masked() != *prefix) node.Invalid("must not have bits set beyond the prefix length");
}

}  // namespace

void Ip(const Node& node) { CheckIp(node, !schema::TargetLacks("StrictIPCIDRValidation")); }
void Cidr(const Node& node) { CheckCidr(node, !schema::TargetLacks("StrictIPCIDRValidation")); }

void ReachableIp(const Node& address) {
  const auto ip = ParseLenientIp(address.Text());
  if (!ip) return address.Invalid("must be a valid IP address");
  if (ip->IsUnspecified()) address.Invalid(Cat("may not be unspecified (", address.Text(), ")"));
  if (ip->IsLoopback()) address.Invalid("may not be in the loopback range (127.0.0.0/8, ::1/128)");
  if (ip->IsLinkLocalUnicast())
    address.Invalid("may not be in the link-local range (169.254.0.0/16, fe80::/10)");
  if (ip->IsLinkLocalMulticast())
    address.Invalid("may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)");
}

void CanonicalIp(const Node& node) {
  CheckIp(node, true);
  const auto address = go::ParseIpAddress(node.Text());
  if (address.ok() && !node.HasErrors() && node != address->ToString())
    node.Invalid(Cat("must be in canonical form (\"", address->ToString(), "\")"));
}

void CanonicalCidr(const Node& node) {
  CheckCidr(node, true);
  const auto prefix = go::ParseIpPrefix(node.Text());
  if (prefix.ok() && !node.HasErrors() && node != prefix->ToString())
    node.Invalid(Cat("must be in canonical form (\"", prefix->ToString(), "\")"));
}

void UniqueBy(const Node& list, std::string_view field) {
  if (list.Count() < 2) return;
  NameSet seen;
  for (const Node& item : list.Each()) {
    const Node key = item[field];
    if (!key.IsEmpty() && !seen.insert(key.Text()).second) key.Duplicate();
  }
}

void UniqueItems(const Node& list) {
  if (list.Count() < 2) return;
  absl::flat_hash_set<std::string> seen;
  for (const Node& item : list.Each()) {
    if (!seen.insert(item.Shown()).second) item.Duplicate();
  }
}

void ForbidFields(const Node& node, std::string_view fields, std::string_view detail) {
  if (node.CountSet(fields) == 0) return;
  for (const std::string_view field : base::Split(fields, ' ')) {
    if (node[field]) node[field].Forbidden(detail);
  }
}

void OneType(const Node& node, std::string_view fields, std::string_view what) {
  if (node.CountSet(fields) == 1) return;
  bool found = false;
  for (const std::string_view field : base::Split(fields, ' ')) {
    if (!node[field] || !std::exchange(found, true)) continue;
    node[field].DropErrors();
    node[field].Forbidden(Cat("may not specify more than 1 ", what, " type"));
  }
  if (!found) node.Required(Cat("must specify a ", what, " type"));
}

}  // namespace portcullis::validation
