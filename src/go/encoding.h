#ifndef PORTCULLIS_GO_ENCODING_H_
#define PORTCULLIS_GO_ENCODING_H_

// Base64 and gzip with Go's results and error texts.
//
// Decoding of base64 skips line ends, and accepts bits at the end that belong to no byte, as Go's
// encoding/base64 does. gzip is zlib's; the texts are those of Go's compress/gzip. All functions
// are pure and thread-safe.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/error.h"

namespace portcullis::go {

enum class Base64 : std::uint8_t { kStd, kRawStd, kUrl, kRawUrl };

std::string Base64Encode(std::string_view bytes, Base64 kind = Base64::kStd);
// Error: `illegal base64 data at input byte N`.
base::Result<std::string> Base64Decode(std::string_view text, Base64 kind = Base64::kStd);

// One member without name or time: the same text always gives the same bytes.
std::string GzipCompress(std::string_view data);

// The contents of all members. Errors: `EOF` (no data), `unexpected EOF`, `gzip: invalid header`,
// `gzip: invalid checksum`, `flate: corrupt input before offset N`; more than `max_size` bytes:
// `gzip: result is too large`.
base::Result<std::string> GzipDecompress(std::string_view data, std::size_t max_size);

}  // namespace portcullis::go

#endif  // PORTCULLIS_GO_ENCODING_H_
