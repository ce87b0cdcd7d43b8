#ifndef PORTCULLIS_BACKGROUND_RECEIPT_H_
#define PORTCULLIS_BACKGROUND_RECEIPT_H_

// Tells a waiting admission request whether it has reached the journal.

#include <atomic>
#include <cstdint>
#include <string>

namespace portcullis::background {

// What becomes of a request that cannot be written to the journal.
enum class Unrecorded : std::uint8_t {
  kRejected,  // failurePolicy: Fail
  kAdmitted,  // failurePolicy: Ignore
  kExcluded,  // admitted too, and it triggers nothing, because its user is excluded
};

// kStored includes an entry that the replica holds until the journal takes it.
enum class Recording : std::uint8_t { kPending, kStored, kFailed };
struct Receipt : std::atomic<Recording> {
  Receipt() : std::atomic<Recording>(Recording::kPending) {}

  // If no journal could take the request: a message that names the policies and the size. It is set
  // before the receipt is shared.
  std::string too_large;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_RECEIPT_H_
