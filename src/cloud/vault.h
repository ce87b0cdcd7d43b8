#ifndef PORTCULLIS_CLOUD_VAULT_H_
#define PORTCULLIS_CLOUD_VAULT_H_

// Fetches public keys from the transit engine of HashiCorp Vault.

#include "cloud/exchange.h"

namespace portcullis::cloud {

base::Result<KmsKey> VaultKey(const signature::KmsAddress& address, Exchange& exchange);

}  // namespace portcullis::cloud

#endif  // PORTCULLIS_CLOUD_VAULT_H_
