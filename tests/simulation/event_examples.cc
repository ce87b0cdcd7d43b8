// Rules without `synchronize`, rules for DELETE or subresources, and mutate-existing rules run once
// for each event, and delete nothing. A TTL label's deletion is such an event too.

#include <cstdint>
#include <string>
#include <string_view>

#include "promise_cluster.h"

namespace portcullis::simulation {
namespace {

constexpr const char* kNewLabel = R"({"metadata":{"labels":{"v":"second"}}})";
constexpr std::string_view kDeleteOnly = R"(["DELETE"])";

// Applies a rule that leaves the mark `by-USER` for each request.
void WitnessRequests(PromiseCluster& c) {
  c.Apply({.objects = {kConfigMap.Named("by-<user>")},
           .operations = R"(["CREATE","UPDATE","DELETE"])",
           .synchronizes = false});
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

void SetTtl(PromiseCluster& c, std::string_view name, std::string_view json) {
  Expect(c.Patch(kConfigMap.Key(name),
                 Fill(R"({"metadata":{"labels":{"cleanup.kyverno.io/ttl":%1}}})", {json}))
             .ok());
}

void AddWithTtl(PromiseCluster& c, std::string_view name, std::string_view json) {
  c.Create(kConfigMap.Named(name).Json());
  SetTtl(c, name, json);
}

void WithoutSynchronizeTheObjectIsTheTeams(PromiseCluster& c) {
  c.Apply({.objects = {kConfigMap, kBinding.Named("once-<random>")}, .synchronizes = false});
  for (const std::string_view name : {"a", "deleted", "left", "unmatched"}) c.AddTrigger(name);
  c.SetValue(kConfigMap, "edited");
  c.Remove(kConfigMap.Key("deleted"));
  c.RemoveTrigger("left");
  c.Label("unmatched", "on", "");
  c.Restart();
  c.Rest();
  c.RemovePolicy();
  c.Rest();
  // The selector of a CEL policy also matches the update that removes the label.
  Expect(c.CountWrites() == (c.kind().is_cel ? 9 : 8));
}

void TheObjectOfARuleForDeletionsOutlivesItsTrigger(PromiseCluster& c, bool synchronizes) {
  c.Apply({.objects = {kConfigMap.Named("<request.name>")},
           .operations = kDeleteOnly,
           .synchronizes = synchronizes});
  c.AddTrigger("a");
  Expect(c.CountWrites() == 0);
  c.RemoveTrigger("a");
  c.Restart();
  c.Rest();
  Expect(c.Has(kConfigMap.Key()) && c.CountWrites() == 1);
}

void ARuleForASubresourceRunsOnceForEachRequest(PromiseCluster& c) {
  const std::string json =
      PolicyJson({.objects = {kConfigMap.Named("by-<user>")}, .operations = kUpdateOnly}, c.kind());
  c.Add(Replaced(Replaced(json, R"("Deployment")", R"("Deployment/status")"), R"("deployments")",
                 R"("deployments/status")"));
  c.AddTrigger("a");
  for (const std::string user : {"bob", "cy"}) {
    c.Patch(Trigger{}.Key(), Fill(R"({"status":{"by":"%1"}})", {user}), "/status", user);
    c.RunFor(kStep);
  }
  c.RemoveTrigger("a");
  c.Restart();
  c.Rest();
  Expect(Marks(c) == Names{"by-bob", "by-cy"} && c.CountWrites() == 2);
}

void ARuleSeesWhichObjectWasRequested(PromiseCluster& c) {
  c.Apply(
      {{kConfigMap.Named("by-<request.name>-<request.resource.resource>-<request.kind.group>")}});
  c.AddTrigger("a");
  Expect(Marks(c).contains("by-a-deployments-apps"));
}

void DryRunsAndRejectedRequestsTriggerNothing(PromiseCluster& c) {
  const std::string path = "/apis/apps/v1/namespaces/shop/deployments";
  WitnessRequests(c);
  c.AddTrigger("a");
  for (const bool is_dry_run : {false, true}) {
    const std::string query = is_dry_run ? "?dryRun=All" : "";
    const std::string user = is_dry_run ? "dry" : kRejectedUser;
    for (const Request& request : {Request{"POST", path + query, Trigger{"b"}.Json(), user},
                                   Request{"PATCH", path + "/a" + query, kNewLabel, user},
                                   Request{"DELETE", path + "/a" + query, {}, user}})
      Expect(c.Send(request).ok() == is_dry_run);
  }
  c.Rest();
  Expect(Marks(c) == Names{"by-ann"});
  c.Label("a", "v", "second", "bob");
  c.Remove(Trigger{}.Key(), "cy");
  Expect(Marks(c) == Names{"by-ann", "by-bob", "by-cy"});
}

void WorkOutlastsAPauseAFailureAndACrash(PromiseCluster& c) {
  WitnessRequests(c);
  c.RefuseWritesOf("ConfigMap");
  c.AddTrigger("a");
  c.Rest();
  c.SetPaused(true);
  c.AddTrigger("b", "bob");
  c.Restart();
  c.Interrupt(Interruption::kCrash);
  c.Rest();
  Expect(Marks(c).empty());
  c.Refuse({});
  c.SetPaused(false);
  c.Rest();
  Expect(Marks(c) == Names{"by-ann", "by-bob"});
}

void ARecreatedTriggerDropsTheOldCreationAndUpdates(PromiseCluster& c) {
  WitnessRequests(c);
  c.SetPaused(true);
  c.AddTrigger("a");
  c.Label("a", "v", "second", "bob");
  c.Remove(Trigger{}.Key(), "cy");
  c.AddTrigger("a", "dan");
  c.SetPaused(false);
  c.Rest();
  Expect(Marks(c) == Names{"by-cy", "by-dan"});
}

void ARecreatedNamespaceDropsAllOldRequests(PromiseCluster& c) {
  WitnessRequests(c);
  c.SetPaused(true);
  for (const std::string_view name : {"a", "b"}) c.Add(Trigger{.name = name, .ns = "vault"});
  c.Edit("deployments/vault/a", kNewLabel, "bob");
  c.Remove("deployments/vault/b", "cy");
  c.Remove(kNamespace.Key("vault"));
  c.Add(kNamespace.Named("vault"));
  c.Add(Trigger{.name = "c", .ns = "vault"}, "dan");
  c.SetPaused(false);
  c.Rest();
  Expect(Marks(c) == Names{"by-dan"});
}

void ARequestOfADeletedObjectIsNeverListedAsFailed(PromiseCluster& c) {
  c.Apply({.objects = {kConfigMap.With("<user>")}, .synchronizes = false});
  c.RefuseWritesOf("ConfigMap");
  for (const std::string_view name : {"a", "b"}) c.AddTrigger(name);
  c.RemoveTrigger("a");
  Names failed;
  for (int second = 0; second < 90; ++second) {
    c.RunFor(1000);
    failed.merge(c.Failed());
  }
  Expect(failed == Names{"b"} && !c.HasQueuedWork());
}

// A deletion by a TTL label starts the rule `note`, but one by a generate rule does not.
void TheNextLeaderRunsRulesForAnExpiredObject(PromiseCluster& c) {
  c.Apply({});
  c.Apply({.objects = {kDatabase},
           .name = "note",
           .triggers = {"ConfigMap"},
           .label = "",
           .operations = kDeleteOnly,
           .synchronizes = false});
  c.AddTrigger("a");
  c.RemoveTrigger("a");
  Expect(c.GoesAtOnce(kConfigMap.Key()));
  AddWithTtl(c, "expired", R"("2020-01-01")");
  Expect(c.RunUntil([&c] { return !c.Has(kConfigMap.Key("expired")); }, kMinute));
  Expect(!c.Has(kDatabase.Key("expired")));
  c.Interrupt(Interruption::kCrash);
  c.Rest();
  Expect(c.Has(kDatabase.Key("expired")) && !c.Has(kDatabase.Key("a")));
}

void TheLatestTtlDecides(PromiseCluster& c) {
  for (const char* name : {"extended", "removed", "misspelt"}) AddWithTtl(c, name, R"("30s")");
  AddWithTtl(c, "shortened", R"("3d")");
  c.RunFor(kUntilListed);
  SetTtl(c, "extended", R"("12m")");
  SetTtl(c, "removed", "null");
  SetTtl(c, "misspelt", R"("soon")");
  SetTtl(c, "shortened", R"("30s")");
  c.RunFor(kMinute);
  Expect(!c.Has(kConfigMap.Key("shortened")));
  c.RunFor(10 * kMinute);  // the controller's longest timer
  Expect(c.Has(kConfigMap.Key("extended")));
  c.RunFor(kMinute);
  Expect(!c.Has(kConfigMap.Key("extended")));
  Expect(c.Has(kConfigMap.Key("removed")) && c.Has(kConfigMap.Key("misspelt")));
}

void ATtlExtensionCountsBeforeTheWatchShowsIt(PromiseCluster& c) {
  for (const char* name : {"extended", "unchanged"}) AddWithTtl(c, name, R"("10s")");
  c.RunFor(8000);
  c.Disturb({.lag = 10 * kMinute});  // only for the next event
  SetTtl(c, "extended", R"("3d")");
  c.Heal();
  c.RunFor(kMinute);
  Expect(c.Has(kConfigMap.Key("extended")) && !c.Has(kConfigMap.Key("unchanged")));
}

}  // namespace

void RunEventExamples() {
  Try<WithoutSynchronizeTheObjectIsTheTeams>(Generating());
  for (const bool synchronizes : {false, true})
    Try<TheObjectOfARuleForDeletionsOutlivesItsTrigger>(ClusterWide(), synchronizes);
  Try<ARuleForASubresourceRunsOnceForEachRequest>(ClusterWide());
  for (const Variants& variants : {Generating(), Mutating()}) {
    Try<ARuleSeesWhichObjectWasRequested>(variants);
    Try<DryRunsAndRejectedRequestsTriggerNothing>(variants);
    Try<WorkOutlastsAPauseAFailureAndACrash>(variants);
    Try<ARecreatedTriggerDropsTheOldCreationAndUpdates>(variants);
  }
  // A namespaced policy is deleted with its namespace.
  Try<ARecreatedNamespaceDropsAllOldRequests>(
      {{kClusterPolicy, kGeneratingPolicy, kMutatingClusterPolicy, kMutatingPolicy}});
  Try<ARequestOfADeletedObjectIsNeverListedAsFailed>(Classic());
  const Variants cleaning = Classic().With({.cleans_up = true});
  Try<TheNextLeaderRunsRulesForAnExpiredObject>(cleaning);
  Try<TheLatestTtlDecides>(cleaning);
  Try<ATtlExtensionCountsBeforeTheWatchShowsIt>(cleaning);
}

}  // namespace portcullis::simulation
