// A synchronized rule creates the objects that it wants, keeps them current and undoes edits.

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

// The policy clones each Secret in vault that has the label `share`, or each one at all in CEL.
std::string ListCloningPolicy(const PolicyKind& kind) {
  constexpr std::string_view kClassic = R"("rules":[{"name":"r",
      "match":{"any":[{"resources":{"kinds":["Deployment"]}}]},
      "generate":{"namespace":"{{request.namespace}}","synchronize":true,"cloneList":{
        "namespace":"vault","kinds":["v1/Secret"],"selector":{"matchLabels":{"share":"yes"}}}}}])";
  constexpr std::string_view kCel = R"x("evaluation":{"synchronize":{"enabled":true}},
      "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
        "resources":["deployments"],"operations":["CREATE","UPDATE"]}]},
      "variables":[{"name":"all","expression":"dyn(resource.List('v1', 'secrets', 'vault'))"}],
      "generate":[{"expression":"generator.Apply(request.namespace, variables.all.items)"}])x";
  return PolicyWithSpec("p", kind, kind.is_cel ? kCel : kClassic);
}

constexpr const char* kShareLabel = R"({"metadata":{"labels":{"share":"yes"}}})";

void ANewTriggerGetsItsObjectsAndThenNoMoreWrites(PromiseCluster& c) {
  c.Apply({{kConfigMap, kPassword, kPullSecret, kNamespace, kDatabase,
            kBinding.ForEach("<members>").With("<item>")}});
  c.Add(Trigger{.labels = R"("members":"one.two")"});
  Expect(c.Identities({kConfigMap, kPassword, kPullSecret, kNamespace, kDatabase}).size() == 5);
  Expect(c.BoundUsers() == Names{"one", "two"});
  c.Rest();
  c.Restart();
  c.Rest();
  Expect(c.CountWrites() == 7 && c.ListedAs(BacklogState::kUnclaimed).empty());
}

void ARuleSeesTheStoredTrigger(PromiseCluster& c) {
  c.Apply({{kConfigMap.With("<uid>"), kBinding.With("<user>")}});
  c.AddTrigger(Fill("%1a", {kRenamedPrefix}));
  Expect(c.Has(kBinding.Key()) && c.ValueOf(kConfigMap.Key()) == c.Uid(Trigger{}.Key()));
}

void AnOlderTriggerGetsNothingUntilItIsUpdated(PromiseCluster& c) {
  for (const std::string_view name : {"a", "b"}) c.AddTrigger(name);
  c.Apply({});
  c.Apply({{kConfigMap.With("edited")}});
  c.Restart();
  c.Rest();
  Expect(c.CountWrites() == 0);
  c.Label("a", "v", "second");
  Expect(c.Has(kConfigMap.Key("a")) && !c.Has(kConfigMap.Key("b")));
}

void GenerateExistingReachesOlderTriggers(PromiseCluster& c) {
  for (const std::string_view name : {"a", "b"}) c.AddTrigger(name);
  c.Apply({.objects = {kBinding}, .name = "later"});
  c.Apply({.reaches_existing = true});
  Expect(c.Has(kConfigMap.Key("a")) && c.Has(kConfigMap.Key("b")) && c.BoundUsers().empty());
}

void ARuleForCreationsIgnoresALaterLabel(PromiseCluster& c, bool says_so_in_condition) {
  Policy policy{.operations = kCreateOnly};
  if (says_so_in_condition) policy = {.when = Condition{"<request.operation>", "CREATE"}};
  c.AddTrigger("older");
  c.Apply(policy);
  c.Add(Trigger{.name = "unlabelled", .labels = R"("on":null)"});
  c.AddTrigger("a");
  c.Label("older", "v", "second");
  c.Label("unlabelled", "on", "yes");
  c.Restart();
  c.Rest();
  Expect(c.Has(kConfigMap.Key()) && c.CountWrites() == 1);
}

void ARuleForUpdatesStartsWithAnUpdate(PromiseCluster& c) {
  c.Apply({.objects = {kConfigMap.With("<v>")}, .operations = kUpdateOnly});
  c.AddTrigger("a");
  Expect(!c.Has(kConfigMap.Key()));
  c.Label("a", "v", "second");
  c.Restart();
  c.Remove(kConfigMap.Key());
  Expect(c.ValueOf(kConfigMap.Key()) == "second");
  c.RemoveTrigger("a");
  Expect(c.GoesAtOnce(kConfigMap.Key()));
}

void ATriggerFromAnOutageGetsItsObjects(PromiseCluster& c, bool synchronizes) {
  c.Apply({.synchronizes = synchronizes});
  c.StopReplicas();
  c.AddTrigger("a");
  c.Lead();
  Expect(c.Has(kConfigMap.Key()));
}

void APauseStopsAllWritesAndLosesNothing(PromiseCluster& c) {
  c.Apply({{kBinding.With("<name>-<v>")}});
  for (const std::string_view name : {"a", "b"}) c.AddTrigger(name);
  c.SetPaused(true);
  c.Label("a", "v", "second");
  c.RemoveTrigger("b");
  c.AddTrigger("c");
  c.Restart();
  c.Rest();
  Expect(c.CountWrites() == 2);
  c.SetPaused(false);
  Expect(c.BoundUsers() == Names{"a-second", "c-first"});
}

void ObjectsFollowTheirTriggerRuleAndSource(PromiseCluster& c, bool is_for_creations,
                                            bool is_in_outage) {
  const auto policy = [=](std::string_view value) {
    return Policy{.objects = {kConfigMap.With(value), kBinding.With("<v>"), kPullSecret},
                  .operations = is_for_creations ? kCreateOnly : ""};
  };
  c.Apply(policy("<lookup>"));
  c.AddTrigger("a");
  if (is_in_outage) c.StopReplicas();
  c.Label("a", "v", "second");
  c.SetValue(kPullSecret.In("vault"), "rotated");
  c.SetValue(kLookup, "changed");
  c.Lead();
  Expect(c.ValueOf(kConfigMap.Key()) == "changed" && c.BoundUsers() == Names{"second"});
  Expect(c.ValueOf(kPullSecret.Key()) == "rotated");
  if (is_in_outage) c.StopReplicas();
  c.Apply(policy("edited"));
  c.Lead();
  Expect(c.ValueOf(kConfigMap.Key()) == "edited");
}

void EditsAreUndoneEveryTime(PromiseCluster& c) {
  const std::string key = kConfigMap.Key();
  const auto is_restored = [&] { return c.ValueOf(key) == "made" && PolicyOf(c.Find(key)) == "p"; };
  c.Apply({.operations = R"(["CREATE","UPDATE"])"});
  c.AddTrigger("a");
  for (int round = 0; round < 2; ++round) {
    for (const char* patch : {R"({"data":{"v":"edited"}})", R"({"data":null})",
                              R"({"metadata":{"labels":null},"data":{"v":"edited"}})"}) {
      c.Edit(key, patch);
      Expect(is_restored());
    }
    c.Remove(key);
    Expect(is_restored());
    c.StallGeneratedWatches(200);
    c.Delete(key);  // `kubectl replace --force` sends these two requests
    c.Add(kConfigMap.Named("a").With("forced"));
    Expect(is_restored());
    c.Restart();
  }
}

void AnEditInAnOutageIsUndoneUnlessItRemovesTheLabels(PromiseCluster& c, bool removes_labels) {
  c.Apply({});
  c.AddTrigger("a");
  c.StopReplicas();
  c.SetValue(kConfigMap, "edited");
  if (removes_labels) c.Edit(kConfigMap.Key(), R"({"metadata":{"labels":null}})");
  c.Lead();
  // Nothing shows the new leader that an object without labels was generated.
  Expect(c.ValueOf(kConfigMap.Key()) == (removes_labels ? "edited" : "made") && c.Held().empty());
  Expect(c.Failed() == (removes_labels ? Names{"a"} : Names{}));
}

void AnEditOfATerminatingObjectIsUndone(PromiseCluster& c) {
  const std::string key = kConfigMap.Key();
  c.Apply({});
  c.AddTrigger("a");
  c.Edit(key, R"({"metadata":{"finalizers":["example.com/keep"]}})");
  c.Remove(key);
  c.SetValue(kConfigMap, "edited");
  Expect(c.ValueOf(key) == "made");
  c.Edit(key, R"({"metadata":{"finalizers":null}})");
  Expect(c.Has(key));
}

void ACloneGetsNoFinalizerOrTrackingMark(PromiseCluster& c) {
  c.Edit(kPullSecret.In("vault").Key(), R"({"metadata":{"finalizers":["example.com/keep"],
      "annotations":{"argocd.argoproj.io/tracking-id":"vault"}}})");
  c.Apply({{kPullSecret}});
  c.AddTrigger("a");
  const Value clone = c.Find(kPullSecret.Key());
  Expect(ValueIn(clone) == "made" && !HasFinalizers(clone) &&
         !HasAnnotation(clone, "argocd.argoproj.io/tracking-id"));
}

// The trigger is older than the policy, so only its earlier update says that it gets the clone.
void ACloneReturnsWithItsSource(PromiseCluster& c) {
  c.AddTrigger("a");
  c.Apply({{kPullSecret}});
  c.Label("a", "v", "second");
  c.Remove(kPullSecret.In("vault").Key());
  c.Rest();
  Expect(c.WritesOf(kPullSecret.Key()) == 2 && !c.Has(kPullSecret.Key()));
  c.Restart();
  c.Add(kPullSecret.In("vault").With("back"));
  Expect(c.ValueOf(kPullSecret.Key()) == "back");
}

void AnObjectComesOnceItsSourceOrNamespaceDoes(PromiseCluster& c) {
  c.Remove(kPullSecret.In("vault").Key());
  c.Add(kNamespace.Named("bank"));
  c.Remove(kNamespace.Key("bank"));
  c.Apply({{kPullSecret}});
  c.Apply({.objects = {kConfigMap.In("bank")}, .name = "elsewhere"});
  c.AddTrigger("a");
  c.Rest();
  Expect(c.CountWrites() == 0);
  c.Add(kPullSecret.In("vault"));
  c.Add(kNamespace.Named("bank"));
  c.Rest();
  Expect(c.Has(kPullSecret.Key()) && c.Has(kConfigMap.In("bank").Key()));
}

void ClonesOfAListFollowTheirSources(PromiseCluster& c) {
  const Manifest source = kPullSecret.In("vault");
  c.Edit(source.Key(), kShareLabel);
  c.Add(ListCloningPolicy(c.kind()));
  c.AddTrigger("a");
  c.Add(Trigger{.ns = "vault"});
  c.SetValue(source, "rotated");
  Expect(c.ValueOf(kPullSecret.Key()) == "rotated");
  c.Add(source.Named("later"));
  c.Edit(source.Named("later").Key(), kShareLabel);
  Expect(c.Has("secrets/shop/later"));
  c.Remove(source.Named("later").Key());
  c.Remove(Trigger{.ns = "vault"}.Key());
  c.Rest();
  Expect(!c.Has("secrets/shop/later") && c.Has(kPullSecret.Key()) && c.WritesOf(source.Key()) == 0);
}

// Each run of a rule begins by reading its trigger.
void ASecretOutsideACloneListRunsNoRule(PromiseCluster& c) {
  c.Add(ListCloningPolicy(c.kind()));
  c.AddTrigger("a");
  const auto runs_for = [&c](const std::string& patch) {
    const unsigned before = c.observations().trigger_reads;
    c.Patch(kPullSecret.In("vault").Key(), patch);
    c.RunFor(1000);
    return c.observations().trigger_reads != before;
  };
  Expect(!runs_for(R"({"stringData":{"v":"second"}})"));
  Expect(runs_for(kShareLabel) && c.ValueOf(kPullSecret.Key()) == "second");
}

void ARefusedObjectStopsNeitherTheOthersNorTheirRevocation(PromiseCluster& c) {
  c.Apply({{kBinding.ForEach("<members>").With("<item>")}});
  c.RefuseWritesOf("bad");
  c.Add(Trigger{.labels = R"("members":"bad.kept.revoked")"});
  c.Rest();
  Expect(c.BoundUsers() == Names{"kept", "revoked"} && c.Failed() == Names{"a"});
  c.Label("a", "members", "bad.kept");
  Expect(c.GoesAtOnce(kBinding.Key("revoked")));
  c.StopReplicas();
  c.Refuse({});
  c.Lead();
  Expect(c.BoundUsers() == Names{"bad", "kept"} && c.Failed().empty());
}

// The seed says how many objects exist at the time of the crash.
void ANewLeaderCompletesATriggerAfterACrash(PromiseCluster& c) {
  const Policy policy{.objects = {kClaim, kPassword, kBinding, kPullSecret},
                      .operations = kCreateOnly};
  c.Apply(policy);
  c.Create(Trigger{}.Json());
  Expect(c.RunUntil([&c] { return c.CountWrites() >= c.seed(); }));
  c.Interrupt(Interruption::kCrash);
  c.Rest();
  Expect(c.Identities(policy.objects).size() == 4 && c.CountWrites() == 4);
}

void AGeneratedObjectStartsNoRule(PromiseCluster& c) {
  c.Apply({.objects = {kConfigMap.Named("<name>-copy")}, .triggers = {"ConfigMap"}, .label = ""});
  c.Add(kConfigMap.Named("a"));
  c.Restart();
  c.Rest();
  Expect(c.Has("configmaps/shop/a-copy") && c.CountWrites() == 1);
}

void AStoredRuleWithoutANameHasObjectsLikeAnyOther(PromiseCluster& c) {
  c.Add(Replaced(PolicyJson({}, c.kind()), "configmaps-0", ""));
  c.AddTrigger("a");
  c.Restart();
  Expect(c.Has(kConfigMap.Key()));
  c.RemoveTrigger("a");
  Expect(c.GoesAtOnce(kConfigMap.Key()));
}

// Changes and deletes ConfigMaps for several causes, and returns the message that each one needs.
std::vector<std::string> CauseUpdatesAndDeletions(PromiseCluster& c) {
  c.Apply({});
  for (const std::string_view name : {"a", "b", "c"}) c.AddTrigger(name);
  if (!c.kind().mutates) c.SetValue(kConfigMap, "edited");
  c.Apply({{kConfigMap.With("second")}});
  c.Label("a", "on", "");
  c.RemoveTrigger("b");
  c.RemovePolicy();
  c.Edit(kLookup.Key(), R"({"metadata":{"labels":{"cleanup.kyverno.io/ttl":"1s"}}})");
  c.Rest();
  std::vector<std::string> out;
  for (const Write& write : c.server().log()) {
    if (IsByControllers(write) && write.resource->kind == "ConfigMap" && !write.before.is_null())
      out.push_back(Fill("%1 an object: %2",
                         {write.after.is_null() ? "deleted" : "updated", Described(write.before)}));
  }
  return out;
}

void TheLogExplainsEachDeletionAndOverwrite() {
  for (const PolicyKind& kind : {kClusterPolicy, kGeneratingPolicy, kMutatingClusterPolicy}) {
    std::FILE* const file = std::tmpfile();
    std::vector<std::string> written;
    {
      telemetry::Log log(fileno(file), telemetry::LogFormat::kJson);
      PromiseCluster cluster(kind, {.cleans_up = true}, 1, log);
      written = CauseUpdatesAndDeletions(cluster);
    }
    std::rewind(file);
    std::vector<std::string> explained;
    base::Arena arena;
    for (std::string line(4096, '\0'); std::fgets(line.data(), 4096, file) != nullptr;) {
      const Value entry = json::Parse(line.data(), arena).value_or(Value::EmptyMap());
      const std::string_view message = entry.StringAt("message");
      if ((message == "deleted an object" || message == "updated an object") &&
          !(entry.StringAt("reason").empty() && entry.StringAt("ttl").empty()))
        explained.push_back(Fill("%1: %2", {message, entry.StringAt("object")}));
    }
    std::fclose(file);
    Expect(written.size() >= (kind.mutates ? 4U : 8U) &&
           std::ranges::is_permutation(explained, written));
  }
}

}  // namespace

void RunFollowingExamples() {
  Try<ANewTriggerGetsItsObjectsAndThenNoMoreWrites>(ClusterWide());
  Try<ARuleSeesTheStoredTrigger>(Generating());
  Try<AnOlderTriggerGetsNothingUntilItIsUpdated>(Generating());
  Try<GenerateExistingReachesOlderTriggers>(Generating());
  Try<ARuleForUpdatesStartsWithAnUpdate>(ClusterWide());
  for (const bool flag : {false, true}) {
    Try<ARuleForCreationsIgnoresALaterLabel>(ClusterWide(), flag);
    Try<ATriggerFromAnOutageGetsItsObjects>(Generating(), flag);
    Try<AnEditInAnOutageIsUndoneUnlessItRemovesTheLabels>(
        ClusterWide().With({.kyverno_compat = true}), flag);
    for (const bool is_in_outage : {false, true})
      Try<ObjectsFollowTheirTriggerRuleAndSource>(ClusterWide(), flag, is_in_outage);
  }
  Try<APauseStopsAllWritesAndLosesNothing>(ClusterWide());
  Try<EditsAreUndoneEveryTime>(Generating().With({.kyverno_compat = true}));
  Try<AnEditOfATerminatingObjectIsUndone>(ClusterWide());
  Try<ACloneGetsNoFinalizerOrTrackingMark>(ClusterWide());
  Try<ACloneReturnsWithItsSource>(ClusterWide());
  Try<AnObjectComesOnceItsSourceOrNamespaceDoes>(ClusterWide());
  Try<ClonesOfAListFollowTheirSources>(ClusterWide());
  Try<ASecretOutsideACloneListRunsNoRule>(Classic());
  Try<ARefusedObjectStopsNeitherTheOthersNorTheirRevocation>(Generating());
  Try<ANewLeaderCompletesATriggerAfterACrash>(ClusterWide().Seeds(3));
  Try<AGeneratedObjectStartsNoRule>(ClusterWide());
  Try<AStoredRuleWithoutANameHasObjectsLikeAnyOther>(Classic());
  Run<TheLogExplainsEachDeletionAndOverwrite>();
}

}  // namespace portcullis::simulation
