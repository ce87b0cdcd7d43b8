#ifndef PORTCULLIS_NET_GUARDED_CLIENT_H_
#define PORTCULLIS_NET_GUARDED_CLIENT_H_

// A blocking HTTP client for tasks, and for URLs that the operator did not choose. It resolves each
// host name itself, checks the addresses, and connects to exactly those addresses. It does the same
// for every redirect. The client is thread-safe, and all callers share one connection pool.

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

// Returns true if the HTTP status says that the server was busy or broken. Proxies send 499 for a
// timeout.
inline bool IsWorthRepeating(int status) { return status == 408 || status == 429 || status >= 499; }

// A function that returns true if the body of a 400 response is a service's own way of saying "too
// many requests".
using IsThrottled = bool (*)(std::string_view body);

class GuardedClient {
 public:
  // If `resolver` is empty, the system's resolver is used.
  explicit GuardedClient(std::shared_ptr<transport::TrustStore> trust, Resolver resolver = {});
  ~GuardedClient();

  // Returns the complete response, whatever its status. The error is kIo if no response came. If
  // `guard` has no host list, it is kNotFound for a host that does not exist. Any other error means
  // that the request is not allowed.
  //
  // Redirects are followed, but not from HTTPS to HTTP. Another origin gets no body and no header
  // except Accept, and its login challenges are dropped.
  base::Result<HttpResponse> Send(HttpRequest request, const Guard& guard, TaskBudget& budget);
  // Works like Send(), but retries after 429, 5xx and connection failures. A response that
  // `is_throttled` recognises counts as a 429.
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
