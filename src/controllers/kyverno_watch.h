#ifndef PORTCULLIS_CONTROLLERS_KYVERNO_WATCH_H_
#define PORTCULLIS_CONTROLLERS_KYVERNO_WATCH_H_

// Notices which of Kyverno's Deployments are running. Each renews a Lease, also while it may not
// register webhooks. Thread of the loop only.

#include <cstdint>
#include <deque>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "controllers/selection.h"
#include "kube/informer.h"

namespace portcullis::controllers {

// That of the admission controller, which also generates native policies.
inline constexpr std::string_view kKyvernoAdmissionLease = "kyverno";

// The Leases of those of Kyverno's controllers that do the background work of `enabled`.
std::vector<std::string_view> KyvernoLeasesFor(const Selection& enabled);
// For how many seconds a Lease stays held without another renewal. 0 if it is long abandoned.
std::int64_t SecondsHeld(const doc::Value& lease);

class KyvernoWatch {
 public:
  // Both references are borrowed. `changed` runs once all Leases are known or cannot be read, and
  // after each later change.
  KyvernoWatch(kube::ApiClient& client, telemetry::Log& log, std::function<void()> changed);

  // In any namespace.
  bool is_running() const { return !held_.empty(); }
  bool Holds(const std::string& ns, std::string_view lease) const {
    return held_.contains({ns, std::string(lease)});
  }

 private:
  void Refresh();

  telemetry::Log& log_;
  const std::function<void()> changed_;
  uv_loop_t* const loop_;
  telemetry::Troubles troubles_;
  telemetry::Complaints complaints_;
  std::deque<kube::Informer<std::uint64_t>> leases_;  // until when, by the clock of the loop
  net::Timer expiry_;
  std::set<std::pair<std::string, std::string>> held_;
  bool is_known_ = false;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_KYVERNO_WATCH_H_
