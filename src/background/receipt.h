#ifndef PORTCULLIS_BACKGROUND_RECEIPT_H_
#define PORTCULLIS_BACKGROUND_RECEIPT_H_

// A receipt tells a waiting admission request whether it has been written to the journal, where
// requests are stored for the leader.

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

namespace portcullis::background {

// This enum says what happens to a request that cannot be written to the journal.
enum class Unrecorded : std::uint8_t {
  kRejected,  // failurePolicy: Fail
  kAdmitted,  // failurePolicy: Ignore
  kExcluded,  // admitted too, and it triggers nothing, because its user is excluded
};

// Says why an AdmissionReview is allowed without being recorded (triggers/journal/review_screen.h).
// kUnread means that its object could not be read.
enum class DropReason : std::uint8_t { kExcludedNamespace, kContradictory, kOutdated, kUnread };
inline constexpr std::array<std::string_view, 4> kDropReasonNames = {
    "excluded_namespace", "contradictory", "outdated", "unread"};
using DropCounts = std::array<std::atomic<std::uint64_t>, kDropReasonNames.size()>;

// How long the webhook waits for a request to be recorded, and what it does otherwise.
struct RecordTerms {
  Unrecorded otherwise = Unrecorded::kRejected;
  std::chrono::steady_clock::time_point deadline;
  // The deadline for a request that no rule requires to be recorded.
  std::chrono::steady_clock::time_point optional_deadline;
};

// The state of a request's recording. kStored also covers a request that the replica holds until
// the journal takes it, and a review that is allowed without being recorded.
enum class Recording : std::uint8_t { kPending, kStored, kFailed };
struct Receipt : std::atomic<Recording> {
  Receipt() : std::atomic<Recording>(Recording::kPending) {}

  // True if no rule requires the request, which is then admitted even if recording fails. This is
  // set before the receipt is shared.
  bool is_optional = false;

  // Read the next two only once the state is kFailed.
  //
  // If the request is too large for the journal, this message names the policies and the size.
  std::string too_large;
  // If the object of the request could not be read, this is the reason.
  std::string unread;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_RECEIPT_H_
