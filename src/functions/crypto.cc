// Digests use OpenSSL's block functions, which need no allocation or provider start-up.
#define OPENSSL_SUPPRESS_DEPRECATED

#include "functions/crypto.h"

#include <openssl/crypto.h>
#include <openssl/hmac.h>
#include <openssl/md5.h>
#include <openssl/sha.h>

#include "base/error.h"

namespace portcullis::functions {
namespace {

template <std::size_t kBytes>
HexDigest<kBytes> Hex(const std::array<unsigned char, kBytes>& digest) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  HexDigest<kBytes> hex;
  for (std::size_t i = 0; i < kBytes; ++i) {
    hex.text[2 * i] = kDigits[digest[i] >> 4];
    hex.text[2 * i + 1] = kDigits[digest[i] & 15];
  }
  return hex;
}

}  // namespace

HexDigest<16> Md5(std::string_view data) {
  std::array<unsigned char, MD5_DIGEST_LENGTH> digest;
  MD5_CTX context;
  MD5_Init(&context);
  MD5_Update(&context, data.data(), data.size());
  MD5_Final(digest.data(), &context);
  return Hex(digest);
}

HexDigest<20> Sha1(std::string_view data) {
  std::array<unsigned char, SHA_DIGEST_LENGTH> digest;
  SHA_CTX context;
  SHA1_Init(&context);
  SHA1_Update(&context, data.data(), data.size());
  SHA1_Final(digest.data(), &context);
  return Hex(digest);
}

HexDigest<32> Sha256(std::string_view data) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest;
  SHA256_CTX context;
  SHA256_Init(&context);
  SHA256_Update(&context, data.data(), data.size());
  SHA256_Final(digest.data(), &context);
  return Hex(digest);
}

namespace {

std::string Hmac(const EVP_MD* hash, std::string_view key, std::string_view data) {
  unsigned char code[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  const std::string secret(key);  // never a null pointer, which means "no key" to OpenSSL
  PC_CHECK(HMAC(hash, secret.data(), static_cast<int>(secret.size()),
                reinterpret_cast<const unsigned char*>(data.data()), data.size(), code,
                &size) != nullptr);
  return {reinterpret_cast<const char*>(code), size};
}

}  // namespace

std::string HmacSha256(std::string_view key, std::string_view data) {
  return Hmac(EVP_sha256(), key, data);
}
std::string HmacSha384(std::string_view key, std::string_view data) {
  return Hmac(EVP_sha384(), key, data);
}
std::string HmacSha512(std::string_view key, std::string_view data) {
  return Hmac(EVP_sha512(), key, data);
}

void IgnoreOpenSslConfig() {
  // Freeing OpenSSL's tables at exit only costs time.
  OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG | OPENSSL_INIT_NO_ATEXIT, nullptr);
}

bool EqualInConstantTime(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace portcullis::functions
