#ifndef PORTCULLIS_MIGRATE_STATUS_H_
#define PORTCULLIS_MIGRATE_STATUS_H_

// Which engine enforces, which runs the controllers, and which steps of a migration are safe
// (docs/reference/migrate.md). A step is safe if afterwards at least one engine enforces and at
// most one runs controllers. What cannot be seen to hold counts as not holding.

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
// The generated script that takes the step.
std::string_view ScriptOf(Step step);
// What takes it in a migration by commits: a file of values, a script, or both.
std::string CommitOf(Step step);

// Each list of texts holds the reasons against what its name says.
struct Status {
  bool has_kyverno = false;
  std::vector<std::string> kyverno_enforces;
  std::vector<std::string> kyverno_is_stopped;  // no Pods and no webhooks
  bool kyverno_runs_controllers = false;
  bool kyverno_lacks_controllers = false;  // a cut-over has stopped one
  bool kyverno_has_dead_webhooks = false;
  // Its webhook would deny what the controllers of Portcullis generate during a rollback.
  bool kyverno_protects_labels = false;
  // A rollback has told that webhook to trust them in place of its own background controller.
  bool kyverno_trusts_portcullis = false;
  std::size_t pending_requests = 0;
  // It is deleting the objects of a removed rule, which Portcullis does not know.
  std::vector<std::string> kyverno_may_stop;

  bool has_portcullis = false;
  bool observes = false;
  std::vector<std::string> portcullis_is_ready;
  std::vector<std::string> portcullis_enforces;
  bool has_controllers = false;  // also paused ones, and Pods that are still stopping
  bool has_leader = false;
  bool lacks_worker = false;  // the webhook leaves the controllers to a Deployment that is missing
  bool is_paused = false;
  bool waits_for_kyverno = false;  // its controllers do, because those of Kyverno run
  bool keeps_policies = false;     // keep-policies.yaml is applied
  // It has predictKyverno: true. The plans of earlier releases lack that value and its step.
  bool plans_to_stop_predicting = false;
  std::vector<std::string> prunable;  // once Kyverno is gone: why its CRDs are in danger

  std::vector<std::string> Enforcing() const;
  std::vector<std::string> RunningControllers() const;
  std::string_view Phase() const;
  Step Next() const;
  // Empty: the step is safe.
  std::vector<std::string> Obstacles(Step step) const;
  // What is wrong now, whatever comes next.
  std::vector<std::string> Problems() const;
};

// `kyverno_namespace` is where to look for Pods that have outlived their Deployments. Blocks.
base::Result<Status> ReadStatus(background::ClusterClient& client, const Installation& found,
                                const std::string& kyverno_namespace);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_STATUS_H_
