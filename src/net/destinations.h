#ifndef PORTCULLIS_NET_DESTINATIONS_H_
#define PORTCULLIS_NET_DESTINATIONS_H_

// Where a request may go when a policy, an image name or a response chose its URL. Pure functions.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "go/netip.h"
#include "go/url.h"

namespace portcullis::net {

struct Endpoint {
  go::Url url;
  std::string host;  // lowercase, without brackets
  std::uint16_t port = 0;

  bool is_tls() const { return url.scheme == "https"; }
  std::string Origin() const { return url.scheme + "://" + url.host; }
  // Without the query, which may hold credentials.
  std::string Shown() const { return Origin() + url.EscapedPath(); }
};

// Accepts only http and https URLs whose host every parser reads the same way.
base::Result<Endpoint> ParseEndpoint(std::string_view url);
// The same for a Location or Link, which may be relative to `from`.
base::Result<Endpoint> ResolveLocation(const Endpoint& from, std::string_view location);

// `localhost` or a loopback address.
bool IsLoopbackHost(std::string_view host);
// Link-local, multicast and unspecified addresses, and cloud metadata services.
bool IsReservedAddress(const go::IpAddress& address);

// An allowlist. Entries are `HOST`, `*.DOMAIN` or `*`, each with an optional `:PORT`, and networks
// in CIDR notation.
class HostList {
 public:
  static base::Result<HostList> Parse(const std::vector<std::string>& entries);

  bool HasName(const Endpoint& endpoint, bool with_wildcards = true) const;
  bool HasAddress(const go::IpAddress& address) const;
  bool has_networks() const { return !networks_.empty(); }

 private:
  struct Name {
    std::string pattern;
    std::optional<std::uint16_t> port;
  };
  std::vector<Name> names_;
  std::vector<go::IpPrefix> networks_;
};

// The rules for one request and its redirects.
struct Guard {
  // Null: the operator chose the URL, so any address is allowed, but no redirect.
  const HostList* hosts = nullptr;
  std::string_view flag = {};  // that sets `hosts`, for messages
  // The registry that an image names. It may be on loopback, and if its name says so, then so may
  // the hosts that it refers to. Other loopback addresses must be listed explicitly.
  std::string origin = {};

  // Before name resolution, so that a forbidden name does not even reach DNS.
  base::Result<void> CheckName(const Endpoint& endpoint) const;
  base::Result<void> CheckAddress(const Endpoint& endpoint, const go::IpAddress& address) const;
  base::Error NotListed(const Endpoint& endpoint) const;
};

}  // namespace portcullis::net

#endif  // PORTCULLIS_NET_DESTINATIONS_H_
