// Decides what to do with a generated object during a migration from Kyverno. It starts from our
// own decision, and *holds* an update or deletion (leaves it to the user) if Kyverno would not make
// it. Paths in comments are those of Kyverno 1.19, below pkg/.

#include "background/triggers/model/kyverno_prediction.h"

#include <cstdint>

#include "background/excluded_users.h"

namespace portcullis::background {
namespace {

class Predictor : private Situation {
 public:
  explicit Predictor(const Situation& situation) : Situation(situation) {}

  Decision Run() const {
    const Decision own = DecideWithoutHolds(Widened());
    if (own.action == Action::kRestoreMetadata) return {Action::kLeave, Reason::kKeepsValues};
    // A user has edited an object with random values, and its rule is gone. The update stays held,
    // even after the creation of a trigger that would take the object over.
    if (own.action == Action::kYield && owner == Owner::kAbandoned && history == History::kEdited)
      return {Action::kHoldUpdate, Reason::kEditOfRandomValues};
    if (own.action == Action::kOverwrite) {
      const std::optional<Reason> obstacle = WhyUpdateIsHeld();
      if (!obstacle) return own;
      return {owner == Owner::kOtherTrigger ? Action::kYield : Action::kHoldUpdate, *obstacle};
    }
    if (IsAnyOf(own.action, Action::kDelete, Action::kDeleteAfterGrace, Action::kHandOver))
      return SawCauseOfDeletion(own.reason) ? own : Decision{Action::kHoldDeletion, own.reason};
    if (IsAnyOf(own.reason, Reason::kOtherName, Reason::kOtherSource) &&
        (is_unknown_to_kyverno || rule_change == RuleChange::kIntroduced))
      return {Action::kHoldDeletion, Reason::kOtherName};
    return own.action == Action::kLeave ? WithStoredHold(*this, own) : own;
  }

 private:
  // Where Kyverno deletes or overwrites more than our controllers, this returns a changed situation
  // in which they do the same.
  Situation Widened() const {
    Situation out = *this;
    if (upkeep == Upkeep::kRemoved) {
      if (form == Form::kCloneList) out.source = Source::kNone;
    } else if (IsWanted()) {
      // Kyverno rewrites what a GeneratingPolicy has made whenever it runs (cel/libs/context.go).
      const bool runs =
          (event == Event::kRequested && saw_trigger_change) || rule_change != RuleChange::kNone;
      if (runs && IsCel() && IsOwn() && values == Values::kRepeatable)
        out.upkeep = Upkeep::kSynchronized;
      if (owner == Owner::kAbandoned && !IsCel()) out.owner = Owner::kLostTrigger;
    }
    return out;
  }

  // Takes an object that would be overwritten if Kyverno were not predicted. Returns why the update
  // is held, or nullopt.
  std::optional<Reason> WhyUpdateIsHeld() const {
    if (history == History::kReleased) return std::nullopt;
    const bool is_random = values != Values::kRepeatable;
    if (!IsOwn()) {
      // A GeneratingPolicy writes only what has the labels of its trigger (cel/libs/context.go).
      const bool stays_with_other = owner == Owner::kOtherTrigger && (IsCel() || IsEdited());
      const bool has_cause = event == Event::kRequested || rule_change != RuleChange::kNone;
      if (stays_with_other || !has_cause || history == History::kUpdateHeld)
        return Reason::kOfAnotherTrigger;
    }
    if (history == History::kUpdateHeld)
      return is_random ? Reason::kNeedsNewValues : Reason::kDifferedFirst;
    if (!is_random)
      return IsEdited() && keeps_edits ? std::optional(Reason::kEditWithOperations) : std::nullopt;
    if (history == History::kEdited) return Reason::kEditOfRandomValues;
    return KyvernoWouldDrawAgain() ? std::nullopt : std::optional(Reason::kNeedsNewValues);
  }

  // Returns true if Kyverno would certainly draw new random values. A new password cannot be taken
  // back, so it needs as much certainty as a deletion.
  bool KyvernoWouldDrawAgain() const {
    if (is_unknown_to_kyverno || (IsCel() && !IsOwn())) return false;
    if (saw_trigger_change) return true;
    return reruns_in_kyverno && IsOwn() &&
           (rule_change == RuleChange::kEdited ||
            (history == History::kSourceEdited && saw_source));
  }

  // Takes an object that would be deleted for `reason` if Kyverno were not predicted. Returns true
  // if this leader has seen a cause for which Kyverno would delete it too.
  bool SawCauseOfDeletion(Reason reason) const {
    // When a GeneratingPolicy is removed, Kyverno deletes only the objects that it has in its
    // memory (background/gpol).
    if (upkeep == Upkeep::kRemoved) return !is_unknown_to_kyverno && !(IsCel() && IsHeld());
    // If the object has a grace period, the cause was checked when that period began.
    if (HasPeriod()) return true;
    if (is_unknown_to_kyverno) return false;
    const bool is_older = IsHeld() || rule_change == RuleChange::kIntroduced;
    if (reason == Reason::kSourceMissing && (event != Event::kGone || IsCel()))
      return saw_source && !is_older;
    if (!matches_every_request) return false;
    // A classic rule finds its objects by their labels, so an earlier hold does not matter.
    if (event == Event::kGone) return saw_trigger_change && !(IsHeld() && IsCel());
    if (is_older) return false;
    // Kyverno deletes all objects of a GeneratingPolicy that is edited (policy/gpol.go). A classic
    // rule deletes only if it matched the old version of the trigger and does not match the new one
    // (engine/background.go).
    if (rule_change == RuleChange::kEdited)
      return IsCel() && saw_rule_edit && event == Event::kNone;
    return saw_trigger_change && IsByTrigger() &&
           (Matches() ? IsCel() : IsAnyOf(result, Result::kNoMatch, Result::kNoMatchByTime));
  }
};

// Returns true if a classic rule in Kyverno would mistake the clone source for a generated object,
// and so would not follow its changes.
bool TakesForDownstream(const TriggerRule& rule, const doc::Value& source) {
  return !rule.is_cel() && !source.is_null() &&
         LabelsOf(source).StringAt(kManagedByLabel) == "kyverno";
}

}  // namespace

std::optional<Decision> PredictedDecision(const Situation& situation) {
  if (!situation.kyverno_compat) return std::nullopt;
  Decision out = Predictor(situation).Run();
  if (out.action == Action::kHoldDeletion) {
    Situation seen = situation;
    seen.saw_trigger_change = seen.saw_source = seen.saw_rule_edit = true;
    out.is_in_doubt = Predictor(seen).Run().action != out.action;
  }
  return out;
}

std::optional<Decision> PredictedHold(const TargetSituation& target) {
  if (!target.kyverno_compat) return std::nullopt;
  if (target.is_unlisted)
    return Decision{Action::kHoldUpdate, Reason::kUnlisted, target.matches_in_kyverno};
  if (target.may_be_exempt)
    return Decision{Action::kHoldUpdate, Reason::kMayBeMissed, target.matches_in_kyverno};
  if (!target.matches_in_kyverno) return Decision{Action::kHoldUpdate, Reason::kNeedsRequest};
  return std::nullopt;
}

bool RunEvidence::RunsInKyverno() const {
  const TriggerRule& rule = *task.rule;
  const bool is_updated = task.Has(kUpdated) && !rule.has_unsteady_conditions &&
                          (!rule.names_operations || rule.after_update == Deletes::kAlways);
  return !may_be_ignored &&
         (!task.request.empty() || update_matches || task.Has(kCreated) || is_updated);
}

// Kyverno remembers the objects of a GeneratingPolicy by UID. When it restores a deleted clone, it
// does not note the new UID, and so stops following the source
// (background/gpol/dynamic_watcher.go).
bool RunEvidence::FollowsSourceOfCreated(const doc::Value& source, bool has_existed) const {
  const bool is_restored = task.rule->is_cel() && !task.IsFresh() &&
                           !task.Has(kRuleChanged | kTriggerChanged | kUpdateRecorded) &&
                           (has_existed || !task.Has(kSourceChanged | kIntroduced));
  return !is_restored && !TakesForDownstream(*task.rule, source);
}

bool RunEvidence::FollowsSourceOfFound(const doc::Value& source, const Downstream* known) const {
  const bool stays_restored = known != nullptr && known->is_confirmed && !known->saw_source &&
                              task.rule->is_cel() && !task.IsFresh() && !task.Has(kRuleChanged);
  return !stays_restored && !TakesForDownstream(*task.rule, source);
}

void KyvernoPrediction::DescribeWanted(const RunEvidence& run, const Downstream* known,
                                       Situation& out) const {
  if (!is_on_) return;
  const TriggerRule& rule = *run.task.rule;
  out.keeps_edits = out.keeps_edits || rule.names_operations;
  out.reruns_in_kyverno = rule.RerunsInKyverno() && !run.is_exempt;
  out.saw_trigger_change = run.RunsInKyverno() && (!rule.is_volatile || run.is_creation ||
                                                   !run.task.request.empty() || run.update_matches);
  out.saw_source = known != nullptr && known->saw_source;
}

TargetSituation KyvernoPrediction::DescribeTarget(const RuleTask& task, const Moment& created,
                                                  bool may_be_ignored,
                                                  bool matches_in_kyverno) const {
  // Kyverno gives a trigger up after five quick attempts (background/common/util.go).
  constexpr std::int64_t kSecondsOfAttempts = 2;
  const bool is_late =
      task.overdue_since != 0 && created.seconds > task.overdue_since + kSecondsOfAttempts;
  return {.kyverno_compat = is_on_,
          .is_unlisted = task.rule->is_unlisted || is_late,
          .may_be_exempt = may_be_ignored && !task.Has(kExisting),
          .matches_in_kyverno = matches_in_kyverno};
}

bool KyvernoPrediction::MayIgnoreChangeOf(const ApiResource& resource, const doc::Value& trigger,
                                          bool is_exempt) const {
  return is_on_ && (is_exempt || MayBeOfExcludedUser(view_, resource, trigger));
}

bool KyvernoPrediction::KeepsEditOfUnwanted(const TriggerRule& rule, const Downstream& known,
                                            const doc::Value& live) const {
  if (!is_on_ || !(rule.is_volatile || rule.names_operations)) return false;
  const Fingerprint now = Fingerprint::Of(live);
  if (known.synced.is_known()) return known.synced.body != now.body;
  return HasValueOfOthers(live) ||
         (known.synced.layout && known.synced.layout->body != now.layout->body);
}

bool KyvernoPrediction::LosesUnlabelled(const Situation& situation, Action action,
                                        bool may_be_ignored) const {
  return is_on_ && (may_be_ignored || situation.keeps_edits || action != Action::kOverwrite);
}

// After a start, Kyverno finds a GeneratingPolicy's objects by listing its triggers.
bool KyvernoPrediction::LosesAtStart(const TriggerRule& rule) const {
  return is_on_ && rule.is_unlisted;
}

// Kyverno takes its labels off the objects of a rule that gets another target or source
// (policy/generate.go, unlabelDownstream).
bool KyvernoPrediction::LosesAtEdit(const TriggerRule& rule, const RuleRecord& before) const {
  return is_on_ && before.target_digest != 0 && before.target_digest != rule.target_digest;
}

// Kyverno ignores edits of a policy that does not run in the background
// (policy/policy_controller.go, updatePolicy).
bool KyvernoPrediction::LosesAtRemoval(const doc::Value& policy) const {
  return is_on_ && !policy.is_null() && !RunsInBackground(policy);
}

std::string_view KyvernoPrediction::WhenEditsWereKept(const TriggerRule& rule,
                                                      bool has_doubts) const {
  return is_on_ ? WhenKyvernoKeepsEdits(rule, has_doubts) : std::string_view();
}

}  // namespace portcullis::background
