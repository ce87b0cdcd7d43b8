// Collects registry logins from the environment (Docker and Podman configuration, credential
// helpers and cloud providers), and downloads public keys from a key management service (KMS).

#include "registry/client.h"

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <optional>

#include "base/process.h"
#include "base/small_file.h"
#include "cloud/credentials.h"
#include "json/json.h"
#include "transport/trust_store.h"

namespace portcullis::registry {
namespace {

std::string EnvironmentVariable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// Runs a Docker credential helper to get the login for `host`. Errors never quote the helper's
// output.
base::Result<LoginIssuer::Issued> RunHelper(const std::string& program, const std::string& host,
                                            const net::TaskBudget& budget) {
  const std::string server = host == kDockerHub ? "https://" + host + "/v1/" : host;
  const auto run = base::RunProgram({program, "get"}, {},
                                    {server, budget.deadline.load() - budget.reserved.load()});
  if ((!run.ok() || run->exit_status != 0) && budget.is_late())
    return base::Error(base::ErrorCode::kIo, "did not respond in time");
  if (!run.ok() && run.error().code == base::ErrorCode::kNotFound)
    return base::Error(base::ErrorCode::kNotFound, "not installed");
  base::Arena arena;
  const std::string_view output =
      run.ok() && run->exit_status == 0 ? std::string_view(run->output) : "";
  const doc::Value answer = json::Parse(output, arena).value_or({});
  const std::string username(answer.StringAt("Username"));
  const std::string secret(answer.StringAt("Secret"));
  if (secret.empty()) return base::Error(base::ErrorCode::kNotFound, "returned no login");
  return LoginIssuer::Issued(
      username == "<token>" ? Login{.identity_token = secret} : Login{{}, username, secret},
      std::chrono::minutes(1));
}

// Returns a signature::Fetch callback that sends its requests through `http`, with retries. `guard`
// restricts the hosts that it may contact.
signature::Fetch FetcherOver(net::GuardedClient& http, net::Guard guard, net::TaskBudget& budget,
                             net::IsThrottled is_throttled) {
  return [&http, rules = std::move(guard), &budget, is_throttled](
             const signature::FetchRequest& wanted) -> base::Result<signature::FetchResponse> {
    net::HttpRequest request;
    request.url = wanted.url;
    request.method = wanted.body.empty() ? "GET" : "POST";
    request.body = wanted.body;
    request.max_buffered = wanted.max_bytes;
    for (const auto& [name, value] : wanted.headers) request.headers.push_back(name + ": " + value);
    PC_ASSIGN(net::HttpResponse response,
              http.SendWithRetries(std::move(request), rules, budget, is_throttled));
    return signature::FetchResponse{response.status, std::move(response.body)};
  };
}

// Calls `ask` with a cloud::Environment, and returns its result. The error is kIo only if a cloud
// service is down. `is_outage` recognises additional responses by which this service reports an
// outage.
template <typename Ask>
auto AskCloud(net::GuardedClient& http, net::TaskBudget& budget, const Ask& ask,
              const std::function<bool(const signature::FetchResponse&)>& is_outage = {}) {
  // A service that refuses the identity does not count as down. Neither does a service whose host
  // name does not exist, such as the metadata server of another cloud.
  bool is_down = false;
  const auto fetch = [&](const signature::FetchRequest& request) {
    auto response = FetcherOver(http, {}, budget, cloud::IsThrottled)(request);
    is_down = response.ok()
                  ? net::IsWorthRepeating(response->status) || (is_outage && is_outage(*response))
                  : response.error().code == base::ErrorCode::kIo;
    return response;
  };
  auto found = ask(cloud::Environment{UnixTime(), EnvironmentVariable, base::ReadSmallFile, fetch});
  if (!found.ok()) {
    found = base::Error(is_down ? base::ErrorCode::kIo : base::ErrorCode::kForbidden,
                        found.error().message);
  }
  return found;
}

base::Result<LoginIssuer::Issued> AskProvider(Client& client, const std::string& provider,
                                              const std::string& host, net::TaskBudget& budget) {
  PC_ASSIGN(const std::optional<cloud::Login> found,
            AskCloud(client.http, budget, std::bind_front(cloud::RegistryLogin, provider, host)));
  if (!found) return base::Error(base::ErrorCode::kNotFound, "no identity for this registry");
  const cloud::Login& login = *found;
  return LoginIssuer::Issued(Login{{}, login.username, login.password},
                             std::chrono::seconds(login.expires - UnixTime()));
}

// Returns the paths of the files in which Docker and Podman keep their logins. The files need not
// exist.
std::vector<std::string> LoginFiles() {
  const auto directory = [](const char* variable, const char* in_home) {
    const std::string given = EnvironmentVariable(variable);
    return given.empty() ? EnvironmentVariable("HOME") + in_home : given;
  };
  std::vector<std::string> out = {directory("DOCKER_CONFIG", "/.docker") + "/config.json"};
  if (const std::string file = EnvironmentVariable("REGISTRY_AUTH_FILE"); !file.empty()) {
    if (file != out.front()) out.push_back(file);
    return out;
  }
  if (const std::string runtime = EnvironmentVariable("XDG_RUNTIME_DIR"); !runtime.empty())
    out.push_back(runtime + "/containers/auth.json");
  out.push_back(directory("XDG_CONFIG_HOME", "/.config") + "/containers/auth.json");
  return out;
}

void AddLoginsOfFile(const std::string& path, const ImageName& image, Credentials& out,
                     const std::function<void(LoginIssuer)>& add_issuer) {
  if (std::error_code error; !std::filesystem::exists(path, error)) return;
  base::Arena arena;
  const auto config = json::Parse(base::ReadSmallFile(path).value_or(""), arena);
  if (!config.ok()) return out.unusable.push_back(path + " (not readable as JSON)");
  if (const std::string helper = HelperFor(*config, image); !helper.empty()) {
    const std::string program = "docker-credential-" + helper;
    add_issuer({program, std::bind_front(RunHelper, program, image.host)});
  }
  out.Add(LoginsInConfig(*config, image, path), path, Login::Owner::kAdministrator);
}

}  // namespace

std::int64_t UnixTime() {
  return std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
}

void Credentials::Add(std::vector<Login> found, const std::string& source, Login::Owner owner) {
  if (found.empty()) unusable.push_back(source + " (no login for this repository)");
  for (Login& login : found) {
    login.owner = owner;
    if (login.is_malformed()) {
      unusable.push_back(source + " (its registrytoken has a control character)");
    } else {
      logins.push_back(std::move(login));
    }
  }
}

std::string Credentials::Fingerprint() const {
  std::string out = allow_insecure ? "insecure" : "";
  for (const Login& login : logins) {
    out.append(login.owner == Login::Owner::kPod ? " Pod " : " ");
    out.append(login.source).append(login.Fingerprint());
  }
  for (const std::string& source : unusable) out.append("\t").append(source);
  for (const std::string& provider : providers) out.append("\n").append(provider);
  return out;
}

signature::Fetch Client::Fetcher(net::Guard guard, net::TaskBudget& budget) {
  return FetcherOver(http, std::move(guard), budget, nullptr);
}

base::Result<cloud::KmsKey> DownloadKmsKey(net::GuardedClient& http,
                                           std::vector<std::string> ca_files,
                                           const signature::KmsAddress& address,
                                           net::TaskBudget& budget) {
  // Vault gets its own HTTP client, so that no other call can reuse a connection that was verified
  // with Vault's CA.
  std::optional<net::GuardedClient> vault;
  if (const std::string file = EnvironmentVariable("VAULT_CACERT");
      !file.empty() && address.service == signature::KmsAddress::Service::kVault) {
    ca_files.push_back(file);
    const auto trust = transport::TrustStore::Create(ca_files);
    if (!trust.ok())
      return base::Error(base::ErrorCode::kInvalid, "VAULT_CACERT: " + trust.error().message);
    vault.emplace(*trust);
  }
  // If the request for the key's state fails, the failure is passed to AskCloud, which decides
  // whether it is an outage. Only in an outage is the key still returned, with its `state_error`.
  cloud::KmsKey key;
  const auto ask = [&](const cloud::Environment& environment) -> base::Result<cloud::KmsKey> {
    PC_ASSIGN(key, cloud::FetchKmsKey(address, environment));
    if (key.state_error.empty()) return key;
    return base::Error(base::ErrorCode::kIo, key.state_error);
  };
  auto found = AskCloud(vault ? *vault : http, budget, ask,
                        std::bind_front(cloud::IsKmsOutage, address.service));
  if (!key.state_error.empty() && found.error().code == base::ErrorCode::kIo) return key;
  return found;
}

std::map<std::size_t, LoginIssuer> Client::AddAmbientLogins(const ImageName& image,
                                                            Credentials& credentials) {
  std::map<std::size_t, LoginIssuer> issuers;
  const auto add_issuer = [&](LoginIssuer issuer) {
    credentials.logins.push_back({issuer.name});
    issuers[credentials.logins.size() - 1] = std::move(issuer);
  };
  for (const std::string& path : LoginFiles())
    AddLoginsOfFile(path, image, credentials, add_issuer);
  for (const std::string& provider : credentials.providers) {
    if (provider == "default") continue;
    add_issuer({"provider " + provider,
                std::bind_front(AskProvider, std::ref(*this), provider, image.host)});
  }
  return issuers;
}

}  // namespace portcullis::registry
