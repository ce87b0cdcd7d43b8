#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_GENERATE_RUN_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_GENERATE_RUN_H_

// Creates, synchronizes and deletes the downstreams of a generate rule for one trigger. It
// describes each object that exists to Decide, and does what that says.

#include <set>
#include <string>
#include <vector>

#include "background/triggers/model/rule_lookups.h"
#include "background/triggers/run/downstream_calls.h"
#include "background/triggers/run/name_ownership.h"
#include "background/triggers/run/recorded_update.h"
#include "background/triggers/run/rule_evaluation.h"

namespace portcullis::background {

class GenerateRun final : public RuleEvaluation {
 public:
  explicit GenerateRun(const Inputs& inputs)
      : RuleEvaluation(inputs), owner_{rule_.id, inputs.uid} {}

 private:
  using Value = doc::Value;
  using History = Situation::History;
  using Ownership = Situation::Owner;
  using Result = Situation::Result;
  using Source = Situation::Source;
  using Values = Situation::Values;

  Situation Described(unsigned ignored_causes = 0) const;
  base::Result<void> OnTriggerRead(const ObjectRef& trigger, const Value& stored) override;
  base::Result<void> OnEvaluated() override;
  bool IsCreation() const;
  bool CallsForNewValues() const;
  const Downstream* Known(const Value& live) const;
  bool IsUnknownToKyverno(const Value& live) const;
  bool HasBorrowedRequest() const;
  bool MayInherit(const Value& live) const;
  RunEvidence Evidence() const;
  bool WouldGoWithItsRule(const Value& live) const;
  Owner OwnerOf(const Value& object) const;
  NameOwnership Names() const;
  base::Result<void> Write(const policy::ProducedObject& produced) override;
  void NoteIfRefused(const base::Result<void>& written);
  bool LeaveToUser(const ObjectRef& ref, const Value& live, const Value& source = {});
  base::Result<void> Create(const ObjectRef& ref, const Value& wanted, const Value& source);
  base::Result<void> Store(const ObjectRef& ref, const Value& wanted, const Value& source,
                           bool has_existed);
  base::Result<bool> DeleteForNewRole(const ObjectRef& ref, const Value& live, const Value& wanted);
  Downstream Remembered(const ObjectRef& ref, const Value& live, const Value& source) const;
  base::Result<void> SettleWanted(const Situation& situation, const ObjectRef& ref, Value live,
                                  Value wanted, const Value& source);
  base::Result<Synchronized> Overwrite(const ObjectRef& ref, Value live, const Value& wanted,
                                       const SyncOptions& options);
  base::Result<Value> RestoreLabels(const Situation& situation, const Decision& decision,
                                    const ObjectRef& ref, const Value& live, const Value& wanted);
  base::Result<void> AwaitMarks(bool are_known) const;
  base::Result<void> MarkTakeover(const Value& live, bool keeps_edits);
  base::Result<void> CheckPolicyIsCurrent();

  // In generate_run_unwanted.cc.
  base::Result<void> OnTriggerDeleted(const ObjectRef& trigger, const Value& stored) override;
  Result ResultOfRun(bool has_evaluation_failed) const;
  Ownership OwnershipOfUnwanted(const Downstream& known, const Value& live) const;
  base::Result<Source> SourceOfUnwanted(const ObjectRef& ref, const Value& live,
                                        Situation::Event event) const;
  base::Result<void> CheckTriggerIsCurrent();
  base::Result<void> SettleUnwanted(const Situation& of_run);
  bool MayBeReplacedByRefused() const;
  base::Result<void> SettleObject(const Situation& of_run, const Downstream& known);
  void NoteIfEdited(const Downstream& known, const Value& live);
  void NoteIfLeft(const Situation& situation, const Decision& decision, const Downstream& known);
  bool HasNewerNamespace(const Value& downstream) const;
  base::Result<void> CarryOut(const Decision& decision, const Downstream& known, const Value& live);

  const Owner owner_;
  ObjectRef trigger_;
  Value stored_trigger_;  // null: it is gone, or the run has only a request
  RuleLookups lookups_;
  std::set<std::string> wanted_;  // ObjectRef::Key
  // The writes that have failed. Unlike a failed read, they leave `wanted_` complete.
  std::vector<base::Error> refusals_;
  // An obsolete object stays, because the write of its replacement was refused.
  bool awaits_replacement_ = false;
  // This run has checked that the stored policy is the one that it evaluates.
  bool is_current_ = false;
  // Some object stays, because a user has applied a manifest over it.
  bool is_kept_for_user_ = false;
  RecordedUpdate update_;
  bool draws_values_ = false;  // the objects get new random values, where Decide allows it
  // The objects have random values, and this run must not replace them.
  bool keeps_values_ = false;
  // The trigger is gone, so only the objects that were paired with it may be deleted.
  bool needs_pairing_ = false;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_GENERATE_RUN_H_
