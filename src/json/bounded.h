#ifndef PORTCULLIS_JSON_BOUNDED_H_
#define PORTCULLIS_JSON_BOUNDED_H_

// Finds out whether JSON from a client can be read within the memory of its request. Thread-safe.

#include <cstddef>
#include <string_view>

namespace portcullis::json {

// Returns false if Parse would need more than `memory` bytes for the values in `text`. Only a long
// text is parsed to find that out, and parsing stops when it reaches `memory`.
bool FitsInto(std::string_view text, std::size_t memory);

}  // namespace portcullis::json

#endif  // PORTCULLIS_JSON_BOUNDED_H_
