#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_OBJECT_DECISION_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_OBJECT_DECISION_H_

// Decides whether a rule overwrites, deletes or leaves an existing object. For example, if a
// synchronized rule has generated a Secret for a Namespace (the trigger) and a user edits the
// Secret, Decide returns kOverwrite with the reason kEdited. The functions are pure: the caller
// reads the cluster, fills in a Situation, and carries out the Decision.
//
// During a migration, the controllers *predict* what Kyverno would do, and *hold* an update or
// deletion that Kyverno would not make: they leave the object alone and list it for the user
// (docs/holds.md). A *grace period* is a delay before a deletion, in case its cause goes away.

#include <cstdint>
#include <optional>
#include <string_view>

namespace portcullis::background {

template <typename T, typename... Rest>
bool IsAnyOf(T value, Rest... rest) {
  return ((value == rest) || ...);
}

enum class Reason : std::uint8_t;

// All that Decide knows about one generated object, its rule and its trigger. Each enum ends with
// kCount, so that object_decision_test.cc can check every combination.
struct Situation {
  // How the rule is written. A *classic* rule is one of a ClusterPolicy or Policy.
  enum class Form : std::uint8_t {
    // A classic rule with `data` or `clone`.
    kOneObject,
    // A classic rule with `foreach`.
    kLoop,
    kCloneList,
    // A GeneratingPolicy.
    kCel,
    kCount
  };
  // When the rule updates or deletes the objects that it has generated.
  enum class Upkeep : std::uint8_t {
    kNone,
    // A GeneratingPolicy with server-side apply but no `synchronize` updates at each request.
    kOnRequest,
    kSynchronized,
    // The rule was removed, and its last version asked for its objects to be deleted with it.
    kRemoved,
    kCount
  };
  // Says whether the rule runs because it is new (kIntroduced) or has been edited.
  enum class RuleChange : std::uint8_t { kNone, kIntroduced, kEdited, kCount };

  // What has just happened to the trigger.
  enum class Event : std::uint8_t {
    kNone,
    // The trigger was changed, perhaps by a request that the rule does not match.
    kChanged,
    // The trigger was created or updated by a request for which the rule runs.
    kRequested,
    kGone,
    kCount
  };
  // The result of evaluating the rule for the trigger, as far as it concerns this object.
  enum class Result : std::uint8_t {
    // The rule has failed, a PolicyException applies, or the rule needs a request that is not
    // known.
    kUnknown,
    // The rule generates this object.
    kGenerates,
    // The rule matches, but does not generate this object.
    kOthers,
    // Like kOthers, but the result depends on an API lookup, the time or random values.
    kOthersByLookup,
    kNoMatch,
    // The rule does not match, and it reads the clock or random values.
    kNoMatchByTime,
    // The rule does not match, and the rule or the trigger's Namespace is newer than the object.
    kNoMatchByNamespace,
    // The rule does not match, and it has looked up other objects.
    kNoMatchByLookup,
    // The rule does not match, and a lookup has returned an object that its own policy generated.
    kNoMatchByOwnOutput,
    // An object that the rule looks up does not exist.
    kMissesObject,
    kCount
  };

  // The state of the object from which this object was cloned.
  enum class Source : std::uint8_t {
    // The object is not a clone.
    kNone,
    kPresent,
    kMissing,
    // The rule now clones from another namespace or kind.
    kOther,
    kCount
  };

  // Whom the object belongs to. The labels of a generated object name one rule and one trigger.
  enum class Owner : std::uint8_t {
    // The object belongs to this rule and trigger.
    kOwn,
    // Like kOwn, but the rule generates the same object for another trigger too.
    kShared,
    // The labels name this trigger, which is gone, but no leader saw both exist at the same time.
    kUnpaired,
    // The labels name this rule and trigger, but somebody else may have created the object.
    kCopy,
    // The rule clones from this object, so its labels do not matter.
    kSource,
    // The object belongs to another trigger of this rule.
    kOtherTrigger,
    // The object belongs to another trigger of this rule, and that trigger is gone.
    kLostTrigger,
    // This rule may take the object over by relabelling it: its rule has just stopped generating
    // it, or it was restored from a backup and has random values.
    kAdoptable,
    // The object was left behind by a rule that no longer exists.
    kAbandoned,
    // The object belongs to a user, or to another rule that keeps it.
    kForeign,
    kCount
  };
  // What has happened to the object since it last agreed with its rule.
  enum class History : std::uint8_t {
    kInSync,
    // Nobody has edited the object, but its source has just changed.
    kSourceEdited,
    // Somebody has edited the labels or annotations, and nothing else.
    kMetadataEdited,
    kEdited,
    kInGrace,
    kGraceOver,
    // An update is held, for example because the object differed when Portcullis first saw it.
    kUpdateHeld,
    // This leader holds the deletion, or an earlier leader may have held it.
    kDeletionHeld,
    // A user has approved an update with kOverwriteAnnotation.
    kReleased,
    kCount
  };
  // Says whether the object's random values and times, such as a password, are due to be replaced.
  enum class Values : std::uint8_t {
    // The rule uses neither random values nor the time.
    kRepeatable,
    // Nothing has happened that calls for new values.
    kKept,
    // New values are due, because a request has matched, or the rule or the source has changed.
    kOutdated,
    kCount
  };

  // True if the controllers predict what Kyverno would do.
  bool kyverno_compat = false;

  Form form = Form::kOneObject;
  Upkeep upkeep = Upkeep::kNone;
  RuleChange rule_change = RuleChange::kNone;
  // If the trigger is gone, this says whether the rule matches every DELETE of it. Otherwise it
  // says whether the rule matches every UPDATE, which no GeneratingPolicy with a selector does.
  bool matches_every_request = false;

  Event event = Event::kNone;
  Result result = Result::kUnknown;
  Values values = Values::kRepeatable;
  Source source = Source::kNone;
  Owner owner = Owner::kForeign;
  History history = History::kInSync;

  // The remaining fields serve the prediction. When it is off, only `keeps_edits` and
  // `is_unknown_to_kyverno` are read, so that earlier holds stay in place.
  //
  // A user's edit of the object is held instead of undone. That is so if the edit is held already,
  // or if Kyverno is predicted and the rule is a classic one that names `operations`.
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

  // Returns whether the rule still generates the object.
  bool IsWanted() const { return event != Event::kGone && result == Result::kGenerates; }
  bool IsCel() const { return form == Form::kCel; }
  bool IsOwn() const {
    return IsAnyOf(owner, Owner::kOwn, Owner::kShared, Owner::kUnpaired, Owner::kCopy);
  }
  bool HasPeriod() const { return IsAnyOf(history, History::kInGrace, History::kGraceOver); }
  bool IsHeld() const { return history == History::kDeletionHeld; }
  bool IsEdited() const { return IsAnyOf(history, History::kMetadataEdited, History::kEdited); }
  bool IsByTrigger() const { return IsAnyOf(event, Event::kChanged, Event::kRequested); }
  // Returns whether the rule matches the trigger without generating this object.
  bool Matches() const { return IsAnyOf(result, Result::kOthers, Result::kOthersByLookup); }
  // Returns why the object must not be deleted, whatever has happened to its rule, trigger or
  // source. Returns nullopt if it may be.
  std::optional<Reason> LackOfProof() const;
};

// A target that a mutate-existing rule would change.
struct TargetSituation {
  // True if the controllers predict what Kyverno would do.
  bool kyverno_compat = false;
  // The mutating policy is namespaced, and a cluster-wide policy has generated the target.
  bool is_of_cluster_policy = false;
  // A user has approved the change with kOverwriteAnnotation.
  bool is_released = false;
  // Kyverno would not have found the target.
  bool is_unlisted = false;
  // The rule runs because of a request that Kyverno may have ignored.
  bool may_be_exempt = false;
  // False if Kyverno would not run the rule now, for example for lack of a request.
  bool matches_in_kyverno = true;
  // An earlier run has held the change, and no request has ended that hold.
  bool is_held = false;
};

enum class Action : std::uint8_t {
  kLeave,
  // Leave the object to another trigger.
  kYield,
  // Leave the object, and report that its name is taken.
  kRefuse,
  // Take the object over, without changing its content.
  kRelabel,
  // Undo an edit of the labels or annotations, and keep the random values.
  kRestoreMetadata,
  kOverwrite,
  // Instead of deleting the object, relabel it for another trigger that generates it.
  kHandOver,
  kDelete,
  kDeleteAfterGrace,
  // Both holds leave the object alone, and list it for the user.
  kHoldUpdate,
  kHoldDeletion,
};

// Why an action was chosen. Explain returns the text that users see.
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
  // The change is held as a precaution: Kyverno might have made it after all.
  bool is_in_doubt = false;

  bool operator==(const Decision&) const = default;
};

// Returns what the controllers would do in a cluster that has never run Kyverno.
Decision DecideWithoutHolds(const Situation& situation);
// Returns a hold if the object is held already, because holds outlast the prediction. Otherwise
// returns `own`, which is the result of DecideWithoutHolds.
Decision WithStoredHold(const Situation& situation, const Decision& own);
// Returns the final decision about a generated object, including old and new holds.
Decision Decide(const Situation& situation);
// Returns whether to write a mutated target, hold the change, or leave the target alone.
Decision DecideTarget(const TargetSituation& target);

// Returns a clause that can follow "because" in a message, such as "its source is missing".
std::string_view Explain(Reason reason);

// A user sets this annotation to "true" on an object to approve one held update.
inline constexpr std::string_view kOverwriteAnnotation = "portcullis/overwrite";

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_OBJECT_DECISION_H_
