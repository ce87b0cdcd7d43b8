#ifndef PORTCULLIS_SIGNATURE_DECODE_H_
#define PORTCULLIS_SIGNATURE_DECODE_H_

// Helpers for reading JSON documents such as bundles and TUF metadata. A field that is missing or
// has the wrong type reads as empty.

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

// Parses a JSON object. The result points into `text` and `arena`. `what` names the document in
// errors.
base::Result<doc::Value> ParseObject(std::string_view text, std::string_view what,
                                     base::Arena& arena);

// These functions return the field at `path`, which is a list of field names joined by dots. An
// empty path means `value` itself.
doc::Value At(const doc::Value& value, std::string_view path);
std::string_view TextAt(const doc::Value& value, std::string_view path);
// Returns the decoded bytes of a base64 field. Fails if the field is empty or malformed.
base::Result<std::string> BytesAt(const doc::Value& value, std::string_view path);
// Returns a non-negative integer field. Protobuf's JSON writes such a number as a string and omits
// a zero, so both are accepted.
base::Result<std::int64_t> CountAt(const doc::Value& value, std::string_view path);
// Returns an RFC 3339 time field, in seconds since 1970.
base::Result<std::int64_t> TimeAt(const doc::Value& value, std::string_view path);

// FromBase64 and FromHex return an empty string for malformed text. Base64 may use the standard or
// the URL alphabet, and may omit padding.
std::string FromBase64(std::string_view text);
std::string FromHex(std::string_view text);

std::string ToHex(std::string_view bytes);
std::string TimeText(std::int64_t seconds);
// Makes untrusted text safe for a message: shortens it and replaces control characters.
std::string Printable(std::string_view text);
void AppendBigEndian(std::string& out, std::uint64_t number, int bytes);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_DECODE_H_
