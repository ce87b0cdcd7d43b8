#ifndef PORTCULLIS_SERVER_OBSERVATION_H_
#define PORTCULLIS_SERVER_OBSERVATION_H_

// Counts what would have happened to each request under `serve --observe`, had policies been
// enforced, and logs the requests that would not simply have been allowed. `migrate observed` reads
// those lines (src/migrate/observed_log.h). The class is thread-safe.

#include <array>
#include <atomic>
#include <cstdint>

#include "telemetry/log.h"
#include "telemetry/metrics.h"

namespace portcullis::engine {
enum class Part : std::uint8_t;
}  // namespace portcullis::engine

namespace portcullis::webhooks {
struct Reply;
}  // namespace portcullis::webhooks

namespace portcullis::server {

struct Review;

class Observation {
 public:
  // Records one request. `has_verdict` is true if an enforcing server would have sent `reply`
  // instead of an HTTP error.
  void Add(const webhooks::Reply& reply, engine::Part part, bool has_verdict, const Review& review,
           telemetry::Log& log);
  void AddMetrics(telemetry::MetricsText& out) const;

 private:
  std::array<std::atomic<std::uint64_t>, 4> counts_{};
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_OBSERVATION_H_
