#ifndef PORTCULLIS_FUNCTIONS_CERTIFICATE_H_
#define PORTCULLIS_FUNCTIONS_CERTIFICATE_H_

// X.509 certificates, and requests for them, as plain structures: what Go's crypto/x509 reads from
// the same bytes, and its error text where it refuses them (docs/spec/kyverno-cel-policies.md
// 10.12).
//
//   const auto certificate = ParseCertificate(der);
//   if (certificate.ok()) Use(certificate->names.dns);  // {"shop.example.com"}
//
// Signatures are not checked, and neither is time. The structures hold views into the bytes they
// were read from, which must outlive them. All functions are pure and thread-safe. Internal to this
// folder: others want x509.h.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "functions/der.h"
#include "go/time.h"
#include "go/url.h"

namespace portcullis::functions {

// `CN=shop` of a name: the type is 2.5.4.3, the value is `shop`.
struct NameAttribute {
  der::Oid type;
  std::string value;
};
using DistinguishedName = std::vector<NameAttribute>;

struct CertificateExtension {
  der::Oid id;
  bool critical = false;
  std::string_view value;
};

// Subject alternative names.
struct AlternativeNames {
  std::vector<std::string> dns;
  std::vector<std::string> emails;
  std::vector<std::string> ips;  // as text
  std::vector<go::Url> uris;

  bool empty() const { return dns.empty() && emails.empty() && ips.empty() && uris.empty(); }
};

// The names that an authority may issue certificates for, or may not.
struct NameConstraints {
  struct Range {
    std::string ip;  // as text
    std::string mask;
  };
  std::vector<std::string> dns;
  std::vector<Range> ips;
  std::vector<std::string> emails;
  std::vector<std::string> uris;
};

// The key of the owner. Only RSA keys are read further: policies may see no others.
struct PublicKeyInfo {
  std::string_view whole;
  bool is_rsa = false;
  bool is_ml_dsa = false;
  std::string_view modulus;  // big-endian, without leading zeros
  std::int64_t exponent = 0;
};

// A policy of the issuer that counts as one of the subject.
struct PolicyMapping {
  der::Oid issuer;
  der::Oid subject;
};

// The fields of a certificate that Go's crypto/x509 has and that policies may see.
struct Certificate {
  std::string_view raw;
  std::string_view tbs;
  std::string_view raw_subject;
  std::string_view raw_issuer;
  std::string_view signature;
  PublicKeyInfo key;
  std::string_view serial;  // two's complement, big-endian
  std::int64_t version = 1;
  int signature_algorithm = 0;  // Go's number
  DistinguishedName issuer;
  DistinguishedName subject;
  go::Instant not_before;
  go::Instant not_after;
  std::vector<CertificateExtension> extensions;
  std::int64_t key_usage = 0;
  std::vector<int> extended_key_usages;  // Go's numbers of those that it knows
  bool basic_constraints_valid = false;
  bool is_ca = false;
  std::int64_t max_path_length = 0;
  bool max_path_length_zero = false;
  std::optional<std::string_view> authority_key_id;
  std::optional<std::string_view> subject_key_id;
  std::vector<std::string> ocsp_servers;
  std::vector<std::string> issuing_urls;
  AlternativeNames names;
  bool constraints_critical = false;
  NameConstraints permitted;
  NameConstraints excluded;
  std::vector<std::string> crl_points;
  std::vector<der::Oid> policies;
  std::vector<PolicyMapping> policy_mappings;
  std::optional<std::int64_t> require_explicit_policy;
  std::optional<std::int64_t> inhibit_policy_mapping;
  std::optional<std::int64_t> inhibit_any_policy;
  std::vector<der::Oid> unknown_key_usages;
  // Extensions that must be understood, and that Go does not understand.
  std::vector<der::Oid> unhandled;
};
base::Result<Certificate> ParseCertificate(std::string_view text);

// A request for a certificate (PKCS #10).
struct CertificateRequest {
  std::string_view raw;
  std::string_view tbs;
  std::string_view raw_subject;
  std::string_view signature;
  PublicKeyInfo key;
  std::int64_t version = 0;
  int signature_algorithm = 0;  // Go's number
  DistinguishedName subject;
  std::vector<std::string_view> attributes;  // each with its header
  std::vector<CertificateExtension> extensions;
  AlternativeNames names;
};
base::Result<CertificateRequest> ParseCertificateRequest(std::string_view text);

// ---- shared by the two parsers --------------------------------------------------------------

// These return Go's text for what is wrong, or an empty string.
std::string ParseDistinguishedName(std::string_view whole, DistinguishedName& out);
std::string ParsePublicKeyInfo(std::string_view whole, PublicKeyInfo& out);
std::string ParseAlternativeNames(std::string_view value, AlternativeNames& out);
// The extensions that Go knows, of which `certificate.extensions` holds the bytes.
std::string ProcessExtensions(Certificate& certificate);

// The text of an attribute value of this tag; false and a message when it is malformed.
bool DecodeAsn1String(std::uint8_t tag, std::string_view contents, std::string& out,
                      std::string& error);
// An address of 4 or 16 bytes as Go prints it.
std::string IpText(std::string_view bytes);
// The signature algorithm of an AlgorithmIdentifier's contents, as Go numbers them; 0 = unknown.
int SignatureAlgorithm(std::string_view identifier);

}  // namespace portcullis::functions

#endif  // PORTCULLIS_FUNCTIONS_CERTIFICATE_H_
