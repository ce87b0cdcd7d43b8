#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_EVALUATION_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_EVALUATION_H_

// The base class for one run of a generate or mutate-existing rule for one trigger, such as a new
// Namespace. The policy engine needs an admission request, so this class takes one that the webhook
// has recorded, or makes one up from the trigger. It then evaluates the rule, and a subclass writes
// the resulting objects. A run blocks on the API server, so use it within a single job.
//
// Some members ask what Kyverno would have done. During a migration, the controllers leave a change
// to the user if Kyverno would not have made it (docs/holds.md).

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "background/triggers/model/kyverno_prediction.h"
#include "background/triggers/model/rule_task.h"
#include "background/triggers/run/target_pages.h"

namespace portcullis::background {

class RuleEvaluation {
 public:
  // Everything that these fields refer to must outlive the run.
  struct Inputs {
    const Writer& writer;
    const PolicyView& view;
    const RuleTask& task;
    // The UID of the trigger.
    const std::string& uid;
    // Receives the results of the run.
    RuleOutcome& out;
  };

  explicit RuleEvaluation(const Inputs& inputs)
      : writer_(inputs.writer),
        view_(inputs.view),
        task_(inputs.task),
        rule_(*inputs.task.rule),
        out_(inputs.out),
        evaluator_(writer_.client, view_, Evaluator::Use::kWrite),
        pages_(writer_.client, writer_.tenant, evaluator_.secrets()) {}
  virtual ~RuleEvaluation() = default;

  // Evaluates the rule and writes its objects. `object` is the trigger as it is in the cluster. It
  // is null if the trigger is gone, or if the task has a recorded request.
  base::Result<void> Run(const ObjectRef& trigger, const doc::Value& object);
  // Returns `text` with the values of the Secrets that the run has read masked out.
  std::string Masked(std::string text) { return evaluator_.secrets().Masked(std::move(text)); }

 protected:
  // Runs before the rule is evaluated for a trigger that exists.
  virtual base::Result<void> OnTriggerRead(const ObjectRef& trigger, const doc::Value& stored) = 0;
  // Runs after the evaluation, to act on the engine's result in `answer_`.
  virtual base::Result<void> OnEvaluated() = 0;
  // Runs instead of the evaluation if the trigger was deleted. `stored` is the trigger if it is
  // still terminating, and otherwise null.
  virtual base::Result<void> OnTriggerDeleted(const ObjectRef& /*trigger*/,
                                              const doc::Value& /*stored*/) {
    return {};
  }
  // Writes one object that the rule has generated or mutated.
  virtual base::Result<void> Write(const policy::ProducedObject& produced) = 0;

  // Returns whether the rule runs for any of these Cause bits, such as kCreated.
  bool Has(unsigned causes) const { return task_.Has(causes); }
  // Returns whether the rule runs for a request about the trigger, as opposed to a resync, say.
  bool IsFresh() const { return task_.IsFresh(); }
  const doc::Value& TriggerObject() const {
    return request_.object.is_null() ? request_.old_object : request_.object;
  }
  // Returns the objects that a synchronized rule has generated for this trigger in earlier runs.
  const std::vector<Downstream>& downstreams() const { return task_.state.objects; }
  // Returns true if a watch has shown the deletion of the trigger, and Kyverno would have acted on
  // it.
  base::Result<bool> SawDeletion(const ObjectRef& trigger, const doc::Value& stored,
                                 const std::string& uid);
  // Returns whether Kyverno may ignore a request about `object`, because of an excluded user or a
  // filter. Pass null for `object` if only its resource is known.
  base::Result<bool> MayBeMissed(const ApiResource& resource, const doc::Value& object);
  // Returns whether Kyverno may have ignored an edit of the generated object `live`, or the
  // deletion of the object from which it was cloned.
  base::Result<bool> MayMissObject(const ObjectRef& ref, const doc::Value& live);
  // Returns whether the namespace `ns` is going away, so that the run can skip creating objects in
  // it. A namespace that is already gone counts only if it contained the trigger.
  bool IsLeaving(const std::string& ns);
  // Evaluates the rule for `request_`, and notes its results and errors in `out_`.
  base::Result<void> EvaluateRequest();
  // Evaluates a `request_` that generated objects earlier. If that was an UPDATE which the rule no
  // longer matches, it is tried as a CREATE, because a rule for creations still wants those
  // objects.
  base::Result<void> EvaluateEarlierRequest();
  // Evaluates the rule for `request` into `answer_`, without changing `out_`.
  base::Result<void> RunEngine(const match::AdmissionRequest& request,
                               const policy::Reconciling& reconciling);
  // Returns the ObjectRef::Key of each of the rule's objects in `answer_`.
  std::set<std::string> ProducedKeys();
  // Calls Write for each of the rule's objects in `answer_`, and goes on after a failure.
  void WriteProduced();
  // Sets the run's error. Only a transient error replaces an earlier one, as it is retried for
  // longer.
  void NoteFailure(const base::Error& error);
  void NoteWait(Wait wait) { out_.wait = std::max(out_.wait, wait); }
  // Notes in `out_` that the run has written `object`.
  void Written(const doc::Value& object);

  const Writer& writer_;
  const PolicyView& view_;
  const KyvernoPrediction prediction_{view_};
  const RuleTask& task_;
  const TriggerRule& rule_;
  RuleOutcome& out_;
  base::Arena arena_;
  Evaluator evaluator_;
  TargetPages pages_;
  match::AdmissionRequest request_;
  // The run has read a newer trigger than the watch has shown, so the task's causes may be
  // incomplete. A deletion that the watch lacks counts only during the quick retries, so that a
  // broken watch cannot keep access from ending.
  bool is_ahead_of_watch_ = false;
  engine::Answer answer_;
  // The rule has never applied to the trigger, for example because the trigger is older. The run
  // may then take existing objects over, but creates none.
  bool only_adopts_ = false;
  // A PolicyException covers the trigger.
  bool is_excepted_ = false;
  // The trigger is exempt from admission, for example through a resource filter.
  bool is_exempt_ = false;
  // The trigger's change may have come from a request that Kyverno ignores.
  bool may_miss_trigger_ = false;

 private:
  base::Result<void> OnTerminating(const ObjectRef& trigger, const doc::Value& object);
  // Returns whether the rule synchronizes and a PolicyException covers the trigger.
  base::Result<bool> IsExcepted(const match::AdmissionRequest& request);
  // Evaluates the rule into `answer_`. Returns false if it needs a request that is not known.
  base::Result<bool> Evaluate(const ObjectRef& trigger, const doc::Value& object);
  // Chooses whose recorded request to use for the trigger `object`. The candidates are the
  // *predecessors*: rules that this one may replace, as when policies are merged. The first choice
  // is one whose objects this rule generates too, and the fallback is UndisputedPredecessor.
  //
  // Only a retry can use the chosen request, so a choice is noted in `out_` and makes the run
  // wait. If two first choices have conflicting requests, the error is kDuplicate.
  base::Result<void> ChoosePredecessor(const doc::Value& object);
  // Parses a recorded or stored request. If it has unfinished requests, the result is the last of
  // those that the rule matches. `object` is the trigger as it is now.
  base::Result<match::AdmissionRequest> ChooseRequest(const std::string& text,
                                                      const doc::Value& object);
  // Evaluates the rule with the predecessor's request. Returns the ObjectRef::Key of each generated
  // object that the predecessor has given up.
  base::Result<std::set<std::string>> WantedObjectsOf(const Predecessor& predecessor,
                                                      const doc::Value& object);
  // Evaluates the rule for a made-up request without a user, and sets RuleOutcome::likely_objects.
  base::Result<void> FindLikelyObjects(const ObjectRef& trigger, const doc::Value& object);
  // Returns whether the rule's `match` selects the request, whatever its preconditions say.
  base::Result<bool> Selects(const match::AdmissionRequest& request);
};

std::unique_ptr<RuleEvaluation> NewGenerateRun(const RuleEvaluation::Inputs& inputs);
std::unique_ptr<RuleEvaluation> NewMutateExistingRun(const RuleEvaluation::Inputs& inputs);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_EVALUATION_H_
