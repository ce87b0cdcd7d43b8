// Uses the AWS identity of Portcullis (static keys, an IAM role for its service account, or EKS Pod
// Identity) to get logins for ECR and public keys from AWS KMS.

#include "cloud/amazon.h"

#include <map>

#include "doc/accessors.h"
#include "functions/crypto.h"
#include "go/regex.h"
#include "go/text.h"
#include "go/url.h"
#include "signature/decode.h"
#include "signature/keys.h"

namespace portcullis::cloud {
namespace {

// An AWS partition is a part of AWS, such as China, with its own regions, domains and identities.
struct AwsPartition {
  std::string_view region_prefix;
  std::string_view domain;
  // The domain of the registries that serve both IPv4 and IPv6.
  std::string_view dual_stack_domain = {};
};

AwsPartition PartitionOf(std::string_view region) {
  constexpr AwsPartition kOthers[] = {{"cn-", "amazonaws.com.cn", "on.amazonwebservices.com.cn"},
                                      {"eusc-", "amazonaws.eu"},
                                      {"us-iso-", "c2s.ic.gov"},
                                      {"us-isob-", "sc2s.sgov.gov"},
                                      {"eu-isoe-", "cloud.adc-e.uk"},
                                      {"us-isof-", "csp.hci.ic.gov"}};
  for (const AwsPartition& partition : kOthers) {
    if (region.starts_with(partition.region_prefix)) return partition;
  }
  return {"", "amazonaws.com", "on.aws"};
}

// Returns the URL of an AWS service. The environment variable named `variable` overrides the URL of
// this service, and AWS_ENDPOINT_URL overrides that of every service.
std::string AwsEndpoint(const char* variable, const std::string& service, const std::string& region,
                        const Exchange& exchange) {
  const std::string usual =
      "https://" + service + "." + region + "." + std::string(PartitionOf(region).domain);
  return exchange.Endpoint(variable, exchange.Variable("AWS_ENDPOINT_URL", usual)) + "/";
}

struct AwsKeys {
  std::string id;  // empty if the workload has no identity
  std::string secret;
  std::string token;
};

base::Result<AwsKeys> ReadAwsKeys(const doc::Value& fields, std::string_view token_field) {
  AwsKeys keys;
  PC_ASSIGN(keys.id, RequiredField(fields, "AccessKeyId"));
  PC_ASSIGN(keys.secret, RequiredField(fields, "SecretAccessKey"));
  PC_ASSIGN(keys.token, RequiredField(fields, token_field));
  return keys;
}

// Finds the workload's AWS credentials. Like the AWS SDKs, it tries static keys, then IAM roles for
// service accounts, then EKS Pod Identity.
base::Result<AwsKeys> FindAwsKeys(const std::string& region, Exchange& exchange) {
  AwsKeys keys = {exchange.Variable("AWS_ACCESS_KEY_ID"),
                  exchange.Variable("AWS_SECRET_ACCESS_KEY"),
                  exchange.Variable("AWS_SESSION_TOKEN")};
  if (!keys.id.empty() && !keys.secret.empty()) return keys;

  PC_ASSIGN(const std::string identity, exchange.TokenFile("AWS_WEB_IDENTITY_TOKEN_FILE"));
  if (!identity.empty()) {
    const std::string role = exchange.Variable("AWS_ROLE_ARN");
    if (role.empty()) return signature::Unavailable("AWS_ROLE_ARN is not set");
    const std::string sts = AwsEndpoint("AWS_ENDPOINT_URL_STS", "sts",
                                        exchange.Variable("AWS_REGION", region), exchange);
    const auto request = FormPost(
        sts, {{"Action", "AssumeRoleWithWebIdentity"},
              {"Version", "2011-06-15"},
              {"RoleArn", role},
              {"RoleSessionName", exchange.Variable("AWS_ROLE_SESSION_NAME", "portcullis")},
              {"WebIdentityToken", identity}});
    PC_ASSIGN(const doc::Value response, exchange.Call("STS", request));
    return ReadAwsKeys(
        signature::At(
            response,
            "AssumeRoleWithWebIdentityResponse.AssumeRoleWithWebIdentityResult.Credentials"),
        "SessionToken");
  }

  signature::FetchRequest request = {.url =
                                         exchange.Variable("AWS_CONTAINER_CREDENTIALS_FULL_URI")};
  if (request.url.empty()) return AwsKeys();
  PC_ASSIGN(std::string token, exchange.TokenFile("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"));
  if (token.empty()) token = exchange.Variable("AWS_CONTAINER_AUTHORIZATION_TOKEN");
  if (!token.empty()) request.headers.emplace_back("Authorization", token);
  PC_ASSIGN(const doc::Value response, exchange.Call("the Pod Identity agent", request));
  return ReadAwsKeys(response, "Token");
}

// A call in the JSON protocol of AWS.
struct AwsCall {
  std::string endpoint;
  std::string region;
  std::string service;  // such as "ecr"
  std::string target;   // the operation, with its service's prefix
  std::string body;
};

// Returns the HTTP request for `call`, signed with AWS Signature Version 4.
base::Result<signature::FetchRequest> SignedRequest(const AwsCall& call, const AwsKeys& keys,
                                                    std::int64_t now) {
  const base::Result<go::Url> url = go::ParseUrl(call.endpoint);
  // The URL parser's error is not passed on, because it quotes the URL, which may contain a
  // password.
  if (!url.ok())
    return signature::Invalid("the endpoint of " + call.service + " is not a valid URL");
  std::string time = signature::TimeText(now);
  std::erase_if(time, [](char c) { return c == '-' || c == ':'; });
  std::map<std::string, std::string> headers = {{"content-type", "application/x-amz-json-1.1"},
                                                {"host", go::ToLower(url->host)},
                                                {"x-amz-date", time},
                                                {"x-amz-target", call.target}};
  if (!keys.token.empty()) headers["x-amz-security-token"] = keys.token;

  signature::FetchRequest request = {.url = call.endpoint, .body = call.body};
  std::string canonical = "POST\n" + url->EscapedPath() + "\n\n";
  std::string names;
  for (const auto& [name, value] : headers) {
    canonical.append(name).append(":").append(value).append("\n");
    names.append(names.empty() ? "" : ";").append(name);
    if (name != "host") request.headers.emplace_back(name, value);
  }
  canonical.append("\n").append(names).append("\n").append(functions::Sha256(request.body).view());

  std::string scope;
  std::string key = "AWS4" + keys.secret;
  for (const std::string& part :
       {time.substr(0, 8), call.region, call.service, std::string("aws4_request")}) {
    scope.append(scope.empty() ? "" : "/").append(part);
    key = functions::HmacSha256(key, part);
  }
  const std::string text = "AWS4-HMAC-SHA256\n" + time + "\n" + scope + "\n" +
                           std::string(functions::Sha256(canonical).view());
  request.headers.emplace_back(
      "Authorization", "AWS4-HMAC-SHA256 Credential=" + keys.id + "/" + scope +
                           ", SignedHeaders=" + names +
                           ", Signature=" + signature::ToHex(functions::HmacSha256(key, text)));
  return request;
}

// Asks AWS KMS whether a key is enabled. The body of `call` must already name the key.
base::Result<KmsKey::State> AmazonKeyState(AwsCall call, const AwsKeys& keys, Exchange& exchange) {
  call.target = "TrentService.DescribeKey";
  PC_ASSIGN(const auto request, SignedRequest(call, keys, exchange.now()));
  base::Result<doc::Value> response = exchange.Call("DescribeKey of AWS KMS", request);
  if (!response.ok()) {
    const std::string& code = exchange.refusal_code();
    if (code == "AccessDeniedException" || code == "AccessDenied") return KmsKey::State::kUnknown;
    return response.TakeError();
  }
  PC_ASSIGN(const std::string state, RequiredField(*response, "KeyMetadata.KeyState"));
  return state == "Enabled" || state == "Updating" ? KmsKey::State::kEnabled
                                                   : KmsKey::State::kDisabled;
}

}  // namespace

MaybeLogin AmazonLogin(std::string_view host, Exchange& exchange) {
  // The pattern for the region is strict so that it cannot match "s3": a host such as
  // NAME.s3.amazonaws.com belongs to a bucket's owner, who must not get the login.
  static const auto kHosts =
      go::Regex::Compile(
          R"(^\d{12}\.dkr([.-])ecr(-fips)?\.((?:[a-z]{2}|eusc)(?:-[a-z]+)+-\d+)\.(.+)$)")
          .value();
  std::vector<go::Group> parts;
  if (!kHosts->FindSubmatch(host, parts)) return std::optional<Login>();
  const std::string region(*parts[3]);
  const AwsPartition partition = PartitionOf(region);
  if (parts[4] != (parts[1] == "-" ? partition.dual_stack_domain : partition.domain))
    return std::optional<Login>();
  PC_ASSIGN(const AwsKeys keys, FindAwsKeys(region, exchange));
  if (keys.id.empty()) return std::optional<Login>();
  const AwsCall call = {
      .endpoint = AwsEndpoint("AWS_ENDPOINT_URL_ECR", parts[2] == "-fips" ? "ecr-fips" : "api.ecr",
                              region, exchange),
      .region = region,
      .service = "ecr",
      .target = "AmazonEC2ContainerRegistry_V20150921.GetAuthorizationToken",
      .body = "{}"};
  PC_ASSIGN(const auto request, SignedRequest(call, keys, exchange.now()));
  PC_ASSIGN(const doc::Value response, exchange.Call("ECR", request));
  const auto data = doc::Items(response, "authorizationData");
  const std::string login =
      data.empty() ? "" : signature::FromBase64(data[0].StringAt("authorizationToken"));
  const std::size_t colon = login.find(':');
  if (colon == std::string::npos) {
    return signature::Unavailable("the response has no authorizationToken");
  }
  // An ECR token lasts 12 hours, but is renewed much sooner so that a changed identity takes
  // effect.
  constexpr std::int64_t kEcrLoginSeconds = 900;
  return exchange.LoginFor(login.substr(0, colon), login.substr(colon + 1), kEcrLoginSeconds);
}

base::Result<KmsKey> AmazonKey(const signature::KmsAddress& address, Exchange& exchange) {
  std::string region = address.region;
  if (region.empty())
    region = exchange.Variable("AWS_REGION", exchange.Variable("AWS_DEFAULT_REGION"));
  if (region.empty()) return signature::Invalid("set AWS_REGION, or name the key by its ARN");
  PC_ASSIGN(const AwsKeys keys, FindAwsKeys(region, exchange));
  if (keys.id.empty()) {
    return signature::Invalid(
        "there is no AWS identity: use an IAM role for the service account, EKS Pod Identity, or "
        "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
  }
  const AwsCall call = {.endpoint = address.host.empty() ? AwsEndpoint("AWS_ENDPOINT_URL_KMS",
                                                                       "kms", region, exchange)
                                                         : "https://" + address.host + "/",
                        .region = region,
                        .service = "kms",
                        .target = "TrentService.GetPublicKey",
                        .body = R"({"KeyId":")" + address.key + R"("})"};
  PC_ASSIGN(const auto request, SignedRequest(call, keys, exchange.now()));
  PC_ASSIGN(const doc::Value response, exchange.Call("AWS KMS", request));
  PC_ASSIGN(std::string der, signature::BytesAt(response, "PublicKey"));
  // An RSA key offers several algorithms. Cosign signs with the first.
  const std::vector<std::string> algorithms = doc::StringsAt(response, "SigningAlgorithms");
  if (algorithms.empty()) return signature::Invalid("the key is not a signing key");
  PC_ASSIGN(KmsKey key, KeyWithAlgorithm(signature::WritePem({"PUBLIC KEY", std::move(der)}),
                                         algorithms.front()));
  // The key is checked before its state is requested, so that an outage of DescribeKey cannot hide
  // that the key is unsupported.
  PC_TRY(CheckKeyIsSupported(key));
  const base::Result<KmsKey::State> state = AmazonKeyState(call, keys, exchange);
  key.state = state.ok() ? *state : KmsKey::State::kUnknown;
  if (!state.ok()) key.state_error = state.error().message;
  return key;
}

}  // namespace portcullis::cloud
