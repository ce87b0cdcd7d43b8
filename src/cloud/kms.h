#ifndef PORTCULLIS_CLOUD_KMS_H_
#define PORTCULLIS_CLOUD_KMS_H_

// Fetches a public key from a key management service (docs/kms.md). The caller does all I/O.

#include <string>

#include "base/error.h"
#include "cloud/credentials.h"
#include "signature/kms_address.h"

namespace portcullis::cloud {

struct KmsKey {
  std::string pem;
  std::string hash = {};  // such as "sha384"; empty if the signer chooses it, as in Vault
  bool rsa_pss = false;
};

// Logs in, and asks for the version of the key that Kyverno would use. A key that is disabled is an
// error. Errors hold no secrets, and their code means nothing: only `fetch` can tell an outage.
base::Result<KmsKey> FetchKmsKey(const signature::KmsAddress& address,
                                 const Environment& environment);

}  // namespace portcullis::cloud

#endif  // PORTCULLIS_CLOUD_KMS_H_
