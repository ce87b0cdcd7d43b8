#include "cloud/credentials.h"

#include "cloud/amazon.h"
#include "cloud/exchange.h"
#include "go/regex.h"
#include "go/url.h"
#include "signature/decode.h"

namespace portcullis::cloud {
namespace {

MaybeLogin GoogleLogin(std::string_view host, Exchange& exchange) {
  static const auto kHosts =
      go::Regex::Compile(
          R"(([a-z0-9-]+\.)?gcr\.io|[a-z0-9-]+-docker\.pkg\.dev|docker\.[a-z0-9-]+\.rep\.pkg\.dev)")
          .value();
  if (!kHosts->FullMatch(host)) return std::optional<Login>();
  const std::string url = "http://" +
                          exchange.Variable("GCE_METADATA_HOST", "metadata.google.internal") +
                          "/computeMetadata/v1/instance/service-accounts/default/token";
  PC_ASSIGN(const doc::Value response,
            exchange.Call("the metadata server",
                          {.url = url, .headers = {{"Metadata-Flavor", "Google"}}}));
  PC_ASSIGN(std::string token, RequiredField(response, "access_token"));
  return exchange.LoginFor("oauth2accesstoken", std::move(token),
                           signature::CountAt(response, "expires_in").value_or(0));
}

MaybeLogin AzureLogin(std::string_view host, Exchange& exchange) {
  static const auto kHosts =
      go::Regex::Compile(R"([a-z0-9-]+(\.[a-z0-9]+\.geo)?\.azurecr\.(io|cn|us))").value();
  const std::string client = exchange.Variable("AZURE_CLIENT_ID");
  if (!kHosts->FullMatch(host) || client.empty()) return std::optional<Login>();
  // A token of one Azure cloud is not sent to the registries of another.
  const std::string authority =
      exchange.Endpoint("AZURE_AUTHORITY_HOST", "https://login.microsoftonline.com");
  if (host.ends_with(".cn") != authority.ends_with(".cn") ||
      host.ends_with(".us") != authority.ends_with(".us")) {
    return std::optional<Login>();
  }
  const std::string tenant = exchange.Variable("AZURE_TENANT_ID");
  PC_ASSIGN(const std::string assertion, exchange.TokenFile("AZURE_FEDERATED_TOKEN_FILE"));
  const std::string secret = assertion.empty() ? exchange.Variable("AZURE_CLIENT_SECRET") : "";
  if (tenant.empty() || (assertion.empty() && secret.empty())) {
    return signature::Unavailable(
        "set AZURE_TENANT_ID, and AZURE_FEDERATED_TOKEN_FILE or AZURE_CLIENT_SECRET");
  }
  const auto sign_in = FormPost(
      authority + "/" + go::PathEscape(tenant) + "/oauth2/v2.0/token",
      {{"grant_type", "client_credentials"},
       {"client_id", client},
       {"scope", "https://containerregistry.azure.net/.default"},
       {"client_secret", secret},
       {"client_assertion", assertion},
       {"client_assertion_type",
        assertion.empty() ? "" : "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"}});
  PC_ASSIGN(const doc::Value entra, exchange.Call("Entra ID", sign_in));
  PC_ASSIGN(const std::string access, RequiredField(entra, "access_token"));

  const auto trade =
      FormPost(exchange.Endpoint("PORTCULLIS_ACR_ENDPOINT", "https://" + std::string(host)) +
                   "/oauth2/exchange",
               {{"grant_type", "access_token"},
                {"service", host},
                {"tenant", tenant},
                {"access_token", access}});
  PC_ASSIGN(const doc::Value registry, exchange.Call("ACR", trade));
  PC_ASSIGN(std::string refresh, RequiredField(registry, "refresh_token"));
  return exchange.LoginFor("00000000-0000-0000-0000-000000000000", std::move(refresh),
                           signature::CountAt(entra, "expires_in").value_or(0));
}

MaybeLogin GitHubLogin(std::string_view host, Exchange& exchange) {
  const std::string token = exchange.Variable("GITHUB_TOKEN");
  if (host != "ghcr.io" || token.empty()) return std::optional<Login>();
  return exchange.LoginFor(exchange.Variable("GITHUB_ACTOR", "unset"), token, INT64_MAX);
}

}  // namespace

MaybeLogin RegistryLogin(std::string_view provider, std::string_view host,
                         const Environment& environment) {
  Exchange exchange(environment);
  if (provider == "amazon") return AmazonLogin(host, exchange);
  if (provider == "google") return GoogleLogin(host, exchange);
  if (provider == "azure") return AzureLogin(host, exchange);
  if (provider == "github") return GitHubLogin(host, exchange);
  return signature::Invalid("unknown credential provider \"" + std::string(provider) + "\"");
}

}  // namespace portcullis::cloud
