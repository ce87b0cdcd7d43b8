#ifndef PORTCULLIS_CONTROLLERS_STATUS_STATUS_CONTROLLER_H_
#define PORTCULLIS_CONTROLLERS_STATUS_STATUS_CONTROLLER_H_

// Writes the `status` of policies. Clients wait for the status and then rely on the policy being
// enforced, so it is written only for the version of the policy that the registered webhooks serve.
// Use the controller only on the event loop's thread.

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

// The current state of a policy on the API server.
struct StoredPolicy {
  std::shared_ptr<const ClusterObject> object;  // null if the policy was deleted
  std::string status;                           // JSON, or empty if there is no status
  std::string resource_version;
};

class StatusController {
 public:
  using Find = std::function<StoredPolicy(const std::string& path)>;

  // `manager`, `log` and `other_writers` must outlive the controller. If `checks_permissions` is
  // true, a policy is ready only if `account` may read the resources that it reports on. An empty
  // `account` means this process.
  StatusController(Manager& manager, telemetry::Log& log, Find find, bool checks_permissions,
                   std::string account, std::function<Installed()> installed,
                   OtherWriters* other_writers = nullptr);

  // Call this when the webhook configurations for `state` have been written.
  void OnRegistered(std::shared_ptr<const LoadedState> state);
  void OnPolicyChanged(const std::string& path);
  void OnInstallationChanged() { permissions_.OnInstallationChanged(); }
  // Call this when the GlobalContextEntry at `path` has been polled, to update its
  // `lastRefreshTime`.
  void OnEntryRefreshed(const std::string& path);

 private:
  using Round = PermissionWatch::Round;

  void OnPropagated();
  void Resync();
  // Brings one policy's status up to date. If this has to wait for the API server, it is called
  // again with the same `round`.
  void Reconcile(const std::string& path, const WorkQueue::Done& done,
                 const std::shared_ptr<Round>& round);
  // Adds the facts for the condition RBACPermissionsGranted. Returns false if an access review has
  // no answer.
  bool AddMissingPermissions(const doc::Value& policy, policy::kyverno::StatusFacts& facts,
                             const std::string& path, Round& round);
  // Adds the facts for the condition RequirementsMet.
  void AddUnmetRequirements(const doc::Value& policy, policy::kyverno::StatusFacts& facts,
                            const std::string& path, Round& round);
  // Returns true if this controller may write the status, because Kyverno has no webhooks. After a
  // result of false, the caller must not call `done`. Either a retry has been scheduled, or
  // Kyverno's webhooks are being looked up and `again` is called afterwards.
  bool OwnsStatus(const WorkQueue::Done& done, const std::function<void()>& again);
  // Returns the milliseconds to wait because another writer keeps undoing this write, or 0.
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
  // When each GlobalContextEntry was last polled, in seconds since 1970, by path.
  std::map<std::string, std::int64_t> refreshed_;
  net::Timer propagation_;
  net::Timer resync_;
  std::shared_ptr<const LoadedState> registered_;
  std::shared_ptr<const LoadedState> propagating_;
  std::shared_ptr<const LoadedState> enforced_;
  std::set<std::string> warned_;  // the kinds for which a warning was logged
  bool has_kyverno_ = false;
  std::uint64_t kyverno_known_until_ = 0;  // on the event loop's clock
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_STATUS_STATUS_CONTROLLER_H_
