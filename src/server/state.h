#ifndef PORTCULLIS_SERVER_STATE_H_
#define PORTCULLIS_SERVER_STATE_H_

// What the threads of a server share. Thread-safe.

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
#include "transport/identity_holder.h"

namespace portcullis::background {
class Runtime;
}  // namespace portcullis::background

namespace portcullis::server {

class Workers;

struct ServerState {
  ServerState(telemetry::Log& the_log, const Budgets& the_budgets)
      : log(the_log), budgets(the_budgets), bodies(budgets.bodies) {
    for (std::size_t i = 0; i < budgets.threads(); ++i)
      loops.push_back(std::make_unique<telemetry::LoopCounters>());
  }

  // As controllers::Manager::CatchUp.
  std::function<bool()> StartCatchUp() {
    return [this, wanted = catch_up()] { return epoch.load() >= wanted; };
  }

  telemetry::Log& log;
  const Budgets budgets;
  base::ByteBudget bodies;
  Publisher publisher;
  transport::IdentityHolder identity;
  ClientAuthority clients;
  std::vector<std::unique_ptr<telemetry::LoopCounters>> loops;  // of the loops, then of the workers

  // Set before the first loop starts.
  Workers* workers = nullptr;
  background::Runtime* background = nullptr;  // with --controllers
  std::optional<lookup::ClusterAccess> cluster;
  std::optional<lookup::ClusterAccess> standalone;  // without a cluster: registries and services
  std::optional<PermissionSettings> permissions;    // with --register
  std::function<std::uint64_t()> catch_up;          // ClusterWatch::CatchUp, if there is a cluster
  std::string own_accounts;  // with --register: how the names of our ServiceAccounts begin
  bool ignores_failures = false;
  std::optional<Observation> observation;  // with --observe
  bool kyverno_compat = false;
  std::unique_ptr<background::KyvernoMetrics> kyverno_metrics;  // with that, unless it observes
  bool is_webhook = true;                                       // not only the controllers' Pod

  // Both are updated after the generation that they describe is published.
  ReachedRevisions reached;
  std::atomic<std::uint64_t> epoch{0};

  std::atomic<bool> draining{false};               // about to stop: not ready any more
  std::atomic<bool> stopped{false};                // evaluations are interrupted
  std::atomic<std::uint64_t> turned_away{0};       // connections over the limit
  std::atomic<std::uint64_t> load_nanoseconds{0};  // that the last load took
  std::atomic<std::uint64_t> mutated_replica_sets{0};
  std::atomic<std::uint64_t> exempt_requests{0};
  std::atomic<bool> lacks_kyverno_config{false};       // ClusterOptions::config_missing
  std::atomic<std::optional<bool>> waits_for_kyverno;  // RuntimeOptions::waits_for_kyverno
  std::atomic<bool> is_kyverno_running{false};         // KyvernoWatch
  telemetry::Troubles sources;                         // what keeps policies from being read
  net::ExpiringCache<std::string> ttl_warnings{std::size_t{64} << 10};  // by resource
  controllers::RegistrationStatus registration;
  controllers::OtherWriters other_writers{&log};
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_STATE_H_
