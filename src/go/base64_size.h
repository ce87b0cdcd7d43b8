#ifndef PORTCULLIS_GO_BASE64_SIZE_H_
#define PORTCULLIS_GO_BASE64_SIZE_H_

// Tells the size of Base64 data without decoding it. The function is pure.

#include <cstddef>

namespace portcullis::go {

// Returns how many bytes the whole groups of four characters in a Base64 text stand for. Padding
// counts as data, so the result can be up to two bytes too large.
constexpr std::size_t Base64DecodedSize(std::size_t characters) { return characters / 4 * 3; }

}  // namespace portcullis::go

#endif  // PORTCULLIS_GO_BASE64_SIZE_H_
