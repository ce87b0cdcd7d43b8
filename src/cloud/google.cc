// Uses the token from Google's metadata server (Workload Identity on GKE) to get logins for
// Google's registries and public keys from Cloud KMS.

#include "cloud/google.h"

#include <string>
#include <utility>

#include "go/regex.h"
#include "go/url.h"
#include "signature/decode.h"

namespace portcullis::cloud {
namespace {

base::Result<AccessToken> GoogleToken(Exchange& exchange) {
  const std::string url = "http://" +
                          exchange.Variable("GCE_METADATA_HOST", "metadata.google.internal") +
                          "/computeMetadata/v1/instance/service-accounts/default/token";
  PC_ASSIGN(const doc::Value response,
            exchange.Call("the metadata server",
                          {.url = url, .headers = {{"Metadata-Flavor", "Google"}}}));
  return AccessToken::Read(response);
}

// Returns the key's first enabled version in descending order of name, as Kyverno does. `versions`
// is the URL that lists the key's versions.
base::Result<std::string> NewestEnabledVersion(const std::string& versions,
                                               const AccessToken& token, Exchange& exchange) {
  PC_ASSIGN(const doc::Value response,
            exchange.Call("Cloud KMS",
                          token.Get(versions + "?filter=state%3DENABLED&orderBy=name%20desc")));
  const auto found = doc::Items(response, "cryptoKeyVersions");
  if (found.empty()) return signature::Invalid("the key has no enabled version");
  PC_ASSIGN(const std::string name, RequiredField(found.front(), "name"));
  return go::PathEscape(name.substr(name.rfind('/') + 1));
}

}  // namespace

MaybeLogin GoogleLogin(std::string_view host, Exchange& exchange) {
  static const auto kHosts =
      go::Regex::Compile(
          R"(([a-z0-9-]+\.)?gcr\.io|[a-z0-9-]+-docker\.pkg\.dev|docker\.[a-z0-9-]+\.rep\.pkg\.dev)")
          .value();
  if (!kHosts->FullMatch(host)) return std::optional<Login>();
  PC_ASSIGN(const AccessToken token, GoogleToken(exchange));
  return exchange.LoginFor("oauth2accesstoken", token.text, token.lifetime_seconds);
}

base::Result<KmsKey> GoogleKey(const signature::KmsAddress& address, Exchange& exchange) {
  // A user who sets GOOGLE_APPLICATION_CREDENTIALS expects the identity in that file, so do not
  // silently use the identity of the metadata server.
  if (!exchange.Variable("GOOGLE_APPLICATION_CREDENTIALS").empty()) {
    return signature::Invalid(
        "GOOGLE_APPLICATION_CREDENTIALS is not supported: unset it, and use Workload Identity");
  }
  PC_ASSIGN(const AccessToken token, GoogleToken(exchange));
  const std::string versions =
      "https://cloudkms.googleapis.com/v1/" + address.key + "/cryptoKeyVersions";
  std::string version = address.version;
  if (version.empty()) {
    PC_ASSIGN(version, NewestEnabledVersion(versions, token, exchange));
  }
  PC_ASSIGN(const doc::Value response,
            exchange.Call("Cloud KMS", token.Get(versions + "/" + version + "/publicKey")));
  PC_ASSIGN(std::string pem, RequiredField(response, "pem"));
  return KeyWithAlgorithm(std::move(pem), response.StringAt("algorithm"));
}

}  // namespace portcullis::cloud
