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
#include "controllers/status/requirement_watch.h"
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
  void OnInstallationChanged() { requirements_.OnInstallationChanged(); }
  // The GlobalContextEntry has been polled.
  void OnEntryRefreshed(const std::string& path);

 private:
  struct Decision {
    bool allowed = false;
    std::string reason;
  };

  void OnPropagated();
  void Resync();
  void Reconcile(const std::string& path, const WorkQueue::Done& done);
  // False: a review was sent, after which Reconcile runs again.
  bool AddMissingPermissions(const doc::Value& policy, policy::kyverno::StatusFacts& facts,
                             const std::string& path, const WorkQueue::Done& done);
  // False: `done` is taken care of, because Kyverno has webhooks or that is being looked up.
  bool OwnsStatus(const std::string& path, const WorkQueue::Done& done);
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
  OtherWriters* const other_writers_;  // may be null
  WorkQueue& queue_;
  WorkQueue& entry_queue_;
  RequirementWatch requirements_;
  std::map<std::string, std::int64_t> refreshed_;  // seconds since 1970, by path
  net::Timer propagation_;
  net::Timer resync_;
  std::shared_ptr<const LoadedState> registered_;
  std::shared_ptr<const LoadedState> propagating_;
  std::shared_ptr<const LoadedState> enforced_;
  std::map<std::string, Decision> permissions_;  // by the text of the review
  std::set<std::string> warned_;                 // kinds
  bool has_kyverno_ = false;
  std::uint64_t kyverno_known_until_ = 0;  // by the clock of the loop
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_STATUS_STATUS_CONTROLLER_H_
