#ifndef PORTCULLIS_TESTS_SIMULATION_HISTORY_H_
#define PORTCULLIS_TESTS_SIMULATION_HISTORY_H_

// The policies of a simulated cluster, and what its users and its machines do.
//
// The triggers are the Deployments shop/web-0 to shop/web-3. A rule RULE generates the Secret or
// ConfigMap shop/RULE-web-N for each.

#include <array>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "cluster.h"
#include "objects.h"

namespace portcullis::simulation {

inline constexpr int kTriggers = 4;

// How a rule is written.
enum class Form : std::uint8_t {
  kAbsent,
  kClassic,
  kOperations,  // classic, with `operations`; only CREATE for the password
  kCel,
};

// All generate rules synchronize, unless a comment says otherwise.
struct Setup {
  Settings settings = {};
  Form data = Form::kAbsent;      // the label `v` of a selected trigger, and the policy's version
  Form password = Form::kAbsent;  // a random value
  Form clone = Form::kAbsent;     // of the Secret vault/source
  // A rule without `synchronize` clones shop/data-web-0 to the namespace vault. The CEL one does so
  // for each Job. The trigger of the classic one never comes.
  Form mirror = Form::kAbsent;
  bool budget = false;     // for a trigger with several replicas
  bool owner = false;      // the user who has created the trigger
  bool shared = false;     // one object, shop/shared, for all selected triggers
  bool once = false;       // without `synchronize`
  bool tombstone = false;  // the same, for a DELETE request, and named after the UID
  bool restart = false;    // a mutate-existing rule writes a random value to the trigger
  bool tenant = false;     // a namespaced policy tries to generate in another namespace
  bool audit = false;      // a validate rule reports on Jobs
  // Restored objects and copies get the managedFields of their originals.
  bool copies_managed_fields = false;

  std::string Describe() const;
};

enum class Action : std::uint8_t {
  // On the trigger.
  kCreate,
  kDelete,
  kUpdate,
  kToggleSelection,
  kToggleReplicas,
  kScale,  // the same through /scale
  kAnnotateStatus,
  kRejectedUpdate,
  kRejectedDelete,
  kDryRun,
  // On the object that `rule` generates for the trigger.
  kEdit,
  kRemoveKey,
  kAnnotate,
  kLabel,  // `tier`, which only a password has
  kDeleteObject,
  kReplace,  // as `kubectl replace --force` does, without the labels
  kRelease,
  kRestoreCopy,  // under another name, for a trigger that never comes
  // On sources, policies and Jobs.
  kRotate,  // it also creates a source that is missing
  kDeleteSource,
  kEditPolicy,
  kRenamePolicy,   // of the password
  kToggleSetting,  // its `synchronize` or `generateExisting` goes off for a moment
  kDeletePolicy,   // of the budget
  kCreateJob,
  kOrphanJob,
  kDeleteJob,
  kDeleteAudit,
  kPause,
  kResume,
  // What teams do in several requests.
  kRestoreNamespace,  // it loses its triggers and their objects, and gets them back in a pause
  kRecreatePolicy,    // of the budget, with an `exclude` for the trigger
  kApplyOwn,  // a manifest of a clone or budget, after its source or policy has been deleted
  kExpire,    // the TTL controller deletes the trigger
  // Faults.
  kCrash,    // of the leader, which starts again
  kRestart,  // the same with SIGTERM
  kCutOff,
  kSilence,  // idle connections swallow calls, while new ones work
  kErrors,
  kLostAnswers,
  kLag,
  kExpireHistory,
  kHeal,
};

struct Step {
  Action action = Action::kUpdate;
  int trigger = 0;
  std::string_view rule = "data";
  std::uint64_t wait = 0;  // milliseconds afterwards

  std::string Describe() const;
};

struct History {
  Setup setup;
  std::vector<Step> steps;
  // If there are any, the prediction of Kyverno is turned off at rest, and these steps follow.
  std::vector<Step> later_steps;

  static History Draw(std::uint64_t seed);
  // The part of it whose outcome does not depend on timing, so that a real cluster must agree:
  // single requests about triggers, generated objects and policies, each followed by a long wait.
  History WithoutRaces() const;
};

// `action` is kCrash or a later one.
void PlayFault(Cluster& cluster, Action action);

// Keys are as Write::Key.
std::string TriggerKey(int trigger);
std::string ObjectKey(std::string_view rule, int trigger);
inline constexpr const char* kSourceKey = "secrets/vault/source";
inline constexpr const char* kMirrorKey = "configmaps/vault/data-web-0";
// Somebody has created it before the rule `data` could.
inline constexpr const char* kForeignKey = "configmaps/shop/data-web-3";

inline constexpr const char* kBudgetKey = "clusterpolicies//budget";
inline constexpr const char* kBackupUser = "velero";
inline constexpr const char* kApplyingUser = "kubectl-client-side-apply";
inline constexpr std::array<std::string_view, 6> kSynchronizedRules = {
    "data", "password", "clone", "budget", "owner", "shared"};

// Carries steps out. Each value that it writes is new.
class Actor {
 public:
  // Creates the policies and the source. `cluster` is borrowed.
  Actor(Cluster& cluster, const Setup& setup);
  void Play(const Step& step);

 private:
  std::string Next() { return std::to_string(++serial_); }
  std::string DataPolicy();
  std::string PasswordPolicy() const;
  void ToggleSetting(const std::string& name);
  void Rotate();
  void RestoreNamespace(const Step& step);
  void RecreatePolicy(const Step& step);
  void ApplyOwn(const Step& step);
  void PlayOnTrigger(const Step& step);
  void PlayOnObject(const Step& step);

  Cluster& cluster_;
  const Setup setup_;
  unsigned serial_ = 0;
  unsigned renamings_ = 0;
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_HISTORY_H_
