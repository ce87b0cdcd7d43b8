#include "server/loop.h"

#include <unistd.h>

#include <utility>

namespace portcullis::server {
namespace {

constexpr std::uint64_t kTick = 250;  // milliseconds between looks at the clients' times

}  // namespace

Loop::Loop(ServerState& state, std::size_t number, const ClientLimits& limits,
           std::chrono::nanoseconds max_wait)
    : identity_(state.identity),
      clients_(state.clients),
      room_(state, number, limits, max_wait, [this] { Refresh(); }),
      loop_(),
      wake_(),
      sleep_(),
      timer_() {
  uv_loop_init(&loop_);
  uv_async_init(&loop_, &wake_,
                [](uv_async_t* handle) { static_cast<Loop*>(handle->data)->Obey(); });
  uv_prepare_init(&loop_, &sleep_);
  uv_timer_init(&loop_, &timer_);
  wake_.data = sleep_.data = timer_.data = this;
  uv_prepare_start(
      &sleep_, [](uv_prepare_t* handle) { static_cast<Loop*>(handle->data)->room_.GoToSleep(); });
  uv_timer_start(
      &timer_, [](uv_timer_t* handle) { static_cast<Loop*>(handle->data)->CheckTimes(); }, kTick,
      kTick);
  thread_ = std::thread([this] {
    uv_run(&loop_, UV_RUN_DEFAULT);
    uv_loop_close(&loop_);
  });
}

Loop::~Loop() { thread_.join(); }

void Loop::Take(int socket) {
  coming_.fetch_add(1, std::memory_order_relaxed);
  Tell([socket](Orders& orders) { orders.sockets.push_back(socket); });
}

void Loop::Obey() {
  Orders orders;
  {
    const std::lock_guard lock(mutex_);
    std::swap(orders, orders_);
  }
  room_.handler.Refresh();
  room_.TrustClients(clients_.Get(), uv_now(&loop_));
  // One that is answered goes from the list.
  for (std::size_t i = room_.waiting.size(); i-- != 0;) {
    if (i < room_.waiting.size()) room_.waiting[i]->Resume();
  }
  if (orders.goodbye) room_.says_goodbye = true;
  if (orders.close_idle) closes_idle_ = true;
  const std::shared_ptr<const transport::TlsIdentity> identity = identity_.Get();
  for (const int socket : orders.sockets) {
    if (orders.stop) {
      ::close(socket);
    } else {
      Connection::Open(room_, &loop_, socket, *identity);
    }
  }
  open_.store(room_.connections.size(), std::memory_order_relaxed);
  coming_.fetch_sub(orders.sockets.size(), std::memory_order_relaxed);
  if (closes_idle_) CheckTimes();
  if (!orders.stop) return;
  // Closing takes the connection out of the list.
  while (!room_.connections.empty()) room_.connections.back()->Close();
  for (uv_handle_t* handle :
       {reinterpret_cast<uv_handle_t*>(&wake_), reinterpret_cast<uv_handle_t*>(&sleep_),
        reinterpret_cast<uv_handle_t*>(&timer_)}) {
    uv_close(handle, nullptr);
  }
}

void Loop::CheckTimes() {
  // From the end, for closing puts the last one in the place of the closed one.
  for (std::size_t i = room_.connections.size(); i-- != 0;) {
    room_.connections[i]->CheckTime(uv_now(&loop_), closes_idle_);
  }
  open_.store(room_.connections.size(), std::memory_order_relaxed);
}

}  // namespace portcullis::server
