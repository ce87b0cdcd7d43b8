// When an object that nobody wants is deleted: each cell of the contract's table, and the objects
// that stay although the table would delete them.

#include <array>
#include <cstdint>
#include <cstdio>
#include <ctime>
#include <functional>
#include <initializer_list>
#include <source_location>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "go/time.h"
#include "promise_cluster.h"

namespace portcullis::simulation {
namespace {

enum Fate : std::uint8_t { kAtOnce, kAfterGrace, kNever };

// When each sort of object is deleted.
struct Fates {
  Fate storage;  // claims, volumes and Namespaces
  Fate password;
  Fate custom;
  Fate cloned_custom;
  Fate binding;
  Fate cloned_secret;
  Fate cloned_other;
  Fate other;
};

constexpr Fates kAfterDeletionOfTrigger{kAfterGrace, kAfterGrace, kAfterGrace, kAfterGrace,
                                        kAtOnce,     kAtOnce,     kAtOnce,     kAtOnce};
constexpr Fates kAllStay{kNever, kNever, kNever, kNever, kNever, kNever, kNever, kNever};
constexpr Fates kAfterChangeOfTrigger{.storage = kNever,
                                      .password = kNever,
                                      .custom = kAfterGrace,
                                      .cloned_custom = kAfterGrace,
                                      .binding = kAtOnce,
                                      .cloned_secret = kAtOnce,
                                      .cloned_other = kAtOnce,
                                      .other = kAtOnce};
constexpr Fates kAfterChangeOfRule{.storage = kNever,
                                   .password = kNever,
                                   .custom = kAfterGrace,
                                   .cloned_custom = kAfterGrace,
                                   .binding = kAfterGrace,
                                   .cloned_secret = kAfterGrace,
                                   .cloned_other = kAfterGrace,
                                   .other = kAfterGrace};

constexpr Fates With(Fates fates, Fate fate, std::initializer_list<Fate Fates::*> sorts) {
  for (const auto sort : sorts) fates.*sort = fate;
  return fates;
}

constexpr Fates WithAccess(Fates fates, Fate fate) {
  return With(fates, fate, {&Fates::binding, &Fates::cloned_secret});
}

constexpr Fates kAfterChangeOfLookup =
    With(kAfterChangeOfRule, kNever, {&Fates::custom, &Fates::other});
constexpr Fates kAfterDeletionOfPolicy =
    With(kAfterChangeOfRule, kNever,
         {&Fates::cloned_custom, &Fates::cloned_secret, &Fates::cloned_other});

// A policy that generates every sort of object for the trigger `a`.
class EverySort {
 public:
  EverySort(PromiseCluster& c, Policy given, const Trigger& trigger = {})
      : policy(std::move(given)), c_(c) {
    sorts_ = {{kClaim, &Fates::storage},
              {kPassword, &Fates::password},
              {kDatabase, &Fates::custom},
              {kBinding, &Fates::binding},
              {kConfigMap, &Fates::other}};
    if (!c.kind().is_namespaced) {
      sorts_.insert(sorts_.end(), {{kNamespace, &Fates::storage},
                                   {Manifest{.kind = "PersistentVolume"}, &Fates::storage},
                                   {kPullSecret, &Fates::cloned_secret},
                                   {CloneOf("PersistentVolumeClaim"), &Fates::storage},
                                   {CloneOf("ConfigMap"), &Fates::cloned_other}});
      // The simulation loads no CRD with the policies, which a classic `clone` would need.
      if (c.kind().is_cel) sorts_.emplace_back(CloneOf("Database"), &Fates::cloned_custom);
    }
    policy.objects.clear();
    for (const auto& [object, sort] : sorts_) policy.objects.push_back(object);
    c.Apply(policy);
    c.Add(trigger);
    c.RunFor(kGracePeriod);
    Expect(c.Identities(policy.objects).size() == sorts_.size());
    StartClock();
  }

  // The cause of the deletions takes effect now.
  void StartClock() { start_ = c_.now(); }
  // Each of these plays `cause` while the controllers cannot act, and then lets them act again.
  void InOutage(const std::function<void()>& cause) {
    c_.StopReplicas();
    cause();
    StartClock();
    c_.StartReplicas();
  }
  void InPause(const std::function<void()>& cause) {
    c_.SetPaused(true);
    cause();
    StartClock();
    c_.Pause(false);
  }

  // Also expects that the backlog shows each object that stays.
  void ExpectFates(const Fates& fates, std::source_location at = std::source_location::current()) {
    c_.Rest();
    for (const auto& [object, sort] : sorts_) {
      const Fate fate = FateOf(object.Key());
      const bool is_right = fate == fates.*sort && (fate != kNever || c_.IsListed(object.Key()));
      Expect(is_right, at);
      constexpr std::array kTexts = {"goes at once", "goes after the grace period", "stays"};
      if (!is_right)
        std::printf("  %s %s%s\n", object.Key().c_str(), kTexts[fate],
                    fate == fates.*sort ? ", but is not listed" : "");
    }
  }

  Policy policy;

 private:
  // Creates the source, and returns its clone.
  Manifest CloneOf(std::string_view kind) {
    const Manifest clone{.kind = kind, .name = "template", .source_ns = "vault"};
    Expect(c_.Create(clone.In("vault").Json()).ok());
    return clone;
  }
  Fate FateOf(const std::string& key) {
    for (const Write& write : c_.server().log()) {
      if (write.Key() == key && (write.after.is_null() || background::IsTerminating(write.after)))
        return write.time < start_ + kGracePeriod ? kAtOnce : kAfterGrace;
    }
    return kNever;
  }

  PromiseCluster& c_;
  std::vector<std::pair<Manifest, Fate Fates::*>> sorts_;
  std::uint64_t start_ = 0;
};

constexpr Condition kLookupAgrees{"<lookup>", "yes"};

void EverythingGoesWithItsTrigger(PromiseCluster& c) {
  EverySort all(c, {});
  c.RemoveTrigger("a");
  all.ExpectFates(kAfterDeletionOfTrigger);
}

void EverythingGoesWithATriggerThatIsDeletedInAnOutage(PromiseCluster& c, bool is_long) {
  EverySort all(c, {});
  all.InOutage([&] {
    c.RemoveTrigger("a");
    if (is_long) c.ExpireHistory();
  });
  all.ExpectFates(kAfterDeletionOfTrigger);
}

void EverythingGoesWithATriggerOfACertainUser(PromiseCluster& c) {
  EverySort all(c, {.when = Condition{"<user>", "ann"}});
  c.Remove(Trigger{}.Key(), "bob");
  all.ExpectFates(kAfterDeletionOfTrigger);
}

void ATerminatingTriggerKeepsItsObjects(PromiseCluster& c) {
  EverySort all(c, {});
  c.Edit(Trigger{}.Key(), R"({"metadata":{"finalizers":["example.com/keep"]}})");
  c.RemoveTrigger("a");
  c.Rest();
  Expect(c.Has(kClaim.Key()) && c.Has(kBinding.Key()));
  all.StartClock();
  c.Edit(Trigger{}.Key(), R"({"metadata":{"finalizers":null}})");
  all.ExpectFates(kAfterDeletionOfTrigger);
}

void AClassicRuleForCreationsLeavesStorageAndCustomResources(PromiseCluster& c) {
  EverySort all(c, {.operations = kCreateOnly});
  c.RemoveTrigger("a");
  all.ExpectFates(With(kAfterDeletionOfTrigger, c.kind().is_cel ? kAfterGrace : kNever,
                       {&Fates::storage, &Fates::custom, &Fates::cloned_custom}));
}

void ATriggerThatStopsMatchingKeepsOnlyItsData(PromiseCluster& c, bool is_in_outage) {
  EverySort all(c, {});
  const auto unlabel = [&c] { c.Label("a", "on", ""); };
  is_in_outage ? all.InOutage(unlabel) : unlabel();
  all.ExpectFates(kAfterChangeOfTrigger);
}

void AScalingCountsAsAChangeOfTheTrigger(PromiseCluster& c) {
  EverySort all(c, {.when = Condition{"<replicas>", "1"}});
  c.Patch(Trigger{}.Key(), R"({"spec":{"replicas":2}})", "/scale", "autoscaler");
  all.ExpectFates(kAfterChangeOfTrigger);
}

void ALabelOfTheNamespaceCountsAsAChangeOfTheTrigger(PromiseCluster& c) {
  c.Edit(kNamespace.Key("shop"), R"({"metadata":{"labels":{"on":"yes"}}})");
  EverySort all(c, {.selects_namespace = true});
  c.Edit(kNamespace.Key("shop"), R"({"metadata":{"labels":null}})");
  all.ExpectFates(kAfterChangeOfTrigger);
}

void AnAnnotationOfTheNamespaceCountsAsAChangeOfTheTrigger(PromiseCluster& c) {
  c.Edit(kNamespace.Key("shop"), R"({"metadata":{"annotations":{"on":"yes"}}})");
  EverySort all(c, {.when = Condition{"<space>", "yes"}});
  c.Edit(kNamespace.Key("shop"), R"({"metadata":{"annotations":{"on":"no"}}})");
  all.ExpectFates(kAfterChangeOfTrigger);
}

// The leader looks at the clock at intervals, so the example measures from the first deletion.
void TheTimeCountsAsAChangeOfTheTrigger(PromiseCluster& c) {
  const std::string spec =
      Fill(R"("until":"%1")", {go::FormatRfc3339({std::time(nullptr) + 60, 0, 0})});
  const std::uint64_t deadline = c.now() + kMinute - 1000;
  EverySort all(c, {.when = Condition{"<expired>", "false"}}, {.spec = spec});
  Expect(c.RunUntil([&c] { return !c.Has(kBinding.Key()); }, 2 * kMinute) && c.now() >= deadline);
  c.RunFor(kGracePeriod / 2);
  Expect(c.Has(kDatabase.Key()));
  c.Rest();
  Expect(!c.Has(kDatabase.Key()) && !c.Has(kConfigMap.Key()) && !c.Has(kPullSecret.Key()));
  Expect(c.Has(kClaim.Key()) && c.Has(kPassword.Key()));
}

void AnEditOfTheRuleDeletesAfterTheGracePeriod(PromiseCluster& c, bool is_in_outage) {
  EverySort all(c, {});
  all.policy.when = kNoTrigger;
  const auto edit = [&] { c.Apply(all.policy); };
  is_in_outage ? all.InOutage(edit) : edit();
  all.ExpectFates(kAfterChangeOfRule);
}

void ADeletedPolicyLeavesItsClonesAndData(PromiseCluster& c, bool is_in_outage) {
  EverySort all(c, {});
  const auto remove = [&c] { c.RemovePolicy(); };
  is_in_outage ? all.InOutage(remove) : remove();
  all.ExpectFates(kAfterDeletionOfPolicy);
}

void ADeletedRuleCountsLikeItsPolicy(PromiseCluster& c) {
  EverySort all(c, {});
  c.Apply({{Manifest{.kind = "ResourceQuota"}}});
  all.ExpectFates(kAfterDeletionOfPolicy);
}

// Nobody knows whether the policy's last version asked to orphan its objects.
void APolicyThatIsDeletedInALongOutageLeavesEverything(PromiseCluster& c) {
  EverySort all(c, {});
  all.InOutage([&c] {
    c.RemovePolicy();
    c.ExpireHistory();
  });
  all.ExpectFates(kAllStay);
}

// An API server that restarts forgets its history.
void APolicyThatIsDeletedAfterARestartOfTheServerTakesItsObjects(PromiseCluster& c,
                                                                 bool is_in_outage) {
  EverySort all(c, {});
  const auto remove = [&c] {
    c.ExpireHistory();
    c.Add(Manifest{.name = "unrelated"});
    c.RemovePolicy();
  };
  is_in_outage ? all.InOutage(remove) : remove();
  all.ExpectFates(kAfterDeletionOfPolicy);
}

void APolicyThatIsDeletedJustBeforeARestartOfTheServerTakesItsAccess(PromiseCluster& c) {
  EverySort all(c, {});
  c.StallPolicies(kStep);
  c.RemovePolicy({}, /*wait=*/0);
  c.ExpireHistory();
  all.ExpectFates(With(kAllStay, kAfterGrace, {&Fates::binding}));
}

void APolicyTakesItsObjectsAlthoughItsHistoryComesLate(PromiseCluster& c) {
  EverySort all(c, {});
  all.InOutage([&c] {
    c.ExpireHistory();
    c.RemovePolicy();
    c.StallWatches(ResourceOfKind(c.kind().name).plural, kGracePeriod);
  });
  all.ExpectFates(kAfterDeletionOfPolicy);
}

void TheSearchOfTheHistoryGoesOnAfterAnError(PromiseCluster& c) {
  c.Apply({});
  c.AddTrigger("a");
  c.ExpireHistory();
  c.Disturb({.errors = 20});
  c.RemovePolicy();
  c.Heal();
  c.Rest();
  Expect(!c.Has(kConfigMap.Key()));
}

void ARuleThatIsDeletedAfterARestartOfTheServerTakesItsObjects(PromiseCluster& c, bool orphans) {
  EverySort all(c, {});
  all.InOutage([&] {
    c.ExpireHistory();
    all.policy.orphans = orphans;
    c.Apply(all.policy);
    c.Apply({{Manifest{.kind = "ResourceQuota"}}});
  });
  all.ExpectFates(orphans ? kAllStay : kAfterDeletionOfPolicy);
}

void APolicyThatOrphansAtTheLastMomentLeavesEverything(PromiseCluster& c,
                                                       bool has_server_restarted) {
  EverySort all(c, {});
  if (has_server_restarted) c.ExpireHistory();
  all.policy.orphans = true;
  c.Apply(all.policy, /*wait=*/0);
  c.RemovePolicy();
  all.ExpectFates(kAllStay);
}

// An uninstallation may delete the policies first, and their CRD afterwards.
void DeletingThePolicyCrdInTheGracePeriodLeavesEverything(PromiseCluster& c) {
  EverySort all(c, {});
  c.RemovePolicy();
  c.Remove("customresourcedefinitions//" + ResourceOfKind(c.kind().name).name());
  all.ExpectFates(kAllStay);
}

void AChangedLookupDeletesOnlyAccessAndClones(PromiseCluster& c, bool is_in_outage) {
  EverySort all(c, {.when = kLookupAgrees});
  const auto change = [&c] { c.SetValue(kLookup, "no"); };
  is_in_outage ? all.InOutage(change) : change();
  all.ExpectFates(kAfterChangeOfLookup);
}

void AChangedLookupOverridesAnEditOfTheRule(PromiseCluster& c) {
  EverySort all(c, {.when = kLookupAgrees});
  all.policy.when->value = "edited";
  all.InPause([&] {
    c.Apply(all.policy);
    c.SetValue(kLookup, "no");
  });
  all.ExpectFates(kAfterChangeOfLookup);
}

void AfterAnEditOfTheRuleOnlyAccessGoesAtOnceWithItsTrigger(PromiseCluster& c) {
  EverySort all(c, {});
  all.policy.when = kNoTrigger;
  all.InPause([&] {
    c.Apply(all.policy);
    c.RemoveTrigger("a");
  });
  all.ExpectFates(WithAccess(
      With(kAfterChangeOfRule, kAfterGrace, {&Fates::storage, &Fates::password}), kAtOnce));
}

void AnAppliedManifestKeepsAllButRbacObjects(PromiseCluster& c) {
  EverySort all(c, {});
  all.InPause([&] {
    for (const Manifest& object : all.policy.objects) c.ApplyManifestOver(object.Key());
    c.RemoveTrigger("a");
  });
  all.ExpectFates(With(kAllStay, kAtOnce, {&Fates::binding}));
}

// The API server deletes the custom resources while their CRD is terminating.
void ATriggerThatGoesWithItsCrdTakesOnlyAccess(PromiseCluster& c) {
  const std::string crd = "customresourcedefinitions//teams.example.com";
  EverySort all(c, {.triggers = {"Team"}}, {.kind = "Team"});
  c.Patch(crd, R"({"metadata":{"finalizers":["customresourcecleanup.apiextensions.k8s.io"]}})");
  c.Delete(crd);
  c.Remove("teams//a");
  all.ExpectFates(WithAccess(kAllStay, kAtOnce));
}

void AKeptNamespaceKeepsEverythingInItButAccess(PromiseCluster& c, bool loses_policy) {
  const Manifest quota{.kind = "ResourceQuota", .ns = "<name>"};
  c.Apply({.objects = {kNamespace, quota, kBinding.In("<name>")}, .triggers = {"Team"}});
  c.Add(Trigger{.kind = "Team"});
  const Names before = c.Identities({kNamespace, quota});
  Expect(c.BoundUsers() == Names{"made"});
  loses_policy ? c.RemovePolicy() : c.Edit("teams//a", R"({"metadata":{"labels":{"on":null}}})");
  c.Rest();
  c.Restart();
  c.Rest();
  Expect(c.Identities({kNamespace, quota}) == before && c.BoundUsers().empty());
  Expect(c.IsListed(quota.Key()));
}

void ADeletedSourceWithdrawsItsClonesButNoClaim(PromiseCluster& c) {
  const Manifest claim{.kind = "PersistentVolumeClaim", .name = "files", .source_ns = "vault"};
  c.Add(claim.In("vault"));
  c.Apply({{kPullSecret}});
  c.Apply({.objects = {claim}, .name = "claim"});
  c.AddTrigger("a");
  for (const Manifest& clone : {claim, kPullSecret}) c.Remove(clone.In("vault").Key());
  Expect(c.ListedAs(BacklogState::kDeleting) == Names{"pull"});
  c.Rest();
  Expect(!c.Has(kPullSecret.Key()) && c.Has(claim.Key()));
}

void WhoeverLeavesAListLosesTheBinding(PromiseCluster& c, bool is_looked_up) {
  const std::string_view list = is_looked_up ? "<lookup>" : "<members>";
  const Manifest login{.kind = "Secret",
                       .content = R"("stringData":{"v":"<random>","at":"<now>"})"};
  c.SetValue(kLookup, "one.two");
  c.Apply({.objects = {login.ForEach(list), kBinding.ForEach(list).With("<item>")},
           .operations = kCreateOnly});
  c.Add(Trigger{.labels = R"("members":"one.two")"});
  const Names before = c.Identities({login}, "one");
  Expect(c.BoundUsers() == Names{"one", "two"});
  is_looked_up ? c.SetValue(kLookup, "one.three") : c.Label("a", "members", "one.three");
  c.RunFor(is_looked_up ? 2 * kGracePeriod : kStep);
  Expect(c.BoundUsers() == Names{"one", "three"} && c.Identities({login}, "one") == before);
  Expect(c.Has(login.Key("two")) && c.Has(login.Key("three")));
}

void ABindingWithANewNameLeavesNoOldOne(PromiseCluster& c) {
  c.Apply({{kBinding.Named("<v>").With("<v>"), kClaim.Named("<v>")}});
  c.AddTrigger("a");
  c.Label("a", "v", "second");
  Expect(c.GoesAtOnce(kBinding.Key("first")) && c.BoundUsers() == Names{"second"});
  c.Rest();
  Expect(c.Has(kClaim.Key("first")) && c.Has(kClaim.Key("second")));
}

void AFinalizerKeepsNoAccess(PromiseCluster& c) {
  c.Apply({{kBinding}});
  c.AddTrigger("a");
  c.Edit(kBinding.Key(), R"({"metadata":{"finalizers":["example.com/keep"]}})");
  Expect(c.BoundUsers() == Names{"made"});
  c.Label("a", "on", "");
  Expect(c.GoesAtOnce(kBinding.Key()) && c.BoundUsers().empty());
}

void ACauseThatEndsInTheGracePeriodDeletesNothing(PromiseCluster& c) {
  const Policy policy{{kDatabase, kBinding, kPullSecret}};
  c.Apply(policy);
  c.AddTrigger("a");
  const Names before = c.Identities(policy.objects);
  const Names database = c.Identities({kDatabase});
  c.Apply({.objects = policy.objects, .when = kNoTrigger});
  c.Apply(policy);
  c.Rest();
  c.Remove(kPullSecret.In("vault").Key());
  c.Add(kPullSecret.In("vault"));
  c.Rest();
  Expect(c.Identities(policy.objects) == before);
  c.Label("a", "on", "");
  c.Label("a", "on", "yes");
  c.Rest();
  Expect(c.Identities({kDatabase}) == database);
}

void KeptDataGetsItsNeighboursBackAndGoesWithItsTrigger(PromiseCluster& c, bool loses_policy) {
  const Policy policy{.objects = {kClaim, kPassword, kBinding, kConfigMap},
                      .reaches_existing = loses_policy};
  c.Apply(policy);
  c.AddTrigger("a");
  const Names data = c.Identities({kClaim, kPassword});
  loses_policy ? c.RemovePolicy() : c.Label("a", "on", "");
  c.Rest();
  c.Restart();
  Expect(!c.Has(kBinding.Key()) && c.IsListed(kClaim.Key()) && c.IsListed(kPassword.Key()));
  loses_policy ? c.Apply(policy) : c.Label("a", "on", "yes");
  c.Rest();
  Expect(c.Identities({kClaim, kPassword}) == data && !c.IsListed(kClaim.Key()));
  Expect(c.Has(kBinding.Key()) && c.Has(kConfigMap.Key()));
  c.Label("a", "on", "");
  c.RemoveTrigger("a");
  Expect(c.GoesLater(kClaim.Key()) && c.GoesAtOnce(kPassword.Key()));
}

void APauseOrANewLeaderRestartsTheGracePeriod(PromiseCluster& c, bool is_pause) {
  c.Apply({});
  c.AddTrigger("a");
  c.RemovePolicy();
  is_pause ? c.SetPaused(true) : c.StopReplicas();
  c.RunFor(kGracePeriod);
  is_pause ? c.Pause(false) : c.StartReplicas();
  c.RunFor(kGracePeriod - 1000);
  Expect(c.Has(kConfigMap.Key()));
  c.RunFor(kGracePeriod);
  Expect(!c.Has(kConfigMap.Key()));
}

void TurningSynchronizeOffCancelsADeletion(PromiseCluster& c) {
  c.Apply({{kPullSecret}});
  c.AddTrigger("a");
  c.Remove(kPullSecret.In("vault").Key());
  c.Apply({.objects = {kPullSecret}, .synchronizes = false});
  c.Rest();
  Expect(c.Has(kPullSecret.Key()) && c.ListedAs(BacklogState::kDeleting).empty());
}

// The source returns only until the clone is updated, and the answer to that write is lost.
void ASourceThatReturnsBrieflyRestartsTheGracePeriod(PromiseCluster& c) {
  const Manifest source = kPullSecret.In("vault");
  c.Apply({{kPullSecret}});
  c.AddTrigger("a");
  c.Remove(source.Key());
  c.DelayWrites([&c](const Value& object) -> std::uint64_t {
    if (!PolicyOf(object).empty()) c.Disturb({.lost_answers = 100});
    return 0;
  });
  c.Create(source.With("back").Json());
  Expect(c.RunUntil([&c] { return c.ValueOf(kPullSecret.Key()) == "back"; }));
  c.DelayWrites({});
  c.Heal();
  c.Delete(source.Key());
  c.RunFor(kGracePeriod * 9 / 10);
  Expect(c.Has(kPullSecret.Key()));
  c.RunFor(kGracePeriod);
  Expect(!c.Has(kPullSecret.Key()));
}

void ARefusedDeletionStopsNoOtherAndIsRepeated(PromiseCluster& c) {
  c.Apply({{kBinding, kConfigMap}});
  for (const std::string_view name : {"a", "b"}) c.AddTrigger(name);
  c.RefuseWritesOf("a");
  c.Apply({{kBinding}});
  c.Rest();
  Expect(c.Has(kConfigMap.Key("a")) && !c.Has(kConfigMap.Key("b")));
  c.Refuse({});
  c.RetryFailed();
  c.RunFor(kUntilListed);
  Expect(!c.Has(kConfigMap.Key("a")) && c.WritesOf(kBinding.Key()) == 1);
}

void ARuleDoesNotDeleteWhatItMadeUnlessItExists(PromiseCluster& c) {
  const Manifest account{.kind = "ServiceAccount"};
  c.Apply({.objects = {account}, .when = Condition{"<accounts>", "0"}});
  c.AddTrigger("a");
  c.Label("a", "v", "second");
  c.Rest();
  c.Restart();
  c.Rest();
  Expect(c.WritesOf(account.Key()) == 1 && !c.IsListed(account.Key()));
}

}  // namespace

void RunDeletionExamples() {
  Try<EverythingGoesWithItsTrigger>(Generating());
  Try<EverythingGoesWithItsTrigger>(
      ClusterWide().With({.kyverno_compat = true, .excludes_user = true}));
  Try<EverythingGoesWithATriggerOfACertainUser>(ClusterWide());
  Try<ATerminatingTriggerKeepsItsObjects>(ClusterWide());
  Try<AClassicRuleForCreationsLeavesStorageAndCustomResources>(Generating());
  for (const bool flag : {false, true}) {
    Try<EverythingGoesWithATriggerThatIsDeletedInAnOutage>(ClusterWide(), flag);
    Try<ATriggerThatStopsMatchingKeepsOnlyItsData>(Generating(), flag);
    Try<AnEditOfTheRuleDeletesAfterTheGracePeriod>(Generating(), flag);
    Try<ADeletedPolicyLeavesItsClonesAndData>(Generating(), flag);
    Try<APolicyThatIsDeletedAfterARestartOfTheServerTakesItsObjects>(Generating(), flag);
    Try<ARuleThatIsDeletedAfterARestartOfTheServerTakesItsObjects>(Classic(), flag);
    Try<APolicyThatOrphansAtTheLastMomentLeavesEverything>(ClusterWide(), flag);
    Try<AChangedLookupDeletesOnlyAccessAndClones>(Generating(), flag);
    Try<AKeptNamespaceKeepsEverythingInItButAccess>(ClusterWide(), flag);
    Try<WhoeverLeavesAListLosesTheBinding>(Generating(), flag);
    Try<KeptDataGetsItsNeighboursBackAndGoesWithItsTrigger>(ClusterWide(), flag);
    Try<APauseOrANewLeaderRestartsTheGracePeriod>(Classic(), flag);
  }
  Try<AScalingCountsAsAChangeOfTheTrigger>(ClusterWide().With({.kyverno_compat = true}));
  Try<ALabelOfTheNamespaceCountsAsAChangeOfTheTrigger>(ClusterWide());
  Try<AnAnnotationOfTheNamespaceCountsAsAChangeOfTheTrigger>(ClusterWide());
  Try<TheTimeCountsAsAChangeOfTheTrigger>(ClusterWide());
  Try<APolicyTakesItsObjectsAlthoughItsHistoryComesLate>(ClusterWide());
  Try<TheSearchOfTheHistoryGoesOnAfterAnError>(ClusterWide().Seeds(10));
  Try<ADeletedRuleCountsLikeItsPolicy>(Classic());
  Try<APolicyThatIsDeletedInALongOutageLeavesEverything>(ClusterWide());
  Try<APolicyThatIsDeletedJustBeforeARestartOfTheServerTakesItsAccess>(ClusterWide());
  Try<DeletingThePolicyCrdInTheGracePeriodLeavesEverything>(ClusterWide());
  Try<AChangedLookupOverridesAnEditOfTheRule>(ClusterWide());
  Try<AfterAnEditOfTheRuleOnlyAccessGoesAtOnceWithItsTrigger>(ClusterWide());
  Try<AnAppliedManifestKeepsAllButRbacObjects>(ClusterWide());
  Try<ATriggerThatGoesWithItsCrdTakesOnlyAccess>(ClusterWide());
  Try<ADeletedSourceWithdrawsItsClonesButNoClaim>(ClusterWide());
  Try<ABindingWithANewNameLeavesNoOldOne>(Generating());
  Try<AFinalizerKeepsNoAccess>(ClusterWide());
  Try<ACauseThatEndsInTheGracePeriodDeletesNothing>(ClusterWide());
  Try<TurningSynchronizeOffCancelsADeletion>(ClusterWide());
  Try<ASourceThatReturnsBrieflyRestartsTheGracePeriod>(ClusterWide());
  Try<ARefusedDeletionStopsNoOtherAndIsRepeated>(ClusterWide());
  Try<ARuleDoesNotDeleteWhatItMadeUnlessItExists>(ClusterWide());
}

}  // namespace portcullis::simulation
