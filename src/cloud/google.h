#ifndef PORTCULLIS_CLOUD_GOOGLE_H_
#define PORTCULLIS_CLOUD_GOOGLE_H_

// Gets logins for Google's registries, and public keys from Google Cloud KMS.

#include <string_view>

#include "cloud/exchange.h"

namespace portcullis::cloud {

MaybeLogin GoogleLogin(std::string_view host, Exchange& exchange);
base::Result<KmsKey> GoogleKey(const signature::KmsAddress& address, Exchange& exchange);

}  // namespace portcullis::cloud

#endif  // PORTCULLIS_CLOUD_GOOGLE_H_
