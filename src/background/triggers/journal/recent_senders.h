#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_RECENT_SENDERS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_RECENT_SENDERS_H_

// Finds the users and namespaces that record so many small requests that they could fill the
// journal. For example, a client may repeat the creation of a ConfigMap that exists, and each
// attempt stays in the journal for 40 seconds. Such a user or namespace is a *busy sender*, and its
// entries get only the room of large ones (large_entry_queue.h).
//
// An entry counts until it has left the journal, and for at most a minute. So requests that the
// API server accepts one after another never make their sender busy. A *share* is 128 KiB:
//
// - A user has one share in each namespace, and one for cluster-scoped objects.
// - A namespace has half a share, apart from its heaviest user's entries. So one user's flood
//   leaves room for the neighbours, while a tenant gains little from many service accounts.
// - A user has one share for all namespaces together, to which each adds at most half a share.
//   Kubernetes' controllers act for all namespaces, and must not become busy because of one.
//
// Each replica counts by itself. The class is not thread-safe.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "background/triggers/journal/recorded_request.h"

namespace portcullis::background {

class RecentSenders {
 public:
  // Counts a small entry, and returns true if its user or its namespace is busy. `now` is the event
  // loop's time in milliseconds.
  bool CountAndCheckBusy(const JournalEntry& entry, std::uint64_t now);
  // Takes a shard's Secret as a write has left it. The entries that have left it stop counting.
  void OnWritten(std::size_t shard, const doc::Value& secret);

 private:
  // The size of one entry, and the keys of `bytes_` that include it.
  struct Charge {
    std::size_t bytes = 0;
    std::vector<std::string> accounts;
  };

  // Returns the bytes of all users in the namespace, apart from the user who has the most.
  std::size_t BytesBesideHeaviestUser(const std::string& namespace_digest) const;
  void Forget(const std::string& key);

  // The key is a user's digest, or for one namespace "NAMESPACE_DIGEST/USER_DIGEST".
  std::map<std::string, std::size_t> bytes_;
  std::map<std::string, Charge, std::less<>> charges_;  // by JournalEntry::key
  // When each entry was counted, with its key. The oldest is first.
  std::deque<std::pair<std::uint64_t, std::string>> counted_;
  // The keys of `charges_` that the last write has shown in each shard.
  std::map<std::size_t, std::set<std::string>> stored_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_RECENT_SENDERS_H_
