#ifndef PORTCULLIS_NET_CONNECTION_POOL_H_
#define PORTCULLIS_NET_CONNECTION_POOL_H_

// Sends HTTP requests on the calling thread, and keeps their connections open for any thread to
// reuse. Thread-safe.

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "net/http_client.h"
#include "net/task_pool.h"

namespace portcullis::net {

class ConnectionPool {
 public:
  ConnectionPool();
  ~ConnectionPool();

  // Blocks until the response is complete or `budget` is used up. Only requests with the same
  // `origin` share a connection.
  HttpResponse Send(const std::string& origin, const HttpRequest& request, TaskBudget& budget);

 private:
  struct Connection;

  std::unique_ptr<Connection> Take(const std::string& origin);
  void Return(std::unique_ptr<Connection> connection);

  std::mutex mutex_;
  std::vector<std::unique_ptr<Connection>> idle_;  // most recently used first
};

}  // namespace portcullis::net

#endif  // PORTCULLIS_NET_CONNECTION_POOL_H_
