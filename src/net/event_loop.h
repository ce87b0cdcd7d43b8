#ifndef PORTCULLIS_NET_EVENT_LOOP_H_
#define PORTCULLIS_NET_EVENT_LOOP_H_

// Owning wrappers for libuv handles. Create and destroy them on the thread of their loop.

#include <uv.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

namespace portcullis::net {

// Closes a libuv handle that was allocated with `new`. The event loop frees it later.
struct HandleCloser {
  template <typename Handle>
  void operator()(Handle* handle) const {
    uv_close(reinterpret_cast<uv_handle_t*>(handle),
             [](uv_handle_t* closed) { delete reinterpret_cast<Handle*>(closed); });
  }
};
template <typename Handle>
using OwnedHandle = std::unique_ptr<Handle, HandleCloser>;

// A one-shot timer. The callback is allowed to destroy the timer.
class Timer {
 public:
  Timer(uv_loop_t* loop, std::function<void()> callback)
      : callback_(std::move(callback)), handle_(new uv_timer_t) {
    uv_timer_init(loop, handle_.get());
    handle_->data = this;
  }
  Timer(const Timer&) = delete;
  Timer& operator=(const Timer&) = delete;

  void Start(std::uint64_t milliseconds) {
    uv_timer_start(
        handle_.get(),
        [](uv_timer_t* timer) {
          const std::function<void()> callback = static_cast<Timer*>(timer->data)->callback_;
          callback();
        },
        milliseconds, 0);
  }
  // Like Start, but never postpones a timer that is running.
  void StartWithin(std::uint64_t milliseconds) {
    if (!is_running() || uv_timer_get_due_in(handle_.get()) > milliseconds) Start(milliseconds);
  }
  void Stop() { uv_timer_stop(handle_.get()); }
  bool is_running() const {
    return uv_is_active(reinterpret_cast<const uv_handle_t*>(handle_.get())) != 0;
  }

 private:
  std::function<void()> callback_;
  OwnedHandle<uv_timer_t> handle_;
};

// Runs a callback on the loop when any thread calls Send. Several calls may lead to one run.
class Wakeup {
 public:
  Wakeup(uv_loop_t* loop, std::function<void()> callback)
      : callback_(std::move(callback)), handle_(new uv_async_t) {
    uv_async_init(loop, handle_.get(),
                  [](uv_async_t* async) { static_cast<Wakeup*>(async->data)->callback_(); });
    handle_->data = this;
  }
  Wakeup(const Wakeup&) = delete;
  Wakeup& operator=(const Wakeup&) = delete;

  void Send() { uv_async_send(handle_.get()); }

 private:
  std::function<void()> callback_;
  OwnedHandle<uv_async_t> handle_;
};

}  // namespace portcullis::net

#endif  // PORTCULLIS_NET_EVENT_LOOP_H_
