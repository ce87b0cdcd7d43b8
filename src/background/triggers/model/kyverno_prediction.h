#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_KYVERNO_PREDICTION_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_KYVERNO_PREDICTION_H_

// Predicts whether Kyverno would update or delete an object, so that a migration from Kyverno
// changes nothing unexpectedly. If Kyverno would not, the controllers *hold* the change: they leave
// the object alone and list it for the user (docs/holds.md). For example, Kyverno never undoes an
// edit of a generated Secret if the rule names `operations`, so that update is held.
//
// The prediction is on with --kyverno-compat, until --predict-kyverno=false ends it. Nothing here
// calls the API server. A *classic* rule is one of a ClusterPolicy or Policy, and a *run* evaluates
// one rule for one trigger. `live` is a generated object as it is in the cluster, and `known` is
// what the leader remembers about it, or null if the leader has not seen it.

#include <optional>
#include <string_view>

#include "background/evaluator.h"
#include "background/triggers/model/object_decision.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// Returns what to do with a generated object, which is a hold where Kyverno would leave it alone.
// Returns nullopt if the prediction is off.
std::optional<Decision> PredictedDecision(const Situation& situation);
// Returns a hold if Kyverno would not change this target of a mutate-existing rule. Returns nullopt
// if Kyverno would change it, or if the prediction is off.
std::optional<Decision> PredictedHold(const TargetSituation& target);

// What is known about the admission request that has caused one run of a generate rule.
struct RunEvidence {
  const RuleTask& task;
  // The request has created the trigger.
  bool is_creation = false;
  // The webhook has recorded an update of the trigger, and the rule matches that update.
  bool update_matches = false;
  // Kyverno may have ignored the request, for example because it came from an excluded user.
  bool may_be_ignored = false;
  // Kyverno ignores all requests about this trigger, for example because of a resource filter.
  bool is_exempt = false;

  // Returns whether Kyverno would certainly run the rule for the request.
  bool RunsInKyverno() const;
  // Returns whether Kyverno would notice changes of `source` for a clone that the run has created.
  // `has_existed` is true if the run has restored a deleted clone.
  bool FollowsSourceOfCreated(const doc::Value& source, bool has_existed) const;
  // Returns whether Kyverno would notice changes of `source` for a clone that already existed.
  bool FollowsSourceOfFound(const doc::Value& source, const Downstream* known) const;
  // Returns whether Kyverno would put its labels on the generated objects again, as a classic rule
  // does for each request.
  bool RelabelsInKyverno() const { return !task.rule->is_cel() && RunsInKyverno(); }
};

// Answers the controllers' questions about what Kyverno would do. While the prediction is off, it
// only keeps earlier holds in place.
class KyvernoPrediction {
 public:
  // `view` has the settings, and must outlive this object.
  explicit KyvernoPrediction(const PolicyView& view)
      : view_(view), is_on_(view.kyverno_compat && !view.stops_predicting) {}

  Situation NewSituation() const { return {.kyverno_compat = is_on_}; }
  // Fills in the Kyverno-related fields of `out`, for an object that the rule still generates.
  void DescribeWanted(const RunEvidence& run, const Downstream* known, Situation& out) const;
  // Adjusts `out` for an object that the rule no longer generates. If the policy was deleted and
  // created again, Kyverno would have deleted the object already. The deletion is then not held,
  // but only delayed by the usual grace period.
  void DescribeUnwanted(const ObjectFacts& facts, Situation& out) const {
    if (!is_on_ || !facts.is_of_deleted_policy) return;
    out.kyverno_compat = false;
    if (out.IsByTrigger()) out.event = Situation::Event::kNone;
  }
  // Returns the input of PredictedHold for a target that was created at `created`.
  TargetSituation DescribeTarget(const RuleTask& task, const Moment& created, bool may_be_ignored,
                                 bool matches_in_kyverno) const;

  // Returns whether callers must collect the facts that only the prediction needs, such as the last
  // state of a deleted trigger. They cost memory or API calls.
  bool NeedsEvidence() const { return is_on_; }
  // Returns whether a trigger counts as deleted while it still waits for finalizers. Kyverno acts
  // on the DELETE request, and does not notice when the trigger finally disappears.
  bool TakesTerminatingForDeleted() const { return is_on_; }
  // Returns whether Kyverno may have ignored the trigger's last change, because the trigger is
  // exempt from admission or an excluded user may have made the change.
  bool MayIgnoreChangeOf(const ApiResource& resource, const doc::Value& trigger,
                         bool is_exempt) const;
  // Returns whether Kyverno can miss an edit of the rule's objects. Under a classic rule, it misses
  // the edits that are exempt from admission. Under a GeneratingPolicy, its watch shows them all.
  bool MayIgnoreEditsUnder(const TriggerRule& rule) const { return is_on_ && !rule.is_cel(); }
  // `live` has random values, such as a password, and this leader has not compared it with its rule
  // yet. Returns whether managedFields show an old edit by a user, so that the update is held.
  // Without the prediction it returns false, because undoing the edit would replace the password.
  bool HoldsOldEditOf(const RuleTask& task, const doc::Value& live) const {
    return is_on_ &&
           (HasBodyOfOthers(live) || (task.migration.needs_comparison && HasValueOfOthers(live)));
  }
  // The rule no longer generates `live`, but may do so again later. Returns whether `live` has a
  // user's edit that the rule must then keep.
  bool KeepsEditOfUnwanted(const TriggerRule& rule, const Downstream& known,
                           const doc::Value& live) const;

  // An object is *unfollowed* until Portcullis first compares it with its rule, for example just
  // after replacing Kyverno. Returns whether to hold the update if that comparison finds a
  // difference.
  bool HoldsUnfollowedObjects() const { return is_on_; }
  // Returns whether a run can find its holds again by predicting Kyverno. If not, the caller must
  // look up the holds that earlier runs have stored.
  bool FindsHoldsAgain() const { return is_on_; }
  // `live` was restored from a backup. Returns whether its update may be held because the restore
  // happened before the upgrade from Portcullis 0.2. That release left restored objects alone, and
  // upgrading must not change them.
  bool HoldsRestored(const RuleTask& task, const doc::Value& live) const {
    return is_on_ && CreationOf(live).seconds <= task.migration.upgraded_at;
  }
  // Portcullis 0.2 did not store which targets of a mutate-existing rule it held. Returns whether
  // it may have held any for this rule.
  bool MayHaveHeldTargetsOf(const TriggerRule& rule) const {
    return view_.kyverno_compat && !rule.generates && rule.on_existing &&
           (rule.is_unlisted || rule.names_operations || !rule.runs_in_background);
  }
  // Portcullis 0.2 did not store whether the prediction was on. Returns whether to assume so.
  bool WasOnBeforeUpgrade() const { return view_.kyverno_compat; }
  // Returns whether the prediction is off, but was on when `record` was stored. The caller then
  // holds the deletions that are due, because turning the prediction off must delete nothing.
  bool HasJustEnded(const RuleRecord& record) const { return !is_on_ && record.was_predicted; }
  // If the prediction is on, notes that in the rule's stored record.
  void NoteUse(RuleRecord& record) const { record.was_predicted = record.was_predicted || is_on_; }
  // A new leader has found the stored `record` of a rule, but the rule itself is missing. Returns
  // whether to hold the rule's objects instead of deleting them:
  // - With the prediction, they are held if no leader saw the rule being removed.
  // - Without it, they are held if the rule last ran with the prediction and still awaits cleanup.
  bool HoldsObjectsOfMissing(const RuleRecord& record) const {
    return is_on_ ? !record.is_removed : record.was_predicted && !record.has_ended;
  }
  // A trigger *falls behind* when a run leaves its objects out of date, for example because of a
  // PolicyException. Returns whether to store that fact. The next leader then holds those objects
  // instead of deleting them.
  bool FallsBehind(const RuleOutcome& outcome) const { return is_on_ && outcome.falls_behind; }

  // Each Loses function returns whether Kyverno would lose track of a generated object, and so
  // would never delete it.
  //
  // The run has taken an object from another rule or trigger by relabelling it. Kyverno loses that
  // object, unless Kyverno would have relabelled it too.
  bool LosesTakenOver(const RunEvidence& run) const { return is_on_ && !run.RelabelsInKyverno(); }
  // Kyverno loses an object of a GeneratingPolicy that is restored from a backup, because its
  // labels name the old trigger.
  bool LosesRestored(const TriggerRule& rule) const { return is_on_ && rule.is_cel(); }
  // Somebody has removed the rule's labels from an object. Kyverno loses the object, unless Kyverno
  // would put the labels back.
  bool LosesUnlabelled(const Situation& situation, Action action, bool may_be_ignored) const;
  // When Kyverno restarts, it loses the objects of a policy whose triggers it cannot list.
  bool LosesAtStart(const TriggerRule& rule) const;
  // Kyverno loses the objects of a rule that is edited to generate or clone another object.
  bool LosesAtEdit(const TriggerRule& rule, const RuleRecord& before) const;
  // A rule was removed from `policy`. Kyverno overlooks that edit, and loses the rule's objects, if
  // the policy does not run in the background. Pass null if the whole policy was deleted.
  bool LosesAtRemoval(const doc::Value& policy) const;

  // Portcullis undoes some edits of generated objects that Kyverno kept. Returns a phrase for a
  // warning, saying when Kyverno kept them, or "" if it never did. Set `has_doubts` if Kyverno
  // would have lost track of some of the rule's objects.
  std::string_view WhenEditsWereKept(const TriggerRule& rule, bool has_doubts) const;

 private:
  const PolicyView& view_;
  const bool is_on_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_KYVERNO_PREDICTION_H_
