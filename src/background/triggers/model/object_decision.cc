#include "background/triggers/model/object_decision.h"

#include <optional>

#include "background/triggers/model/deletion_decision.h"
#include "background/triggers/model/kyverno_prediction.h"

namespace portcullis::background {
namespace {

// Makes the decision for a cluster that has never run Kyverno. It inherits from Situation only to
// read the fields by their plain names.
class Decider : private Situation {
 public:
  explicit Decider(const Situation& situation) : Situation(situation) {}

  Decision Run() const {
    if (result == Result::kUnknown) return {};
    if (owner == Owner::kSource) return {Action::kLeave, Reason::kIsSource};
    if (upkeep == Upkeep::kRemoved) return OfRemovedRule();
    return IsWanted() ? OfWanted() : DecideByCause(*this);
  }

 private:
  Decision Overwrite() const {
    return {Action::kOverwrite, history == History::kReleased        ? Reason::kReleased
                                : IsByTrigger()                      ? Reason::kTriggerChanged
                                : rule_change == RuleChange::kEdited ? Reason::kRuleChanged
                                : IsEdited() || history == History::kSourceEdited
                                    ? Reason::kEdited
                                    : Reason::kDiffers};
  }

  Decision OfRemovedRule() const {
    if (const std::optional<Reason> lack = LackOfProof()) return {Action::kLeave, *lack};
    if (source != Source::kNone) return {Action::kLeave, Reason::kKeptByRule};
    return {history == History::kGraceOver ? Action::kDelete : Action::kDeleteAfterGrace,
            Reason::kRuleRemoved};
  }

  // Decides about an object whose name the rule generates now.
  Decision OfWanted() const {
    if (owner == Owner::kAdoptable) return {Action::kRelabel, Reason::kAdopted};
    const bool is_requested = event == Event::kRequested;
    if (upkeep != Upkeep::kSynchronized && !(upkeep == Upkeep::kOnRequest && is_requested))
      return {Action::kLeave, Reason::kNotSynchronized};
    // If several triggers generate one object, it belongs to the trigger that changed last.
    if (owner == Owner::kOtherTrigger && !is_requested)
      return {Action::kYield, Reason::kOfAnotherTrigger};
    if (owner == Owner::kForeign || owner == Owner::kAbandoned)
      return {Action::kRefuse, Reason::kNotGenerated};
    if (values != Values::kKept || history == History::kReleased) return Overwrite();
    if (!IsOwn()) return {Action::kYield, Reason::kKeepsValues};
    if (IsAnyOf(history, History::kEdited, History::kUpdateHeld)) return Overwrite();
    if (history == History::kMetadataEdited) return {Action::kRestoreMetadata, Reason::kEdited};
    return {Action::kLeave, Reason::kKeepsValues};
  }
};

}  // namespace

std::optional<Reason> Situation::LackOfProof() const {
  if (owner == Owner::kCopy) return Reason::kIsCopy;
  if (owner == Owner::kUnpaired) return Reason::kUnclaimed;
  return IsOwn() ? std::nullopt : std::optional(Reason::kNotGenerated);
}

Decision DecideWithoutHolds(const Situation& situation) { return Decider(situation).Run(); }

Decision WithStoredHold(const Situation& situation, const Decision& own) {
  using Ownership = Situation::Owner;
  const bool removes =
      IsAnyOf(own.action, Action::kDelete, Action::kDeleteAfterGrace, Action::kHandOver);
  if (situation.upkeep == Situation::Upkeep::kRemoved) {
    const bool was_due = removes || (own.reason == Reason::kKeptByRule &&
                                     situation.form == Situation::Form::kCloneList);
    return was_due && (situation.is_unknown_to_kyverno || situation.IsHeld())
               ? Decision{Action::kHoldDeletion, Reason::kRuleRemoved}
               : own;
  }
  if (situation.IsHeld()) {
    if (removes) return {Action::kHoldDeletion, own.reason, /*is_in_doubt=*/true};
    if (own.reason == Reason::kUnclaimed && situation.matches_every_request)
      return {Action::kHoldDeletion, Reason::kTriggerDeleted};
    if (IsAnyOf(own.reason, Reason::kOtherName, Reason::kOtherSource))
      return {Action::kHoldDeletion, Reason::kOtherName};
  }
  const bool wants_it = own.action == Action::kOverwrite ||
                        (own.action == Action::kRefuse && situation.owner == Ownership::kAbandoned);
  if (!wants_it) return own;
  const bool is_random = situation.values != Situation::Values::kRepeatable;
  if (situation.IsEdited() && situation.keeps_edits)
    return {Action::kHoldUpdate,
            is_random ? Reason::kEditOfRandomValues : Reason::kEditWithOperations};
  if (situation.history != Situation::History::kUpdateHeld) return own;
  if (situation.IsOwn())
    return {Action::kHoldUpdate, is_random ? Reason::kNeedsNewValues : Reason::kDifferedFirst};
  return {situation.owner == Ownership::kOtherTrigger ? Action::kYield : Action::kHoldUpdate,
          Reason::kOfAnotherTrigger};
}

Decision Decide(const Situation& situation) {
  if (const std::optional<Decision> predicted = PredictedDecision(situation)) return *predicted;
  return WithStoredHold(situation, DecideWithoutHolds(situation));
}

Decision DecideTarget(const TargetSituation& target) {
  if (target.is_of_cluster_policy) return {Action::kLeave, Reason::kOfClusterPolicy};
  if (target.is_released) return {Action::kOverwrite, Reason::kReleased};
  if (target.is_held) return {Action::kHoldUpdate, Reason::kDiffers, /*is_in_doubt=*/true};
  return PredictedHold(target).value_or(Decision{Action::kOverwrite, Reason::kDiffers});
}

std::string_view Explain(Reason reason) {
  switch (reason) {
    case Reason::kNoEvidence:
    case Reason::kCount:
      break;
    case Reason::kNotSynchronized:
      return "its rule does not synchronize";
    case Reason::kKeepsValues:
      return "it has random values or times, and nothing has changed";
    case Reason::kIsSource:
      return "it is the source of the rule's clones";
    case Reason::kIsCopy:
      return "it looks like a copy of a generated object: its managedFields do not show that "
             "Portcullis or Kyverno has created it";
    case Reason::kUnclaimed:
      return "its trigger is unknown";
    case Reason::kOfAnotherTrigger:
      return "it was generated for another trigger";
    case Reason::kNotGenerated:
      return "it was not generated by this rule";
    case Reason::kOfClusterPolicy:
      return "a cluster-wide policy generates it";
    case Reason::kKeptByRule:
      return "its rule keeps it";
    case Reason::kAdopted:
      return "this rule and trigger generate it now";
    case Reason::kTriggerChanged:
      return "its trigger was created or changed";
    case Reason::kRuleChanged:
      return "its rule has changed";
    case Reason::kEdited:
      return "it or its source was edited";
    case Reason::kDiffers:
      return "it differs from what its rule makes";
    case Reason::kReleased:
      return "it has the annotation portcullis/overwrite";
    case Reason::kTriggerDeleted:
      return "its trigger was deleted";
    case Reason::kTriggerUnmatched:
      return "its trigger has changed, and no longer generates it";
    case Reason::kSourceMissing:
      return "its source is missing";
    case Reason::kNoLongerGenerated:
      return "its rule no longer generates it";
    case Reason::kRuleRemoved:
      return "its rule was removed";
    case Reason::kOtherName:
      return "its rule now generates another object in its place";
    case Reason::kOtherSource:
      return "its rule now clones another source";
    case Reason::kOtherRole:
      return "its rule now binds another role, so it is created again";
    case Reason::kNeedsRequest:
      return "it is out of date, and its rule names operations or users, so only a request "
             "triggers it";
    case Reason::kDifferedFirst:
      return "it already differed from what its rule makes when Portcullis first compared them";
    case Reason::kEditWithOperations:
      return "it was edited, and its rule names operations";
    case Reason::kEditOfRandomValues:
      return "it was edited, and an update would replace its random values or times";
    case Reason::kNeedsNewValues:
      return "its trigger, rule or source has changed, and an update would replace its random "
             "values or times";
    case Reason::kMayBeMissed:
      return "it is out of date, perhaps through a request that filters or excluded users exempt";
    case Reason::kUnlisted:
      return "it was created after its trigger, or its policy has an empty selector, with which "
             "Kyverno finds no targets";
  }
  return "nothing is known about it";
}

}  // namespace portcullis::background
