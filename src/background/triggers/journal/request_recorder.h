#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_REQUEST_RECORDER_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_REQUEST_RECORDER_H_

// Passes admission requests from the webhook of any replica to the leader, by writing them to the
// journal (the Secrets in which the controllers store their state). A rule needs such a request if
// it reads what no watch shows, such as the user who has created a Namespace. Use it only on the
// thread of the event loop.

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "background/triggers/journal/journal.h"
#include "background/triggers/journal/large_entry_queue.h"
#include "background/triggers/journal/recent_senders.h"
#include "background/triggers/journal/recorded_request.h"

namespace portcullis::background {

class RequestRecorder {
 public:
  explicit RequestRecorder(Environment& env);
  ~RequestRecorder();
  RequestRecorder(const RequestRecorder&) = delete;
  RequestRecorder& operator=(const RequestRecorder&) = delete;

  // Writes the entry, and calls `done` once, now or later, with whether the entry was kept. Set
  // `may_hold` if the request is admitted even when the write fails. The entry then waits in memory
  // while the journal is full or unavailable, which counts as kept.
  void Record(JournalEntry entry, bool may_hold, const std::function<void(bool is_kept)>& done);
  // Records a request that is useful to a rule but not required. The entry is dropped if its Secret
  // would become more than half full, so that room remains for the required ones.
  void RecordOptional(JournalEntry entry, const std::function<void(bool is_kept)>& done);
  // Returns how many entries wait in memory.
  std::size_t held() const;
  // Returns true if no entry waits in memory or is being written.
  bool IsIdle() const { return held() == 0 && large_.IsIdle() && !journal_.IsWriting(); }
  // Drops the entries that wait in memory, and logs and counts them as lost. Call it at shutdown.
  void Abandon();
  // Logs and counts a request that is admitted but starts no rule, which raises an alert.
  // Nothing happens if `request` is empty, as it is for an excluded user.
  void Lose(const RequestSummary& request, const std::string& why);

 private:
  // The entries that wait in memory for one Secret.
  struct Backlog {
    // The entries about one object are in the order of their keys.
    std::deque<JournalEntry> entries;
    std::size_t bytes = 0;
    // How many entries are being written.
    std::size_t writing = 0;

    // Returns true if a new entry must join these entries instead of being written first.
    bool Precedes(const JournalEntry& entry) const;
  };

  // How many bytes of one Secret are in use.
  struct Usage {
    std::optional<std::size_t> measured = {};
    // The bytes of the optional entries that were written after the read for `measured` began.
    std::size_t added = 0;
    // The bytes of the optional entries that are still being written. A read of the Secret may
    // miss them.
    std::size_t unwritten = 0;
    kube::ApiClient::CallId call = 0;
  };

  // Reads the size of each Secret whose Usage is unknown or may be out of date.
  void MeasureWhatIsDue();
  // Makes one attempt to store the entry. `done` runs later, never during this call.
  void Write(const JournalEntry& entry, bool may_hold, JournalWriter::Done done);
  // Keeps the entry in memory for a retry. Drops it and returns false if too many entries wait.
  bool Hold(JournalEntry entry);
  void Retry(Backlog& backlog);
  void OnRetried(Backlog& backlog, const std::string& key, bool is_stored);

  Environment& env_;
  // The key of both maps is the number of the Secret.
  std::map<std::size_t, Backlog> backlogs_;
  std::map<std::size_t, Usage> usage_;
  RecentSenders senders_;
  JournalWriter journal_;
  LargeEntryQueue large_;
  net::Timer retry_;
  net::Timer measure_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_REQUEST_RECORDER_H_
