#ifndef PORTCULLIS_CLOUD_AZURE_H_
#define PORTCULLIS_CLOUD_AZURE_H_

// Gets logins for Azure Container Registry, and public keys from Azure Key Vault.

#include <string_view>

#include "cloud/exchange.h"

namespace portcullis::cloud {

MaybeLogin AzureLogin(std::string_view host, Exchange& exchange);
base::Result<KmsKey> AzureKey(const signature::KmsAddress& address, Exchange& exchange);

}  // namespace portcullis::cloud

#endif  // PORTCULLIS_CLOUD_AZURE_H_
