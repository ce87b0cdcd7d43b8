#include "kube/oidc_login.h"

#include <fcntl.h>
#include <unistd.h>

#include <ctime>
#include <optional>
#include <utility>
#include <vector>

#include "base/output_file.h"
#include "base/small_file.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "go/encoding.h"
#include "json/json.h"
#include "kube/credential_plugin.h"
#include "kube/kubeconfig_file.h"
#include "net/destinations.h"
#include "net/http_proxy.h"
#include "transport/trust_store.h"
#include "yaml/yaml.h"

namespace portcullis::kube {
namespace {

base::Error OidcError(const std::string& why) {
  return {base::ErrorCode::kInvalid, "the oidc login: " + why};
}

// Returns true if the JWT is valid for another ten seconds. Only the expiry is checked here, and
// the API server checks the rest.
bool IsCurrent(std::string_view token) {
  token.remove_prefix(token.find('.') + 1);
  const std::string claims =
      go::Base64Decode(token.substr(0, token.find('.')), go::Base64::kRawUrl).value_or("");
  base::Arena arena;
  const doc::Value parsed = doc::WithDoubles(arena, json::Parse(claims, arena).value_or({}));
  const doc::Value* expiry = doc::Member(parsed, "exp");
  return expiry != nullptr && expiry->is_number() &&
         expiry->as_double() > static_cast<double>(std::time(nullptr) + 10);
}

class OidcLogin final : public CredentialSource {
 public:
  OidcLogin(const doc::Value& config, std::string path, std::string user,
            std::shared_ptr<const net::TlsOptions> tls,
            std::shared_ptr<transport::TrustStore> trust)
      : path_(std::move(path)),
        user_(std::move(user)),
        issuer_(config.StringAt("idp-issuer-url")),
        client_(go::QueryEscape(config.StringAt("client-id"))),
        secret_(go::QueryEscape(config.StringAt("client-secret"))),
        tls_(std::move(tls)),
        trust_(std::move(trust)) {
    TakeTokens(config);
    if (issuer_.ends_with('/')) issuer_.pop_back();
  }

  void Get(uv_loop_t* loop, Reader reader) override {
    if (readers_.empty() && !IsCurrent(id_token_)) Reread();
    if (IsCurrent(id_token_)) return reader(Credential{id_token_, nullptr, 0});
    readers_.push_back(std::move(reader));
    if (readers_.size() > 1) return;
    if (refresh_token_.empty())
      return End(OidcError("there is no valid id-token and no refresh-token: log in again"));
    if (!http_) http_.emplace(loop);
    Discover(issuer_ + "/.well-known/openid-configuration", 5);
  }

  // A rejected token is kept until it expires, because a renewed one would have the same claims.
  void Forget() override {}

  void Stop() override {
    http_.reset();
    End(OidcError("it was stopped"));
  }

 private:
  using Answered = std::function<void(const net::HttpResponse&, const doc::Value& body)>;

  void TakeTokens(const doc::Value& config) {
    id_token_ = config.StringAt("id-token");
    refresh_token_ = config.StringAt("refresh-token");
  }

  static doc::Value ConfigOf(const doc::Value& entry) {
    return doc::MapAt(doc::MapAt(doc::MapAt(entry, "user"), "auth-provider"), "config");
  }

  // Reads the tokens from the kubeconfig again. Another client may have renewed them, which can
  // invalidate our refresh token.
  void Reread() {
    if (std::error_code error; !std::filesystem::is_regular_file(path_, error)) return;
    base::Arena arena;
    const doc::Value file = ParseKubeconfig(path_, arena).value_or({});
    const doc::Value* entry = FindNamed(file, "user", user_);
    if (entry == nullptr || !is_stored_) return;
    // If the file now names another provider, its tokens must not be sent to this one.
    const doc::Value config = ConfigOf(*entry);
    const std::string_view issuer = config.StringAt("idp-issuer-url");
    if (issuer == issuer_ || issuer == issuer_ + "/") TakeTokens(config);
  }

  void Send(net::HttpRequest request, Answered answered) {
    const base::Result<net::Endpoint> endpoint = net::ParseEndpoint(request.url);
    if (!endpoint.ok()) return End(OidcError(endpoint.error().message));
    if (!endpoint->is_tls() && !issuer_.starts_with("http://"))
      return End(OidcError(endpoint->Shown() + " is not an HTTPS URL"));
    auto proxy = net::ProxyFromEnvironment(endpoint->host, endpoint->port, endpoint->is_tls());
    if (!proxy.ok()) return End(proxy.TakeError());
    request.proxy = *proxy;
    request.tls = tls_;
    request.trust = trust_;
    request.idle_timeout = 30'000;
    request.max_buffered = std::size_t{1} << 20;
    const auto on_end = [this, shown = endpoint->Shown(),
                         then = std::move(answered)](net::HttpResponse& response) {
      if (!response.error.empty()) return End(OidcError(shown + ": " + response.error));
      base::Arena arena;
      const doc::Value body = json::Parse(response.body, arena).value_or({});
      then(response, body.is_map() ? body : doc::Value::EmptyMap());
    };
    http_->Start(std::move(request), {nullptr, on_end});
  }

  void Discover(const std::string& url, int redirects_left) {
    net::HttpRequest request;
    request.url = url;
    Send(std::move(request), [=, this](const net::HttpResponse& response, const doc::Value& body) {
      if (response.status / 100 == 3 && redirects_left > 0) {
        const auto next = net::ResolveLocation(*net::ParseEndpoint(url), response.location);
        if (next.ok()) return Discover(next->url.ToString(), redirects_left - 1);
      }
      const std::string endpoint(body.StringAt("token_endpoint"));
      if (response.status == 200 && !endpoint.empty()) return Refresh(endpoint, true);
      End(OidcError(url + " gave status " + std::to_string(response.status) +
                    " and no token_endpoint"));
    });
  }

  // Exchanges the refresh token for new tokens. Providers expect the client's credentials either in
  // a header or in the form, and do not say which, so both are tried.
  void Refresh(const std::string& url, bool in_header) {
    net::HttpRequest request;
    request.url = url;
    request.method = "POST";
    request.body = "grant_type=refresh_token&refresh_token=" + go::QueryEscape(refresh_token_);
    if (in_header) {
      request.headers = {"Authorization: Basic " + go::Base64Encode(client_ + ":" + secret_)};
    } else {
      request.body +=
          "&client_id=" + client_ + (secret_.empty() ? "" : "&client_secret=" + secret_);
    }
    Send(std::move(request), [=, this](const net::HttpResponse& response, const doc::Value& body) {
      const std::string error(body.StringAt("error"));
      if (response.status / 100 == 2 && error.empty()) return End(Accept(body));
      if (in_header) return Refresh(url, false);
      End(OidcError("the refresh-token was refused with status " + std::to_string(response.status) +
                    (error.empty() ? "" : " (" + error + ")") + ": log in again"));
    });
  }

  base::Result<Credential> Accept(const doc::Value& answer) {
    const std::string_view refresh = answer.StringAt("refresh_token");
    const bool is_rotated = !refresh.empty() && refresh != refresh_token_;
    if (is_rotated) refresh_token_ = refresh;
    id_token_ = answer.StringAt("id_token");
    const base::Result<void> stored = Store();
    is_stored_ = stored.ok();
    if (!stored.ok() && is_rotated)
      return OidcError("cannot save the new refresh-token: " + stored.error().message);
    if (id_token_.empty())
      return OidcError("the provider sent no id_token: log in again with the scope openid");
    return Credential{id_token_, nullptr, 0};
  }

  // Writes the tokens to the kubeconfig, while holding the same lock file that kubectl uses.
  base::Result<void> Store() const {
    if (std::error_code error; !std::filesystem::is_regular_file(path_, error))
      return base::Error(base::ErrorCode::kIo, path_ + " is not a file");
    const std::string lock = path_ + ".lock";
    int held = -1;
    for (int tries = 0; held < 0; ++tries) {
      held = ::open(lock.c_str(), O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0600);
      if (held < 0 && (errno != EEXIST || tries == 20)) return base::FileError(lock);
      if (held < 0) ::usleep(50'000);
    }
    ::close(held);
    base::Result<void> written = Rewrite();
    ::unlink(lock.c_str());
    return written;
  }

  base::Result<void> Rewrite() const {
    base::Arena arena;
    PC_ASSIGN(const doc::Value file, ParseKubeconfig(path_, arena));
    const doc::Value* entry = FindNamed(file, "user", user_);
    if (entry == nullptr || ConfigOf(*entry).size() == 0)
      return base::Error(base::ErrorCode::kNotFound, path_ + " no longer has the user " + user_);
    doc::MapBuilder config(ConfigOf(*entry));
    config.Set("id-token", doc::Value::String(id_token_));
    config.Set("refresh-token", doc::Value::String(refresh_token_));
    doc::Value user = doc::MapAt(*entry, "user");
    user = doc::WithEntry(
        arena, user, "auth-provider",
        doc::WithEntry(arena, doc::MapAt(user, "auth-provider"), "config", config.Build(arena)));
    const auto index = static_cast<std::size_t>(entry - doc::Items(file, "users").data());
    const doc::Value users = doc::WithItem(arena, doc::FieldAt(file, "users"), index,
                                           doc::WithEntry(arena, *entry, "user", user));
    return base::WriteWhole(path_, yaml::ToString(doc::WithEntry(arena, file, "users", users)));
  }

  void End(const base::Result<Credential>& credential) {
    for (const Reader& reader : std::exchange(readers_, {})) reader(credential);
  }

  const std::string path_;
  const std::string user_;
  std::string issuer_;
  const std::string client_;  // `client_` and `secret_` are URL-escaped
  const std::string secret_;
  const std::shared_ptr<const net::TlsOptions> tls_;  // either `tls_` or `trust_` is null
  const std::shared_ptr<transport::TrustStore> trust_;
  std::string id_token_;
  std::string refresh_token_;
  bool is_stored_ = true;  // false if the kubeconfig still has older tokens
  std::vector<Reader> readers_;
  std::optional<net::HttpClient> http_;
};

}  // namespace

base::Result<std::shared_ptr<CredentialSource>> ReadOidcLogin(const doc::Value& config,
                                                              std::string path, std::string user) {
  for (const char* name : {"idp-issuer-url", "client-id"}) {
    if (config.StringAt(name).empty()) return OidcError(std::string(name) + " is missing");
  }
  // Unlike other paths in a kubeconfig, kubectl resolves this one relative to the working
  // directory.
  PC_ASSIGN(const std::string authorities, DataOrFile(config, "idp-certificate-authority", {}));
  std::shared_ptr<const net::TlsOptions> tls;
  std::shared_ptr<transport::TrustStore> trust;
  if (authorities.empty()) {
    PC_ASSIGN(trust, transport::TrustStore::Create({}));
  } else {
    PC_ASSIGN(tls, MakeTlsOptions(authorities, "", ""));
  }
  return std::shared_ptr<CredentialSource>(
      std::make_shared<OidcLogin>(config, std::move(path), std::move(user), tls, trust));
}

}  // namespace portcullis::kube
