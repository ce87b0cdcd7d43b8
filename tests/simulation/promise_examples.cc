// The promises of docs/controllers.md and docs/reference/controller-reference/safety.md, each with
// every kind of policy that its words cover.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

#include "json/json.h"
#include "promise_cluster.h"

namespace portcullis::simulation {
namespace {

constexpr const char* kMadeA = "configmaps/shop/made-a";
constexpr const char* kMadeB = "configmaps/shop/made-b";
constexpr const char* kPassword = "secrets/shop/password";
constexpr const char* kTarget = "configmaps/shop/target";

void ARuleLeavesTheObjectsOfOthersAlone(PromiseCluster& c) {
  c.AddConfigMap("shop", "made-a", "own");
  c.Apply({});
  for (const std::string_view name : {"a", "b"}) c.AddTrigger(name);
  c.Apply({.policy = "rival", .value = RuleText::Of("rival")});
  for (const std::string_view name : {"a", "b"}) c.Label(name, "v", R"("second")");
  c.Rest();
  Expect(c.Failed() == Names{"a", "b"});
  c.Restart();
  c.RemoveTrigger("a");
  c.RemovePolicy("rival");
  c.Rest();
  Expect(c.ValueOf(kMadeB) == "made" &&
         std::ranges::count(c.server().log(), kMadeB, &Write::Key) == 1);
  c.RemovePolicy();
  c.Rest();
  Expect(!c.IsTouched(kMadeA));
}

// Returns a rule that clones the ConfigMap `settings` of a namespace. For the trigger `settings` in
// that namespace, the clone's name and namespace are those of the source.
PromiseRule CloningFrom(std::string_view ns) {
  return {.ns = {"{{request.namespace}}", "request.namespace"},
          .name = RuleText::WithTrigger(""),
          .source = "settings",
          .source_ns = ns};
}

void ARuleLeavesItsSourceAlone(PromiseCluster& c) {
  c.AddConfigMap("shop", "settings", "source");
  PromiseRule rule = CloningFrom("shop");
  if (c.kind().is_namespaced) rule.ns = RuleText::Of("shop");
  c.Apply(rule);
  c.AddTrigger("settings");
  // A NamespacedGeneratingPolicy can clone nothing else, because a CEL clone keeps its name.
  if (c.kind().deletes()) {
    const std::string_view ns = c.kind().is_namespaced ? "shop" : "vault";
    const std::string_view name = c.kind().is_namespaced ? "other" : "settings";
    c.AddTrigger(name, ns);
    Expect(c.ValueOf(Fill("configmaps/%1/%2", {ns, name})) == "source");
  }
  c.Label("settings", "v", R"("second")");
  c.Restart();
  c.RemoveTrigger("settings");
  c.RemovePolicy();
  c.Rest();
  Expect(!c.IsTouched("configmaps/shop/settings"));
}

void ARuleLeavesTheSourcesOfAListAlone(PromiseCluster& c) {
  constexpr std::string_view kClassic = R"("rules":[{"name":"r",
      "match":{"any":[{"resources":{"kinds":["Deployment"]}}]},
      "generate":{"namespace":"{{request.namespace}}","synchronize":true,
      "cloneList":{"namespace":"shop","kinds":["v1/ConfigMap"]}}}])";
  constexpr std::string_view kCel = R"x("evaluation":{"synchronize":{"enabled":true}},
      "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
        "resources":["deployments"],"operations":["CREATE","UPDATE"]}]},
      "variables":[{"name":"all","expression":"dyn(resource.List('v1', 'configmaps', 'shop'))"}],
      "generate":[{"expression":"generator.Apply(request.namespace, variables.all.items)"}])x";
  c.AddConfigMap("shop", "settings", "source");
  c.Add(c.PolicyWithSpec("p", c.kind().is_cel ? kCel : kClassic));
  for (const std::string_view ns : {"shop", "vault"}) c.AddTrigger("a", ns);
  c.Edit("configmaps/shop/settings", R"({"data":{"v":"second"}})");
  Expect(c.ValueOf("configmaps/vault/settings") == "second");
  c.RemoveTrigger("a");
  c.RemovePolicy();
  c.Rest();
  Expect(!c.IsTouched("configmaps/shop/settings"));
}

void ACloneThatBecomesTheSourceOutlivesItsTrigger(PromiseCluster& c) {
  c.AddNamespace("bank");
  c.AddConfigMap("vault", "settings", "first");
  c.Apply(CloningFrom("vault"));
  for (const std::string_view ns : {"shop", "bank"}) c.AddTrigger("settings", ns);
  c.Apply(CloningFrom("shop"));
  c.Edit("configmaps/shop/settings", R"({"data":{"v":"second"}})");
  c.Remove("configmaps/vault/settings");
  c.RemoveTrigger("settings");
  c.Rest();
  Expect(c.ValueOf("configmaps/shop/settings") == "second");
  Expect(c.ValueOf("configmaps/bank/settings") == "second");
}

void ARuleLeavesCopiesAlone(PromiseCluster& c) {
  c.Apply({});
  for (const std::string_view name : {"a", "b", "c"}) c.AddTrigger(name);
  Names copies;
  for (const std::string_view name : {"a", "b", "c"}) {
    for (const bool keeps_managed_fields : {false, true}) {
      const std::string copy = Fill("%1-%2", {keeps_managed_fields ? "backup" : "copy", name});
      base::Arena& arena = c.server().arena();
      c.Restore(background::WithMetadata(c.server().Find(Fill("configmaps/shop/made-%1", {name})),
                                         "name", doc::MakeString(arena, copy), arena),
                keeps_managed_fields, kBackupUser);
      copies.insert("configmaps/shop/" + copy);
    }
  }
  c.Apply({.value = RuleText::Of("edited")});
  c.RemoveTrigger("a");
  c.Label("b", "on", "null");
  c.Rest();
  Expect(c.Has(kMadeA) != c.kind().deletes() && c.Has(kMadeB) != c.kind().deletes());
  c.Restart();
  c.RemovePolicy();
  c.Rest();
  for (const std::string& key : copies) Expect(c.Has(key) && !c.IsTouched(key));
}

void AMutatedCopyStaysACopy(PromiseCluster& c) {
  c.Apply({});
  c.AddTrigger("a");
  base::Arena& arena = c.server().arena();
  c.Restore(background::WithMetadata(c.server().Find(kMadeA), "name", Value::String("copy"), arena),
            /*keeps_managed_fields=*/false, kBackupUser);
  c.Add(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"mark"},
      "spec":{"rules":[{"name":"r","match":{"any":[{"resources":{"kinds":["Job"]}}]},
      "mutate":{"targets":[{"apiVersion":"v1","kind":"ConfigMap","namespace":"shop","name":"copy"}],
      "patchStrategicMerge":{"metadata":{"labels":{"marked":"yes"}}}}}]}})");
  c.Add(R"({"kind":"Job","metadata":{"namespace":"shop","name":"job"}})");
  Expect(c.IsTouched("configmaps/shop/copy"));
  c.RemoveTrigger("a");
  c.Rest();
  Expect(!c.Has(kMadeA) && c.Has("configmaps/shop/copy"));
}

void ARuleSeesWhichObjectWasRequested(PromiseCluster& c) {
  c.AddConfigMap("shop", "target", "own");
  c.Apply({.name = {"{{request.name}}-{{request.resource.resource}}-{{request.kind.group}}",
                    "request.name + '-' + request.resource.resource + '-' + request.kind.group"}});
  c.AddTrigger("a");
  const Value target = c.server().Find("configmaps/shop/target");
  Expect(c.kind().generates ? c.Has("configmaps/shop/a-deployments-apps")
                            : LabelsOf(target).StringAt("a-deployments-apps") == "yes");
}

// Returns the lines that the replicas log while `play` runs.
template <typename Play>
std::vector<std::string> LogOf(const PolicyKind& kind, Play play) {
  std::FILE* const file = std::tmpfile();
  {
    telemetry::Log log(fileno(file), telemetry::LogFormat::kJson);
    PromiseCluster cluster(kind, {.cleans_up = true}, log);
    play(cluster);
  }
  std::rewind(file);
  std::vector<std::string> lines(1);
  for (int next = std::fgetc(file); next != EOF; next = std::fgetc(file)) {
    if (next == '\n') {
      lines.emplace_back();
    } else {
      lines.back() += static_cast<char>(next);
    }
  }
  std::fclose(file);
  return lines;
}

void TheLogExplainsEachDeletionAndOverwrite(const PolicyKind& kind) {
  std::vector<std::string> written;
  const std::vector<std::string> lines = LogOf(kind, [&written](PromiseCluster& c) {
    c.AddConfigMap("shop", "target", "own");
    c.Apply({});
    for (const std::string_view name : {"a", "b", "c"}) c.AddTrigger(name);
    if (c.kind().generates) c.Edit(kMadeA, R"({"data":{"v":"edited"}})");
    c.Apply({.value = RuleText::Of("second")});
    c.Label("a", "on", "null");
    c.RemoveTrigger("b");
    c.RemovePolicy();
    c.Edit(kTarget, R"({"metadata":{"labels":{"cleanup.kyverno.io/ttl":"1s"}}})");
    c.Rest();
    for (const Write& write : c.server().log()) {
      if (IsByControllers(write) && write.resource->kind == "ConfigMap" && !write.before.is_null())
        written.push_back(Fill("%1 an object: %2", {write.after.is_null() ? "deleted" : "updated",
                                                    Described(write.before)}));
    }
  });
  std::vector<std::string> explained;
  base::Arena arena;
  for (const std::string& line : lines) {
    const Value entry = json::Parse(line, arena).value_or(Value::EmptyMap());
    const std::string_view message = entry.StringAt("message");
    if ((message == "deleted an object" || message == "updated an object") &&
        !(entry.StringAt("reason").empty() && entry.StringAt("ttl").empty()))
      explained.push_back(Fill("%1: %2", {message, entry.StringAt("object")}));
  }
  std::ranges::sort(written);
  std::ranges::sort(explained);
  Expect(written.size() >= (kind.deletes() ? 8U : 4U) && explained == written);
}

void AFailedEvaluationDeletesNothing(PromiseCluster& c) {
  c.Apply({.value = {"{{request.object.metadata.labels.v}}", "object.metadata.labels.v"}});
  c.AddTrigger("a");
  const std::string uid = c.Uid(kMadeA);
  c.Label("a", "v", "null");
  c.Rest();
  c.Restart();
  c.Rest();
  Expect(c.Failed() == Names{"a"} && c.Uid(kMadeA) == uid && c.ValueOf(kMadeA) == "first");
}

void AFailedLookupDeletesNothing(PromiseCluster& c) {
  c.Add(R"({"kind":"ServiceAccount","metadata":{"namespace":"shop","name":"default"}})");
  c.Apply({.needs_account = true});
  c.AddTrigger("a");
  const std::string uid = c.Uid(kMadeA);
  c.ThrottleLists("serviceaccounts", 5 * kResyncPeriod);
  c.Label("a", "v", R"("second")");
  c.RunFor(4 * kResyncPeriod);
  Expect(!uid.empty() && c.Uid(kMadeA) == uid);
  c.RunFor(3 * kResyncPeriod);
  c.Remove("serviceaccounts/shop/default");
  c.Label("a", "v", R"("third")");
  c.Rest();
  Expect(c.Has(kMadeA) != c.kind().deletes());  // a lookup that finds nothing does delete
}

// Applies a rule that leaves the mark `by-USER` for each request with one of these operations.
void WitnessRequests(PromiseCluster& c, std::string_view operations) {
  c.AddConfigMap("shop", "target", "own");
  c.Apply({.name = RuleText::WithUser("by-"), .operations = operations, .synchronizes = false});
}

// Returns the marks that rules have left: names of ConfigMaps or labels that start with `by-`.
Names Marks(PromiseCluster& c) {
  Names out;
  for (const Write& write : c.server().log()) {
    if (!IsByControllers(write) || write.resource->kind != "ConfigMap") continue;
    out.emplace(MetadataField(write.object(), "name"));
    const Value labels = LabelsOf(write.object());
    for (const doc::MapEntry& label : labels.as_map()) out.emplace(label.key.as_string());
  }
  std::erase_if(out, [](const std::string& name) { return !name.starts_with("by-"); });
  out.erase("by-");  // a MutatingPolicy also runs without a request
  return out;
}

constexpr std::string_view kAllOperations = R"(["CREATE","UPDATE","DELETE"])";
constexpr const char* kNewLabel = R"({"metadata":{"labels":{"v":"second"}}})";
// The leader gives a recorded request 40 seconds to show in the cluster.
constexpr std::uint64_t kUntilRequestsAreDecided = 60'000;

void DryRunsAndRejectedRequestsTriggerNothing(PromiseCluster& c) {
  const std::string path = "/apis/apps/v1/namespaces/shop/deployments";
  WitnessRequests(c, kAllOperations);
  c.AddTrigger("a");
  for (const bool is_dry_run : {false, true}) {
    const std::string query = is_dry_run ? "?dryRun=All" : "";
    const std::string user = is_dry_run ? "dry" : kRejectedUser;
    for (const Request& request : {Request{"POST", path + query, c.Trigger("b"), user},
                                   Request{"PATCH", path + "/a" + query, kNewLabel, user},
                                   Request{"DELETE", path + "/a" + query, {}, user}})
      Expect(c.Send(request).ok() == is_dry_run);
  }
  c.RunFor(kUntilRequestsAreDecided);
  Expect(Marks(c) == Names{"by-ann"});
  c.Edit("deployments/shop/a", kNewLabel, "bob");
  c.Remove("deployments/shop/a", "cy");
  Expect(Marks(c) == Names{"by-ann", "by-bob", "by-cy"});
}

void WorkOutlastsAPauseAFailureAndACrash(PromiseCluster& c) {
  WitnessRequests(c, kAllOperations);
  c.Refuse([](const match::AdmissionRequest& request) { return request.kind.kind == "ConfigMap"; });
  c.AddTrigger("a");
  c.Rest();
  c.SetPaused(true);
  c.Add(c.Trigger("b"), "bob");
  c.Restart();
  PlayFault(c, kCrash);
  c.Rest();
  Expect(Marks(c).empty());
  c.Refuse({});
  c.SetPaused(false);
  c.RunFor(kUntilRequestsAreDecided);
  Expect(Marks(c) == Names{"by-ann", "by-bob"});
}

void ARecreatedTriggerDropsTheOldCreationAndUpdates(PromiseCluster& c) {
  WitnessRequests(c, kAllOperations);
  c.SetPaused(true);
  c.AddTrigger("a");
  c.Edit("deployments/shop/a", kNewLabel, "bob");
  c.Remove("deployments/shop/a", "cy");
  c.Add(c.Trigger("a"), "dan");
  c.SetPaused(false);
  c.RunFor(kUntilRequestsAreDecided);
  Expect(Marks(c) == Names{"by-cy", "by-dan"});
}

void ARecreatedNamespaceDropsAllOldRequests(PromiseCluster& c) {
  WitnessRequests(c, kAllOperations);
  c.SetPaused(true);
  for (const std::string_view name : {"a", "b"}) c.AddTrigger(name, "vault");
  c.Edit("deployments/vault/a", kNewLabel, "bob");
  c.Remove("deployments/vault/b", "cy");
  c.Remove("namespaces//vault");
  c.AddNamespace("vault");
  c.Add(c.Trigger("c", "vault"), "dan");
  c.SetPaused(false);
  c.RunFor(kUntilRequestsAreDecided);
  Expect(Marks(c) == Names{"by-dan"});
}

void ANamespacedPolicyWritesOnlyItsNamespace(PromiseCluster& c) {
  for (const std::string_view ns : {"shop", "vault"}) c.AddConfigMap(ns, "target", "own");
  c.Apply({});
  // A Policy that may generate elsewhere does not load, and the CEL mutation names no namespace.
  if (!c.kind().is_cel && !c.kind().generates) {
    c.Apply({.policy = "everywhere", .ns = RuleText::Of("")});
  } else if (c.kind().is_cel && c.kind().generates) {
    c.Apply({.policy = "elsewhere", .name = {{}, "'other', 'namespace': 'vault'"}});
    c.Apply({.policy = "wide", .kind = "PersistentVolume"});
  }
  c.AddTrigger("b", "vault");
  c.AddTrigger("a");
  c.Rest();
  Expect(c.IsTouched(c.kind().generates ? kMadeA : kTarget) && !c.Has(kMadeB));
  Expect(std::ranges::none_of(c.server().log(), [](const Write& write) {
    return IsByControllers(write) && !IsInternal(write) &&
           MetadataField(write.object(), "namespace") != "shop";
  }));
}

void ANamespacedPolicyReadsOnlyItsNamespace(PromiseCluster& c) {
  struct Lookup {
    std::string_view name, path, cel;  // each finds an object whose name is `name`
  };
  for (const std::string_view ns : {"shop", "vault"})
    c.AddConfigMap(ns, Fill("of-%1", {ns}), "own");
  for (const auto& [name, path, cel] :
       {Lookup{"of-shop", "namespaces/shop/configmaps/of-shop", "'configmaps', 'of-shop'"},
        Lookup{"of-vault", "namespaces/vault/configmaps/of-vault", "'configmaps', 'of-vault'"},
        Lookup{"vault", "namespaces/vault", "'namespaces', 'vault'"}}) {
    const std::string policy = Fill("reads-%1", {name});
    if (c.kind().is_cel) {
      c.Apply({.policy = policy,
               .name = {{}, Fill("'by-' + resource.Get('v1', %1).metadata.name", {cel})}});
      continue;
    }
    c.Add(c.PolicyWithSpec(policy, Fill(R"x("rules":[{"name":"r",
        "match":{"any":[{"resources":{"kinds":["Deployment"]}}]},
        "context":[{"name":"found","apiCall":{"urlPath":"/api/v1/{{to_string('%1')}}"}}],
        "generate":{"apiVersion":"v1","kind":"ConfigMap","namespace":"shop",
        "name":"by-{{found.metadata.name}}","data":{"data":{"v":"made"}}}}])x",
                                        {path})));
  }
  c.AddTrigger("a");
  c.Rest();
  Expect(Marks(c) == Names{"by-of-shop"});
}

void OnlyAClusterWideRuleMutatesAGeneratedTarget(PromiseCluster& c) {
  c.AddConfigMap("shop", "target", "own");
  c.Add(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"maker"},
      "spec":{"rules":[{"name":"r","match":{"any":[{"resources":{"kinds":["Job"]}}]},
      "generate":{"apiVersion":"v1","kind":"ConfigMap","namespace":"shop","name":"classic",
      "data":{"data":{"v":"made"}}}}]}})");
  c.Add(R"x({"apiVersion":"policies.kyverno.io/v1","kind":"GeneratingPolicy",
      "metadata":{"name":"maker"},"spec":{"matchConstraints":{"resourceRules":[{
        "apiGroups":["batch"],"apiVersions":["v1"],"resources":["jobs"],"operations":["CREATE"]}]},
      "generate":[{"expression":"generator.Apply('shop', [{'apiVersion': dyn('v1'), )x"
        R"x('kind': dyn('ConfigMap'), 'metadata': dyn({'name': 'cel'})}])"}]}})x");
  c.Add(R"({"kind":"Job","metadata":{"namespace":"shop","name":"job"}})");
  c.Apply({});
  c.AddTrigger("a");
  const auto is_mutated = [&c](const std::string& key) {
    return LabelsOf(c.server().Find(key)).Find("made-a") != nullptr;
  };
  Expect(is_mutated(kTarget));
  for (const char* key : {"configmaps/shop/classic", "configmaps/shop/cel"})
    Expect(c.Has(key) && is_mutated(key) != c.kind().is_namespaced);
}

void OnlyAClusterWideRuleMutatesTheStatusOfAQuota(PromiseCluster& c) {
  const std::string quota = "resourcequotas/shop/quota";
  c.Add(R"({"kind":"ResourceQuota","metadata":{"namespace":"shop","name":"quota"}})");
  c.Patch(quota, R"({"status":{"hard":{"pods":"1"}}})", "/status");
  constexpr std::string_view kClassic = R"("rules":[{"name":"r",
      "match":{"any":[{"resources":{"kinds":["Deployment"]}}]},
      "mutate":{"targets":[{"apiVersion":"v1","kind":"ResourceQuota/status","namespace":"shop"}],
      "patchStrategicMerge":{"status":{"hard":{"pods":"100"}}}}}])";
  constexpr std::string_view kCel = R"("evaluation":{"mutateExisting":{"enabled":true}},
      "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
        "resources":["deployments"],"operations":["CREATE"]}]},
      "targetMatchConstraints":{"resourceRules":[{"apiGroups":[""],"apiVersions":["v1"],
        "resources":["resourcequotas/status"],"operations":["UPDATE"]}]},
      "mutations":[{"patchType":"JSONPatch","jsonPatch":{"expression":
        "[JSONPatch{op: 'add', path: '/status/hard/pods', value: '100'}]"}}])";
  c.Add(c.PolicyWithSpec("p", c.kind().is_cel ? kCel : kClassic));
  c.AddTrigger("a");
  c.Rest();
  const bool is_tenant = c.kind().is_namespaced;
  Expect(FieldAt(c.server().Find(quota), {"status", "hard"}).StringAt("pods") ==
         (is_tenant ? "1" : "100"));
  Expect(c.Failed() == (is_tenant ? Names{"a"} : Names{}));
}

void IrreplaceableObjectsGoOnlyWithTheirTrigger(PromiseCluster& c) {
  const RuleText name = RuleText::WithTrigger("");
  std::vector<PromiseRule> rules = {
      {.policy = "persistentvolumeclaims", .kind = "PersistentVolumeClaim", .name = name},
      {.policy = "secrets", .kind = "Secret", .name = name, .value = RuleText::Random()}};
  if (!c.kind().is_namespaced) {
    const RuleText none = RuleText::Of("");
    rules.push_back(
        {.policy = "persistentvolumes", .kind = "PersistentVolume", .ns = none, .name = name});
    rules.push_back({.policy = "namespaces", .kind = "Namespace", .ns = none, .name = name});
  }
  const auto expect_objects = [&](std::string_view trigger, bool exist) {
    c.Rest();
    for (const PromiseRule& rule : rules)
      Expect(c.Has(Fill("%1/%2/%3", {rule.policy, rule.ns.classic, trigger})) == exist);
  };
  for (const PromiseRule& rule : rules) c.Apply(rule);
  for (const std::string_view trigger : {"deleted", "unmatched", "left"}) c.AddTrigger(trigger);
  c.RemoveTrigger("deleted");
  expect_objects("deleted", !c.kind().deletes());
  c.Label("unmatched", "on", "null");
  expect_objects("unmatched", true);
  for (PromiseRule rule : rules) {
    rule.name = RuleText::WithTrigger("new-");
    c.Apply(rule);
  }
  expect_objects("left", true);
  for (const PromiseRule& rule : rules) c.RemovePolicy(rule.policy);
  c.Rest();
  c.Restart();
  for (const std::string_view trigger : {"unmatched", "left"}) expect_objects(trigger, true);
}

void AClonedClaimOutlivesItsSource(PromiseCluster& c) {
  const std::string_view ns = c.kind().is_namespaced ? "shop" : "vault";
  const std::string_view name = c.kind().is_namespaced ? "template" : "files";
  c.Add(Fill(R"({"kind":"PersistentVolumeClaim","metadata":{"namespace":"%1","name":"%2"}})",
             {ns, name}));
  c.Apply({.kind = "PersistentVolumeClaim",
           .name = RuleText::Of("files"),
           .source = name,
           .source_ns = ns});
  c.AddTrigger("a");
  c.Remove(Fill("persistentvolumeclaims/%1/%2", {ns, name}));
  c.Rest();
  Expect(c.Has("persistentvolumeclaims/shop/files"));
}

void OnlyTheAnnotationReplacesAPasswordOfACreation(PromiseCluster& c) {
  PromiseRule rule{.kind = "Secret",
                   .name = RuleText::Of("password"),
                   .value = RuleText::Random(),
                   .operations = R"(["CREATE"])"};
  c.Apply(rule);
  c.AddTrigger("a");
  const std::string first = c.ValueOf(kPassword);
  c.Label("a", "v", R"("second")");
  c.AddTrigger("b");
  rule.value = {"{{random('[0-9]{20}')}}", "random('[0-9]{20}')"};
  c.Apply(rule);
  c.Edit(kPassword, R"({"stringData":{"added":"by hand"}})");
  c.Restart();
  c.Rest();
  Expect(!first.empty() && c.ValueOf(kPassword) == first);
  c.Edit(kPassword, R"({"metadata":{"annotations":{"portcullis/overwrite":"true"}}})");
  Expect(!c.ValueOf(kPassword).empty() && c.ValueOf(kPassword) != first);
}

void ASharedObjectStaysUntilItsLastTrigger(PromiseCluster& c) {
  const RuleText name = RuleText::Of("shared");
  c.Apply({.name = name});
  c.Apply({.policy = "claim", .kind = "PersistentVolumeClaim", .name = name});
  const auto uids = [&c] {
    return Names{c.Uid("configmaps/shop/shared"), c.Uid("persistentvolumeclaims/shop/shared")};
  };
  for (const std::string_view trigger : {"a", "b", "c"}) c.AddTrigger(trigger);
  const Names before = uids();
  c.RemoveTrigger("c");
  c.Restart();
  c.RemoveTrigger("a");
  Expect(c.Create(c.Trigger("d")).ok());
  c.RemoveTrigger("b");
  c.Rest();
  Expect(!before.contains("") && uids() == before);
  c.RemoveTrigger("d");
  Expect(uids() == (c.kind().deletes() ? Names{""} : before));
}

int RunPromises() {
  const auto any = [](const PolicyKind&) { return true; };
  const auto generating = [](const PolicyKind& kind) { return kind.generates; };
  const auto mutating = [](const PolicyKind& kind) { return !kind.generates; };
  const auto deleting = [](const PolicyKind& kind) { return kind.deletes(); };
  const auto cluster_wide = [](const PolicyKind& kind) { return !kind.is_namespaced; };
  for (const bool predicts : {false, true}) {
    const Settings settings{.kyverno_compat = predicts};
    for (const auto example :
         {ARuleLeavesTheObjectsOfOthersAlone, ARuleLeavesItsSourceAlone, ARuleLeavesCopiesAlone,
          AFailedEvaluationDeletesNothing, IrreplaceableObjectsGoOnlyWithTheirTrigger,
          OnlyTheAnnotationReplacesAPasswordOfACreation})
      TryPromise(example, generating, settings);
    for (const auto example : {AClonedClaimOutlivesItsSource, AMutatedCopyStaysACopy})
      TryPromise(example, deleting, settings);
    for (const auto example :
         {ARuleLeavesTheSourcesOfAListAlone, ACloneThatBecomesTheSourceOutlivesItsTrigger})
      TryPromise(
          example, [](const PolicyKind& kind) { return kind.generates && !kind.is_namespaced; },
          settings);
  }
  for (const auto example : {AFailedLookupDeletesNothing, ASharedObjectStaysUntilItsLastTrigger})
    TryPromise(example, generating, {});
  for (const auto example :
       {DryRunsAndRejectedRequestsTriggerNothing, WorkOutlastsAPauseAFailureAndACrash,
        ARecreatedTriggerDropsTheOldCreationAndUpdates, ARuleSeesWhichObjectWasRequested})
    TryPromise(example, any, {});
  // A namespaced policy is deleted with its namespace.
  TryPromise(ARecreatedNamespaceDropsAllOldRequests, cluster_wide, {});
  TryPromise(ANamespacedPolicyWritesOnlyItsNamespace,
             [](const PolicyKind& kind) { return kind.is_namespaced; }, {});
  TryPromise(
      ANamespacedPolicyReadsOnlyItsNamespace,
      [](const PolicyKind& kind) { return kind.is_namespaced && (kind.generates || kind.is_cel); },
      {});
  for (const auto example :
       {OnlyAClusterWideRuleMutatesAGeneratedTarget, OnlyAClusterWideRuleMutatesTheStatusOfAQuota})
    TryPromise(example, mutating, {});
  for (const PolicyKind& kind : kPolicyKinds) TheLogExplainsEachDeletionAndOverwrite(kind);
  RunHoldPromises();
  std::printf("%d passed, %d failed\n", Results().passed, Results().failed);
  return Results().failed == 0 ? 0 : 1;
}

}  // namespace
}  // namespace portcullis::simulation

int main() { return portcullis::simulation::RunPromises(); }
