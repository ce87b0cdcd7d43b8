#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_OBJECT_DECISION_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_OBJECT_DECISION_H_

// The one function that decides whether a rule deletes or overwrites an object that exists. It is
// pure: callers read the cluster, describe what they have found, and carry the decision out.
// object_decision_test.cc states the invariants, and checks them for every situation.

#include <cstdint>
#include <string_view>

namespace portcullis::background {

// Each enum ends with kCount, so that the test can go through all values.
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

Decision Decide(const Situation& situation);

// Completes "... because": "its source is missing".
std::string_view Explain(Reason reason);

// Allows one update that is held.
inline constexpr std::string_view kOverwriteAnnotation = "portcullis/overwrite";

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_OBJECT_DECISION_H_
