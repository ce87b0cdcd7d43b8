#ifndef PORTCULLIS_FUNCTIONS_ENCRYPTION_H_
#define PORTCULLIS_FUNCTIONS_ENCRYPTION_H_

// Authenticated encryption of stored texts, with AES-256-GCM. Thread-safe.

#include <optional>
#include <string>
#include <string_view>

namespace portcullis::functions {

// The key is derived from `secret`, which may be any text. Nothing if OpenSSL fails.
std::optional<std::string> Encrypt(std::string_view secret, std::string_view text);
// Nothing if `stored` was changed, or encrypted with another secret.
std::optional<std::string> Decrypt(std::string_view secret, std::string_view stored);

}  // namespace portcullis::functions

#endif  // PORTCULLIS_FUNCTIONS_ENCRYPTION_H_
