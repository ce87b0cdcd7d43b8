#ifndef PORTCULLIS_NET_NAME_CACHE_H_
#define PORTCULLIS_NET_NAME_CACHE_H_

// Resolves host names, and remembers their addresses. Thread-safe.
//
// The system's resolver cannot be interrupted, so it runs on threads that nobody joins. libcurl
// would start one for each transfer, without a limit. Here all callers share one for each name.
// While DNS does not answer, the last known addresses stay in use, as in RFC 8767.

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/error.h"
#include "go/netip.h"

namespace portcullis::net {

using Addresses = std::vector<go::IpAddress>;

// The addresses of a host name, best first. Empty: there are none.
using Resolver = std::function<Addresses(const std::string& host)>;

// Empty if `host` is a name. Accepts the spellings that only the C library knows, such as 127.1.
Addresses LiteralAddresses(const std::string& host);
// As in HttpRequest::resolve: "192.0.2.1,[2001:db8::1]".
std::string AddressList(const Addresses& addresses);

class NameCache {
 public:
  // Without a `resolver`, the system's is used.
  explicit NameCache(Resolver resolver = {});

  // At least one address, or an error: kNotFound if the name does not exist, and kIo if DNS has
  // failed. Nullopt: no answer has come within `patience`, so ask again. The names of one `lane`
  // cannot take all threads.
  std::optional<base::Result<Addresses>> Find(const std::string& host, const std::string& lane,
                                              std::chrono::milliseconds patience);
  // Puts first the address that has accepted a connection.
  void Prefer(const std::string& host, const std::string& address);

 private:
  struct State;
  const std::shared_ptr<State> state_;  // shared with the threads
};

}  // namespace portcullis::net

#endif  // PORTCULLIS_NET_NAME_CACHE_H_
