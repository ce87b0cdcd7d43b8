#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_SHARED_CERTIFICATES_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_SHARED_CERTIFICATES_H_

// The certificates that the replicas of a webhook share in a Secret, and how one replaces the other
// without a moment in which an API server trusts the wrong one:
//
//   1. Two thirds of a certificate's life are over: the next one is made, with an authority of its
//      own. From now on API servers are told to trust both. Replicas go on with the old one.
//   2. Every API server trusts both: replicas show the new certificate.
//   3. The old certificate has ended, so that no replica can show it any more, whatever it missed:
//      its authority is left out.
//
// Each step is a new state of the Secret, so that any replica can go on where another one stopped.
// Pure functions.

#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "functions/self_signed.h"

namespace portcullis::controllers {

struct SharedCertificates {
  std::string authorities;   // `ca.crt`: whom API servers are to trust, the newest first
  functions::KeyPair shown;  // `tls.crt` and `tls.key`
  functions::KeyPair next;   // `next.crt` and `next.key`, between the first two steps

  bool operator==(const SharedCertificates&) const = default;
};

// The PEM text of each certificate in a bundle.
std::vector<std::string_view> SplitCertificates(std::string_view pem);

// What stands in a Secret; members that it does not have are empty.
SharedCertificates CertificatesIn(const doc::Value& secret);
// The `data` of the Secret.
doc::Value SecretData(const SharedCertificates& certificates, base::Arena& arena);

struct CertificateNeed {
  std::span<const std::string> names;  // of the server
  std::chrono::seconds life;           // of a new certificate
  std::int64_t now = 0;                // seconds since 1970
  bool early = false;                  // the next one is wanted now
  bool trusted = false;                // every API server trusts `authorities`
};

// What should stand in the Secret in the place of `found`: the same, or the state after the next
// step. Without a certificate that can be used a new one is shown at once.
base::Result<SharedCertificates> NextCertificates(const SharedCertificates& found,
                                                  const CertificateNeed& need);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_SHARED_CERTIFICATES_H_
