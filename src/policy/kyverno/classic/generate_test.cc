#include <gtest/gtest.h>
#include <string>

#include "policy/kyverno/classic/rule_fixture.h"

namespace portcullis::policy::kyverno::classic {
namespace {

constexpr std::string_view kTrigger =
    "{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: default, uid: u}, "
    "data: {to: x}}";
constexpr std::string_view kTriggerLabels =
    R"("generate.kyverno.io/policy-name":"p","generate.kyverno.io/policy-namespace":"",)"
    R"("generate.kyverno.io/rule-name":"r","generate.kyverno.io/trigger-group":"",)"
    R"("generate.kyverno.io/trigger-kind":"ConfigMap",)"
    R"("generate.kyverno.io/trigger-namespace":"default",)"
    R"("generate.kyverno.io/trigger-uid":"u","generate.kyverno.io/trigger-version":"v1")";

class GenerateRules : public RuleTest {
 protected:
  std::string Answer(const std::string& generate) {
    loader_ = NewLoader();
    EXPECT_EQ(AddRule("ConfigMap", "generate: {" + generate + "}"), "") << generate;
    Start(kTrigger, "configmaps");
    return Run();
  }
  std::string Made(const std::string& rest) { return "p 'r' pass: \ngenerated " + rest + "\n"; }
};

TEST_F(GenerateRules, MakeObjectsOfData) {
  const std::string target =
      "apiVersion: v1, kind: Secret, name: s, namespace: '{{ "
      "request.object.data.to }}'";
  const std::string labels =
      R"("labels":{"app.kubernetes.io/managed-by":"kyverno",)" + std::string(kTriggerLabels) + "}";
  EXPECT_EQ(Answer(target + ", data: {type: Opaque}"),
            Made(R"({"apiVersion":"v1","kind":"Secret","metadata":{"name":"s","namespace":"x",)" +
                 labels + R"(},"type":"Opaque"})"));
  // Without data there is nothing in it.
  EXPECT_EQ(Answer(target),
            Made(R"({"apiVersion":"v1","kind":"Secret","metadata":{"name":"s","namespace":"x",)" +
                 labels + "}}"));
}

TEST_F(GenerateRules, TellWhatCannotBeFilled) {
  EXPECT_EQ(
      Answer("apiVersion: v1, kind: Secret, namespace: x, name: '{{ request.object.data.nope }}'"),
      "p 'r' error: variable substitution failed: failed to resolve request.object.data.nope "
      "at path /name: JMESPath query failed: Unknown key \"nope\" in path\n");
}

TEST_F(GenerateRules, CopyObjects) {
  const std::string clone =
      "apiVersion: v1, kind: Secret, name: s, namespace: x, clone: {name: src, namespace: default}";
  EXPECT_EQ(Answer(clone),
            "p 'r' error: source resource v1/Secret/default/src not found: secrets \"src\" not "
            "found\n");
  Given("secrets",
        "{apiVersion: v1, kind: Secret, metadata: {name: src, namespace: default, uid: su, "
        "resourceVersion: '7', ownerReferences: [{name: o}], labels: "
        "{app.kubernetes.io/managed-by: Helm, generate.kyverno.io/clone-source: ''}}, type: t}");
  EXPECT_EQ(Answer(clone),
            Made(R"({"apiVersion":"v1","kind":"Secret","metadata":{"name":"s","namespace":"x",)"
                 R"("labels":{"app.kubernetes.io/managed-by":"kyverno",)" +
                 std::string(kTriggerLabels) +
                 R"(,"generate.kyverno.io/source-group":"","generate.kyverno.io/source-kind":)"
                 R"("Secret","generate.kyverno.io/source-namespace":"default",)"
                 R"("generate.kyverno.io/source-uid":"su",)"
                 R"("generate.kyverno.io/source-version":"v1"}},"type":"t"})"));
}

TEST_F(GenerateRules, CopyListsOfObjects) {
  Given("secrets",
        "{apiVersion: v1, kind: Secret, metadata: {name: a, namespace: default, "
        "labels: {copy: 'yes'}}}");
  Given("secrets", "{apiVersion: v1, kind: Secret, metadata: {name: b, namespace: default}}");
  const std::string answer = Answer(
      "namespace: x, cloneList: {namespace: default, kinds: [v1/Secret], selector: "
      "{matchLabels: {copy: 'yes'}}}");
  EXPECT_NE(answer.find(R"("name":"a","namespace":"x")"), std::string::npos) << answer;
  EXPECT_EQ(answer.find(R"("name":"b")"), std::string::npos) << answer;
}

TEST_F(GenerateRules, CopyNoListFromAnEmptyVariable) {
  Given("secrets", "{apiVersion: v1, kind: Secret, metadata: {name: a, namespace: default}}");
  const std::string answer = Answer(
      "namespace: x, cloneList: {namespace: \"{{ request.object.metadata.labels.from || '' }}\", "
      "kinds: [v1/Secret]}");
  EXPECT_NE(answer.find("error: cloneList.namespace is empty"), std::string::npos) << answer;
}

TEST_F(GenerateRules, CopyNoObjectFromAnEmptyVariable) {
  const std::string answer = Answer(
      "apiVersion: v1, kind: Secret, name: a, namespace: x, clone: {namespace: default, name: "
      "\"{{ request.object.metadata.labels.from || '' }}\"}");
  EXPECT_NE(answer.find("error: clone.name is empty"), std::string::npos) << answer;
}

TEST_F(GenerateRules, GoThroughLists) {
  const std::string answer = Answer(
      "foreach: [{list: \"`[\\\"a\\\",\\\"b\\\"]`\", apiVersion: v1, kind: ConfigMap, name: "
      "'g-{{element}}', namespace: x, data: {data: {i: '{{elementIndex}}'}}}]");
  EXPECT_NE(answer.find(R"("name":"g-a")"), std::string::npos) << answer;
  EXPECT_NE(answer.find(R"("data":{"i":1})"), std::string::npos) << answer;
}

TEST_F(GenerateRules, LeaveWhatExists) {
  Given("secrets", "{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: x}, type: old}");
  const std::string target =
      "apiVersion: v1, kind: Secret, name: s, namespace: x, data: {type: new}";
  EXPECT_EQ(Answer(target), "p 'r' pass: \n");
  EXPECT_NE(Answer(target + ", synchronize: true").find(R"("type":"new")"), std::string::npos);
}

TEST_F(GenerateRules, RunOnDeletionsThatTheyName) {
  const std::string body = "generate: {apiVersion: v1, kind: Secret, name: s, namespace: x}";
  for (const auto& [kinds, rows] :
       {std::pair{"ConfigMap", 0U}, {"ConfigMap], operations: [DELETE", 1U}}) {
    loader_ = NewLoader();
    ASSERT_EQ(AddRule(kinds, body), "");
    Start(kTrigger, "configmaps");
    request_.operation = match::Operation::kDelete;
    request_.old_object = request_.object;
    request_.object = doc::Value::Null();
    EXPECT_EQ(Run().starts_with("p 'r' pass"), rows == 1) << kinds;
  }
}

}  // namespace
}  // namespace portcullis::policy::kyverno::classic
