// What stands inside of certificates: the extensions that Go's crypto/x509 understands, texts,
// alternative names and signature algorithms.

#include <algorithm>
#include <array>

#include "base/strings.h"
#include "base/text.h"
#include "functions/certificate.h"
#include "go/encoding.h"
#include "go/netip.h"
#include "go/text.h"

namespace portcullis::functions {
namespace {

using der::Reader;

std::string KeyUsage(const CertificateExtension& extension, Certificate& out) {
  constexpr int kBits = 9;
  Reader reader(extension.value);
  std::string_view bytes;
  int unused = 0;
  if (!reader.ReadBits(bytes, unused)) return "x509: invalid key usage";
  const int count = static_cast<int>(bytes.size()) * 8 - unused;
  for (int i = 0; i < std::min(kBits, count); ++i) {
    const auto byte = static_cast<std::uint8_t>(bytes[static_cast<std::size_t>(i / 8)]);
    if ((byte >> (7 - i % 8) & 1) != 0) out.key_usage |= std::int64_t{1} << i;
  }
  return {};
}

std::string BasicConstraints(const CertificateExtension& extension, Certificate& out) {
  const std::string broken = "x509: invalid basic constraints";
  Reader outer(extension.value);
  Reader fields;
  if (!outer.Read(der::kSequence, fields)) return broken;
  if (fields.NextIs(der::kBoolean) && !fields.ReadBool(out.is_ca)) return broken;
  out.max_path_length = -1;
  if (fields.NextIs(der::kInteger)) {
    if (!fields.ReadSmallInteger(out.max_path_length) || out.max_path_length < 0) return broken;
  }
  out.max_path_length_zero = out.max_path_length == 0;
  out.basic_constraints_valid = true;
  return {};
}

std::string AuthorityKey(const CertificateExtension& extension, Certificate& out) {
  const std::string broken = "x509: invalid authority key identifier";
  if (extension.critical) return "x509: authority key identifier incorrectly marked critical";
  Reader outer(extension.value);
  Reader fields;
  if (!outer.Read(der::kSequence, fields)) return broken;
  const std::uint8_t tag = der::Context(0, false);
  if (!fields.NextIs(tag)) return {};
  std::string_view id;
  if (!fields.Read(tag, id)) return broken;
  out.authority_key_id = id;
  return {};
}

// Go's numbers of the usages: the position in this list, `any` first.
int ExtendedUsage(const der::Oid& oid) {
  static const std::array<der::Oid, 14> kUsages = {
      der::Oid{2, 5, 29, 37, 0},
      der::Oid{1, 3, 6, 1, 5, 5, 7, 3, 1},
      der::Oid{1, 3, 6, 1, 5, 5, 7, 3, 2},
      der::Oid{1, 3, 6, 1, 5, 5, 7, 3, 3},
      der::Oid{1, 3, 6, 1, 5, 5, 7, 3, 4},
      der::Oid{1, 3, 6, 1, 5, 5, 7, 3, 5},
      der::Oid{1, 3, 6, 1, 5, 5, 7, 3, 6},
      der::Oid{1, 3, 6, 1, 5, 5, 7, 3, 7},
      der::Oid{1, 3, 6, 1, 5, 5, 7, 3, 8},
      der::Oid{1, 3, 6, 1, 5, 5, 7, 3, 9},
      der::Oid{1, 3, 6, 1, 4, 1, 311, 10, 3, 3},
      der::Oid{2, 16, 840, 1, 113730, 4, 1},
      der::Oid{1, 3, 6, 1, 4, 1, 311, 2, 1, 22},
      der::Oid{1, 3, 6, 1, 4, 1, 311, 61, 1, 1},
  };
  const auto found = std::find(kUsages.begin(), kUsages.end(), oid);
  return found == kUsages.end() ? -1 : static_cast<int>(found - kUsages.begin());
}

std::string ExtendedUsages(const CertificateExtension& extension, Certificate& out) {
  Reader outer(extension.value);
  Reader list;
  if (!outer.Read(der::kSequence, list)) return "x509: invalid extended key usages";
  while (!list.empty()) {
    der::Oid oid;
    if (!list.ReadOid(oid)) return "x509: invalid extended key usages";
    const int usage = ExtendedUsage(oid);
    if (usage >= 0) {
      out.extended_key_usages.push_back(usage);
    } else {
      out.unknown_key_usages.push_back(std::move(oid));
    }
  }
  return {};
}

std::string DistributionPoints(const CertificateExtension& extension, Certificate& out) {
  const std::string broken = "x509: invalid CRL distribution point";
  const std::uint8_t wrapped = der::Context(0, true);
  Reader outer(extension.value);
  Reader list;
  if (!outer.Read(der::kSequence, list)) return broken + "s";
  while (!list.empty()) {
    Reader point;
    if (!list.Read(der::kSequence, point)) return broken;
    if (!point.NextIs(wrapped)) continue;
    Reader name;
    if (!point.Read(wrapped, name)) return broken;
    if (!name.NextIs(wrapped)) continue;
    Reader full;
    if (!name.Read(wrapped, full)) return broken;
    const std::uint8_t uri = der::Context(6, false);
    while (!full.empty() && full.NextIs(uri)) {
      std::string_view text;
      if (!full.Read(uri, text)) return broken;
      out.crl_points.emplace_back(text);
    }
  }
  return {};
}

std::string Policies(const CertificateExtension& extension, Certificate& out) {
  const std::string broken = "x509: invalid certificate policies";
  Reader outer(extension.value);
  Reader list;
  if (!outer.Read(der::kSequence, list)) return broken;
  while (!list.empty()) {
    Reader policy;
    der::Oid oid;
    if (!list.Read(der::kSequence, policy) || !policy.ReadOid(oid)) return broken;
    out.policies.push_back(std::move(oid));
  }
  return {};
}

std::string AuthorityAccess(const CertificateExtension& extension, Certificate& out) {
  const std::string broken = "x509: invalid authority info access";
  static const der::Oid kOcsp = {1, 3, 6, 1, 5, 5, 7, 48, 1};
  static const der::Oid kIssuers = {1, 3, 6, 1, 5, 5, 7, 48, 2};
  if (extension.critical) return "x509: authority info access incorrectly marked critical";
  Reader outer(extension.value);
  Reader list;
  if (!outer.Read(der::kSequence, list)) return broken;
  while (!list.empty()) {
    Reader entry;
    der::Oid method;
    if (!list.Read(der::kSequence, entry) || !entry.ReadOid(method)) return broken;
    std::string_view uri;
    if (!entry.NextIs(der::Context(6, false))) continue;
    if (!entry.Read(der::Context(6, false), uri)) return broken;
    if (method == kOcsp) out.ocsp_servers.emplace_back(uri);
    if (method == kIssuers) out.issuing_urls.emplace_back(uri);
  }
  return {};
}

std::string SubjectKey(const CertificateExtension& extension, Certificate& out) {
  if (extension.critical) return "x509: subject key identifier incorrectly marked critical";
  Reader reader(extension.value);
  std::string_view id;
  if (!reader.Read(der::kOctetString, id)) return "x509: invalid subject key identifier";
  out.subject_key_id = id;
  return {};
}

std::string PolicyMappings(const CertificateExtension& extension, Certificate& out) {
  Reader outer(extension.value);
  Reader list;
  if (!outer.Read(der::kSequence, list)) return "x509: invalid policy mappings extension";
  while (!list.empty()) {
    Reader pair;
    PolicyMapping mapping;
    if (!list.Read(der::kSequence, pair) || !pair.ReadOid(mapping.issuer) ||
        !pair.ReadOid(mapping.subject)) {
      return "x509: invalid policy mappings extension";
    }
    out.policy_mappings.push_back(std::move(mapping));
  }
  return {};
}

std::string PolicyConstraints(const CertificateExtension& extension, Certificate& out) {
  Reader outer(extension.value);
  Reader fields;
  if (!outer.Read(der::kSequence, fields)) return "x509: invalid policy constraints extension";
  for (int number = 0; number < 2; ++number) {
    const std::uint8_t tag = der::Context(number, false);
    if (!fields.NextIs(tag)) continue;
    std::string_view bytes;
    std::int64_t value = 0;
    if (!fields.Read(tag, bytes) || bytes.empty() || bytes.size() > sizeof value) {
      return "x509: invalid policy constraints extension";
    }
    for (const char byte : bytes) value = value << 8 | static_cast<std::uint8_t>(byte);
    (number == 0 ? out.require_explicit_policy : out.inhibit_policy_mapping) = value;
  }
  return {};
}

std::string AnyPolicy(const CertificateExtension& extension, Certificate& out) {
  Reader reader(extension.value);
  std::int64_t value = 0;
  if (!reader.ReadSmallInteger(value)) return "x509: invalid inhibit any policy extension";
  out.inhibit_any_policy = value;
  return {};
}

std::string ConstraintList(Reader list, NameConstraints& out) {
  const std::string broken = "x509: invalid NameConstraints extension";
  while (!list.empty()) {
    Reader subtree;
    std::uint8_t tag = 0;
    std::string_view text;
    std::string_view whole;
    if (!list.Read(der::kSequence, subtree) || !subtree.ReadAny(tag, text, whole)) return broken;
    if (tag == der::Context(7, false)) {
      constexpr std::size_t kIpv4 = 8;
      constexpr std::size_t kIpv6 = 32;
      if (text.size() != kIpv4 && text.size() != kIpv6) {
        return "x509: IP constraint contained value of length " + std::to_string(text.size());
      }
      const std::size_t half = text.size() / 2;
      out.ips.push_back({IpText(text.substr(0, half)), go::Base64Encode(text.substr(half))});
      continue;
    }
    if (!base::IsAscii(text)) return broken;
    if (tag == der::Context(2, false)) out.dns.emplace_back(text);
    if (tag == der::Context(1, false)) out.emails.emplace_back(text);
    if (tag == der::Context(6, false)) out.uris.emplace_back(text);
  }
  return {};
}

std::string Constraints(const CertificateExtension& extension, Certificate& out) {
  const std::string broken = "x509: invalid NameConstraints extension";
  Reader outer(extension.value);
  Reader fields;
  if (!outer.Read(der::kSequence, fields)) return broken;
  if (fields.empty()) return "x509: empty name constraints extension";
  for (NameConstraints* constraints : {&out.permitted, &out.excluded}) {
    const std::uint8_t tag = der::Context(constraints == &out.permitted ? 0 : 1, true);
    if (!fields.NextIs(tag)) continue;
    Reader list;
    if (!fields.Read(tag, list)) return broken;
    std::string problem = ConstraintList(list, *constraints);
    if (!problem.empty()) return problem;
  }
  out.constraints_critical = extension.critical;
  return {};
}

}  // namespace

std::string ProcessExtensions(Certificate& certificate) {
  static const der::Oid kAccess = {1, 3, 6, 1, 5, 5, 7, 1, 1};
  for (const CertificateExtension& extension : certificate.extensions) {
    const der::Oid& id = extension.id;
    std::string problem;
    bool handled = true;
    if (id == kAccess) problem = AuthorityAccess(extension, certificate);
    if (id.size() == 4 && id[0] == 2 && id[1] == 5 && id[2] == 29) {
      switch (id[3]) {
        case 14:
          problem = SubjectKey(extension, certificate);
          break;
        case 15:
          problem = KeyUsage(extension, certificate);
          break;
        case 17:
          problem = ParseAlternativeNames(extension.value, certificate.names);
          handled = !certificate.names.empty();
          break;
        case 19:
          problem = BasicConstraints(extension, certificate);
          break;
        case 30:
          problem = Constraints(extension, certificate);
          break;
        case 31:
          problem = DistributionPoints(extension, certificate);
          break;
        case 32:
          problem = Policies(extension, certificate);
          break;
        case 33:
          problem = PolicyMappings(extension, certificate);
          break;
        case 35:
          problem = AuthorityKey(extension, certificate);
          break;
        case 36:
          problem = PolicyConstraints(extension, certificate);
          break;
        case 37:
          problem = ExtendedUsages(extension, certificate);
          break;
        case 54:
          problem = AnyPolicy(extension, certificate);
          break;
        default:
          handled = false;
          break;
      }
    } else {
      handled = id == kAccess;
    }
    if (!problem.empty()) return problem;
    if (extension.critical && !handled) certificate.unhandled.push_back(id);
  }
  return {};
}

namespace {

bool IsAsn1Printable(char c) {
  constexpr std::string_view kOthers = " '()+,-./:=?*&";
  return base::IsAlnum(c) || kOthers.find(c) != std::string_view::npos;
}

bool DecodeBmp(std::string_view contents, std::string& out) {
  if (contents.size() % 2 != 0) return false;
  if (contents.ends_with(std::string_view("\0\0", 2))) contents.remove_suffix(2);
  for (std::size_t i = 0; i < contents.size(); i += 2) {
    const auto unit = static_cast<char32_t>(static_cast<std::uint8_t>(contents[i]) << 8 |
                                            static_cast<std::uint8_t>(contents[i + 1]));
    base::AppendUtf8(out, unit);
  }
  return true;
}

// The host of a URI must be a name: labels without blanks, none of them empty.
bool IsUriDomain(std::string_view host) {
  if (host.ends_with('.')) return false;
  std::size_t label = 0;
  for (const char c : host) {
    if (c == '.') {
      if (label == 0) return false;
      label = 0;
      continue;
    }
    if (c < 33 || c > 126) return false;
    ++label;
  }
  return true;
}

std::string AddUri(std::string_view text, std::vector<go::Url>& out) {
  const std::string prefix = "x509: cannot parse URI " + go::GoQuote(text) + ": ";
  auto url = go::ParseUrl(text);
  if (!url.ok()) return prefix + url.error().message;
  const std::string host = url->Hostname();
  if (!host.empty() && !go::ParseIpAddress(host).ok() && !IsUriDomain(host)) {
    return prefix + "invalid domain";
  }
  out.push_back(std::move(*url));
  return {};
}

}  // namespace

bool DecodeAsn1String(std::uint8_t tag, std::string_view contents, std::string& out,
                      std::string& error) {
  const auto all = [&](auto accepts) {
    for (const char c : contents) {
      if (!accepts(c)) return false;
    }
    return true;
  };
  bool good = true;
  out.assign(contents);
  switch (tag) {
    case der::kT61String:
      return true;
    case der::kPrintableString:
      good = all(IsAsn1Printable);
      error = "invalid PrintableString";
      break;
    case der::kUtf8String:
      good = base::IsValidUtf8(contents);
      error = "invalid UTF-8 string";
      break;
    case der::kBmpString:
      out.clear();
      good = DecodeBmp(contents, out);
      error = "invalid BMPString";
      break;
    case der::kIa5String:
      good = base::IsAscii(contents);
      error = "invalid IA5String";
      break;
    case der::kNumericString:
      good = all([](char c) { return (c >= '0' && c <= '9') || c == ' '; });
      error = "invalid NumericString";
      break;
    default:
      good = false;
      error = "unsupported string type: " + std::to_string(tag);
  }
  return good;
}

std::string ParseAlternativeNames(std::string_view value, AlternativeNames& out) {
  constexpr std::uint8_t kEmail = der::Context(1, false);
  constexpr std::uint8_t kDns = der::Context(2, false);
  constexpr std::uint8_t kUri = der::Context(6, false);
  constexpr std::uint8_t kIp = der::Context(7, false);
  constexpr std::size_t kIpv4 = 4;
  constexpr std::size_t kIpv6 = 16;
  der::Reader outer(value);
  der::Reader list;
  if (!outer.Read(der::kSequence, list)) return "x509: invalid subject alternative names";
  while (!list.empty()) {
    std::uint8_t tag = 0;
    std::string_view text;
    std::string_view whole;
    if (!list.ReadAny(tag, text, whole)) return "x509: invalid subject alternative name";
    const bool ascii = base::IsAscii(text);
    if (tag == kEmail) {
      if (!ascii) return "x509: SAN rfc822Name is malformed";
      out.emails.emplace_back(text);
    } else if (tag == kDns) {
      if (!ascii) return "x509: SAN dNSName is malformed";
      out.dns.emplace_back(text);
    } else if (tag == kUri) {
      if (!ascii) return "x509: SAN uniformResourceIdentifier is malformed";
      std::string problem = AddUri(text, out.uris);
      if (!problem.empty()) return problem;
    } else if (tag == kIp) {
      if (text.size() != kIpv4 && text.size() != kIpv6) {
        return "x509: cannot parse IP address of length " + std::to_string(text.size());
      }
      out.ips.push_back(IpText(text));
    }
  }
  return {};
}

std::string IpText(std::string_view bytes) {
  constexpr std::size_t kMapped = 12;
  constexpr std::string_view kPrefix("\0\0\0\0\0\0\0\0\0\0\xff\xff", kMapped);
  if (bytes.starts_with(kPrefix)) bytes.remove_prefix(kMapped);
  go::IpAddress address;
  address.v6 = bytes.size() == address.bytes.size();
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    address.bytes[i] = static_cast<std::uint8_t>(bytes[i]);
  }
  return address.ToString();
}

int SignatureAlgorithm(std::string_view identifier) {
  struct Row {
    std::array<std::uint64_t, 9> oid;  // ends at the first zero
    int number;
  };
  static constexpr Row kRows[] = {
      {{1, 2, 840, 113549, 1, 1, 4}, 2},
      {{1, 2, 840, 113549, 1, 1, 5}, 3},
      {{1, 3, 14, 3, 2, 29}, 3},
      {{1, 2, 840, 113549, 1, 1, 11}, 4},
      {{1, 2, 840, 113549, 1, 1, 12}, 5},
      {{1, 2, 840, 113549, 1, 1, 13}, 6},
      {{1, 2, 840, 10040, 4, 3}, 7},
      {{2, 16, 840, 1, 101, 3, 4, 3, 2}, 8},
      {{1, 2, 840, 10045, 4, 1}, 9},
      {{1, 2, 840, 10045, 4, 3, 2}, 10},
      {{1, 2, 840, 10045, 4, 3, 3}, 11},
      {{1, 2, 840, 10045, 4, 3, 4}, 12},
      {{1, 3, 101, 112}, 16},
  };
  static const der::Oid kPss = {1, 2, 840, 113549, 1, 1, 10};
  der::Reader reader(identifier);
  der::Oid oid;
  if (!reader.ReadOid(oid)) return 0;
  for (const Row& row : kRows) {
    std::size_t size = 0;
    while (size < row.oid.size() && row.oid[size] != 0) ++size;
    if (oid == der::Oid(row.oid.begin(), row.oid.begin() + static_cast<std::ptrdiff_t>(size))) {
      return row.number;
    }
  }
  if (oid != kPss) return 0;
  // RSASSA-PSS: the digest is inside of the parameters, which Go takes in three spellings only.
  der::Reader parameters;
  der::Reader wrapper;
  der::Reader hash;
  der::Oid digest;
  if (!reader.Read(der::kSequence, parameters) ||
      !parameters.Read(der::Context(0, true), wrapper) || !wrapper.Read(der::kSequence, hash) ||
      !hash.ReadOid(digest)) {
    return 0;
  }
  constexpr int kFirst = 13;  // with SHA-256, then SHA-384, SHA-512
  for (std::uint64_t i = 0; i < 3; ++i) {
    if (digest == der::Oid{2, 16, 840, 1, 101, 3, 4, 2, i + 1}) return kFirst + static_cast<int>(i);
  }
  return 0;
}

}  // namespace portcullis::functions
