#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_RECENT_SENDERS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_RECENT_SENDERS_H_

// Finds the namespaces and users that record so many small requests that they could fill the
// journal. For example, a client may repeat the creation of a ConfigMap that exists, and each
// attempt stays in the journal for 40 seconds. Such a namespace or user is a *busy sender*, and its
// entries get only the room of large ones (large_entry_queue.h).
//
// Each replica counts by itself. The class is not thread-safe.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "background/triggers/journal/recorded_request.h"

namespace portcullis::background {

class RecentSenders {
 public:
  // Counts a small entry. Returns true if its namespace or its user has recently recorded more than
  // 64 KiB. `now` is the event loop's time in milliseconds.
  //
  // Kubernetes' controllers act for all namespaces, and must not become busy because of one. So a
  // user is not charged for the entries of a busy namespace, and may record twice as much in
  // namespaces.
  bool CountAndCheckBusy(const JournalEntry& entry, std::uint64_t now);

 private:
  // Halves all counts once for each 40 seconds that have passed, and forgets the small ones.
  void Age(std::uint64_t now);

  // The key is JournalEntry::namespace_digest or JournalEntry::user_digest.
  std::map<std::string, std::size_t> bytes_;
  std::uint64_t aged_at_milliseconds_ = 0;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_RECENT_SENDERS_H_
