#ifndef PORTCULLIS_SERVER_OBSERVATION_H_
#define PORTCULLIS_SERVER_OBSERVATION_H_

// Counts what would have happened to each request under `serve --observe`, had policies been
// enforced, and logs the requests that would not simply have been allowed. The class is
// thread-safe.

#include <array>
#include <atomic>
#include <cstdint>

#include "telemetry/log.h"
#include "telemetry/metrics.h"

namespace portcullis::webhooks {
struct Reply;
}  // namespace portcullis::webhooks

namespace portcullis::server {

class Observation {
 public:
  // Records one request. `has_verdict` is true if an enforcing server would have sent `reply`
  // instead of an HTTP error. `is_complete` is true if every policy could be evaluated.
  void Add(const webhooks::Reply& reply, bool has_verdict, bool is_complete, telemetry::Log& log);
  void AddMetrics(telemetry::MetricsText& out) const;

 private:
  std::array<std::atomic<std::uint64_t>, 4> counts_{};
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_OBSERVATION_H_
