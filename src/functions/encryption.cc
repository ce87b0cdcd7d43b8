#include "functions/encryption.h"

#include <openssl/evp.h>
#include <openssl/rand.h>
#include <climits>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "functions/crypto.h"

namespace portcullis::functions {
namespace {

using Octets = std::vector<unsigned char>;

// An encrypted text consists of the nonce, the authentication tag and the ciphertext, in that
// order.
constexpr int kNonceSize = 12;
constexpr int kTagSize = 16;
constexpr int kPreambleSize = kNonceSize + kTagSize;

// Encrypts or decrypts the text of `stored` in place, and writes or checks its tag.
bool RunGcm(std::string_view secret, Octets& stored, bool encrypts) {
  if (stored.size() < std::size_t{kPreambleSize} || stored.size() > std::size_t{INT_MAX})
    return false;
  const std::string derived = HmacSha256("portcullis encryption", secret);
  const Octets key(derived.begin(), derived.end());
  const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> owner(EVP_CIPHER_CTX_new(),
                                                                              EVP_CIPHER_CTX_free);
  EVP_CIPHER_CTX* context = owner.get();
  unsigned char* tag = stored.data() + kNonceSize;
  unsigned char* text = stored.data() + kPreambleSize;
  int written = 0;
  return context != nullptr &&
         EVP_CipherInit_ex(context, EVP_aes_256_gcm(), nullptr, key.data(), stored.data(),
                           encrypts ? 1 : 0) == 1 &&
         EVP_CipherUpdate(context, text, &written, text,
                          static_cast<int>(stored.size()) - kPreambleSize) == 1 &&
         (encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_SET_TAG, kTagSize, tag) == 1) &&
         EVP_CipherFinal_ex(context, text + written, &written) == 1 &&
         (!encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_GET_TAG, kTagSize, tag) == 1);
}

}  // namespace

std::optional<std::string> Encrypt(std::string_view secret, std::string_view text) {
  Octets stored(kPreambleSize);
  stored.insert(stored.end(), text.begin(), text.end());
  if (RAND_bytes(stored.data(), kNonceSize) != 1 || !RunGcm(secret, stored, /*encrypts=*/true))
    return std::nullopt;
  return std::string(stored.begin(), stored.end());
}

std::optional<std::string> Decrypt(std::string_view secret, std::string_view stored) {
  Octets bytes(stored.begin(), stored.end());
  if (!RunGcm(secret, bytes, /*encrypts=*/false)) return std::nullopt;
  return std::string(bytes.begin() + kPreambleSize, bytes.end());
}

}  // namespace portcullis::functions
