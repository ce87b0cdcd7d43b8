#include "cloud/kms.h"

#include "cloud/amazon.h"
#include "cloud/azure.h"
#include "cloud/google.h"
#include "cloud/vault.h"
#include "signature/verifier.h"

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
  PC_TRY(signature::Verifier::Create({.key = key.pem, .hash = key.hash}));
  return key;
}

}  // namespace portcullis::cloud
