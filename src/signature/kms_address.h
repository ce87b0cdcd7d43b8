#ifndef PORTCULLIS_SIGNATURE_KMS_ADDRESS_H_
#define PORTCULLIS_SIGNATURE_KMS_ADDRESS_H_

// Parses the addresses of keys in a key management service (KMS), in cosign's syntax. The functions
// do no I/O.

#include <cstdint>
#include <string>
#include <string_view>

#include "base/error.h"

namespace portcullis::signature {

struct KmsAddress {
  enum class Service : std::uint8_t { kAmazon, kGoogle, kAzure, kVault };

  Service service = Service::kAmazon;
  // The HOST or HOST:PORT to which the credentials are sent. It is empty if the address names no
  // host, and the environment decides.
  std::string host = {};
  // The key's name in the service, such as "alias/ci" or "projects/p/.../cryptoKeys/ci".
  std::string key = {};
  std::string version = {};  // empty if the address names none
  std::string region = {};   // set only if the key is an AWS ARN
};

inline constexpr std::string_view kNoKmsInNamespacedPolicies =
    "namespaced policies cannot use a key in a KMS";

// Returns true if the text starts with the scheme of a KMS, such as awskms://. The rest of the text
// may be malformed.
bool HasKmsScheme(std::string_view text);

// Parses a KMS address. No part of a valid address needs escaping in a URL, in JSON or in a flag's
// list of values. The error shows the expected form, and does not quote the text.
base::Result<KmsAddress> ParseKmsAddress(std::string_view text);

// Returns a warning that credentials will be sent to the host that the address names. Returns an
// empty string if the address names no host.
std::string KmsHostCaution(std::string_view text);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_KMS_ADDRESS_H_
