#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_TRIGGER_STATE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_TRIGGER_STATE_H_

// What the leader remembers about one rule and one trigger, such as which Secrets the rule has
// generated for the Namespace `shop`. The recorded requests and the SyncMarks are also kept in the
// journal (the Secrets in which the controllers store their state), for the next leader.
//
// Several fields are about *holds*. With --kyverno-compat, an update or deletion that Kyverno would
// not make is held: the object is left alone and listed for the user (docs/holds.md).

#include <algorithm>
#include <cstdint>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "background/triggers/model/downstream.h"
#include "background/triggers/model/object_decision.h"

namespace portcullis::background {

// Why the update of one object is held. The journal stores it.
struct UpdateHold {
  // True if the update would undo a user's edit, and false if it is held for another reason.
  bool is_edit = false;
  // For a clone that is out of date, a hash of its source's content when the hold began. A change
  // of the source ends the hold, unless somebody has edited the clone. For other objects it is 0.
  std::uint64_t source = 0;

  bool operator==(const UpdateHold&) const = default;
};

// The *marks* of a synchronized rule and one trigger: the facts about their generated objects that
// a new leader could not derive from the cluster.
struct SyncMarks {
  // The rule must create a deleted object again, even if the trigger is older than the rule. For
  // example, a clone was deleted with its source, or a RoleBinding was deleted to change its role.
  bool must_recreate = false;
  // UIDs of the objects over which somebody has applied a manifest while the rule did not generate
  // them. No rule updates or deletes them.
  std::set<std::string> applied;

  // The remaining fields are set only with --kyverno-compat.

  // Some object may differ from its rule, because it is held or a run has skipped it. The next two
  // fields are stored only while this one is set.
  bool is_behind = false;
  // Some object has never been compared with the rule. If it differs, its update is held.
  bool needs_comparison = false;
  // The key is the UID of the generated object.
  std::map<std::string, UpdateHold> held_updates;
  // The UIDs of the objects that Kyverno would have lost track of. Their deletion is held.
  std::set<std::string> unknown_to_kyverno;

  bool operator==(const SyncMarks&) const = default;
};

// A held update or deletion, as `portcullis triggers list` shows it.
struct Hold {
  Downstream object;
  Decision decision;
  // True if an edit of the object runs the rule again, without `portcullis triggers retry`.
  bool is_watched = true;
  // When to log and list the hold, by the event loop's clock. It is 0 once the hold has been
  // logged.
  std::uint64_t announce_at = 0;
};

// The entries that the journal can have for one rule and trigger.
enum class JournalPart : std::uint8_t {
  // Stores TriggerState::request.
  kRequest,
  // Stores TriggerState::offered_request.
  kOffer,
  // Stores SyncMarks::must_recreate.
  kMustRecreate,
  // Stores `is_behind`, `needs_comparison` and `held_updates` of SyncMarks.
  kBehind,
  // Stores `applied` and `unknown_to_kyverno` of SyncMarks.
  kProtectedObjects
};

struct TriggerState {
  // The AdmissionRequest that last triggered the rule, as JSON. It is empty unless the rule needs
  // it to generate the same objects again, for example because the rule reads the user's name.
  std::string request;
  // A copy of the `request` of another rule, whose objects this rule is about to take over, as when
  // a policy is renamed.
  std::string offered_request;
  SyncMarks marks;
  // The parts of `marks` whose last change has not reached the journal yet.
  std::set<JournalPart> unsaved_marks;

  // The generated objects whose labels name this rule and trigger.
  std::vector<Downstream> objects;
  // The ObjectRef::Key of each object that the rule would generate, but that belongs to another
  // trigger, another rule or a user.
  std::set<std::string> contested;
  // Clones that another rule has made for a trigger which is older than this rule, and that this
  // rule would also make. They are listed for the user if their own rule is gone. The map leads
  // from each clone's UID to the rule and trigger that its labels name.
  std::map<std::string, Owner> stale_clones;
  // The UIDs of held objects that another trigger is about to hand over to this one. Their holds
  // have already been copied to `marks`.
  std::set<std::string> passing_holds;
  // The ObjectRef::Key of each object whose creation or takeover the API server has not confirmed.
  // If the write has succeeded after all, the key is removed once the watch shows the object.
  std::set<std::string> maybe_created;
  // The "namespace/name" of the PolicyException that covered the trigger in the last run, or empty.
  std::string exception;
  // For a removed rule: the IDs of the rules that could not take its objects over, because a
  // PolicyException covers the trigger.
  std::set<std::string> excepted_successors;
  // For a removed rule: the ID of the rule that has last taken over one of `objects`, or empty.
  std::string successor;
  // Maps the ID of another rule that lacks a request for this trigger to the ObjectRef::Key of each
  // object here that it seems to generate. Such an object stays when its own rule gives it up.
  std::map<std::string, std::set<std::string>> likely_wanted_by;
  // The current holds, by ObjectRef::Key. They can also be about `contested` objects, or about the
  // targets of a mutate-existing rule. This map is only in memory. A held update of one of
  // `objects` is also in `marks.held_updates`, which the next leader gets.
  std::map<std::string, Hold> holds;
  // The trigger's resourceVersion when this leader last generated random values, such as passwords.
  std::int64_t drawn_version = 0;

  // Returns the entry of `objects` with this UID, or null.
  const Downstream* Find(std::string_view uid) const {
    const auto found = std::ranges::find(objects, uid, &Downstream::uid);
    return found == objects.end() ? nullptr : &*found;
  }
  Downstream* Find(std::string_view uid) {
    const auto found = std::ranges::find(objects, uid, &Downstream::uid);
    return found == objects.end() ? nullptr : &*found;
  }
  // Returns true if this leader holds the object's deletion.
  bool HoldsDeletionOf(const Downstream& object) const {
    const auto hold = holds.find(object.ref.Key());
    return hold != holds.end() && hold->second.object.uid == object.uid &&
           hold->second.decision.action == Action::kHoldDeletion;
  }
  // Returns true if this leader does, or an earlier leader may have.
  bool MayHoldDeletionOf(const Downstream& object) const {
    const bool has_outlived_trigger =
        !object.is_paired() && marks.unknown_to_kyverno.contains(object.uid);
    return (marks.is_behind && (!object.is_confirmed || has_outlived_trigger)) ||
           HoldsDeletionOf(object);
  }
  bool has_journal_entries() const {
    return !request.empty() || !offered_request.empty() || marks != SyncMarks();
  }
  // Returns true if a synchronized rule has ever matched the trigger, as far as is known.
  bool has_applied() const {
    return !objects.empty() || !contested.empty() || !request.empty() || marks.must_recreate;
  }
};

// Returns true if nothing forbids other rules to take the object over once its rule gives it up: no
// user has changed it, no update of it is held, and no PolicyException covers its trigger.
inline bool MayBeOffered(const TriggerState& state, const Downstream& object) {
  return !object.is_applied && !state.marks.applied.contains(object.uid) &&
         !state.marks.held_updates.contains(object.uid) && state.exception.empty();
}

// All TriggerState records, by Owner, which is a rule's ID and a trigger's UID. Use it only on the
// thread of the event loop. A job gets a copy of its record.
class TriggerStates {
 public:
  using Records = std::map<Owner, TriggerState>;

  // Returns the owner's record, or an empty one if there is none.
  const TriggerState& Of(const Owner& owner) const {
    const auto found = records_.find(owner);
    return found == records_.end() ? none_ : found->second;
  }
  // Returns the owner's record, and creates it if needed. The reference is valid until DropEmpty.
  TriggerState& Edit(const Owner& owner) { return records_[owner]; }
  Records& all() { return records_; }
  // Returns the records of all triggers of the rule with this ID.
  auto OfRule(const std::string& rule) {
    return std::ranges::subrange(records_.lower_bound({rule, {}}),
                                 records_.lower_bound({rule + '\0', {}}));
  }
  void DropEmpty() {
    std::erase_if(records_, [](const auto& item) {
      const TriggerState& state = item.second;
      return !state.has_applied() && !state.has_journal_entries() && state.holds.empty() &&
             state.unsaved_marks.empty() && state.stale_clones.empty();
    });
  }

 private:
  Records records_;
  const TriggerState none_ = {};
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_TRIGGER_STATE_H_
