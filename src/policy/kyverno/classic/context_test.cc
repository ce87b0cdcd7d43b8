#include "policy/kyverno/classic/context.h"

#include <gtest/gtest.h>

#include <deque>
#include <optional>
#include <string>

#include "json/json.h"
#include "policy/kyverno/classic/conditions.h"
#include "policy/kyverno/classic/rule_fixture.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

constexpr std::string_view kPod =
    "{apiVersion: v1, kind: Pod, metadata: {name: web, namespace: team, labels: {app: shop, "
    "braces: "
    "'{{ request }}'}}, spec: {containers: [{name: a, image: nginx}, {name: b-c, image: "
    "'r.example/x/y:2'}]}}";

class ContextTest : public RuleTest {
 protected:
  ContextTest() {
    Start(kPod, "pods");
    providers_.kyverno = &cluster_;
    request_context_.emplace(request_, providers_, &schema::TypeTable::Builtin(), arena_);
    context_.emplace(*request_context_);
  }

  // `context` of a rule; it lives as long as the test.
  const ContextEntries& Entries(std::string_view yaml) {
    FieldErrors errors;
    const Value list = Parse(yaml);
    entries_.push_back(ContextEntries::Compile(list.as_list(), "context", arena_, errors));
    EXPECT_TRUE(errors.empty()) << errors.list()[0].message;
    return entries_.back();
  }
  std::string Fill(std::string_view text) {
    // Values may be literals of the template.
    const auto written = variables::Template::Compile(Value::String(text), {}, arena_);
    const variables::Rendered filled = written.Render(*context_, arena_);
    return filled.ok() ? json::ToString(filled.value, {.sort_keys = true})
                       : std::string(filled.error);
  }

  std::deque<ContextEntries> entries_;
  provider::Providers providers_;
  std::optional<RequestContext> request_context_;
  std::optional<Context> context_;
};

TEST_F(ContextTest, RequestsWithoutAUser) {
  EXPECT_EQ(Fill("{{ keys(@) }}"), R"(["request"])");
  EXPECT_EQ(Fill("{{ keys(request) }}"), R"(["namespace","object","operation"])");
  EXPECT_EQ(Fill("{{ request.namespace }}/{{ request.object.metadata.name }}"), R"("team/web")");
  EXPECT_NE(Fill("{{ serviceAccountName }}").find("Unknown key"), std::string::npos);
}

TEST_F(ContextTest, Users) {
  request_.user_info = Parse("{username: 'system:serviceaccount:ci:bot', groups: [g]}");
  EXPECT_EQ(Fill("{{ serviceAccountNamespace }}/{{ serviceAccountName }}"), R"("ci/bot")");
  EXPECT_EQ(Fill("{{ request.userInfo.groups }}"), R"(["g"])");
  request_.user_info = Parse("{username: 'system:serviceaccounts:x:ci:bot'}");
  context_->ObjectChanged();
  EXPECT_EQ(Fill("{{ serviceAccountName }}"), R"("")");
}

TEST_F(ContextTest, Images) {
  EXPECT_EQ(Fill("{{ images.containers.a.reference }}"), R"("docker.io/nginx:latest")");
  EXPECT_EQ(Fill("{{ images.containers.\"b-c\" }}"),
            R"({"jsonPointer":"/spec/containers/1/image","name":"y","path":"x/y",)"
            R"("reference":"r.example/x/y:2","referenceWithTag":"r.example/x/y:2",)"
            R"("registry":"r.example","tag":"2"})");
  context_->ReplaceObject(Parse("{kind: Pod, spec: {containers: [{name: a, image: redis}]}}"));
  EXPECT_EQ(Fill("{{ images.containers.a.name }}"), R"("redis")");
}

TEST_F(ContextTest, EntriesSeeWhatStandsBeforeThem) {
  const ContextEntries& entries = Entries(
      "[{name: x, variable: {value: '1'}}, {name: x, variable: {value: '{{ x }}2'}}, "
      "{name: w, variable: {value: '{{ z }}'}}, {name: z, variable: {value: 3}}]");
  const Context::Level level(*context_);
  context_->Register(entries);
  EXPECT_EQ(Fill("{{ x }}"), R"("12")");
  const std::string error =
      "failed to resolve w at path : failed to substitute variables in context entry w {{ z }}: "
      "failed to resolve z at path : JMESPath query failed: Unknown key \"z\" in path";
  EXPECT_EQ(Fill("{{ w }}"), error);
  EXPECT_EQ(Fill("{{ w }}"), error);
}

TEST_F(ContextTest, LevelsForget) {
  const ContextEntries& outer = Entries("[{name: m, variable: {value: '{{ element || `0` }}'}}]");
  const ContextEntries& inner = Entries("[{name: m, variable: {value: inner}}]");
  const Context::Level rule(*context_);
  context_->Register(outer);
  {
    const Context::Level loop(*context_);
    context_->SetElement(Value::Int(7), 2);
    EXPECT_EQ(Fill("{{ element0 }} {{ elementIndex }}"), R"("7 2")");
    // First asked for in the loop, and yet as it is outside.
    EXPECT_EQ(Fill("{{ m }}"), "0");
    context_->Register(inner);
    context_->SetElement(Value::Int(8), 0);
    EXPECT_EQ(Fill("{{ m }} {{ element }} {{ element0 }} {{ element1 }}"), R"("inner 8 7 8")");
  }
  EXPECT_EQ(Fill("{{ m }}"), "0");
  EXPECT_EQ(Fill("{{ element || 'none' }}"), R"("none")");
}

TEST_F(ContextTest, VariableEntries) {
  const ContextEntries& entries = Entries(
      "[{name: a, variable: {value: {k: v}, jmesPath: k}}, "
      "{name: b, variable: {jmesPath: request.object.spec.nope, default: '{{ a }}!'}}, "
      "{name: c, variable: {value: {k: v}, jmesPath: 'to_number(k)', default: d}}, "
      "{name: d, variable: {value: '{{ request.object.metadata.labels }}'}}, "
      "{name: path, variable: {value: metadata.name}}, "
      "{name: e, variable: {jmesPath: 'request.object.{{ path }}'}}, "
      "{name: f, variable: {jmesPath: 'request.object.{{ request.object.metadata.name }}'}}]");
  context_->Register(entries);
  EXPECT_EQ(Fill("{{ a }}"), R"("v")");
  EXPECT_EQ(Fill("{{ b }}"), R"("v!")");
  EXPECT_EQ(Fill("{{ c }}"),
            "failed to resolve c at path : failed to add context entry for variable c since it "
            "evaluated to nil");
  EXPECT_EQ(Fill("{{ d.braces }}"), R"("{{ request }}")");
  EXPECT_EQ(Fill("{{ e }}"), R"("web")");
  EXPECT_NE(Fill("{{ f }}").find("Unknown key \"web\""), std::string::npos) << Fill("{{ f }}");
}

TEST_F(ContextTest, KeysOfAnEmptyConfigMapAreNull) {
  Given("configmaps", "{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: team}}");
  context_->Register(Entries("[{name: c, configMap: {name: c, namespace: team}}]"));
  EXPECT_EQ(Fill("{{ c.data.k }}"), "null");
}

TEST_F(ContextTest, ConfigMaps) {
  Given("configmaps",
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: team}, data: {k: v}}");
  const ContextEntries& entries = Entries(
      "[{name: c, configMap: {name: c, namespace: '{{ request.namespace }}'}}, "
      "{name: d, configMap: {name: d, namespace: team}}]");
  context_->Register(entries);
  EXPECT_EQ(Fill("{{ c.data.k }}"), R"("v")");
  EXPECT_NE(Fill("{{ d }}").find("failed to retrieve config map for context entry d: failed to get "
                                 "configmap team/d : configmaps \"d\" not found"),
            std::string::npos)
      << Fill("{{ d }}");
  // A policy in a namespace reads what is in it.
  const Context::Level level(*context_);
  PolicyInfo info;
  info.ns = "other";
  context_->BeginRule(info, "r");
  context_->Register(entries);
  EXPECT_NE(Fill("{{ c }}").find("configMap namespace \"team\" is different from policy namespace "
                                 "\"other\""),
            std::string::npos)
      << Fill("{{ c }}");
}

TEST_F(ContextTest, ApiCalls) {
  const ContextEntries& entries = Entries(
      "[{name: a, apiCall: {urlPath: '/api/v1/namespaces/{{ request.object.metadata.name }}'}}, "
      "{name: b, apiCall: {urlPath: /api/v1/pods, default: {m: '{{ a }}'}}}, "
      "{name: c, apiCall: {urlPath: '/x/{{ request.nope }}', default: 1}}]");
  context_->Register(entries);
  EXPECT_EQ(
      Fill("{{ a }}"),
      "failed to resolve a at path : failed to fetch data for APICall: failed to GET resource "
      "with raw url: /api/v1/namespaces/web: no cluster and no context data are given");
  EXPECT_EQ(Fill("{{ b.m }}"), R"("{{ a }}")");
  EXPECT_EQ(Fill("{{ c }}"),
            "failed to resolve c at path : failed to fetch data for APICall: failed to substitute "
            "variables in context entry c /x/{{ request.nope }}: failed to resolve request.nope at "
            "path /urlPath: JMESPath query failed: Unknown key \"nope\" in path");
  context_.emplace(*request_context_);
  PolicyInfo info;
  info.ns = "team";
  context_->BeginRule(info, "r");
  context_->Register(entries);
  EXPECT_NE(Fill("{{ a }}").find("path /api/v1/namespaces/web refers to namespace web, which is "
                                 "different from the policy namespace team"),
            std::string::npos);
}

TEST_F(ContextTest, EntriesThatGrow) {
  std::string list = "[{name: v0, variable: {value: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}}";
  for (int i = 1; i < 20; ++i) {
    const std::string before = "v" + std::to_string(i - 1);
    list += ", {name: v" + std::to_string(i) + ", variable: {jmesPath: \"join('', [" + before +
            ", " + before + "])\"}}";
  }
  const ContextEntries& entries = Entries(list + "]");
  context_->Register(entries);
  EXPECT_NE(Fill("{{ v19 }}").find("context size limit exceeded"), std::string::npos);
}

TEST_F(ContextTest, ConditionsOfAllForms) {
  const auto evaluate = [&](std::string_view yaml) {
    const Conditions conditions = Conditions::Compile(Parse(yaml), "c", arena_);
    const ConditionsAnswer answer = conditions.Evaluate(*context_, arena_);
    if (!answer.error.empty()) return std::string(answer.error);
    return std::string(answer.holds ? "yes " : "no ") + std::string(answer.message) + " " +
           std::string(answer.decided);
  };
  constexpr std::string_view kTrue =
      "{key: '{{ request.object.metadata.name }}', operator: Equals, value: web, message: t}";
  constexpr std::string_view kFalse = "{key: a, operator: equals, value: b, message: f}";
  const auto list = [](auto... items) { return ("[" + ... + (std::string(items) + ", ")) + "]"; };
  EXPECT_EQ(evaluate("{any: " + list(kFalse, kTrue) + "}"), "yes t c.any[1]");
  EXPECT_EQ(evaluate("{any: " + list(kTrue) + ", all: " + list(kFalse) + "}"), "no f c.all[0]");
  EXPECT_EQ(evaluate("{any: []}"), "no  ");
  EXPECT_EQ(evaluate("{}"), "yes  ");
  EXPECT_EQ(evaluate(list(kTrue, kTrue)), "yes t;t c[1]");
  EXPECT_EQ(evaluate(list(kTrue, kFalse)), "no f c[1]");
  EXPECT_EQ(evaluate("[{all: " + list(kTrue) + "}, {any: " + list(kFalse) + "}]"),
            "no f c[1].any[0]");
  EXPECT_EQ(evaluate("[{key: '{{ nope }}', operator: Equals, value: 1}]"),
            "failed to substitute variables in condition key: failed to resolve nope at path : "
            "JMESPath query failed: Unknown key \"nope\" in path");
  EXPECT_EQ(evaluate("[{key: 1, operator: Same, value: 1}]"),
            "failed to create handler for condition operator: \"Same\"");
}

}  // namespace
}  // namespace portcullis::policy::kyverno::classic
