// Tests that the policy loaders report when a rule reads the requester, the old object, the time or
// random values, and that words in literal text do not count.

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <utility>

#include "policy/kyverno/cel/family.h"
#include "policy/kyverno/classic/family.h"
#include "yaml/yaml.h"

namespace portcullis::policy {
namespace {

// Loads a policy with one generate or mutate-existing rule, and returns the names of the reads that
// the loader reports for it.
std::string ReportedReads(FamilyLoader& loader, const std::string& text) {
  base::Arena arena;
  const auto document = yaml::Parse(text, arena);
  if (!document.ok()) return document.error().message;
  LoadReport report;
  loader.Add({.value = *document, .span = {}}, LoadMode::kStrict, arena, report);
  if (!report.errors.empty()) return report.errors.front().message;
  const FollowUpRule& rule = report.facts.follow_ups.at(0).rule;
  std::string out;
  for (const auto& [reads, name] :
       {std::pair{rule.reads_requester, "requester"}, std::pair{rule.reads_old_object, "old"},
        std::pair{rule.is_volatile, "volatile"},
        std::pair{rule.has_random_context, "random-context"}}) {
    if (reads) out.append(out.empty() ? "" : " ").append(name);
  }
  return out;
}

std::string ClassicReads(std::string_view data, std::string_view rule_field = "") {
  return ReportedReads(*kyverno::classic::NewLoader(), std::string(R"(
apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: p}
spec:
  background: false
  rules:
  - name: r
    match: {any: [{resources: {kinds: [ServiceAccount]}}]}
    )")
                                                           .append(rule_field)
                                                           .append(R"(
    generate:
      apiVersion: v1
      kind: ConfigMap
      name: c
      namespace: n1
      data:
        data:
          text: |-
            )")
                                                           .append(data));
}

std::string CelReads(std::string_view expression) {
  return ReportedReads(*kyverno::NewLoader(), std::string(R"(
apiVersion: policies.kyverno.io/v1
kind: GeneratingPolicy
metadata: {name: p}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  generate:
  - expression: generator.Apply('n', [])
  variables:
  - name: v
    expression: |-
      )")
                                                  .append(expression));
}

constexpr std::string_view kWords =
    "authorizer.class.name userInfo oldObject request.roles serviceAccountName select now() "
    "random(1) time_now() time.now()";

TEST(Reads, WordsInTextReadNothing) {
  const std::string quoted = std::string("'").append(kWords).append("'");
  EXPECT_EQ(ClassicReads(kWords), "");
  EXPECT_EQ(ClassicReads("{{ to_upper(" + quoted + ") }}"), "");
  EXPECT_EQ(ClassicReads(R"(\{{ request.userInfo }})"), "");
  EXPECT_EQ(
      ClassicReads("{{ request.object.spec.serviceAccountName }} {{ request.object.userInfo }}"),
      "");
  EXPECT_EQ(ClassicReads(
                "a", "context: [{name: x, apiCall: {urlPath: /api, jmesPath: request.userInfo}}]"),
            "");
  EXPECT_EQ(CelReads(quoted), "");
  EXPECT_EQ(CelReads("object.spec.userInfo + request.name"), "");
  EXPECT_EQ(CelReads("[{'userInfo': 1}].map(oldObject, oldObject.userInfo)"), "");
}

TEST(Reads, EveryWayToReadCountsInClassicRules) {
  for (const std::string_view text :
       {"{{ request.userInfo.username }}", R"({{ request."userInfo" }})", "{{ request . roles }}",
        "{{ serviceAccountNamespace }}", "{{ request.object.data.{{ serviceAccountName }} }}",
        "{{ concat(`\"{{ request.name }}\"`, request.userInfo.username) }}"})
    EXPECT_EQ(ClassicReads(text), "requester") << text;
  for (const std::string_view text :
       {"{{request}}", "{{  request | userInfo }}", "{{ request.{{ request.name }} }}"})
    EXPECT_EQ(ClassicReads(text), "requester old") << text;
  EXPECT_EQ(ClassicReads("{{ request.oldObject.data }}"), "old");
  EXPECT_EQ(ClassicReads("{{ time_now_utc() }}"), "volatile");
  EXPECT_EQ(ClassicReads("a", "context: [{name: x, variable: {jmesPath: request.userInfo}}]"),
            "requester");
  EXPECT_EQ(ClassicReads("a", R"y(context: [{name: x, variable: {jmesPath: "random('a')"}}])y"),
            "volatile random-context");
  EXPECT_EQ(ClassicReads("a", "exclude: {any: [{clusterRoles: [admin]}]}"), "requester");
}

TEST(Reads, EveryWayToReadCountsInCel) {
  for (const std::string_view text :
       {"request.userInfo.username", "request.?userInfo", "has(request.userInfo.groups)"})
    EXPECT_EQ(CelReads(text), "requester") << text;
  EXPECT_EQ(CelReads("dyn(request)['user' + 'Info']"), "requester old");
  EXPECT_EQ(CelReads("oldObject"), "old");
  EXPECT_EQ(CelReads("time.now ()"), "volatile");
  EXPECT_EQ(CelReads("random ('[a-z]')"), "volatile");
}

}  // namespace
}  // namespace portcullis::policy
