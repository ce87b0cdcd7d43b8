#ifndef PORTCULLIS_FUNCTIONS_ENCRYPTION_H_
#define PORTCULLIS_FUNCTIONS_ENCRYPTION_H_

// Encrypts and authenticates stored texts with AES-256-GCM. Thread-safe.

#include <optional>
#include <string>
#include <string_view>

namespace portcullis::functions {

// Encrypts `text` with a key derived from `secret`, which may be any text. Returns nullopt if
// OpenSSL fails.
std::optional<std::string> Encrypt(std::string_view secret, std::string_view text);
// Returns the original text, or nullopt if `stored` was tampered with or was encrypted with another
// secret.
std::optional<std::string> Decrypt(std::string_view secret, std::string_view stored);

}  // namespace portcullis::functions

#endif  // PORTCULLIS_FUNCTIONS_ENCRYPTION_H_
