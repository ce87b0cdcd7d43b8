// Whose object it is: a rule leaves the objects of others alone, a tenant's policy gets none of the
// platform's, and a new trigger of an old name inherits no data.

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "background/cluster/objects.h"
#include "json/json.h"
#include "promise_cluster.h"

namespace portcullis::simulation {
namespace {

void CopyAs(PromiseCluster& c, const std::string& key, std::string_view name,
            bool keeps_managed_fields) {
  base::Arena& arena = c.server().arena();
  c.Restore(background::WithMetadata(c.Find(key), "name", doc::MakeString(arena, name), arena),
            keeps_managed_fields, "velero");
}

void ARuleLeavesTheObjectsOfOthersAlone(PromiseCluster& c) {
  c.Add(kConfigMap.Named("a").With("own"));
  c.Apply({});
  for (const std::string_view name : {"a", "b"}) c.AddTrigger(name);
  c.Label("a", "v", "second");
  c.Rest();
  Expect(c.Failed() == Names{"a"} && c.Has(kConfigMap.Key("b")));
  c.Restart();
  c.RemoveTrigger("a");
  c.RemovePolicy();
  c.Rest();
  Expect(c.WritesOf(kConfigMap.Key()) == 0);
}

// For the trigger `pull` in `ns`, the clone's name and namespace are those of the source.
Policy CloningFrom(std::string_view ns) {
  return {{Manifest{.kind = "Secret", .ns = "<namespace>", .source_ns = ns, .source = "pull"}}};
}

void ARuleLeavesItsSourceAlone(PromiseCluster& c) {
  c.Apply(CloningFrom("vault"));
  const Trigger beside_source{.name = "pull", .ns = "vault"};
  c.Add(beside_source);
  c.AddTrigger("pull");
  Expect(c.Has(kPullSecret.Key()));
  c.Restart();
  c.Remove(beside_source.Key());
  c.RemovePolicy();
  c.Rest();
  Expect(c.WritesOf(kPullSecret.In("vault").Key()) == 0);
}

void ACloneThatBecomesTheSourceOutlivesItsTrigger(PromiseCluster& c) {
  c.Add(kNamespace.Named("bank"));
  c.Apply(CloningFrom("vault"));
  for (const std::string_view ns : {"shop", "bank"}) c.Add(Trigger{.name = "pull", .ns = ns});
  c.Apply(CloningFrom("shop"));
  c.SetValue(kPullSecret, "second");
  c.Remove(kPullSecret.In("vault").Key());
  c.RemoveTrigger("pull");
  c.Rest();
  Expect(c.ValueOf("secrets/shop/pull") == "second" && c.ValueOf("secrets/bank/pull") == "second");
}

void ARuleLeavesCopiesAlone(PromiseCluster& c) {
  c.Apply({});
  Names copies;
  for (const std::string_view name : {"a", "b", "c"}) {
    c.AddTrigger(name);
    for (const bool keeps_managed_fields : {false, true}) {
      const std::string copy = Fill("%1-%2", {keeps_managed_fields ? "backup" : "copy", name});
      CopyAs(c, kConfigMap.Key(name), copy, keeps_managed_fields);
      copies.insert(kConfigMap.Key(copy));
    }
  }
  c.Apply({{kConfigMap.With("edited")}});
  c.RemoveTrigger("a");
  c.Label("b", "on", "");
  c.Restart();
  c.RemovePolicy();
  c.Rest();
  for (const std::string_view name : {"a", "b", "c"}) Expect(!c.Has(kConfigMap.Key(name)));
  for (const std::string& key : copies) Expect(c.WritesOf(key) == 0 && c.IsListed(key));
}

// The copy's managedFields are as new as the copy itself, so their times prove nothing.
void ACopyOfANewObjectStays(PromiseCluster& c, bool is_access) {
  const Manifest object = is_access ? kBinding : kClaim;
  c.Apply({{object}});
  c.Create(Trigger{}.Json());
  Expect(c.RunUntil([&] { return c.Has(object.Key()); }));
  CopyAs(c, object.Key(), "copy", /*keeps_managed_fields=*/true);
  c.Interrupt(Interruption::kCrash);
  c.RemoveTrigger("a");
  c.Rest();
  Expect(!c.Has(object.Key()));
  Expect(c.WritesOf(object.Key("copy")) == 0 && c.IsListed(object.Key("copy")));
}

void AMutatedCopyStaysACopy(PromiseCluster& c) {
  c.Apply({});
  c.AddTrigger("a");
  CopyAs(c, kConfigMap.Key(), "copy", /*keeps_managed_fields=*/false);
  c.Apply({.name = "mark", .kind = kMutatingClusterPolicy, .triggers = {"Job"}});
  c.Add(Trigger{.name = "job", .kind = "Job"});
  c.RemoveTrigger("a");
  c.Rest();
  Expect(!c.Has(kConfigMap.Key()) && c.Has("configmaps/shop/copy"));
  Expect(c.WritesOf("configmaps/shop/copy") == 1);
}

// A user gives own objects the labels of the rule's objects for a trigger that is then deleted.
void ForgedLabelsObtainNoCloneAndDeleteNothing(PromiseCluster& c) {
  c.Add(kNamespace.Named("bank"));
  c.Apply({{kPullSecret}});
  c.AddTrigger("a");
  const std::string labels =
      Fill(R"({"metadata":{"labels":%1}})", {json::ToString(LabelsOf(c.Find(kPullSecret.Key())))});
  const std::vector<Manifest> forged = {kPullSecret.In("bank"), kPullSecret.Named("other")};
  for (const Manifest& object : forged) {
    c.Add(object.With("own"));
    c.Edit(object.Key(), labels);
  }
  c.SetValue(kPullSecret.In("vault"), "rotated");
  c.RemoveTrigger("a");
  c.Rest();
  for (const Manifest& object : forged) Expect(c.ValueOf(object.Key()) == "own");
}

void ATeamThatOptsOutKeepsItsOwnObjectOfThatName(PromiseCluster& c) {
  c.Apply({});
  c.AddTrigger("a");
  c.Label("a", "on", "");
  c.Add(kConfigMap.Named("a").With("own"));
  c.Restart();
  c.Label("a", "on", "yes");
  c.RemoveTrigger("a");
  c.Rest();
  Expect(c.ValueOf(kConfigMap.Key()) == "own");
}

void AnObjectThatIsAppliedInItsGracePeriodStays(PromiseCluster& c, bool has_leader) {
  c.Apply({});
  for (const std::string_view name : {"a", "b"}) c.AddTrigger(name);
  c.RemovePolicy();
  if (!has_leader) c.StopReplicas();
  c.ApplyManifestOver(kConfigMap.Key());
  c.Lead();
  c.Rest();
  Expect(c.IsListed(kConfigMap.Key()) && !c.Has(kConfigMap.Key("b")));
  c.Restart();
  c.RemoveTrigger("a");
  c.Rest();
  Expect(c.WritesOf(kConfigMap.Key()) == 1);
}

void ARestoredTenantKeepsItsDataAndFollowsAgain(PromiseCluster& c, bool keeps_managed_fields) {
  const Policy policy{{kClaim, kPassword, kBinding.With("<v>"), kPullSecret}};
  c.Apply(policy);
  c.AddTrigger("a");
  const std::string password = c.ValueOf(kPassword.Key());
  std::vector<Value> backup = {c.Find(Trigger{}.Key())};
  for (const Manifest& object : policy.objects) backup.push_back(c.Find(object.Key()));
  c.RemoveTrigger("a");
  c.SetValue(kPullSecret.In("vault"), "rotated");
  c.SetPaused(true);
  for (const Value& object : backup) c.Restore(object, keeps_managed_fields, "velero");
  const Names restored = c.Identities({kClaim, kPassword});
  c.SetPaused(false);
  c.Label("a", "v", "second");
  c.Rest();
  Expect(c.Identities({kClaim, kPassword}) == restored && c.ValueOf(kPassword.Key()) == password);
  Expect(c.BoundUsers() == Names{"second"} && c.ValueOf(kPullSecret.Key()) == "rotated");
}

void ANamespacedPolicyNeitherKeepsNorTakesAClusterWideObject(PromiseCluster& c) {
  const Policy platform{
      .objects = {kBinding, kPassword}, .name = "platform", .kind = kClusterPolicy};
  c.Apply(platform);
  c.AddTrigger("a");
  const Names before = c.Identities({kBinding});
  c.Apply({.objects = {kBinding.With("tenant"), kPassword.With("tenant")},
           .label = "",
           .reaches_existing = true});
  c.Rest();
  Expect(c.CountWrites() == 2);
  c.Label("a", "on", "");
  c.Rest();
  Expect(!before.contains(c.Uid(kBinding.Key())) && c.WritesOf(kPassword.Key()) == 1);
}

void ANamespacedPolicyWritesOnlyItsNamespace(PromiseCluster& c) {
  c.Add(kLookup.In("vault"));
  c.Apply({});
  // A Policy that may generate elsewhere does not load, and the CEL mutation names no namespace.
  if (!c.kind().is_cel && c.kind().mutates) {
    c.Apply({.objects = {kConfigMap.In("")}, .name = "everywhere"});
  } else if (c.kind().is_cel && !c.kind().mutates) {
    c.Apply({.objects = {kConfigMap.In("vault").Named("other")}, .name = "elsewhere"});
    c.Apply({.objects = {Manifest{.kind = "PersistentVolume"}}, .name = "wide"});
  }
  c.Add(Trigger{.name = "b", .ns = "vault"});
  c.AddTrigger("a");
  c.Rest();
  Expect(c.WritesOf(c.kind().mutates ? kLookup.Key() : kConfigMap.Key()) != 0);
  Expect(!c.Has(kConfigMap.Key("b")));
  Expect(std::ranges::none_of(c.server().log(), [](const Write& write) {
    return IsByControllers(write) && !IsInternal(write) &&
           MetadataField(write.object(), "namespace") != "shop";
  }));
}

void ANamespacedPolicyReadsOnlyItsNamespace(PromiseCluster& c) {
  // The policy with the number N generates the ConfigMap N, or adds the label N, if its read works.
  struct Read {
    std::string_view number, path, cel;
  };
  c.Add(kConfigMap.Named("private").In("vault"));
  for (const auto& [number, path, cel] :
       {Read{"1", "namespaces/shop/configmaps/lookup", "'configmaps', 'lookup'"},
        Read{"2", "namespaces/vault/configmaps/private", "'configmaps', 'private'"},
        Read{"3", "namespaces/vault", "'namespaces', 'vault'"}}) {
    const std::string json = PolicyJson({.objects = {kConfigMap.Named(number)},
                                         .name = number,
                                         .when = {{"<lookup>", "made", false}}},
                                        c.kind());
    c.Add(c.kind().is_cel
              ? Replaced(json, "'configmaps', 'lookup').data.v", Fill("%1).metadata.name", {cel}))
              : Replaced(Replaced(json, "found.data.v", "found.metadata.name"),
                         R"("configMap":{"namespace":"shop","name":"lookup"})",
                         Fill(R"x("apiCall":{"urlPath":"/api/v1/{{to_string('%1')}}"})x", {path})));
  }
  c.AddTrigger("a");
  c.Rest();
  Expect(c.CountWrites() == 1 &&
         c.WritesOf(c.kind().mutates ? kLookup.Key() : kConfigMap.Key("1")) == 1);
}

constexpr Trigger kOldTeam{.kind = "Team"};
constexpr Trigger kNewTeam{.kind = "Team", .labels = R"("v":"second")"};

// The seed chooses how soon the new team follows the old one.
void ANewTriggerOfAnOldNameInheritsNoData(PromiseCluster& c) {
  const std::vector<Manifest> data = {kClaim, kPassword, kDatabase};
  c.Apply({.objects = data, .triggers = {"Team"}});
  c.Add(kOldTeam);
  const Names before = c.Identities(data);
  const std::string password = c.ValueOf(kPassword.Key());
  c.Delete(kOldTeam.Key());
  c.RunFor((c.seed() - 1) * 30);
  c.Add(kNewTeam);
  c.Rest();
  Expect(c.Identities(data) == before);
  for (const Manifest& old : data) {
    Expect(TriggerUidOf(c.Find(old.Key())) != c.Uid(kNewTeam.Key()));
    c.Remove(old.Key());
  }
  c.Rest();
  for (const std::string& one : c.Identities(data)) Expect(!before.contains(one));
  Expect(c.ValueOf(kPassword.Key()) != password);
}

// The reads for the old team are so slow that its claim is created after the new team.
void ANewTriggerInheritsNoDataThatIsYoungerThanItself(PromiseCluster& c) {
  c.Apply({.objects = {kClaim}, .triggers = {"Team"}});
  c.HoldAnswers([] { return std::uint64_t{2000}; });
  Expect(c.Create(kOldTeam.Json()).ok());
  c.RunFor(500);
  c.Delete(kOldTeam.Key());
  Expect(c.Create(kNewTeam.Json()).ok());
  Expect(c.RunUntil([&c] { return c.Has(kClaim.Key()); }));
  c.HoldAnswers({});
  c.Rest();
  Expect(TriggerUidOf(c.Find(kClaim.Key())) != c.Uid(kNewTeam.Key()) && c.IsListed(kClaim.Key()));
}

// The slow admission makes the claim look restored, and no leader learns that it has created it.
void ANewTriggerInheritsNoDataThatLooksRestored(PromiseCluster& c) {
  c.Apply({.objects = {kClaim, kBinding.With("<v>")}, .triggers = {"Team"}});
  c.DelayWritesOf(kClaim.kind, 3000);
  Expect(c.Create(kOldTeam.Json()).ok());
  const std::string old_team = c.Uid(kOldTeam.Key());
  c.RunFor(1000);
  c.Delete(kOldTeam.Key());
  c.RunFor(1900);
  c.Disturb({.lost_answers = 100});
  Expect(c.RunUntil([&c] { return c.Has(kClaim.Key()); }));
  c.Heal();
  c.Add(kNewTeam);
  c.Rest();
  Expect(TriggerUidOf(c.Find(kClaim.Key())) == old_team && c.IsListed(kClaim.Key()));
  Expect(c.BoundUsers().empty());
}

// The backup of a team is older than the slowest admission. A Namespace's backup may have any age.
void ARestoredClusterScopedTriggerAdoptsItsData(PromiseCluster& c, bool is_namespace) {
  const Trigger trigger{.kind = is_namespace ? "Namespace" : "Team", .ns = ""};
  const Manifest claim = kClaim.In(is_namespace ? "a" : "shop");
  c.Apply({.objects = {claim}, .triggers = {trigger.kind}});
  c.Add(trigger);
  const std::vector<Value> backup = {c.Find(trigger.Key()), c.Find(claim.Key())};
  c.Remove(trigger.Key());
  if (!is_namespace) c.Rest();
  c.SetPaused(true);
  for (const Value& object : backup) c.Restore(object, /*keeps_managed_fields=*/true, "velero");
  const std::string restored = c.Uid(claim.Key());
  c.SetPaused(false);
  Expect(!restored.empty() && c.Uid(claim.Key()) == restored);
  Expect(TriggerUidOf(c.Find(claim.Key())) == c.Uid(trigger.Key()));
}

void ANewTriggerInheritsWithinItsOwnNamespace(PromiseCluster& c) {
  c.Apply({{kClaim, kPassword}});
  c.AddTrigger("a");
  const Names before = c.Identities({kClaim, kPassword});
  c.StopReplicas();
  c.RemoveTrigger("a");
  c.AddTrigger("a");
  c.Lead();
  c.Rest();
  Expect(c.Identities({kClaim, kPassword}) == before);
  Expect(TriggerUidOf(c.Find(kClaim.Key())) == c.Uid(Trigger{}.Key()));
}

// The old Namespace must stay if a classic rule for CREATE made it. Otherwise the new team is older
// than 30 seconds when a leader first sees it.
void ANewTriggerGetsNoAccessWhileItsPredecessorsDataRemains(PromiseCluster& c, bool must_stay) {
  c.Apply({.objects = {kNamespace, kBinding.In("<name>").With("<v>")},
           .triggers = {"Team"},
           .operations = must_stay ? kCreateOnly : ""});
  c.Add(kOldTeam);
  const Names before = c.Identities({kNamespace});
  if (!must_stay) c.StopReplicas();
  c.Remove(kOldTeam.Key());
  c.Add(kNewTeam);
  c.RunFor(kMinute);
  c.Lead();
  c.Rest();
  Expect(c.Identities({kNamespace}) == before && c.IsListed(kNamespace.Key()));
  Expect(c.BoundUsers().empty() && c.WritesOf(kBinding.In("a").Key()) == 2);
  c.Remove(kNamespace.Key());
  c.Rest();
  Expect(c.Identities({kNamespace}) != before && c.BoundUsers() == Names{"second"});
}

}  // namespace

void RunOwnershipExamples() {
  Try<ARuleLeavesTheObjectsOfOthersAlone>(Generating());
  Try<ARuleLeavesItsSourceAlone>(ClusterWide());
  Try<ACloneThatBecomesTheSourceOutlivesItsTrigger>(ClusterWide());
  Try<ARuleLeavesCopiesAlone>(Generating());
  Try<AMutatedCopyStaysACopy>(ClusterWide());
  Try<ForgedLabelsObtainNoCloneAndDeleteNothing>(ClusterWide());
  Try<ATeamThatOptsOutKeepsItsOwnObjectOfThatName>(ClusterWide());
  for (const bool flag : {false, true}) {
    Try<ACopyOfANewObjectStays>(ClusterWide().Seeds(3), flag);
    Try<AnObjectThatIsAppliedInItsGracePeriodStays>(ClusterWide(), flag);
    Try<ARestoredTenantKeepsItsDataAndFollowsAgain>(ClusterWide(), flag);
    Try<ARestoredClusterScopedTriggerAdoptsItsData>(ClusterWide(), flag);
  }
  Try<ANamespacedPolicyNeitherKeepsNorTakesAClusterWideObject>(Namespaced());
  Try<ANamespacedPolicyWritesOnlyItsNamespace>(
      {{kTenantPolicy, kTenantGeneratingPolicy, kMutatingTenantPolicy, kTenantMutatingPolicy}});
  Try<ANamespacedPolicyReadsOnlyItsNamespace>(
      {{kTenantPolicy, kTenantGeneratingPolicy, kTenantMutatingPolicy}});
  Try<ANewTriggerInheritsNoDataThatIsYoungerThanItself>(ClusterWide());
  Try<ANewTriggerInheritsNoDataThatLooksRestored>(ClusterWide());
  Try<ANewTriggerOfAnOldNameInheritsNoData>(ClusterWide().Seeds(3));
  Try<ANewTriggerInheritsWithinItsOwnNamespace>(ClusterWide());
  Try<ANewTriggerGetsNoAccessWhileItsPredecessorsDataRemains>(ClusterWide(), /*must_stay=*/false);
  Try<ANewTriggerGetsNoAccessWhileItsPredecessorsDataRemains>(Classic(), /*must_stay=*/true);
}

}  // namespace portcullis::simulation
