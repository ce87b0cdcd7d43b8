#ifndef PORTCULLIS_REGISTRY_CLIENT_H_
#define PORTCULLIS_REGISTRY_CLIENT_H_

// What all registry tasks share: connections, logins, tokens and what is known about each host.
// Thread-safe.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "cloud/kms.h"
#include "net/expiring_cache.h"
#include "net/guarded_client.h"
#include "registry/docker_config.h"
#include "registry/expected_repositories.h"
#include "signature/fetch.h"

namespace portcullis::registry {

// What one policy may use to reach one repository.
struct Credentials {
  std::vector<Login> logins;           // from pull secrets
  std::vector<std::string> unusable;   // sources without a login, and why
  std::vector<std::string> providers;  // cloud identities
  bool allow_insecure = false;

  // Adds the logins that `source` has for the repository, or notes why it has none to use.
  void Add(std::vector<Login> found, const std::string& source, Login::Owner owner);
  std::string Fingerprint() const;
};

// A credential helper or a cloud provider, which is asked for its login when that is needed.
struct LoginIssuer {
  std::string name;  // for messages: "provider amazon"
  // The login, and how long it may be reused. The error is kIo only if the issuer is down.
  using Issued = std::pair<Login, std::chrono::seconds>;
  std::function<base::Result<Issued>(net::TaskBudget&)> ask;
};

struct Authorization {
  std::string header;  // empty: anonymous
  std::chrono::steady_clock::time_point expires =
      std::chrono::steady_clock::now() + std::chrono::minutes(1);

  std::chrono::steady_clock::duration life() const {
    return expires - std::chrono::steady_clock::now();
  }
};

// Where a registry can keep signatures.
enum class Storage : std::uint8_t { kReferrersApi, kCosignTag, kReferrersTag };

struct Client {
  Client(net::GuardedClient& client, net::HostList allowed)
      : http(client), hosts(std::move(allowed)) {}

  net::Guard GuardFor(std::string origin) const {
    return {&hosts, "--registry-hosts", std::move(origin)};
  }
  // HTTP for the libraries that do no I/O themselves. Borrows `budget`.
  signature::Fetch Fetcher(net::Guard guard, net::TaskBudget& budget);
  // Appends the logins of Docker and Podman. Those of their helpers and of the cloud providers
  // are still blank: the result has their issuers, by position.
  std::map<std::size_t, LoginIssuer> AddAmbientLogins(const ImageName& image,
                                                      Credentials& credentials);

  static constexpr std::size_t kHostBytes = std::size_t{128} << 10;
  net::GuardedClient& http;
  const net::HostList hosts;
  net::ExpiringCache<std::string> schemes{kHostBytes};  // of hosts that may use plain HTTP
  net::ExpiringCache<bool> open_hosts{kHostBytes};      // by origin: its root asks for no login
  net::ExpiringCache<Challenge> challenges{kHostBytes};
  net::ExpiringCache<Storage> storage{kHostBytes};      // of the last signature that was verified
  net::ExpiringCache<Login> logins{kHostBytes};         // from helpers and providers
  net::ExpiringCache<bool> renewed_logins{kHostBytes};  // of those, because they were rejected
  // These are keyed by repository and credentials.
  net::ExpiringCache<std::size_t> working_logins{2 * kHostBytes};  // the position among them
  net::ExpiringCache<std::string> authorizations{8 * kHostBytes};
  net::ExpiringCache<std::string> contents{8 * kHostBytes};  // and by digest
  ExpectedRepositories expected;
  // By repository and login: tokens that were requested together with another repository's.
  net::ExpiringCache<Authorization> shared_tokens{8 * kHostBytes};
};

// `ca_files` are those that `http` trusts. The error is kIo only if the KMS or its login service is
// down.
base::Result<cloud::KmsKey> DownloadKmsKey(net::GuardedClient& http,
                                           std::vector<std::string> ca_files,
                                           const signature::KmsAddress& address,
                                           net::TaskBudget& budget);

std::int64_t UnixTime();

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_CLIENT_H_
