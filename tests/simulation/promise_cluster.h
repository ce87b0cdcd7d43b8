#ifndef PORTCULLIS_TESTS_SIMULATION_PROMISE_CLUSTER_H_
#define PORTCULLIS_TESTS_SIMULATION_PROMISE_CLUSTER_H_

// The cluster of the examples that try one promise of the manual with each kind of policy. The
// triggers are Deployments with the label `on`, and namespaced policies are in the namespace shop.

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdio>
#include <string>
#include <string_view>

#include "change_history.h"
#include "example.h"
#include "model.h"

namespace portcullis::simulation {

struct PolicyKind {
  std::string_view name;
  std::string_view plural;
  bool is_cel = false;
  bool is_namespaced = false;
  bool generates = true;  // false for a rule that mutates existing objects

  // A NamespacedGeneratingPolicy never deletes its objects.
  bool deletes() const { return generates && !(is_cel && is_namespaced); }
};

inline constexpr std::array<PolicyKind, 8> kPolicyKinds = {{
    {"ClusterPolicy", "clusterpolicies", false, false},
    {"Policy", "policies", false, true},
    {"GeneratingPolicy", "generatingpolicies", true, false},
    {"NamespacedGeneratingPolicy", "namespacedgeneratingpolicies", true, true},
    {"ClusterPolicy", "clusterpolicies", false, false, false},
    {"Policy", "policies", false, true, false},
    {"MutatingPolicy", "mutatingpolicies", true, false, false},
    {"NamespacedMutatingPolicy", "namespacedmutatingpolicies", true, true, false},
}};

// A string that a rule computes, as a classic template and in CEL.
struct RuleText {
  std::string classic;
  std::string cel;

  static RuleText Of(std::string_view fixed) { return {std::string(fixed), Fill("'%1'", {fixed})}; }
  static RuleText WithTrigger(std::string_view prefix) {
    return {Fill("%1{{request.object.metadata.name}}", {prefix}),
            Fill("'%1' + request.name", {prefix})};
  }
  static RuleText WithUser(std::string_view prefix) {
    return {Fill("%1{{request.userInfo.username}}", {prefix}),
            Fill("'%1' + request.userInfo.username", {prefix})};
  }
  static RuleText Random() { return {"{{random('[a-z]{16}')}}", "random('[a-z]{16}')"}; }
};

// A rule that can be written in each kind of policy.
struct PromiseRule {
  std::string_view policy = "p";
  // The kind, namespace and name of the generated object. A rule that mutates existing objects
  // instead adds the label `name` to the ConfigMaps that it may change.
  std::string_view kind = "ConfigMap";
  RuleText ns = RuleText::Of("shop");
  RuleText name = RuleText::WithTrigger("made-");
  RuleText value = RuleText::Of("made");  // of the key `v` of a ConfigMap or Secret
  // If `source` is set, the rule clones the object of that name in the namespace `source_ns`.
  std::string_view source = {};
  std::string_view source_ns = "shop";
  std::string_view operations = {};  // a JSON list; if it is empty, a classic rule names none
  bool synchronizes = true;
  bool orphans = false;  // it sets orphanDownstreamOnPolicyDelete
  // The rule applies only while the namespace shop has a ServiceAccount. A classic rule counts none
  // if that lookup fails.
  bool needs_account = false;
  bool has_empty_selector = false;  // a CEL policy has `objectSelector: {}`
};

class PromiseCluster : public Cluster {
 public:
  PromiseCluster(const PolicyKind& kind, const Settings& settings, telemetry::Log& log = QuietLog())
      : Cluster(1, settings, log), kind_(kind) {
    ServeBindingsAndClaims(server());
    server().AddResource(
        {.group = "", .version = "v1", .plural = "persistentvolumes", .kind = "PersistentVolume"});
    server().AddResource({.group = "",
                          .version = "v1",
                          .plural = "resourcequotas",
                          .kind = "ResourceQuota",
                          .namespaced = true,
                          .has_status = true});
    server().AddResource({.group = kind.is_cel ? "policies.kyverno.io" : "kyverno.io",
                          .version = kind.is_cel ? "v1" : "v2",
                          .plural = "policyexceptions",
                          .kind = "PolicyException",
                          .namespaced = true});
    if (kind.is_cel && kind.name != "GeneratingPolicy") ServePolicyKind();
    for (const std::string_view ns : {"shop", "vault"}) AddNamespace(ns);
    Lead();
  }

  const PolicyKind& kind() const { return kind_; }
  void Lead() {
    StartReplicas();
    RunFor(kUntilListed);
  }
  void Restart() {
    StopReplicas();
    Lead();
  }
  // Runs until all grace periods that have begun are over, and all triggers were checked again.
  void Rest() { RunFor(kResyncPeriod + 2 * kGracePeriod); }
  // Waits until the controllers have noticed the pause or its end.
  void SetPaused(bool is_paused) {
    Pause(is_paused);
    RunFor(kUntilListed);
  }

  // Each of the next functions expects that the API server accepts its request, and then gives the
  // controllers time for their work.
  void Add(const std::string& json, const std::string& user = "ann") { Await(Create(json, user)); }
  void Edit(const std::string& key, const std::string& json, const std::string& user = "ann") {
    Await(Patch(key, json, {}, user));
  }
  void Remove(const std::string& key, const std::string& user = "ann") {
    Await(Delete(key, {}, user));
  }
  void AddNamespace(std::string_view name) {
    Add(Fill(R"({"kind":"Namespace","metadata":{"name":"%1"}})", {name}));
  }
  void AddConfigMap(std::string_view ns, std::string_view name, std::string_view value) {
    Add(Fill(
        R"({"kind":"ConfigMap","metadata":{"namespace":"%1","name":"%2","labels":{"own":"yes"}},
        "data":{"v":"%3"}})",
        {ns, name, value}));
  }
  void AddTrigger(std::string_view name, std::string_view ns = "shop") { Add(Trigger(name, ns)); }
  // `value` is JSON, and null removes the label.
  void Label(std::string_view trigger, std::string_view key, std::string_view value) {
    Edit(Fill("deployments/shop/%1", {trigger}),
         Fill(R"({"metadata":{"labels":{"%1":%2}}})", {key, value}));
  }
  void RemoveTrigger(std::string_view name) { Remove(Fill("deployments/shop/%1", {name})); }
  // Creates the rule's policy, or updates it.
  void Apply(const PromiseRule& rule) {
    const std::string json = PolicyJson(rule);
    const bool is_new = server().Find(PolicyKey(rule.policy)).is_null();
    Await(is_new ? Create(json) : Patch(PolicyKey(rule.policy), json));
  }
  void RemovePolicy(std::string_view name = "p") { Remove(PolicyKey(name)); }

  static std::string Trigger(std::string_view name, std::string_view ns = "shop") {
    return Fill(R"({"kind":"Deployment",
        "metadata":{"namespace":"%1","name":"%2","labels":{"on":"yes","v":"first"}}})",
                {ns, name});
  }
  std::string PolicyKey(std::string_view name) const {
    return Fill("%1/%2/%3", {kind_.plural, kind_.is_namespaced ? "shop" : "", name});
  }
  std::string PolicyWithSpec(std::string_view name, std::string_view spec) const {
    return Fill(R"({"apiVersion":"%1kyverno.io/v1","kind":"%2","metadata":{"name":"%3"%4},
        "spec":{%5}})",
                {kind_.is_cel ? "policies." : "", kind_.name, name,
                 kind_.is_namespaced ? R"(,"namespace":"shop")" : "", spec});
  }
  bool Has(const std::string& key) {
    const Value object = server().Find(key);
    return !object.is_null() && !background::IsTerminating(object);
  }
  std::string Uid(const std::string& key) { return UidOf(server().Find(key)); }
  // Returns the key `v` of a ConfigMap or Secret as it is stored.
  std::string ValueOf(const std::string& key) {
    return std::string(MapAt(server().Find(key), "data").StringAt("v"));
  }
  // Returns whether the controllers have ever created, changed or deleted the object.
  bool IsTouched(const std::string& key) {
    return std::ranges::any_of(server().log(), [&key](const Write& write) {
      return IsByControllers(write) && write.Key() == key;
    });
  }
  Names Held() const { return HeldNames(*this); }
  Names Failed() const { return ListedNames(*this, BacklogState::kFailed); }

 private:
  void Await(const Response& response) {
    Expect(response.ok());
    RunFor(4000);
  }
  void ServePolicyKind() {
    server().AddResource({.group = "policies.kyverno.io",
                          .version = "v1",
                          .plural = std::string(kind_.plural),
                          .kind = std::string(kind_.name),
                          .namespaced = kind_.is_namespaced,
                          .has_status = true});
    server().Load(server().Parse(Fill(R"({"kind":"CustomResourceDefinition",
        "metadata":{"name":"%1.policies.kyverno.io","resourceVersion":"1"}})",
                                      {kind_.plural})));
  }
  std::string PolicyJson(const PromiseRule& rule) const {
    return PolicyWithSpec(rule.policy, kind_.is_cel ? CelSpec(rule) : ClassicSpec(rule));
  }
  static std::string_view DataField(const PromiseRule& rule) {
    return rule.kind == "Secret" ? "stringData" : rule.kind == "ConfigMap" ? "data" : "";
  }

  static std::string ClassicGenerate(const PromiseRule& rule) {
    std::string content = R"("data":{"metadata":{"labels":{"made":"yes"}}})";
    if (!DataField(rule).empty())
      content = Fill(R"("data":{"%1":{"v":"%2"}})", {DataField(rule), rule.value.classic});
    if (!rule.source.empty())
      content = Fill(R"("clone":{"namespace":"%1","name":"%2"})", {rule.source_ns, rule.source});
    return Fill(R"("generate":{"apiVersion":"v1","kind":"%1","namespace":"%2","name":"%3",
        "synchronize":%4,"orphanDownstreamOnPolicyDelete":%5,%6})",
                {rule.kind, rule.ns.classic, rule.name.classic,
                 rule.synchronizes ? "true" : "false", rule.orphans ? "true" : "false", content});
  }
  std::string ClassicSpec(const PromiseRule& rule) const {
    const std::string mutate = Fill(R"("mutate":{"targets":[{"apiVersion":"v1","kind":"ConfigMap",
        "namespace":"%1"}],"patchStrategicMerge":{"metadata":{"labels":{"%2":"yes"}}}})",
                                    {rule.ns.classic, rule.name.classic});
    constexpr std::string_view kNeedsAccount = R"x("context":[{"name":"accounts","apiCall":{
        "urlPath":"/api/v1/namespaces/shop/serviceaccounts","jmesPath":"length(items)",
        "default":0}}],
        "preconditions":{"all":[{"key":"{{accounts}}","operator":"GreaterThan","value":0}]},)x";
    const bool reads_user = rule.name.classic.find("userInfo") != std::string::npos;
    return Fill(R"("background":%1,"rules":[{"name":"r","match":{"any":[{"resources":{
        "kinds":["Deployment"],"selector":{"matchLabels":{"on":"yes"}}%2%3}}]},%4%5}])",
                {reads_user ? "false" : "true", rule.operations.empty() ? "" : R"(,"operations":)",
                 rule.operations, rule.needs_account ? kNeedsAccount : "",
                 kind_.generates ? ClassicGenerate(rule) : mutate});
  }

  // The functions of a namespaced CEL policy take no namespace.
  std::string NamespaceArgument(std::string_view cel) const {
    return kind_.is_namespaced ? "" : Fill("%1, ", {cel});
  }
  std::string CelGenerate(const PromiseRule& rule) const {
    const std::string data =
        DataField(rule).empty() ? ""
                                : Fill(", '%1': dyn({'v': %2})", {DataField(rule), rule.value.cel});
    std::string object =
        Fill("{'apiVersion': dyn('v1'), 'kind': dyn('%1'), 'metadata': dyn({'name': %2})%3}",
             {rule.kind, rule.name.cel, data});
    if (!rule.source.empty())
      object = Fill("resource.Get('v1', '%1', %2'%3')",
                    {rule.kind == "ConfigMap" ? "configmaps" : "persistentvolumeclaims",
                     NamespaceArgument(RuleText::Of(rule.source_ns).cel), rule.source});
    return Fill(R"x("evaluation":{"synchronize":{"enabled":%1},
        "orphanDownstreamOnPolicyDelete":{"enabled":%2}},
        "generate":[{"expression":"generator.Apply(%3[%4])"}])x",
                {rule.synchronizes ? "true" : "false", rule.orphans ? "true" : "false",
                 NamespaceArgument(rule.ns.cel), object});
  }
  std::string CelSpec(const PromiseRule& rule) const {
    const std::string mutate = Fill(R"x("evaluation":{"mutateExisting":{"enabled":true}},
        "targetMatchConstraints":{"resourceRules":[{"apiGroups":[""],"apiVersions":["v1"],
          "resources":["configmaps"]}]},
        "mutations":[{"patchType":"JSONPatch","jsonPatch":{"expression":
          "[JSONPatch{op: 'add', path: '/metadata/labels/' + %1, value: 'yes'}]"}}])x",
                                    {rule.name.cel});
    const std::string accounts =
        Fill(" && size(resource.List('v1', 'serviceaccounts'%1).items) > 0",
             {kind_.is_namespaced ? "" : ", 'shop'"});
    const bool matches_deletions = rule.operations.find("DELETE") != std::string_view::npos;
    return Fill(R"x("matchConstraints":{%1"resourceRules":[{"apiGroups":["apps"],
          "apiVersions":["v1"],"resources":["deployments"],"operations":%2}]},
        "matchConditions":[{"name":"on","expression":
          "'on' in %3.metadata.labels%4"}],%5)x",
                {rule.has_empty_selector ? R"("objectSelector":{},)" : "",
                 rule.operations.empty() ? R"(["CREATE","UPDATE"])" : rule.operations,
                 matches_deletions ? "(object == null ? oldObject : object)" : "object",
                 rule.needs_account ? accounts : "", kind_.generates ? CelGenerate(rule) : mutate});
  }

  const PolicyKind kind_;
};

// Runs the example in a new cluster for each kind of policy that `covers` accepts.
inline void TryPromise(void (*example)(PromiseCluster&), bool (*covers)(const PolicyKind&),
                       const Settings& settings) {
  for (const PolicyKind& kind : kPolicyKinds) {
    if (!covers(kind)) continue;
    const int failed = Results().failed;
    PromiseCluster cluster(kind, settings);
    example(cluster);
    if (Results().failed != failed)
      std::puts(Fill("  with a %1 %2%3", {kind.generates ? "generating" : "mutating", kind.name,
                                          settings.kyverno_compat ? ", and --kyverno-compat" : ""})
                    .c_str());
  }
}

void RunHoldPromises();

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_PROMISE_CLUSTER_H_
