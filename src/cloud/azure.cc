// Uses the Azure identity of Portcullis (workload identity or a client secret) to get logins for
// Azure Container Registry and public keys from Key Vault.

#include "cloud/azure.h"

#include <algorithm>
#include <string>
#include <utility>

#include "doc/accessors.h"
#include "go/regex.h"
#include "go/text.h"
#include "go/url.h"
#include "signature/decode.h"
#include "signature/jwk.h"

namespace portcullis::cloud {
namespace {

std::string EntraAuthority(const Exchange& exchange) {
  return exchange.Endpoint("AZURE_AUTHORITY_HOST", "https://login.microsoftonline.com");
}

// Gets an access token from Microsoft Entra ID. `audience` is the domain of the service that will
// accept the token.
base::Result<AccessToken> EntraToken(const std::string& audience, Exchange& exchange) {
  const std::string client = exchange.Variable("AZURE_CLIENT_ID");
  if (client.empty()) return signature::Unavailable("AZURE_CLIENT_ID is not set");
  const std::string tenant = exchange.Variable("AZURE_TENANT_ID");
  PC_ASSIGN(const std::string assertion, exchange.TokenFile("AZURE_FEDERATED_TOKEN_FILE"));
  const std::string secret = assertion.empty() ? exchange.Variable("AZURE_CLIENT_SECRET") : "";
  if (tenant.empty() || (assertion.empty() && secret.empty())) {
    return signature::Unavailable(
        "set AZURE_TENANT_ID, and AZURE_FEDERATED_TOKEN_FILE or AZURE_CLIENT_SECRET");
  }
  const auto sign_in = FormPost(
      EntraAuthority(exchange) + "/" + go::PathEscape(tenant) + "/oauth2/v2.0/token",
      {{"grant_type", "client_credentials"},
       {"client_id", client},
       {"scope", "https://" + audience + "/.default"},
       {"client_secret", secret},
       {"client_assertion", assertion},
       {"client_assertion_type",
        assertion.empty() ? "" : "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"}});
  PC_ASSIGN(const doc::Value response, exchange.Call("Entra ID", sign_in));
  return AccessToken::Read(response);
}

// Returns the audience of the access token for a Key Vault host. Vaults and managed HSMs each have
// their own audience in each Azure cloud.
std::string KeyVaultAudience(const std::string& host) {
  static const auto kDomains =
      go::Regex::Compile(R"((vault|managedhsm)\.(azure\.(net|cn)|usgovcloudapi\.net)$)").value();
  const std::string name = go::ToLower(host.substr(0, host.find(':')));
  return std::string(kDomains->Find(name).value_or("vault.azure.net"));
}

// Returns the hash that cosign uses with a Key Vault key. It depends on the size of the elliptic
// curve or RSA key.
const char* KeyVaultHash(int bits) {
  if (bits == 384 || bits == 3072) return "sha384";
  return bits == 521 || bits == 4096 ? "sha512" : "sha256";
}

}  // namespace

MaybeLogin AzureLogin(std::string_view host, Exchange& exchange) {
  static const auto kHosts =
      go::Regex::Compile(R"([a-z0-9-]+(\.[a-z0-9]+\.geo)?\.azurecr\.(io|cn|us))").value();
  if (!kHosts->FullMatch(host) || exchange.Variable("AZURE_CLIENT_ID").empty())
    return std::optional<Login>();
  // A token of one Azure cloud is not sent to the registries of another.
  const std::string authority = EntraAuthority(exchange);
  if (host.ends_with(".cn") != authority.ends_with(".cn") ||
      host.ends_with(".us") != authority.ends_with(".us")) {
    return std::optional<Login>();
  }
  PC_ASSIGN(const AccessToken token, EntraToken("containerregistry.azure.net", exchange));
  const auto trade =
      FormPost(exchange.Endpoint("PORTCULLIS_ACR_ENDPOINT", "https://" + std::string(host)) +
                   "/oauth2/exchange",
               {{"grant_type", "access_token"},
                {"service", host},
                {"tenant", exchange.Variable("AZURE_TENANT_ID")},
                {"access_token", token.text}});
  PC_ASSIGN(const doc::Value registry, exchange.Call("ACR", trade));
  PC_ASSIGN(std::string refresh, RequiredField(registry, "refresh_token"));
  return exchange.LoginFor("00000000-0000-0000-0000-000000000000", std::move(refresh),
                           token.lifetime_seconds);
}

base::Result<KmsKey> AzureKey(const signature::KmsAddress& address, Exchange& exchange) {
  PC_ASSIGN(const AccessToken token, EntraToken(KeyVaultAudience(address.host), exchange));
  const std::string url = "https://" + address.host + "/keys/" + address.key +
                          (address.version.empty() ? "" : "/" + address.version) +
                          "?api-version=7.4";
  PC_ASSIGN(const doc::Value response, exchange.Call("Key Vault", token.Get(url)));
  const doc::Value jwk = doc::MapAt(response, "key");
  PC_ASSIGN(const signature::WebKey key, signature::ReadWebKey(jwk));
  // Key Vault would refuse to verify a signature with a key that is disabled or lacks the `verify`
  // operation, so such a key is rejected here too.
  if (!doc::BoolAt(doc::MapAt(response, "attributes"), "enabled"))
    return signature::Invalid("the key is disabled");
  if (doc::Member(jwk, "key_ops") != nullptr &&
      std::ranges::count(doc::StringsAt(jwk, "key_ops"), "verify") == 0)
    return signature::Invalid("the key does not permit the operation verify");
  return KmsKey{.pem = key.pem, .hash = KeyVaultHash(key.bits)};
}

}  // namespace portcullis::cloud
