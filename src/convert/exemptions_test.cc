// Tests that a converted native policy exempts the same requests as the webhook does.

#include "convert/exemptions.h"

#include "convert/cel_fixture.h"
#include "webhooks/request_filter.h"

namespace portcullis::convert {
namespace {

class NativeExemptions : public CelFixture {
 protected:
  KeptExemptions Kept(const doc::Value& config, const std::string& ns = {}) {
    const std::vector<Resource> resources = {
        {"", "v1", "Pod", "pods", "", nullptr, false, ""},
        {"apps", "v1", "ReplicaSet", "replicasets", "", nullptr, true, ""}};
    return KeepExemptions({{}, config}, resources, ns, arena);
  }

  bool Applies(const KeptExemptions& kept, const doc::Value& request) {
    const std::string excluded = json::ToString(kept.match_resources);
    return excluded.find('"' + std::string(request.StringAt("namespace")) + '"') == excluded.npos &&
           std::ranges::all_of(kept.conditions, [&](const doc::Value& condition) {
             return ResultOf(std::string(condition.StringAt("expression")), request) == "true";
           });
  }
};

TEST_F(NativeExemptions, ExemptWhatTheWebhookDoes) {
  int exempt = 0;
  for (int round = 0; round < 150; ++round) {
    std::string filters;
    for (std::size_t count = Below(3); count > 0; --count) {
      filters += "[" + OneOf({"*", "*/*", "Pod", "Pod/*", "ReplicaSet", "Event", "apps/*/Rep*"});
      filters += "," + OneOf({"*", "shop", "s*", "other", ""});
      filters += "," + OneOf({"*", "*", "web", "w?b-*"}) + "]";
    }
    std::string text = "{resourceFilters: '" + filters + "', excludeUsernames: '" +
                       OneOf({"", "bob", "!alice", "a*"});
    const doc::Value config =
        Parsed(text + "', excludeGroups: '" + OneOf({"", "system:nodes", "dev,!ops"}) + "'}");
    const bool is_pod = Below(2) == 0;
    const std::string name = OneOf({"web", "web-1"});
    const std::string ns = OneOf({"shop", "sec"});
    match::AdmissionRequest request;
    request.kind = {is_pod ? "" : "apps", "v1", is_pod ? "Pod" : "ReplicaSet"};
    request.object = Parsed("{metadata: {name: " + name + ", namespace: " + ns + "}}");
    text = "{username: " + OneOf({"alice", "bob"});
    request.user_info = Parsed(text + OneOf({"}", ", groups: [dev]}", ", groups: [dev, ops]}"}));
    webhooks::RequestFilter filter;
    filter.AddConfig(config);
    const bool expected = filter.Exempts(request, nullptr);
    exempt += expected ? 1 : 0;
    const doc::Value seen =
        Parsed("{kind: {group: '" + std::string(request.kind.group) +
               "', version: v1, kind: " + std::string(request.kind.kind) + "}, name: " + name +
               ", namespace: " + ns + ", userInfo: " + json::ToString(request.user_info) + "}");
    EXPECT_EQ(Applies(Kept(config), seen), !expected)
        << json::ToString(config) << json::ToString(seen);
  }
  EXPECT_GT(exempt, 30);
  EXPECT_LT(exempt, 120);
}

TEST_F(NativeExemptions, SelectorsAndConditionsAreCopied) {
  const KeptExemptions kept =
      Kept(Parsed(R"({matchConditions: '[{"name": "a", "expression": "false"}]',
      webhooks: '{"namespaceSelector": {"matchLabels": {"a": "b"}}, "objectSelector": {"matchLabels": {"c": "d"}}}'})"));
  EXPECT_TRUE(kept.is_complete);
  EXPECT_TRUE(doc::DataEqual(
      kept.match_resources,
      Parsed("{namespaceSelector: {matchLabels: {a: b}}, objectSelector: {matchLabels: {c: d}}}")));
  ASSERT_EQ(kept.conditions.size(), 1U);
  EXPECT_EQ(kept.conditions[0].StringAt("expression"), "false");
}

TEST_F(NativeExemptions, WhatCannotBeKeptExemptsNothing) {
  for (const char* config :
       {"{excludeClusterRoles: admin}", "{excludeUsernames: bob, excludeRoles: '!a:b'}",
        "{webhooks: '[{}]'}", "{matchConditions: 'no list'}"}) {
    const KeptExemptions kept = Kept(Parsed(config));
    EXPECT_FALSE(kept.is_complete) << config;
    EXPECT_TRUE(kept.conditions.empty()) << config;
  }
}

}  // namespace
}  // namespace portcullis::convert
