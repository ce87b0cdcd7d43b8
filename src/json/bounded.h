#ifndef PORTCULLIS_JSON_BOUNDED_H_
#define PORTCULLIS_JSON_BOUNDED_H_

// Finds out whether JSON from a client can be read within the memory of its request. Thread-safe.

#include <cstddef>
#include <string_view>

namespace portcullis::json {

// False if Parse would take more than `memory` bytes for the values of `text`. Only a long
// text is read to find that out, and the reading stops at `memory`.
bool FitsInto(std::string_view text, std::size_t memory);

}  // namespace portcullis::json

#endif  // PORTCULLIS_JSON_BOUNDED_H_
