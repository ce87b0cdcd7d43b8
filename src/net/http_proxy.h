#ifndef PORTCULLIS_NET_HTTP_PROXY_H_
#define PORTCULLIS_NET_HTTP_PROXY_H_

// The proxy through which a server is reached, if any: from a kubeconfig, or from the environment
// with the rules of other clients of Kubernetes. libcurl talks to the proxy; its own reading of
// NO_PROXY lacks ports and does not exempt loopback.

#include <cstdint>

#include <string>
#include <string_view>

#include "base/error.h"

namespace portcullis::net {

// Checks `[scheme://][user:password@]host[:port]` and returns it with its scheme and port.
base::Result<std::string> ParseProxy(std::string_view url);

// What HTTPS_PROXY, or HTTP_PROXY without TLS, and NO_PROXY say about a host; empty: no proxy.
base::Result<std::string> ProxyFromEnvironment(const std::string& host, std::uint16_t port,
                                               bool is_tls = true);

// Whether a list as in NO_PROXY names the host: `*`, names with all below them, `.below.only`,
// addresses and networks, each maybe with a port.
bool IsExcepted(std::string_view no_proxy, const std::string& host, std::uint16_t port);

// The port in the text of a URL, or `otherwise` when it is empty.
base::Result<std::uint16_t> ReadPort(const std::string& text, std::uint16_t otherwise);

}  // namespace portcullis::net

#endif  // PORTCULLIS_NET_HTTP_PROXY_H_
