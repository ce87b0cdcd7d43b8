#ifndef PORTCULLIS_CONTROLLERS_KYVERNO_WATCH_H_
#define PORTCULLIS_CONTROLLERS_KYVERNO_WATCH_H_

// Notices that Kyverno has started again after a migration, as when a GitOps tool scales it up.
// Each of its Deployments renews a Lease, also while it may not register webhooks. Only the leader
// looks. Thread of the loop only.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include "controllers/manager.h"
#include "telemetry/log.h"

namespace portcullis::controllers {

class KyvernoWatch {
 public:
  // Both references are borrowed. `changed` is told whether Kyverno runs.
  KyvernoWatch(Manager& manager, telemetry::Log& log, std::function<void(bool)> changed);

 private:
  void OnBeat();
  void Ask(std::size_t lease);
  // `holder` is the Lease that Kyverno renews; empty: none.
  void Conclude(const std::string& holder);

  Manager& manager_;
  telemetry::Log& log_;
  const std::function<void(bool)> changed_;
  std::uint64_t look_again_ = 0;  // by the clock of the loop
  bool is_running_ = false;
  bool is_refused_ = false;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_KYVERNO_WATCH_H_
