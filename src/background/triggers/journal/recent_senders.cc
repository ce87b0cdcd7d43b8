#include "background/triggers/journal/recent_senders.h"

#include <algorithm>

#include "go/base64_size.h"

namespace portcullis::background {
namespace {

constexpr std::size_t kBusySenderBytes = std::size_t{64} << 10;
constexpr std::size_t kForgottenSenderBytes = std::size_t{1} << 10;
// A rejected request stays in the journal for this long.
constexpr std::uint64_t kSenderHalfLifeMilliseconds = 40'000;
// The counts are halved early if there are more than this many, which bounds their memory.
constexpr std::size_t kMostSenders = 20'000;

}  // namespace

bool RecentSenders::CountAndCheckBusy(const JournalEntry& entry, std::uint64_t now) {
  Age(now);
  const std::size_t bytes = go::Base64DecodedSize(entry.packed.size());
  if (entry.namespace_digest.empty())
    return (bytes_[entry.user_digest] += bytes) > kBusySenderBytes;
  return (bytes_[entry.namespace_digest] += bytes) > kBusySenderBytes ||
         (bytes_[entry.user_digest] += bytes) > 2 * kBusySenderBytes;
}

void RecentSenders::Age(std::uint64_t now) {
  while (!bytes_.empty() && (now - aged_at_milliseconds_ >= kSenderHalfLifeMilliseconds ||
                             bytes_.size() > kMostSenders)) {
    for (auto& [sender, bytes] : bytes_) bytes /= 2;
    std::erase_if(bytes_, [](const auto& item) { return item.second < kForgottenSenderBytes; });
    aged_at_milliseconds_ = std::min(aged_at_milliseconds_ + kSenderHalfLifeMilliseconds, now);
  }
  if (bytes_.empty()) aged_at_milliseconds_ = now;
}

}  // namespace portcullis::background
