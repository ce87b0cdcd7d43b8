#include "promise_policy.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>

#include "base/join.h"
#include "json/json.h"
#include "objects.h"
#include "seeded_scheduler.h"

namespace portcullis::simulation {
namespace {

struct Variable {
  std::string_view name;
  std::string_view jmespath;
  std::string_view cel;           // "SHOP" stands for the argument that names the namespace shop
  std::string_view context = {};  // the entry that a classic rule needs
};

constexpr std::array<Variable, 13> kVariables = {{
    {"name", "request.object.metadata.name", "object.metadata.name"},
    {"namespace", "request.object.metadata.namespace", "object.metadata.namespace"},
    {"uid", "request.object.metadata.uid", "object.metadata.uid"},
    {"replicas", "to_string(request.object.spec.replicas)", "string(object.spec.replicas)"},
    {"user", "request.userInfo.username", "request.userInfo.username"},
    {"item", "element", "item"},
    {"random", "random('[a-z]{16}')", "random('[a-z]{16}')"},
    // One random value is drawn for all objects of the rule.
    {"drawn", "drawn", "variables.drawn",
     R"x({"name":"drawn","variable":{"jmesPath":"random('[a-z]{16}')"}})x"},
    {"now", "time_now_utc()", "string(time.now())"},
    // This is "true" once the time in the trigger's `spec.until` has passed.
    {"expired", "to_string(time_after(time_now_utc(), request.object.spec.until))",
     "string(time.now() > timestamp(object.spec.until))"},
    {"lookup", "found.data.v", "resource.Get('v1', 'configmaps'SHOP, 'lookup').data.v",
     R"({"name":"found","configMap":{"namespace":"shop","name":"lookup"}})"},
    // This is the annotation `on` of the Namespace shop.
    {"space", "space", "namespaceObject.metadata.annotations.on",
     R"({"name":"space","apiCall":{"urlPath":"/api/v1/namespaces/shop",
       "jmesPath":"metadata.annotations.on"}})"},
    // This counts the ServiceAccounts in shop. A classic rule counts none if the lookup fails.
    {"accounts", "accounts", "string(size(resource.List('v1', 'serviceaccounts'SHOP).items))",
     R"x({"name":"accounts","apiCall":{"urlPath":"/api/v1/namespaces/shop/serviceaccounts",
       "jmesPath":"to_string(length(items))","default":"0"}})x"},
}};

// `variable` includes its angle brackets.
std::string ExpressionOf(std::string_view variable, bool is_cel) {
  const std::string_view name = variable.substr(1, variable.size() - 2);
  if (const auto* known = std::ranges::find(kVariables, name, &Variable::name);
      known != kVariables.end())
    return std::string(is_cel ? known->cel : known->jmespath);
  if (name.starts_with("request.")) return std::string(name);
  return Fill("%1object.%2%3", {is_cel ? "" : "request.",
                                name.starts_with("spec.") ? "" : "metadata.labels.", name});
}

// Returns the variables of a text, and the literal parts between them.
std::vector<std::string_view> PartsOf(std::string_view text) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    parts.push_back(text.substr(0, text.starts_with('<') ? text.find('>') + 1 : text.find('<')));
    text.remove_prefix(parts.back().size());
  }
  return parts;
}

std::string InJmespath(std::string_view text) {
  return base::Join(PartsOf(text), "", [](std::string_view part) {
    return part.starts_with('<') ? Fill("{{%1}}", {ExpressionOf(part, false)}) : std::string(part);
  });
}

std::string InCel(std::string_view text) {
  if (text.empty()) return "''";
  return base::Join(PartsOf(text), " + ", [](std::string_view part) {
    return part.starts_with('<') ? ExpressionOf(part, true) : Fill("'%1'", {part});
  });
}

std::string CelLiteralOf(const Value& value) {
  if (value.is_list()) return "[" + base::Join(value.as_list(), ", ", CelLiteralOf) + "]";
  if (!value.is_map()) return InCel(value.as_string());
  const auto member = [](const doc::MapEntry& entry) {
    return Fill("'%1': dyn(%2)", {entry.key.as_string(), CelLiteralOf(entry.value)});
  };
  return "{" + base::Join(value.as_map(), ", ", member) + "}";
}

std::string_view JsonBool(bool value) { return value ? "true" : "false"; }

std::string_view NamespaceOf(const Manifest& object) {
  return ResourceOfKind(object.kind).namespaced ? object.ns : "";
}

std::string_view SourceOf(const Manifest& object) {
  return object.source.empty() ? object.name : object.source;
}

std::string MembersOf(const Manifest& object) {
  if (!object.content.empty()) return std::string(object.content);
  if (object.kind == "RoleBinding")
    return Fill(R"("roleRef":{"kind":"Role","name":"r"},"subjects":[{"kind":"User","name":"%1"}])",
                {object.value});
  const std::string_view field = object.kind == "Secret"      ? "stringData"
                                 : object.kind == "ConfigMap" ? "data"
                                                              : "spec";
  return Fill(R"("%1":{"v":"%2"})", {field, object.value});
}

// Returns the JSON member for the policy's label with a comma after it, or "" if there is none.
std::string SelectorOf(const Policy& policy, std::string_view object_selector) {
  if (policy.label.empty()) return {};
  return Fill(R"("%1":{"matchLabels":{"%2":"yes"}},)",
              {policy.selects_namespace ? "namespaceSelector" : object_selector, policy.label});
}

std::string ClassicGenerate(const Policy& policy, const Manifest& object) {
  std::string target = Fill(
      R"("apiVersion":"%1","kind":"%2","namespace":"%3","name":"%4",%5)",
      {ResourceOfKind(object.kind).api_version(), object.kind, NamespaceOf(object), object.name,
       object.source_ns.empty() ? Fill(R"("data":{%1})", {MembersOf(object)})
                                : Fill(R"("clone":{"namespace":"%1","name":"%2"})",
                                       {object.source_ns, SourceOf(object)})});
  if (!object.list.empty())
    target = Fill(R"x("foreach":[{"list":"split(%1, '.')",%2}])x",
                  {ExpressionOf(object.list, false), target});
  return Fill(R"("generate":{"synchronize":%1,"generateExisting":%2,
      "orphanDownstreamOnPolicyDelete":%3,%4})",
              {JsonBool(policy.synchronizes), JsonBool(policy.reaches_existing),
               JsonBool(policy.orphans), target});
}

std::string ClassicMutate(const Policy& policy, const Manifest& object) {
  return Fill(R"("mutate":{"mutateExistingOnPolicyUpdate":%1,
      "targets":[{"apiVersion":"v1","kind":"ConfigMap","namespace":"%2"}],
      "patchStrategicMerge":{"metadata":{"labels":{"%3":"yes"}}}})",
              {JsonBool(policy.reaches_existing), object.ns, object.name});
}

std::string ClassicSpec(const Policy& policy, const PolicyKind& kind) {
  const std::string match =
      Fill(R"("match":{"any":[{"resources":{%1%2"kinds":["%3"]}}]})",
           {SelectorOf(policy, "selector"),
            policy.operations.empty() ? "" : Fill(R"("operations":%1,)", {policy.operations}),
            base::Join(policy.triggers, R"(",")")});
  std::map<std::string_view, int> counts;  // a rule keeps its name when one for another kind goes
  const std::string rules = base::Join(policy.objects, ",", [&](const Manifest& object) {
    std::string body =
        kind.mutates ? ClassicMutate(policy, object) : ClassicGenerate(policy, object);
    if (policy.when)
      body += Fill(
          R"(,"preconditions":{"all":[{"key":"%1","operator":"%2","value":"%3"}]})",
          {policy.when->text, policy.when->is_equal ? "Equals" : "NotEquals", policy.when->value});
    std::vector<std::string_view> context;
    for (const Variable& variable : kVariables) {
      const std::string use = Fill("<%1>", {variable.name});
      if (!variable.context.empty() && (body.find(use) != std::string::npos || object.list == use))
        context.push_back(variable.context);
    }
    if (!context.empty()) body += Fill(R"(,"context":[%1])", {base::Join(context, ",")});
    return Fill(R"({"name":"%1-%2",%3,%4})", {ResourceOfKind(object.kind).plural,
                                              std::to_string(counts[object.kind]++), match, body});
  });
  return Fill(R"("background":%1,"rules":[%2])",
              {JsonBool(rules.find("<user>") == std::string::npos), InJmespath(rules)});
}

// The functions of a namespaced policy take no namespace.
std::string CelGenerate(const Manifest& object, const PolicyKind& kind) {
  const auto argument = [&kind](std::string_view ns) {
    return kind.is_namespaced ? "" : InCel(ns) + ", ";
  };
  const background::ApiResource& resource = ResourceOfKind(object.kind);
  base::Arena arena;
  const std::string json = object.Json();
  const std::string made = object.source_ns.empty()
                               ? CelLiteralOf(*json::Parse(json, arena))
                               : Fill("resource.Get('%1', '%2', %3%4)",
                                      {resource.api_version(), resource.plural,
                                       argument(object.source_ns), InCel(SourceOf(object))});
  return Fill(
      R"x({"expression":"generator.Apply(%1%2)"})x",
      {argument(NamespaceOf(object)),
       object.list.empty() ? Fill("[%1]", {made})
                           : Fill("%1.split('.').map(item, %2)", {InCel(object.list), made})});
}

std::string CelBody(const Policy& policy, const PolicyKind& kind) {
  if (kind.mutates)
    return Fill(R"x("evaluation":{"mutateExisting":{"enabled":true}},
        "targetMatchConstraints":{"resourceRules":[{"apiGroups":[""],"apiVersions":["v1"],
          "resources":["configmaps"]}]},
        "mutations":[{"patchType":"JSONPatch","jsonPatch":{"expression":
          "[JSONPatch{op: 'add', path: '/metadata/labels', value: {%1: 'yes'}}]"}}])x",
                {InCel(policy.objects.front().name)});
  const auto generate = [&kind](const Manifest& object) { return CelGenerate(object, kind); };
  return Fill(R"("evaluation":{"synchronize":{"enabled":%1},"generateExisting":{"enabled":%2},
      "orphanDownstreamOnPolicyDelete":{"enabled":%3}},"generate":[%4])",
              {JsonBool(policy.synchronizes), JsonBool(policy.reaches_existing),
               JsonBool(policy.orphans), base::Join(policy.objects, ",", generate)});
}

std::string CelSpec(const Policy& policy, const PolicyKind& kind) {
  const auto resource_rule = [&policy](std::string_view trigger) {
    const background::ApiResource& resource = ResourceOfKind(trigger);
    return Fill(R"({"apiGroups":["%1"],"apiVersions":["v1"],"resources":["%2"],"operations":%3})",
                {resource.group, resource.plural,
                 policy.operations.empty() ? R"(["CREATE","UPDATE"])" : policy.operations});
  };
  std::string spec = Fill(R"("matchConstraints":{%1"resourceRules":[%2]},%3)",
                          {SelectorOf(policy, "objectSelector"),
                           base::Join(policy.triggers, ",", resource_rule), CelBody(policy, kind)});
  if (policy.when)
    spec +=
        Fill(R"(,"matchConditions":[{"name":"when","expression":"%1 %2 '%3'"}])",
             {InCel(policy.when->text), policy.when->is_equal ? "==" : "!=", policy.when->value});
  if (spec.find("variables.drawn") != std::string::npos)
    spec += Fill(R"(,"variables":[{"name":"drawn","expression":"%1"}])", {InCel("<random>")});
  return Replaced(spec, "SHOP", kind.is_namespaced ? "" : ", 'shop'");
}

Manifest WithField(Manifest object, std::string_view Manifest::* field, std::string_view text) {
  object.*field = text;
  return object;
}

}  // namespace

const std::vector<background::ApiResource>& ExampleResources() {
  const auto resource = [](const char* group, const char* plural, const char* kind, bool namespaced,
                           bool has_status = false) {
    return background::ApiResource{.group = group,
                                   .version = "v1",
                                   .plural = plural,
                                   .kind = kind,
                                   .namespaced = namespaced,
                                   .has_status = has_status};
  };
  constexpr const char* kCel = "policies.kyverno.io";
  static const std::vector<background::ApiResource> kResources = {
      resource("", "configmaps", "ConfigMap", true),
      resource("", "namespaces", "Namespace", false, true),
      resource("", "persistentvolumeclaims", "PersistentVolumeClaim", true),
      resource("", "persistentvolumes", "PersistentVolume", false),
      resource("", "resourcequotas", "ResourceQuota", true, true),
      resource("", "secrets", "Secret", true),
      resource("", "serviceaccounts", "ServiceAccount", true),
      resource("apps", "deployments", "Deployment", true, true),
      resource("apps", "statefulsets", "StatefulSet", true, true),
      resource("batch", "jobs", "Job", true, true),
      resource("example.com", "databases", "Database", true),
      resource("example.com", "teams", "Team", false),
      resource("rbac.authorization.k8s.io", "rolebindings", "RoleBinding", true),
      resource("kyverno.io", "clusterpolicies", "ClusterPolicy", false, true),
      resource("kyverno.io", "policies", "Policy", true, true),
      resource(kCel, "generatingpolicies", "GeneratingPolicy", false, true),
      resource(kCel, "namespacedgeneratingpolicies", "NamespacedGeneratingPolicy", true, true),
      resource(kCel, "mutatingpolicies", "MutatingPolicy", false, true),
      resource(kCel, "namespacedmutatingpolicies", "NamespacedMutatingPolicy", true, true)};
  return kResources;
}

const background::ApiResource& ResourceOfKind(std::string_view kind) {
  const auto found = std::ranges::find(ExampleResources(), kind, &background::ApiResource::kind);
  if (found == ExampleResources().end()) Abort("the examples have no kind " + std::string(kind));
  return *found;
}

Manifest Manifest::Named(std::string_view text) const {
  return WithField(*this, &Manifest::name, text);
}
Manifest Manifest::With(std::string_view text) const {
  return WithField(*this, &Manifest::value, text);
}
Manifest Manifest::In(std::string_view text) const { return WithField(*this, &Manifest::ns, text); }
Manifest Manifest::ForEach(std::string_view variable) const {
  return WithField(Named("<item>"), &Manifest::list, variable);
}

std::string Manifest::Key(std::string_view trigger) const {
  return Replaced(Fill("%1/%2/%3", {ResourceOfKind(kind).plural, NamespaceOf(*this), name}),
                  "<name>", trigger);
}

std::string Manifest::Json() const {
  return Fill(
      R"({"apiVersion":"%1","kind":"%2","metadata":{"name":"%3"%4},%5})",
      {ResourceOfKind(kind).api_version(), kind, name,
       NamespaceOf(*this).empty() ? "" : Fill(R"(,"namespace":"%1")", {ns}), MembersOf(*this)});
}

std::string PolicyJson(const Policy& policy, const PolicyKind& kind) {
  return PolicyWithSpec(policy.name, kind,
                        kind.is_cel ? CelSpec(policy, kind) : ClassicSpec(policy, kind));
}

std::string PolicyWithSpec(std::string_view name, const PolicyKind& kind, std::string_view spec) {
  const std::string content = Fill(R"("spec":{%1})", {spec});
  return Manifest{.kind = kind.name, .name = name, .content = content}.Json();
}

std::string Replaced(std::string_view text, std::string_view from, std::string_view to) {
  std::string out(text);
  for (std::size_t at = out.find(from); at != std::string::npos;
       at = out.find(from, at + to.size()))
    out.replace(at, from.size(), to);
  return out;
}

}  // namespace portcullis::simulation
