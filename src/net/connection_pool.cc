#include "net/connection_pool.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "net/curl_transfer.h"

namespace portcullis::net {

// One reusable connection. libcurl keeps the socket in the multi handle, and reuses it only for a
// request with the same address, proxy and TLS options.
struct ConnectionPool::Connection {
  explicit Connection(std::string to) : origin(std::move(to)) {
    PC_CHECK(multi != nullptr && easy != nullptr);
    curl_multi_setopt(multi.get(), CURLMOPT_MAXCONNECTS, 1L);
  }

  HttpResponse Send(const HttpRequest& request, TaskBudget& budget) const {
    constexpr std::chrono::milliseconds kDeadlinePoll(100);  // a task's deadline can move
    Deadline progress = Deadline::clock::now();
    CurlTransfer transfer(multi.get(), easy.get(), request,
                          [&] { progress = Deadline::clock::now(); });
    std::size_t charged = 0;
    while (!transfer.has_failed()) {
      int count = 0;
      curl_multi_perform(multi.get(), &count);
      const std::size_t size = transfer.Response().body.size();
      if (const auto fits = budget.Charge(size - std::exchange(charged, size)); !fits.ok()) {
        transfer.Fail(fits.error().message);
      } else if (const CURLMsg* done = curl_multi_info_read(multi.get(), &count)) {
        transfer.End(done->data.result);
        break;
      } else if (const auto wait = std::min(budget.TimeLeft(), kDeadlinePoll); wait.count() <= 0) {
        transfer.Fail("the server did not respond in time");
      } else if (Deadline::clock::now() - progress >=
                 std::chrono::milliseconds(request.idle_timeout)) {
        transfer.Fail(kIdleTimeoutError);
      } else {
        curl_multi_poll(multi.get(), nullptr, 0, static_cast<int>(wait.count()), nullptr);
      }
    }
    return std::move(transfer.Response());
  }

  const std::string origin;
  const std::unique_ptr<CURLM, decltype(&curl_multi_cleanup)> multi{curl_multi_init(),
                                                                    curl_multi_cleanup};
  const CurlEasy easy{curl_easy_init(), curl_easy_cleanup};
};

ConnectionPool::ConnectionPool() { InitializeCurl(); }

ConnectionPool::~ConnectionPool() = default;

HttpResponse ConnectionPool::Send(const std::string& origin, const HttpRequest& request,
                                  TaskBudget& budget) {
  std::unique_ptr<Connection> connection = Take(origin);
  if (connection == nullptr) connection = std::make_unique<Connection>(origin);
  HttpResponse response = connection->Send(request, budget);
  if (response.error.empty()) Return(std::move(connection));
  return response;
}

std::unique_ptr<ConnectionPool::Connection> ConnectionPool::Take(const std::string& origin) {
  const std::lock_guard lock(mutex_);
  const auto found = std::ranges::find(idle_, origin, &Connection::origin);
  if (found == idle_.end()) return nullptr;
  std::unique_ptr<Connection> connection = std::move(*found);
  idle_.erase(found);
  return connection;
}

void ConnectionPool::Return(std::unique_ptr<Connection> connection) {
  constexpr std::size_t kMaxIdle = 32;
  std::unique_ptr<Connection> oldest;  // closed after the lock is released
  const std::lock_guard lock(mutex_);
  idle_.insert(idle_.begin(), std::move(connection));
  if (idle_.size() <= kMaxIdle) return;
  oldest = std::move(idle_.back());
  idle_.pop_back();
}

}  // namespace portcullis::net
