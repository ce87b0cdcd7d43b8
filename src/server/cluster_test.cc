#include "server/discovery.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <string>

#include "apiserver/rbac.h"
#include "doc/edit.h"
#include "functions/self_signed.h"
#include "go/encoding.h"
#include "json/json.h"
#include "kube/config.h"
#include "kube/credential_plugin.h"

#include "lookup/access_reviews.h"
#include "net/http_proxy.h"

namespace portcullis::server {
namespace {

std::string Paths(const std::string& discovery, bool native) {
  base::Arena arena;
  std::string out;
  for (const lookup::ClusterResource& resource :
       WantedResources(kube::ApiDiscovery(*json::Parse(discovery, arena)), native)) {
    out += resource.path + "\n";
  }
  return out;
}

TEST(WantedResources, PoliciesInTheirBestVersions) {
  const std::string discovery = R"({"kind":"APIGroupDiscoveryList","items":[
    {"metadata":{"name":"apps"},"versions":[{"version":"v1","resources":[
      {"resource":"deployments","responseKind":{"kind":"Deployment"}}]}]},
    {"metadata":{"name":"kyverno.io"},"versions":[
      {"version":"v1","resources":[{"resource":"clusterpolicies","responseKind":{"kind":"ClusterPolicy"}},
        {"resource":"updaterequests","responseKind":{"kind":"UpdateRequest"}}]},
      {"version":"v2beta1","resources":[{"resource":"clusterpolicies","responseKind":{"kind":"ClusterPolicy"}}]}]},
    {"metadata":{"name":"admissionregistration.k8s.io"},"versions":[{"version":"v1","resources":[
      {"resource":"validatingadmissionpolicies","responseKind":{"kind":"ValidatingAdmissionPolicy"}},
      {"resource":"validatingwebhookconfigurations",
       "responseKind":{"kind":"ValidatingWebhookConfiguration"}}]}]}]})";
  EXPECT_EQ(Paths(discovery, false), "/api/v1/namespaces\n/apis/kyverno.io/v1/clusterpolicies\n");
  EXPECT_EQ(Paths(discovery, true),
            "/api/v1/namespaces\n/apis/kyverno.io/v1/clusterpolicies\n"
            "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies\n");
  EXPECT_EQ(Paths("{}", true), "/api/v1/namespaces\n");
}

TEST(Kubeconfig, CurrentContext) {
  namespace fs = std::filesystem;
  std::string folder = (fs::temp_directory_path() / "portcullis-config-XXXXXX").string();
  ASSERT_NE(::mkdtemp(folder.data()), nullptr);
  const auto read = [&](const std::string& cluster, const std::string& user) {
    const std::string file = folder + "/config";
    std::ofstream(file)
        << "current-context: b\ncontexts:\n- {name: a, context: {cluster: x}}\n"
           "- {name: b, context: {cluster: c, user: u}}\nclusters:\n- {name: c, cluster: {"
        << cluster << "}}\nusers:\n- {name: u, user: {" << user << "}}\n";
    return kube::ReadKubeconfig(file);
  };
  const std::string names[] = {"localhost"};
  const auto pair = functions::MakeSelfSigned(names, std::chrono::hours(1));
  ASSERT_TRUE(pair.ok());
  const std::string authority =
      "certificate-authority-data: " + go::Base64Encode(pair->certificate);
  std::ofstream(folder + "/token") << "secret\n";

  const auto good = read("server: 'https://[::1]:6443/k8s/'," + authority, "tokenFile: token");
  ASSERT_TRUE(good.ok()) << good.error().message;
  EXPECT_EQ(good->host, "::1");
  EXPECT_EQ(good->port, 6443);
  EXPECT_EQ(good->path, "/k8s");
  EXPECT_EQ(*good->Token(), "secret");

  const std::string server = "server: 'https://a',";
  EXPECT_TRUE(
      read(server + authority, "client-certificate-data: " + go::Base64Encode(pair->certificate) +
                                   ", client-key-data: " + go::Base64Encode(pair->key))
          .ok());
  EXPECT_FALSE(read("server: 'ftp://a'," + authority, "token: a").ok());
  EXPECT_TRUE(read(server + "insecure-skip-tls-verify: true", "token: a").ok());
  EXPECT_FALSE(kube::ReadKubeconfig(folder + "/nothing").ok());

  const auto problem = [&](const std::string& more, const std::string& user) {
    const auto config = read(server + authority + more, user);
    return config.ok() ? "none" : config.error().message.substr(folder.size() + 9);
  };
  EXPECT_EQ(problem("", "as: eve, as-groups: [a, b]"), "none");
  EXPECT_EQ(problem("", "username: eve, token: a"),
            "a user cannot have both a token and a username");
  EXPECT_EQ(problem("", "exec: {command: aws}"),
            "users[].user.exec.apiVersion  is not supported: use client.authentication.k8s.io/v1 "
            "or v1beta1");
  EXPECT_EQ(problem("",
                    "exec: {apiVersion: client.authentication.k8s.io/v1, command: a, "
                    "interactiveMode: Always}"),
            "users[].user.exec needs a terminal (interactiveMode: Always)");
  EXPECT_EQ(problem(", proxy-url: 'ftp://a'", "token: a"),
            "unsupported proxy scheme ftp: use http, https or socks5");
  const auto proxied = read(server + authority + ", proxy-url: 'http://u:p@b:3128'", "token: a");
  ASSERT_TRUE(proxied.ok());
  EXPECT_EQ(proxied->proxy, "http://u:p@b:3128");
  const auto secure = read(server + authority + ", proxy-url: 'https://b'", "token: a");
  ASSERT_TRUE(secure.ok());
  EXPECT_EQ(secure->proxy, "https://b");
  EXPECT_EQ(kube::ReadKubeconfig(folder + "/config", "c").error().message,
            folder + "/config: the context c does not exist");
  fs::remove_all(folder);
}

TEST(HttpProxy, HostsWithoutOne) {
  const auto excepted = [](const char* list, const char* host) {
    return net::IsExcepted(list, host, 443);
  };
  EXPECT_TRUE(excepted("*", "a"));
  EXPECT_TRUE(excepted("x, Example.com", "api.example.com"));
  EXPECT_TRUE(excepted("example.com:443", "example.com"));
  EXPECT_FALSE(excepted("example.com:80", "example.com"));
  EXPECT_FALSE(excepted(".example.com", "example.com"));
  EXPECT_FALSE(excepted("example.com", "badexample.com"));
  EXPECT_TRUE(excepted("10.0.0.0/8", "10.96.0.1"));
  EXPECT_FALSE(excepted("10.0.0.0/8,11.0.0.1", "11.0.0.2"));
  EXPECT_TRUE(excepted("fd00::/8,[fe80::1]:443", "fe80::1"));
  EXPECT_FALSE(excepted("", "a"));
}

TEST(CredentialPlugin, WhatItPrints) {
  const auto read = [](const std::string& status, const char* version = "v1") {
    return kube::ReadCredential(
        R"({"kind":"ExecCredential","apiVersion":"client.authentication.k8s.io/)" +
            std::string(version) + R"(","status":{)" + status + "}}",
        "client.authentication.k8s.io/v1", "");
  };
  const auto good = read(R"("token":"t","expirationTimestamp":"1970-01-01T00:01:00Z")");
  ASSERT_TRUE(good.ok());
  EXPECT_EQ(good->token, "t");
  EXPECT_EQ(good->expires, 60);
  EXPECT_FALSE(read("").ok());
  EXPECT_FALSE(read(R"("token":"t")", "v1beta1").ok());
  EXPECT_FALSE(read(R"("token":"t","clientKeyData":"k")").ok());
  EXPECT_FALSE(read(R"("token":"t","expirationTimestamp":"soon")").ok());
  EXPECT_FALSE(kube::ReadCredential("please log in", "client.authentication.k8s.io/v1", "").ok());
}

// What a program says on a loop of its own; empty: it is not called. `variables` are those of the
// kubeconfig, all with the name PLUGIN_TEST.
std::string RunPlugin(const std::string& script, std::vector<std::string_view> variables = {}) {
  base::Arena arena;
  doc::MapBuilder exec;
  exec.Set("apiVersion", doc::Value::String("client.authentication.k8s.io/v1"));
  exec.Set("command", doc::Value::String("sh"));
  const doc::Value arguments[] = {doc::Value::String("-c"), doc::Value::String(script)};
  exec.Set("args", doc::MakeList(arena, arguments));
  std::vector<doc::Value> environment;
  for (const std::string_view value : variables) {
    doc::MapBuilder variable;
    variable.Set("name", doc::Value::String("PLUGIN_TEST"));
    variable.Set("value", doc::Value::String(value));
    environment.push_back(variable.Build(arena));
  }
  exec.Set("env", doc::MakeList(arena, environment));
  const auto plugin =
      kube::CredentialPlugin::Read(exec.Build(arena), "/", doc::Value::EmptyMap(), "");
  uv_loop_t loop;
  uv_loop_init(&loop);
  std::string out;
  for (int i = 0; i < 2; ++i) {
    (*plugin)->Get(&loop, [&](const base::Result<kube::Credential>& credential) {
      out += credential.ok() ? credential->token : credential.error().message;
      out += "\n";
    });
  }
  uv_run(&loop, UV_RUN_DEFAULT);
  EXPECT_EQ(uv_loop_close(&loop), 0);
  return out;
}

TEST(CredentialPlugin, RunsOnceForAllWhoAsk) {
  // The token is the number of the process.
  const std::string said =
      RunPlugin(R"(echo '{"kind":"ExecCredential","apiVersion":"client.authentication.k8s.io/v1",)"
                R"("status":{"token":"'$$'"}}')");
  const std::string token = said.substr(0, said.find('\n') + 1);
  EXPECT_EQ(token.find_first_not_of("0123456789"), token.size() - 1) << said;
  EXPECT_EQ(said, token + token);
  const std::string failed = "the credential plugin sh: log in first\n";
  EXPECT_EQ(RunPlugin("echo log in first >&2; exit 3"), failed + failed);
}

TEST(CredentialPlugin, EachVariableOnce) {
#ifndef __linux__
  GTEST_SKIP() << "only /proc shows the environment as it was passed";
#endif
  ::setenv("PLUGIN_TEST", "inherited", 1);
  const std::string said =
      RunPlugin("tr '\\0' '\\n' </proc/$$/environ | grep ^PLUGIN_TEST= | tr '\\n' ' ' >&2; exit 1",
                {"first", "last"});
  ::unsetenv("PLUGIN_TEST");
  EXPECT_EQ(said.substr(0, said.find('\n')), "the credential plugin sh: PLUGIN_TEST=last");
}

TEST(AccessReviews, QuestionsAndAnswers) {
  provider::AuthorizationRequest request;
  request.user = {"eve", "", {"a", "b"}, {{"x", {"y"}}}};
  request.verb = "get";
  request.resource = "pods";
  request.ns = "shop";
  EXPECT_EQ(lookup::AccessReviewText(request),
            R"({"apiVersion":"authorization.k8s.io/v1","kind":"SubjectAccessReview","spec":{)"
            R"("user":"eve","groups":["a","b"],"extra":{"x":["y"]},"resourceAttributes":{)"
            R"("verb":"get","version":"*","resource":"pods","namespace":"shop"}}})");
  request.resource_request = false;
  request.path = "/healthz";
  EXPECT_NE(lookup::AccessReviewText(request).find(
                R"("nonResourceAttributes":{"verb":"get","path":"/healthz"})"),
            std::string::npos);

  using State = lookup::AccessAnswer::State;
  using Answer = provider::AuthorizationDecision::Answer;
  const auto read = [](const char* status) {
    return lookup::AccessReviews::ReadAnswer(201, R"({"status":)" + std::string(status) + "}");
  };
  EXPECT_EQ(read(R"({"allowed":true})").decision.answer, Answer::kAllow);
  EXPECT_EQ(read(R"({"allowed":false,"denied":true})").decision.answer, Answer::kDeny);
  const lookup::AccessAnswer none = read(R"({"allowed":false,"reason":"r","evaluationError":"e"})");
  EXPECT_EQ(none.decision.answer, Answer::kNoOpinion);
  EXPECT_EQ(none.decision.reason + none.decision.error, "re");
  EXPECT_EQ(lookup::AccessReviews::ReadAnswer(403, "{}").state, State::kForbidden);
  EXPECT_EQ(lookup::AccessReviews::ReadAnswer(500, "{}").state, State::kFailed);
  EXPECT_EQ(lookup::AccessReviews::ReadAnswer(0, "").state, State::kFailed);
}

TEST(AccessContext, ReviewsThatPoliciesCreate) {
  const apiserver::FixedAuthorizer authorizer(provider::AuthorizationDecision::Answer::kAllow);

  base::Arena arena;
  const auto review = [&](const char* spec) {
    return *json::Parse(R"({"kind":"SubjectAccessReview","spec":{)" + std::string(spec) + "}}",
                        arena);
  };
  const doc::Value good = review(R"("user":"eve","resourceAttributes":{"verb":"get"})");
  const provider::Lookup made = lookup::AnswerAccessReview(good, authorizer, arena);
  ASSERT_TRUE(made.found()) << made.error;
  EXPECT_EQ(json::ToString(*made.object.Find("status")), R"({"allowed":true})");
  EXPECT_FALSE(lookup::AnswerAccessReview(review(R"("user":"eve")"), authorizer, arena).found());
}

}  // namespace
}  // namespace portcullis::server
