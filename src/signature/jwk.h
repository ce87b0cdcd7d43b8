#ifndef PORTCULLIS_SIGNATURE_JWK_H_
#define PORTCULLIS_SIGNATURE_JWK_H_

// Reads an RSA or elliptic curve public key from a JSON Web Key (RFC 7518, section 6).

#include <string>

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::signature {

struct WebKey {
  std::string pem;
  int bits = 0;  // size of the RSA modulus or the curve
};

base::Result<WebKey> ReadWebKey(const doc::Value& jwk);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_JWK_H_
