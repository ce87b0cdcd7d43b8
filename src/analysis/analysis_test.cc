#include "analysis/analysis.h"

#include <gtest/gtest.h>

#include "analysis/effects.h"
#include "analysis/requests.h"
#include "yaml/yaml.h"

namespace portcullis::analysis {
namespace {

// Tests that the analysis finds what a policy reads, writes and looks up without running it.
using Strings = std::vector<std::string>;

class Analysis : public testing::Test {
 protected:
  doc::Value Parsed(const std::string& text) {
    return yaml::Parse(arena_.CopyString(text), arena_).value();
  }
  Rule Classic(const std::string& rule) {
    return ClassicRule(Parsed("{kind: ClusterPolicy}"), Parsed(rule));
  }
  Rule CelPolicy(const std::string& kind, const std::string& spec) {
    return RulesOf(Parsed("{apiVersion: policies.kyverno.io/v1, kind: " + kind + ", spec: " + spec +
                          "}"))
        .at(0);
  }
  Rule Validating(const std::string& expression, const std::string& variable = "true") {
    return CelPolicy("ValidatingPolicy", "{variables: [{name: v, expression: \"" + variable +
                                             "\"}], validations: [{expression: \"" + expression +
                                             "\"}]}");
  }
  Rule Merging(const std::string& patch) {
    return Classic("{mutate: {patchStrategicMerge: " + patch + "}}");
  }
  static Strings Written(const Rule& rule) {
    Strings out;
    for (const Write& write : rule.writes) out.push_back(write.op + " " + write.path);
    return out;
  }

 private:
  base::Arena arena_;
};

TEST_F(Analysis, EachClassicRuleReadsTheRequesterOnItsOwn) {
  const auto readers = [this](const std::string& condition) {
    const std::string policy = R"({kind: ClusterPolicy, spec: {rules: [
        {name: plain, generate: {kind: ConfigMap, name: a}},
        {name: variable, generate: {kind: ConfigMap, name: '{{request.userInfo.username}}'}},
        {name: excluded, exclude: {any: [{clusterRoles: [a]}]}, mutate: {targets: [{kind: Pod}]}},
        {name: validating, validate: {message: '{{request.userInfo.username}}', deny: {}}}],
        webhookConfiguration: {matchConditions: [{name: c, expression: ")";
    Strings out;
    for (const Rule& rule : RulesOf(Parsed(policy + condition + "\"}]}}}"))) {
      if (ReadsRequester(rule)) out.emplace_back(rule.name);
    }
    return out;
  };
  EXPECT_EQ(readers("true"), (Strings{"variable", "excluded"}));
  EXPECT_EQ(readers("request.userInfo.username != 'a'"),
            (Strings{"plain", "variable", "excluded"}));
}

TEST_F(Analysis, EveryLanguageGivesTheSamePath) {
  for (const Rule& rule : {Validating("object.spec.containers.all(c, c.image == 'a')"),
                           Validating("variables.v.exists(c, c[?'image'].orValue('') in ['a'])",
                                      "object.?spec['containers']"),
                           Classic("{validate: {pattern: {spec: {=(containers): [{image: a}]}}}}"),
                           Classic("{preconditions: [{key: a, operator: In, value: "
                                   "'{{request.object.spec.containers[].image}}'}]}"),
                           Classic("{validate: {foreach: [{list: request.object.spec.containers, "
                                   "pattern: {image: a}}]}}")}) {
    ASSERT_TRUE(rule.ReadsWhole("object/spec/containers/image"));
    EXPECT_TRUE(rule.reads.at("object/spec/containers/image").constants.contains("a"));
    EXPECT_TRUE(rule.reads.at("object/spec/containers").is_list);
    EXPECT_FALSE(rule.ReadsWhole("object/spec"));
  }
}

TEST_F(Analysis, TextReadsNothing) {
  for (const Rule& rule :
       {Validating("'http.Get(object.a) image.GetMetadata(b) random(c)' != ''"),
        Validating("['a'].all(http, ['b'].all(resource, http.get(1) == resource.get(1)))"),
        Classic("{generate: {data: {expression: 'http.Get(object.a)', attestors: [{a: b}], "
                "apiCall: {urlPath: /api/v1/pods}}}}")}) {
    EXPECT_TRUE(rule.reads.empty());
    EXPECT_TRUE(rule.resources.empty() && rule.api_paths.empty());
    EXPECT_FALSE(rule.outside.http || rule.outside.images || rule.IsRandom());
  }
}

TEST_F(Analysis, TheTablesOfFunctionsSayWhatReadsTheClockOrIsRandom) {
  const auto path = [this](const std::string& call) {
    return Merging("{metadata: {labels: {a: \"{{ " + call + " }}\"}}}");
  };
  for (const Rule& rule :
       {Validating("time.now()"), Validating("jwt.Decode('a', 'b').Valid"), path("time_now()"),
        path("time_now_utc()"), path("time_since('', 'a', '')")}) {
    EXPECT_TRUE(rule.ReadsClock()) << testing::PrintToString(rule.calls);
    EXPECT_FALSE(rule.IsRandom()) << testing::PrintToString(rule.calls);
  }
  for (const Rule& rule :
       {Validating("random()"), Validating("random.random('a')"), path("random('a')")}) {
    EXPECT_FALSE(rule.ReadsClock()) << testing::PrintToString(rule.calls);
    EXPECT_TRUE(rule.IsRandom()) << testing::PrintToString(rule.calls);
  }
  for (const Rule& rule : {Validating("base64.decode('a')"), Validating("x509.decode('a')"),
                           Validating("time.toCron(object.a)"), path("time_diff('a', 'b')")}) {
    EXPECT_FALSE(rule.calls.empty());
    EXPECT_FALSE(rule.ReadsClock() || rule.IsRandom()) << testing::PrintToString(rule.calls);
  }
}

TEST_F(Analysis, HostsAreFollowedThroughVariables) {
  const Outside known =
      Validating("http.Client('').Get(variables.v + '/a/' + object.kind)", "'https://A.svc:8443'")
          .outside;
  EXPECT_EQ(known.hosts, std::set<std::string>{"a.svc:8443"});
  EXPECT_FALSE(known.has_unknown_host);
  for (const char* url : {"object.url", "'https://a.svc' + object.kind",
                          "'https://%s/a'.format([1])", "object.a ? 'https://a.svc' : object.url"})
    EXPECT_TRUE(Validating("http.Get(" + std::string(url) + ")").outside.has_unknown_host) << url;
}

TEST_F(Analysis, LookupsAndProducts) {
  const Rule rule = CelPolicy("GeneratingPolicy", R"yaml({
      variables: [{name: source, expression: "resource.Get('v1', 'secrets', 'a', 'b')"},
                  {name: other, expression: "resource.List('v1', 'pods', 'a')"}],
      generate: [{expression: "generator.Apply('a', [variables.source, {'kind': dyn('RoleBinding'), 'roleRef': {'kind': 'Role'}}])"},
                 {template: {interpolate: cel, value: "{kind: ConfigMap, data: {a: (( object.a ))}}"}}]})yaml");
  EXPECT_EQ(rule.resources, (std::set<Resource>{{"v1", "pods"}, {"v1", "secrets"}}));
  EXPECT_EQ(rule.products, (Texts{"ConfigMap", "RoleBinding", "secrets"}));
  EXPECT_TRUE(rule.reads.contains("object/a"));
}

TEST_F(Analysis, WrittenPaths) {
  EXPECT_EQ(
      Written(Merging(
          "{metadata: {labels: {+(a/b): c, (d): e}}, spec: {containers: [{name: a, tty: true}]}}")),
      (Strings{"merge object/metadata/labels/a~1b", "merge object/spec/containers/tty"}));
  EXPECT_EQ(Written(Classic("{mutate: {patchesJson6902: '[{op: test, path: /a}, {op: remove, path: "
                            "/spec/volumes/0/name}]'}}")),
            Strings{"remove object/spec/volumes/name"});
  EXPECT_EQ(Written(CelPolicy("MutatingPolicy", R"yaml({mutations: [
      {jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/metadata/labels/' + jsonpatch.escapeKey('a/b'), value: 'c'}]"}},
      {applyConfiguration: {expression: "Object{spec: Object.spec{nodeSelector: {'d': 'e'}}}"}}]})yaml")),
            (Strings{"add object/metadata/labels/a~1b", "merge object/spec/nodeSelector/d"}));
}

TEST_F(Analysis, Repetition) {
  const std::string append =
      "mutate: {patchesJson6902: '[{op: add, path: /spec/tolerations/-, value: {}}]'}";
  EXPECT_EQ(RepetitionOf(Classic("{" + append + "}")), Repetition::kAlways);
  EXPECT_EQ(RepetitionOf(Classic("{preconditions: [{key: a, operator: NotIn, value: "
                                 "'{{request.object.spec.tolerations[].key}}'}], " +
                                 append + "}")),
            Repetition::kUnknown);
  EXPECT_EQ(RepetitionOf(Merging("{metadata: {labels: {a: '{{request.object.metadata.name}}'}}}")),
            Repetition::kNever);
  for (const char* value :
       {"{{request.object.metadata.labels.a}}x", "{{@}}x", "{{random(`1`)}}", "{{time_now()}}"})
    EXPECT_EQ(RepetitionOf(Merging("{metadata: {labels: {a: '" + std::string(value) + "'}}}")),
              Repetition::kUnknown)
        << value;
}

TEST_F(Analysis, SettleStopsAtRest) {
  const auto up_to_two = [](const doc::Value& n, int) {
    return doc::Value::Int(std::min<std::int64_t>(n.as_int() + 1, 2));
  };
  EXPECT_TRUE(Settle(doc::Value::Int(1), 2, up_to_two).is_at_rest);
  EXPECT_TRUE(Settle(doc::Value::Int(2), 2, up_to_two).before.is_null());
  const Settled moving = Settle(doc::Value::Int(0), 2, up_to_two);
  EXPECT_FALSE(moving.is_at_rest);
  EXPECT_EQ(moving.before.as_int(), 1);
}

TEST_F(Analysis, OnlySomeWritesDependOnTheirOrder) {
  const auto contested = [&](const std::string& a, const std::string& b) {
    return ContestedPaths(Merging("{spec: " + a + "}"), Merging("{spec: " + b + "}"));
  };
  EXPECT_EQ(contested("{a: 1}", "{a: 2}"), Strings{"object/spec/a"});
  EXPECT_EQ(contested("{+(a): 1}", "{+(a): 2}"), Strings{"object/spec/a"});
  EXPECT_EQ(contested("{a: 1}", "{a: 1, b: {a: 2}}"), Strings{});
  EXPECT_EQ(contested("{+(a): 1}", "{a: 2}"), Strings{});
  EXPECT_EQ(contested("{env: [{name: a, value: b}]}", "{env: [{name: c, value: d}]}"), Strings{});
}

TEST_F(Analysis, OnlySomeWritesChangeWhatIsRead) {
  const auto depends = [&](const std::string& query, const Rule& writer) {
    const Rule reader = Classic("{preconditions: [{operator: Equals, key: '{{" + query + "}}'}]}");
    return !DependentPaths(reader, "", writer, "").empty();
  };
  const auto patching = [&](const std::string& operation) {
    return Classic("{mutate: {patchesJson6902: '[{path: /spec/volumes/0, " + operation + "}]'}}");
  };
  const std::string paths = "request.object.spec.volumes[].hostPath.path";
  EXPECT_TRUE(depends(paths, patching("op: add, value: {hostPath: {path: a}}")));
  EXPECT_FALSE(depends(paths, patching("op: add, value: {emptyDir: {}}")));
  EXPECT_FALSE(depends(paths, patching("op: remove")));
  const std::string count = "length(request.object.spec.containers)";
  EXPECT_TRUE(depends(count, Merging("{spec: {containers: [{name: a, image: b}]}}")));
  EXPECT_FALSE(depends(count, Merging("{spec: {containers: [{(name): '*', image: b}]}}")));
  const Rule computed = Merging("{metadata: {labels: {'a-{{request.name}}': b}}}");
  EXPECT_TRUE(depends("request.object.metadata.labels.\"a-1\"", computed));
  EXPECT_FALSE(depends("request.object.metadata.labels.team", computed));
}

TEST_F(Analysis, VariablesThatDoubleStaySmall) {
  std::string variables = "{name: v0, expression: \"object.a + 'b'\"}";
  for (int i = 1; i < 30; ++i) {
    const std::string before = "variables.v" + std::to_string(i - 1);
    variables.append(", {name: v" + std::to_string(i) + ", expression: \"true ? " + before +
                     ".a + " + before + " : " + before + ".b\"}");
  }
  EXPECT_LT(CelPolicy("ValidatingPolicy", "{variables: [" + variables + "]}").reads.size(), 15000U);
}

}  // namespace
}  // namespace portcullis::analysis
