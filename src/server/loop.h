#ifndef PORTCULLIS_SERVER_LOOP_H_
#define PORTCULLIS_SERVER_LOOP_H_

// A thread with an event loop and its connections. What it is told from outside it does between two
// events; all functions here may be called by any thread.

#include <uv.h>

#include <atomic>
#include <cstddef>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "server/connection.h"
#include "server/handler.h"
#include "transport/tls.h"

namespace portcullis::server {

class Loop {
 public:
  // All arguments are borrowed. The thread starts at once.
  Loop(ServerState& state, std::size_t number, const ClientLimits& limits,
       std::chrono::nanoseconds max_wait);
  // After Stop(); waits for the thread.
  ~Loop();
  Loop(const Loop&) = delete;
  Loop& operator=(const Loop&) = delete;

  // Takes a socket that was accepted.
  void Take(int socket);
  // How many connections it has, with those that it is about to take.
  std::size_t size() const {
    return open_.load(std::memory_order_relaxed) + coming_.load(std::memory_order_relaxed);
  }

  // Looks at what was published.
  void Refresh() {
    Tell([](Orders&) {});
  }
  // Answers tell clients to go elsewhere from now on.
  void SayGoodbye() {
    Tell([](Orders& orders) { orders.goodbye = true; });
  }
  // Closes connections as soon as nothing is under way on them.
  void CloseIdle() {
    Tell([](Orders& orders) { orders.close_idle = true; });
  }
  // Closes everything and ends the thread.
  void Stop() {
    Tell([](Orders& orders) { orders.stop = true; });
  }

 private:
  struct Orders {
    std::vector<int> sockets;
    bool goodbye = false;
    bool close_idle = false;
    bool stop = false;
  };

  template <typename Change>
  void Tell(const Change& change) {
    {
      const std::lock_guard lock(mutex_);
      change(orders_);
    }
    uv_async_send(&wake_);
  }
  void Obey();
  void CheckTimes();

  const transport::IdentityHolder& identity_;
  const ClientAuthority& clients_;
  Room room_;
  uv_loop_t loop_;
  uv_async_t wake_;
  uv_prepare_t sleep_;
  uv_timer_t timer_;
  bool closes_idle_ = false;
  std::mutex mutex_;
  Orders orders_;
  std::atomic<std::size_t> open_{0};
  std::atomic<std::size_t> coming_{0};
  std::thread thread_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_LOOP_H_
