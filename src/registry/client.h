#ifndef PORTCULLIS_REGISTRY_CLIENT_H_
#define PORTCULLIS_REGISTRY_CLIENT_H_

// The state that all registry tasks share: connections, logins, tokens and what is known about each
// host. Thread-safe.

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

// The credentials that one policy may use to reach one repository.
struct Credentials {
  std::vector<Login> logins;  // from pull secrets
  // For messages: each source, such as a Secret, that gave no usable login, with the reason.
  std::vector<std::string> unusable;
  std::vector<std::string> providers;  // cloud providers to ask for a login
  bool allow_insecure = false;

  // Adds the logins `found` in `source`. If there are none, or a login is malformed, records the
  // reason in `unusable`.
  void Add(std::vector<Login> found, const std::string& source, Login::Owner owner);
  std::string Fingerprint() const;
};

// A credential helper or a cloud provider, which is asked for its login when that is needed.
struct LoginIssuer {
  std::string name;  // for messages: "provider amazon"
  // `ask` returns the login and how long it may be reused. Its error is kIo only if the helper or
  // provider is down.
  using Issued = std::pair<Login, std::chrono::seconds>;
  std::function<base::Result<Issued>(net::TaskBudget&)> ask;
};

struct Authorization {
  std::string header;  // empty for anonymous access
  std::chrono::steady_clock::time_point expires =
      std::chrono::steady_clock::now() + std::chrono::minutes(1);

  std::chrono::steady_clock::duration life() const {
    return expires - std::chrono::steady_clock::now();
  }
};

// The places in a registry where signatures can be stored.
enum class Storage : std::uint8_t { kReferrersApi, kCosignTag, kReferrersTag };

struct Client {
  Client(net::GuardedClient& client, net::HostList allowed)
      : http(client), hosts(std::move(allowed)) {}

  net::Guard GuardFor(std::string origin) const {
    return {&hosts, "--registry-hosts", std::move(origin)};
  }
  // Returns an HTTP callback for the libraries that do no I/O themselves. `budget` must outlive the
  // callback.
  signature::Fetch Fetcher(net::Guard guard, net::TaskBudget& budget);
  // Appends the logins from the configuration files of Docker and Podman to `credentials`. It also
  // appends a blank login for each credential helper and cloud provider. The result maps the index
  // of each blank login to the issuer that can fill it in.
  std::map<std::size_t, LoginIssuer> AddAmbientLogins(const ImageName& image,
                                                      Credentials& credentials);

  static constexpr std::size_t kHostBytes = std::size_t{128} << 10;
  net::GuardedClient& http;
  const net::HostList hosts;
  // The scheme that each host speaks. Only hosts that may use plain HTTP are listed.
  net::ExpiringCache<std::string> schemes{kHostBytes};
  // The origins whose root path, /v2/, asks for no login.
  net::ExpiringCache<bool> open_hosts{kHostBytes};
  net::ExpiringCache<Challenge> challenges{kHostBytes};
  // Where each host stored the last signature that was verified.
  net::ExpiringCache<Storage> storage{kHostBytes};
  // The logins that credential helpers and cloud providers have issued.
  net::ExpiringCache<Login> logins{kHostBytes};
  // The issuers that were recently asked again because the registry rejected their cached login.
  net::ExpiringCache<bool> renewed_logins{kHostBytes};
  // The index of the login that worked last time, keyed by repository and credentials.
  net::ExpiringCache<std::size_t> working_logins{2 * kHostBytes};
  // The Authorization headers that registries have accepted, keyed by repository and credentials.
  net::ExpiringCache<std::string> authorizations{8 * kHostBytes};
  // Manifests and blobs, keyed by repository, credentials and digest.
  net::ExpiringCache<std::string> contents{8 * kHostBytes};
  ExpectedRepositories expected;
  // Tokens that cover several repositories, keyed by repository and login.
  net::ExpiringCache<Authorization> shared_tokens{8 * kHostBytes};
};

// Fetches a public key from a KMS. `ca_files` must be the CA files that `http` trusts. The error is
// kIo only if the KMS or its login service is down.
base::Result<cloud::KmsKey> DownloadKmsKey(net::GuardedClient& http,
                                           std::vector<std::string> ca_files,
                                           const signature::KmsAddress& address,
                                           net::TaskBudget& budget);

std::int64_t UnixTime();

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_CLIENT_H_
