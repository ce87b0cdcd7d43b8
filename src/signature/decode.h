#ifndef PORTCULLIS_SIGNATURE_DECODE_H_
#define PORTCULLIS_SIGNATURE_DECODE_H_

// Reads the JSON documents of this directory. A missing or mistyped field reads as empty.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::signature {

inline base::Error Invalid(std::string message) {
  return {base::ErrorCode::kInvalid, std::move(message)};
}
inline base::Error Unavailable(std::string message) {
  return {base::ErrorCode::kIo, std::move(message)};
}
inline base::Error Mismatch(std::string message) {
  return {base::ErrorCode::kForbidden, std::move(message)};
}

// Puts `context` before the message of an error.
template <typename T>
base::Result<T> Within(std::string_view context, base::Result<T> result) {
  if (result.ok()) return result;
  return base::Error(result.error().code, std::string(context) + ": " + result.error().message);
}

// The result refers to `text` and `arena`. `what` names the document in errors.
base::Result<doc::Value> ParseObject(std::string_view text, std::string_view what,
                                     base::Arena& arena);

// A `path` is field names joined by dots. The empty path is the value itself.
doc::Value At(const doc::Value& value, std::string_view path);
std::string_view TextAt(const doc::Value& value, std::string_view path);
// Base64 that must not be empty.
base::Result<std::string> BytesAt(const doc::Value& value, std::string_view path);
// A non-negative integer, which Protobuf writes as a string and omits if it is zero.
base::Result<std::int64_t> CountAt(const doc::Value& value, std::string_view path);
// An RFC 3339 time, in seconds since 1970.
base::Result<std::int64_t> TimeAt(const doc::Value& value, std::string_view path);

// Both return an empty string for malformed text. Base64 may use either alphabet and omit padding.
std::string FromBase64(std::string_view text);
std::string FromHex(std::string_view text);

std::string ToHex(std::string_view bytes);
std::string TimeText(std::int64_t seconds);
// Untrusted text for a message: shortened, and without control characters.
std::string Printable(std::string_view text);
void AppendBigEndian(std::string& out, std::uint64_t number, int bytes);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_DECODE_H_
