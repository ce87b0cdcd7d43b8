#include "policy/kyverno/classic/recording.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "policy/kyverno/classic/load.h"
#include "policy/kyverno/classic/rule_fixture.h"

namespace portcullis::policy::kyverno::classic {
namespace {

constexpr const char* kIdleState = "{name: state, variable: {value: idle}}";

class RecordingTest : public RuleTest {
 protected:
  RecordingTest() {
    Start(
        "{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: team, resourceVersion: '7', "
        "labels: {state: idle}}}",
        "secrets");
    request_.user_info = Parse("{username: ann}");
    Given("configmaps",
          "{apiVersion: v1, kind: ConfigMap, metadata: {name: switch, namespace: team}, "
          "data: {state: idle}}");
  }

  // Returns whether the request is left out for a rule with these context entries, whose only
  // precondition is that `key` equals "busy". The rule's body draws a random value.
  bool IsSkipped(const std::string& entries, const std::string& key = "{{ state }}") {
    FieldErrors errors;
    const auto policy = LoadPolicy(
        Parse("{apiVersion: kyverno.io/v1, kind: ClusterPolicy, metadata: {name: p}, spec: {rules: "
              "[{name: r, match: {any: [{resources: {kinds: [Secret]}}]}, context: [" +
              entries + "], preconditions: {all: [{key: \"" + key +
              "\", operator: Equals, value: busy}]}, generate: {apiVersion: v1, kind: Secret, "
              "namespace: team, name: \"{{ random('[a-z]{8}') }}\"}}]}}"),
        arena_, errors, nullptr);
    const Rule& rule = *policy->rules.at(0);
    EXPECT_EQ(rule.entries.entries().size(), doc::Items(rule.computed.rule, "context").size());
    provider::Providers providers;
    providers.kyverno = &cluster_;
    providers.clock = &clock_;
    RequestContext request(request_, providers, &schema::TypeTable::Builtin(), arena_);
    request.steps_left = steps_;
    Context context(request);
    return IsSkippedWithoutLookups(*policy, rule, context);
  }

  std::uint64_t steps_ = 1'000'000;
};

TEST_F(RecordingTest, SkipsOnlyFalsePreconditions) {
  EXPECT_TRUE(IsSkipped(kIdleState));
  EXPECT_TRUE(
      IsSkipped("{name: state, variable: {jmesPath: request.object.metadata.labels.state}}"));
  EXPECT_TRUE(IsSkipped("{name: state, variable: {value: {a: idle}, jmesPath: 'to_string(@)'}}"));
  EXPECT_FALSE(IsSkipped("{name: state, variable: {value: busy}}"));
  EXPECT_FALSE(IsSkipped(kIdleState, "{{ request.object.spec.missing }}"));
}

TEST_F(RecordingTest, RecordsIfALookupIsAskedFor) {
  for (const std::string lookup :
       {"configMap: {name: switch, namespace: team}",
        "apiCall: {urlPath: /api/v1/namespaces/team/configmaps/switch}",
        "apiCall: {urlPath: /api/v1/namespaces/team/configmaps/none, default: {data: {state: a}}}",
        "apiCall: {urlPath: /api/v1/namespaces, method: POST, data: [{key: a, value: "
        "'{{ request.object }}'}]}",
        "globalReference: {name: switch}", "imageRegistry: {reference: nginx}"}) {
    SCOPED_TRACE(lookup);
    const std::string entry = "{name: found, " + lookup + "}, ";
    EXPECT_TRUE(IsSkipped(entry + kIdleState));
    EXPECT_FALSE(IsSkipped(entry + kIdleState, "{{ found.data.state }}"));
    EXPECT_FALSE(IsSkipped(entry + kIdleState, "{{ found.data.state || 'idle' }}"));
    EXPECT_FALSE(
        IsSkipped(entry + "{name: state, variable: {jmesPath: found.data.state, default: idle}}"));
    EXPECT_FALSE(IsSkipped(entry + "{name: found, variable: {value: idle}}", "{{ found }}"));
  }
}

TEST_F(RecordingTest, RecordsIfThePreconditionsCanChange) {
  const auto expect_all = [this](const std::string& query, bool is_skipped) {
    SCOPED_TRACE(query);
    const std::string hole = "{{ " + query + " || 'idle' }}";
    EXPECT_EQ(IsSkipped(kIdleState, hole), is_skipped);
    EXPECT_EQ(IsSkipped("{name: state, variable: {value: \"" + hole + "\"}}"), is_skipped);
    EXPECT_EQ(IsSkipped("{name: state, variable: {jmesPath: none, default: \"" + hole + "\"}}"),
              is_skipped);
    EXPECT_EQ(IsSkipped("{name: state, variable: {jmesPath: \"" + query + "\", default: idle}}"),
              is_skipped);
  };
  for (const char* steady : {"request.object.metadata.labels.state", "request.operation",
                             "request.userInfo.username", "to_upper(request.name)"})
    expect_all(steady, /*is_skipped=*/true);
  for (const char* unsteady :
       {"time_now_utc()", "random('[0-9]{4}')", "request.object.metadata.resourceVersion",
        "to_string(request.object.metadata)", "to_string(request.object)", "to_string(request)",
        "request.object.metadata.managedFields[0].manager", "request.roles[0]",
        "request.clusterRoles[0]", "request.requestKind.version",
        "request.object.metadata.{{ 'resourceVersion' }}"})
    expect_all(unsteady, /*is_skipped=*/false);
  EXPECT_FALSE(IsSkipped("{name: state, variable: {value: a, jmesPath: 'time_now_utc()'}}"));
}

TEST_F(RecordingTest, RecordsIfADefaultHidesAnExhaustedBudget) {
  const std::string entry =
      "{name: state, variable: {jmesPath: 'request.object.metadata.labels.*.to_upper(@) | [0]', "
      "default: idle}}";
  EXPECT_TRUE(IsSkipped(entry));
  steps_ = 0;
  EXPECT_FALSE(IsSkipped(entry));
}

TEST_F(RecordingTest, RecordsIfTheNameIsNotFinal) {
  request_.name = "before-a-mutation";
  EXPECT_FALSE(IsSkipped(kIdleState));

  request_.operation = match::Operation::kDelete;
  request_.name = "s";
  EXPECT_TRUE(IsSkipped(kIdleState));
  request_.name = "";
  EXPECT_FALSE(IsSkipped(kIdleState));

  request_.operation = match::Operation::kCreate;
  request_.resource.resource = "namespaces";
  request_.name = request_.ns = "s";
  EXPECT_TRUE(IsSkipped(kIdleState));
  request_.ns = "";
  EXPECT_FALSE(IsSkipped(kIdleState));
}

}  // namespace
}  // namespace portcullis::policy::kyverno::classic
