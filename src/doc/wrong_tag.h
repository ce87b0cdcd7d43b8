#ifndef PORTCULLIS_DOC_WRONG_TAG_H_
#define PORTCULLIS_DOC_WRONG_TAG_H_

// Tells whether this thread has read a Value as a type that it does not have. In a release build
// such a read gives an empty value, and no verdict may rest on that.

#include <cstddef>
#include <cstdint>

namespace portcullis::doc {

// The size of the zero bytes that such a read gives for a type or a host object.
inline constexpr std::size_t kEmptyPayloadBytes = 512;

// How many such reads this thread has made. Compare the counts before and after a piece of work.
std::uint64_t WrongTagReads() noexcept;

}  // namespace portcullis::doc

#endif  // PORTCULLIS_DOC_WRONG_TAG_H_
