#ifndef PORTCULLIS_SERVER_STATUS_PAGES_H_
#define PORTCULLIS_SERVER_STATUS_PAGES_H_

// Builds the response bodies of /readyz and /metrics. The functions are thread-safe.

#include <string>

#include "server/state.h"

namespace portcullis::server {

struct Readiness {
  bool is_ready = false;
  std::string page;  // the body of /readyz
};

// `generation` is null before the first load.
Readiness ReadinessOf(const ServerState& state, const Generation* generation, bool verbose);
std::string MetricsPage(const ServerState& state, const Generation* generation);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_STATUS_PAGES_H_
