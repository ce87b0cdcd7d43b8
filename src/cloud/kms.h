#ifndef PORTCULLIS_CLOUD_KMS_H_
#define PORTCULLIS_CLOUD_KMS_H_

// Fetches a public key from a key management service (docs/kms.md). The caller does all I/O.

#include <cstdint>
#include <string>

#include "base/error.h"
#include "cloud/credentials.h"
#include "signature/kms_address.h"

namespace portcullis::cloud {

struct KmsKey {
  // Whether the key is enabled in the KMS. AWS also returns disabled keys, and reveals their state
  // only to callers with the additional permission kms:DescribeKey.
  enum class State : std::uint8_t { kEnabled, kDisabled, kUnknown };

  std::string pem;
  std::string hash = {};  // such as "sha384"; empty if the signer chooses it, as in Vault
  bool rsa_pss = false;
  State state = State::kEnabled;
  // Why the request for the key's state failed. A key with this error can show that a signature is
  // invalid, but must not be used to accept a signature.
  std::string state_error = {};
};

// Logs in to the KMS, and fetches the version of the key that Kyverno would use. The caller must
// check the key's `state` and `state_error`. Errors hold no secrets. Their code means nothing: only
// the caller's `environment.fetch` can detect an outage.
base::Result<KmsKey> FetchKmsKey(const signature::KmsAddress& address,
                                 const Environment& environment);

// Returns true if the response means that the KMS is down, although its HTTP status usually means a
// refusal.
bool IsKmsOutage(signature::KmsAddress::Service service, const signature::FetchResponse& response);

}  // namespace portcullis::cloud

#endif  // PORTCULLIS_CLOUD_KMS_H_
