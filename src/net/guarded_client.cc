#include "net/guarded_client.h"

#include <algorithm>
#include <thread>
#include <utility>

#include "net/backoff.h"
#include "net/connection_pool.h"
#include "net/curl_transfer.h"
#include "net/http_proxy.h"

namespace portcullis::net {
namespace {

constexpr int kMaxRedirects = 5;

bool IsRedirect(const HttpResponse& response) {
  return response.status / 100 == 3 && !response.location.empty();
}

}  // namespace

GuardedClient::GuardedClient(std::shared_ptr<transport::TrustStore> trust, Resolver resolver)
    : trust_(std::move(trust)), names_(std::move(resolver)) {}

GuardedClient::~GuardedClient() = default;

base::Result<Addresses> GuardedClient::AddressesOf(const std::string& host, TaskBudget& budget) {
  constexpr std::chrono::milliseconds kDeadlinePoll(100);  // a task's deadline can move
  if (Addresses literal = LiteralAddresses(host); !literal.empty()) return literal;
  budget.WaitFor(DnsOf(host));
  while (!budget.is_late()) {
    if (auto found = names_.Find(host, budget.lane, std::min(budget.TimeLeft(), kDeadlinePoll)))
      return std::move(*found);
  }
  return base::Error(base::ErrorCode::kIo, DnsOf(host) + " did not respond in time");
}

base::Result<HttpResponse> GuardedClient::SendTo(const Endpoint& endpoint, HttpRequest request,
                                                 const Guard& guard, TaskBudget& budget) {
  PC_TRY(guard.CheckName(endpoint));
  if (budget.is_late()) return base::Error(base::ErrorCode::kIo, "no time is left");
  // The pool must be created before any name is resolved, because creating it configures the
  // system's resolver.
  std::call_once(started_, [this] { connections_ = std::make_unique<ConnectionPool>(); });
  request.url = endpoint.url.ToString();
  if (request.tls == nullptr) request.trust = trust_;
  // Plain HTTP without a host list goes to a cloud's agent on the node. It bypasses the proxy,
  // which must not see the agent's tokens.
  if (endpoint.is_tls() || guard.hosts != nullptr) {
    PC_ASSIGN(request.proxy, ProxyFromEnvironment(endpoint.host, endpoint.port, endpoint.is_tls()));
  }
  const Peer peer = FirstHop(request);
  const bool is_direct = request.proxy.empty();
  base::Result<Addresses> addresses = AddressesOf(peer.host, budget);
  // A proxy resolves the server's name itself.
  Addresses checked = is_direct && addresses.ok() ? *addresses : LiteralAddresses(endpoint.host);
  for (const go::IpAddress& address : checked) PC_TRY(guard.CheckAddress(endpoint, address));
  if (checked.empty() && guard.hosts != nullptr && !guard.hosts->HasName(endpoint)) {
    base::Error error = guard.NotListed(endpoint);
    if (!addresses.ok()) error.message += " (" + addresses.error().message + ")";
    return error;
  }
  if (!addresses.ok()) {
    if (guard.hosts == nullptr && is_direct) return addresses.TakeError();
    return base::Error(base::ErrorCode::kIo, addresses.error().message);
  }
  // The host `*` makes libcurl use these addresses without asking DNS, however it spells the host
  // name.
  UseAddresses({"*", peer.port}, *addresses, budget.TimeLeft() * 2 / 3, request);
  budget.WaitFor(endpoint.url.host + ProxyNote(request));
  // A pooled connection must lead to one of the addresses that were checked for this request.
  std::ranges::sort(checked, {}, &go::IpAddress::bytes);
  HttpResponse response =
      connections_->Send(endpoint.Origin() + " " + AddressList(checked), request, budget);
  budget.hit_limit = budget.hit_limit || response.hit_own_limit;
  if (!response.error.empty()) return base::Error(base::ErrorCode::kIo, std::move(response.error));
  if (addresses->size() > 1) names_.Prefer(peer.host, response.address);
  return response;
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
                                                          TaskBudget& budget,
                                                          IsThrottled is_throttled) {
  constexpr unsigned kRetries = 2;
  for (unsigned failures = 0;; ++failures) {
    const std::size_t charged = budget.bytes;
    base::Result<HttpResponse> response = Send(request, guard, budget);
    if (response.ok() && response->status == 400 && is_throttled && is_throttled(response->body))
      response->status = 429;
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
