#ifndef PORTCULLIS_BACKGROUND_RECEIPT_H_
#define PORTCULLIS_BACKGROUND_RECEIPT_H_

// Tells a waiting admission request whether it has reached the journal.

#include <atomic>
#include <cstdint>

namespace portcullis::background {

enum class Recording : std::uint8_t { kPending, kStored, kFailed };
using Receipt = std::atomic<Recording>;

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_RECEIPT_H_
