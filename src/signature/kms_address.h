#ifndef PORTCULLIS_SIGNATURE_KMS_ADDRESS_H_
#define PORTCULLIS_SIGNATURE_KMS_ADDRESS_H_

// The addresses of keys in a key management service (KMS), as cosign writes them. Pure functions.

#include <cstdint>
#include <string>
#include <string_view>

#include "base/error.h"

namespace portcullis::signature {

struct KmsAddress {
  enum class Service : std::uint8_t { kAmazon, kGoogle, kAzure, kVault };

  Service service = Service::kAmazon;
  // HOST or HOST:PORT, which gets the credentials. Empty if the environment decides.
  std::string host = {};
  std::string key = {};      // as the service names it: "alias/ci", "projects/p/.../cryptoKeys/ci"
  std::string version = {};  // empty if the address names none
  std::string region = {};   // of an ARN
};

inline constexpr std::string_view kNoKmsInNamespacedPolicies =
    "namespaced policies cannot use a key in a KMS";

// Whether the text starts with the scheme of one of the services. The rest may be malformed.
bool HasKmsScheme(std::string_view text);

// No part of a valid address needs escaping in a URL, in JSON or in a flag's list of values.
// The error shows the expected form, and does not quote the text.
base::Result<KmsAddress> ParseKmsAddress(std::string_view text);

// What an operator must know before allowing an address that names a host. Empty for any other.
std::string KmsHostCaution(std::string_view text);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_KMS_ADDRESS_H_
