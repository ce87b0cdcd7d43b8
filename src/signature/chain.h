#ifndef PORTCULLIS_SIGNATURE_CHAIN_H_
#define PORTCULLIS_SIGNATURE_CHAIN_H_

// X.509 certificates and path validation on OpenSSL. Times are seconds since 1970.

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

// A certificate that is returned has a readable public key.
base::Result<Certificate> CertificateFromDer(std::string_view der);
base::Result<Certificates> CertificatesFromPem(std::string_view pem, std::size_t limit = SIZE_MAX);

bool SameCertificate(const Certificate& a, const Certificate& b);
bool IsCa(const Certificate& certificate);
bool IsSelfSigned(const Certificate& certificate);
bool HasCriticalExtension(const Certificate& certificate, int nid);
std::string SubjectOf(const Certificate& certificate);
std::optional<std::int64_t> Seconds(const ASN1_TIME* time);
base::Result<void> CheckValidAt(const Certificate& certificate, std::int64_t time);

// Both ends are included.
struct Period {
  std::int64_t start = std::numeric_limits<std::int64_t>::min();
  std::int64_t end = std::numeric_limits<std::int64_t>::max();
  bool Contains(std::int64_t time) const { return start <= time && time <= end; }
};

// A CA or a timestamp authority.
struct Authority {
  Certificates anchors = {};  // need not be self-signed
  Certificates intermediates = {};
  Certificate signer = {};  // of a timestamp authority; if null, any below the anchors
  Period period = {};
};

// The path from `leaf` to an anchor, valid at `time`. Unless `usage` is zero, every certificate
// must allow that extended key usage (XKU_*).
base::Result<Certificates> VerifyChain(const Certificate& leaf, Certificates untrusted,
                                       const Authority& authority, std::int64_t time,
                                       std::uint32_t usage);

// The stack borrows the certificates.
Owned<STACK_OF(X509)> StackOf(const Certificates& certificates);
// A store that trusts only `anchors`, and validates at `time`.
Owned<X509_STORE> StoreOf(const Certificates& anchors, std::int64_t time);
Certificates Share(const STACK_OF(X509) * stack);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_CHAIN_H_
