#ifndef PORTCULLIS_NET_GUARDED_CLIENT_H_
#define PORTCULLIS_NET_GUARDED_CLIENT_H_

// A blocking HTTP client for tasks, and for URLs that the operator did not choose. It resolves each
// name itself, checks the addresses, and connects to exactly those, on every redirect too. All
// callers share one connection pool. Thread-safe.

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "net/destinations.h"
#include "net/http_client.h"
#include "net/name_cache.h"
#include "net/task_pool.h"

namespace portcullis::net {

class ConnectionPool;

// Whether an HTTP status says that the server was busy or broken. Proxies send 499 for a timeout.
inline bool IsWorthRepeating(int status) { return status == 408 || status == 429 || status >= 499; }

// Recognises a service's own way of saying "too many requests" in the body of a status 400.
using IsThrottled = bool (*)(std::string_view body);

class GuardedClient {
 public:
  // Without a `resolver`, the system's is used.
  explicit GuardedClient(std::shared_ptr<transport::TrustStore> trust, Resolver resolver = {});
  ~GuardedClient();

  // A complete response of any status, or an error: kIo if none came, otherwise the request is not
  // allowed. Follows redirects, but not from HTTPS to HTTP. Another origin gets no body and no
  // header except Accept, and its login challenges are dropped. Without a host list in `guard`, the
  // error is kNotFound if the host does not exist.
  base::Result<HttpResponse> Send(HttpRequest request, const Guard& guard, TaskBudget& budget);
  // The same, with retries after 429, 5xx and connection failures. A throttled call counts as a
  // 429.
  base::Result<HttpResponse> SendWithRetries(HttpRequest request, const Guard& guard,
                                             TaskBudget& budget,
                                             IsThrottled is_throttled = nullptr);

 private:
  base::Result<HttpResponse> SendTo(const Endpoint& endpoint, HttpRequest request,
                                    const Guard& guard, TaskBudget& budget);
  base::Result<Addresses> AddressesOf(const std::string& host, TaskBudget& budget);

  const std::shared_ptr<transport::TrustStore> trust_;
  NameCache names_;
  std::once_flag started_;
  std::unique_ptr<ConnectionPool> connections_;
};

}  // namespace portcullis::net

#endif  // PORTCULLIS_NET_GUARDED_CLIENT_H_
