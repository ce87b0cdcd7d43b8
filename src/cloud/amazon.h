#ifndef PORTCULLIS_CLOUD_AMAZON_H_
#define PORTCULLIS_CLOUD_AMAZON_H_

// Gets logins for Amazon ECR, and public keys from AWS KMS.

#include <string_view>

#include "cloud/exchange.h"

namespace portcullis::cloud {

MaybeLogin AmazonLogin(std::string_view host, Exchange& exchange);
base::Result<KmsKey> AmazonKey(const signature::KmsAddress& address, Exchange& exchange);

}  // namespace portcullis::cloud

#endif  // PORTCULLIS_CLOUD_AMAZON_H_
