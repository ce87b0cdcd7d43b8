#ifndef PORTCULLIS_SERVER_STATUS_PAGES_H_
#define PORTCULLIS_SERVER_STATUS_PAGES_H_

// Builds the response bodies of /readyz and /metrics. The functions are thread-safe.

#include <string>

#include "server/state.h"

namespace portcullis::server {

// Returns the body of /readyz, which starts with "ok" if the server is ready. `generation` is null
// before the first load.
std::string ReadyText(const ServerState& state, const Generation* generation, bool verbose);
std::string MetricsPage(const ServerState& state, const Generation* generation);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_STATUS_PAGES_H_
