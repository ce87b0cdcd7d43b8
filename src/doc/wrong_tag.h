#ifndef PORTCULLIS_DOC_WRONG_TAG_H_
#define PORTCULLIS_DOC_WRONG_TAG_H_

// Tells whether this thread has read a Value as a type that it does not have. In a release build
// such a read gives an empty value, and no policy verdict may depend on that value.

#include <cstddef>
#include <cstdint>

namespace portcullis::doc {

// The size of the zero-filled block that is returned when a Value is wrongly read as a type or as a
// host object.
inline constexpr std::size_t kEmptyPayloadBytes = 512;

// Returns how often this thread has read a Value as the wrong type. Compare the counts before and
// after a piece of work.
std::uint64_t WrongTagReads() noexcept;

}  // namespace portcullis::doc

#endif  // PORTCULLIS_DOC_WRONG_TAG_H_
