#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_SYNC_STATE_STORE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_SYNC_STATE_STORE_H_

// Keeps the requests and marks of each TriggerState in the journal, in kOriginShards. Those fields
// are changed only through this class. Thread of the loop only.

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "background/triggers/journal/journal.h"
#include "background/triggers/model/trigger_state.h"

namespace portcullis::background {

// The key of an entry: "c" for a cluster-wide or "n" for a namespaced policy, a digest of the rule
// and the part, ".", and the UID of the trigger.
std::string JournalKeyOf(const Owner& owner, JournalPart part);
// The value of an entry; empty: the state has none.
std::string EncodeJournalPart(const TriggerState& state, JournalPart part);
void DecodeJournalPart(const std::string& text, JournalPart part, TriggerState& state);

class SyncStateStore {
 public:
  // `states` is borrowed. `stored` has the entries of kOriginShards.
  SyncStateStore(Environment& env, TriggerStates& states,
                 std::map<std::string, std::string> stored);

  // Fills the records of a rule with its stored entries. A key has only a digest of the rule's ID.
  void Load(const std::string& rule);

  // Stores the request for which the rule has generated its objects. `done` runs once it is stored,
  // or once its Secret turns out to be full, because waiting for room would block new requests too.
  void SetRequest(const Owner& owner, const std::string& request, std::function<void()> done);
  // Stores the request of another rule, whose objects `owner` may take over. Returns false until
  // the journal has it. The takeover must wait, because it removes the labels that lead to that
  // rule.
  bool Offer(const Owner& owner, const std::string& request);
  // The owner has downstreams, so an offered request is its own now.
  void AcceptOffer(const Owner& owner);
  void WithdrawOffer(const Owner& owner);
  void SetMarks(const Owner& owner, SyncMarks marks);
  // Adds the object to SyncMarks::applied, unless its update is held.
  void MarkApplied(const Owner& owner, const std::string& uid);
  // Ends the hold of an update under every rule and trigger that has had the object.
  void EndHold(const std::string& uid);
  // If `from` holds the update of the object with this UID, `to` does so too from now on.
  void CopyHold(const Owner& from, const Owner& to, const std::string& uid);

  // The held updates of all rules and triggers, by the object's UID. The result is cached.
  std::shared_ptr<const std::map<std::string, UpdateHold>> HeldUpdates();
  // The UIDs in SyncMarks::applied of all rules and triggers. The result is cached.
  std::shared_ptr<const std::set<std::string>> AppliedObjects();

  bool HasUnsavedMarks(const std::string& rule) const;
  // Whether a write of one of the owner's marks is under way.
  bool IsSavingMarks(const Owner& owner) const;
  // For a leader that stops: repeats failed writes at once, a few times. True: none is under way.
  bool Drain();

  // Called about once a minute. Forgets the entries for which `is_needed` is false, and those of
  // rules that were never loaded.
  void Tidy(const std::function<bool(const Owner&)>& is_needed);

 private:
  using Entry = std::pair<Owner, JournalPart>;
  // An entry on its way to the journal.
  struct Pending {
    unsigned writes = 0;  // under way; the last has the current value
    std::vector<std::function<void()>> waiting;
  };

  void Save(const Entry& entry);
  void SaveFailed();
  void OnSaved(const Entry& entry, bool is_stored);

  TriggerStates& states_;
  JournalWriter journal_;
  std::map<std::string, std::string> unloaded_;  // by key
  std::map<Entry, Pending> pending_;
  std::set<Entry> failed_;
  std::shared_ptr<const std::map<std::string, UpdateHold>> held_updates_;  // null: out of date
  // Null while it is out of date.
  std::shared_ptr<const std::set<std::string>> applied_;
  // What the last Tidy found unneeded. It must be so twice in a row, since the watch may lag.
  std::set<Owner> unneeded_;
  unsigned drain_attempts_ = 0;
  bool has_tidied_ = false;
  net::Timer resave_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_SYNC_STATE_STORE_H_
