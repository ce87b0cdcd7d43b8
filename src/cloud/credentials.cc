// Gets a login for an image registry from the named provider: Amazon, Google, Azure or GitHub.

#include "cloud/credentials.h"

#include "cloud/amazon.h"
#include "cloud/azure.h"
#include "cloud/exchange.h"
#include "cloud/google.h"
#include "signature/decode.h"

namespace portcullis::cloud {
namespace {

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
