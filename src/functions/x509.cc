#include "functions/x509.h"

#include <openssl/err.h>
#include <openssl/x509.h>

#include <array>
#include <ctime>
#include <initializer_list>
#include <memory>
#include <string>
#include <vector>

#include "doc/literals.h"
#include "functions/certificate.h"
#include "go/encoding.h"

namespace portcullis::functions {
namespace {

using doc::MapEntry;
using doc::Value;

// Builds values in the arena; every number is a double, as after Go's json.Unmarshal.
class X509Document {
 public:
  explicit X509Document(base::Arena& arena) : arena_(arena) {}

  Value Text(std::string_view text) { return doc::MakeString(arena_, text); }
  Value Base64(std::string_view bytes) { return Text(go::Base64Encode(bytes)); }
  static Value Number(std::int64_t number) { return Value::Double(static_cast<double>(number)); }
  Value Object(std::initializer_list<std::pair<std::string_view, Value>> members) {
    return doc::MapWithAll(arena_, members);
  }
  // Null where Go has a nil slice: for nothing.
  template <typename Items, typename Make>
  Value List(const Items& items, Make make) {
    if (items.empty()) return Value::Null();
    std::vector<Value> values;
    for (const auto& item : items) values.push_back(make(item));
    return doc::MakeList(arena_, values);
  }
  Value Texts(const std::vector<std::string>& texts) {
    return List(texts, [&](const std::string& text) { return Text(text); });
  }
  Value Oid(const der::Oid& oid) {
    return List(oid, [](std::uint64_t part) { return Value::Double(static_cast<double>(part)); });
  }

  Value Name(const DistinguishedName& name);
  Value Extensions(const std::vector<CertificateExtension>& extensions);
  Value Key(const PublicKeyInfo& key);
  Value Url(const go::Url& url);
  Value Ranges(const std::vector<NameConstraints::Range>& ranges);
  // The attributes of a request that are sets of sequences of pairs.
  Value Attributes(const std::vector<std::string_view>& attributes);

 private:
  bool Attribute(std::string_view whole, Value& out);
  // What Go's encoding/asn1 makes of a value whose type nobody asked for.
  Value Any(std::uint8_t tag, std::string_view contents, std::string_view whole);

  base::Arena& arena_;
};

Value X509Document::Name(const DistinguishedName& name) {
  // By the last number of 2.5.4.N.
  std::array<std::vector<std::string>, 18> lists;
  std::string common_name;
  std::string serial_number;
  constexpr std::uint64_t kCommonName = 3;
  constexpr std::uint64_t kSerialNumber = 5;
  for (const NameAttribute& attribute : name) {
    const der::Oid& type = attribute.type;
    if (type.size() != 4 || type[0] != 2 || type[1] != 5 || type[2] != 4) continue;
    if (type[3] == kCommonName) common_name = attribute.value;
    if (type[3] == kSerialNumber) serial_number = attribute.value;
    if (type[3] < lists.size()) lists[type[3]].push_back(attribute.value);
  }
  const Value names = List(name, [&](const NameAttribute& attribute) {
    return Object({{"Type", Oid(attribute.type)}, {"Value", Text(attribute.value)}});
  });
  return Object({{"Country", Texts(lists[6])},
                 {"Organization", Texts(lists[10])},
                 {"OrganizationalUnit", Texts(lists[11])},
                 {"Locality", Texts(lists[7])},
                 {"Province", Texts(lists[8])},
                 {"StreetAddress", Texts(lists[9])},
                 {"PostalCode", Texts(lists[17])},
                 {"SerialNumber", Text(serial_number)},
                 {"CommonName", Text(common_name)},
                 {"Names", names},
                 {"ExtraNames", Value::Null()}});
}

Value X509Document::Extensions(const std::vector<CertificateExtension>& extensions) {
  return List(extensions, [&](const CertificateExtension& extension) {
    return Object({{"Id", Oid(extension.id)},
                   {"Critical", Value::Bool(extension.critical)},
                   {"Value", Base64(extension.value)}});
  });
}

Value X509Document::Key(const PublicKeyInfo& key) {
  return Object({{"N", Text(der::DecimalText(key.modulus))}, {"E", Number(key.exponent)}});
}

Value X509Document::Url(const go::Url& url) {
  const Value user = url.has_user ? Value::EmptyMap() : Value::Null();
  return Object({{"Scheme", Text(url.scheme)},
                 {"Opaque", Text(url.opaque)},
                 {"User", user},
                 {"Host", Text(url.host)},
                 {"Path", Text(url.path)},
                 {"Fragment", Text(url.fragment)},
                 {"RawQuery", Text(url.raw_query)},
                 {"RawPath", Text(url.raw_path)},
                 {"RawFragment", Text(url.raw_fragment)},
                 {"ForceQuery", Value::Bool(url.force_query)},
                 {"OmitHost", Value::Bool(url.omit_host)}});
}

Value X509Document::Ranges(const std::vector<NameConstraints::Range>& ranges) {
  return List(ranges, [&](const NameConstraints::Range& range) {
    return Object({{"IP", Text(range.ip)}, {"Mask", Text(range.mask)}});
  });
}

Value X509Document::Any(std::uint8_t tag, std::string_view contents, std::string_view whole) {
  der::Reader reader(whole);
  std::string text;
  std::string error;
  switch (tag) {
    case der::kUtf8String:
    case der::kPrintableString:
    case der::kNumericString:
    case der::kIa5String:
    case der::kT61String:
    case der::kBmpString:
      return DecodeAsn1String(tag, contents, text, error) ? Text(text) : Value::Null();
    case der::kInteger: {
      std::int64_t number = 0;
      return reader.ReadSmallInteger(number) ? Number(number) : Value::Null();
    }
    case der::kOid: {
      der::Oid oid;
      return reader.ReadOid(oid) ? Oid(oid) : Value::Null();
    }
    case der::kOctetString:
      return Base64(contents);
    case der::kBitString: {
      std::string_view bytes;
      int unused = 0;
      if (!reader.ReadBits(bytes, unused)) return Value::Null();
      const auto bits = static_cast<std::int64_t>(bytes.size()) * 8 - unused;
      return Object({{"Bytes", Base64(bytes)}, {"BitLength", Number(bits)}});
    }
    default:
      return Value::Null();
  }
}

bool X509Document::Attribute(std::string_view whole, Value& out) {
  der::Reader outer(whole);
  der::Reader fields;
  der::Oid type;
  der::Reader set;
  if (!outer.Read(der::kSequence, fields) || !fields.ReadOid(type) ||
      !fields.Read(der::kSet, set)) {
    return false;
  }
  std::vector<Value> sequences;
  while (!set.empty()) {
    der::Reader sequence;
    if (!set.Read(der::kSequence, sequence)) return false;
    std::vector<Value> pairs;
    while (!sequence.empty()) {
      der::Reader pair;
      der::Oid id;
      std::uint8_t tag = 0;
      std::string_view contents;
      std::string_view element;
      if (!sequence.Read(der::kSequence, pair) || !pair.ReadOid(id) ||
          !pair.ReadAny(tag, contents, element)) {
        return false;
      }
      pairs.push_back(Object({{"Type", Oid(id)}, {"Value", Any(tag, contents, element)}}));
    }
    sequences.push_back(doc::MakeList(arena_, pairs));
  }
  out = Object({{"Type", Oid(type)}, {"Value", doc::MakeList(arena_, sequences)}});
  return true;
}

Value X509Document::Attributes(const std::vector<std::string_view>& attributes) {
  std::vector<Value> values;
  for (const std::string_view whole : attributes) {
    Value value;
    if (Attribute(whole, value)) values.push_back(value);
  }
  return List(values, [](const Value& value) { return value; });
}

// The low 64 bits of a number that is not negative.
std::int64_t LowBits(std::string_view big_endian) {
  std::uint64_t bits = 0;
  for (const char c : big_endian) bits = bits << 8 | static_cast<std::uint8_t>(c);
  return static_cast<std::int64_t>(bits);
}

constexpr std::int64_t kRsa = 1;

Value CertificateValue(base::Arena& arena, const Certificate& certificate, X509Members members) {
  X509Document build(arena);
  const auto time = [&](const go::Instant& at) { return build.Text(go::FormatRfc3339(at)); };
  const auto number = [](int usage) { return X509Document::Number(usage); };
  const AlternativeNames& names = certificate.names;
  const NameConstraints& permitted = certificate.permitted;
  const NameConstraints& excluded = certificate.excluded;
  const Value authority_key = certificate.authority_key_id.has_value()
                                  ? build.Base64(*certificate.authority_key_id)
                                  : Value::Null();
  const Value common = build.Object({
      {"Raw", build.Base64(certificate.raw)},
      {"RawTBSCertificate", build.Base64(certificate.tbs)},
      {"RawSubjectPublicKeyInfo", build.Base64(certificate.key.whole)},
      {"RawSubject", build.Base64(certificate.raw_subject)},
      {"RawIssuer", build.Base64(certificate.raw_issuer)},
      {"Signature", build.Base64(certificate.signature)},
      {"PublicKeyAlgorithm", X509Document::Number(kRsa)},
      {"PublicKey", build.Key(certificate.key)},
      {"SerialNumber", X509Document::Number(LowBits(certificate.serial))},
      {"Issuer", build.Name(certificate.issuer)},
      {"NotBefore", time(certificate.not_before)},
      {"NotAfter", time(certificate.not_after)},
      {"KeyUsage", X509Document::Number(certificate.key_usage)},
      {"Extensions", build.Extensions(certificate.extensions)},
      {"ExtraExtensions", Value::Null()},
      {"ExtKeyUsage", build.List(certificate.extended_key_usages, number)},
      {"BasicConstraintsValid", Value::Bool(certificate.basic_constraints_valid)},
      {"IsCA", Value::Bool(certificate.is_ca)},
      {"MaxPathLen", X509Document::Number(certificate.max_path_length)},
      {"MaxPathLenZero", Value::Bool(certificate.max_path_length_zero)},
      {"AuthorityKeyId", authority_key},
      {"OCSPServer", build.Texts(certificate.ocsp_servers)},
      {"IssuingCertificateURL", build.Texts(certificate.issuing_urls)},
      {"DNSNames", build.Texts(names.dns)},
      {"EmailAddresses", build.Texts(names.emails)},
      {"IPAddresses", build.Texts(names.ips)},
      {"PermittedDNSDomainsCritical", Value::Bool(certificate.constraints_critical)},
      {"PermittedDNSDomains", build.Texts(permitted.dns)},
      {"ExcludedDNSDomains", build.Texts(excluded.dns)},
      {"PermittedIPRanges", build.Ranges(permitted.ips)},
      {"ExcludedIPRanges", build.Ranges(excluded.ips)},
      {"PermittedEmailAddresses", build.Texts(permitted.emails)},
      {"ExcludedEmailAddresses", build.Texts(excluded.emails)},
      {"PermittedURIDomains", build.Texts(permitted.uris)},
      {"ExcludedURIDomains", build.Texts(excluded.uris)},
      {"CRLDistributionPoints", build.Texts(certificate.crl_points)},
      {"PolicyIdentifiers",
       build.List(certificate.policies, [&](const der::Oid& oid) { return build.Oid(oid); })},
  });
  if (members == X509Members::kOfCel) return common;
  const auto oid = [&](const der::Oid& id) { return build.Oid(id); };
  const auto dotted = [&](const der::Oid& id) {
    std::string text;
    for (const std::uint64_t part : id) text += (text.empty() ? "" : ".") + std::to_string(part);
    return build.Text(text);
  };
  const auto limit = [](const std::optional<std::int64_t>& value) {
    return X509Document::Number(value.value_or(0));
  };
  const auto is_zero = [](const std::optional<std::int64_t>& value) {
    return Value::Bool(value == 0);
  };
  const Value others = build.Object({
      {"Version", X509Document::Number(certificate.version)},
      {"SignatureAlgorithm", X509Document::Number(certificate.signature_algorithm)},
      {"Subject", build.Name(certificate.subject)},
      {"SubjectKeyId",
       certificate.subject_key_id ? build.Base64(*certificate.subject_key_id) : Value::Null()},
      {"URIs", build.List(names.uris, [&](const go::Url& url) { return build.Url(url); })},
      {"UnknownExtKeyUsage", build.List(certificate.unknown_key_usages, oid)},
      {"UnhandledCriticalExtensions", build.List(certificate.unhandled, oid)},
      {"Policies", build.List(certificate.policies, dotted)},
      {"PolicyMappings", build.List(certificate.policy_mappings,
                                    [&](const PolicyMapping& mapping) {
                                      return build.Object(
                                          {{"IssuerDomainPolicy", dotted(mapping.issuer)},
                                           {"SubjectDomainPolicy", dotted(mapping.subject)}});
                                    })},
      {"RequireExplicitPolicy", limit(certificate.require_explicit_policy)},
      {"RequireExplicitPolicyZero", is_zero(certificate.require_explicit_policy)},
      {"InhibitPolicyMapping", limit(certificate.inhibit_policy_mapping)},
      {"InhibitPolicyMappingZero", is_zero(certificate.inhibit_policy_mapping)},
      {"InhibitAnyPolicy", limit(certificate.inhibit_any_policy)},
      {"InhibitAnyPolicyZero", is_zero(certificate.inhibit_any_policy)},
  });
  std::vector<MapEntry> all(common.as_map().begin(), common.as_map().end());
  all.insert(all.end(), others.as_map().begin(), others.as_map().end());
  return doc::MakeMap(arena, all);
}

Value RequestValue(base::Arena& arena, const CertificateRequest& request) {
  X509Document build(arena);
  return build.Object({
      {"Raw", build.Base64(request.raw)},
      {"RawTBSCertificateRequest", build.Base64(request.tbs)},
      {"RawSubjectPublicKeyInfo", build.Base64(request.key.whole)},
      {"RawSubject", build.Base64(request.raw_subject)},
      {"Version", X509Document::Number(request.version)},
      {"Signature", build.Base64(request.signature)},
      {"SignatureAlgorithm", X509Document::Number(request.signature_algorithm)},
      {"PublicKeyAlgorithm", X509Document::Number(kRsa)},
      {"PublicKey", build.Key(request.key)},
      {"Subject", build.Name(request.subject)},
      {"Attributes", build.Attributes(request.attributes)},
      {"Extensions", build.Extensions(request.extensions)},
      {"ExtraExtensions", Value::Null()},
      {"DNSNames", build.Texts(request.names.dns)},
      {"EmailAddresses", build.Texts(request.names.emails)},
      {"IPAddresses", build.Texts(request.names.ips)},
      {"URIs", build.List(request.names.uris, [&](const go::Url& url) { return build.Url(url); })},
  });
}

// Nothing if the key is one that can be shown.
std::string_view KeyProblem(const PublicKeyInfo& key) {
  constexpr std::size_t kMaxModulus = 8192;
  constexpr std::int64_t kMaxExponent = 0x7fffffff;
  if (!key.is_rsa) return "certificate should use rsa algorithm";
  if (key.modulus.size() > kMaxModulus || key.exponent > kMaxExponent) {
    return "failed to parse subject public key info";
  }
  return {};
}

}  // namespace

base::Result<Value> DecodeX509(std::string_view pem, X509Members members, base::Arena& arena) {
  const auto invalid = [](std::string_view text) {
    return base::Error(base::ErrorCode::kInvalid, std::string(text));
  };
  const std::optional<PemBlock> block = DecodePem(pem);
  if (!block.has_value()) return invalid("failed to decode PEM block");
  if (block->type == "CERTIFICATE") {
    PC_ASSIGN(const Certificate certificate, ParseCertificate(block->bytes));
    const std::string_view problem = KeyProblem(certificate.key);
    if (!problem.empty()) return invalid(problem);
    return CertificateValue(arena, certificate, members);
  }
  if (block->type == "CERTIFICATE REQUEST") {
    PC_ASSIGN(const CertificateRequest request, ParseCertificateRequest(block->bytes));
    const std::string_view problem = KeyProblem(request.key);
    if (!problem.empty()) return invalid(problem);
    return RequestValue(arena, request);
  }
  return invalid("PEM block neither contains a CERTIFICATE or CERTIFICATE REQUEST");
}

bool HasCertificate(std::string_view pem) { return !CertificatesOf(pem).empty(); }

bool IsMlDsaRequest(std::string_view pem) {
  const std::optional<PemBlock> block = DecodePem(pem);
  if (!block || block->type != "CERTIFICATE REQUEST") return false;
  const auto request = ParseCertificateRequest(block->bytes);
  return request.ok() && request->key.is_ml_dsa;
}

std::vector<CertificateFacts> CertificatesOf(std::string_view pem) {
  std::vector<CertificateFacts> out;
  while (const std::optional<PemBlock> block = DecodePem(pem, &pem)) {
    if (block->type != "CERTIFICATE") continue;
    const auto* der = reinterpret_cast<const unsigned char*>(block->bytes.data());
    const std::unique_ptr<X509, decltype(&X509_free)> certificate(
        d2i_X509(nullptr, &der, static_cast<long>(block->bytes.size())), X509_free);
    std::tm start = {};
    std::tm end = {};
    if (!certificate || ASN1_TIME_to_tm(X509_get0_notBefore(certificate.get()), &start) != 1 ||
        ASN1_TIME_to_tm(X509_get0_notAfter(certificate.get()), &end) != 1) {
      continue;
    }
    char name[256] = {};
    X509_NAME_get_text_by_NID(X509_get_subject_name(certificate.get()), NID_commonName, name,
                              sizeof name);
    out.push_back({name, timegm(&start), timegm(&end)});
  }
  ERR_clear_error();
  return out;
}

}  // namespace portcullis::functions
