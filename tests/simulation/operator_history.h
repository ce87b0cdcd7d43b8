#ifndef PORTCULLIS_TESTS_SIMULATION_OPERATOR_HISTORY_H_
#define PORTCULLIS_TESTS_SIMULATION_OPERATOR_HISTORY_H_

// Histories of what operators and their tools do: forced replacements, orphaning deletions,
// finalizers, restores, manifests, exceptions, and edits that are reverted. The triggers are the
// Projects p-0 and p-1, the Namespaces n-0 and n-1, and the Deployment `app` in each of those
// Namespaces. operator_policies.h has the policies.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "history.h"
#include "operator_policies.h"

namespace portcullis::simulation {

enum class OperatorAction : std::uint8_t {
  // These concern the step's trigger.
  kToggleTrigger,   // deletes it, or creates it if it is missing
  kReplace,         // as `kubectl replace --force` does with the stored manifest
  kReplaceChanged,  // the same with another size
  kOrphan,          // deletes it with `--cascade=orphan`, and may create it again
  kToggleFinalizer,
  kTogglePlan,
  kTogglePremium,
  kResize,       // by one server-side apply, or by several quick patches
  kSetMembers,   // one choice removes the field
  kRestore,      // deletes it, and later restores it with its objects in a pause
  kRestoreOver,  // the same without a pause, so that the tool has to update existing objects
  // These concern its objects.
  kHandOver,  // those of its predecessors
  kToggleDatabaseFinalizer,
  kApplyManifest,
  kOptOutAndApply,  // the trigger loses its plan, and an object gets a manifest, in one pause
  kApplyLabel,      // a tool adds its label by a server-side apply
  // These concern the step's policy.
  kToggleException,
  kToggleMistake,
  kRevertMistake,  // it is made and reverted, and with a fault in between if the history has any
  kFault,
};

struct OperatorStep {
  OperatorAction action = OperatorAction::kToggleTrigger;
  // The trigger is the one of this number among those of the policy.
  std::string_view policy = "space";
  int number = 0;
  unsigned choice = 0;  // among the variants and the objects of the action
  Action fault = Action::kHeal;
  std::uint64_t gap = 0;      // milliseconds between the two halves of the action
  std::uint64_t wait = 3000;  // milliseconds afterwards

  // Returns the name of the Project, or of the Namespace that is or contains the trigger.
  std::string Home() const;
  std::string TriggerKey() const;
  std::string Describe() const;
};

struct OperatorHistory {
  Settings settings = {};
  PolicyStyle style = {};
  bool reads_requester = false;
  bool marks_secrets = false;
  // Restored objects get their saved managedFields back.
  bool keeps_managed_fields = false;
  std::vector<OperatorStep> steps = {};

  static OperatorHistory Draw(std::uint64_t seed);
  std::string DescribeSetup() const;
};

class OperatorActor {
 public:
  // Starts the replicas, and creates the policies and all triggers. Both arguments are borrowed.
  OperatorActor(Cluster& cluster, const OperatorHistory& history);

  void Play(const OperatorStep& step);
  // Lets each deletion finish that a finalizer delays.
  void RemoveFinalizers();

 private:
  doc::Value Find(const std::string& key) { return cluster_.server().Find(key); }
  std::string Next() { return std::to_string(++serial_); }
  // Returns the generated objects whose labels name the trigger.
  std::vector<doc::Value> ObjectsOf(const doc::Value& trigger);
  // Returns what a manifest or a backup has of the object.
  doc::Value Saved(const doc::Value& object);
  // Deletes the trigger, and returns whether it has gone within a few seconds.
  bool Remove(const std::string& key, const std::string& options = {});
  void CreateTrigger(const OperatorStep& step);
  void ToggleLabel(const std::string& key, std::string_view label);
  void ToggleFinalizer(const std::string& key);
  void Replace(const OperatorStep& step);
  void Resize(const OperatorStep& step);
  void Restore(const OperatorStep& step);
  void HandOver(const doc::Value& trigger);
  void Apply(const OperatorStep& step);
  void SetMistake(std::string_view policy, Mistake mistake);
  void PlayOnPolicy(const OperatorStep& step);

  Cluster& cluster_;
  const OperatorHistory& history_;
  std::map<std::string_view, Mistake> mistakes_;  // by policy
  unsigned serial_ = 0;
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_OPERATOR_HISTORY_H_
