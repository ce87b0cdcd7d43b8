// Protects against server-side request forgery. It parses URLs strictly, and its Guard checks hosts
// against an allowlist and blocks addresses such as those of cloud metadata services.

#include "net/destinations.h"

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "go/text.h"
#include "net/http_proxy.h"

namespace portcullis::net {
namespace {

// Returns the IPv4 address inside an IPv4-mapped, IPv4-compatible, NAT64 or 6to4 address. Any other
// address is returned unchanged.
go::IpAddress Unmapped(const go::IpAddress& address) {
  static const go::IpPrefix nat64 = *go::ParseIpPrefix("64:ff9b::/96");
  static const go::IpPrefix compatible = *go::ParseIpPrefix("::/96");
  static const go::IpPrefix six_to_four = *go::ParseIpPrefix("2002::/16");
  const bool is_at_end =
      address.Is4In6() || nat64.Contains(address) ||
      (compatible.Contains(address) && !address.IsLoopback() && !address.IsUnspecified());
  if (!is_at_end && !six_to_four.Contains(address)) return address;
  go::IpAddress out;
  std::copy_n(address.bytes.begin() + (is_at_end ? 12 : 2), 4, out.bytes.begin());
  return out;
}

// Returns true for an IP address without a zone, and for a name of lowercase letters, digits and
// `.-_`.
bool IsPlainHost(std::string_view host) {
  if (const auto address = go::ParseIpAddress(host); address.ok()) return address->zone.empty();
  return !host.empty() &&
         host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-_") == host.npos;
}

}  // namespace

base::Result<Endpoint> ParseEndpoint(std::string_view url) {
  const auto invalid = [](const char* why) {
    return base::Error(base::ErrorCode::kInvalid, std::string("invalid URL: ") + why);
  };
  auto parsed = go::ParseUrl(url);
  if (!parsed.ok()) return invalid("it cannot be parsed");
  Endpoint out;
  out.url = std::move(parsed).value();
  if (out.url.scheme != "http" && !out.is_tls())
    return invalid("it must start with https:// or http://");
  if (out.url.has_user) return invalid("it must not contain a user name");
  out.url.host = go::ToLower(out.url.host);
  out.host = out.url.Hostname();
  if (!IsPlainHost(out.host)) return invalid("the host is not a DNS name or an IP address");
  PC_ASSIGN(out.port, ReadPort(out.url.Port(), out.is_tls() ? 443 : 80));
  return out;
}

base::Result<Endpoint> ResolveLocation(const Endpoint& from, std::string_view location) {
  std::string base;
  if (location.starts_with("//")) {
    base = from.url.scheme + ":";
  } else if (location.starts_with('/')) {
    base = from.Origin();
  } else if (location.starts_with('?')) {
    base = from.Shown();
  } else if (location.find(':') >= location.find_first_of("/?")) {
    const std::string path = from.url.EscapedPath();
    base = from.Origin() + path.substr(0, path.rfind('/')) + "/";
  }
  return ParseEndpoint(base.append(location));
}

bool IsLoopbackHost(std::string_view host) {
  const auto address = go::ParseIpAddress(host);
  return address.ok() ? address->IsLoopback() : host == "localhost";
}

bool IsReservedAddress(const go::IpAddress& address) {
  // These ranges are 0.0.0.0/8 ("this network") and the metadata services of AWS, Google, Azure and
  // Alibaba that are not link-local.
  static const HostList others = *HostList::Parse(
      {"0.0.0.0/8", "fd00:ec2::/32", "fd20:ce::254/128", "168.63.129.16/32", "100.100.100.200/32"});
  const go::IpAddress plain = Unmapped(address);
  return plain.IsLinkLocalUnicast() || plain.IsMulticast() || plain.IsUnspecified() ||
         others.HasAddress(plain);
}

base::Result<HostList> HostList::Parse(const std::vector<std::string>& entries) {
  HostList out;
  for (const std::string& entry : entries) {
    if (const auto network = go::ParseIpPrefix(entry); network.ok()) {
      out.networks_.push_back(*network);
      continue;
    }
    const bool is_wild = entry == "*" || entry.starts_with("*.") || entry.starts_with("*:");
    auto endpoint = ParseEndpoint("https://" + (is_wild ? "x" + entry.substr(1) : entry));
    if (!endpoint.ok() || entry.find_first_of("/?#") != entry.npos) {
      return base::Error(base::ErrorCode::kInvalid,
                         "\"" + entry + "\" is not HOST[:PORT], *.DOMAIN[:PORT] or a CIDR range");
    }
    if (is_wild) endpoint->host.front() = '*';
    out.names_.push_back({endpoint->host, std::nullopt});
    if (!endpoint->url.Port().empty()) out.names_.back().port = endpoint->port;
  }
  return out;
}

bool HostList::HasName(const Endpoint& endpoint, bool with_wildcards) const {
  return std::ranges::any_of(names_, [&](const Name& name) {
    return name.port.value_or(endpoint.port) == endpoint.port &&
           (with_wildcards ? base::WildcardMatch(name.pattern, endpoint.host)
                           : name.pattern == endpoint.host);
  });
}

bool HostList::HasAddress(const go::IpAddress& address) const {
  return std::ranges::any_of(
      networks_, [&](const go::IpPrefix& network) { return network.Contains(address); });
}

base::Error Guard::NotListed(const Endpoint& endpoint) const {
  return {base::ErrorCode::kForbidden,
          std::string(flag) + " does not allow the host " + endpoint.url.host};
}

base::Result<void> Guard::CheckName(const Endpoint& endpoint) const {
  if (hosts == nullptr || hosts->has_networks() || hosts->HasName(endpoint)) return {};
  return NotListed(endpoint);
}

base::Result<void> Guard::CheckAddress(const Endpoint& endpoint,
                                       const go::IpAddress& address) const {
  if (hosts == nullptr) return {};
  const go::IpAddress plain = Unmapped(address);
  const bool in_network = hosts->HasAddress(plain);
  if (!in_network && !hosts->HasName(endpoint)) return NotListed(endpoint);
  const bool may_loop_back =
      in_network || endpoint.host == origin || IsLoopbackHost(origin) ||
      (IsLoopbackHost(endpoint.host) && hosts->HasName(endpoint, /*with_wildcards=*/false));
  if (!IsReservedAddress(plain) && (!plain.IsLoopback() || may_loop_back)) return {};
  return base::Error(base::ErrorCode::kForbidden,
                     "the host " + endpoint.host + " has the blocked address " + plain.ToString());
}

}  // namespace portcullis::net
