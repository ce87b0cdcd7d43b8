#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_EVALUATION_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_EVALUATION_H_

// What generate and mutate-existing rules share in RunRule: finding the request to evaluate, and
// collecting the results. Blocks; one thread.

#include <memory>
#include <string>
#include <utility>

#include "background/triggers/model/kyverno_prediction.h"
#include "background/triggers/model/rule_task.h"
#include "background/triggers/run/target_pages.h"

namespace portcullis::background {

class RuleEvaluation {
 public:
  // All are borrowed.
  struct Inputs {
    const Writer& writer;
    const PolicyView& view;
    const RuleTask& task;
    const std::string& uid;  // of the trigger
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

  base::Result<void> Run(const ObjectRef& trigger, const doc::Value& object);
  std::string Masked(std::string text) { return evaluator_.secrets().Masked(std::move(text)); }

 protected:
  // Runs before the rule is evaluated for a trigger that exists.
  virtual base::Result<void> OnTriggerRead(const ObjectRef& /*trigger*/,
                                           const doc::Value& /*stored*/) {
    return {};
  }
  // Acts on `answer_`.
  virtual base::Result<void> OnEvaluated() = 0;
  // `stored` is the trigger while finalizers or its grace period still hold it, and else null.
  virtual base::Result<void> OnTriggerDeleted(const ObjectRef& /*trigger*/,
                                              const doc::Value& /*stored*/) {
    return {};
  }
  virtual base::Result<void> Write(const policy::ProducedObject& produced) = 0;

  bool Has(unsigned causes) const { return task_.Has(causes); }
  bool IsFresh() const { return task_.IsFresh(); }
  const doc::Value& TriggerObject() const {
    return request_.object.is_null() ? request_.old_object : request_.object;
  }
  const std::vector<Downstream>& downstreams() const { return task_.state.objects; }
  // Whether a watch has shown the deletion of the trigger, and Kyverno would have acted on it.
  base::Result<bool> SawDeletion(const ObjectRef& trigger, const doc::Value& stored,
                                 const std::string& uid);
  // Whether Kyverno may ignore a request about the object; it is null if only its kind is known.
  base::Result<bool> MayBeMissed(const ApiResource& resource, const doc::Value& object);
  // Whether Kyverno may have ignored the request that edited the object or deleted its source.
  base::Result<bool> MayMissObject(const ObjectRef& ref, const doc::Value& live);
  // Whether nothing needs to be created in the namespace, because it is being deleted or went with
  // the trigger.
  bool IsLeaving(const std::string& ns);
  base::Result<void> EvaluateRequest();
  base::Result<void> RunEngine(const match::AdmissionRequest& request,
                               const policy::Reconciling& reconciling);
  void WriteProduced();
  void NoteFailure(const base::Error& error);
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
  // The trigger has changed since the watch reported it, so the causes may lack that change.
  bool is_ahead_of_watch_ = false;
  engine::Answer answer_;
  // The rule has never applied to the trigger, for example because the trigger is older. The run
  // may then take existing objects over, but creates none.
  bool only_adopts_ = false;
  bool is_excepted_ = false;
  bool is_exempt_ = false;  // Kyverno's webhooks get no request about the trigger
  // The trigger's change may have come from a request that Kyverno ignores.
  bool may_miss_trigger_ = false;

 private:
  base::Result<void> OnTerminating(const ObjectRef& trigger, const doc::Value& object);
  // Whether an exception covers the trigger.
  base::Result<bool> IsExcepted(const match::AdmissionRequest& request);
  // Evaluates the rule into `answer_`. Returns false if it needs a request that is not known.
  base::Result<bool> Evaluate(const ObjectRef& trigger, const doc::Value& object);
  // Picks the predecessor whose objects the rule generates, and fails so that the next attempt has
  // its request. It succeeds if there is none. `object` is the stored trigger.
  base::Result<void> ChoosePredecessor(const doc::Value& object);
  base::Result<bool> GeneratesObjectOf(const Predecessor& predecessor, const doc::Value& object);
  // Whether `match` holds, whatever the conditions say.
  base::Result<bool> Selects(const match::AdmissionRequest& request);
};

std::unique_ptr<RuleEvaluation> NewGenerateRun(const RuleEvaluation::Inputs& inputs);
std::unique_ptr<RuleEvaluation> NewMutateExistingRun(const RuleEvaluation::Inputs& inputs);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_EVALUATION_H_
