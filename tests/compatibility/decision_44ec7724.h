#ifndef PORTCULLIS_TESTS_COMPATIBILITY_DECISION_44EC7724_H_
#define PORTCULLIS_TESTS_COMPATIBILITY_DECISION_44EC7724_H_

// The decision about a generated object as release 44ec7724 made it. Do not edit it.

#include <cstdint>
#include <optional>

namespace portcullis::released {

struct Situation {
  enum class Form : std::uint8_t {
    kOneObject,  // a classic rule with `data` or `clone`
    kLoop,       // with `foreach`
    kCloneList,
    kCel,      // a GeneratingPolicy
    kTargets,  // a mutate-existing rule; the object is its target
    kCount
  };
  enum class Upkeep : std::uint8_t {
    kNone,
    kOnRequest,  // a GeneratingPolicy with server-side apply, but without `synchronize`
    kSynchronized,
    kRemoved,  // it is gone, and its last version asked for its objects to go too
    kCount
  };
  enum class RuleChange : std::uint8_t { kNone, kIntroduced, kEdited, kCount };
  // For which triggers Kyverno runs the rule when the policy is written, and every hour.
  enum class Refresh : std::uint8_t { kNone, kWithObjects, kAll, kCount };

  enum class Event : std::uint8_t {
    kNone,
    kChanged,    // the trigger was changed, but the rule waits for the recorded request
    kRequested,  // it was created or updated
    kGone,
    kCount
  };
  // What the rule makes of the trigger, as far as this object is concerned.
  enum class Result : std::uint8_t {
    kUnknown,    // an error or an exception, or the request that it needs is not known
    kGenerates,  // this object
    kRedraws,    // this object, but with new random values although nothing has changed
    kOthers,     // only other objects
    kOthersByLookup,
    kNoMatch,
    kNoMatchByTime,       // it reads the clock or random values
    kNoMatchByNamespace,  // it reads a Namespace that has changed since the object was written
    kNoMatchByLookup,
    kNoMatchByOwnOutput,  // a lookup has shown what this policy generated
    kMissesObject,        // something that it reads does not exist
    kCount
  };
  // Whether the rule would match in Kyverno now.
  enum class Heed : std::uint8_t {
    kNo,
    kWithoutRequest,  // as it runs after an edit of a policy, source or generated object
    kRequest,         // the request that created, updated or deleted the trigger
    kCount
  };

  enum class Source : std::uint8_t {
    kNone,  // the object is no clone
    kPresent,
    kMissing,
    kOther,  // it exists, but the rule clones something else now
    kCount
  };

  enum class Owner : std::uint8_t {
    kOwn,       // its labels name this rule and trigger
    kShared,    // the same, and another trigger generates it too
    kUnpaired,  // the same, but nothing shows that this trigger has existed
    kCopy,      // the same, but somebody else has made it
    kSource,    // of the rule's clones, whatever its labels say
    kOtherTrigger,
    kLostTrigger,  // another trigger of this rule, which is gone
    kAdoptable,    // of a rule that was just removed, or restored with its random values
    kAbandoned,    // of a rule that is gone
    kForeign,      // a target is foreign to a namespaced rule if a cluster-wide policy generates it
    kCount
  };
  enum class History : std::uint8_t {
    kInStep,
    kEdited,  // it or its source has just been changed
    kInGrace,
    kGraceOver,
    // The rest occur only with `kyverno_compat`.
    kBehind,     // an earlier run has not brought it up to date
    kUnseen,     // the same, and this leader has not seen the rule generate it
    kUntracked,  // Kyverno would notice neither an edit nor the loss of its source
    kHeld,       // its deletion is held
    kHeldWithoutSource,
    kReleased,  // it has kOverwriteAnnotation
    kCount
  };

  bool kyverno_compat = false;

  Form form = Form::kOneObject;
  Upkeep upkeep = Upkeep::kNone;
  RuleChange rule_change = RuleChange::kNone;
  Refresh refresh = Refresh::kNone;
  // Whether the rule matches every request that deletes the trigger, if that is gone, or else every
  // request that updates it.
  bool matches_every_request = false;

  Event event = Event::kNone;
  Result result = Result::kUnknown;
  Heed heed = Heed::kNo;

  Source source = Source::kNone;

  Owner owner = Owner::kForeign;
  History history = History::kInStep;

  // The rest matter only with `kyverno_compat`. Each can only turn an action into a hold.
  // Kyverno may not act on a change of the trigger: an excluded user may have made it, the trigger
  // is exempt, or the preconditions read more than the trigger.
  bool may_miss_trigger = false;
  // The same for a change of the object or its source. Of a target: Kyverno cannot list it.
  bool may_miss_object = false;
  // Kyverno would not know it as an object of this rule, until the rule writes it again.
  bool is_detached = false;
};

enum class Action : std::uint8_t {
  kLeave,
  kYield,    // leave it to another trigger
  kRefuse,   // leave it, and fail
  kRelabel,  // take it over, without changing its content
  kOverwrite,
  kHandOver,  // to another trigger that generates it
  kDelete,
  kDeleteAfterGrace,
  // Kyverno would leave it alone, so it is only listed.
  kHoldUpdate,
  kHoldDeletion,
};

enum class Reason : std::uint8_t {
  kNoEvidence,
  kNotSynchronized,
  kKeepsValues,
  kIsSource,
  kIsCopy,
  kUnclaimed,
  kOfAnotherTrigger,
  kNotGenerated,
  kOfClusterPolicy,
  kKeptByRule,
  kAdopted,
  kTriggerChanged,
  kRuleChanged,
  kEdited,
  kDiffers,
  kReleased,
  kTriggerDeleted,
  kTriggerUnmatched,
  kSourceMissing,
  kNoLongerGenerated,
  kRuleRemoved,
  kOtherName,
  kOtherSource,
  kNeedsRequest,
  kUntracked,
  kMayBeMissed,
  kDetached,
  kUnlisted,
  kCount
};

struct Decision {
  Action action = Action::kLeave;
  Reason reason = Reason::kNoEvidence;
  // Kyverno may or may not do what is held, or would not have taken the object over.
  bool is_in_doubt = false;

  bool operator==(const Decision&) const = default;
};

template <typename T, typename... Rest>
bool IsAnyOf(T value, Rest... rest) {
  return ((value == rest) || ...);
}

// Paths in comments are those of Kyverno 1.19, below pkg/.
class Decider : private Situation {
 public:
  explicit Decider(const Situation& situation) : Situation(situation) {
    if (may_miss_trigger && heed == Heed::kRequest) heed = Heed::kNo;
    // Kyverno learns of these changes from a watch (background/gpol/dynamic_watcher.go).
    if (IsCel()) may_miss_object = false;
  }

  Decision Run() const {
    if (result == Result::kUnknown) return {};
    if (form == Form::kTargets) return OfTarget();
    if (owner == Owner::kSource) return {Action::kLeave, Reason::kIsSource};
    if (upkeep == Upkeep::kRemoved) return OfRemovedRule();
    const bool is_wanted =
        event != Event::kGone && IsAnyOf(result, Result::kGenerates, Result::kRedraws);
    const Decision own = is_wanted ? OfWanted() : OfUnwanted();
    if (!kyverno_compat) return own;
    if (own.action == Action::kOverwrite) {
      const std::optional<Reason> obstacle = WhyKyvernoWouldNotOverwrite();
      if (!obstacle) return own;
      return {owner == Owner::kOtherTrigger ? Action::kYield : Action::kHoldUpdate, *obstacle};
    }
    if (IsAnyOf(own.action, Action::kDelete, Action::kDeleteAfterGrace, Action::kHandOver))
      return KyvernoWouldDelete() ? own : Decision{Action::kHoldDeletion, own.reason};
    if (own.action == Action::kRelabel)
      return {own.action, own.reason,
              IsCel() || heed == Heed::kNo || (heed != Heed::kRequest && refresh != Refresh::kAll)};
    const bool is_unlabelled = IsAnyOf(own.reason, Reason::kOtherName, Reason::kOtherSource) &&
                               (is_detached || rule_change == RuleChange::kIntroduced || IsHeld());
    if (is_unlabelled || (own.reason == Reason::kUnclaimed && IsHeld()))
      return {Action::kHoldDeletion, is_unlabelled ? Reason::kOtherName : Reason::kTriggerDeleted};
    return own;
  }

 private:
  bool IsCel() const { return form == Form::kCel; }
  bool IsOwn() const {
    return IsAnyOf(owner, Owner::kOwn, Owner::kShared, Owner::kUnpaired, Owner::kCopy);
  }
  bool HasPeriod() const { return IsAnyOf(history, History::kInGrace, History::kGraceOver); }
  bool IsHeld() const {
    return IsAnyOf(history, History::kUnseen, History::kHeld, History::kHeldWithoutSource);
  }
  bool IsByTrigger() const { return IsAnyOf(event, Event::kChanged, Event::kRequested); }
  bool Matches() const { return IsAnyOf(result, Result::kOthers, Result::kOthersByLookup); }

  Decision Overwrite() const {
    return {Action::kOverwrite, history == History::kReleased        ? Reason::kReleased
                                : IsByTrigger()                      ? Reason::kTriggerChanged
                                : rule_change == RuleChange::kEdited ? Reason::kRuleChanged
                                : history == History::kEdited        ? Reason::kEdited
                                                                     : Reason::kDiffers};
  }
  Decision DeleteNow(Reason reason) const {
    return {owner == Owner::kShared ? Action::kHandOver : Action::kDelete, reason};
  }
  Decision DeleteAfterGrace(Reason reason) const {
    return history == History::kGraceOver ? DeleteNow(reason)
                                          : Decision{Action::kDeleteAfterGrace, reason};
  }
  // Why the object must not be deleted, whatever has happened to its rule, trigger or source.
  std::optional<Reason> LackOfProof() const {
    if (owner == Owner::kCopy) return Reason::kIsCopy;
    if (owner == Owner::kUnpaired) return Reason::kUnclaimed;
    return IsOwn() ? std::nullopt : std::optional(Reason::kNotGenerated);
  }

  Decision OfTarget() const {
    if (result != Result::kGenerates) return {};
    if (owner == Owner::kForeign) return {Action::kLeave, Reason::kOfClusterPolicy};
    if (!kyverno_compat || history == History::kReleased) return Overwrite();
    if (may_miss_object) return {Action::kHoldUpdate, Reason::kUnlisted};
    if (may_miss_trigger && rule_change == RuleChange::kNone)
      return {Action::kHoldUpdate, Reason::kMayBeMissed};
    return heed == Heed::kNo ? Decision{Action::kHoldUpdate, Reason::kNeedsRequest} : Overwrite();
  }

  Decision OfRemovedRule() const {
    if (const std::optional<Reason> lack = LackOfProof()) return {Action::kLeave, *lack};
    if (source != Source::kNone && !(kyverno_compat && form == Form::kCloneList))
      return {Action::kLeave, Reason::kKeptByRule};
    // Kyverno deletes what a GeneratingPolicy has in its memory (background/gpol).
    if (kyverno_compat && (is_detached || (IsCel() && IsHeld())))
      return {Action::kHoldDeletion, Reason::kRuleRemoved};
    return {history == History::kGraceOver ? Action::kDelete : Action::kDeleteAfterGrace,
            Reason::kRuleRemoved};
  }

  // The rule generates an object of this name.
  Decision OfWanted() const {
    if (owner == Owner::kAdoptable) return {Action::kRelabel, Reason::kAdopted};
    if (result == Result::kRedraws)
      return {IsOwn() ? Action::kLeave : Action::kYield, Reason::kKeepsValues};
    const bool is_requested = event == Event::kRequested;
    // Kyverno rewrites what a GeneratingPolicy has made whenever it runs (cel/libs/context.go).
    const bool is_rewritten =
        kyverno_compat && IsCel() && IsOwn() &&
        ((is_requested && !may_miss_trigger) || rule_change != RuleChange::kNone);
    if (upkeep != Upkeep::kSynchronized && !(upkeep == Upkeep::kOnRequest && is_requested) &&
        !is_rewritten)
      return {Action::kLeave, Reason::kNotSynchronized};
    // Of several triggers with one object, the one that changed last has it.
    if (owner == Owner::kOtherTrigger && !is_requested)
      return {Action::kYield, Reason::kOfAnotherTrigger};
    if (owner == Owner::kForeign || (owner == Owner::kAbandoned && (!kyverno_compat || IsCel())))
      return {Action::kRefuse, Reason::kNotGenerated};
    return Overwrite();
  }

  // The rule has generated the object, and does not now.
  Decision OfUnwanted() const {
    if (upkeep != Upkeep::kSynchronized) return {Action::kLeave, Reason::kNotSynchronized};
    if (const std::optional<Reason> lack = LackOfProof()) return {Action::kLeave, *lack};
    const bool is_gone = event == Event::kGone;
    if (!is_gone && Matches() && form == Form::kOneObject)
      return {Action::kLeave, Reason::kOtherName};
    if (!is_gone && source == Source::kOther) return {Action::kLeave, Reason::kOtherSource};
    if (source == Source::kMissing) return DeleteAfterGrace(Reason::kSourceMissing);
    if (is_gone && matches_every_request) return DeleteNow(Reason::kTriggerDeleted);
    if (result == Result::kMissesObject) return {};
    // An unrelated update of the trigger does not cut a period short.
    if (HasPeriod() || history == History::kHeld)
      return DeleteAfterGrace(Reason::kNoLongerGenerated);
    if (is_gone || !IsObsolete()) return {Action::kLeave, Reason::kKeptByRule};
    // The real cause may be a lookup that is wrong for a moment, or a mistake in the rule.
    if (!IsByTrigger() || rule_change == RuleChange::kEdited ||
        IsAnyOf(result, Result::kNoMatchByNamespace, Result::kNoMatchByLookup))
      return DeleteAfterGrace(Reason::kNoLongerGenerated);
    return DeleteNow(Reason::kTriggerUnmatched);
  }

  bool IsObsolete() const {
    // A condition such as "no such object exists yet" turns false by generating.
    if (result == Result::kNoMatchByOwnOutput || (Matches() && form == Form::kLoop)) return false;
    const bool is_steady =
        IsAnyOf(result, Result::kOthers, Result::kNoMatch, Result::kNoMatchByNamespace);
    if (matches_every_request && (is_steady || IsByTrigger() || rule_change == RuleChange::kEdited))
      return true;
    // Its source has left a list.
    return Matches() && source == Source::kPresent &&
           (history == History::kEdited || form == Form::kCloneList);
  }

  // Kyverno deletes a clone at the request that deletes its source, and never looks again.
  bool KyvernoSawSourceGo() const {
    return HasPeriod() ||
           (rule_change != RuleChange::kIntroduced && !may_miss_object &&
            !IsAnyOf(history, History::kUnseen, History::kUntracked, History::kHeldWithoutSource));
  }

  std::optional<Reason> WhyKyvernoWouldNotOverwrite() const {
    const auto unless = [](bool would, Reason reason) {
      return would ? std::nullopt : std::optional(reason);
    };
    if (history == History::kReleased) return std::nullopt;
    // A GeneratingPolicy writes only what has the labels of its trigger (cel/libs/context.go).
    if (!IsOwn() || is_detached) {
      const bool is_run =
          heed == Heed::kRequest ||
          (heed != Heed::kNo && refresh == Refresh::kAll && rule_change != RuleChange::kNone);
      return unless(!IsCel() && is_run, IsOwn() ? Reason::kDetached : Reason::kOfAnotherTrigger);
    }
    if (heed == Heed::kRequest) return std::nullopt;
    // It would have deleted the clone of the source that was replaced.
    if (source == Source::kMissing && KyvernoSawSourceGo() && history != History::kBehind)
      return std::nullopt;
    // Without a request there is no operation to match (background/common/context.go).
    if (heed == Heed::kNo) return Reason::kNeedsRequest;
    // Of a classic rule only `data` is refreshed (policy/generate.go), and a GeneratingPolicy that
    // is new takes its objects as they are (policy/gpol.go).
    const bool is_refreshed = refresh == Refresh::kAll || (refresh == Refresh::kWithObjects &&
                                                           (IsCel() || source == Source::kNone));
    const bool is_taken_as_it_is =
        rule_change == RuleChange::kIntroduced && IsCel() && refresh != Refresh::kAll;
    if (rule_change != RuleChange::kNone && is_refreshed && !is_taken_as_it_is) return std::nullopt;
    if (history == History::kUntracked) return Reason::kUntracked;
    if (source == Source::kOther) return Reason::kOtherSource;
    // What it has missed, it makes up for when it refreshes the rule, every hour.
    if (!is_refreshed && (may_miss_object || (may_miss_trigger && history != History::kEdited)))
      return Reason::kMayBeMissed;
    if (history == History::kEdited) return std::nullopt;
    // Only an edit that the watch has missed can have made the difference.
    return unless(rule_change == RuleChange::kNone && (is_refreshed || source != Source::kNone) &&
                      (history == History::kInStep || HasPeriod()),
                  Reason::kDiffers);
  }

  // For an object that would be deleted without `kyverno_compat`.
  bool KyvernoWouldDelete() const {
    if (HasPeriod()) return true;  // this was decided when the period began
    if (is_detached) return false;
    if (source == Source::kMissing && (event != Event::kGone || IsCel()))
      return KyvernoSawSourceGo();
    if (!matches_every_request || (may_miss_trigger && event != Event::kNone)) return false;
    // A classic rule finds its objects by their labels, so an earlier hold does not matter.
    if (event == Event::kGone)
      return heed != Heed::kNo && (!IsHeld() || (heed == Heed::kRequest && !IsCel()));
    if (IsHeld() || rule_change == RuleChange::kIntroduced) return false;
    // It deletes all objects of a GeneratingPolicy that is edited (policy/gpol.go). A classic rule
    // deletes only if it matched the old version of the trigger and does not match the new one
    // (engine/background.go).
    if (rule_change == RuleChange::kEdited) return IsCel();
    return IsByTrigger() &&
           (Matches() ? IsCel() : IsAnyOf(result, Result::kNoMatch, Result::kNoMatchByTime));
  }
};

}  // namespace portcullis::released

#endif  // PORTCULLIS_TESTS_COMPATIBILITY_DECISION_44EC7724_H_
