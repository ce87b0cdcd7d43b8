#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_TRIGGER_STATE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_TRIGGER_STATE_H_

// All that the leader remembers about one rule and one trigger. A job gets a copy, and returns its
// changes in a RuleOutcome. The records belong to the thread of the loop.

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

// Why an update stays held, also under the next leader.
struct UpdateHold {
  bool is_edit = false;  // false: the object differed before anybody was seen to edit it
  // Of a clone: the Fingerprint::body of its source. When that changes, the hold ends. Otherwise 0.
  std::uint64_t source = 0;

  bool operator==(const UpdateHold&) const = default;
};

// The sync state that a new leader could not derive from the cluster. The journal stores it.
struct SyncMarks {
  // An object is gone that the rule must create again, even if the trigger is older than the rule.
  // For example, a clone has gone with its source, or a binding was deleted to change its role.
  bool must_recreate = false;
  // UIDs of the objects over which somebody has applied a manifest while the rule did not generate
  // them. No rule updates or deletes them.
  std::set<std::string> applied;

  // The rest are set only with --kyverno-compat.

  // Some object was held or left out of date. This and the fields below are set only with
  // --kyverno-compat. `needs_comparison` and `held_updates` are stored only while this is set.
  bool is_behind = false;
  // Some object has never been compared with the rule. If it differs, its update is held.
  bool needs_comparison = false;
  std::map<std::string, UpdateHold> held_updates;  // by UID
  // UIDs of the objects that Kyverno would not know as this rule's. Their deletion is held.
  std::set<std::string> unknown_to_kyverno;

  bool operator==(const SyncMarks&) const = default;
};

// A deletion or update that --kyverno-compat has prevented.
struct Hold {
  Downstream object;
  Decision decision;
  bool is_watched = true;  // an edit of the object runs the rule again
  // When it is logged and listed, by the loop's clock. 0: that has happened.
  std::uint64_t announce_at = 0;
};

// The entries that the journal can have for one rule and trigger.
enum class JournalPart : std::uint8_t {
  kRequest,
  kOffer,
  kMustRecreate,
  kBehind,
  kProtectedObjects
};

struct TriggerState {
  // The request that triggered the rule last, as JSON, if the rule needs it to generate the same
  // again. Otherwise empty.
  std::string request;
  // The request of a removed rule whose objects this rule is about to take over.
  std::string offered_request;
  SyncMarks marks;
  std::set<JournalPart> unsaved_marks;  // only in memory, so a new leader would not know them

  std::vector<Downstream> objects;  // that have the labels of this rule and trigger
  // By ObjectRef::Key: the objects that the rule would generate, but another trigger or rule has.
  std::set<std::string> contested;
  // The clones that a removed rule has left under names that this rule would use: their UIDs, and
  // what their labels say.
  std::map<std::string, Owner> stale_clones;
  // The UIDs of held objects that are about to pass to this trigger. `marks` has their holds.
  std::set<std::string> passing_holds;
  // By ObjectRef::Key: the creations that got no answer, and that the watch has not shown yet.
  std::set<std::string> maybe_created;
  std::string exception;  // "namespace/name" of the PolicyException that the last run has met
  std::map<std::string, Hold> holds;  // by ObjectRef::Key; also of targets and contested objects
  // The resourceVersion of the trigger for which this leader last drew random values.
  std::int64_t drawn_version = 0;

  // Null: it has no object with this UID.
  const Downstream* Find(std::string_view uid) const {
    const auto found = std::ranges::find(objects, uid, &Downstream::uid);
    return found == objects.end() ? nullptr : &*found;
  }
  Downstream* Find(std::string_view uid) {
    const auto found = std::ranges::find(objects, uid, &Downstream::uid);
    return found == objects.end() ? nullptr : &*found;
  }
  // Whether this leader holds the object's deletion, or an earlier one may have.
  bool MayHoldDeletionOf(const Downstream& object) const {
    const auto hold = holds.find(object.ref.Key());
    const bool has_outlived_trigger =
        !object.is_paired && marks.unknown_to_kyverno.contains(object.uid);
    return (marks.is_behind && (!object.is_confirmed || has_outlived_trigger)) ||
           (hold != holds.end() && hold->second.object.uid == object.uid &&
            hold->second.decision.action == Action::kHoldDeletion);
  }
  bool has_journal_entries() const {
    return !request.empty() || !offered_request.empty() || marks != SyncMarks();
  }
  // Whether a synchronized rule has ever applied to the trigger, as far as is known.
  bool has_applied() const {
    return !objects.empty() || !contested.empty() || !request.empty() || marks.must_recreate;
  }
};

class TriggerStates {
 public:
  using Records = std::map<Owner, TriggerState>;

  // An empty record if nothing is known.
  const TriggerState& Of(const Owner& owner) const {
    const auto found = records_.find(owner);
    return found == records_.end() ? none_ : found->second;
  }
  // References stay valid until DropEmpty.
  TriggerState& Edit(const Owner& owner) { return records_[owner]; }
  Records& all() { return records_; }
  // `rule` is a RuleId. No other ID sorts between it and itself with a NUL appended.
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
