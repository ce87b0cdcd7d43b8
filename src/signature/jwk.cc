// Converts an RSA or elliptic curve public key from a JSON Web Key, as Azure Key Vault returns it,
// to PEM.

#include "signature/jwk.h"

#include <openssl/core_names.h>
#include <openssl/param_build.h>
#include <openssl/x509.h>

#include "signature/decode.h"
#include "signature/keys.h"

namespace portcullis::signature {

base::Result<WebKey> ReadWebKey(const doc::Value& jwk) {
  const ErrorQueueGuard guard;
  const auto bytes = [&](std::string_view field) { return FromBase64(TextAt(jwk, field)); };
  const auto number = [&](std::string_view field) {
    const std::string digits = bytes(field);
    return Owned<BIGNUM>(BN_bin2bn(Octets(digits), static_cast<int>(digits.size()), nullptr),
                         BN_free);
  };
  // These values must outlive `builder`, which keeps pointers to them.
  const Owned<BIGNUM> modulus = number("n");
  const Owned<BIGNUM> exponent = number("e");
  const std::string curve(TextAt(jwk, "crv"));
  // The leading byte 4 marks an uncompressed curve point.
  const std::string point = "\x04" + bytes("x") + bytes("y");

  // Only the prefix is compared, because Azure also uses the key type RSA-HSM.
  const bool is_rsa = TextAt(jwk, "kty").starts_with("RSA");
  const Owned<OSSL_PARAM_BLD> builder(OSSL_PARAM_BLD_new(), OSSL_PARAM_BLD_free);
  PC_CHECK(builder && modulus && exponent);
  if (is_rsa) {
    OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get());
    OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get());
  } else {
    OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME, curve.c_str(), 0);
    OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(),
                                     point.size());
  }
  const Owned<OSSL_PARAM> parameters(OSSL_PARAM_BLD_to_param(builder.get()), OSSL_PARAM_free);
  const Owned<EVP_PKEY_CTX> context(
      EVP_PKEY_CTX_new_from_name(nullptr, is_rsa ? "RSA" : "EC", nullptr), EVP_PKEY_CTX_free);
  EVP_PKEY* made = nullptr;
  if (!parameters || !context || EVP_PKEY_fromdata_init(context.get()) != 1 ||
      EVP_PKEY_fromdata(context.get(), &made, EVP_PKEY_PUBLIC_KEY, parameters.get()) != 1) {
    return Invalid("the key is not a valid RSA, P-256, P-384 or P-521 key");
  }
  const Owned<EVP_PKEY> key(made, EVP_PKEY_free);
  return WebKey{WritePem({"PUBLIC KEY", ToDer(key.get(), i2d_PUBKEY)}),
                EVP_PKEY_get_bits(key.get())};
}

}  // namespace portcullis::signature
