#ifndef PORTCULLIS_FUNCTIONS_CRYPTO_H_
#define PORTCULLIS_FUNCTIONS_CRYPTO_H_

// Digests and authentication codes.
//
//   functions::Sha256("abc").view()        "ba7816bf...", 64 lower-case hexadecimal digits
//   functions::HmacSha256(secret, text)    32 bytes, not digits
//
// All functions are thread-safe.

#include <array>
#include <string>
#include <string_view>

namespace portcullis::functions {

// A digest as text, which needs no memory of its own.
template <std::size_t kBytes>
struct HexDigest {
  std::array<char, kBytes * 2> text;
  std::string_view view() const { return {text.data(), text.size()}; }
};

HexDigest<16> Md5(std::string_view data);
HexDigest<20> Sha1(std::string_view data);
HexDigest<32> Sha256(std::string_view data);

// The code that `key` gives `data` (RFC 2104).
std::string HmacSha256(std::string_view key, std::string_view data);
std::string HmacSha384(std::string_view key, std::string_view data);
std::string HmacSha512(std::string_view key, std::string_view data);

// Keeps the host's openssl.cnf from changing verdicts, or from loading modules into the static
// executable. It affects the whole process, so only main() calls it.
void IgnoreOpenSslConfig();

// Compares codes. It takes equally long wherever they differ, so that nobody can find a code out by
// measuring time.
bool EqualInConstantTime(std::string_view a, std::string_view b);

}  // namespace portcullis::functions

#endif  // PORTCULLIS_FUNCTIONS_CRYPTO_H_
