#include "cloud/vault.h"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "go/regex.h"
#include "go/url.h"
#include "signature/decode.h"

namespace portcullis::cloud {
namespace {

// Returns the key version that VAULT_KEY_PREFIX names, 1 by default. Cosign drops the version from
// Vault's signatures, and Kyverno takes it from this variable instead.
base::Result<std::int64_t> VaultKeyVersion(const Exchange& exchange) {
  static const auto kPrefix = go::Regex::Compile(R"(^vault:v([1-9]\d{0,8}):$)").value();
  const std::string prefix = exchange.Variable("VAULT_KEY_PREFIX", "vault:v1:");
  std::vector<go::Group> groups;
  if (!kPrefix->FindSubmatch(prefix, groups))
    return signature::Invalid("VAULT_KEY_PREFIX must have the form vault:vNUMBER:");
  return signature::CountAt(doc::Value::String(*groups[1]), "");
}

base::Result<std::string> VaultToken(const Exchange& exchange) {
  if (std::string token = exchange.Variable("VAULT_TOKEN"); !token.empty()) return token;
  return signature::Within(
      "VAULT_TOKEN is not set",
      exchange.TokenFile("VAULT_TOKEN_FILE", exchange.Variable("HOME") + "/.vault-token"));
}

base::Result<signature::FetchRequest> VaultKeyRequest(const std::string& key,
                                                      const Exchange& exchange) {
  std::string url = exchange.Endpoint("VAULT_ADDR", "");
  if (url.empty()) return signature::Invalid("VAULT_ADDR is not set");
  // Empty path segments are dropped, because Vault answers a doubled slash with a redirect.
  const std::vector<std::string> steps = absl::StrSplit(
      "v1/" + exchange.Variable("TRANSIT_SECRET_ENGINE_PATH", "transit") + "/keys/" + key, '/',
      absl::SkipEmpty());
  for (const std::string& step : steps) url.append("/").append(go::PathEscape(step));
  PC_ASSIGN(std::string token, VaultToken(exchange));
  // A Vault Agent or Proxy can require the header X-Vault-Request.
  signature::FetchRequest request = {
      .url = std::move(url),
      .headers = {{"X-Vault-Token", std::move(token)}, {"X-Vault-Request", "true"}}};
  if (const std::string ns = exchange.Variable("VAULT_NAMESPACE"); !ns.empty())
    request.headers.emplace_back("X-Vault-Namespace", ns);
  return request;
}

}  // namespace

base::Result<KmsKey> VaultKey(const signature::KmsAddress& address, Exchange& exchange) {
  PC_ASSIGN(const std::int64_t version, VaultKeyVersion(exchange));
  PC_ASSIGN(const auto request, VaultKeyRequest(address.key, exchange));
  PC_ASSIGN(const doc::Value response, exchange.Call("Vault", request));
  if (signature::TextAt(response, "data.type") == "ed25519")
    return signature::Invalid("Ed25519 keys in Vault are not supported: use an ECDSA or RSA key");
  PC_ASSIGN(const std::int64_t oldest, signature::CountAt(response, "data.min_decryption_version"));
  const std::string number = std::to_string(version);
  if (version < oldest) {
    return signature::Invalid(
        "version " + number +
        " of the key is below its min_decryption_version; VAULT_KEY_PREFIX chooses the version");
  }
  const std::string_view pem = signature::TextAt(response, "data.keys." + number + ".public_key");
  if (pem.empty())
    return signature::Invalid("Vault has no public key for version " + number + " of the key");
  return KmsKey{.pem = std::string(pem)};
}

}  // namespace portcullis::cloud
