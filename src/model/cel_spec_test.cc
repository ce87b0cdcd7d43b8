#include "model/cel_spec.h"

#include <gtest/gtest.h>
#include <string>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "model/expressions.h"
#include "yaml/yaml.h"

namespace portcullis::model {
namespace {

class CelSpecTest : public testing::Test {
 protected:
  doc::Value Read(const std::string& text) { return yaml::Parse(text, arena_).value(); }

 private:
  base::Arena arena_;
};

TEST_F(CelSpecTest, EachSwitchHasItsDefaultUnlessItIsABoolean) {
  struct Switch {
    bool (CelSpec::*read)() const;
    std::string before, after;  // the YAML around the value
    bool otherwise;
  };
  const Switch switches[] = {
      {&CelSpec::on_admission, "evaluation: {admission: {enabled: ", "}}", true},
      {&CelSpec::in_background, "evaluation: {background: {enabled: ", "}}", true},
      {&CelSpec::skips_background_requests, "evaluation: {skipBackgroundRequests: ", "}", true},
      {&CelSpec::mutates_existing, "evaluation: {mutateExisting: {enabled: ", "}}", false},
      {&CelSpec::replaces_atomics, "evaluation: {useServerSideApply: ", "}", false},
      {&CelSpec::generates_existing, "evaluation: {generateExisting: {enabled: ", "}}", false},
      {&CelSpec::synchronizes, "evaluation: {synchronize: {enabled: ", "}}", false},
      {&CelSpec::orphans, "evaluation: {orphanDownstreamOnPolicyDelete: {enabled: ", "}}", false},
      {&CelSpec::uses_server_side_apply, "useServerSideApply: ", "", false},
      {&CelSpec::mutates_digest, "validationConfigurations: {mutateDigest: ", "}", true},
      {&CelSpec::verifies_digest, "validationConfigurations: {verifyDigest: ", "}", true},
      {&CelSpec::requires_verification, "validationConfigurations: {required: ", "}", true},
      {&CelSpec::covers_pod_controllers, "autogen: {podControllers: {enabled: ", "}}", true},
      {&CelSpec::wants_native_validation, "autogen: {validatingAdmissionPolicy: {enabled: ", "}}",
       false},
      {&CelSpec::wants_native_mutation, "autogen: {mutatingAdmissionPolicy: {enabled: ", "}}",
       false},
  };
  for (const Switch& one : switches) {
    const auto with = [&](const std::string& value) {
      return (CelSpec(Read(one.before + value + one.after)).*one.read)();
    };
    EXPECT_TRUE(with("true")) << one.before;
    EXPECT_FALSE(with("false")) << one.before;
    EXPECT_EQ(with("null"), one.otherwise) << one.before;
    EXPECT_EQ(with("[]"), one.otherwise) << one.before;
    EXPECT_EQ((CelSpec(doc::Value()).*one.read)(), one.otherwise) << one.before;
  }
}

TEST_F(CelSpecTest, APolicyWithoutActionsDenies) {
  EXPECT_TRUE(CelSpec(Read("{}")).actions().deny);
  EXPECT_TRUE(CelSpec(Read("validationActions: []")).actions().deny);
  const ValidationActions lenient = CelSpec(Read("validationActions: [Audit, Warn]")).actions();
  EXPECT_FALSE(lenient.deny);
  EXPECT_TRUE(lenient.audit && lenient.warn);
}

TEST_F(CelSpecTest, AnUnknownModeIsKubernetes) {
  const auto mode = [this](const std::string& kind, const std::string& name) {
    return ModeOf(Read("{kind: " + kind + ", spec: {evaluation: {mode: " + name + "}}}"));
  };
  EXPECT_EQ(mode("ValidatingPolicy", "kubernetes"), Mode::kKubernetes);
  EXPECT_EQ(mode("ValidatingPolicy", "json"), Mode::kKubernetes);
  EXPECT_EQ(mode("NamespacedImageValidatingPolicy", "JSON"), Mode::kJson);
  EXPECT_EQ(mode("NamespacedValidatingPolicy", "Envoy"), Mode::kEnvoy);
  EXPECT_EQ(mode("MutatingPolicy", "HTTP"), Mode::kKubernetes);
}

TEST_F(CelSpecTest, ListsExpressionsByTheirPlaceAndNotByTheirKey) {
  const doc::Value spec = Read(R"(
    validations: [{expression: a}, {message: text, messageExpression: b}]
    matchConstraints: {objectSelector: {matchLabels: {expression: label}}}
    targetMatchConstraints: {expression: c}
    rules:
    - validate: {pattern: {expression: data}}
    - validate: {cel: {expressions: [{expression: d}]}})");
  std::vector<std::pair<std::string, Role>> found;
  for (const Expression& one : ExpressionsOf(spec)) {
    found.emplace_back(one.path + "=" + std::string(one.source), one.role);
    EXPECT_EQ(RoleAt(one.path), one.role);
  }
  const std::vector<std::pair<std::string, Role>> wanted = {
      {"spec.validations[0].expression=a", Role::kValidation},
      {"spec.validations[1].messageExpression=b", Role::kMessage},
      {"spec.targetMatchConstraints.expression=c", Role::kTargets},
      {"spec.rules[1].validate.cel.expressions[0].expression=d", Role::kValidation}};
  EXPECT_EQ(found, wanted);
}

}  // namespace
}  // namespace portcullis::model
