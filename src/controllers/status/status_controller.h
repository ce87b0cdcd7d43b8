#ifndef PORTCULLIS_CONTROLLERS_STATUS_STATUS_CONTROLLER_H_
#define PORTCULLIS_CONTROLLERS_STATUS_STATUS_CONTROLLER_H_

// Writes the `status` of policies. Clients wait for it and then rely on enforcement, so it is
// written only for the version of a policy that the registered webhooks name. Thread of the loop
// only.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "controllers/loaded_state.h"
#include "controllers/manager.h"
#include "controllers/other_writers.h"
#include "controllers/requirements/gaps.h"
#include "controllers/status/permission_watch.h"
#include "policy/kyverno/status/status.h"

namespace portcullis::controllers {

// A policy as the API server has it now.
struct StoredPolicy {
  std::shared_ptr<const ClusterObject> object;  // null: it is gone
  std::string status;                           // JSON; empty: none
  std::string resource_version;
};

class StatusController {
 public:
  using Find = std::function<StoredPolicy(const std::string& path)>;

  // `manager`, `log` and `other_writers` are borrowed. `checks_permissions`: a policy is ready only
  // if its resources can be read for reports by `account`, or by this process if that is empty.
  StatusController(Manager& manager, telemetry::Log& log, Find find, bool checks_permissions,
                   std::string account, std::function<Installed()> installed,
                   OtherWriters* other_writers = nullptr);

  // The webhook configurations for `state` have been written.
  void OnRegistered(std::shared_ptr<const LoadedState> state);
  void OnPolicyChanged(const std::string& path);
  void OnInstallationChanged() { permissions_.OnInstallationChanged(); }
  // The GlobalContextEntry has been polled.
  void OnEntryRefreshed(const std::string& path);

 private:
  using Round = PermissionWatch::Round;

  void OnPropagated();
  void Resync();
  // Runs again with the same `round` after each call to the API server that it has to wait for.
  void Reconcile(const std::string& path, const WorkQueue::Done& done,
                 const std::shared_ptr<Round>& round);
  // For the condition RBACPermissionsGranted. False: a review has no answer.
  bool AddMissingPermissions(const doc::Value& policy, policy::kyverno::StatusFacts& facts,
                             const std::string& path, Round& round);
  // For the condition RequirementsMet.
  void AddUnmetRequirements(const doc::Value& policy, policy::kyverno::StatusFacts& facts,
                            const std::string& path, Round& round);
  // False: `done` is taken care of, because Kyverno has webhooks or that is being looked up. In the
  // second case, `again` runs afterwards.
  bool OwnsStatus(const WorkQueue::Done& done, const std::function<void()>& again);
  // The milliseconds to wait because another writer keeps undoing this write.
  std::uint64_t PauseFor(const IntendedWrite& write);
  void WriteRefreshTime(const std::string& path, const WorkQueue::Done& done);
  void OnWritten(const std::string& kind, const kube::ApiAnswer& answer,
                 const WorkQueue::Done& done);

  Manager& manager_;
  telemetry::Log& log_;
  const Find find_;
  const bool checks_permissions_;
  const std::string account_;
  const std::function<Installed()> installed_;
  OtherWriters* const other_writers_;  // may be null
  WorkQueue& queue_;
  WorkQueue& entry_queue_;
  PermissionWatch permissions_;
  std::map<std::string, std::int64_t> refreshed_;  // seconds since 1970, by path
  net::Timer propagation_;
  net::Timer resync_;
  std::shared_ptr<const LoadedState> registered_;
  std::shared_ptr<const LoadedState> propagating_;
  std::shared_ptr<const LoadedState> enforced_;
  std::set<std::string> warned_;  // kinds
  bool has_kyverno_ = false;
  std::uint64_t kyverno_known_until_ = 0;  // by the clock of the loop
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_STATUS_STATUS_CONTROLLER_H_
