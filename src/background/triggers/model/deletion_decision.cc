// docs/controllers.md has the same rules as a table, under "When generated objects are deleted".

#include "background/triggers/model/deletion_decision.h"

namespace portcullis::background {
namespace {

using TriggerEvent = Situation::Event;
using Form = Situation::Form;
using History = Situation::History;
using Ownership = Situation::Owner;
using RuleChange = Situation::RuleChange;
using RuleResult = Situation::Result;
using Source = Situation::Source;
using Step = Treatment::Step;

// An object that another trigger of the rule wants passes to that trigger instead.
Decision DeleteNow(const Situation& s, Reason reason) {
  return {s.owner == Ownership::kShared ? Action::kHandOver : Action::kDelete, reason};
}

Decision DeleteAfterGrace(const Situation& s, Reason reason) {
  return s.history == History::kGraceOver ? DeleteNow(s, reason)
                                          : Decision{Action::kDeleteAfterGrace, reason};
}

// The trigger exists. Returns whether the rule deletes what it has stopped generating for it.
bool IsObsolete(const Situation& s) {
  // A condition such as "no such object exists yet" is meant to turn false.
  if (s.result == RuleResult::kNoMatchByOwnOutput) return false;
  // An object that has only dropped out of a `foreach` stays.
  if (s.Matches() && s.form == Form::kLoop) return false;
  // A result that depends on a lookup, the time or random values may be wrong for a moment. It
  // counts only once the trigger or the rule has changed too.
  const bool is_steady =
      IsAnyOf(s.result, RuleResult::kOthers, RuleResult::kNoMatch, RuleResult::kNoMatchByNamespace);
  if (s.matches_every_request &&
      (is_steady || s.IsByTrigger() || s.rule_change == RuleChange::kEdited))
    return true;
  // A clone is obsolete if its source still exists, but is no longer in the list that is cloned.
  return s.Matches() && s.source == Source::kPresent &&
         (s.history == History::kSourceEdited || s.form == Form::kCloneList);
}

Decision AfterDeletionOfTrigger(const Situation& s) {
  if (s.source == Source::kMissing) return DeleteAfterGrace(s, Reason::kSourceMissing);
  if (s.matches_every_request) return DeleteNow(s, Reason::kTriggerDeleted);
  if (s.result == RuleResult::kMissesObject) return {};
  return {Action::kLeave, Reason::kKeptByRule};
}

Decision WhileTriggerExists(const Situation& s) {
  if (s.Matches() && s.form == Form::kOneObject) return {Action::kLeave, Reason::kOtherName};
  if (s.source == Source::kOther) return {Action::kLeave, Reason::kOtherSource};
  if (s.source == Source::kMissing) return DeleteAfterGrace(s, Reason::kSourceMissing);
  if (s.result == RuleResult::kMissesObject) return {};
  // An unrelated update of the trigger does not cut a grace period short.
  if (s.HasPeriod()) return DeleteAfterGrace(s, Reason::kNoLongerGenerated);
  // An earlier leader can have held a deletion only if the rule deletes such objects.
  if (s.IsHeld() && (s.matches_every_request || s.Matches()))
    return DeleteAfterGrace(s, Reason::kNoLongerGenerated);
  if (!IsObsolete(s)) return {Action::kLeave, Reason::kKeptByRule};
  // Only a change of the trigger deletes at once. Any other cause may be a mistake in the rule, or
  // a lookup that is wrong for a moment.
  const bool has_other_cause =
      s.rule_change != RuleChange::kNone ||
      IsAnyOf(s.result, RuleResult::kNoMatchByNamespace, RuleResult::kNoMatchByLookup);
  return s.IsByTrigger() && !has_other_cause ? DeleteNow(s, Reason::kTriggerUnmatched)
                                             : DeleteAfterGrace(s, Reason::kNoLongerGenerated);
}

// An irreplaceable object is deleted only with its trigger, and only if nobody waits for its name.
// The exception is a password that an update has replaced. Any other object that grants no access
// outlives its trigger if another rule may want it, but cannot have it.
bool MustKeep(const UnwantedObject& o) {
  if (o.situation.event != TriggerEvent::kGone) return o.is_irreplaceable && !o.is_rotated_password;
  if (o.is_irreplaceable) return o.others.is_awaited || o.others.cannot_move;
  return o.others.cannot_move && !o.grants_access;
}

// Returns true if the trigger of an RBAC object has stopped matching the same conditions under
// which the rule generated it. No edit of the rule can then be the cause.
bool IsRevokedByTrigger(const UnwantedObject& o, const Situation& s) {
  return o.is_rbac && o.has_same_conditions && s.IsByTrigger() && s.result == RuleResult::kNoMatch;
}

// Returns the object's situation with the most likely cause of its change.
Situation WithLikelyCause(const UnwantedObject& o) {
  Situation s = o.situation;
  const bool is_gone = s.event == TriggerEvent::kGone;
  // A copy is judged like an original, to find out whether it must be listed.
  if (s.owner == Ownership::kCopy) s.owner = Ownership::kOwn;
  // The cause for which an object was kept is not checked again.
  if (o.was_kept && (MustKeep(o) || is_gone)) s.history = History::kGraceOver;
  // A newer rule or Namespace may be why the trigger no longer matches.
  if (!is_gone && (o.has_newer_rule || o.has_newer_namespace)) {
    if (s.result == RuleResult::kNoMatch) s.result = RuleResult::kNoMatchByNamespace;
    if (s.result == RuleResult::kNoMatchByTime) s.result = RuleResult::kNoMatchByLookup;
  }
  if (IsRevokedByTrigger(o, s)) s.rule_change = RuleChange::kNone;
  // If nothing but the trigger can have changed, access ends at once, even without an event.
  if (o.is_rbac && o.has_newer_trigger && s.event == TriggerEvent::kNone &&
      s.result == RuleResult::kNoMatch && !s.kyverno_compat)
    s.event = TriggerEvent::kChanged;
  return s;
}

// Corrects when the deletion happens.
Decision Scheduled(const UnwantedObject& o, const Situation& s, Decision deletion) {
  if (!IsAnyOf(deletion.action, Action::kDelete, Action::kDeleteAfterGrace)) return deletion;
  const bool is_unmatched = deletion.reason == Reason::kTriggerUnmatched;
  // Turning the prediction of Kyverno off must not itself delete anything.
  if (o.is_from_prediction)
    return {Action::kHoldDeletion, is_unmatched ? Reason::kNoLongerGenerated : deletion.reason,
            /*is_in_doubt=*/true};
  // An update of the trigger can run before the pass that follows an edit of the rule.
  if (is_unmatched && (o.has_newer_rule || o.has_edited_rule) && !IsRevokedByTrigger(o, s))
    deletion = {Action::kDeleteAfterGrace, Reason::kNoLongerGenerated};
  // An object that is going to be kept needs no grace period.
  if (deletion.action == Action::kDeleteAfterGrace && (MustKeep(o) || !o.has_grace_period))
    return DeleteNow(s, deletion.reason);
  return deletion;
}

// Returns why an object that its rule leaves alone is listed as unclaimed, if it is.
std::optional<Reason> WhyListed(const UnwantedObject& o, const Decision& decision) {
  if (o.may_have_other_name || o.situation.result == RuleResult::kNoMatchByOwnOutput)
    return std::nullopt;
  if (decision.reason == Reason::kKeptByRule) return Reason::kNoLongerGenerated;
  if (IsAnyOf(decision.reason, Reason::kOtherName, Reason::kOtherSource)) return decision.reason;
  return std::nullopt;
}

// A copy is never deleted. It is listed wherever an original would be deleted or listed, so that a
// wrong guess about its creator is never silent.
Treatment OfApparentCopy(const UnwantedObject& o, const Decision& of_original) {
  // Kubernetes, for example, copies the labels of a Service to its Endpoints.
  if (!o.names_controllers && !o.rule_can_generate_kind) return {};
  // A resync cannot always repeat the decision that an update of the trigger has led to.
  const bool stays_listed = o.was_listed_as_copy && of_original.reason == Reason::kKeptByRule;
  if (of_original.action != Action::kLeave || stays_listed)
    return {.listed_because = Reason::kIsCopy};
  return {.listed_because = o.names_controllers ? WhyListed(o, of_original) : std::nullopt};
}

Treatment OfLeftObject(const UnwantedObject& o, const Situation& s, const Decision& decision) {
  // A GeneratingPolicy with a selector deletes nothing here, but a part that was removed from it
  // can move to another policy.
  const bool is_dropped = decision.reason == Reason::kKeptByRule && s.IsCel() && s.Matches() &&
                          (s.result == RuleResult::kOthers || s.rule_change == RuleChange::kEdited);
  return {.decision = decision, .listed_because = WhyListed(o, decision), .is_offered = is_dropped};
}

// The deletion or handover is due, unless a user or another trigger wants the object.
Treatment OfDueObject(const UnwantedObject& o, const Decision& decision) {
  const bool deletes = decision.action == Action::kDelete;
  if (deletes && o.has_users_content && !o.grants_access) return {Step::kLeaveToUser, decision};
  const bool is_kept = deletes && MustKeep(o);
  const bool has_source = decision.reason != Reason::kSourceMissing;
  const bool is_gone = o.situation.event == TriggerEvent::kGone;
  // The watch shows a trigger's replacement before it shows the deletion.
  if (deletes && is_gone && o.grants_access && o.is_ahead_of_watch)
    return {Step::kDelete, decision, Wait::kWatch};
  // The labels must name the heir's kind and namespace, or it would later be taken for deleted.
  if (!deletes && !o.grants_access && o.others.heir && o.others.heir->may_be_unlisted)
    return {Step::kHandOver, decision, Wait::kWatch};
  // An object that grants access must go promptly, so it waits only for the rule's queued jobs.
  const bool goes_with_trigger = deletes && is_gone && !o.grants_access;
  const HeirCheck check = goes_with_trigger ? o.others.check_after_trigger : HeirCheck::kJobs;
  Treatment out{is_kept ? Step::kKeep : deletes ? Step::kDelete : Step::kHandOver, decision};
  // Triggers that are older than the rule may want the object, unless it is a clone without a
  // source. A kept object can find them in a later run, if a retry would draw new random names.
  if (deletes && o.others.may_have_unknown_heir && has_source &&
      !(is_kept && o.draws_random_values)) {
    out.wait = o.others.is_revocable ? Wait::kOlderTriggersOfRevocation : Wait::kOlderTriggers;
    if (goes_with_trigger && !is_kept) out.check = check;
  } else if (is_kept) {
    out.listed_because = decision.reason;
    out.is_offered = has_source;
  } else if (o.others.ended_check < check) {
    out.wait = Wait::kOtherTriggers;
    out.check = check;
    out.is_offered = check == HeirCheck::kOtherRules;
  }
  return out;
}

}  // namespace

std::optional<Step> ProtectionOf(const UnwantedObject& object) {
  if (object.is_taken_by_user) return Step::kLeaveToUser;
  if (object.lost_trigger_definition && !object.is_rbac) return Step::kSpare;
  if (object.is_edited_in_grace) return Step::kSuspendGracePeriod;
  if (object.may_lack_replacement) return Step::kAwaitReplacement;
  if (object.may_be_current) return Step::kKeepAsCurrent;
  return std::nullopt;
}

Decision DecideByCause(const Situation& situation) {
  if (situation.upkeep != Situation::Upkeep::kSynchronized)
    return {Action::kLeave, Reason::kNotSynchronized};
  if (const std::optional<Reason> lack = situation.LackOfProof()) return {Action::kLeave, *lack};
  return situation.event == TriggerEvent::kGone ? AfterDeletionOfTrigger(situation)
                                                : WhileTriggerExists(situation);
}

Treatment DecideTreatment(const UnwantedObject& object) {
  if (const std::optional<Step> protection = ProtectionOf(object)) return {*protection};
  const Situation situation = WithLikelyCause(object);
  // Decide returns the result of DecideByCause, or a hold in its place.
  const Decision cause = Decide(situation);
  if (object.situation.owner == Ownership::kCopy) return OfApparentCopy(object, cause);
  const Decision decision = Scheduled(object, situation, cause);
  // A hold or a grace period that began now would outlast the unreported change of the trigger.
  const Wait until_reported = object.is_ahead_of_watch ? Wait::kWatch : Wait::kNone;
  switch (decision.action) {
    case Action::kHoldDeletion:
      return {Step::kHold, decision, until_reported};
    case Action::kDeleteAfterGrace:
      return {Step::kDeleteAfterGrace, decision, until_reported};
    case Action::kDelete:
    case Action::kHandOver:
      return OfDueObject(object, decision);
    default:
      return OfLeftObject(object, situation, decision);
  }
}

}  // namespace portcullis::background
