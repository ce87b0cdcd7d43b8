// Resolves host names on background threads, and caches their addresses. While DNS is down, the
// last known addresses stay in use. A "lane" is a group of callers with a limited number of
// threads.

#include "net/name_cache.h"

#include <netdb.h>
#include <netinet/in.h>

#include <algorithm>
#include <condition_variable>
#include <cstring>
#include <list>
#include <mutex>
#include <thread>
#include <utility>

#include "net/expiring_cache.h"

namespace portcullis::net {
namespace {

constexpr std::size_t kMaxQueries = 128;
constexpr std::ptrdiff_t kQueriesPerLane = 16;
constexpr std::chrono::milliseconds kAddressLife(30'000);
// A failure is cached just long enough for all waiting callers to see it.
constexpr std::chrono::milliseconds kFailureLife(100);
constexpr std::chrono::milliseconds kWaitForRefresh(300);
constexpr std::chrono::hours kStaleLife(24);

base::Error Unresolved(base::ErrorCode code, const std::string& host) {
  return {code, "cannot resolve the host " + host +
                    (code == base::ErrorCode::kIo ? ": DNS has failed" : "")};
}

base::Result<Addresses> SystemAddresses(const std::string& host, int flags) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = flags;
  addrinfo* found = nullptr;
  const int status = ::getaddrinfo(host.c_str(), nullptr, &hints, &found);
  if (status == EAI_AGAIN || status == EAI_FAIL || status == EAI_SYSTEM)
    return Unresolved(base::ErrorCode::kIo, host);
  Addresses out;
  if (status != 0) return out;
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

}  // namespace

Addresses LiteralAddresses(const std::string& host) {
  if (const auto address = go::ParseIpAddress(host); address.ok()) return {*address};
  return SystemAddresses(host, AI_NUMERICHOST).value_or({});
}

std::string AddressList(const Addresses& addresses) {
  std::string out;
  for (const go::IpAddress& address : addresses) {
    if (!out.empty()) out += ',';
    out += address.v6 ? "[" + address.ToString() + "]" : address.ToString();
  }
  return out;
}

struct NameCache::State {
  using Clock = std::chrono::steady_clock;
  struct Entry {
    Addresses addresses;
    base::ErrorCode problem;  // why `addresses` is empty, if it is
    Clock::time_point refresh_at;
  };
  struct Query {
    std::string host;
    std::string lane;
    Clock::time_point begun = Clock::now();
  };

  // Returns true if a new query for the host may start. The resolver has no timeout over TCP, so a
  // query can hang forever. Another query then starts after a delay that doubles each time.
  bool MayStart(const std::string& host, const std::string& lane) const {
    if (queries.size() == kMaxQueries ||
        std::ranges::count(queries, lane, &Query::lane) == kQueriesPerLane)
      return false;
    std::chrono::seconds patience(5);
    for (const Query& query : queries) {
      if (query.host != host) continue;
      if (Clock::now() < query.begun + patience) return false;
      patience *= 2;
    }
    return true;
  }

  void Resolve(std::list<Query>::iterator query) {
    const std::string& host = query->host;
    const base::Result<Addresses> answer =
        resolver ? base::Result<Addresses>(resolver(host)) : SystemAddresses(host, 0);
    const auto entry = std::make_shared<Entry>();
    entry->addresses = answer.value_or({});
    entry->problem = answer.ok() ? base::ErrorCode::kNotFound : base::ErrorCode::kIo;
    entry->refresh_at = Clock::now() + (entry->addresses.empty() ? kFailureLife : kAddressLife);
    const std::lock_guard lock(mutex);
    const auto known = entries.Find(host).value_or(nullptr);
    if (!answer.ok() && known != nullptr && !known->addresses.empty()) {
      known->refresh_at = entry->refresh_at;
    } else {
      entries.Put(host, entry, kStaleLife,
                  sizeof(Entry) + entry->addresses.size() * sizeof(go::IpAddress));
    }
    queries.erase(query);
    answered.notify_all();
  }

  Resolver resolver;
  std::mutex mutex;  // guards all fields below, and the fields of the entries
  std::condition_variable answered;
  ExpiringCache<std::shared_ptr<Entry>> entries{std::size_t{512} << 10};
  std::list<Query> queries;  // oldest first; each has a thread
};

NameCache::NameCache(Resolver resolver) : state_(std::make_shared<State>()) {
  state_->resolver = std::move(resolver);
}

std::optional<base::Result<Addresses>> NameCache::Find(const std::string& host,
                                                       const std::string& lane,
                                                       std::chrono::milliseconds patience) {
  State& state = *state_;
  const auto asked = State::Clock::now();
  std::unique_lock lock(state.mutex);
  for (;;) {
    const auto known = state.entries.Find(host).value_or(nullptr);
    if (known != nullptr && asked < known->refresh_at) {
      if (known->addresses.empty()) return Unresolved(known->problem, host);
      return known->addresses;
    }
    if (state.MayStart(host, lane)) {
      const auto started = state.queries.insert(state.queries.end(), State::Query{host, lane});
      std::thread(&State::Resolve, state_, started).detach();
    }
    const auto query = std::ranges::find(state.queries, host, &State::Query::host);
    const auto now = State::Clock::now();
    const bool is_slow = query == state.queries.end() || now >= query->begun + kWaitForRefresh;
    if (is_slow && known != nullptr && !known->addresses.empty()) return known->addresses;
    if (now >= asked + patience) return std::nullopt;
    state.answered.wait_until(lock, std::min(asked + patience, now + kWaitForRefresh));
  }
}

void NameCache::Prefer(const std::string& host, const std::string& address) {
  const auto parsed = go::ParseIpAddress(address);
  const std::lock_guard lock(state_->mutex);
  const auto known = state_->entries.Find(host).value_or(nullptr);
  if (!parsed.ok() || known == nullptr) return;
  Addresses& all = known->addresses;
  if (const auto found = std::ranges::find(all, *parsed); found != all.end())
    std::rotate(all.begin(), found, all.end());
}

}  // namespace portcullis::net
