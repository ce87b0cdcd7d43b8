// Tests which requests a GeneratingPolicy rejects if they cannot be recorded. Too few leave a
// Namespace without its objects, and too many can stop a cluster during an outage.

#include "analysis/failure_policy.h"

#include <gtest/gtest.h>

#include <set>
#include <span>
#include <string>

#include "yaml/yaml.h"

namespace portcullis::analysis {
namespace {

using Requests = std::set<std::string>;

// Returns the requests that the rules match, in the form "CREATE apps/deployments".
Requests RequestsOf(std::span<const match::Rule> rules) {
  using enum match::Operation;
  Requests out;
  for (const match::Rule& rule : rules) {
    for (const match::Operation operation : {kCreate, kUpdate, kDelete}) {
      if ((rule.operations & BitOf(operation)) == 0) continue;
      for (const std::string& group : rule.groups) {
        for (const match::ResourcePattern& pattern : rule.resources)
          out.insert(std::string(match::OperationName(operation)) + " " + group + "/" +
                     pattern.resource);
      }
    }
  }
  return out;
}

struct SamplePolicy {
  std::string groups = "''";
  std::string resources = "namespaces";
  std::string operations = "CREATE";
  std::string annotations = {};
  std::string reads = "request.userInfo.username";
  bool defaults_to_ignore = false;

  RulesByFailurePolicy Split() const {
    base::Arena arena;
    const std::string text =
        "{apiVersion: policies.kyverno.io/v1, kind: GeneratingPolicy, metadata: {annotations: {" +
        annotations + "}}, spec: {matchConstraints: {resourceRules: [{apiGroups: [" + groups +
        "], apiVersions: [v1], resources: [" + resources + "], operations: [" + operations +
        "]}]}, generate: [{expression: 'generator.Apply(" + reads + ", [])'}]}}";
    return SplitByFailurePolicy(RulesOf(yaml::Parse(text, arena).value()).at(0),
                                defaults_to_ignore);
  }
  Requests Rejected() const { return RequestsOf(Split().fail); }
  Requests Admitted() const { return RequestsOf(Split().ignore); }
};

TEST(FailurePolicy, OnlyTheCreationOfANamespaceFailsClosed) {
  const SamplePolicy policy{.resources = "namespaces, pods", .operations = "CREATE, UPDATE"};
  EXPECT_EQ(policy.Rejected(), Requests({"CREATE /namespaces"}));
  EXPECT_EQ(policy.Admitted(), Requests({"UPDATE /namespaces", "CREATE /pods", "UPDATE /pods"}));
  EXPECT_EQ(SamplePolicy{.operations = "UPDATE, DELETE"}.Rejected(), Requests());
}

TEST(FailurePolicy, ACustomResourceMustBeNamed) {
  const auto rejected = [](const std::string& groups, const std::string& resources) {
    return SamplePolicy{.groups = groups, .resources = resources}.Rejected();
  };
  EXPECT_EQ(rejected("example.com", "teams"), Requests({"CREATE example.com/teams"}));
  EXPECT_EQ(rejected("gateway.networking.k8s.io", "gateways"),
            Requests({"CREATE gateway.networking.k8s.io/gateways"}));
  EXPECT_EQ(rejected("'*'", "teams, namespaces, leases"),
            Requests({"CREATE */teams", "CREATE */namespaces"}));
  EXPECT_EQ(rejected("'', apps", "namespaces, deployments"), Requests({"CREATE /namespaces"}));
  EXPECT_EQ(rejected("example.com", "'*', teams/status"), Requests());
  EXPECT_EQ(rejected("coordination.k8s.io", "leases"), Requests());
}

TEST(FailurePolicy, WithoutTheRequesterOrUnderAFlagNothingFailsClosed) {
  for (const SamplePolicy& policy :
       {SamplePolicy{.reads = "object.metadata.name"}, SamplePolicy{.defaults_to_ignore = true}}) {
    EXPECT_EQ(policy.Rejected(), Requests());
    EXPECT_EQ(policy.Admitted(), Requests({"CREATE /namespaces"}));
  }
}

TEST(FailurePolicy, TheAnnotationReplacesEveryDefault) {
  EXPECT_EQ(SamplePolicy{.annotations = "portcullis/failure-policy: Ignore"}.Rejected(),
            Requests());
  const SamplePolicy failing{.resources = "pods",
                             .operations = "DELETE",
                             .annotations = "portcullis/failure-policy: Fail",
                             .defaults_to_ignore = true};
  EXPECT_EQ(failing.Rejected(), Requests({"DELETE /pods"}));
  EXPECT_EQ(failing.Admitted(), Requests());
}

}  // namespace
}  // namespace portcullis::analysis
