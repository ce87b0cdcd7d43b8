#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_SYNC_STATE_STORE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_SYNC_STATE_STORE_H_

// Writes the entries of GenerateRecords to the journal (the Secrets in which the controllers store
// their state). Use it only on the thread of the event loop.

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "background/triggers/journal/journal.h"
#include "background/triggers/model/generate_records.h"

namespace portcullis::background {

class SyncStateStore {
 public:
  // `env` and `records` must outlive this object.
  SyncStateStore(Environment& env, GenerateRecords& records);

  // Starts writing the entries that have changed.
  void Flush();
  // Calls Flush, and then `done` once the entries about this trigger are stored. It does not
  // wait for room in a full Secret.
  void WhenSaved(const std::string& trigger_uid, std::function<void()> done);
  // Returns true if WhenSaved would wait, apart from changes that Flush has yet to find.
  bool IsSaving(const std::string& trigger_uid) const;
  // Returns true if the journal lacks a change that Flush has found.
  bool HasUnsaved() const { return !unsaved_.empty(); }
  // Call it repeatedly during a shutdown. Returns true once no write is under way.
  bool Drain();

 private:
  void Save(const std::string& key);
  void SaveFailed();
  void OnSaved(const std::string& key, bool is_stored);
  void ResumeWaiting(const std::string& trigger_uid);

  GenerateRecords& records_;
  JournalWriter journal_;
  // How many writes of each unsaved entry are under way, by the UID of the trigger and the key. The
  // number is 0 after a failure.
  std::map<std::string, std::map<std::string, unsigned>> unsaved_;
  // The callbacks of WhenSaved, by the UID of the trigger.
  std::map<std::string, std::vector<std::function<void()>>> waiting_;
  unsigned drain_attempts_ = 0;
  net::Timer resave_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_SYNC_STATE_STORE_H_
