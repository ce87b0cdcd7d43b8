#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_GENERATE_RUN_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_GENERATE_RUN_H_

// Runs one generate rule for one trigger, for example to give the Namespace `shop` its Secret.
// After the base class has evaluated the rule, this class goes through two groups of objects:
// - The *wanted* objects are those that the rule generates now. They are created or updated.
// - The *unwanted* objects were generated earlier, but are not now. They may be deleted.
//
// For each object that exists, it gathers the facts, asks a pure function what to do, and acts. The
// answer can be to *hold* the change, which leaves it to the user because Kyverno would not make
// it. A run blocks on the API server, so start it from a job.
//
// Among the parameters, `live` is the object in the cluster, `wanted` is what the rule generates,
// `known` is what the leader remembers about the object, and `source` is what it is cloned from, or
// null.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "background/cluster/definitions.h"
#include "background/triggers/model/deletion_decision.h"
#include "background/triggers/model/irreplaceable.h"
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

  // Returns a Situation with the facts about the rule and the trigger, but none about an object. It
  // disregards the reasons for the run (Cause bits) that are in `ignored_causes`.
  Situation Described(unsigned ignored_causes = 0) const;
  base::Result<void> OnTriggerRead(const ObjectRef& trigger, const Value& stored) override;
  base::Result<void> OnEvaluated() override;
  // Returns whether the rule runs because the trigger was created.
  bool IsCreation() const;
  // Returns what the leader remembers about `live` under this rule and trigger, or null.
  const Downstream* Known(const Value& live) const;
  // Returns whether Kyverno would have lost track of the object, and so would not delete it.
  bool IsUnknownToKyverno(const Value& live) const;
  // A rule can borrow another rule's admission request in order to take over that rule's objects.
  // Returns whether this run does so while the rule also has objects of its own for the trigger.
  // The borrowed request says nothing about those, so the run leaves them alone.
  bool HasBorrowedRequest() const;
  // If the rule is not known to have applied to this trigger, the trigger may inherit `live` from
  // its present owner only in two cases: the object already existed when the policy was last
  // written, or the trigger is its heir already.
  bool MayInherit(const ObjectRef& ref, const Value& live) const;
  // Returns the facts from which to predict whether Kyverno would have run the rule too.
  RunEvidence Evidence() const;
  // Another rule has generated `live`, but was removed or no longer generates it. Returns whether
  // the object will be deleted if nobody takes it over.
  bool WouldGoWithItsRule(const Value& live) const;
  // Returns the rule and trigger that the object's labels name.
  Owner OwnerOf(const Value& object) const;
  // Returns the helper that finds out whom an existing object belongs to.
  NameOwnership Names() const;
  base::Result<void> Write(const policy::ProducedObject& produced) override;
  base::Result<void> WriteWanted(const policy::ProducedObject& produced, const ObjectRef& ref);
  // Returns whether a write that fails or waits keeps the run from deleting unwanted objects.
  bool NeedsEachWrite() const;
  // Adds a failed write to `refusals_`, or returns its error if the run needs the write.
  base::Result<void> UnlessRefusal(const ObjectRef& ref, const base::Result<void>& written);
  // Puts the write of a wanted object off until the journal has stored its marks.
  base::Result<void> AwaitJournal(const ObjectRef& ref);
  bool HasSkippedWrites() const { return !refusals_.empty() || has_put_write_off_; }
  // Notes that a user has made the object theirs by applying a manifest.
  void LeaveToUser(const Value& live);
  // Calls Store for a missing object, unless this run must not create it.
  base::Result<void> Create(const ObjectRef& ref, const Value& wanted, const Value& source);
  // Creates the object and adds it to the outcome. `has_existed` says that it replaces a deleted
  // one.
  base::Result<void> Store(const ObjectRef& ref, const Value& wanted, const Value& source,
                           bool has_existed);
  // Deletes a binding whose immutable `roleRef` must change, after a dry run of its replacement.
  // Returns false, and keeps the binding, if admission would give the replacement the old role.
  base::Result<bool> DeleteForNewRole(const ObjectRef& ref, const Value& live, const Value& wanted);
  // Returns what the leader must remember about a wanted object.
  Downstream Remembered(const ObjectRef& ref, const Value& live, const Value& source) const;
  // Decides about a wanted object that exists, and carries out the decision.
  base::Result<void> SettleWanted(const Situation& situation, const ObjectRef& ref, Value live,
                                  Value wanted, const Value& source);
  // Notes that the trigger in the labels of `live` may still want the object. Call it before a
  // write that changes those labels, because the response may be lost.
  void NoteTakeover(const Downstream& object, const Value& live);
  base::Result<Synchronized> Overwrite(const ObjectRef& ref, Value live, const Value& wanted,
                                       const SyncOptions& options);
  // Puts back the rule's labels after somebody has changed them, unless the object is about to be
  // overwritten anyway. Returns the object as it is stored afterwards.
  base::Result<Value> RestoreLabels(const Situation& situation, const Decision& decision,
                                    const ObjectRef& ref, const Value& live, const Value& wanted);
  // *Marks* are facts, such as holds, that are stored for the next leader. Some writes are safe
  // only once this returns false. Pass false for `are_known` if this run has only just asked for
  // them.
  bool LacksMarks(bool are_known) const;
  // Taking `live` over rewrites its labels, after which managedFields no longer show a user's edit.
  // This records such facts as marks first, and returns false until they are stored.
  bool MarkTakeover(const Value& live, bool keeps_edits);
  // Prepares an object whose labels are about to name another trigger. A rule with random values
  // keeps the content of its objects, but an RBAC object must not keep the access of its former
  // trigger. Unless its update is held, it gets the annotation that makes the next run overwrite
  // it.
  Value ForAnotherTrigger(const ObjectRef& ref, const Value& relabelled);
  // Fails if the policy in the cluster is no longer the version that this run evaluates.
  base::Result<void> CheckPolicyIsCurrent();

  // The next methods deal with random values and times, and are in generate_run_values.cc.
  //
  // Sets the members that say what this run may do about such values.
  void DecideAboutValues();
  // Returns whether the reason for this run justifies new random values and times.
  bool CallsForNewValues() const;
  // Returns whether the run is for an update of the trigger that the rule matches.
  bool IsMatchedUpdate() const;
  // Returns whether a run that keeps the existing random values may create an object that the
  // trigger has not had.
  bool MayAdd(const Downstream& missing) const;
  // Returns whether this run has succeeded for each object that differs between two evaluations.
  base::Result<bool> HasWrittenAllRandomObjects();
  // Returns whether the object has random values that an earlier attempt has already replaced.
  base::Result<bool> HasReplacedValuesOf(const ObjectRef& ref);
  // Evaluates the rule a second time, and returns true if it generates the same names of this
  // resource again, so that they are not random. Returns false unless `access_follows_` is set.
  base::Result<bool> HasSteadyNames(const ApiResource& resource);
  // Returns whether a missing object grants access that depends on no random value, so that a run
  // which keeps its values creates it. A ServiceAccount counts, because a binding may name it.
  base::Result<bool> IsSteadyAccess(const ObjectRef& ref);
  // Returns `of_run` as it would be if the rule did not call `random`.
  Situation WithoutRandomValues(Situation of_run) const;
  // Fills in `results_`, by evaluating the rule again with the same lookups and the same time.
  base::Result<void> EvaluateAgain();
  // Returns true if this run retries the trigger's creation, the earlier attempt has made `live`,
  // and another object with random values was still missing. The two objects may have to share a
  // password.
  base::Result<bool> IsOfUnfinishedCreation(const Value& live);
  // Returns what to write over `live`: `wanted`, with the random keys that a Secret must keep.
  base::Result<Value> WithPasswordsKept(const ObjectRef& ref, const Value& live,
                                        const Value& wanted);
  // Access must be revoked even if the rule keeps its random values. So if `live` is an outdated
  // RBAC object or clone, this changes `situation` and `wanted` so that all but its metadata is
  // updated.
  base::Result<void> LetAccessFollow(const ObjectRef& ref, const Value& live, const Value& source,
                                     Situation& situation, Value& wanted);

  // The remaining methods deal with unwanted objects, and are in generate_run_unwanted.cc.
  base::Result<void> OnTriggerDeleted(const ObjectRef& trigger, const Value& stored) override;
  // Fills in `trigger_definition_`.
  base::Result<void> ReadTriggerDefinition(const ApiResource& resource);
  // Returns the result of the evaluation as Decide needs it for the objects that the rule no longer
  // generates, such as kNoMatch if the trigger has stopped matching. Returns kUnknown if the run
  // proves nothing about them, for example after an error.
  Result ResultOfRun(bool has_evaluation_failed) const;
  Ownership OwnershipOfUnwanted(const Downstream& known, const Value& live) const;
  base::Result<Source> SourceOfUnwanted(const ObjectRef& ref, const Value& live,
                                        Situation::Event event) const;
  // Reads the trigger again, and fails if it was edited during the run.
  base::Result<void> CheckTriggerIsCurrent();
  // Calls SettleObject for each unwanted object. `of_run` has the facts that they all share.
  // Returns false if one of them must wait.
  base::Result<bool> SettleUnwanted(const Situation& of_run);
  // Reads one unwanted object, decides about it, and carries out the decision.
  base::Result<Wait> SettleObject(const Situation& of_run, const Downstream& known);
  // Returns the facts about the object that cost no further call or evaluation.
  UnwantedObject Gather(const Situation& of_run, const Downstream& known, const Value& live) const;
  // Adds the other facts to `object`.
  base::Result<void> GatherByReading(const Downstream& known, const Value& live,
                                     UnwantedObject& object);
  // Returns whether a recorded update of the trigger proves that it has made the object unwanted.
  bool IsDroppedByRequest(const Downstream& known) const {
    return update_.Drops(known.ref) && !may_miss_trigger_;
  }
  // The kind of rule is checked too, because a manifest can remove the label that marks a clone.
  bool WasClone(const Downstream& known) const {
    return known.was_clone || (rule_.has_sources && !rule_.is_cel() && !rule_.has_loops);
  }
  bool IsIrreplaceableNow(const Downstream& known, bool has_passwords) const {
    return IsIrreplaceable(known, has_passwords && !task_.FactsOf(known).is_clone);
  }
  // Returns whether the rule may still want the object, and has only drawn another name for it.
  bool MayHaveOtherName(const Downstream& known) const;
  // Records a hold for a user's edit that must be kept if the rule generates the object again.
  void NoteIfEdited(const Downstream& known, const Value& live);
  base::Result<Wait> CarryOut(const Treatment& treatment, const Downstream& known,
                              const Value& live);
  // Records why an unwanted object stays, for `portcullis triggers list`.
  void NoteListed(const Downstream& known, Reason reason);
  // Deletes the object or hands it over, after checking that the cause still holds.
  base::Result<Wait> Remove(const Treatment& treatment, const Downstream& known, const Value& live);

  // The rule and trigger of this run.
  const Owner owner_;
  ObjectRef trigger_;
  // The trigger as it was read. It is null if it is gone, or if the run is for a recorded request.
  Value stored_trigger_;
  RuleLookups lookups_;
  // The ObjectRef::Key of each wanted object.
  std::set<std::string> wanted_;
  // Those of them that the run has failed to read or write.
  std::set<std::string> unwritten_;
  // The writes that have failed. Unlike a failed read, they leave `wanted_` complete.
  std::vector<base::Error> refusals_;
  // A write that the run does not need waits for the journal.
  bool has_put_write_off_ = false;
  // An unwanted object stays, because the write of its replacement has failed.
  bool awaits_replacement_ = false;
  // This run has checked that the stored policy is the one that it evaluates.
  bool is_current_ = false;
  // Some object must outlive its trigger, for example because a user has applied it.
  bool is_kept_for_user_ = false;
  // What the rule makes of the trigger's UPDATE request, if the webhook has recorded one.
  RecordedUpdate update_;
  // The objects get new random values, where Decide allows that.
  bool draws_values_ = false;
  // The objects have random values, and this run must not replace them.
  bool keeps_values_ = false;
  // The run is for the one event that replaces or deletes passwords: a matched update.
  bool rotates_passwords_ = false;
  // Some Secret has kept a random key that the rule has drawn again.
  bool has_kept_password_ = false;
  // The rule has random values or times, and still generates each object that the trigger has.
  bool generates_all_ = false;
  // True if the rule is a GeneratingPolicy with random values whose RBAC objects are updated and
  // deleted as if it had none. It must read neither the clock nor its own objects, because two
  // evaluations would then agree on a result that does not last.
  bool access_follows_ = false;
  // One object as two evaluations have generated it. What differs between them is random.
  struct TwoResults {
    ObjectRef ref;
    Value first;
    Value second;
  };
  // The key is the ObjectRef::Key. It is nullopt until EvaluateAgain has been called.
  std::optional<std::map<std::string, TwoResults>> results_;
  // The ObjectRef::Key of each wanted object that this run has found missing.
  std::set<std::string> missing_;
  // The ApiResource::name of each missing object that the run has not created, and whose name may
  // be random or contain the time.
  std::multiset<std::string> skipped_;
  // The CRD of a deleted trigger. It is nullopt if the trigger exists, or its kind has no CRD.
  std::optional<Definition> trigger_definition_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_GENERATE_RUN_H_
