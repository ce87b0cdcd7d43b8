#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_TASK_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_TASK_H_

// What the leader gives a job that runs one rule for one trigger, and what the job returns. Both
// are copies, so a job shares no mutable state with the loop.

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

// Why a rule looks at a trigger; a set of bits. The journal stores them.
enum Cause : unsigned {
  kCreated = 1,
  kUpdated = 2,
  kExisting = 4,  // generateExisting, mutateExistingOnPolicyUpdate
  // The rest are for synchronized rules.
  kResync = 8,  // nothing is known to have changed
  kSourceChanged = 16,
  kRuleChanged = 32,
  // The trigger was created or updated at some time since the rule exists.
  kOnceCreated = 64,
  kOnceUpdated = 128,
  kTriggerChanged = 256,  // a watch shows it, and the rule needs the request
  // For any generate rule: the trigger may get an object that another rule or trigger gives up.
  kInherits = 512,
  kIntroduced = 1024,           // a synchronized rule sees the trigger for the first time
  kDeletedUnderKyverno = 2048,  // an UpdateRequest says so
  kObjectEdited = 4096,         // somebody else has written a generated object
  // The item's request is not evaluated. It proves that a change of the trigger was an update of
  // the whole object, which a watch cannot tell from a write to a subresource.
  kUpdateRecorded = 8192,
  // A rule with random values was edited, but not in what it generates. Its values stay, and the
  // objects of triggers that no longer match go. This bit is never stored.
  kMatchChanged = 16384,
};

// Whether a synchronized rule needs a trigger's original request to generate the same again.
inline bool DependsOnRequest(const TriggerRule& rule) {
  return rule.FollowsStoredTriggers() && (rule.reads_requester || rule.reads_old_object);
}

// Whether an edit may have moved the objects of another policy into this one. In a classic policy,
// they would get a new rule instead.
inline bool MayHaveGainedObjects(const TriggerRule& rule) {
  return rule.is_cel() && rule.policy->generation > 1;
}

// The rules that are in their grace period, by RuleId.
using RemovedRuleSet = std::map<std::string, RuleRecord>;

// The objects in their grace period that other synchronized rules may take over, because their own
// rule is still loaded but no longer generates them: their UIDs, by that rule's RuleId.
using OfferedObjects = std::map<std::string, std::set<std::string>>;

// The objects of removed cluster-wide rules that no namespaced policy may take over yet: their
// UIDs, by RuleId. Null stands for all objects of the rule.
using ReservedObjects = std::map<std::string, std::shared_ptr<const std::set<std::string>>>;

// A rule that has given up objects of a trigger, which another rule may now take over.
struct Predecessor {
  std::string rule;     // RuleId
  std::string request;  // for which it generated them, as JSON; empty if none is stored
  std::vector<ObjectRef> objects = {};
  bool is_identical = false;   // to the rule that may take them over, apart from the policy's name
  bool needs_request = false;  // it could not generate them again without that request
  // The other rule is known to replace it. `objects` may then be empty, because the trigger may
  // share an object whose labels name another trigger.
  bool is_replaced = false;
};

// The part of a task that matters only during and after a migration from Kyverno: the evidence for
// predicting Kyverno, and the holds that the prediction has left (docs/holds.md).
struct MigrationFacts {
  // An object that this leader has not compared with the rule may have differed for a long time.
  bool needs_comparison = false;
  // When Portcullis first had the rule, in seconds. Kyverno has not handled later changes.
  std::int64_t followed_since = 0;
  // When the journal was upgraded from version 0.2 or earlier, in seconds; 0 if it never was.
  std::int64_t upgraded_at = 0;
  unsigned incarnation = 0;    // changes when the rule is deleted and created again
  bool saw_rule_edit = false;  // this leader has had an earlier version of the rule
  // The deleted trigger as the watch last showed it, as JSON. Empty if no watch has shown it.
  std::string last_state = {};
  // The held updates of all rules, by the UID of the object. While the prediction is on, it is set
  // only for a trigger that has no objects yet.
  std::shared_ptr<const std::map<std::string, UpdateHold>> all_held_updates = {};
  // Once the prediction is off: the UIDs of the targets that it has held.
  std::set<std::string> held_targets = {};
  // Targets that were created up to this second count as held too. 0 if `held_targets` has all.
  std::int64_t holds_targets_until = 0;
  // The prediction has just ended, so only what this leader has seen generated may be deleted.
  bool holds_due_deletions = false;
};

struct RuleTask {
  const TriggerRule* rule = nullptr;
  unsigned causes = 0;
  // Those of `causes` that an earlier attempt has handled, apart from a refused write. They do not
  // explain why an object is obsolete now.
  unsigned settled_causes = 0;
  std::string request = {};  // a recorded AdmissionRequest that triggers the rule now, as JSON
  // With kUpdateRecorded: the recorded update of the trigger, as JSON.
  std::string update = {};
  // For a synchronized rule. Its objects include those that were just deleted or lost their labels.
  TriggerState state = {};
  // By ApiResource::name: what the checkpoint says about objects that no watch could list yet.
  std::map<std::string, Pairing> unlisted = {};
  bool is_request_inherited = false;     // state.request is that of a removed rule
  bool replaces_predecessor = false;     // and this rule is known to replace that one
  std::vector<Downstream> mutated = {};  // targets that an earlier attempt has finished
  // UIDs of triggers that seem to be gone. Others may take their downstreams over.
  std::shared_ptr<const std::set<std::string>> lost_triggers = {};
  // The removed rules whose objects this rule may take over.
  std::shared_ptr<const RemovedRuleSet> removed_rules = {};
  std::shared_ptr<const OfferedObjects> offered = {};
  // The RuleIds of rules whose objects this run must not take over, even if they are removed.
  std::set<std::string> barred_rules = {};
  ReservedObjects reserved = {};  // set only for the rule of a namespaced policy
  // Set if the rule could inherit the request of several others. The run then only chooses one.
  std::vector<Predecessor> predecessors = {};
  std::int64_t rule_written = 0;  // in seconds; objects up to this time are older than the rule
  bool has_grace_period = false;
  bool quick_retries_exhausted = false;  // the quick attempts did not help
  bool is_last_quick_attempt = false;
  // False while the queue may have another trigger that generates the same object. A deletion then
  // waits for the next attempt.
  bool other_triggers_evaluated = true;
  // The resourceVersion in which the watch shows the trigger, if it does.
  std::optional<std::int64_t> watched_version = {};
  std::int64_t queued_at = 0;  // of a request, in seconds
  // When work that has failed or was kept should have run, in seconds. Otherwise 0.
  std::int64_t overdue_since = 0;
  // The resourceVersion of a source after whose change some job has confirmed that the policy is
  // still current. The jobs for its other clones need not read the policy again.
  std::int64_t checked_source = 0;
  bool stores_marks = false;  // false in a plan, which has no journal
  std::shared_ptr<const std::set<std::string>> applied = {};  // SyncMarks::applied of all rules

  std::int64_t rule_version = 0;  // a resourceVersion of the policy since its last edit
  MigrationFacts migration = {};

  // Whether the loaded rule with the RuleId `owner` offers the object with this UID to this rule.
  bool IsOffered(const std::string& owner, std::string_view uid) const {
    return offered != nullptr && owner != rule->id && offered->contains(owner) &&
           offered->at(owner).contains(std::string(uid)) && HasScopeOf(*rule, owner);
  }
  // Whether this run must leave the object with this UID to the rule with the RuleId `owner`.
  bool IsBarredFrom(const std::string& owner, std::string_view uid) const {
    const auto found = reserved.find(owner);
    return barred_rules.contains(owner) ||
           (found != reserved.end() &&
            (found->second == nullptr || found->second->contains(std::string(uid))));
  }
  // The hold that any rule has stored for the object with this UID, or null.
  const UpdateHold* StoredHoldOf(const std::string& uid) const {
    const auto& all = migration.all_held_updates;
    return all != nullptr && all->contains(uid) ? &all->at(uid) : nullptr;
  }
  // Whether the object shows that the rule has applied to the trigger. Anybody may put the rule's
  // labels on the kinds that it cannot generate, because the webhook does not guard those.
  bool IsEvidence(const Downstream& object) const {
    return object.is_confirmed ||
           rule->CanGenerate(object.ref.resource->group, object.ref.resource->kind);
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
  // Whether it runs for a request about the trigger.
  bool IsFresh() const { return Has(kCreated | kUpdated) || !request.empty(); }
};

struct RuleOutcome {
  std::optional<base::Error> error;
  bool matched = false;
  bool has_written = false;
  bool has_listed = false;                 // it got as far as listing targets
  bool has_trigger = false;                // it was read, and exists
  bool takes_trigger_for_deleted = false;  // even if the run has failed afterwards
  bool is_update = false;                  // the task's request updates the whole trigger
  bool awaits_heirs = false;  // a deletion waits until older triggers have been evaluated
  std::string predecessor;    // the RuleId that the run has chosen among RuleTask::predecessors
  bool has_taken_over = false;
  bool wants_takeover = false;     // it has taken an object over, or waits for the journal to do so
  bool unpairs = false;            // the downstreams must outlive the trigger
  std::string_view why_discarded;  // a literal; if it is set, the request is not tried again
  // An object goes that must come back: a clone with its source, or a binding with its new role.
  bool must_recreate = false;
  // The run has stopped early, so `obsolete` may be incomplete.
  bool is_cut_short = false;
  bool only_refusals_remain =
      false;  // all that is left to do is to repeat the writes that were refused
  // The run has decided about every object, so a hold that is not in `held` has ended.
  bool has_decided_all = false;
  bool falls_behind = false;  // the downstreams stay, but were not brought up to date
  // The resourceVersion of the trigger for which all random values were drawn; 0: they were not.
  std::int64_t drawn_version = 0;
  std::vector<Hold> held;
  std::map<std::string, UpdateHold> held_updates;  // by UID, for SyncMarks
  // By UID: whether to add the object to SyncMarks::unknown_to_kyverno, or to remove it.
  std::map<std::string, bool> unknown_to_kyverno;
  // The UIDs of the objects over which a user has applied a manifest.
  std::set<std::string> applied;
  // By UID: the trigger that must get the object's hold before it can get the object.
  std::map<std::string, std::string> passing_holds;
  // Downstreams whose deletion must wait, each with the reason why it is due.
  std::vector<std::pair<Downstream, Reason>> obsolete;
  // By UID: why an object stays although the rule no longer generates it.
  std::map<std::string, Reason> left_behind;
  std::string exception;  // "namespace/name" of a PolicyException that covers the trigger
  Subject trigger;
  std::vector<Finding> findings;
  // The objects that the rule generates or mutates. Those that agree with it have a fingerprint.
  std::vector<Downstream> objects;
  std::set<std::string> vanished;  // UIDs of the task's objects that are gone or unlabelled
  std::set<std::string>
      maybe_updated;  // UIDs of unedited objects whose update may have been stored
  // The ObjectRef::Key of each creation that got no answer.
  std::set<std::string> maybe_created;
  std::vector<ObjectRef> contested;  // that it would generate, but another trigger or rule has
  // By UID: the owners of other objects that have the names of this rule's clones.
  std::map<std::string, Owner> stale_clones;
  std::vector<Subject> written;
  std::vector<SourceRef> sources;
  std::int64_t checked_source = 0;  // the next RuleTask::checked_source, or 0
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_TASK_H_
