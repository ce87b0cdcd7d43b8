#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_SYNC_STATE_STORE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_SYNC_STATE_STORE_H_

// Saves what a synchronized generate rule must remember about each trigger in the journal (the
// Secrets in which the controllers store their state), so that the next leader knows it too. Two
// parts of a TriggerState are saved, and must be changed only through SyncStateStore:
// - The admission request, if the rule needs it to generate the same objects again. For example, it
//   names the user who has created a Namespace.
// - The *marks*, which are facts such as "this clone must be created again" or "the update of this
//   Secret is *held*", that is, it waits for the user's approval.
//
// An Owner is a rule's ID and a trigger's UID. Use the store only on the thread of the event loop.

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

// Returns the key under which one part of the owner's state is stored. It consists of "c" for a
// cluster-wide or "n" for a namespaced policy, a digest of the rule and the part, a dot, and the
// UID of the trigger.
std::string JournalKeyOf(const Owner& owner, JournalPart part);
// Returns one part of `state` as JSON, or an empty string if that part has nothing to store.
std::string EncodeJournalPart(const TriggerState& state, JournalPart part);
void DecodeJournalPart(const std::string& text, JournalPart part, TriggerState& state);

class SyncStateStore {
 public:
  // `states` must outlive the store. `stored` has the entries that were read from the journal.
  SyncStateStore(Environment& env, TriggerStates& states,
                 std::map<std::string, std::string> stored);

  // Decodes the stored entries of the rule with this ID into `states`. The constructor cannot do
  // that, because the keys have only a digest of the ID.
  void Load(const std::string& rule);

  // Stores the request for which the rule has generated its objects. `done` runs once it is stored,
  // or once its Secret turns out to be full, because waiting for room would block new requests too.
  void SetRequest(const Owner& owner, const std::string& request, std::function<void()> done);
  // Call it before `owner` takes over another rule's objects, as when a policy is renamed. It
  // stores a provisional copy of that rule's request, which could not be found after the objects
  // are relabelled. Returns true once the takeover may go ahead: the copy is stored, or the journal
  // is full.
  bool Offer(const Owner& owner, const std::string& request);
  // Makes the copy from Offer the owner's own request, unless it has one. Call it once the owner
  // has generated objects.
  void AcceptOffer(const Owner& owner);
  // Deletes the copy that Offer has stored.
  void WithdrawOffer(const Owner& owner);
  void SetMarks(const Owner& owner, SyncMarks marks);
  // Notes that a user has applied a manifest over the object with this UID, so that no rule updates
  // or deletes it. It does nothing if the object's update is held.
  void MarkApplied(const Owner& owner, const std::string& uid);
  // Notes that Kyverno would have lost track of the object with this UID.
  void MarkUnknownToKyverno(const Owner& owner, const std::string& uid);
  // Removes the hold of the object with this UID from the marks of all owners.
  void EndHold(const std::string& uid);
  // If `from` holds the update of the object with this UID, `to` does so too from now on.
  void CopyHold(const Owner& from, const Owner& to, const std::string& uid);

  // Returns the held updates of all owners, by the object's UID. The result is cached.
  std::shared_ptr<const std::map<std::string, UpdateHold>> HeldUpdates();
  // Returns the UIDs of all objects that are marked as applied by a user. The result is cached.
  std::shared_ptr<const std::set<std::string>> AppliedObjects();

  bool HasUnsavedMarks(const std::string& rule) const;
  // Returns true while a write of one of the owner's marks is under way.
  bool IsSavingMarks(const Owner& owner) const;
  // Returns true while a write of any of the owner's entries is under way.
  bool IsSaving(const Owner& owner) const;
  // Call it repeatedly while the leader shuts down. It retries failed writes at once, up to three
  // times, and returns true when no write is under way.
  bool Drain();

  // Cleans up the journal. Call it about once a minute. It deletes an owner's entries once
  // `is_needed` has been false for that owner in two calls in a row. Each call but the first also
  // deletes the entries of unknown rules, which are those that were never passed to Load.
  void Tidy(const std::function<bool(const Owner&)>& is_needed);

 private:
  using Entry = std::pair<Owner, JournalPart>;
  // An entry on its way to the journal.
  struct Pending {
    // How many writes are under way. The latest has the current value.
    unsigned writes = 0;
    std::vector<std::function<void()>> waiting;
  };

  bool IsSavingPart(const Owner& owner, JournalPart part) const;
  void Save(const Entry& entry);
  void SaveFailed();
  void OnSaved(const Entry& entry, bool is_stored);

  TriggerStates& states_;
  JournalWriter journal_;
  // The stored entries that Load has not decoded, by their key.
  std::map<std::string, std::string> unloaded_;
  std::map<Entry, Pending> pending_;
  std::set<Entry> failed_;
  // The cached results of HeldUpdates and AppliedObjects. Each is null while it is out of date.
  std::shared_ptr<const std::map<std::string, UpdateHold>> held_updates_;
  std::shared_ptr<const std::set<std::string>> applied_;
  // The owners that the last Tidy found unneeded. One finding is not enough, since a watch may lag.
  std::set<Owner> unneeded_;
  unsigned drain_attempts_ = 0;
  bool has_tidied_ = false;
  net::Timer resave_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_SYNC_STATE_STORE_H_
