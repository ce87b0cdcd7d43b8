#ifndef PORTCULLIS_SERVER_OBSERVATION_H_
#define PORTCULLIS_SERVER_OBSERVATION_H_

// `serve --observe`: counts and logs what would have become of requests. Thread-safe.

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
  // `has_verdict`: enforcing, the server would have sent the reply. `is_complete`: every policy
  // could be evaluated.
  void Add(const webhooks::Reply& reply, bool has_verdict, bool is_complete, telemetry::Log& log);
  void AddMetrics(telemetry::MetricsText& out) const;

 private:
  std::array<std::atomic<std::uint64_t>, 4> counts_{};
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_OBSERVATION_H_
