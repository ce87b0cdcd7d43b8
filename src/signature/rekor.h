#ifndef PORTCULLIS_SIGNATURE_REKOR_H_
#define PORTCULLIS_SIGNATURE_REKOR_H_

// Entries of the transparency logs Rekor 1 and Rekor 2.

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "signature/fetch.h"
#include "signature/material.h"
#include "signature/trust.h"

namespace portcullis::signature {

// A signature of the material that is valid for `key`.
struct Signing {
  std::string_view signature;
  EVP_PKEY* key = nullptr;
  Certificate certificate;  // if the key came from the material's certificate
};

// Whether the entry claims to be from `log`.
bool IsFromLog(const LogEntry& entry, const Log& log);

// Verifies the entry's promise and inclusion proof. It must have one of them.
base::Result<void> VerifyLogged(const LogEntry& entry, const Log& log);

// The entry must record this signature, this signer and this content.
base::Result<void> CheckEntryBody(const LogEntry& entry, const Material& material,
                                  const Signing& signing);

// Asks a Rekor 1 server for the earliest entry of a cosign layer. The entry is not verified.
base::Result<LogEntry> SearchLog(std::string_view url, const Material& material,
                                 const Signing& signing, const Fetch& fetch);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_REKOR_H_
