#ifndef PORTCULLIS_SERVER_ENTRY_POLLER_H_
#define PORTCULLIS_SERVER_ENTRY_POLLER_H_

// Makes the `apiCall` of each GlobalContextEntry once per refreshInterval, on every replica, under
// the same restrictions as a policy's own calls. After `retryLimit` consecutive failures, policies
// get the error instead of the old data. Use this class only on the event loop's thread.

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "net/event_loop.h"
#include "server/state.h"

namespace portcullis::server {

class EntryPoller {
 public:
  using Refreshed = std::function<void(const std::string& name)>;

  // `loop` and `state` must outlive the poller, and `state.cluster` must be set.
  EntryPoller(uv_loop_t* loop, ServerState& state, Refreshed refreshed);

  // Call this after each policy load, to start and stop polls for the entries that have changed.
  void OnLoaded();

 private:
  struct Poll {
    std::vector<std::string> names;  // the names of the entries that make this call
    std::unique_ptr<net::Timer> timer;
    std::unique_ptr<lookup::Memo> memo;  // set while a call is under way
    std::chrono::steady_clock::time_point deadline;
    unsigned failures = 0;
  };

  void Step(const std::string& call);
  void Finish(const std::string& call, const doc::Value& settings, const provider::Lookup& answer);

  uv_loop_t* loop_;
  ServerState& state_;
  const Refreshed refreshed_;
  std::shared_ptr<const controllers::LoadedState> seen_;
  std::map<std::string, Poll> polls_;  // by the `apiCall` as JSON, as in PolledEntries
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_ENTRY_POLLER_H_
