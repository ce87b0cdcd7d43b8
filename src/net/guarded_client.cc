#include "net/guarded_client.h"

#include <netdb.h>
#include <netinet/in.h>

#include <algorithm>
#include <cstring>
#include <thread>
#include <utility>

#include "net/backoff.h"
#include "net/connection_pool.h"
#include "net/http_proxy.h"

namespace portcullis::net {
namespace {

constexpr int kMaxRedirects = 5;
constexpr std::chrono::seconds kAddressLife(30);

std::vector<go::IpAddress> SystemAddresses(const std::string& host, int flags) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = flags;
  addrinfo* found = nullptr;
  std::vector<go::IpAddress> out;
  if (::getaddrinfo(host.c_str(), nullptr, &hints, &found) != 0) return out;
  for (const addrinfo* item = found; item != nullptr; item = item->ai_next) {
    go::IpAddress& address = out.emplace_back();
    address.v6 = item->ai_family == AF_INET6;
    if (address.v6) {
      std::memcpy(address.bytes.data(), &reinterpret_cast<sockaddr_in6*>(item->ai_addr)->sin6_addr,
                  16);
    } else {
      std::memcpy(address.bytes.data(), &reinterpret_cast<sockaddr_in*>(item->ai_addr)->sin_addr,
                  4);
    }
  }
  ::freeaddrinfo(found);
  return out;
}

// Also in the spellings that only the C library knows, such as 127.1.
std::vector<go::IpAddress> LiteralAddresses(const std::string& host) {
  if (const auto address = go::ParseIpAddress(host); address.ok()) return {*address};
  return SystemAddresses(host, AI_NUMERICHOST);
}

bool IsRedirect(const HttpResponse& response) {
  return response.status / 100 == 3 && !response.location.empty();
}

base::Result<HttpResponse> Completed(HttpResponse response) {
  if (response.error.empty()) return response;
  return base::Error(base::ErrorCode::kIo, std::move(response.error));
}

}  // namespace

GuardedClient::GuardedClient(std::shared_ptr<transport::TrustStore> trust, Resolver resolver)
    : trust_(std::move(trust)), resolver_(std::move(resolver)) {}

GuardedClient::~GuardedClient() = default;

std::vector<go::IpAddress> GuardedClient::AddressesOf(const std::string& host) {
  if (auto known = addresses_.Find(host)) return std::move(*known);
  std::vector<go::IpAddress> found = resolver_ ? resolver_(host) : SystemAddresses(host, 0);
  if (!found.empty()) addresses_.Put(host, found, kAddressLife, found.size() * sizeof(found[0]));
  return found;
}

base::Result<HttpResponse> GuardedClient::SendTo(const Endpoint& endpoint, HttpRequest request,
                                                 const Guard& guard, TaskBudget& budget) {
  PC_TRY(guard.CheckName(endpoint));
  if (budget.is_late()) return base::Error(base::ErrorCode::kIo, "no time is left");
  // Before any name is resolved, because it configures the resolver.
  std::call_once(started_, [this] { connections_ = std::make_unique<ConnectionPool>(); });
  request.url = endpoint.url.ToString();
  if (request.tls == nullptr) request.trust = trust_;
  // Plain HTTP without a host list goes to a cloud's agent on the node, whose tokens no proxy sees.
  if (endpoint.is_tls() || guard.hosts != nullptr) {
    PC_ASSIGN(request.proxy, ProxyFromEnvironment(endpoint.host, endpoint.port, endpoint.is_tls()));
  }
  std::vector<go::IpAddress> addresses = LiteralAddresses(endpoint.host);
  if (addresses.empty() && request.proxy.empty()) addresses = AddressesOf(endpoint.host);
  for (const go::IpAddress& address : addresses) PC_TRY(guard.CheckAddress(endpoint, address));
  if (addresses.empty() && guard.hosts != nullptr && !guard.hosts->HasName(endpoint))
    return guard.NotListed(endpoint);
  if (!request.proxy.empty())
    return Completed(connections_->Send(endpoint.Origin(), request, budget));

  constexpr std::uint64_t kConnectTimeout = 2'000;  // while there are other addresses to try
  HttpResponse response{0, 0, {}, "cannot resolve the host " + endpoint.host};
  for (auto address = addresses.begin(); address != addresses.end() && !budget.is_late();
       ++address) {
    request.connect_to = (address->v6 ? "[" + address->ToString() + "]" : address->ToString()) +
                         ":" + std::to_string(endpoint.port);
    request.connect_timeout = address + 1 == addresses.end() ? 0 : kConnectTimeout;
    response = connections_->Send(endpoint.Origin(), request, budget);
    if (response.is_unreachable) continue;
    if (address != addresses.begin()) {
      std::iter_swap(address, addresses.begin());
      addresses_.Put(endpoint.host, addresses, kAddressLife, addresses.size() * sizeof(*address));
    }
    break;
  }
  return Completed(std::move(response));
}

base::Result<HttpResponse> GuardedClient::Send(HttpRequest request, const Guard& guard,
                                               TaskBudget& budget) {
  PC_ASSIGN(Endpoint endpoint, ParseEndpoint(request.url));
  const std::string method = request.method;
  const auto failure = [&](base::ErrorCode code, const std::string& why) {
    return base::Error(code, method + " " + ParseEndpoint(request.url)->Shown() + ": " + why);
  };
  const auto broken = [&](const std::string& why) { return failure(base::ErrorCode::kIo, why); };
  bool left_origin = false;
  for (int redirects = 0; redirects <= kMaxRedirects; ++redirects) {
    base::Result<HttpResponse> response = SendTo(endpoint, request, guard, budget);
    if (!response.ok()) return failure(response.error().code, response.error().message);
    if (left_origin) response->challenges.clear();
    if (!IsRedirect(*response) || guard.hosts == nullptr) return response;
    base::Result<Endpoint> next = ResolveLocation(endpoint, response->location);
    if (!next.ok()) return broken("redirect to an " + next.error().message);
    if (endpoint.is_tls() && !next->is_tls()) return broken("redirect from HTTPS to HTTP");
    if (response->status < 307 && request.method != "HEAD") {
      request.method = "GET";
      request.body.clear();
    }
    if (next->host != endpoint.host || next->port != endpoint.port) {
      if (request.stays_at_origin) {
        response->location = next->url.ToString();
        return response;
      }
      if (!request.body.empty()) return broken("redirect of a POST to another host");
      std::erase_if(request.headers,
                    [](const std::string& line) { return !line.starts_with("Accept:"); });
      left_origin = true;
    }
    endpoint = std::move(next).value();
  }
  return broken("too many redirects");
}

base::Result<HttpResponse> GuardedClient::SendWithRetries(HttpRequest request, const Guard& guard,
                                                          TaskBudget& budget) {
  constexpr unsigned kRetries = 2;
  for (unsigned failures = 0;; ++failures) {
    const std::size_t charged = budget.bytes;
    base::Result<HttpResponse> response = Send(request, guard, budget);
    // A download that broke off late, or was too large, is not repeated.
    const bool is_transient = response.ok() ? IsWorthRepeating(response->status)
                                            : response.error().code == base::ErrorCode::kIo &&
                                                  budget.bytes - charged < request.max_buffered / 2;
    if (!is_transient || failures == kRetries) return response;
    const std::chrono::milliseconds pause(
        std::max(Backoff(failures) / 3, response.ok() ? response->retry_after : 0));
    if (2 * pause >= budget.TimeLeft()) return response;
    std::this_thread::sleep_for(pause);
    request.new_connection = !response.ok();
  }
}

}  // namespace portcullis::net
