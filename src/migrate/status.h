#ifndef PORTCULLIS_MIGRATE_STATUS_H_
#define PORTCULLIS_MIGRATE_STATUS_H_

// Works out which engine enforces, which one runs the controllers, and which steps of a migration
// are safe (docs/reference/migrate.md). A step is safe if afterwards at least one engine enforces
// and at most one runs controllers. A condition that cannot be verified counts as not met.

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "migrate/installation.h"

namespace portcullis::migrate {

enum class Step : std::uint8_t {
  kObserve,  // install Portcullis, or stop it from enforcing
  kEnforce,
  kStopKyverno,
  kStartControllers,
  kUninstall,
  kStartKyvernoControllers,
  kRollBack,       // start Kyverno again; see RollbackObstacles
  kRemoveFromGit,  // see RemovalObstacles
  kFinish,         // see FinishObstacles
  kNone,
  kStopPredicting,  // see prediction_end.h
};
inline constexpr std::array<std::string_view, 11> kStepNames = {
    "observe",        "enforce",
    "stop-kyverno",   "start-controllers",
    "uninstall",      "start-kyverno-controllers",
    "roll-back",      "remove-from-git",
    "finish",         "none",
    "stop-predicting"};
// Returns the name of the plan's script that takes the step.
std::string_view ScriptOf(Step step);
// Returns how to take the step in a migration through Git: by committing a file of values, by
// running a script, or both.
std::string CommitOf(Step step);

// The state of Kyverno and Portcullis in the cluster. Some lists have names that sound like
// booleans, such as `portcullis_is_ready`. Such a list holds the reasons why its name is false, so
// an empty list means true.
struct Status {
  bool has_kyverno = false;
  std::vector<std::string> kyverno_enforces;
  // The reasons why Kyverno does not count as stopped. It is empty if Kyverno has no Pods and no
  // webhooks.
  std::vector<std::string> kyverno_is_stopped;
  bool kyverno_runs_controllers = false;
  // True if the migration has stopped one of Kyverno's controllers.
  bool kyverno_lacks_controllers = false;
  bool kyverno_has_dead_webhooks = false;
  // True if Kyverno's webhook would deny the objects that the controllers of Portcullis generate
  // during a rollback.
  bool kyverno_protects_labels = false;
  // True if a rollback has told Kyverno's webhook to trust the controllers of Portcullis in place
  // of Kyverno's background controller.
  bool kyverno_trusts_portcullis = false;
  std::size_t pending_requests = 0;
  // This list has a reason while Kyverno is deleting the objects of a removed rule. Kyverno must
  // not be stopped then, because Portcullis does not know that rule and could not finish the work.
  std::vector<std::string> kyverno_may_stop;

  bool has_portcullis = false;
  bool observes = false;
  bool has_emergency_stop = false;  // its webhooks are switched off
  std::vector<std::string> portcullis_is_ready;
  std::vector<std::string> portcullis_enforces;
  // True if Portcullis has controllers, even if they are paused or their Pods are still stopping.
  bool has_controllers = false;
  bool has_leader = false;
  // True if the webhook leaves the controllers to a Deployment that is missing.
  bool lacks_worker = false;
  bool is_paused = false;
  // True if the controllers of Portcullis wait because those of Kyverno run.
  bool waits_for_kyverno = false;
  bool keeps_policies = false;  // keep-policies.yaml is applied
  // True if the release has the chart value predictKyverno: true. The plans of earlier releases
  // lack that value and the step that ends it.
  bool plans_to_stop_predicting = false;
  // Once Kyverno is uninstalled, this says which of its CRDs a GitOps tool could prune.
  std::vector<std::string> prunable;

  std::vector<std::string> Enforcing() const;
  std::vector<std::string> RunningControllers() const;
  std::string_view Phase() const;
  Step Next() const;
  // Returns the reasons why the step is not safe, or none if it is safe.
  std::vector<std::string> Obstacles(Step step) const;
  // Returns what is wrong with the current state, whichever step comes next.
  std::vector<std::string> Problems() const;
};

// `kyverno_namespace` is where to look for Kyverno's Pods if their Deployments are already gone.
// The function blocks on the API server.
base::Result<Status> ReadStatus(background::ClusterClient& client, const Installation& found,
                                const std::string& kyverno_namespace);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_STATUS_H_
