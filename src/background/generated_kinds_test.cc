#include "background/generated_kinds.h"

#include <gtest/gtest.h>

#include <string>

#include "background/catalog.h"
#include "base/arena.h"
#include "base/join.h"
#include "yaml/yaml.h"

namespace portcullis::background {
namespace {

std::string KindsGeneratedBy(const std::string& kind, const std::string& spec) {
  base::Arena arena;
  const std::string text = "{" + kind + ", metadata: {name: p}, spec: " + spec + "}";
  const TriggerRule rule = ReadTriggerRules(*yaml::Parse(text, arena)).at(0);
  return base::Join(
      ResolveGeneratedKinds(rule.generated_kinds, schema::TypeTable::Builtin()), " ",
      [](const GeneratedKind& one) { return one.group + "/" + one.kind + "/" + one.resource; });
}

TEST(GeneratedKinds, OfAClassicRule) {
  const auto of = [](const std::string& generate) {
    return KindsGeneratedBy(
        "apiVersion: kyverno.io/v1, kind: ClusterPolicy",
        "{rules: [{name: r, match: {resources: {kinds: [Pod]}}, generate: {" + generate + "}}]}");
  };
  EXPECT_EQ(of("apiVersion: v1, kind: Secret"), "/Secret/secrets");
  EXPECT_EQ(of("kind: NetworkPolicy"), "networking.k8s.io/NetworkPolicy/networkpolicies");
  EXPECT_EQ(of("apiVersion: a.io/v1, kind: Widget"), "a.io/Widget/widgets");
  EXPECT_EQ(of("apiVersion: apps/v1, kind: '{{ kind }}'"), "apps/*/*");
  EXPECT_EQ(of("apiVersion: '{{ version }}', kind: '$(./name)'"), "*/*/*");
  EXPECT_EQ(of("apiVersion: v1, kind: Secret, data: {kind: Pod}"), "/Pod/pods /Secret/secrets");
  EXPECT_EQ(of("cloneList: {kinds: [v1/Secret, batch/v1/Job, Pod]}"),
            "/Pod/pods /Secret/secrets batch/Job/jobs");
  EXPECT_EQ(of("foreach: [{list: a, apiVersion: v1, kind: Pod}, {list: a, kind: Job}]"),
            "/Pod/pods batch/Job/jobs");
}

TEST(GeneratedKinds, OfAGeneratingPolicy) {
  const auto of = [](const std::string& entry) {
    return KindsGeneratedBy("apiVersion: policies.kyverno.io/v1, kind: GeneratingPolicy",
                            "{generate: [{" + entry + "}]}");
  };
  const auto applying = [&of](const std::string& objects) {
    return of("expression: \"generator.Apply('a', " + objects + ")\"");
  };
  EXPECT_EQ(applying("[{'apiVersion': dyn('v1'), 'kind': dyn('Pod')}]"), "/Pod/pods");
  EXPECT_EQ(applying("[resource.Get('v1', 'secrets', 'a', 'b')]"), "/Secret/secrets");
  EXPECT_EQ(applying("resource.List('batch/v1', 'jobs', 'a').items"), "batch/Job/jobs");
  EXPECT_EQ(applying("[{'apiVersion': dyn('v1'), 'kind': dyn(object.kind)}]"), "/*/*");
  EXPECT_EQ(applying("[object]"), "*/*/*");
  const std::string pod = "dyn({'apiVersion': 'v1', 'kind': 'Pod'})";
  EXPECT_EQ(applying("[object, " + pod + "]"), "/Pod/pods */*/*");
  EXPECT_EQ(applying("[" + pod + "] + object.spec.more"), "/Pod/pods */*/*");
  EXPECT_EQ(applying("object.spec.on ? [" + pod + "] : []"), "/Pod/pods");
  EXPECT_EQ(applying("object.spec.all.map(one, " + pod + ")"), "/Pod/pods");
  EXPECT_EQ(of("template: {value: '{apiVersion: v1, kind: Pod}'}"), "/Pod/pods");
  EXPECT_EQ(of("template: {interpolate: cel, value: '{apiVersion: v1, kind: (( object.kind ))}'}"),
            "/*/*");
}

}  // namespace
}  // namespace portcullis::background
