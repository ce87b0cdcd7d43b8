#ifndef PORTCULLIS_NET_NAME_CACHE_H_
#define PORTCULLIS_NET_NAME_CACHE_H_

// Resolves host names and caches their addresses. The cache is thread-safe.
//
// The system's resolver cannot be interrupted, so it runs on detached threads. libcurl would start
// one such thread for each transfer, without a limit. Here, all callers share one thread for each
// name. While DNS does not answer, the last known addresses stay in use, as in RFC 8767.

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

// A function that returns the addresses of a host name, best first, or an empty list if there are
// none.
using Resolver = std::function<Addresses(const std::string& host)>;

// Parses `host` as an IP address, and returns an empty list if it is a name. It also accepts
// spellings that only the C library knows, such as 127.1.
Addresses LiteralAddresses(const std::string& host);
// Formats the addresses for HttpRequest::resolve, for example "192.0.2.1,[2001:db8::1]".
std::string AddressList(const Addresses& addresses);

class NameCache {
 public:
  // If `resolver` is empty, the system's resolver is used.
  explicit NameCache(Resolver resolver = {});

  // Returns at least one address, or an error: kNotFound if the name does not exist, and kIo if DNS
  // has failed. Returns nullopt if no answer came within `patience`, and the caller should then ask
  // again. `lane` names a group of callers, and no group can occupy all resolver threads.
  std::optional<base::Result<Addresses>> Find(const std::string& host, const std::string& lane,
                                              std::chrono::milliseconds patience);
  // Moves `address`, which has accepted a connection, to the front of the host's addresses.
  void Prefer(const std::string& host, const std::string& address);

 private:
  struct State;
  const std::shared_ptr<State> state_;  // shared with the threads
};

}  // namespace portcullis::net

#endif  // PORTCULLIS_NET_NAME_CACHE_H_
