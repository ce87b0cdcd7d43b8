#ifndef PORTCULLIS_SIGNATURE_CHAIN_H_
#define PORTCULLIS_SIGNATURE_CHAIN_H_

// Parses X.509 certificates and validates their chains with OpenSSL. Times are seconds since 1970.

#include <openssl/x509v3.h>

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "signature/keys.h"

namespace portcullis::signature {

// The most certificates that a signature may carry.
inline constexpr std::size_t kLongestChain = 16;

using Certificate = std::shared_ptr<X509>;
using Certificates = std::vector<Certificate>;

// These two functions parse certificates. They fail if a certificate's public key is unreadable.
base::Result<Certificate> CertificateFromDer(std::string_view der);
base::Result<Certificates> CertificatesFromPem(std::string_view pem, std::size_t limit = SIZE_MAX);

bool SameCertificate(const Certificate& a, const Certificate& b);
bool IsCa(const Certificate& certificate);
bool IsSelfSigned(const Certificate& certificate);
bool HasCriticalExtension(const Certificate& certificate, int nid);
std::string SubjectOf(const Certificate& certificate);
std::optional<std::int64_t> Seconds(const ASN1_TIME* time);
base::Result<void> CheckValidAt(const Certificate& certificate, std::int64_t time);

// A range of time that includes both `start` and `end`.
struct Period {
  std::int64_t start = std::numeric_limits<std::int64_t>::min();
  std::int64_t end = std::numeric_limits<std::int64_t>::max();
  bool Contains(std::int64_t time) const { return start <= time && time <= end; }
};

// A trusted certificate authority (CA) or timestamp authority.
struct Authority {
  Certificates anchors = {};  // trusted certificates, which need not be self-signed
  Certificates intermediates = {};
  // The signing certificate of a timestamp authority. If it is null, any certificate that chains to
  // the anchors may sign.
  Certificate signer = {};
  Period period = {};
};

// Returns the chain from `leaf` to one of the authority's anchors. The chain must be valid at
// `time`. Unless `usage` is zero, every certificate must allow that extended key usage (XKU_*).
base::Result<Certificates> VerifyChain(const Certificate& leaf, Certificates untrusted,
                                       const Authority& authority, std::int64_t time,
                                       std::uint32_t usage);

// Returns the certificates as an OpenSSL stack. They must outlive the stack, which does not own
// them.
Owned<STACK_OF(X509)> StackOf(const Certificates& certificates);
// Returns an OpenSSL store that trusts only `anchors`, and validates chains at `time`.
Owned<X509_STORE> StoreOf(const Certificates& anchors, std::int64_t time);
// Returns the certificates of an OpenSSL stack, each with its own reference.
Certificates Share(const STACK_OF(X509) * stack);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_CHAIN_H_
