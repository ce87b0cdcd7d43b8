#include "operator_policies.h"

#include <algorithm>
#include <vector>

#include "base/join.h"
#include "change_history.h"
#include "json/json.h"
#include "judge/rules.h"
#include "project_history.h"

namespace portcullis::simulation {
namespace {

// One object of a policy. Its texts are in the classic language.
struct Template {
  std::string_view kind;
  std::string_view ns;
  std::string name;
  // The JSON members of the object, apart from its type and name. A clone has none.
  std::string content;
  std::string_view label = "plan";  // that selects the trigger

  std::string_view ApiVersion() const {
    if (kind == "Database") return "example.com/v1";
    return kind == "RoleBinding" ? "rbac.authorization.k8s.io/v1" : "v1";
  }
  bool IsLoop() const { return name.contains("{{element}}"); }
};

std::vector<Template> TemplatesOf(const PolicyStyle& style, std::string_view policy) {
  constexpr std::string_view kTrigger = "{{request.object.metadata.name}}";
  constexpr std::string_view kHome = "{{request.object.metadata.namespace}}";
  const std::string password = R"x("stringData":{"v":"{{random('[a-z]{16}')}}"})x";
  const std::string size = R"("data":{"v":"{{request.object.metadata.labels.size}}"})";
  const std::string spec = R"("spec":{"v":"{{request.object.metadata.labels.size}}"})";
  const std::string requester = BindingFor("{{request.userInfo.username}}");
  const auto named = [&](std::string_view prefix) { return Fill("%1-%2", {prefix, kTrigger}); };
  if (policy == "space")
    return {{"Namespace", "", std::string(kTrigger), R"("metadata":{"labels":{"use":"project"}})"},
            {"Secret", kTrigger, "password", password},
            {"ConfigMap", kTrigger, "quota", size},
            {"Database", "store", named("db"), spec}};
  if (policy == "members")
    return {{"RoleBinding", kTrigger, "member-{{element}}", BindingFor("{{element}}")}};
  if (policy == "tenant")
    return {{"Secret", kTrigger, "password", password},
            {"PersistentVolumeClaim", kTrigger, "files", spec},
            {"Secret", "store", named("key"), password},
            {"RoleBinding", "store", named("reader"), BindingFor(kTrigger)}};
  if (policy == "login") return {{"Secret", kTrigger, "login", ""}};
  if (policy == "limits")
    return {{"ConfigMap", kTrigger, "premium", size, "premium"},
            {"ConfigMap", kTrigger, "basic", size}};
  if (policy == "creator") return {{"RoleBinding", "store", named("creator"), requester}};
  if (policy == "founder") return {{"RoleBinding", kTrigger, "founder", requester}};
  constexpr std::string_view kOwner = R"("metadata":{"ownerReferences":[{"apiVersion":"apps/v1",
      "kind":"Deployment","name":"app","uid":"{{request.object.metadata.uid}}"}]},)";
  return {{"PersistentVolumeClaim", kHome, "volume",
           Fill("%1%2", {style.sets_owner ? kOwner : "", spec})},
          {"Secret", kHome, "token", password},
          {"Database", "store", Fill("app-%1", {kHome}), spec},
          {"RoleBinding", "store", Fill("app-%1", {kHome}), BindingFor(kHome)}};
}

std::string ClassicRuleOf(const Template& object, std::string_view trigger_kind,
                          std::string_view generates_existing) {
  const std::string target =
      Fill(R"("apiVersion":"%1","kind":"%2","name":"%3",%4%5)",
           {object.ApiVersion(), object.kind, object.name,
            object.ns.empty() ? "" : Fill(R"("namespace":"%1",)", {object.ns}),
            object.content.empty() ? R"("clone":{"namespace":"store","name":"login"})"
                                   : Fill(R"("data":{%1})", {object.content})});
  constexpr std::string_view kLoop =
      R"x("foreach":[{"list":"split(request.object.spec.members, ',')",%1}])x";
  return Fill(R"({"name":"%1%2","match":{"any":[{"resources":{"kinds":["%3"],
      "selector":{"matchLabels":{"%4":"yes"}}}}]},
      "generate":{"synchronize":true,"generateExisting":%5,%6}})",
              {object.kind, object.name.substr(0, object.name.find_first_of("-{")), trigger_kind,
               object.label, generates_existing, Fill(object.IsLoop() ? kLoop : "%1", {target})});
}

std::string CelOfValue(const Value& value) {
  if (value.is_string()) return Fill("dyn(%1)", {CelOfText(value.as_string())});
  if (value.is_list()) return Fill("dyn([%1])", {base::Join(value.as_list(), ", ", CelOfValue)});
  return Fill("dyn({%1})", {base::Join(value.as_map(), ", ", [](const doc::MapEntry& entry) {
                return Fill("'%1': %2", {entry.key.as_string(), CelOfValue(entry.value)});
              })});
}

std::string CelExpressionOf(const Template& object) {
  base::Arena arena;
  const std::string json = Fill(R"({"apiVersion":"%1","kind":"%2",%3})",
                                {object.ApiVersion(), object.kind, object.content});
  const std::string one =
      object.content.empty()
          ? "resource.Get('v1', 'secrets', 'store', 'login')"
          : CelOfValue(background::WithMetadata(*json::Parse(json, arena), "name",
                                                Value::String(object.name), arena));
  constexpr std::string_view kLoop = "string(object.spec.members).split(',').map(element, %1)";
  return Fill(R"x({"expression":"generator.Apply(%1, %2)"})x",
              {CelOfText(object.ns), Fill(object.IsLoop() ? kLoop : "[%1]", {one})});
}

std::string_view JsonOfBool(bool is_true) { return is_true ? "true" : "false"; }

}  // namespace

std::string_view TriggerKindOf(std::string_view policy) {
  if (policy == "workload") return "Deployment";
  return policy == "space" || policy == "members" || policy == "creator" ? "Project" : "Namespace";
}

std::string OperatorPolicy(const PolicyStyle& style, std::string_view policy, Mistake mistake) {
  const std::string_view kind = TriggerKindOf(policy);
  const std::string_view existing =
      JsonOfBool(style.generates_existing && !std::ranges::contains(kRequesterPolicies, policy));
  const bool is_cel = style.IsCel(policy);
  std::vector<Template> objects = TemplatesOf(style, policy);
  if (is_cel && mistake != Mistake::kNone) {
    for (Template& object : objects) object.label = "paln";
  }
  std::string classic = Fill(
      R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"%1"},
      "spec":{"background":false,"applyRules":"%2","useServerSideApply":%3,"rules":[%4]}})",
      {policy, is_cel || mistake == Mistake::kNone ? "All" : "One",
       JsonOfBool(style.uses_server_side_apply),
       base::Join(objects, ",",
                  [&](const Template& object) { return ClassicRuleOf(object, kind, existing); })});
  if (!is_cel) return classic;
  const std::string_view resource =
      kind == "Project"     ? R"("apiGroups":["example.com"],"resources":["projects"])"
      : kind == "Namespace" ? R"("apiGroups":[""],"resources":["namespaces"])"
                            : R"("apiGroups":["apps"],"resources":["deployments"])";
  return Fill(R"x({"apiVersion":"policies.kyverno.io/v1","kind":"GeneratingPolicy",
      "metadata":{"name":"%1","annotations":{%2}},"spec":{"useServerSideApply":%3,
      "evaluation":{"synchronize":{"enabled":true},"generateExisting":{"enabled":%4}},
      "matchConstraints":{"resourceRules":[{%5,"apiVersions":["v1"],"operations":["CREATE","UPDATE"]}],
        "objectSelector":{"matchExpressions":[{"key":"%6","operator":"Exists"}]}},
      "matchConditions":[{"name":"c","expression":"object.metadata.?labels.%7.orValue('') == 'yes'"}],
      "generate":[%8]}})x",
              {policy, ModelAnnotation(classic), JsonOfBool(style.uses_server_side_apply), existing,
               resource, mistake == Mistake::kInSelector ? "szie" : "size",
               mistake == Mistake::kInMatchConditions ? "paln" : "plan",
               base::Join(objects, ",", CelExpressionOf)});
}

std::string MarkingPolicy() {
  return Fill(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"mark"},
      "spec":{"background":false,"rules":[{"name":"r","match":{"any":[{"resources":{
        "kinds":["Namespace"],"selector":{"matchLabels":{"plan":"yes"}}}}]},
      "mutate":{"targets":[{"apiVersion":"v1","kind":"Secret",
        "namespace":"{{request.object.metadata.name}}"}],"patchStrategicMerge":{"metadata":{
        "labels":{"%1":"{{request.object.metadata.labels.size}}"}}}}}]}})",
              {kMarkLabel});
}

std::string OperatorException(const PolicyStyle& style, std::string_view policy,
                              std::string_view home) {
  const std::string_view kind = TriggerKindOf(policy);
  const std::string_view field = kind == "Deployment" ? "namespace" : "name";
  std::string classic = Fill(R"({"apiVersion":"kyverno.io/v2","kind":"PolicyException",
      "metadata":{"namespace":"store","name":"%1-%2"},"spec":{
      "exceptions":[{"policyName":"%1","ruleNames":["*"]}],
      "match":{"any":[{"resources":{"kinds":["%3"],"%4s":["%2"]}}]}}})",
                             {policy, home, kind, field});
  if (!style.is_cel) return classic;
  return Fill(R"({"apiVersion":"policies.kyverno.io/v1","kind":"PolicyException",
      "metadata":{"namespace":"store","name":"%1-%2","annotations":{%3}},"spec":{
      "policyRefs":[{"kind":"GeneratingPolicy","name":"%1"}],
      "matchConditions":[{"name":"c","expression":"object.metadata.%4 == '%2'"}]}})",
              {policy, home, ModelAnnotation(classic), field});
}

}  // namespace portcullis::simulation
