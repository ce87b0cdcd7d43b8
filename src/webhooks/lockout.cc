// Requests without which a cluster does not live, and which hooks stand in their way.

#include "webhooks/lockout.h"

#include <algorithm>

#include "analysis/analysis.h"
#include "apiserver/convert.h"
#include "apiserver/rbac.h"
#include "base/join.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "json/json.h"
#include "provider/providers.h"
#include "webhooks/dispatch.h"
#include "webhooks/housekeeping.h"

namespace portcullis::webhooks {
namespace {

using doc::Value;

constexpr std::string_view kOwn = "*";  // the namespace of the hook's Service

struct Probe {
  std::string_view effect;  // what does not happen while the hook is down
  match::Operation operation;
  std::string_view group, version, resource, kind;
  std::string_view subresource;
  std::string_view ns;
  std::string_view name;
  std::string_view user;
  std::string_view user_group;
  Value pod_template = {};

  bool is_pod() const { return kind == "Pod"; }
};

constexpr std::string_view kAccounts = "system:serviceaccounts";
constexpr std::string_view kNodes = "system:nodes";
constexpr std::string_view kReplicas = "system:serviceaccount:kube-system:replicaset-controller";
constexpr std::string_view kEndpoints =
    "system:serviceaccount:kube-system:endpointslice-controller";
constexpr std::string_view kDaemons = "system:serviceaccount:kube-system:daemon-set-controller";

using enum match::Operation;

// What the table of housekeeping.h lacks, because our own webhooks leave these namespaces out.
// clang-format off
constexpr Probe kProbes[] = {
    {"Pods cannot be created in its own namespace %s, so it cannot recover",
     kCreate, "", "v1", "pods", "Pod", "", kOwn, "webhook-1", kReplicas, kAccounts},
    {"the endpoints of its own Service in %s cannot be updated, so it cannot recover",
     kUpdate, "discovery.k8s.io", "v1", "endpointslices", "EndpointSlice", "", kOwn, "webhook-1", kEndpoints, kAccounts},
    {"Pods cannot be created in kube-system (DNS, networking, controllers)",
     kCreate, "", "v1", "pods", "Pod", "", "kube-system", "coredns-1", kReplicas, kAccounts},
    {"nodes cannot renew their leases and become NotReady",
     kUpdate, "coordination.k8s.io", "v1", "leases", "Lease", "", "kube-node-lease", "node-1", "system:node:node-1", kNodes},
    {"controllers and the scheduler lose their leases and stop",
     kUpdate, "coordination.k8s.io", "v1", "leases", "Lease", "", "kube-system", "kube-scheduler", "system:kube-scheduler", "system:authenticated"},
    {"Pods cannot get ServiceAccount tokens",
     kCreate, "", "v1", "serviceaccounts", "TokenRequest", "token", "kube-system", "coredns", "system:node:node-1", kNodes},
    {"kubelets and aggregated APIs cannot authorize their clients",
     kCreate, "authorization.k8s.io", "v1", "subjectaccessreviews", "SubjectAccessReview", "", "", "", "system:node:node-1", kNodes},
    {"kubelets and aggregated APIs cannot authenticate their clients",
     kCreate, "authentication.k8s.io", "v1", "tokenreviews", "TokenReview", "", "", "", "system:node:node-1", kNodes},
};
// clang-format on

// Namespaces that have their name and no label of their own.
class NamedNamespaces final : public provider::Namespaces {
 public:
  explicit NamedNamespaces(base::Arena& arena) : arena_(arena) {}
  provider::Lookup Find(std::string_view name) const override {
    const doc::MapEntry labels[] = {
        {Value::String("kubernetes.io/metadata.name"), Value::String(name)}};
    const doc::MapEntry metadata[] = {{Value::String("name"), Value::String(name)},
                                      {Value::String("labels"), doc::MakeMap(arena_, labels)}};
    const doc::MapEntry object[] = {{Value::String("metadata"), doc::MakeMap(arena_, metadata)}};
    return provider::Lookup::Found(doc::MakeMap(arena_, object));
  }

 private:
  base::Arena& arena_;
};

// What every Pod of a Deployment has when it reaches a webhook, apart from the schema's defaults.
// It has no annotations, because a webhook that Pods must ask for locks nobody out.
constexpr std::string_view kOrdinaryPod = R"({
  "metadata": {
    "generateName": "ordinary-5d8f7c9b6-",
    "labels": {"pod-template-hash": "5d8f7c9b6"},
    "ownerReferences": [{"apiVersion": "apps/v1", "kind": "ReplicaSet",
                         "name": "ordinary-5d8f7c9b6", "uid": "1",
                         "controller": true, "blockOwnerDeletion": true}]},
  "spec": {
    "containers": [{"name": "main", "image": "registry.example.com/ordinary:1"}],
    "serviceAccountName": "default",
    "priority": 0,
    "tolerations": [{"key": "node.kubernetes.io/not-ready", "operator": "Exists",
                     "effect": "NoExecute", "tolerationSeconds": 300}],
    "volumes": [{"name": "kube-api-access",
                 "projected": {"sources": [{"serviceAccountToken": {"path": "token"}}]}}]}})";

// The `metadata` or `spec` of the probe's Pod. A DaemonSet's template replaces the ordinary fields.
Value ProbePodPart(const Probe& probe, std::string_view part, base::Arena& arena) {
  Value pod = json::Parse(kOrdinaryPod, arena).value();
  if (probe.user == kDaemons) {
    const doc::Path owner = {"metadata", "ownerReferences", 0, "kind"};
    pod = doc::SetAt(arena, pod, owner, Value::String("DaemonSet")).value();
  }
  doc::MapBuilder out(doc::MapAt(pod, part));
  const Value written = doc::MapAt(probe.pod_template, part);
  for (const doc::MapEntry& field : written.as_map()) out.Set(field.key, field.value);
  return out.Build(arena);
}

Value ObjectOf(const Probe& probe, const match::AdmissionRequest& request, base::Arena& arena) {
  doc::MapBuilder metadata(probe.is_pod() ? ProbePodPart(probe, "metadata", arena)
                                          : Value::EmptyMap());
  if (!request.name.empty()) metadata.Set("name", Value::String(request.name));
  if (!request.ns.empty()) metadata.Set("namespace", Value::String(request.ns));
  doc::MapBuilder object;
  object.Set("apiVersion",
             doc::MakeString(arena, match::ApiVersionString(probe.group, probe.version)));
  object.Set("kind", Value::String(probe.kind));
  object.Set("metadata", metadata.Build(arena));
  if (!probe.is_pod()) return object.Build(arena);
  object.Set("spec", ProbePodPart(probe, "spec", arena));
  return apiserver::CompleteMutated(object.Build(arena), request.kind, nullptr, arena);
}

match::AdmissionRequest RequestOf(const Probe& probe, const Hook& hook, base::Arena& arena) {
  match::AdmissionRequest request;
  request.operation = probe.operation;
  request.resource = {probe.group, probe.version, probe.resource};
  request.sub_resource = probe.subresource;
  request.kind = {probe.group, probe.version, probe.kind};
  if (probe.kind == "TokenRequest") request.kind.group = "authentication.k8s.io";
  request.request_kind = request.kind;
  request.request_resource = request.resource;
  request.request_sub_resource = request.sub_resource;
  // A controller's Pod gets its name only after the mutating webhooks.
  if (!probe.is_pod() || !hook.mutating) request.name = probe.name;
  request.ns = probe.ns == kOwn ? std::string_view(hook.service_namespace) : probe.ns;
  request.object = ObjectOf(probe, request, arena);
  if (probe.operation == kUpdate) request.old_object = request.object;
  std::vector<Value> groups = {Value::String(probe.user_group),
                               Value::String("system:authenticated")};
  if (probe.user_group == kAccounts) {
    const std::string_view account = probe.user.substr(kAccounts.size() - 1);  // ":NAMESPACE:NAME"
    groups.push_back(Value::String(arena.Join({kAccounts, account.substr(0, account.rfind(':'))})));
  }
  const doc::MapEntry user[] = {{Value::String("username"), Value::String(probe.user)},
                                {Value::String("groups"), doc::MakeList(arena, groups)}};
  request.user_info = doc::MakeMap(arena, user);
  return request;
}

HookMatch MatchProbe(const Hook& hook, match::AdmissionRequest request,
                     const schema::TypeTable& types, base::Arena& arena) {
  const NamedNamespaces namespaces(arena);
  provider::Providers providers;
  providers.namespaces = &namespaces;
  // A condition asks for a permission to exempt administrators, which controllers are not.
  const apiserver::FixedAuthorizer authorizer(provider::AuthorizationDecision::Answer::kNoOpinion);
  providers.authorizer = &authorizer;
  policy::RequestContext context(request, providers, &types, arena);
  return MatchHook(hook, request.kind, context);
}

// Whether the webhook's own Pods may have another value at this path than the probe.
bool MayDifferFromProbe(std::string_view path) {
  return path == "request/name" || analysis::IsWithin(path, "object/metadata") ||
         analysis::IsWithin(path, "object/spec");
}

// The labels and fields by which the hook may exempt its own Pods: "the label app".
std::vector<std::string> PossibleExemptions(const Hook& hook) {
  std::vector<std::string> out;
  for (const std::string& label : hook.selected_labels) out.push_back("the label " + label);
  for (const policy::NamedExpression& condition : hook.core.match_conditions) {
    std::vector<std::string> paths = analysis::PathsOfCel(condition.expression.source);
    // All that leads to a path is listed with it.
    if (std::erase(paths, "object/metadata/namespace") != 0) std::erase(paths, "object/metadata");
    if (std::ranges::any_of(paths, MayDifferFromProbe))
      out.push_back("the match condition " + condition.name);
  }
  return out;
}

std::string ExcludeNamespace(std::string_view ns) {
  return "exclude the namespace: namespaceSelector: {matchExpressions: [{key: "
         "kubernetes.io/metadata.name, operator: NotIn, values: [" +
         std::string(ns) + "]}]}";
}

std::string ExcludeResource(std::string_view resource) {
  return "a namespaceSelector cannot exclude this: list the resources that the webhook needs, or "
         "add a match condition such as request.resource.resource != '" +
         std::string(resource) + "'";
}

std::string ExcludeHousekeeping(const HousekeepingEntry& entry) {
  if (entry.example.ns.empty()) return ExcludeResource(entry.example.resource.resource);
  // It is wider than the conditions of the table, so that a person can read it.
  return "leave out DELETE of pods and UPDATE of pods/status (docs/reference/housekeeping.md), or "
         "add the match condition !(request.resource.resource == 'pods' && (request.operation == "
         "'DELETE' || has(request.subResource) && request.subResource == 'status') && "
         "request.userInfo.username.matches('^system:(node:.+|kube-scheduler|serviceaccount:"
         "kube-system:(pod-garbage-collector|node-controller))$'))";
}

std::vector<Probe> ProbesFor(std::span<const Value> daemon_sets, base::Arena& arena) {
  std::vector<Probe> out(std::begin(kProbes), std::end(kProbes));
  for (const Value& set : daemon_sets) {
    const Value* metadata = doc::Member(set, "metadata");
    const Value* pod = doc::LookupKeys(set, {"spec", "template"});
    const Value* on_host = doc::LookupKeys(set, {"spec", "template", "spec", "hostNetwork"});
    if (metadata == nullptr || on_host == nullptr || !on_host->is_bool() || !on_host->as_bool() ||
        pod->Find("spec")->StringAt("priorityClassName") != "system-node-critical")
      continue;
    const std::string_view name = metadata->StringAt("name");
    const std::string_view written = metadata->StringAt("namespace");
    const std::string_view ns = written.empty() ? "default" : written;
    const std::string_view effect =
        arena.Join({"new nodes cannot start the node-critical DaemonSet ", ns, "/", name});
    out.push_back(
        {effect, kCreate, "", "v1", "pods", "Pod", "", ns, name, kDaemons, kAccounts, *pod});
  }
  // A Pod that was created still needs the scheduler to bind it to a node.
  for (const Probe& pod : std::vector(out)) {
    if (!pod.is_pod()) continue;
    constexpr std::string_view kUncreated = "Pods cannot be created";
    const std::string_view effect =
        pod.effect.starts_with(kUncreated)
            ? arena.Join({"Pods cannot be scheduled", pod.effect.substr(kUncreated.size())})
            : pod.effect;
    out.push_back({effect, kCreate, "", "v1", "pods", "Binding", "binding", pod.ns, pod.name,
                   "system:kube-scheduler", "system:authenticated"});
  }
  return out;
}

}  // namespace

std::vector<Lockout> FindLockouts(const Hook& hook, const schema::TypeTable& types,
                                  std::span<const Value> daemon_sets) {
  base::Arena arena;
  std::vector<Lockout> out;
  // One way out is told once, with the first effect: that is the worst. But an uncertain effect
  // does not hide a certain one.
  const auto add = [&](Lockout lockout) {
    const auto covers = [&](const Lockout& known) {
      return known.fix == lockout.fix && (known.is_certain || !lockout.is_certain);
    };
    if (std::ranges::none_of(out, covers)) out.push_back(std::move(lockout));
  };
  const std::vector<std::string> exemptions = PossibleExemptions(hook);
  for (const Probe& probe : ProbesFor(daemon_sets, arena)) {
    if (probe.ns == kOwn && hook.service_namespace.empty()) continue;
    const match::AdmissionRequest request = RequestOf(probe, hook, arena);
    if (ExemptFromHooks(request)) continue;
    const HookMatch found = MatchProbe(hook, request, types, arena);
    // The other probes have only a name, so an error says nothing about the real objects.
    const bool is_rejected = probe.is_pod() && found.state == HookMatch::State::kError;
    if (found.state != HookMatch::State::kAsked && !is_rejected) continue;
    std::string effect(probe.effect);
    if (const std::size_t at = effect.find("%s"); at != std::string::npos)
      effect.replace(at, 2, hook.service_namespace);
    const bool is_certain = probe.ns != kOwn || exemptions.empty();
    if (!is_certain) effect += ", unless " + base::Join(exemptions, " or ") + " exempts them";
    if (is_rejected) {
      effect
          .append(
              "; a match condition fails, which rejects such a Pod even while the webhook is up: ")
          .append(found.conditions.error);
    }
    add({std::move(effect),
         request.ns.empty() ? ExcludeResource(probe.resource) : ExcludeNamespace(request.ns),
         is_certain});
  }
  for (const HousekeepingEntry& entry : HousekeepingTable()) {
    if (!entry.blocked.empty() &&
        MatchProbe(hook, entry.example, types, arena).state == HookMatch::State::kAsked)
      add({std::string(entry.blocked), ExcludeHousekeeping(entry), entry.example.ns.empty()});
  }
  return out;
}

}  // namespace portcullis::webhooks
