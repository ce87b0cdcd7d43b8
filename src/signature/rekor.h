#ifndef PORTCULLIS_SIGNATURE_REKOR_H_
#define PORTCULLIS_SIGNATURE_REKOR_H_

// Verifies and searches for entries of the transparency logs Rekor 1 and Rekor 2.

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "signature/fetch.h"
#include "signature/material.h"
#include "signature/trust.h"

namespace portcullis::signature {

// One signature from a Material, together with the key for which it is valid.
struct Signing {
  std::string_view signature;
  EVP_PKEY* key = nullptr;
  // Set only if `key` came from the certificate attached to the signature.
  Certificate certificate;
};

// Returns true if the entry claims to be from `log`. The claim is not verified.
bool IsFromLog(const LogEntry& entry, const Log& log);

// Verifies the entry's signed entry timestamp (`promise`) and its inclusion proof. The entry must
// have at least one of the two.
base::Result<void> VerifyLogged(const LogEntry& entry, const Log& log);

// Checks that the log entry records this signature, this signer and the signed content.
base::Result<void> CheckEntryBody(const LogEntry& entry, const Material& material,
                                  const Signing& signing);

// Asks a Rekor 1 server for the earliest log entry of a cosign layer's signature. The entry is not
// verified.
base::Result<LogEntry> SearchLog(std::string_view url, const Material& material,
                                 const Signing& signing, const Fetch& fetch);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_REKOR_H_
