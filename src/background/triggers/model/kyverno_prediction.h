#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_KYVERNO_PREDICTION_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_KYVERNO_PREDICTION_H_

// All that the controllers do differently while they predict what Kyverno would do (docs/holds.md).
// No other code in this directory reads that setting. Pure: callers read the cluster, and pass in
// what they have found.

#include <optional>
#include <string_view>

#include "background/evaluator.h"
#include "background/triggers/model/object_decision.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// The decision about a generated object, with a hold where Kyverno would leave it alone. Nullopt if
// the prediction is off.
std::optional<Decision> PredictedDecision(const Situation& situation);
// The hold of a target. Nullopt if the prediction is off, or Kyverno would change the target too.
std::optional<Decision> PredictedHold(const TargetSituation& target);

// What is known about the request behind one run of a generate rule.
struct RunEvidence {
  const RuleTask& task;
  bool is_creation = false;
  bool update_matches = false;  // the rule generates for a recorded update
  bool may_be_ignored = false;  // Kyverno may not have got the request
  bool is_exempt = false;       // it gets no request about the trigger

  // Whether Kyverno surely runs the rule for that request.
  bool RunsInKyverno() const;
  // Whether Kyverno would notice a change of the source of an object that the run has created, or
  // has found. `known` is null if the leader had not seen the object.
  bool FollowsSourceOfCreated(const doc::Value& source, bool has_existed) const;
  bool FollowsSourceOfFound(const doc::Value& source, const Downstream* known) const;
  // For a request, a classic rule in Kyverno gives its objects their labels again.
  bool RelabelsInKyverno() const { return !task.rule->is_cel() && RunsInKyverno(); }
};

// Answers whether Kyverno would have acted. While the prediction is off, the answers cause no hold.
class KyvernoPrediction {
 public:
  // `view` is borrowed.
  explicit KyvernoPrediction(const PolicyView& view)
      : view_(view), is_on_(view.kyverno_compat && !view.stops_predicting) {}

  Situation NewSituation() const { return {.kyverno_compat = is_on_}; }
  // Adds the evidence about an object that the rule generates.
  void DescribeWanted(const RunEvidence& run, const Downstream* known, Situation& out) const;
  // Adjusts `out` for an object that the rule no longer generates. If its policy was deleted and
  // created again, Kyverno would have deleted the object already. It then gets a whole grace
  // period, and no hold.
  void DescribeUnwanted(const Downstream& known, Situation& out) const {
    if (!is_on_ || !known.is_of_deleted_policy) return;
    out.kyverno_compat = false;
    if (out.IsByTrigger()) out.event = Situation::Event::kNone;
  }
  // `created` is the creation of the target.
  TargetSituation DescribeTarget(const RuleTask& task, const Moment& created, bool may_be_ignored,
                                 bool matches_in_kyverno) const;

  // Whether it needs the evidence that costs memory or requests, such as the last state of a
  // deleted trigger.
  bool NeedsEvidence() const { return is_on_; }
  // Kyverno acts on the DELETE request, and does not notice when the trigger finally goes. After a
  // rollback, nothing would delete an object that had waited for that.
  bool TakesTerminatingForDeleted() const { return is_on_; }
  bool MayIgnoreChangeOf(const ApiResource& resource, const doc::Value& trigger,
                         bool is_exempt) const;
  // For a GeneratingPolicy, Kyverno learns of edits from a watch, which no exemption limits.
  bool MayIgnoreEditsUnder(const TriggerRule& rule) const { return is_on_ && !rule.is_cel(); }
  // Whether an object with random values counts as edited, although no leader has seen it in sync.
  // That is safe only while edits are held, because undoing the edit would replace a password.
  bool HoldsOldEditOf(const RuleTask& task, const doc::Value& live) const {
    return is_on_ &&
           (HasBodyOfOthers(live) || (task.migration.needs_comparison && HasValueOfOthers(live)));
  }
  // Whether an object that the rule no longer generates has an edit that would be held if it did.
  bool KeepsEditOfUnwanted(const TriggerRule& rule, const Downstream& known,
                           const doc::Value& live) const;

  // Whether an object that differs from its rule is held when Portcullis first compares the two: at
  // a cut-over, after a takeover, or when marks are lost.
  bool HoldsUnfollowedObjects() const { return is_on_; }
  // Whether each run works out again which targets, and which objects of other triggers and rules,
  // are held. Otherwise those holds must be read from the journal.
  bool FindsHoldsAgain() const { return is_on_; }
  // Version 0.2 takes no restored object over, and an upgrade must not change those that it has
  // left.
  bool HoldsRestored(const RuleTask& task, const doc::Value& live) const {
    return is_on_ && CreationOf(live).seconds <= task.migration.upgraded_at;
  }
  // Whether a pass over existing triggers holds the rule's targets, or did until the switch.
  bool MayHaveHeldTargetsOf(const TriggerRule& rule) const {
    return view_.kyverno_compat && !rule.generates && rule.on_existing &&
           (rule.is_unlisted || rule.names_operations || !rule.runs_in_background);
  }
  // Whether an earlier release, which does not store that, has predicted Kyverno here.
  bool WasOnBeforeUpgrade() const { return view_.kyverno_compat; }
  // Whether the prediction has just ended for the rule. That must delete nothing.
  bool HasJustEnded(const RuleRecord& record) const { return !is_on_ && record.was_predicted; }
  void NoteUse(RuleRecord& record) const { record.was_predicted = record.was_predicted || is_on_; }
  // Whether a new leader holds the deletion of the objects of a rule that is gone: no leader has
  // seen the rule go, or its grace period began under the prediction.
  bool HoldsObjectsOfMissing(const RuleRecord& record) const {
    return is_on_ ? !record.is_removed : record.was_predicted && !record.has_ended;
  }
  // Whether the next leader must hold the deletions that it finds due for this trigger.
  bool FallsBehind(const RuleOutcome& outcome) const { return is_on_ && outcome.falls_behind; }

  // The next ones say whether Kyverno would not know an object as one of the rule, and so would not
  // delete it.

  // Each Loses function says whether Kyverno would lose track of an object, and so would never
  // delete it. This one is for an object that the run takes from another rule or trigger.
  bool LosesTakenOver(const RunEvidence& run) const { return is_on_ && !run.RelabelsInKyverno(); }
  // For an object from a backup. A GeneratingPolicy writes only what has the labels of its trigger.
  bool LosesRestored(const TriggerRule& rule) const { return is_on_ && rule.is_cel(); }
  // For an object from which somebody has removed the rule's labels.
  bool LosesUnlabelled(const Situation& situation, Action action, bool may_be_ignored) const;
  // For all objects of the rule, when Kyverno restarts.
  bool LosesAtStart(const TriggerRule& rule) const;
  // For all objects of a rule that now generates another name or clones another source.
  bool LosesAtEdit(const TriggerRule& rule, const RuleRecord& before) const;
  // For all objects of a removed rule. `policy` is what is left of its policy, or null.
  bool LosesAtRemoval(const doc::Value& policy) const;

  // For a warning: when Kyverno keeps an edit that Portcullis undoes. Empty if it never does.
  std::string_view WhenEditsWereKept(const TriggerRule& rule, bool has_doubts) const;

 private:
  const PolicyView& view_;
  const bool is_on_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_KYVERNO_PREDICTION_H_
