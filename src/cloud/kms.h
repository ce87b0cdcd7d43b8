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
  // AWS also hands out a key that is disabled, and tells its state only with a second permission.
  enum class State : std::uint8_t { kEnabled, kDisabled, kUnknown };

  std::string pem;
  std::string hash = {};  // such as "sha384"; empty if the signer chooses it, as in Vault
  bool rsa_pss = false;
  State state = State::kEnabled;
  // Why the call for the state has failed. Such a key can rule a signature out, but verifies none.
  std::string state_error = {};
};

// Logs in, and asks for the version of the key that Kyverno would use. The caller must check the
// key's `state` and `state_error`. Errors hold no secrets, and their code means nothing: only
// `fetch` can tell an outage.
base::Result<KmsKey> FetchKmsKey(const signature::KmsAddress& address,
                                 const Environment& environment);

// Whether a response means that the service is down, although its status usually is a refusal.
bool IsKmsOutage(signature::KmsAddress::Service service, const signature::FetchResponse& response);

}  // namespace portcullis::cloud

#endif  // PORTCULLIS_CLOUD_KMS_H_
