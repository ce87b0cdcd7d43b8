// Tests how registry logins are obtained from cloud providers, that look-alike hosts get none, and
// that errors reveal no secrets.

#include "cloud/credentials.h"

#include <gtest/gtest.h>

#include <map>
#include <span>

namespace portcullis::cloud {
namespace {

constexpr char kEcrHost[] = "123456789012.dkr.ecr.eu-west-1.amazonaws.com";
constexpr std::pair<const char*, const char*> kRegistries[] = {{"amazon", kEcrHost},
                                                               {"google", "europe-docker.pkg.dev"},
                                                               {"azure", "shop.azurecr.io"},
                                                               {"github", "ghcr.io"}};

// Nothing is sent: the fetch callback records each request and returns `response`.
struct CloudLogin : testing::Test {
  std::map<std::string, std::string> variables = {
      {"AWS_WEB_IDENTITY_TOKEN_FILE", "file"}, {"AWS_ROLE_ARN", "role"},
      {"AZURE_CLIENT_ID", "client"},           {"AZURE_TENANT_ID", "tenant"},
      {"AZURE_FEDERATED_TOKEN_FILE", "file"},  {"GITHUB_TOKEN", "SECRET"},
      {"GCE_METADATA_HOST", "127.0.0.1"}};
  signature::FetchResponse response = {200, R"({
    "AssumeRoleWithWebIdentityResponse": {"AssumeRoleWithWebIdentityResult": {"Credentials":
      {"AccessKeyId": "id", "SecretAccessKey": "secret", "SessionToken": "session"}}},
    "authorizationData": [{"authorizationToken": "QVdTOnBhc3M="}],
    "access_token": "access", "refresh_token": "refresh", "expires_in": 600})"};
  std::string token = "SECRET&a=b\n";
  std::vector<signature::FetchRequest> requests;

  std::string Ask(const std::string& provider, const std::string& host) {
    Environment environment = {.now = 1750000000};
    environment.variable = [&](const char* name) { return variables[name]; };
    environment.read_file = [&](const std::string&) { return token; };
    environment.fetch = [&](const signature::FetchRequest& request) {
      requests.push_back(request);
      return response;
    };
    const auto result = RegistryLogin(provider, host, environment);
    if (!result.ok()) return "error: " + result.error().message;
    if (!*result) return "none";
    const Login& login = **result;
    return login.username + ":" + login.password + " " +
           std::to_string(login.expires - environment.now);
  }
};

TEST_F(CloudLogin, AmazonSignsLikeBotocore) {
  EXPECT_EQ(Ask("amazon", kEcrHost), "AWS:pass 450");
  ASSERT_EQ(requests.size(), 2U);
  EXPECT_EQ(requests[0].url, "https://sts.eu-west-1.amazonaws.com/");
  EXPECT_TRUE(requests[0].body.ends_with("&WebIdentityToken=SECRET%26a%3Db"));
  EXPECT_EQ(requests[1].url, "https://api.ecr.eu-west-1.amazonaws.com/");
  EXPECT_EQ(requests[1].headers.back().second,
            "AWS4-HMAC-SHA256 Credential=id/20250615/eu-west-1/ecr/aws4_request, "
            "SignedHeaders=content-type;host;x-amz-date;x-amz-security-token;x-amz-target, "
            "Signature=eaa60a968756e917041a4f0cf2592045d6ba1b956557a217e809a1bcf47d4e62");
}

TEST_F(CloudLogin, EachAmazonPartitionHasItsOwnDomain) {
  for (const std::string place :
       {"eusc-de-east-1.amazonaws.eu", "cn-north-1.amazonaws.com.cn", "us-gov-west-1.amazonaws.com",
        "us-iso-east-1.c2s.ic.gov", "us-isob-east-1.sc2s.sgov.gov", "eu-isoe-west-1.cloud.adc-e.uk",
        "us-isof-south-1.csp.hci.ic.gov"}) {
    requests.clear();
    EXPECT_EQ(Ask("amazon", "123456789012.dkr.ecr." + place), "AWS:pass 450");
    EXPECT_EQ(requests.at(0).url, "https://sts." + place + "/");
    EXPECT_EQ(requests.at(1).url, "https://api.ecr." + place + "/");
  }
  EXPECT_EQ(Ask("amazon", "123456789012.dkr-ecr.eu-west-1.on.aws"), "AWS:pass 450");
  EXPECT_EQ(Ask("amazon", "123456789012.dkr-ecr.cn-north-1.on.amazonwebservices.com.cn"),
            "AWS:pass 450");
  EXPECT_EQ(Ask("amazon", "123456789012.dkr.ecr.eu-west-1.amazonaws.eu"), "none");
  EXPECT_EQ(Ask("amazon", "123456789012.dkr.ecr.eusc-de-east-1.amazonaws.com"), "none");
}

TEST_F(CloudLogin, OtherProviders) {
  EXPECT_EQ(Ask("azure", "shop.azurecr.io"), "00000000-0000-0000-0000-000000000000:refresh 300");
  EXPECT_EQ(requests.at(0).url, "https://login.microsoftonline.com/tenant/oauth2/v2.0/token");
  EXPECT_EQ(requests.at(1).url, "https://shop.azurecr.io/oauth2/exchange");
  EXPECT_EQ(Ask("google", "eu.gcr.io"), "oauth2accesstoken:access 300");
  EXPECT_EQ(Ask("github", "ghcr.io"), "unset:SECRET 3600");
}

TEST_F(CloudLogin, SimilarHostsGetNothing) {
  std::vector<std::string> hosts = {"123456789012.dkr.ecr.s3.amazonaws.com",
                                    "123456789012.dkr.ecr.s3-us-west-2.amazonaws.com", "notgcr.io",
                                    "notghcr.io", "shopazurecr.io"};
  for (const auto& registry : kRegistries) {
    const std::string host = registry.second;
    for (const char* suffix : {".example", ".cn", ":8080", "@example", "\n"}) {
      hosts.push_back(host + suffix);
    }
    for (const char* prefix : {"example/", "example#", "example?"}) hosts.push_back(prefix + host);
    hosts.push_back(host);
  }
  hosts.emplace_back("shop.azurecr.cn");
  for (const auto& [provider, own] : kRegistries) {
    for (const std::string& host : hosts) {
      if (host == own) continue;
      EXPECT_EQ(Ask(provider, host), "none") << host;
    }
  }
  variables.clear();
  EXPECT_EQ(Ask("amazon", kEcrHost), "none");
  EXPECT_EQ(Ask("azure", "shop.azurecr.io"), "none");
  EXPECT_TRUE(requests.empty());
}

TEST_F(CloudLogin, ErrorsHoldNoSecrets) {
  for (const int status : {200, 302, 400, 503}) {
    for (const char* body : {"SECRET", R"({"error":"bad SECRET"})",
                             R"({"error":"invalid_grant","error_description":"SECRET"})"}) {
      response = {status, body};
      for (const auto& [provider, host] : std::span(kRegistries).first(3)) {
        const std::string text = Ask(provider, host);
        EXPECT_TRUE(text.starts_with("error: ") && text.find("SECRET") == std::string::npos)
            << text;
      }
    }
  }
  EXPECT_EQ(Ask("azure", "shop.azurecr.io"), "error: Entra ID: status 503 (invalid_grant)");
}

TEST_F(CloudLogin, ATokenCannotAddHeaders) {
  variables = {{"AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://127.0.0.1"},
               {"AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", "file"}};
  token = "a\r\nHost: b";
  EXPECT_TRUE(Ask("amazon", kEcrHost).ends_with("has a control character"));
  EXPECT_TRUE(requests.empty());
}

}  // namespace
}  // namespace portcullis::cloud
