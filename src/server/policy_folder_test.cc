#include "server/policy_folder.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include "json/json.h"
#include "server/stand_in.h"
#include "webhooks/post.h"

namespace portcullis::server {
namespace {

namespace fs = std::filesystem;

class Folder : public testing::Test {
 protected:
  Folder() {
    std::string name = (fs::temp_directory_path() / "portcullis-folder-XXXXXX").string();
    path_ = ::mkdtemp(name.data());
  }
  ~Folder() override { fs::remove_all(path_); }

  void Write(const std::string& name, const std::string& text) {
    std::ofstream(path_ / name) << text;
  }
  // A policy that wants ConfigMaps to have `value` in `a`.
  void WritePolicy(const std::string& name, const std::string& value,
                   const std::string& more = "failurePolicy: Fail") {
    Write(name + ".yaml", R"(apiVersion: policies.kyverno.io/v1
kind: ValidatingPolicy
metadata: {name: )" + name + R"(}
spec:
  )" + more + R"(
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]
  validations: [{expression: "object.data.a == )" +
                              value + R"(", message: )" + name + R"(}]
)");
  }

  // "allowed", or why not, for a ConfigMap with this `a`.
  static std::string Ask(const LoadedPolicies& loaded, const std::string& a) {
    const std::string review =
        R"({"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":{"uid":"1",
        "operation":"CREATE","kind":{"version":"v1","kind":"ConfigMap"},"namespace":"default",
        "name":"c","resource":{"version":"v1","resource":"configmaps"},"object":{"apiVersion":"v1",
        "kind":"ConfigMap","metadata":{"name":"c","namespace":"default"},"data":{"a":")" +
        a + R"("}}}})";
    base::Arena arena;
    const auto endpoint = webhooks::Endpoint::Parse("/admit");
    const webhooks::Reply reply =
        webhooks::AnswerPost(*loaded.snapshot, *endpoint, review, {}, arena);
    return reply.answer.allowed ? "allowed" : std::string(reply.answer.status.message);
  }

  fs::path path_;
};

TEST_F(Folder, BrokenPolicyKeepsItsOwnLastVersionWhileOthersMoveOn) {
  PolicyFolder folder({.paths = {path_.string()}});
  WritePolicy("one", "'1'");
  WritePolicy("two", "'1'");
  LoadedPolicies loaded = folder.Load();
  ASSERT_NE(loaded.snapshot, nullptr);
  EXPECT_TRUE(loaded.broken.empty());
  EXPECT_FALSE(folder.HasChanged());
  EXPECT_EQ(Ask(loaded, "1"), "allowed");

  WritePolicy("one", "nonsense(");
  WritePolicy("two", "'2'");
  EXPECT_TRUE(folder.HasChanged());
  loaded = folder.Load();
  ASSERT_EQ(loaded.broken.size(), 1U);
  EXPECT_EQ(loaded.broken[0].name, "one");
  EXPECT_EQ(loaded.broken[0].instead, BrokenPolicy::Instead::kOldVersion);
  EXPECT_EQ(loaded.broken[0].error.span.line, 8U);
  EXPECT_NE(Ask(loaded, "1").find("two"), std::string::npos);
  EXPECT_NE(Ask(loaded, "2").find("one"), std::string::npos);

  // Still the same after another change elsewhere.
  WritePolicy("two", "'1'");
  loaded = folder.Load();
  EXPECT_EQ(Ask(loaded, "1"), "allowed");
  EXPECT_NE(Ask(loaded, "2").find("one"), std::string::npos);

  WritePolicy("one", "'3'");
  fs::remove(path_ / "two.yaml");
  loaded = folder.Load();
  EXPECT_TRUE(loaded.broken.empty());
  EXPECT_EQ(Ask(loaded, "3"), "allowed");
}

TEST_F(Folder, WithoutAGoodVersionTheFailurePolicyDecides) {
  PolicyFolder folder({.paths = {path_.string()}});
  WritePolicy("one", "nonsense(");
  LoadedPolicies loaded = folder.Load();
  ASSERT_EQ(loaded.broken.size(), 1U);
  EXPECT_EQ(loaded.broken[0].instead, BrokenPolicy::Instead::kRefusal);
  EXPECT_NE(Ask(loaded, "1").find("cannot be used"), std::string::npos) << Ask(loaded, "1");

  WritePolicy("one", "nonsense(", "failurePolicy: Ignore");
  loaded = folder.Load();
  ASSERT_EQ(loaded.broken.size(), 1U);
  EXPECT_EQ(loaded.broken[0].instead, BrokenPolicy::Instead::kNothing);
  EXPECT_EQ(Ask(loaded, "1"), "allowed");

  // What is broken is a part that the stand-in would take over.
  WritePolicy("one", "'1'", "matchConditions: [{name: a, expression: 'b('}]");
  loaded = folder.Load();
  ASSERT_EQ(loaded.broken.size(), 1U);
  EXPECT_EQ(loaded.broken[0].instead, BrokenPolicy::Instead::kRefusal);
  EXPECT_NE(Ask(loaded, "1"), "allowed");
}

TEST_F(Folder, EveryKindHasAStandIn) {
  const std::string match =
      R"("matchConstraints":{"resourceRules":[{"apiGroups":[""],"apiVersions":["v1"],
      "operations":["CREATE"],"resources":["configmaps"]}]})";
  const std::pair<const char*, std::string> policies[] = {
      {"MutatingPolicy.json",
       R"({"apiVersion":"policies.kyverno.io/v1","kind":"MutatingPolicy","metadata":{"name":"m"},
       "spec":{)" +
           match + R"(,"mutations":[{"patchType":"JSONPatch","jsonPatch":{"expression":"x("}}]}})"},
      {"MutatingAdmissionPolicy.json",
       R"({"apiVersion":"v1","kind":"List","items":[
       {"apiVersion":"admissionregistration.k8s.io/v1","kind":"MutatingAdmissionPolicy",
       "metadata":{"name":"m"},"spec":{)" +
           match +
           R"(,"reinvocationPolicy":"Never","mutations":[{"patchType":"JSONPatch",
       "jsonPatch":{"expression":"x("}}]}},
       {"apiVersion":"admissionregistration.k8s.io/v1","kind":"MutatingAdmissionPolicyBinding",
       "metadata":{"name":"m"},"spec":{"policyName":"m"}}]})"},
      {"ClusterPolicy.json",
       R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"c"},"spec":{"rules":[
       {"name":"r","match":{"any":[{"resources":{"kinds":["ConfigMap"]}}]},"validate":{"failureAction":"Enforce",
       "nonsense":1}}]}})"},
      {"Native.json",
       R"({"apiVersion":"v1","kind":"List","items":[
       {"apiVersion":"admissionregistration.k8s.io/v1","kind":"ValidatingAdmissionPolicy",
       "metadata":{"name":"n"},"spec":{)" +
           match + R"(,"validations":[{"expression":"x("}]}},
       {"apiVersion":"admissionregistration.k8s.io/v1","kind":"ValidatingAdmissionPolicyBinding",
       "metadata":{"name":"n"},"spec":{"policyName":"n","validationActions":["Deny"]}}]})"},
  };
  for (const auto& [file, text] : policies) {
    Write(file, text);
    PolicyFolder folder({.paths = {path_.string()}});
    const LoadedPolicies loaded = folder.Load();
    ASSERT_EQ(loaded.broken.size(), 1U) << file;
    EXPECT_EQ(loaded.broken[0].instead, BrokenPolicy::Instead::kRefusal) << file;
    EXPECT_NE(Ask(loaded, "1").find("cannot be used"), std::string::npos)
        << file << ": " << Ask(loaded, "1");
    // The reason, and nothing of how the refusal is made.
    EXPECT_EQ(Ask(loaded, "1").find("JSONPatch{"), std::string::npos) << Ask(loaded, "1");
    fs::remove(path_ / file);
  }
}

TEST(StandIns, SeeDebugContainersIfThePolicyDoes) {
  const auto sees_debugging = [](const std::string& list) {
    base::Arena arena;
    const std::string text =
        R"json({"apiVersion":"policies.kyverno.io/v1","kind":"ValidatingPolicy","metadata":{"name":"p"},
        "spec":{"matchConstraints":{"resourceRules":[{"apiGroups":[""],"apiVersions":["v1"],
        "operations":["UPDATE"],"resources":["pods"]}]},"validations":[{"expression":"x("},
        {"expression":"size(object.spec.)json" +
        list + R"json() == 1"}]}})json";
    const std::string stand_in = StandIns(*json::Parse(text, arena), "broken", false).at(0);
    return stand_in.find("pods/ephemeralcontainers") != std::string::npos;
  };
  EXPECT_TRUE(sees_debugging("ephemeralContainers"));
  EXPECT_FALSE(sees_debugging("containers"));
}

TEST_F(Folder, UnreadableFilesAndMissingFoldersTakeNothingAway) {
  PolicyFolder folder({.paths = {path_.string()}});
  WritePolicy("one", "'1'");
  LoadedPolicies loaded = folder.Load();
  Write("one.yaml", "kind: [");
  loaded = folder.Load();
  ASSERT_EQ(loaded.broken.size(), 1U);
  EXPECT_EQ(loaded.broken[0].instead, BrokenPolicy::Instead::kOldVersion);
  EXPECT_NE(Ask(loaded, "2"), "allowed");
  fs::remove_all(path_);
  EXPECT_EQ(folder.Load().snapshot, nullptr);
}

TEST_F(Folder, MountedConfigMaps) {
  const auto write = [this](const std::string& version, const std::string& value) {
    fs::create_directory(path_ / version);
    WritePolicy(version + "/one", value);
    fs::create_directory_symlink(version, path_ / "..new");
    fs::rename(path_ / "..new", path_ / "..data");
  };
  write("..1", "'1'");
  fs::create_symlink("..data/one.yaml", path_ / "one.yaml");
  PolicyFolder folder({.paths = {path_.string()}});
  EXPECT_EQ(Ask(folder.Load(), "1"), "allowed");
  write("..2", "'2'");
  EXPECT_TRUE(folder.HasChanged());
  EXPECT_EQ(Ask(folder.Load(), "2"), "allowed");
}

TEST_F(Folder, SkippedFilesAreNamed) {
  WritePolicy("one", "'1'");
  PolicyFolder folder({.paths = {path_.string()}});
  EXPECT_TRUE(folder.Load().diagnostics.empty());
  Write(".gitkeep", "");
  fs::create_symlink("one.yaml", path_ / "same.yaml");
  EXPECT_FALSE(folder.HasChanged());
  for (const char* name : {"baseline", "two.yaml.txt", ".hidden.yaml"}) {
    Write(name, "kind: ClusterPolicy");
    EXPECT_TRUE(folder.HasChanged()) << name;
    const LoadedPolicies loaded = folder.Load();
    ASSERT_EQ(loaded.diagnostics.size(), 1U) << name;
    EXPECT_EQ(loaded.diagnostics[0].severity, input::Severity::kWarning);
    EXPECT_EQ(loaded.diagnostics[0].error.span.file, (path_ / name).string());
    EXPECT_NE(Ask(loaded, "2"), "allowed");
    fs::remove(path_ / name);
  }
}

TEST_F(Folder, ExceptionsCountWhereTheOperatorSaysSo) {
  WritePolicy("one", "'1'");
  Write("exception.yaml", R"(apiVersion: policies.kyverno.io/v1
kind: PolicyException
metadata: {name: e, namespace: shop}
spec: {policyRefs: [{name: one, kind: ValidatingPolicy}]}
)");
  EXPECT_NE(Ask(PolicyFolder({.paths = {path_.string()}, .exceptions = {}}).Load(), "2"),
            "allowed");
  EXPECT_NE(Ask(PolicyFolder({.paths = {path_.string()}, .exceptions = {"default"}}).Load(), "2"),
            "allowed");
  EXPECT_EQ(Ask(PolicyFolder({.paths = {path_.string()}, .exceptions = {"shop"}}).Load(), "2"),
            "allowed");
  EXPECT_EQ(Ask(PolicyFolder({.paths = {path_.string()}, .exceptions = {"*"}}).Load(), "2"),
            "allowed");
}

TEST_F(Folder, OperatorsMayIgnoreFailuresOfAllPolicies) {
  // What cannot be used refuses, but for those who ignore failures; what objects does so still.
  WritePolicy("one", "'1'");
  for (const std::string& inner :
       {std::string(), std::string("webhookConfiguration: {failurePolicy: Fail}, ")}) {
    Write("classic.yaml",
          "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: c}\nspec: {" + inner +
              "rules: [{name: r, match: {any: [{resources: {kinds: [ConfigMap]}}]}, "
              "validate: {failureAction: Enforce, nonsense: 1}}]}\n");
    EXPECT_NE(Ask(PolicyFolder({.paths = {path_.string()}}).Load(), "1"), "allowed");
    EXPECT_EQ(Ask(PolicyFolder({.paths = {path_.string()}, .ignores_failures = true}).Load(), "1"),
              "allowed");
  }
  WritePolicy("one", "'2'");
  EXPECT_NE(Ask(PolicyFolder({.paths = {path_.string()}, .ignores_failures = true}).Load(), "1"),
            "allowed");
}

TEST_F(Folder, AMisspeltKindLiftsNoPolicy) {
  PolicyFolder folder({.paths = {path_.string()}});
  WritePolicy("one", "'1'");
  EXPECT_NE(Ask(folder.Load(), "2"), "allowed");
  std::ifstream file(path_ / "one.yaml");
  std::string text((std::istreambuf_iterator<char>(file)), {});
  text.replace(text.find("ValidatingPolicy"), 16, "ValidatingPolicyy");
  Write("one.yaml", text);
  const LoadedPolicies loaded = folder.Load();
  EXPECT_NE(Ask(loaded, "2"), "allowed");
  ASSERT_EQ(loaded.broken.size(), 1U);
  EXPECT_EQ(loaded.broken[0].name, "one");
  EXPECT_EQ(loaded.broken[0].instead, BrokenPolicy::Instead::kOldVersion);
}

// The same goes for a version that does not exist, and for the bindings of native policies.
TEST_F(Folder, AMisspeltVersionOrBindingLiftsNoPolicy) {
  PolicyFolder folder({.paths = {path_.string()}});
  const std::string native = R"({"apiVersion":"v1","kind":"List","items":[
      {"apiVersion":"admissionregistration.k8s.io/v1","kind":"ValidatingAdmissionPolicy",
      "metadata":{"name":"n"},"spec":{"matchConstraints":{"resourceRules":[{"apiGroups":[""],
      "apiVersions":["v1"],"operations":["CREATE"],"resources":["configmaps"]}]},
      "validations":[{"expression":"false"}]}},
      {"apiVersion":"admissionregistration.k8s.io/v1","kind":"ValidatingAdmissionPolicyBinding",
      "metadata":{"name":"n"},"spec":{"policyName":"n","validationActions":["Deny"]}}]})";
  for (const auto& [from, to] : {std::pair{"PolicyBinding\"", "PolicyBindng\""},
                                 std::pair{"io/v1\",\"kind\":\"ValidatingAdmissionPolicy\"",
                                           "io/v7\",\"kind\":\"ValidatingAdmissionPolicy\""}}) {
    Write("native.json", native);
    EXPECT_NE(Ask(folder.Load(), "1"), "allowed");
    std::string text = native;
    text.replace(text.find(from), std::string_view(from).size(), to);
    Write("native.json", text);
    const LoadedPolicies loaded = folder.Load();
    EXPECT_NE(Ask(loaded, "1"), "allowed") << to;
    ASSERT_EQ(loaded.broken.size(), 1U) << to;
    EXPECT_EQ(loaded.broken[0].instead, BrokenPolicy::Instead::kOldVersion) << to;
  }
}

// What would refuse nothing refuses nothing when it is broken.
TEST_F(Folder, BrokenPoliciesThatOnlyAuditLetRequestsPass) {
  const std::string match =
      "matchConstraints: {resourceRules: [{apiGroups: [''], apiVersions: [v1], "
      "operations: [CREATE], resources: [configmaps]}]}";
  for (const std::string& policy :
       {"apiVersion: policies.kyverno.io/v1\nkind: ValidatingPolicy\nmetadata: {name: a}\nspec: "
        "{validationActions: [Audit, Warn], " +
            match + ", validations: [{expression: 'x('}]}\n",
        std::string("apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: a}\nspec: "
                    "{rules: [{name: r, match: {any: [{resources: {kinds: [ConfigMap]}}]}, "
                    "validate: {nonsense: 1}}]}\n")}) {
    Write("a.yaml", policy);
    const LoadedPolicies loaded = PolicyFolder({.paths = {path_.string()}}).Load();
    ASSERT_EQ(loaded.broken.size(), 1U) << policy;
    EXPECT_EQ(loaded.broken[0].instead, BrokenPolicy::Instead::kNothing) << policy;
    EXPECT_EQ(Ask(loaded, "1"), "allowed") << policy;
  }
}

// Nobody lifts a policy by writing another one of its name.
TEST_F(Folder, OfTwoPoliciesOfOneNameTheOneInForceStays) {
  const auto copy = [this](const std::string& to, const std::string& value) {
    WritePolicy("one", value);
    fs::rename(path_ / "one.yaml", path_ / to);
  };
  PolicyFolder folder({.paths = {path_.string()}});
  copy("m.yaml", "'1'");
  EXPECT_EQ(Ask(folder.Load(), "1"), "allowed");
  for (const char* other : {"a.yaml", "z.yaml"}) {
    copy(other, "'2'");
    const LoadedPolicies loaded = folder.Load();
    EXPECT_EQ(Ask(loaded, "1"), "allowed") << other;
    EXPECT_NE(Ask(loaded, "2"), "allowed") << other;
    ASSERT_EQ(loaded.broken.size(), 1U);
    EXPECT_EQ(loaded.broken[0].name, "one");
    EXPECT_EQ(loaded.broken[0].instead, BrokenPolicy::Instead::kNamesake);
    EXPECT_NE(loaded.broken[0].error.span.file.find(other), std::string::npos);
    EXPECT_NE(loaded.broken[0].error.message.find("m.yaml:1:1"), std::string::npos);
    EXPECT_EQ(loaded.snapshot->policies->policy_count(), 1U);
    if (other[0] == 'a') fs::remove(path_ / other);
  }
  // It may change, and stays when its file cannot be read any more.
  copy("m.yaml", "'3'");
  EXPECT_EQ(Ask(folder.Load(), "3"), "allowed");
  Write("m.yaml", "kind: [");
  LoadedPolicies loaded = folder.Load();
  EXPECT_EQ(Ask(loaded, "3"), "allowed");
  EXPECT_NE(Ask(loaded, "2"), "allowed");
  EXPECT_EQ(loaded.broken.size(), 2U);
  // Once it is gone the other one counts.
  fs::remove(path_ / "m.yaml");
  loaded = folder.Load();
  EXPECT_EQ(Ask(loaded, "2"), "allowed");
  EXPECT_TRUE(loaded.broken.empty());
  // At the start it is the first one. Copies are no problem.
  copy("m.yaml", "'3'");
  EXPECT_EQ(Ask(PolicyFolder({.paths = {path_.string()}}).Load(), "3"), "allowed");
  copy("m.yaml", "'2'");
  EXPECT_TRUE(folder.Load().broken.empty());
}

TEST_F(Folder, CompilesWhatHasChanged) {
  constexpr int kCount = 20;
  for (int i = 0; i < kCount; ++i) WritePolicy("p" + std::to_string(i), "'1'");
  Write("classic.yaml", R"(apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: classic}
spec:
  rules:
  - name: r
    match: {any: [{resources: {kinds: [ConfigMap]}}]}
    validate: {failureAction: Enforce, message: classic, pattern: {data: {a: "1"}}}
)");
  Write("native.yaml", R"(apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: native}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]}
  validations: [{expression: "object.data.a == '1'", message: native}]
)");
  PolicyFolder folder({.paths = {path_.string()}, .exceptions = {"*"}});
  LoadedPolicies loaded = folder.Load();
  EXPECT_EQ(loaded.compiled, kCount + 2U);
  EXPECT_EQ(Ask(loaded, "1"), "allowed");
  const auto says = [&loaded](const char* name) {
    return Ask(loaded, "2").find(name) != std::string::npos;
  };
  EXPECT_TRUE(says("p7") && says("p8") && says("classic") && !says("native"));

  WritePolicy("p7", "'2'");
  loaded = folder.Load();
  EXPECT_EQ(loaded.compiled, 1U);
  EXPECT_TRUE(!says("p7") && says("p8") && says("classic"));

  // Others bring exceptions and bindings, which leave no traces in what is compiled.
  Write("exceptions.yaml", R"(apiVersion: policies.kyverno.io/v1
kind: PolicyException
metadata: {name: e, namespace: shop}
spec: {policyRefs: [{name: p8, kind: ValidatingPolicy}]}
---
apiVersion: kyverno.io/v2
kind: PolicyException
metadata: {name: e, namespace: shop}
spec: {exceptions: [{policyName: classic, ruleNames: [r]}], match: {any: [{resources: {kinds: [ConfigMap]}}]}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: native}
spec: {policyName: native, validationActions: [Deny]}
)");
  loaded = folder.Load();
  EXPECT_EQ(loaded.compiled, 3U);
  EXPECT_TRUE(!says("p8") && !says("classic") && says("native") && says("p9"));
  fs::remove(path_ / "exceptions.yaml");
  loaded = folder.Load();
  EXPECT_EQ(loaded.compiled, 0U);
  EXPECT_TRUE(says("p8") && says("classic") && !says("native") && says("p9"));

  // A document that only moves in its file is found where it is now.
  std::ifstream file(path_ / "classic.yaml");
  Write("moved.yaml", "# a line\n" + std::string((std::istreambuf_iterator<char>(file)), {}));
  fs::remove(path_ / "classic.yaml");
  loaded = folder.Load();
  EXPECT_EQ(loaded.compiled, 0U);
  bool is_found = false;
  for (const auto& member : loaded.snapshot->policies->families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      const policy::PolicyInfo& info = member.set->info(i);
      if (info.name != "classic") continue;
      is_found = info.span.line == 2 && info.span.file.ends_with("moved.yaml");
    }
  }
  EXPECT_TRUE(is_found);

  // Policies are read with the kinds that there are.
  const auto write_kind = [this](const char* type) {
    Write("kind.yaml", std::string(R"(apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: things.example.com}
spec:
  group: example.com
  names: {kind: Thing, plural: things}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    schema: {openAPIV3Schema: {type: object, properties: {spec: {type: )") +
                           type + "}}}}\n");
  };
  for (const char* type : {"string", "integer"}) {
    write_kind(type);
    loaded = folder.Load();
    EXPECT_EQ(loaded.compiled, kCount + 2U);
    loaded = folder.Load();
    EXPECT_EQ(loaded.compiled, 0U);
  }
}

TEST_F(Folder, KnowsWhichObjectsAreMissing) {
  const auto policy = [this](const std::string& name) {
    Write(name + ".yaml",
          "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: " + name +
              R"(}
spec:
  rules:
  - name: r
    match: {any: [{resources: {kinds: [ConfigMap]}}]}
    context: [{name: m, configMap: {name: limits, namespace: shop}}]
    validate: {failureAction: Enforce, message: never, deny: {conditions: {all: [{key: "{{ m.data.a }}", operator: Equals, value: x}]}}}
)");
  };
  policy("one");
  policy("two");
  PolicyFolder folder({.paths = {path_.string()}});
  const LoadedPolicies loaded = folder.Load();
  ASSERT_EQ(loaded.unreadable.size(), 2U);
  EXPECT_EQ(loaded.unreadable[0].what, "ConfigMap shop/limits");
  EXPECT_EQ(loaded.unreadable[0].reader.ToString(), "ClusterPolicy one");
  EXPECT_EQ(loaded.unreadable[1].reader.ToString(), "ClusterPolicy two");
  Write(
      "limits.yaml",
      "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: limits, namespace: shop}\ndata: {a: b}\n");
  EXPECT_TRUE(folder.Load().unreadable.empty());
}

TEST_F(Folder, KnowsWhosePoliciesAskForNoReports) {
  WritePolicy("one", "'1'");
  Write("quiet.yaml", R"(apiVersion: policies.kyverno.io/v1
kind: ValidatingPolicy
metadata: {name: quiet, labels: {reports.kyverno.io/disabled: ""}}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]}
  validations: [{expression: "true"}]
)");
  EXPECT_EQ(PolicyFolder({.paths = {path_.string()}}).Load().unreported,
            (std::set<std::string, std::less<>>{"ValidatingPolicy\n\nquiet"}));
}

TEST_F(Folder, AReplacedPolicyIsNotMistakenForTheFirstInItsFile) {
  const auto policy = [](const std::string& name, const std::string& more) {
    return "apiVersion: policies.kyverno.io/v1\nkind: ValidatingPolicy\nmetadata: {name: " + name +
           R"(}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  validations: [{expression: "false"}]
  )" + more +
           "\n";
  };
  PolicyFolder folder({.paths = {path_.string()}});
  const std::string first = policy("first", "validationActions: [Deny]") + "---\n";
  Write("both.yaml", first + policy("second", "validationActions: [Audit]"));
  folder.Load();
  Write("both.yaml", first + policy("second", "nonsense: true"));
  const LoadedPolicies loaded = folder.Load();
  ASSERT_EQ(loaded.broken.size(), 1U);
  ASSERT_EQ(loaded.catalog->policies().size(), 2U);
  for (const background::PolicyEntry& entry : loaded.catalog->policies())
    EXPECT_EQ(loaded.routing->Find(*entry.info)->enforces, entry.info->name == "first");
}

TEST_F(Folder, KnowsWhichWebhooksItsPoliciesNeed) {
  webhooks::WebhookTarget target;
  ASSERT_TRUE(webhooks::ReadService("shop/hook:8443", target));
  PolicyFolder folder({.paths = {path_.string()}, .target = target});
  EXPECT_TRUE(folder.Load().routing->configurations().empty());
  WritePolicy("one", "'1'");
  const std::vector<std::string> first = folder.Load().routing->configurations();
  ASSERT_EQ(first.size(), 1U);
  EXPECT_NE(first.front().find(R"("resources":["configmaps"])"), std::string::npos) << first[0];
  EXPECT_NE(first.front().find(R"("values":["kube-node-lease","kube-system","shop"])"),
            std::string::npos)
      << first[0];
  // The last good version stays in force, and so does its revision.
  WritePolicy("one", "nonsense(");
  EXPECT_EQ(folder.Load().routing->configurations(), first);
  WritePolicy("one", "'2'");
  EXPECT_NE(folder.Load().routing->configurations(), first);
}

}  // namespace
}  // namespace portcullis::server
