#ifndef PORTCULLIS_NET_DESTINATIONS_H_
#define PORTCULLIS_NET_DESTINATIONS_H_

// Restricts where a request may go when its URL comes from a policy, an image name or a response.
// The functions have no side effects.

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
  // Returns the URL for messages. It omits the query, which may hold credentials.
  std::string Shown() const { return Origin() + url.EscapedPath(); }
};

// Accepts only http and https URLs whose host every parser reads the same way.
base::Result<Endpoint> ParseEndpoint(std::string_view url);
// Resolves the URL of a Location or Link header, which may be relative to `from`, and checks it
// like ParseEndpoint().
base::Result<Endpoint> ResolveLocation(const Endpoint& from, std::string_view location);

// Returns true for `localhost` and for loopback addresses.
bool IsLoopbackHost(std::string_view host);
// Returns true for link-local, multicast and unspecified addresses, and for cloud metadata
// services.
bool IsReservedAddress(const go::IpAddress& address);

// An allowlist of hosts. An entry is `HOST`, `*.DOMAIN` or `*`, each with an optional `:PORT`, or a
// network in CIDR notation.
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

// Decides which hosts and addresses one request and its redirects may reach.
struct Guard {
  // The allowed hosts. Null means that the operator chose the URL, so any address is allowed, but
  // no redirect is.
  const HostList* hosts = nullptr;
  std::string_view flag = {};  // the flag that sets `hosts`, for messages
  // The registry that the image names. This registry may be on a loopback address. If its name is a
  // loopback name, the hosts that it refers to may be on loopback too. Other loopback addresses
  // must be listed explicitly.
  std::string origin = {};

  // Checks the host name. Call this before name resolution, so that a forbidden name does not even
  // reach DNS.
  base::Result<void> CheckName(const Endpoint& endpoint) const;
  base::Result<void> CheckAddress(const Endpoint& endpoint, const go::IpAddress& address) const;
  base::Error NotListed(const Endpoint& endpoint) const;
};

}  // namespace portcullis::net

#endif  // PORTCULLIS_NET_DESTINATIONS_H_
