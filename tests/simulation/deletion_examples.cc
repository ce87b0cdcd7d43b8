// What postpones or cancels a deletion, in the simulated cluster.

#include <cstdint>
#include <string>
#include <utility>

#include "example.h"
#include "model.h"

namespace portcullis::simulation {
namespace {

constexpr std::uint64_t kMinute = 60'000;

bool Exists(Example& e, const std::string& key) {
  return !e.cluster().server().Find(key).is_null();
}

void CreateWithTtl(Example& e, const std::string& name, const std::string& ttl) {
  e.cluster().Create(Fill(R"({"kind":"ConfigMap","metadata":{"namespace":"shop","name":"%1",
      "labels":{"cleanup.kyverno.io/ttl":"%2"}}})",
                          {name, ttl}));
}

void SetTtl(Example& e, const std::string& name, const std::string& json) {
  e.cluster().Patch("configmaps/shop/" + name,
                    Fill(R"({"metadata":{"labels":{"cleanup.kyverno.io/ttl":%1}}})", {json}));
}

void TheLatestTtlDecides(Example& e) {
  e.BeginAsGiven({.settings = {.cleans_up = true}});
  for (const char* name : {"extended", "removed", "misspelt"}) CreateWithTtl(e, name, "30s");
  CreateWithTtl(e, "shortened", "3d");
  e.cluster().RunFor(kUntilListed);
  SetTtl(e, "extended", R"("12m")");
  SetTtl(e, "removed", "null");
  SetTtl(e, "misspelt", R"("soon")");
  SetTtl(e, "shortened", R"("30s")");
  e.cluster().RunFor(kMinute);
  Expect(!Exists(e, "configmaps/shop/shortened"));
  e.cluster().RunFor(10 * kMinute);  // the controller's longest timer
  Expect(Exists(e, "configmaps/shop/extended"));
  e.cluster().RunFor(kMinute);
  Expect(!Exists(e, "configmaps/shop/extended"));
  Expect(Exists(e, "configmaps/shop/removed") && Exists(e, "configmaps/shop/misspelt"));
}

void ATtlExtensionCountsBeforeTheWatchShowsIt(Example& e) {
  e.BeginAsGiven({.settings = {.cleans_up = true}});
  for (const char* name : {"extended", "unchanged"}) CreateWithTtl(e, name, "10s");
  e.cluster().RunFor(8000);
  e.cluster().Disturb({.lag = 10 * kMinute});  // only for the next event
  SetTtl(e, "extended", R"("3d")");
  e.cluster().Heal();
  e.cluster().RunFor(kMinute);
  Expect(Exists(e, "configmaps/shop/extended") && !Exists(e, "configmaps/shop/unchanged"));
}

void APauseRestartsTheGracePeriod(Example& e) {
  e.BeginAsGiven({.clone = Form::kClassic, .budget = true});
  e.DoAtOnce({{kDeleteSource}, {kDeletePolicy, 0, "budget", 4000}});
  e.Do(kPause);
  e.cluster().RunFor(kGracePeriod);
  e.cluster().Pause(false);
  e.cluster().RunFor(kGracePeriod - 1000);
  Expect(e.ValueOf("clone", 0) == "first" && e.ValueOf("budget", 0) == "budget");
  e.cluster().RunFor(kUntilListed);
  Expect(e.ValueOf("clone", 0) == "gone" && e.ValueOf("budget", 0) == "gone");
}

void TurningSynchronizeOffCancelsADeletion(Example& e) {
  const std::string policy = R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy",
      "metadata":{"name":"p"},"spec":{"rules":[{"name":"r",
      "match":{"any":[{"resources":{"kinds":["Deployment"],"names":["web-0"]}}]},
      "generate":{"apiVersion":"v1","kind":"Secret","namespace":"shop","name":"kept",
      "generateExisting":true,"synchronize":%1,"clone":{"namespace":"vault","name":"source"}}}]}})";
  e.BeginAsGiven({.clone = Form::kClassic});
  e.cluster().Create(Fill(policy, {"true"}));
  e.cluster().RunFor(kUntilListed);
  e.cluster().Delete(kSourceKey);
  e.cluster().RunFor(kUntilListed);
  Expect(ListedNames(e.cluster(), BacklogState::kDeleting).contains("kept"));
  e.cluster().Patch("clusterpolicies//p", Fill(policy, {"false"}));
  e.cluster().RunFor(2 * kResyncPeriod);
  Expect(e.ValueOf("secrets/shop/kept") == "first" && e.ValueOf("clone", 0) == "gone");
  Expect(ListedNames(e.cluster(), BacklogState::kDeleting).empty());
}

// An uninstallation may delete the policies first, and their CRD afterwards.
void DeletingTheCrdDuringTheGracePeriodKeepsTheObjects(Example& e) {
  e.BeginAsGiven({.data = Form::kCel, .budget = true});
  e.cluster().Delete("generatingpolicies//data");
  e.cluster().Delete(kBudgetKey);
  e.cluster().RunFor(kUntilListed);
  Expect(ListedNames(e.cluster(), BacklogState::kDeleting) ==
         Names{"budget-web-0", "budget-web-1", "data-web-0", "data-web-1"});
  e.cluster().Delete("customresourcedefinitions//clusterpolicies.kyverno.io");
  e.cluster().RunFor(2 * kMinute);
  Expect(e.ValueOf("budget", 0) == "budget" && e.ValueOf("data", 0) == "gone");
  Expect(ListedNames(e.cluster(), BacklogState::kDeleting).empty());
}

void ARemovedRuleDeletesOnlyItsOwnObjectsAndRetriesARefusal(Example& e) {
  const auto rule = [](const std::string& name) {
    return Fill(R"({"name":"%1","match":{"any":[{"resources":{"kinds":["Deployment"]}}]},
        "generate":{"apiVersion":"v1","kind":"ConfigMap","namespace":"shop",
        "name":"%1-{{request.object.metadata.name}}","generateExisting":true,"synchronize":true,
        "data":{"data":{"v":"made"}}}})",
                {name});
  };
  const auto kept_uid = [&] { return UidOf(e.cluster().server().Find(ObjectKey("kept", 0))); };
  e.BeginAsGiven({});
  e.cluster().Create(Fill(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy",
      "metadata":{"name":"p"},"spec":{"rules":[%1,%2]}})",
                          {rule("kept"), rule("removed")}));
  e.cluster().RunFor(kUntilListed);
  const std::string before = kept_uid();
  e.cluster().Refuse([](const auto& request) { return request.name == "removed-web-0"; });
  e.cluster().Patch("clusterpolicies//p", Fill(R"({"spec":{"rules":[%1]}})", {rule("kept")}));
  e.cluster().RunFor(kMinute);
  Expect(e.ValueOf("removed", 0) == "made" && e.ValueOf("removed", 1) == "gone");
  e.cluster().Refuse({});
  e.cluster().RetryFailed();
  e.cluster().RunFor(kUntilListed);
  Expect(e.ValueOf("removed", 0) == "gone" && !before.empty() && kept_uid() == before);
}

// `policy` clones the objects of a kind from the namespace vault to shop. All sources are deleted,
// and the last one returns while the clones are being deleted.
void ExpectThatAReturningSourceKeepsItsClone(Example& e, const std::string& kind,
                                             const std::string& resource,
                                             const std::string& policy) {
  const auto create = [&](const std::string& name) {
    e.cluster().Create(Fill(R"({"apiVersion":"v1","kind":"%1",
        "metadata":{"name":"%2","namespace":"vault","labels":{"share":"yes"}}})",
                            {kind, name}));
  };
  const auto uid = [&](const std::string& name) {
    return UidOf(e.cluster().server().Find(resource + "/shop/" + name));
  };
  e.BeginAsGiven({});
  const Names all = {"a", "b", "c", "d", "e", "f"};
  for (const std::string& name : all) create(name);
  e.cluster().Create(policy);
  e.cluster().RunFor(kUntilListed);
  const std::string before = uid("f");
  e.Do(kPause);  // all grace periods then end together
  for (const std::string& name : all) e.cluster().Delete(resource + "/vault/" + name);
  e.Do(kResume);
  for (std::uint64_t i = 0; i < kGracePeriod && !uid("a").empty(); ++i) e.cluster().RunFor(1);
  create("f");
  Expect(uid("a").empty() && !uid("e").empty());
  e.cluster().RunFor(kUntilListed);
  Expect(uid("e").empty() && !before.empty() && uid("f") == before);
}

void ASourceThatReturnsToACloneListKeepsItsClone(Example& e) {
  const std::string policy = R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy",
      "metadata":{"name":"p"},"spec":{"rules":[{"name":"r",
      "match":{"any":[{"resources":{"kinds":["Deployment"],"names":["web-0"]}}]},
      "generate":{"generateExisting":true,"synchronize":true,"namespace":"shop","cloneList":{
        "namespace":"vault","kinds":["v1/Secret"],"selector":{"matchLabels":{"share":"yes"}}}}}]}})";
  ExpectThatAReturningSourceKeepsItsClone(e, "Secret", "secrets", policy);
}

void ASourceThatReturnsToAListOfAllNamespacesKeepsItsClone(Example& e) {
  const std::string policy = R"x({"apiVersion":"policies.kyverno.io/v1","kind":"GeneratingPolicy",
      "metadata":{"name":"p"},"spec":{
      "evaluation":{"synchronize":{"enabled":true},"generateExisting":{"enabled":true}},
      "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
        "resources":["deployments"],"resourceNames":["web-0"],"operations":["CREATE","UPDATE"]}]},
      "variables":[{"name":"all","expression":"dyn(resource.List('v1', 'serviceaccounts', ''))"}],
      "generate":[{"expression":
      "generator.Apply('shop', variables.all.items.filter(o, o.metadata.namespace != 'shop'))"}]}})x";
  ExpectThatAReturningSourceKeepsItsClone(e, "ServiceAccount", "serviceaccounts", policy);
}

// The source returns only until the clone is updated, and the answer to that write is lost.
void ASourceThatReturnsBrieflyRestartsTheGracePeriod(Example& e) {
  e.BeginAsGiven({.clone = Form::kClassic});
  Cluster& c = e.cluster();
  e.Do(kDelete, 1);
  c.Delete(kSourceKey);
  c.RunFor(kGracePeriod / 2);
  bool is_written = false;
  c.DelayWrites([&](const Value& object) -> std::uint64_t {
    if (RuleOf(object) == "clone" && !std::exchange(is_written, true))
      c.Disturb({.lost_answers = 100});
    return 0;
  });
  e.DoAtOnce({{kRotate, 0, "clone", 0}});
  for (const std::uint64_t end = c.now() + kUntilListed; !is_written && c.now() < end;) c.RunFor(1);
  c.RunFor(20);
  c.DelayWrites({});
  c.Heal();
  c.Delete(kSourceKey);
  c.RunFor(kGracePeriod * 9 / 10);
  Expect(is_written && Exists(e, ObjectKey("clone", 0)));
  c.RunFor(kGracePeriod);
  Expect(!Exists(e, ObjectKey("clone", 0)));
}

// A lookup can be wrong for a moment, so its result alone deletes nothing.
void AChangedLookupDeletesNothingUntilTheTriggerChanges(Example& e) {
  e.BeginAsGiven({});
  e.cluster().Create(R"({"kind":"ConfigMap","metadata":{"namespace":"vault","name":"teams"},
      "data":{"red":"","blue":""}})");
  e.cluster().Create(R"x({"apiVersion":"policies.kyverno.io/v1","kind":"GeneratingPolicy",
      "metadata":{"name":"teams"},"spec":{"evaluation":{"synchronize":{"enabled":true}},
      "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
        "resources":["deployments"],"operations":["CREATE","UPDATE"]}]},
      "variables":[
        {"name":"teams","expression":"dyn(resource.Get('v1', 'configmaps', 'vault', 'teams'))"}],
      "generate":[{"expression":"generator.Apply('shop', variables.teams.data.map(team, )x"
                     R"x({'apiVersion': dyn('v1'), 'kind': dyn('Secret'), )x"
                     R"x('metadata': dyn({'name': team})}))"}]}})x");
  e.cluster().RunFor(kUntilListed);
  e.Do(kUpdate, 0);
  e.cluster().Patch("configmaps/vault/teams", R"({"data":{"red":null}})");
  e.cluster().RunFor(3 * kResyncPeriod);
  Expect(Exists(e, "secrets/shop/red"));
  Expect(ListedNames(e.cluster(), BacklogState::kUnclaimed) == Names{"red"});
  e.Do(kUpdate, 0);
  Expect(!Exists(e, "secrets/shop/red") && Exists(e, "secrets/shop/blue"));
}

}  // namespace

void RunDeletionExamples() {
  for (const auto run :
       {TheLatestTtlDecides, ATtlExtensionCountsBeforeTheWatchShowsIt, APauseRestartsTheGracePeriod,
        TurningSynchronizeOffCancelsADeletion, DeletingTheCrdDuringTheGracePeriodKeepsTheObjects,
        ARemovedRuleDeletesOnlyItsOwnObjectsAndRetriesARefusal,
        ASourceThatReturnsToACloneListKeepsItsClone,
        ASourceThatReturnsToAListOfAllNamespacesKeepsItsClone,
        ASourceThatReturnsBrieflyRestartsTheGracePeriod,
        AChangedLookupDeletesNothingUntilTheTriggerChanges}) {
    Example example;
    run(example);
  }
}

}  // namespace portcullis::simulation
