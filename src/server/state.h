#ifndef PORTCULLIS_SERVER_STATE_H_
#define PORTCULLIS_SERVER_STATE_H_

// The state that the threads of a server share. It is thread-safe.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "background/kyverno_metrics.h"
#include "base/byte_budget.h"
#include "controllers/other_writers.h"
#include "controllers/registration/registration_status.h"
#include "lookup/session.h"
#include "net/expiring_cache.h"
#include "server/budgets.h"
#include "server/client_authority.h"
#include "server/generation.h"
#include "server/observation.h"
#include "server/permission_check.h"
#include "telemetry/line_budget.h"
#include "transport/identity_holder.h"

namespace portcullis::background {
class Runtime;
}  // namespace portcullis::background

namespace portcullis::controllers {
class PathKeeper;
}  // namespace portcullis::controllers

namespace portcullis::server {

class Workers;

struct ServerState {
  ServerState(telemetry::Log& the_log, const Budgets& the_budgets)
      : log(the_log), budgets(the_budgets), bodies(budgets.bodies) {
    for (std::size_t i = 0; i < budgets.threads(); ++i)
      loops.push_back(std::make_unique<telemetry::LoopCounters>());
  }

  // Starts to catch up with the cluster's policies. Returns a function that returns true once that
  // is done (see controllers::Manager::CatchUp).
  std::function<bool()> StartCatchUp() {
    return [this, wanted = catch_up()] { return epoch.load() >= wanted; };
  }

  telemetry::Log& log;
  const Budgets budgets;
  base::ByteBudget bodies;
  Publisher publisher;
  transport::IdentityHolder identity;
  ClientAuthority clients;
  // The counters of each event loop, followed by those of each worker.
  std::vector<std::unique_ptr<telemetry::LoopCounters>> loops;

  // The fields from here to `is_webhook` are set before the first event loop starts.
  Workers* workers = nullptr;
  background::Runtime* background = nullptr;  // set only with --controllers
  std::optional<lookup::ClusterAccess> cluster;
  // Gives access to registries and services when there is no cluster.
  std::optional<lookup::ClusterAccess> standalone;
  std::optional<PermissionSettings> permissions;  // set only with --register
  // Calls ClusterWatch::CatchUp. It is set only if there is a cluster.
  std::function<std::uint64_t()> catch_up;
  // Says at which paths reviews are answered. It is set with --register, unless --client-ca
  // identifies the callers.
  controllers::PathKeeper* paths = nullptr;
  // With --register, this is the prefix of the user names of our own ServiceAccounts.
  std::string own_accounts;
  bool ignores_failures = false;
  std::optional<Observation> observation;  // set only with --observe
  bool kyverno_compat = false;
  // Set only with --kyverno-compat and without --observe.
  std::unique_ptr<background::KyvernoMetrics> kyverno_metrics;
  bool is_webhook = true;  // False in a Pod that runs only the controllers.

  // `reached` and `epoch` are updated only after the generation that they describe has been
  // published.
  ReachedRevisions reached;
  std::atomic<std::uint64_t> epoch{0};

  std::atomic<bool> draining{false};          // the server is about to stop, and is no longer ready
  std::atomic<bool> stopped{false};           // evaluations are interrupted
  std::atomic<std::uint64_t> turned_away{0};  // connections over the limit
  std::atomic<std::uint64_t> load_nanoseconds{0};  // how long the last policy load took
  std::atomic<std::uint64_t> mutated_replica_sets{0};
  std::atomic<std::uint64_t> exempt_requests{0};
  // True if Kyverno's ConfigMap is missing (see ClusterOptions::config_missing).
  std::atomic<bool> lacks_kyverno_config{false};
  // True while the controllers are paused because Kyverno's are running (see
  // RuntimeOptions::waits_for_kyverno).
  std::atomic<std::optional<bool>> waits_for_kyverno;
  std::atomic<bool> is_kyverno_running{false};  // set from KyvernoWatch
  telemetry::LineBudget refused_paths;  // limits the log lines about requests without a valid key
  telemetry::Troubles sources;          // The problems that keep policies from being read.
  net::ExpiringCache<std::string> ttl_warnings{std::size_t{64} << 10};  // by resource
  controllers::RegistrationStatus registration;
  controllers::OtherWriters other_writers{&log};
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_STATE_H_
