#ifndef PORTCULLIS_FUNCTIONS_X509_H_
#define PORTCULLIS_FUNCTIONS_X509_H_

// What policies see of a certificate: `x509.decode(text)` in CEL, `x509_decode(text)` in JMESPath
// (docs/spec/kyverno-cel-policies.md 10.12).
//
//   const auto value = functions::DecodeX509(pem, X509Members::kAll, arena);
//   // {"Issuer": {"CommonName": "ca", ...}, "NotAfter": "2126-11-06T08:29:19Z", "DNSNames": [...],
//   ...}
//
// The document has the members that Go writes for the structures of its crypto/x509; all numbers
// are doubles. The function is pure and thread-safe.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::functions {

// Which members of a certificate there are: in JMESPath all that Go has, in CEL some less, of which
// `Subject` is the one that people miss.
enum class X509Members : std::uint8_t { kOfCel, kAll };

// The first PEM block of `pem`, which must be a CERTIFICATE or a CERTIFICATE REQUEST with an RSA
// key. The document lives in `arena`. Errors are the texts of Kyverno and Go: `failed to decode PEM
// block`, `certificate should use rsa algorithm`, `x509: malformed certificate`.
base::Result<doc::Value> DecodeX509(std::string_view pem, X509Members members, base::Arena& arena);

// Whether `pem` holds at least one certificate that can be read, which is what a bundle of trusted
// authorities must have.
bool HasCertificate(std::string_view pem);

// Returns true if the first block of `pem` is a certificate request for an ML-DSA key.
bool IsMlDsaRequest(std::string_view pem);

// What tells whether a certificate is of any use.
struct CertificateFacts {
  std::string name;             // the common name of its owner; may be empty
  std::int64_t not_before = 0;  // seconds since 1970
  std::int64_t not_after = 0;
};
// Those of `pem` that can be read, in order.
std::vector<CertificateFacts> CertificatesOf(std::string_view pem);

}  // namespace portcullis::functions

#endif  // PORTCULLIS_FUNCTIONS_X509_H_
