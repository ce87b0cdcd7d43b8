#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_TASK_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_TASK_H_

// The input (RuleTask) and result (RuleOutcome) of running one rule for one *trigger*, which is an
// object that the rule matches. Both are copies, so the job shares no mutable state with the event
// loop. The comments use these terms from docs/internals/controller-internals.md:
//
// A Downstream is a generated object, a *source* is an object that a rule clones, and a *target* is
// one that it mutates. A rule *gives up* an object when the rule is removed or no longer generates
// it. Another rule can *take it over* during the *grace period*, the delay before its deletion. The
// *journal* is the set of Secrets in which the controllers store their state. With
// --kyverno-compat, Portcullis works out what Kyverno would do. That is the *prediction*. An update
// or deletion that Kyverno would not make is *held*: it waits for the user.

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "background/cluster/objects.h"
#include "background/reports/results.h"
#include "background/triggers/model/checkpoint.h"
#include "background/triggers/model/downstream.h"
#include "background/triggers/model/object_decision.h"
#include "background/triggers/model/rule_lookups.h"
#include "background/triggers/model/trigger_state.h"

namespace portcullis::background {

// Why a rule runs for a trigger. The values are bits that can be combined. The journal stores them.
enum Cause : unsigned {
  kCreated = 1,
  kUpdated = 2,
  // The rule runs because of generateExisting or mutateExistingOnPolicyUpdate.
  kExisting = 4,
  // Nothing is known to have changed. Apart from kInherits, the causes from here on are only for
  // rules with `synchronize`.
  kResync = 8,
  kSourceChanged = 16,
  kRuleChanged = 32,
  // The trigger was created or updated at some time since the rule exists.
  kOnceCreated = 64,
  kOnceUpdated = 128,
  // A watch shows that the trigger was deleted or changed, but the event does not count as a
  // request for this rule.
  kTriggerChanged = 256,
  // The trigger may get an object from another rule or trigger. Any generate rule can have this
  // cause.
  kInherits = 512,
  // The rule is new, and runs for the trigger for the first time.
  kIntroduced = 1024,
  // One of Kyverno's UpdateRequests says that the trigger was deleted.
  kDeletedUnderKyverno = 2048,
  // Somebody else has written a generated object.
  kObjectEdited = 4096,
  // The webhook has recorded an update of the trigger (RuleTask::update). Nothing is generated from
  // it. It proves that the object itself was updated, which a watch cannot tell from a write to a
  // subresource.
  kUpdateRecorded = 8192,
  // A rule with random values was edited, but not in what it generates. Its values stay, and the
  // objects of triggers that no longer match are deleted. This bit is never stored.
  kMatchChanged = 16384,
  // An earlier run may have created only some of its objects. A rule with random values or times
  // then creates the others, which it would otherwise leave out.
  kUnfinished = 32768,
  // An earlier attempt for this recorded update has written all objects with random values, and has
  // failed only for others. The retries keep those values.
  kValuesReplaced = 65536,
  // An earlier attempt may have taken an object from another trigger or rule. The password in such
  // an object is in use, however new it is.
  kHasTaken = 131072,
};

// Returns true if a synchronized rule needs a trigger's original request to generate the same
// objects again.
inline bool DependsOnRequest(const TriggerRule& rule) {
  return rule.FollowsStoredTriggers() && (rule.reads_requester || rule.reads_old_object);
}

// Returns true if the rule belongs to a GeneratingPolicy that has been edited. The edit may have
// merged another policy into it. In a ClusterPolicy or Policy, such a merge would add a new rule
// instead.
inline bool MayHaveGainedObjects(const TriggerRule& rule) {
  return rule.is_cel() && rule.policy->generation > 1;
}

// The removed rules that are in their grace period, by ID.
using RemovedRuleSet = std::map<std::string, RuleRecord>;

// Maps the ID of a rule that is still loaded to the UIDs of the objects that it has given up. Other
// synchronized rules may take those over.
using OfferedObjects = std::map<std::string, std::set<std::string>>;

// Maps the ID of a removed cluster-wide rule to the UIDs of its objects that no namespaced policy
// may take over yet. A null pointer stands for all of its objects.
using ReservedObjects = std::map<std::string, std::shared_ptr<const std::set<std::string>>>;

// The UIDs of an object and of the trigger with which it waits to be deleted. Once the object has
// passed to another trigger, that wait no longer applies to it.
using DoomedObject = std::pair<std::string, std::string>;
// Maps each DoomedObject to the time when its wait began, by the event loop's clock.
using DoomedObjects = std::map<DoomedObject, std::uint64_t>;

// Returns true if the object was already waiting to be deleted when a trigger appeared.
inline bool IsDoomedSince(const DoomedObjects& doomed, const DoomedObject& object,
                          std::uint64_t appeared_milliseconds) {
  const auto found = doomed.find(object);
  return found != doomed.end() && found->second < appeared_milliseconds;
}

// A rule that has given up objects of a trigger. Another rule, the *successor*, may take them over.
struct Predecessor {
  // The predecessor's ID.
  std::string rule;
  // The AdmissionRequest for which it generated the objects, as JSON, or empty if none is stored.
  std::string request;
  std::vector<ObjectRef> objects = {};
  // True if the successor is the same rule, apart from the policy's name.
  bool is_identical = false;
  // True if the predecessor needed that request to generate the objects again.
  bool needs_request = false;
  // True if the successor is known to replace this rule. `objects` may then be empty, because two
  // Pods can share one pull secret, and its labels name only one of them.
  bool is_replaced = false;
  // The ObjectRef::Key of each object that this rule has given up for any trigger, since this
  // trigger may share it. It is null except during a search for a trigger that wants such an
  // object.
  std::shared_ptr<const std::set<std::string>> given_up = {};
};

// How thoroughly the leader has looked for heirs to an object. Each check includes those before it.
enum class HeirCheck : std::uint8_t {
  kNone,
  // The triggers that were queued for the object's rule have had their first attempts.
  kJobs,
  // The rule has been evaluated for every trigger that was there when the object's own one went.
  kEarlierTriggers,
  // The other rules have declined to take the object over.
  kOtherRules,
};

// What the leader works out about a Downstream for one run. None of it is remembered.
struct ObjectFacts {
  // The watch shows the object with the labels of a clone.
  bool is_clone = false;
  // The object has the rule's labels, but it is really the source of the rule's clones.
  bool is_source = false;
  // This leader has not seen the rule generate the object, and CountsAsOriginal is false for it.
  bool is_copy = false;
  // This leader saw the policy deleted and created again. The object was due to be deleted with the
  // old policy, and the new one has not generated it.
  bool is_of_deleted_policy = false;
  std::optional<Heir> heir = {};
  // Another trigger is waiting for the object's name.
  bool is_awaited = false;
  // An edit may have moved the object to another rule, which is not allowed to take it over.
  bool cannot_move = false;
  // Deleting the object would be a *revocation*: it ends access, so it waits for no backlog.
  bool is_revocable = false;
  // A trigger that is older than the rule may be an heir, but has not been evaluated yet.
  bool may_have_unknown_heir = false;
  HeirCheck ended_check = HeirCheck::kOtherRules;
  // The check that must end before the object is deleted with its trigger, unless it grants access.
  HeirCheck check_after_trigger = HeirCheck::kEarlierTriggers;
};

// The part of a task that matters only during and after a migration from Kyverno: the evidence for
// predicting Kyverno, and the holds that the prediction has left (docs/holds.md).
struct MigrationFacts {
  // The first comparison of the objects with their rule is still due. A difference may date from
  // Kyverno's time, so the update is held.
  bool needs_comparison = false;
  // When Portcullis first had the rule, in seconds. Kyverno has not handled later changes.
  std::int64_t followed_since = 0;
  // When the journal was upgraded from version 0.2 or earlier, in seconds; 0 if it never was.
  std::int64_t upgraded_at = 0;
  // This number changes when the rule is deleted and created again.
  unsigned incarnation = 0;
  // True if this leader has loaded an earlier version of the rule.
  bool saw_rule_edit = false;
  // The deleted trigger as the watch last showed it, as JSON. Empty if no watch has shown it.
  std::string last_state = {};
  // The held updates of all rules, by the UID of the object. A takeover needs them to keep an
  // object's hold. With the prediction, this field is null once the trigger has objects.
  std::shared_ptr<const std::map<std::string, UpdateHold>> all_held_updates = {};
  // The UIDs of the targets whose update was held. It is set only once the prediction is off.
  std::set<std::string> held_targets = {};
  // Targets created up to this second count as held too. It is 0 if `held_targets` is complete.
  std::int64_t holds_targets_until = 0;
  // The prediction has just ended, so only what this leader has seen generated may be deleted.
  bool holds_due_deletions = false;
};

struct RuleTask {
  const TriggerRule* rule = nullptr;
  unsigned causes = 0;
  // The bits of `causes` that remain only so that a failed write is retried. The retry must not
  // mistake them for a new change of the trigger or rule.
  unsigned settled_causes = 0;
  // The recorded AdmissionRequest that triggers the rule now, as JSON, or empty.
  std::string request = {};
  // The recorded update of the trigger, as JSON. It is set only with kUpdateRecorded.
  std::string update = {};
  // What the leader remembers about this rule and trigger, if the rule synchronizes. It includes
  // objects that were just deleted or lost their labels.
  TriggerState state = {};
  // The facts about each of `state.objects`, by UID.
  std::map<std::string, ObjectFacts> facts = {};
  // An earlier leader's record of which objects may be deleted with their trigger. The key is an
  // ApiResource::name, such as "secrets". Only those that this leader has not listed yet are
  // included.
  std::map<std::string, Pairing> unlisted = {};
  // True if `state.request` is borrowed from a Predecessor.
  bool is_request_inherited = false;
  // True if this rule is known to replace that Predecessor.
  bool replaces_predecessor = false;
  // True if the run is part of a search among all triggers for one that wants an object.
  bool is_searched = false;
  // The targets that an earlier attempt has finished.
  std::vector<Downstream> mutated = {};
  // The UIDs of triggers that seem to be gone. Other triggers may take their objects over.
  std::shared_ptr<const std::set<std::string>> lost_triggers = {};
  // The ApiResource::name of each resource of triggers that is known to have no CRD, although it is
  // not built in. It may be null.
  std::shared_ptr<const std::set<std::string>> aggregated_resources = {};
  // The removed rules whose objects this rule may take over.
  std::shared_ptr<const RemovedRuleSet> removed_rules = {};
  std::shared_ptr<const OfferedObjects> offered = {};
  // The run leaves these objects alone if its trigger has appeared after their wait began. It may
  // be null.
  std::shared_ptr<const DoomedObjects> doomed = {};
  // When the trigger appeared, by the event loop's clock. It is 0 if that is unknown or long ago.
  std::uint64_t appeared_milliseconds = 0;
  // The IDs of the rules whose objects this run must not take over, even if those rules are
  // removed.
  std::set<std::string> barred_rules = {};
  // The objects on which cluster-wide rules have the first claim. It is empty unless this rule's
  // policy is namespaced.
  ReservedObjects reserved = {};
  // The predecessors to choose from, if it is not yet known whose request this rule may use. A run
  // that chooses one writes nothing.
  std::vector<Predecessor> predecessors = {};
  // The predecessors that have given up an RBAC object or a clone for which neither they nor this
  // rule have a request. The run finds out whether this rule would want their objects if it had
  // one.
  std::vector<Predecessor> without_request = {};
  // When the policy was last written, in Unix seconds. A generated object from before that time may
  // be wanted by triggers for which the rule has never run.
  std::int64_t rule_written = 0;
  bool has_grace_period = false;
  // True if the first few attempts, which follow each other quickly, have all failed.
  bool quick_retries_exhausted = false;
  // True if a lasting error of this run would be followed by another of those attempts.
  bool has_quick_retry = false;
  // The resourceVersion in which the watch shows the trigger, if it does.
  std::optional<std::int64_t> watched_version = {};
  // When the request or the mutate-existing work was queued, in Unix seconds.
  std::int64_t queued_at = 0;
  // The same time as `queued_at`, but only for late work: it has failed, or has waited out a pause
  // or a change of leader. Otherwise 0.
  std::int64_t overdue_since = 0;
  // When a source changes, the first job checks that the policy is still current. This is the
  // source's resourceVersion at the last such check, so the jobs for other clones can skip theirs.
  std::int64_t checked_source = 0;
  // True if the journal can store notes about the objects (*marks*), such as their holds. It is
  // false for `scan --plan`, which has no journal.
  bool stores_marks = false;
  // The UIDs of the objects that users have made their own by applying a manifest, for all rules.
  std::shared_ptr<const std::set<std::string>> applied = {};

  // A resourceVersion that the policy has had since its last edit.
  std::int64_t rule_version = 0;
  MigrationFacts migration = {};

  ObjectFacts FactsOf(const Downstream& object) const {
    const auto found = facts.find(object.uid);
    return found == facts.end() ? ObjectFacts() : found->second;
  }
  // Returns true if the loaded rule with the ID `owner` has given up the object with this UID, and
  // this rule may take it over.
  bool IsOffered(const std::string& owner, std::string_view uid) const {
    return offered != nullptr && owner != rule->id && offered->contains(owner) &&
           offered->at(owner).contains(std::string(uid)) && HasScopeOf(*rule, owner);
  }
  // Returns true if this run must leave the object with this UID to the rule with the ID `owner`.
  bool IsBarredFrom(const std::string& owner, std::string_view uid) const {
    const auto found = reserved.find(owner);
    return barred_rules.contains(owner) ||
           (found != reserved.end() &&
            (found->second == nullptr || found->second->contains(std::string(uid))));
  }
  // Returns the hold that any rule has stored for the object with this UID, or null.
  const UpdateHold* StoredHoldOf(const std::string& uid) const {
    const auto& all = migration.all_held_updates;
    return all != nullptr && all->contains(uid) ? &all->at(uid) : nullptr;
  }
  // Returns true if the object proves that the rule has applied to the trigger. Its labels count
  // only if the rule can generate its kind, because the webhook lets any user forge them on other
  // kinds.
  bool IsEvidence(const Downstream& object) const {
    return object.is_confirmed || CanGenerateKindOf(*rule, object);
  }
  bool HasEvidence() const {
    return std::ranges::any_of(state.objects,
                               [this](const Downstream& one) { return IsEvidence(one); });
  }
  void RecallTargets(const RuleRecord& record) {
    migration.held_targets = record.held_targets;
    migration.holds_targets_until = record.holds_targets_until;
  }
  bool Has(unsigned any_of) const { return (causes & any_of) != 0; }
  bool HasUnsettled(unsigned any_of) const { return Has(any_of & ~settled_causes); }
  // Returns true if the run handles a creation, an update or a recorded request, as opposed to a
  // recheck.
  bool IsFresh() const { return Has(kCreated | kUpdated) || !request.empty(); }
};

// Why a run has put some of its work off. If it has several reasons, the later one here counts.
enum class Wait : std::uint8_t {
  kNone,
  // A deletion waits for a HeirCheck, or the trigger waits for another one's object to be deleted.
  kOtherTriggers,
  // No event ends the next three waits. The run is repeated as after an outage.
  //
  // The watch has not reported a change of the trigger that the run has read, or an heir.
  kWatch,
  // A write is safe only once the journal has stored its marks.
  kJournal,
  // Only the next run can use the request of RuleOutcome::predecessor.
  kPredecessor,
  // A deletion waits until the rule has run for the triggers that are older than the rule.
  kOlderTriggers,
  // The same, and that deletion is a revocation.
  kOlderTriggersOfRevocation,
};

inline constexpr const char* kJournalWaitMessage = "it waits for a write to the journal";

// A run ends as done, waiting or failed. At most one of `wait` and `error` is set.
struct RuleOutcome {
  enum class Trigger : std::uint8_t {
    // The run had a recorded request, could not read the trigger, or had no use for its absence.
    kUnread,
    kExists,
    // The trigger is still stored, but the run has treated it as deleted.
    kTerminating,
    kDeleted,
  };
  enum class Progress : std::uint8_t {
    // The run has stopped early, so `obsolete` may be incomplete.
    kCutShort,
    kPartial,
    // A retry only needs to repeat the writes that were refused or put off.
    kOnlyWritesRemain,
    // The run has decided about every object, so a hold that is not in `held` has ended.
    kDecidedAll,
  };

  Wait wait = Wait::kNone;
  std::optional<base::Error> error;
  Progress progress = Progress::kPartial;
  Trigger trigger_status = Trigger::kUnread;
  bool matched = false;
  bool has_written = false;
  // True if the run got as far as listing targets.
  bool has_listed = false;
  // True if the task's request updates the trigger itself, as opposed to a subresource.
  bool is_update = false;
  // Maps the UID of each object whose deletion is put off to the check that must end first.
  std::map<std::string, HeirCheck> waiting_deletions;
  // The objects that must be deleted before this trigger gets new ones of those names.
  std::set<DoomedObject> awaited_deletions;
  // The ID of the rule that the run has chosen among RuleTask::predecessors.
  std::string predecessor;
  bool has_taken_over = false;
  // The Cause bits kUnfinished, kValuesReplaced and kHasTaken, if a retry of this run needs them.
  unsigned retry_causes = 0;
  // The ObjectRef::Key of each object that the rule generates, but has failed to create, read or
  // take over. It is nullopt if the run has not found out what the rule generates.
  std::optional<std::set<std::string>> unwritten;
  // The objects that the run has tried to take from another trigger or rule, with that owner.
  std::vector<std::pair<Downstream, Owner>> taken;
  // The ObjectRef::Key of each object in RuleTask::without_request that the rule seems to generate.
  // It is nullopt if the run has not checked that.
  std::optional<std::set<std::string>> likely_objects;
  // True if the run has tried to take an object over, even if it must first wait until the journal
  // has stored the object's holds. It is set only while the prediction is on.
  bool wants_takeover = false;
  // True if the generated objects must stay when the trigger is deleted.
  bool unpairs = false;
  // If this reason is set, the request is not tried again. It must be a string literal.
  std::string_view why_discarded;
  // True if the rule must later recreate an object that it deletes, such as a clone whose source is
  // missing or a binding whose role changes.
  bool must_recreate = false;
  // True if the generated objects stay without having been brought up to date.
  bool falls_behind = false;
  // The trigger's resourceVersion if the run has generated all random values anew, and otherwise 0.
  std::int64_t drawn_version = 0;
  std::vector<Hold> held;
  // The held updates to store in the journal, by the UID of the object.
  std::map<std::string, UpdateHold> held_updates;
  // Says for each UID whether Kyverno would now have lost track of the object. Objects that are not
  // listed keep their earlier state.
  std::map<std::string, bool> unknown_to_kyverno;
  // The UIDs of the objects over which a user has applied a manifest.
  std::set<std::string> applied;
  // The held objects that are about to pass to another trigger, which must store the hold first. It
  // maps the object's UID to that trigger's UID.
  std::map<std::string, std::string> passing_holds;
  // Maps the UID of each object that has passed to an heir to the UID of that trigger.
  std::map<std::string, std::string> handed_over;
  // Maps the UID of each object to delete after a grace period to the reason.
  std::map<std::string, Reason> obsolete;
  // Maps an object's UID to the reason why it stays although the rule no longer generates it.
  std::map<std::string, Reason> left_behind;
  // The UIDs of the objects that stay, and that other rules may take over.
  std::set<std::string> dropped;
  // The UIDs of the objects that stay only because they are irreplaceable or cannot move.
  std::set<std::string> kept;
  // The "namespace/name" of a PolicyException that covers the trigger, or empty.
  std::string exception;
  Subject trigger;
  std::vector<Finding> findings;
  // The objects that the rule generates or mutates. Those that agree with it have a fingerprint.
  std::vector<Downstream> objects;
  // The UIDs of the task's objects that are gone or have lost their labels.
  std::set<std::string> vanished;
  // The UIDs of unedited objects whose update has failed, but may still have been stored.
  std::set<std::string> maybe_updated;
  // The ObjectRef::Key of each object whose creation or takeover the API server has not confirmed.
  // The write may still have succeeded.
  std::set<std::string> maybe_created;
  // The objects that the rule would generate, but that belong to another trigger, rule or user.
  std::vector<ObjectRef> contested;
  // Other owners' objects that have a name which this rule needs for a clone. The key is the UID.
  std::map<std::string, Owner> stale_clones;
  std::vector<Subject> written;
  std::vector<SourceRef> sources;
  // The source's resourceVersion when this run checked that the policy is still current, or 0.
  std::int64_t checked_source = 0;

  bool is_done() const { return wait == Wait::kNone && !error; }
  // Returns true if the run waits or has met a transient error, so that it is repeated as it was.
  bool is_repeated() const { return wait != Wait::kNone || (error && IsTransient(*error)); }
  bool awaits_older_triggers() const { return wait >= Wait::kOlderTriggers; }
  // Returns true if the run waits, and the queue resumes it when that wait ends.
  bool awaits_triggers() const { return wait == Wait::kOtherTriggers || awaits_older_triggers(); }
  bool has_decided_all() const { return progress == Progress::kDecidedAll; }
  bool has_trigger() const {
    return IsAnyOf(trigger_status, Trigger::kExists, Trigger::kTerminating);
  }
  bool takes_trigger_for_deleted() const {
    return IsAnyOf(trigger_status, Trigger::kTerminating, Trigger::kDeleted);
  }
  // Returns true if the run of `task` has shown that the trigger is gone.
  bool IsTriggerGone(const RuleTask& task) const {
    return takes_trigger_for_deleted() || (!has_trigger() && is_done() && task.request.empty());
  }
  // Returns what to log about a run that is not done. A wait that lasts is reported like an outage.
  base::Error Problem() const {
    if (error) return *error;
    if (wait == Wait::kJournal) return Transient(kJournalWaitMessage);
    if (wait == Wait::kWatch)
      return Transient("the watch has not reported the last change of the trigger");
    if (wait == Wait::kPredecessor)
      return Transient("it waits for the request of " + PolicyKey::OfRule(predecessor).Describe());
    return Transient("it waits for other triggers");
  }
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_TASK_H_
