#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_REQUEST_RECORDER_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_REQUEST_RECORDER_H_

// Writes recorded requests to the journal, on every replica. The entry of a request that is
// admitted anyway is held in memory while the journal is full or unavailable. Thread of the loop
// only.

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "background/triggers/journal/journal.h"
#include "background/triggers/journal/recorded_request.h"

namespace portcullis::background {

class RequestRecorder {
 public:
  explicit RequestRecorder(Environment& env);
  ~RequestRecorder();
  RequestRecorder(const RequestRecorder&) = delete;
  RequestRecorder& operator=(const RequestRecorder&) = delete;

  // Calls `done` once, now or later, with whether the entry is safe. With `may_hold`, an entry that
  // the journal refuses is held in memory and retried, which counts as safe.
  void Record(JournalEntry entry, bool may_hold, const std::function<void(bool is_kept)>& done);
  // For a request that no rule depends on. Such entries get only half of a Secret: while no leader
  // removes them, they must not cause the rejection of a request that has to be recorded.
  void RecordOptional(JournalEntry entry, const std::function<void(bool is_kept)>& done);
  std::size_t held() const;
  // Logs and counts the held entries as lost.
  void Abandon();

 private:
  struct Backlog {
    std::deque<JournalEntry> entries;  // oldest first
    std::size_t bytes = 0;
    // How many entries at the front are being written.
    std::size_t writing = 0;
  };

  // How many bytes of one Secret are in use.
  struct Usage {
    std::optional<std::size_t> measured = {};
    // The bytes of the optional entries that were recorded after that measurement.
    std::size_t added = 0;
    kube::ApiClient::CallId call = 0;
  };

  void MeasureWhatIsDue();
  bool Hold(JournalEntry entry);
  void Lose(const JournalEntry& entry, const std::string& why);
  void Retry(Backlog& backlog);
  void OnRetried(Backlog& backlog, const std::string& key, bool is_stored);

  Environment& env_;
  std::map<std::size_t, Backlog> backlogs_;  // by shard
  std::map<std::size_t, Usage> usage_;       // by shard
  JournalWriter journal_;
  net::Timer retry_;
  net::Timer measure_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_REQUEST_RECORDER_H_
