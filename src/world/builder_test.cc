// Which documents a world uses for what, and what it says about the others.

#include <gtest/gtest.h>
#include <deque>
#include <memory>
#include <string>
#include <string_view>

#include "engine/manifest.h"
#include "world/builder.h"
#include "world/hints/policy_notes.h"
#include "yaml/yaml.h"

namespace portcullis::world {
namespace {

using doc::Value;

// A policy about ConfigMaps with one expression.
std::string Policy(std::string_view name, std::string_view expression,
                   std::string_view kind = "ValidatingPolicy", std::string_view ns = "") {
  return "apiVersion: policies.kyverno.io/v1\nkind: " + std::string(kind) +
         "\nmetadata: {name: " + std::string(name) +
         (ns.empty() ? "" : ", namespace: " + std::string(ns)) +
         ", annotations: {about: it is about a resource.}}\nspec:\n"
         "  matchConstraints: {resourceRules: [{apiGroups: [''], apiVersions: [v1], operations: "
         "[CREATE], resources: [configmaps]}]}\n"
         "  validations: [{message: refused, expression: \"" +
         std::string(expression) + "\"}]\n";
}

constexpr std::string_view kLimits =
    "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: limits, namespace: default}\ndata: {max: "
    "'3'}\n";

class BuilderTest : public testing::Test {
 protected:
  void Add(std::string_view text, Given given) {
    const std::string& kept = texts_.emplace_back(text);
    auto root = yaml::Parse(kept, arena_);
    ASSERT_TRUE(root.ok()) << text;
    input::Document document;
    document.file = "f.yaml";
    document.source = doc::SourceText(kept);
    document.written = *root;
    document.root = *root;
    document.api_version = root->StringAt("apiVersion");
    document.kind = root->StringAt("kind");
    document.role = input::RoleOf(document.api_version, document.kind);
    builder_->Add(document, given);
  }

  void Restart(Options options = {}) { builder_ = std::make_unique<Builder>(std::move(options)); }

  // Every problem as `error: message (hint)`, one a line.
  std::string Problems() const {
    std::string out;
    for (const input::Diagnostic& problem : builder_->diagnostics()) {
      out += problem.severity == input::Severity::kError ? "error: " : "warning: ";
      out += problem.error.message;
      if (!problem.error.hint.empty()) out += " (" + problem.error.hint + ")";
      out += "\n";
    }
    return out;
  }

  std::deque<std::string> texts_;
  base::Arena arena_;
  std::unique_ptr<Builder> builder_ = std::make_unique<Builder>();
};

TEST_F(BuilderTest, NoPolicyIsPassedOverInSilence) {
  const struct {
    std::string_view text;
    std::string_view want;
  } rows[] = {
      {"apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: old}\n",
       "error: Required value"},
      {"apiVersion: policies.kyverno.io/v1\nkind: ValidatingPolicyy\nmetadata: {name: a}\n",
       "did you mean ValidatingPolicy?"},
      {"apiVersion: policies.kyverno.oi/v1\nkind: ValidatingPolicy\nmetadata: {name: a}\n",
       "error: ValidatingPolicy of policies.kyverno.oi/v1 is not a policy that can be evaluated"},
      {"apiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingAdmissionPolicyy\n"
       "metadata: {name: a}\n",
       "did you mean ValidatingAdmissionPolicy?"},
      {"apiVersion: constraints.gatekeeper.sh/v1beta1\nkind: K8sRequiredLabels\n"
       "metadata: {name: a}\n",
       "error: K8sRequiredLabels of constraints.gatekeeper.sh/v1beta1 is not a policy"},
  };
  for (const auto& row : rows) {
    for (const Given given : {Given::kPolicy, Given::kPolicyFolder}) {
      // Also beside a policy that looks objects up: what looks like a policy is no data.
      for (const std::string_view expression :
           {"true", "resource.Get('v1', 'configmaps', 'default', 'limits').data.max == '3'"}) {
        Restart();
        Add(Policy("p", expression), given);
        Add(row.text, given);
        EXPECT_EQ(builder_->Build()->policies->policy_count(), 1U);
        EXPECT_NE(Problems().find(row.want), std::string::npos) << Problems();
      }
    }
  }
}

TEST_F(BuilderTest, ObjectsAreDataWhenACompiledPolicyReadsThem) {
  const auto look_up = [&](const engine::Snapshot& snapshot) {
    return snapshot.providers.kyverno->GetResource({"", "v1", "configmaps", ""}, "default",
                                                   "limits", arena_);
  };
  // The words `resource.` in an annotation read nothing.
  Add(Policy("p", "true"), Given::kPolicy);
  Add(kLimits, Given::kPolicy);
  EXPECT_FALSE(look_up(*builder_->Build()).found());
  EXPECT_EQ(Problems(),
            "error: ConfigMap limits is not a policy, and no policy reads it (pass manifests with "
            "-r and parameters with --params)\n");

  Restart();
  Add(kLimits, Given::kPolicy);
  Add(Policy("p", "resource.Get('v1', 'configmaps', 'default', 'limits').data.max == '3'"),
      Given::kPolicy);
  EXPECT_TRUE(look_up(*builder_->Build()).found());
  EXPECT_EQ(Problems(), "");
}

TEST_F(BuilderTest, PoliciesOfOneNameInTwoNamespaces) {
  Add(Policy("p", "true", "NamespacedValidatingPolicy", "a"), Given::kPolicy);
  Add(Policy("p", "true", "NamespacedValidatingPolicy", "b"), Given::kPolicy);
  EXPECT_EQ(builder_->Build()->policies->policy_count(), 2U);
  EXPECT_EQ(Problems(), "");

  Restart();
  Add(Policy("p", "true"), Given::kPolicy);
  Add(Policy("p", "false"), Given::kPolicy);
  EXPECT_EQ(builder_->Build()->policies->policy_count(), 1U);
  EXPECT_EQ(Problems(),
            "error: ValidatingPolicy p is already defined with different content at f.yaml:1:1: "
            "only this one is evaluated (names must be unique in a cluster: pass the files of one "
            "environment at a time)\n");

  Restart();
  Add(Policy("p", "true"), Given::kPolicy);
  Add(Policy("p", "true"), Given::kPolicy);
  EXPECT_EQ(builder_->Build()->policies->policy_count(), 1U);
  EXPECT_EQ(Problems(), "");
}

TEST_F(BuilderTest, ExceptionsAmongResourcesExemptNobodyUnasked) {
  constexpr std::string_view kException =
      "apiVersion: policies.kyverno.io/v1\nkind: PolicyException\nmetadata: {name: e, namespace: "
      "default}\nspec: {policyRefs: [{name: p, kind: ValidatingPolicy}], matchConditions: "
      "[{name: c, expression: 'object.metadata.name == \"a\"'}]}\n";
  Add(Policy("p", "true"), Given::kPolicy);
  Add(kException, Given::kResource);
  builder_->Build();
  EXPECT_EQ(Problems(),
            "warning: PolicyException e among the resources exempts nothing (pass its file with "
            "--exception, or use --exceptions-within-resources)\n");
  EXPECT_EQ(builder_->policies().all().size(), 1U);

  Options options;
  options.exceptions_within_resources = true;
  Restart(std::move(options));
  Add(Policy("p", "true"), Given::kPolicy);
  Add(kException, Given::kResource);
  builder_->Build();
  EXPECT_EQ(Problems(), "");
  EXPECT_EQ(builder_->policies().all().size(), 2U);
}

TEST_F(BuilderTest, MissingMembersAndMisspeltResources) {
  constexpr std::string_view kNative =
      "apiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingAdmissionPolicy\n"
      "metadata: {name: native}\nspec:\n  matchConstraints: {resourceRules: [{apiGroups: [''], "
      "apiVersions: [v1], resources: [pod]}]}\n  validations: [{expression: object.metadata.name "
      "== 'a'}]\n";
  for (const bool lenient : {false, true}) {
    Options options;
    options.lenient = lenient;
    options.unbound_deny = true;
    Restart(std::move(options));
    Add(kNative, Given::kPolicy);
    // It is evaluated all the same.
    EXPECT_EQ(builder_->Build()->policies->policy_count(), 1U);
    const std::string severity = lenient ? "warning" : "error";
    const std::string problems = "\n" + Problems();
    EXPECT_NE(problems.find("\n" + severity + ": missing, and the API server requires it"),
              std::string::npos)
        << problems;
    EXPECT_NE(problems.find("\n" + severity +
                            ": no resource \"pod\" in the API group \"\" (did you "
                            "mean \"pods\"?)"),
              std::string::npos)
        << problems;
  }
}

TEST_F(BuilderTest, ASnapshotOutlivesItsBuilderAndKnowsItsContent) {
  const auto build = [&](std::string_view expression) {
    Restart();
    Add(kLimits, Given::kObject);
    Add(Policy("p", expression), Given::kPolicy);
    return builder_->Build();
  };
  const std::string reads =
      "resource.Get('v1', 'configmaps', 'default', 'limits').data.max == object.data.max";
  const auto snapshot = build(reads);
  EXPECT_EQ(snapshot->hash, build(reads)->hash);
  EXPECT_NE(snapshot->hash, build("true")->hash);
  builder_ = nullptr;
  texts_.clear();
  base::Arena arena;
  const auto object = yaml::Parse(
      "{apiVersion: v1, kind: ConfigMap, metadata: {name: c}, data: {max: '4'}}", arena);
  const auto result = engine::EvaluateManifest(*snapshot, *object, {}, arena, {});
  ASSERT_TRUE(result.ok());
  EXPECT_FALSE(result->answer.allowed);
  EXPECT_NE(result->answer.status.message.find("refused"), std::string::npos);
}

struct RuleCase {
  const char* group;
  const char* resource;
  const char* expected;  // part of the only hint; empty: none
};

TEST(RuleCheckerTest, NamesWhatWasMeant) {
  const RuleCase cases[] = {
      {"", "pods", ""},
      {"apps", "*", ""},
      {"*", "pod", ""},
      {"", "pod", "did you mean \"pods\"?"},
      {"apps", "deploymnts", "did you mean \"deployments\"?"},
      {"", "deployments", "it is in the group \"apps\""},
      {"example.com", "widgets", ""},
  };
  for (const RuleCase& item : cases) {
    policy::IndexEntry entry;
    match::Rule& rule = entry.rules.emplace_back();
    rule.groups = {item.group};
    rule.resources = {{item.resource, ""}};
    const auto found = RuleChecker(schema::TypeTable::Builtin()).Check(entry);
    if (*item.expected == '\0') {
      EXPECT_TRUE(found.empty()) << item.group << "/" << item.resource;
    } else {
      ASSERT_EQ(found.size(), 1U) << item.group << "/" << item.resource;
      EXPECT_NE(found[0].hint.find(item.expected), std::string::npos) << found[0].hint;
    }
  }
}

}  // namespace
}  // namespace portcullis::world
