#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_DELETION_DECISION_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_DELETION_DECISION_H_

// Decides what happens to an *unwanted* object: a rule has generated it for a trigger, but does not
// generate it now. For example, the Secret of a deleted Namespace is deleted, and the claim of a
// Namespace that has lost its label is kept. The functions are pure: the caller gathers the facts,
// calls DecideTreatment once, and acts.

#include <optional>

#include "background/triggers/model/object_decision.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

struct UnwantedObject {
  // The rule, its trigger, the result of the evaluation, and the object's owner, source and
  // history.
  Situation situation;
  // What the leader knows about the other triggers and rules that may want the object.
  ObjectFacts others = {};

  bool is_rbac = false;
  // The object is an RBAC object or a clone.
  bool grants_access = false;
  // The object is a claim, volume, Namespace or password.
  bool is_irreplaceable = false;
  // The object is a password, and an update of the trigger that the rule matches has replaced it.
  bool is_rotated_password = false;

  // A user has applied a manifest to the object while no rule generated it.
  bool is_taken_by_user = false;
  // The object is in a grace period, and a user has edited it. For an RBAC object, only a manifest
  // counts.
  bool is_edited_in_grace = false;
  // A user has applied a manifest that changes more than the metadata.
  bool has_users_content = false;
  // The trigger was a custom resource, and its CRD was deleted.
  bool lost_trigger_definition = false;
  // A write of this run has failed, and may have been the object's replacement.
  bool may_lack_replacement = false;
  // An earlier run has decided on Treatment::Step::kKeep for the object.
  bool was_kept = false;
  // The rule may still want the object, and have only drawn another random name for it.
  bool may_have_other_name = false;
  // That is so for a kept object whose trigger matches again, and the run has created no other.
  bool may_be_current = false;
  bool draws_random_values = false;

  // These say which change may have made the object unwanted.
  //
  // No request has proved the cause, and an earlier version of the policy may have written the
  // object, before this leader began.
  bool has_newer_rule = false;
  // No request has proved the cause, and this leader has seen the rule edited since it generated
  // the object.
  bool has_edited_rule = false;
  // This leader has seen the rule generate the object under the conditions that it still has.
  bool has_same_conditions = false;
  // The rule has read a Namespace that was written after the object, and that is not the trigger.
  bool has_newer_namespace = false;
  // The trigger was written after the object, which nobody has edited, and before this leader ran
  // the rule for it. An update that only removes a label leaves no other trace.
  bool has_newer_trigger = false;
  // The run has read a change or the deletion of the trigger that the watch has not reported yet.
  bool is_ahead_of_watch = false;

  // These matter only if the object looks like a user's copy of a generated one.
  //
  // Its managedFields name Portcullis or Kyverno.
  bool names_controllers = false;
  bool rule_can_generate_kind = false;
  bool was_listed_as_copy = false;

  // False if the grace period is configured to be 0.
  bool has_grace_period = true;
  // The prediction of Kyverno has just ended, and this leader has not seen the rule generate the
  // object.
  bool is_from_prediction = false;
};

struct Treatment {
  enum class Step : std::uint8_t {
    kLeave,
    // The object is the user's from now on. No rule updates or deletes it.
    kLeaveToUser,
    // The object stays, also after its trigger is gone.
    kSpare,
    // The object stays, and its grace period never ends.
    kSuspendGracePeriod,
    // The object stays until its replacement exists.
    kAwaitReplacement,
    // The object counts as one that the rule generates.
    kKeepAsCurrent,
    // The object stays because it is irreplaceable, or another rule may want it.
    kKeep,
    // The deletion is left to the user, because Kyverno would not make it.
    kHold,
    kDeleteAfterGrace,
    // The object gets the labels of another trigger that wants it.
    kHandOver,
    kDelete,
  };
  Step step = Step::kLeave;
  // The cause of the deletion, or the reason why there is none.
  Decision decision = {};
  // Unless this is kNone, the step is put off, and the rule runs again later.
  Wait wait = Wait::kNone;
  // The check for heirs that must end before that.
  std::optional<HeirCheck> check = {};
  // Why `portcullis triggers list` shows the object as unclaimed, if it does.
  std::optional<Reason> listed_because = {};
  // Other rules may take the object over.
  bool is_offered = false;
};

// Returns the step that protects the object whatever has happened to its rule or trigger, if there
// is one. DecideTreatment then reads no other fact, so the caller can skip the reads behind them.
std::optional<Treatment::Step> ProtectionOf(const UnwantedObject& object);

// Says whether there is a cause to delete an unwanted object, and whether the deletion gets a grace
// period. It knows no holds, which Decide adds.
Decision DecideByCause(const Situation& situation);

Treatment DecideTreatment(const UnwantedObject& object);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_DELETION_DECISION_H_
