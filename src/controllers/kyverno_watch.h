#ifndef PORTCULLIS_CONTROLLERS_KYVERNO_WATCH_H_
#define PORTCULLIS_CONTROLLERS_KYVERNO_WATCH_H_

// Detects which of Kyverno's Deployments are running by watching their Leases. Each Deployment
// renews a Lease, even while it is not allowed to register webhooks. Use this class only on the
// event loop's thread.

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

// The name of the Lease of Kyverno's admission controller, which also generates native policies.
inline constexpr std::string_view kKyvernoAdmissionLease = "kyverno";

// Returns the Lease names of the Kyverno controllers that do the same background work as the
// controllers in `enabled`.
std::vector<std::string_view> KyvernoLeasesFor(const Selection& enabled);
// Returns how many seconds the Lease stays held without another renewal, or 0 if it expired long
// ago. `now` is the API server's time, in Unix seconds.
std::int64_t SecondsHeld(const doc::Value& lease, std::int64_t now);

class KyvernoWatch {
 public:
  // `client` and `log` must outlive this object. `changed` is first called when every Lease has
  // been read or has proved unreadable, and then whenever the set of held Leases changes.
  KyvernoWatch(kube::ApiClient& client, telemetry::Log& log, std::function<void()> changed);

  // Returns true if one of Kyverno's Leases is held in any namespace.
  bool is_running() const { return !held_.empty(); }
  bool Holds(const std::string& ns, std::string_view lease) const {
    return held_.contains({ns, std::string(lease)});
  }

 private:
  struct SeenLease {
    // The Lease's `renewTime`, in Unix seconds.
    std::int64_t renewed_seconds = 0;
    // When the Lease expires, in milliseconds of the event loop's clock.
    std::uint64_t held_until = 0;
  };

  void Refresh();

  telemetry::Log& log_;
  const std::function<void()> changed_;
  uv_loop_t* const loop_;
  telemetry::Troubles troubles_;
  telemetry::Complaints complaints_;
  std::deque<kube::Informer<SeenLease>> leases_;
  net::Timer expiry_;
  std::set<std::pair<std::string, std::string>> held_;
  bool is_known_ = false;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_KYVERNO_WATCH_H_
