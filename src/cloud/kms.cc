// Fetches the public key for verifying signatures from the key management service (KMS) that an
// address names: AWS KMS, Google Cloud KMS, Azure Key Vault or HashiCorp Vault.

#include "cloud/kms.h"

#include "cloud/amazon.h"
#include "cloud/azure.h"
#include "cloud/google.h"
#include "cloud/vault.h"

namespace portcullis::cloud {
namespace {

base::Result<KmsKey> AskKms(const signature::KmsAddress& address, Exchange& exchange) {
  switch (address.service) {
    using enum signature::KmsAddress::Service;
    case kAmazon:
      return AmazonKey(address, exchange);
    case kGoogle:
      return GoogleKey(address, exchange);
    case kAzure:
      return AzureKey(address, exchange);
    case kVault:
      return VaultKey(address, exchange);
  }
  PC_UNREACHABLE();
}

}  // namespace

base::Result<KmsKey> FetchKmsKey(const signature::KmsAddress& address,
                                 const Environment& environment) {
  Exchange exchange(environment);
  PC_ASSIGN(KmsKey key, AskKms(address, exchange));
  PC_TRY(CheckKeyIsSupported(key));
  return key;
}

bool IsKmsOutage(signature::KmsAddress::Service service, const signature::FetchResponse& response) {
  using enum signature::KmsAddress::Service;
  // A Vault standby node answers 307 while there is no leader, and 412 while it lags behind the
  // leader.
  if (service == kVault) return response.status == 307 || response.status == 412;
  // IDPCommunicationError means that AWS STS cannot reach the issuer of the service account token.
  return service == kAmazon && response.status == 400 &&
         ErrorCodeOfBody(response.body) == "IDPCommunicationError";
}

}  // namespace portcullis::cloud
