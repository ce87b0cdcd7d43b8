#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_OBJECT_DECISION_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_OBJECT_DECISION_H_

// The functions that decide whether a rule deletes or overwrites an object that exists. They are
// pure: callers read the cluster, describe what they have found, and carry the decision out.
// object_decision_test.cc states the invariants, and checks them for every situation.

#include <cstdint>
#include <string_view>

namespace portcullis::background {

template <typename T, typename... Rest>
bool IsAnyOf(T value, Rest... rest) {
  return ((value == rest) || ...);
}

// All that Decide knows about one generated object, its rule and its trigger. Each enum ends with
// kCount, so that the test can go through all values.
struct Situation {
  enum class Form : std::uint8_t {
    kOneObject,  // a classic rule with `data` or `clone`
    kLoop,       // with `foreach`
    kCloneList,
    kCel,  // a GeneratingPolicy
    kCount
  };
  // When the rule updates or deletes the objects that it has generated.
  enum class Upkeep : std::uint8_t {
    kNone,
    kOnRequest,  // a GeneratingPolicy with server-side apply, but without `synchronize`
    kSynchronized,
    kRemoved,  // it is gone, and its last version asked for its objects to go too
    kCount
  };
  enum class RuleChange : std::uint8_t { kNone, kIntroduced, kEdited, kCount };

  // What has just happened to the trigger.
  enum class Event : std::uint8_t {
    kNone,
    kChanged,    // the trigger was changed, perhaps by a request that the rule does not match
    kRequested,  // it was created or updated
    kGone,
    kCount
  };
  // What the rule makes of the trigger, as far as this object is concerned.
  enum class Result : std::uint8_t {
    kUnknown,    // an error or an exception, or the request that it needs is not known
    kGenerates,  // this object
    kOthers,     // only other objects
    // Only other objects, but the result depends on a lookup, the time or random values.
    kOthersByLookup,
    kNoMatch,
    kNoMatchByTime,       // it reads the clock or random values
    kNoMatchByNamespace,  // it reads a Namespace that has changed since the object was written
    kNoMatchByLookup,
    kNoMatchByOwnOutput,  // a lookup has shown what this policy generated
    kMissesObject,        // something that it reads does not exist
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
    kOwn,  // its labels name this rule and trigger
    // It has those labels, and another trigger generates it too.
    kShared,
    // It has those labels, but nothing shows that this trigger has ever existed.
    kUnpaired,
    // It has those labels, but somebody else has made it.
    kCopy,
    kSource,  // of the rule's clones, whatever its labels say
    kOtherTrigger,
    kLostTrigger,  // another trigger of this rule, which is gone
    // Another rule has just given it up, or it was restored with its random values.
    kAdoptable,
    kAbandoned,  // of a rule that is gone
    // It belongs to a user, or to another rule that keeps it.
    kForeign,
    kCount
  };
  // What has happened to the object since it last agreed with its rule.
  enum class History : std::uint8_t {
    kInSync,
    kSourceEdited,    // nobody has edited the object, but its source has just changed
    kMetadataEdited,  // somebody has edited its labels or annotations, and nothing else
    kEdited,
    kInGrace,
    kGraceOver,
    kUpdateHeld,    // it may have differed before Portcullis followed it
    kDeletionHeld,  // by this leader, or perhaps by an earlier one
    kReleased,      // it has kOverwriteAnnotation
    kCount
  };
  // What an update would do to the random values and times of the object.
  enum class Values : std::uint8_t {
    kRepeatable,  // the rule has none
    kKept,        // nothing has happened that calls for new ones
    kOutdated,    // the rule has matched a request, or it or its source has changed
    kCount
  };

  bool kyverno_compat = false;  // only kyverno_prediction.cc sets and reads it

  Form form = Form::kOneObject;
  Upkeep upkeep = Upkeep::kNone;
  RuleChange rule_change = RuleChange::kNone;
  // Whether the rule matches every request that deletes the trigger, if that is gone, or else every
  // request that updates it.
  bool matches_every_request = false;

  Event event = Event::kNone;
  Result result = Result::kUnknown;
  Values values = Values::kRepeatable;
  Source source = Source::kNone;
  Owner owner = Owner::kForeign;
  History history = History::kInSync;

  // The rest are evidence for the prediction. Without it, the first and the last stand for holds
  // that it has left.

  // An edit of the object is held instead of undone. That is so if it is held already, or if
  // Kyverno is predicted and the rule is a classic one that names `operations`.
  bool keeps_edits = false;
  // Kyverno runs the rule again, without a request, when the rule or its source changes.
  bool reruns_in_kyverno = false;
  // This leader has seen the trigger's deletion, or the request that has changed what the rule
  // generates. A change that may have been exempt from admission does not count.
  bool saw_trigger_change = false;
  // This leader has seen the source exist, so its watch has shown every change since.
  bool saw_source = false;
  // This leader has had an earlier version of the rule.
  bool saw_rule_edit = false;
  // Kyverno may not know the object as one of this rule. That forbids its deletion.
  bool is_unknown_to_kyverno = false;

  bool IsWanted() const { return event != Event::kGone && result == Result::kGenerates; }
  bool IsCel() const { return form == Form::kCel; }
  bool IsOwn() const {
    return IsAnyOf(owner, Owner::kOwn, Owner::kShared, Owner::kUnpaired, Owner::kCopy);
  }
  bool HasPeriod() const { return IsAnyOf(history, History::kInGrace, History::kGraceOver); }
  bool IsHeld() const { return history == History::kDeletionHeld; }
  bool IsEdited() const { return IsAnyOf(history, History::kMetadataEdited, History::kEdited); }
  bool IsByTrigger() const { return IsAnyOf(event, Event::kChanged, Event::kRequested); }
  bool Matches() const { return IsAnyOf(result, Result::kOthers, Result::kOthersByLookup); }
};

// A target that a mutate-existing rule would change.
struct TargetSituation {
  bool kyverno_compat = false;
  bool is_of_cluster_policy = false;  // a cluster-wide policy generates it, and this one is not
  bool is_released = false;           // it has kOverwriteAnnotation
  bool is_unlisted = false;           // Kyverno would not have found it
  bool may_be_exempt = false;         // the cause is a request that Kyverno may have ignored
  bool matches_in_kyverno = true;     // false: there it needs a request, and this run has none
  bool is_held = false;               // by an earlier run, and no request has come since
};

enum class Action : std::uint8_t {
  kLeave,
  kYield,            // leave it to another trigger
  kRefuse,           // leave it, and fail
  kRelabel,          // take it over, without changing its content
  kRestoreMetadata,  // undo an edit of its labels or annotations, and keep its random values
  kOverwrite,
  kHandOver,  // to another trigger that generates it
  kDelete,
  kDeleteAfterGrace,
  // It is left alone and listed; see docs/holds.md.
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
  kDifferedFirst,
  kEditWithOperations,
  kEditOfRandomValues,
  kNeedsNewValues,
  kNeedsRequest,
  kMayBeMissed,
  kUnlisted,
  kOtherRole,
  kCount
};

struct Decision {
  Action action = Action::kLeave;
  Reason reason = Reason::kNoEvidence;
  // For a held deletion or target: it is not certain that Kyverno would have left it alone.
  bool is_in_doubt = false;

  bool operator==(const Decision&) const = default;
};

// What the controllers do in a cluster that has never run Kyverno.
Decision DecideWithoutHolds(const Situation& situation);
// Returns a hold if the object is held already, because only its user ends that. Otherwise returns
// `own`, the result of DecideWithoutHolds.
Decision WithStoredHold(const Situation& situation, const Decision& own);
// The decision, with those holds and with what kyverno_prediction.h changes about it.
Decision Decide(const Situation& situation);
Decision DecideTarget(const TargetSituation& target);

// Completes "... because": "its source is missing".
std::string_view Explain(Reason reason);

// Allows one update that is held.
inline constexpr std::string_view kOverwriteAnnotation = "portcullis/overwrite";

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_OBJECT_DECISION_H_
