#ifndef PORTCULLIS_SIGNATURE_KEYS_H_
#define PORTCULLIS_SIGNATURE_KEYS_H_

// Reads public keys, computes digests and checks signatures with OpenSSL.

#include <openssl/asn1.h>
#include <openssl/err.h>
#include <openssl/evp.h>

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"

namespace portcullis::signature {

template <typename T>
using Owned = std::unique_ptr<T, void (*)(T*)>;

// Clears the thread's OpenSSL error queue at the end of a scope. Every entry point of this library
// creates one, because leftover errors would fail the thread's TLS connections.
struct ErrorQueueGuard {
  ~ErrorQueueGuard() { ERR_clear_error(); }
};

inline const unsigned char* Octets(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}
inline std::string_view View(const unsigned char* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}
inline std::string_view View(const ASN1_STRING* string) {
  return View(ASN1_STRING_get0_data(string), static_cast<std::size_t>(ASN1_STRING_length(string)));
}

// Decodes DER with an OpenSSL `d2i` function. Returns null unless `der` holds exactly one object.
template <typename T>
Owned<T> FromDer(std::string_view der, T* (*decode)(T**, const unsigned char**, long),
                 void (*release)(T*)) {
  const unsigned char* at = Octets(der);
  Owned<T> object(der.empty() ? nullptr : decode(nullptr, &at, static_cast<long>(der.size())),
                  release);
  if (at != Octets(der) + der.size()) object.reset();
  return object;
}

template <typename T, typename Encode>
std::string ToDer(T* object, Encode encode) {
  unsigned char* bytes = nullptr;
  const int size = encode(object, &bytes);
  std::string der(size > 0 ? View(bytes, static_cast<std::size_t>(size)) : "");
  OPENSSL_free(bytes);
  return der;
}

struct PemBlock {
  std::string type;
  std::string der;
};
// Returns the PEM blocks in `text`, and fails if there are none. Lines may be indented.
base::Result<std::vector<PemBlock>> ReadPem(std::string_view text);
std::string WritePem(const PemBlock& block);

// Returns the hash with a name such as "sha256" or "SHA2_256". Returns null for anything but SHA-2.
const EVP_MD* HashNamed(std::string_view name);
std::string Digest(std::string_view data, const EVP_MD* hash = EVP_sha256());

using Key = std::shared_ptr<EVP_PKEY>;

// Accepts ECDSA, RSA and Ed25519 keys that are at least as strong as RSA with 1024 bits.
base::Result<void> CheckKeyStrength(const EVP_PKEY* key);

// Parses an ECDSA, RSA or Ed25519 key in SubjectPublicKeyInfo format, or an RSA key in PKCS #1
// format.
base::Result<Key> KeyFromDer(std::string_view der);
base::Result<std::vector<Key>> KeysFromPem(std::string_view pem);

// Returns the hash that Sigstore uses with a key. For ECDSA it depends on the curve, and otherwise
// it is SHA-256.
const EVP_MD* DefaultHash(const EVP_PKEY* key);

enum class RsaPadding : std::uint8_t { kPkcs1, kPss };

// These two functions return true if `signature` is a valid signature by `key`. ECDSA signatures
// must be DER. With an Ed25519 key, `hash` is ignored and SignsDigest always returns false.
bool SignsMessage(EVP_PKEY* key, const EVP_MD* hash, std::string_view message,
                  std::string_view signature, RsaPadding padding = RsaPadding::kPkcs1);
bool SignsDigest(EVP_PKEY* key, const EVP_MD* hash, std::string_view digest,
                 std::string_view signature, RsaPadding padding = RsaPadding::kPkcs1);

// Converts an ECDSA signature from the fixed-width format of JWS and COSE to DER. Returns an empty
// string if its length is wrong.
std::string EcdsaToDer(const EVP_PKEY* key, std::string_view signature);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_KEYS_H_
