#include "policy/kyverno/classic/validate_policy.h"

#include <gtest/gtest.h>

#include "yaml/yaml.h"

namespace portcullis::policy::kyverno::classic {
namespace {

// The webhook's answer, the places of the errors and the warnings.
struct Found {
  std::string text;
  std::string path;
  std::string hint;
  std::vector<std::string> warnings;
};

Found Validate(std::string_view text, const doc::Value& replaced = {}) {
  static base::Arena arena;
  const auto document = yaml::Parse(text, arena);
  EXPECT_TRUE(document.ok()) << document.error().message;
  const Surroundings cluster{nullptr, true, replaced};
  FieldErrors errors;
  Found out;
  const std::string_view kind = document->StringAt("kind");
  if (kind == "PolicyException") {
    ValidateException(*document, cluster, errors);
  } else if (kind.ends_with("CleanupPolicy")) {
    ValidateCleanup(*document, cluster, errors);
  } else {
    ValidatePolicy(*document, cluster, arena, errors, out.warnings);
  }
  if (errors.empty()) return out;
  out.text = RefusalOf(errors, arena).message;
  out.path = errors.list()[0].path;
  out.hint = errors.list()[0].hint;
  return out;
}

// A policy with one rule; `rule` is written in flow style, `spec` are further members of the spec.
std::string PolicyOf(std::string_view rule, std::string_view spec = "",
                     std::string_view kind = "ClusterPolicy") {
  std::string out = "apiVersion: kyverno.io/v1\nkind: ";
  out.append(kind).append("\nmetadata: {name: x");
  if (kind == "Policy") out += ", namespace: team";
  out.append("}\nspec:\n  validationFailureAction: Enforce\n");
  if (!spec.empty()) out.append("  ").append(spec).append("\n");
  return out.append("  rules:\n  - ").append(rule).append("\n");
}

constexpr std::string_view kPods = "name: r, match: {any: [{resources: {kinds: [Pod]}}]}";
constexpr std::string_view kDeny =
    "validate: {deny: {conditions: {any: [{key: a, operator: Equals, value: a}]}}, message: m}";
constexpr std::string_view kPattern = "validate: {pattern: {metadata: {labels: {a: '?*'}}}}";

std::string Rule(std::string_view match, std::string_view body) {
  return "{" + std::string(match) + ", " + std::string(body) + "}";
}
std::string MatchRule(std::string_view match, std::string_view body) {
  return Rule("name: r, match: " + std::string(match), body);
}

struct Case {
  std::string policy;
  std::string text;
  std::string path;
};

void ExpectAll(std::span<const Case> cases) {
  for (const Case& test : cases) {
    const Found found = Validate(test.policy);
    EXPECT_EQ(found.text, test.text) << test.policy;
    EXPECT_EQ(found.path, test.path) << test.policy;
  }
}

TEST(ValidatePolicy, AcceptsWhatKyvernoAccepts) {
  const std::string policies[] = {
      PolicyOf(Rule(kPods, kPattern)),
      PolicyOf(Rule(kPods, kDeny)),
      PolicyOf(Rule(kPods, "validate: {podSecurity: {level: baseline}}")),
      PolicyOf(MatchRule("{resources: {kinds: [Pod]}}", kPattern)),
      PolicyOf(MatchRule("{any: [{resources: {kinds: ['*']}}]}", kPattern), "background: false"),
      PolicyOf(MatchRule("{any: [{resources: {kinds: [Pod/exec]}}]}", kDeny), "background: false"),
      PolicyOf(MatchRule("{any: [{resources: {kinds: [Namespace]}, clusterRoles: [a]}]}",
                         "generate: {generateExisting: true, apiVersion: v1, kind: Secret, "
                         "name: a, namespace: a, data: {type: Opaque}}"),
               "background: false"),
      PolicyOf(MatchRule("{any: [{resources: {kinds: [Namespace]}, clusterRoles: [a]}]}",
                         "mutate: {mutateExistingOnPolicyUpdate: true, targets: [{apiVersion: v1, "
                         "kind: Secret}], patchStrategicMerge: {type: Opaque}}"),
               "background: false"),
      "{apiVersion: kyverno.io/v1, kind: ClusterPolicy, metadata: {name: x}, spec: {rules: []}}",
  };
  for (const std::string& policy : policies) EXPECT_EQ(Validate(policy).text, "") << policy;
}

TEST(ValidatePolicy, ChecksTheSettings) {
  const std::string rule = Rule(kPods, kPattern);
  const std::string remove = ": Forbidden: remove the deprecated field and use spec.";
  const Case cases[] = {
      {PolicyOf(rule, "webhookTimeoutSeconds: 40"),
       "spec.webhookTimeoutSeconds: Invalid value: 40: the timeout value must be between 1 and 30 "
       "seconds",
       "spec.webhookTimeoutSeconds"},
      {PolicyOf(rule, "webhookConfiguration: {failurePolicy: Fail}\n  failurePolicy: Fail"),
       "spec.failurePolicy" + remove + "webhookConfiguration.failurePolicy instead",
       "spec.failurePolicy"},
      {PolicyOf(rule, "generateExistingOnPolicyUpdate: false"),
       "spec.generateExistingOnPolicyUpdate" + remove + "generate[*].generateExisting instead",
       "spec.generateExistingOnPolicyUpdate"},
      {PolicyOf(rule, "background: false\n  admission: false"),
       "disabling both admission and background processing is not allowed", "spec.background"},
      {PolicyOf(Rule(kPods, "mutate: {patchStrategicMerge: {metadata: {labels: {a: b}}}}"),
                "admission: false"),
       "disabling admission processing is only allowed with validation policies", "spec.admission"},
      {PolicyOf(rule, "validationFailureActionOverrides: [{action: Audit, namespaces: [a]}]",
                "Policy"),
       "spec.validationFailureActionOverrides: Forbidden: Use of validationFailureActionOverrides "
       "is supported only with ClusterPolicy",
       "spec.validationFailureActionOverrides"},
      {PolicyOf(rule,
                "validationFailureActionOverrides: [{action: Audit, namespaces: [a, b]}, {action: "
                "Enforce, namespaces: [b, a]}]"),
       "conflicting namespaces found in path: spec.validationFailureActionOverrides[1].namespaces: "
       "a, b",
       "spec.validationFailureActionOverrides[1].namespaces"},
      {PolicyOf(rule,
                "validationFailureActionOverrides: [{action: Audit, namespaces: ['a*']}, {action: "
                "Enforce, namespaces: [ab]}]"),
       "path: spec.validationFailureActionOverrides[1].namespaces: wildcard pattern 'a*' matches "
       "with namespace 'ab'",
       "spec.validationFailureActionOverrides[1].namespaces"},
  };
  ExpectAll(cases);
}

TEST(ValidatePolicy, ChecksWhatRulesAreAbout) {
  const std::string place = "path: spec.rules[0].match.any[0].kinds: ";
  const Case cases[] = {
      {PolicyOf("{" + std::string(kPods) + "}"),
       R"(spec.rules[0]: Invalid value: {"name":"r","match":{"any":[{"resources":{"kinds":["Pod"]}}],)"
       R"("resources":{}}}: No operation defined in the rule 'r'.(supported operations: )"
       "mutate,validate,generate,verifyImages)",
       "spec.rules[0]"},
      {PolicyOf(MatchRule("{all: [{resources: {kinds: [Pod]}}, {resources: {names: ['w*']}}]}",
                          kPattern)),
       "at least one element must be specified in a kind block, the kind attribute is mandatory "
       "when working with the resources element",
       "spec.rules[0].match.all[1]"},
      {PolicyOf(MatchRule("{any: [{resources: {kinds: [Deployment/scale]}}]}", kDeny)),
       place + "background scan enabled with subresource Deployment/scale",
       "spec.rules[0].match.any[0]"},
      {PolicyOf(MatchRule("{any: [{resources: {kinds: ['*']}}]}", kPattern)),
       place +
           "wildcard policy not allowed in background mode. Set spec.background=false to disable "
           "background mode for this policy rule ",
       "spec.rules[0].match.any[0]"},
      {PolicyOf(
           MatchRule("{any: [{resources: {kinds: [Pod]}, subjects: [{kind: User}]}]}", kPattern),
           "background: false"),
       "spec.rules[0].match.any[0].subjects[0].name: Required value",
       "spec.rules[0].match.any[0].subjects[0].name"},
      {PolicyOf(MatchRule("{any: [{resources: {kinds: [Namespace]}}]}", kPattern), "", "Policy"),
       "spec.rules[0].match.any[0].kinds[0]: Forbidden: Cluster wide resource 'Namespace' not "
       "allowed in namespaced policy",
       "spec.rules[0].match.any[0].resources.kinds[0]"},
      {PolicyOf(Rule(std::string(kPods) + ", exclude: {any: [{resources: {kinds: [Pod]}}]}",
                     "validate: {deny: {}}")),
       R"(spec.rules[0]: Invalid value: {"name":"r","match":{"any":[{"resources":{"kinds":["Pod"]}}],)"
       R"("resources":{}},"exclude":{"any":[{"resources":{"kinds":["Pod"]}}],"resources":{}},)"
       R"("validate":{"deny":{}}}: Rule is matching an empty set)",
       "spec.rules[0].exclude"},
  };
  ExpectAll(cases);
}

TEST(ValidatePolicy, ChecksBodies) {
  const Case cases[] = {
      {PolicyOf(Rule(kPods, "validate: {message: m}")),
       "path: spec.rules[0].validate..: one of pattern, anyPattern, deny, foreach, cel must be "
       "specified",
       "spec.rules[0].validate"},
      {PolicyOf(Rule(kPods, "validate: {foreach: [{pattern: {a: b}}]}")),
       "path: spec.rules[0].validate..: foreach.list is required",
       "spec.rules[0].validate.foreach[0]"},
      {PolicyOf(Rule(kPods, "validate: {pattern: {spec: {+(x): 1}}}")),
       "path: spec.rules[0].validate.pattern.//spec/+(x).: unsupported anchor +(x)",
       "spec.rules[0].validate.pattern"},
      {PolicyOf(Rule(kPods, "mutate: {patchStrategicMerge: {metadata: {labels: {a: null}}}}")),
       "labels and annotations supports only string values, \"use double quotes around the non "
       "string values\"",
       "spec.rules[0].mutate.patchStrategicMerge.metadata.labels.a"},
      {PolicyOf(
           Rule(kPods, "mutate: {patchesJson6902: '- {op: append, path: /metadata/x, value: y}'}")),
       "path must begin with a forward slash: spec.rules[0]: invalid operation "
       R"({"op":"append","path":"/metadata/x","value":true}: unsupported operation)",
       "spec.rules[0].mutate.patchesJson6902"},
      {PolicyOf(Rule(kPods, "mutate: {patchesJson6902: '- {op: remove, path: metadata/x}'}")),
       "path must begin with a forward slash: spec.rules[0]: metadata/x",
       "spec.rules[0].mutate.patchesJson6902"},
      {PolicyOf(
           Rule(kPods,
                "verifyImages: [{imageReferences: ['*'], attestors: [{entries: [{keys: {}}]}]}]")),
       "spec.rules[0].verifyImages[0].attestors[0].entries[0].keys: Invalid value: {}: A public "
       "key, kms key or secret is required",
       "spec.rules[0].verifyImages[0].attestors[0].entries[0].keys"},
      {PolicyOf(Rule(kPods, "generate: {apiVersion: v1, kind: ConfigMap, name: c, data: {}}")),
       "spec.rules[0].generate.namespace: Forbidden: target namespace must be set for a namespaced "
       "resource",
       "spec.rules[0].generate.namespace"},
  };
  ExpectAll(cases);
}

// Kyverno checks either `metadata` or `spec`, so it can have stored such a policy.
TEST(ValidatePolicy, RejectsOddLabelsOnlyWhereKyvernoAlwaysDoes) {
  const auto place = [](const std::string& pattern) {
    const std::string body = "validate: {pattern: {" + pattern + "}}";
    return Validate(PolicyOf(MatchRule("{any: [{resources: {kinds: [Deployment]}}]}", body))).path;
  };
  const std::string odd = "metadata: {labels: {a: 1}}";
  const std::string inner = "spec: {template: {" + odd + "}}";
  EXPECT_EQ(place(odd + ", spec: {replicas: 1}"), "");
  EXPECT_EQ(place("metadata: {name: a}, " + inner), "");
  EXPECT_EQ(place(odd + ", " + inner), "spec.rules[0].validate.pattern.metadata.labels.a");
  EXPECT_EQ(place(inner), "spec.rules[0].validate.pattern.spec.template.metadata.labels.a");
}

TEST(ValidatePolicy, ChecksWhatOperationsAreComparedWith) {
  const auto compare = [](std::string_view value) {
    return Validate(PolicyOf(Rule(kPods,
                                  "preconditions: {all: [{key: '{{ request.operation }}', "
                                  "operator: AnyIn, value: " +
                                      std::string(value) + "}]}, " + std::string(kPattern))));
  };
  EXPECT_EQ(compare("[CREATE, UPDATE]").text, "");
  const Found found = compare("[CREATE, UPDTE]");
  EXPECT_EQ(
      found.text,
      "path: spec.rules[0].validate.preconditions.all[0].value[1]: unknown value 'UPDTE' "
      "found under the 'value' field. Only the following values are allowed: [CREATE, UPDATE, "
      "DELETE, CONNECT]");
  EXPECT_EQ(found.hint, "did you mean \"UPDATE\"?");
}

TEST(ValidatePolicy, KnowsWhichVariablesThereAre) {
  const auto message = [](std::string_view text, std::string_view rest = "") {
    return PolicyOf("{" + std::string(kPods) + std::string(rest) +
                    ", validate: {deny: {}, message: \"" + std::string(text) + "\"}}");
  };
  constexpr std::string_view kContext =
      ", context: [{name: cm, configMap: {name: c, namespace: d}}, "
      "{name: v, variable: {value: 1}}]";
  for (const char* text :
       {"{{ request.object.x }}", "{{ to_upper(anything) }}", "{{ images.containers }}",
        "{{ cm.data.x }}", "{{ v }}", "{{ request.x || nope }}", "{{ length(@) }}"}) {
    EXPECT_EQ(Validate(message(text, kContext)).text, "") << text;
  }
  const std::string prefix =
      "policy contains invalid variables: variable substitution failed for rule r: ";
  constexpr std::string_view kWords =
      R"( must match regex "request\.|element|elementIndex|@|images|images\.|image\.|)"
      R"(([a-z_0-9]+\()[^{}]" or patterns [)";
  EXPECT_EQ(Validate(message("{{ foo_request }}")).text,
            prefix + "variable foo_request" + std::string(kWords) + "]");
  const Found found = Validate(message("{{ cm }}", kContext));
  EXPECT_EQ(found.text, prefix + "variable cm" + std::string(kWords) +
                            "cm.data cm.metadata cm.data.* cm.metadata.* v*]");
  EXPECT_EQ(found.path, "spec.rules[0].validate.message");
  EXPECT_EQ(Validate(message("{{ request.object.[ }}")).text,
            prefix +
                "failed to resolve request.object.[ at path /validate/message: invalid JMESPath "
                "query request.object.[: SyntaxError: Incomplete expression");
  constexpr std::string_view kBackground =
      "only select variables are allowed in background mode. Set spec.background=false to disable "
      "background mode for this policy rule: ";
  EXPECT_EQ(Validate(message("{{ request.userInfo.username }}")).text,
            std::string(kBackground) + "variable {{ request.userInfo.username }} is not allowed ");
  EXPECT_EQ(
      Validate(PolicyOf("{name: r, match: {any: [{resources: {kinds: [Pod]}, subjects: [{kind: "
                        "User, name: u}]}]}, " +
                        std::string(kDeny) + "}"))
          .text,
      std::string(kBackground) +
          "invalid variable used at path: spec/rules[0]/match/any[0]/subjects ");
  EXPECT_EQ(Validate(message("{{ element.name }}")).text,
            "variable 'element.name' present outside of foreach at path /validate/message");
  EXPECT_EQ(Validate(message("m", ", context: [{name: request, variable: {value: 1}}]")).text,
            "path: spec.rules[0]: entry name request is invalid as it conflicts with a pre-defined "
            "variable request");
  EXPECT_EQ(Validate(PolicyOf("{" + std::string(kPods) +
                              ", mutate: {patchesJson6902: '[{op: add, path: \"/x/{{ "
                              "request.object.x }}\", value: 1}]'}}"))
                .text,
            "policy contains invalid variables: rule \"r\" should not have variables in "
            "patchesJSON6902 path section");
}

TEST(ValidatePolicy, SuggestsWhatWasMeant) {
  const Found found = Validate(PolicyOf(Rule(
      kPods, "validate: {deny: {conditions: {any: [{key: a, operator: equals, value: a}]}}}")));
  EXPECT_TRUE(found.text.starts_with(
      "path: spec.rules[0].validate.deny.conditions.any[0].: entered value of `operator` is "
      "invalid. valid values: [\"Equal\" "))
      << found.text;
  EXPECT_EQ(found.path, "spec.rules[0].validate.deny.conditions.any[0].operator");
  EXPECT_EQ(found.hint, "did you mean \"Equals\"?");
  const Found member = Validate(PolicyOf(Rule(
      kPods, "validate: {deny: {conditions: {any: [{key: a, operater: Equals, value: a}]}}}")));
  EXPECT_EQ(member.hint, "did you mean \"operator\"?");
}

TEST(ValidatePolicy, WarnsAndGoesNoFurtherWhenAKindDoesNotExist) {
  const Found found = Validate(PolicyOf(
      MatchRule("{any: [{resources: {kinds: [no.example/v1/Thing]}}]}", "validate: {message: m}")));
  EXPECT_EQ(found.text, "");
  EXPECT_EQ(found.warnings,
            std::vector<std::string>{
                "the kind defined in the all match resource is invalid: unable to convert GVK to "
                "GVR for kinds no.example/v1/Thing, err: resource not found"});
}

TEST(ValidatePolicy, RefusesFiltersThatFindNoKind) {
  const auto about = [](std::string_view kinds) {
    return Validate(
        PolicyOf(MatchRule("{any: [{resources: {kinds: " + std::string(kinds) + "}}]}", kPattern),
                 "background: false"));
  };
  EXPECT_EQ(about("[Scale]").text,
            "path: spec.rules[0].match.any[0].kinds: the kind defined in the all match resource is "
            "invalid: unable to convert GVK to GVR for kinds Scale");
  EXPECT_EQ(about("[Foo]").text, "");
  EXPECT_EQ(about("[Foo]").warnings.size(), 1U);
  EXPECT_EQ(about("[Pod/foo]").text.empty(), false);
  EXPECT_EQ(about("[Secret, Foo]").text, "");
  EXPECT_EQ(about("['*/*/StatefulSet']").text, "");
  EXPECT_EQ(about("[Secret, Foo]").warnings.size(), 1U);
}

TEST(ValidatePolicy, WarnsOfMembersThatAKindHasNot) {
  const Found found =
      Validate(PolicyOf(MatchRule("{any: [{resources: {kinds: [Secret]}}]}",
                                  "validate: {cel: {expressions: [{expression: "
                                  "'!has(object.automountServiceAccountToken)'}]}}")));
  EXPECT_EQ(found.text, "");
  ASSERT_EQ(found.warnings.size(), 1U);
  EXPECT_TRUE(found.warnings[0].starts_with(
      "spec.rules[0].validate.cel.expressions[0].expression:/v1, Kind=Secret: "))
      << found.warnings[0];
  EXPECT_NE(found.warnings[0].find("undefined field 'automountServiceAccountToken';"),
            std::string::npos);
}

TEST(ValidatePolicy, WarnsOfOldNames) {
  const Found found = Validate(PolicyOf(
      MatchRule("{any: [{resources: {kinds: [Secret]}}]}",
                "validate: {failureAction: audit, deny: {conditions: [{key: a, operator: In, "
                "value: [a]}]}}")));
  EXPECT_EQ(found.text, "");
  EXPECT_EQ(
      found.warnings,
      (std::vector<std::string>{
          "spec.rules[0].validate.failureAction: Validation failure actions enforce/audit are "
          "deprecated, use Enforce/Audit instead.",
          "Operator In has been deprecated and will be removed soon. Use these instead: "
          "[\"AllIn\" \"AnyIn\"]"}));
}

TEST(ValidatePolicy, UpdatesKeepWhatWasGenerated) {
  base::Arena arena;
  const auto rule = [](std::string_view kind, std::string_view name) {
    return PolicyOf("{name: r, match: {any: [{resources: {kinds: [" + std::string(kind) +
                    "]}}]}, generate: {synchronize: true, apiVersion: v1, kind: ConfigMap, "
                    "namespace: default, name: " +
                    std::string(name) + ", data: {}}}");
  };
  const auto old = yaml::Parse(rule("Namespace", "a"), arena);
  EXPECT_EQ(Validate(rule("Namespace", "a"), *old).text, "");
  EXPECT_EQ(
      Validate(rule("Secret", "a"), *old).text,
      "changes of immutable fields of a rule spec in a generate rule is disallowed; to make this "
      "change, first add a new policy name to the exceptions and label selectors that name this "
      "policy, then apply the changed policy under that name, and then delete this one");
  const Found other = Validate(rule("Namespace", "b"), *old);
  EXPECT_EQ(other.text, "");
  EXPECT_EQ(other.warnings.size(), 1U);
}

TEST(ValidateException, ForbidsUsersInTheBackground) {
  const std::string head =
      "apiVersion: kyverno.io/v2\nkind: PolicyException\nmetadata: {name: x}\nspec:\n"
      "  exceptions: [{policyName: p, ruleNames: [r]}]\n"
      "  match: {any: [{resources: {kinds: [Pod]}, subjects: [{kind: User, name: bob}]}]}\n";
  EXPECT_EQ(Validate(head).text,
            "spec.match.any[0].subjects: Forbidden: Usage of user info is forbidden");
  EXPECT_EQ(Validate(head + "  background: false\n").text, "");
}

TEST(ValidateNewSpec, OnlyANewGenerateRuleNeedsAName) {
  base::Arena arena;
  const auto policy = [&](const std::string& rule) {
    return *yaml::Parse(arena.CopyString("spec: {rules: [" + rule + "]}"), arena);
  };
  const auto rejected_field = [&](const std::string& rule, const doc::Value& replaced) {
    FieldErrors errors;
    ValidateNewSpec(policy(rule), replaced, errors);
    return errors.empty() ? "" : errors.list()[0].path;
  };
  const std::string nameless = "{name: '', generate: {kind: Secret, name: a}}";
  EXPECT_EQ(rejected_field(nameless, {}), "spec.rules[0].name");
  EXPECT_EQ(rejected_field(nameless, policy("")), "spec.rules[0].name");
  EXPECT_EQ(rejected_field(nameless, policy("{name: '', generate: {kind: Secret, name: b}}")), "");
  EXPECT_EQ(rejected_field("{name: '', validate: {deny: {}}}", {}), "");
}

TEST(ValidateCleanup, TellsASyntaxErrorFromAUseOfTheRequest) {
  const auto with = [](const std::string& key, const std::string& query = "target") {
    return Validate(
        "apiVersion: kyverno.io/v2\nkind: ClusterCleanupPolicy\nmetadata: {name: x}\nspec:\n"
        "  match: {any: [{resources: {kinds: [Pod]}}]}\n  schedule: '@daily'\n"
        "  context: [{name: c, variable: {jmesPath: \"" +
        query +
        "\"}}]\n"
        "  conditions: {all: [{operator: Equals, value: a, key: \"" +
        key + "\"}]}\n");
  };
  const std::string unclosed = "to_upper('{{ target.kind }}'";
  EXPECT_EQ(with("{{" + unclosed + ")}}").text, "");
  EXPECT_TRUE(with("{{" + unclosed + "}}").text.starts_with("cannot parse \"" + unclosed));
  EXPECT_EQ(with("a", unclosed).path, "spec.context[0]");
  for (const char* key : {"{{ request }}", "{{ request.object.kind }}"})
    EXPECT_EQ(with(key).text, "a cleanup policy has no request.object or request.oldObject");
}

TEST(ValidateCleanup, ChecksScheduleAndContext) {
  const std::string head =
      "apiVersion: kyverno.io/v2\nkind: ClusterCleanupPolicy\nmetadata: {name: x}\nspec:\n"
      "  match: {any: [{resources: {kinds: [Pod]}}]}\n";
  EXPECT_EQ(Validate(head + "  schedule: '*/5 * * * *'\n").text, "");
  EXPECT_EQ(
      Validate(head + "  schedule: sometimes\n").text,
      "spec.schedule: Invalid value: \"sometimes\": schedule spec in the cleanupPolicy is not "
      "in proper cron format");
  EXPECT_EQ(
      Validate(head + "  schedule: '@daily'\n  context: [{name: c, configMap: {name: c}}]\n").text,
      "spec.context: Invalid value: [{\"name\":\"c\",\"configMap\":{\"name\":\"c\"}}]: "
      "ConfigMap is not allowed in CleanUp Policy");
}

}  // namespace
}  // namespace portcullis::policy::kyverno::classic
