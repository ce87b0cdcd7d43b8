// What becomes of claims and passwords: "Claims and passwords" in docs/controllers.md.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include "change_history.h"
#include "example.h"
#include "model.h"
#include "team_cluster.h"
#include "tenant_history.h"

namespace portcullis::simulation {
namespace {

constexpr const char* kFilesKey = "persistentvolumeclaims/team-0/files";
constexpr const char* kPasswordKey = "secrets/team-0/password";
constexpr const char* kAccessKey = "rolebindings/team-0/access-basic";

// A running cluster whose only tenant is in team-0.
class TenantCluster : public Cluster {
 public:
  explicit TenantCluster(const TenantHistory& history)
      : Cluster(1, history.settings, QuietLog()), history_(history), actor_(*this, history_) {
    actor_.Play({.action = TenantAction::kToggleTenant, .ns = "team-1", .wait = 1000});
    Delete("secrets/team-1/password");
    first_ = Data();
  }
  void Do(TenantAction action, std::string_view plan = "basic") { actor_.Play({action, plan}); }
  // Creates the tenant in team-1, and runs the cluster for that long.
  void AddSecondTenant(std::uint64_t milliseconds) {
    actor_.Play({.action = TenantAction::kToggleTenant, .ns = "team-1", .wait = milliseconds});
  }
  std::size_t CountObjectsOfSecondTenant() {
    return static_cast<std::size_t>(std::ranges::count_if(server().objects(), [](const auto& item) {
      return MetadataField(item.second, "namespace") == "team-1" && !PolicyOf(item.second).empty();
    }));
  }
  void Restart() { actor_.Play({.action = TenantAction::kFault, .fault = kRestart}); }
  // Applies the basic policy, with the first occurrence of each text replaced.
  void Edit(std::initializer_list<std::pair<std::string_view, std::string_view>> replacements) {
    std::string policy = actor_.NextPolicy("basic");
    for (const auto& [from, to] : replacements) policy.replace(policy.find(from), from.size(), to);
    Expect(Patch(actor_.KeyOfPolicy("basic"), policy).ok());
    RunFor(2 * kGracePeriod);
  }
  Value Find(const std::string& key) { return server().Find(key); }
  std::string Key(std::string_view name) {
    return std::string(MapAt(Find(kPasswordKey), "data").StringAt(name));
  }
  // The claim's UID and the password.
  std::pair<std::string, std::string> Data() { return {UidOf(Find(kFilesKey)), Key("v")}; }
  bool HasFirstData() {
    return !first_.first.empty() && !first_.second.empty() && Data() == first_;
  }
  Names Unclaimed() const { return ListedNames(*this, BacklogState::kUnclaimed); }

 private:
  const TenantHistory history_;
  TenantActor actor_;
  std::pair<std::string, std::string> first_;
};

void DataOutlastsItsLabelAndItsPolicy(const TenantHistory& setup) {
  using enum TenantAction;
  TenantCluster c(setup);
  for (const auto& [leave, come_back] :
       {std::pair(kRemovePlan, kSetPlan), std::pair(kTogglePolicy, kTogglePolicy)}) {
    c.Do(leave);
    Expect(c.HasFirstData() && c.Find(kAccessKey).is_null());
    Expect(c.Unclaimed() == Names{"files", "password"});
    c.Restart();
    Expect(c.Listed().size() == 2);
    c.Do(come_back);
    Expect(c.HasFirstData() && !c.Find(kAccessKey).is_null() && c.Listed().empty());
  }
}

void ANewLeaderCreatesWhatWasRefused(std::string_view name, std::uint64_t refused_milliseconds) {
  TenantCluster c({.is_cel = true});
  c.Refuse([name](const match::AdmissionRequest& request) { return request.name == name; });
  c.AddSecondTenant(refused_milliseconds);
  c.Restart();
  Expect(c.CountObjectsOfSecondTenant() == 3);
  c.StopReplicas();
  c.Refuse({});
  c.Restart();
  Expect(c.CountObjectsOfSecondTenant() == 4 && c.Listed().empty() && c.HasFirstData());
}

void ANewLeaderCompletesATenantAfterACrash(std::size_t created_objects) {
  TenantCluster c({.is_cel = true});
  c.AddSecondTenant(0);
  for (int step = 0; step < 1000 && c.CountObjectsOfSecondTenant() < created_objects; ++step)
    c.RunFor(1);
  PlayFault(c, kCrash);
  c.RunFor(1000);
  Expect(c.CountObjectsOfSecondTenant() == created_objects);
  c.RunFor(3 * kGracePeriod);
  Expect(c.CountObjectsOfSecondTenant() == 4 && c.HasFirstData());
}

void AnUpdateReplacesAPasswordOnceWhileAClaimIsRefused() {
  TenantCluster c({.is_cel = true, .rotates = true});
  c.Refuse([](const match::AdmissionRequest& request) { return request.name == "files"; });
  c.Delete(kFilesKey);
  const std::string first = c.Key("v");
  c.Do(TenantAction::kSetLead);
  const std::string second = c.Key("v");
  c.RunFor(3 * kResyncPeriod);
  c.Restart();
  Expect(second != first && c.Key("v") == second);
  c.Refuse({});
  c.Restart();
  Expect(c.Key("v") == second && !c.Find(kFilesKey).is_null() && c.Listed().empty());
  c.Do(TenantAction::kSetLead);
  Expect(c.Key("v") != second);
}

void KeptDataGoesWithItsTrigger(const TenantHistory& setup) {
  TenantCluster c(setup);
  const auto before = c.Data();
  c.Do(TenantAction::kRemovePlan);
  Expect(c.HasFirstData() && c.Unclaimed() == Names{"files", "password"});
  c.Do(TenantAction::kSetPassword);
  c.Do(TenantAction::kToggleTenant);
  Expect(c.Find(kFilesKey).is_null() && c.Find(kPasswordKey).is_null());
  c.RunFor(40'000);
  c.Do(TenantAction::kToggleTenant);
  Expect(!c.Find(kFilesKey).is_null() && c.Data().first != before.first);
  Expect(!c.Key("v").empty() && c.Key("v") != before.second);
}

void AKeptClaimThatATeamAppliesOutlivesItsTrigger() {
  TenantCluster c({.is_cel = true});
  c.Do(TenantAction::kRemovePlan);
  c.Patch(kFilesKey, R"({"metadata":{"annotations":
      {"kubectl.kubernetes.io/last-applied-configuration":"{}"}}})",
          {}, kApplyingUser);
  c.Do(TenantAction::kToggleTenant);
  Expect(!c.Find(kFilesKey).is_null() && c.Unclaimed() == Names{"files"});
}

void ANewPlanGetsTheClaim(bool is_cel) {
  TenantCluster c({.is_cel = is_cel});
  for (const std::string_view plan : {"premium", "basic"}) {
    c.Do(TenantAction::kSetPlan, plan);
    Expect(c.HasFirstData() && PolicyOf(c.Find(kFilesKey)) == plan);
    Expect(c.Find(kAccessKey).is_null() == (plan != "basic"));
  }
}

void AWaitingTriggerGetsTheClaim(bool is_cel) {
  TenantCluster c({.is_cel = is_cel});
  c.Create(R"({"kind":"Deployment","metadata":{"namespace":"team-0","name":"other",
      "labels":{"plan":"premium","lead":"bob"}}})");
  c.RunFor(kUntilListed);
  c.Do(TenantAction::kToggleTenant);
  Expect(c.HasFirstData() && PolicyOf(c.Find(kFilesKey)) == "premium");
  c.Delete("deployments/team-0/other");
  c.RunFor(kUntilListed);
  Expect(c.Find(kFilesKey).is_null());
}

void AnOverwriteKeepsOnlyTheRandomKeys(bool is_cel) {
  TenantCluster c({.is_cel = is_cel});
  const std::string host = c.Key("host");
  c.Edit({});
  Expect(c.HasFirstData() && c.Key("host") != host);
  c.Edit({{"host", "server"}});
  Expect(c.HasFirstData() && c.Key("host").empty() && !c.Key("server").empty());
  c.Edit({is_cel ? std::pair("'v'", "'w'") : std::pair(R"("v")", R"("w")")});
  Expect(c.HasFirstData() && !c.Key("w").empty());
  c.Edit({});
  Expect(c.HasFirstData() && c.Key("w").empty());
  c.Do(TenantAction::kOverwritePassword);
  Expect(!c.HasFirstData() && !c.Key("v").empty());
}

void ARenamedPasswordIsListedUntilItsNameReturns() {
  TenantCluster c({.is_cel = true});
  c.Edit({{"'password'", "'typo'"}});
  Expect(c.HasFirstData() && c.Unclaimed() == Names{"password"});
  c.Restart();
  Expect(c.Unclaimed() == Names{"password"});
  c.Edit({});
  Expect(c.HasFirstData() && c.Unclaimed() == Names{"typo"});
}

void ALabelThatReturnsReplacesATokenOnlyIfTheRuleMatchesUpdates(bool rotates) {
  TenantCluster c({.is_cel = true, .rotates = rotates});
  const auto tokens = [&c] {
    Names out;
    for (const auto& [key, object] : c.server().objects()) {
      if (RuleOf(object) == "token") out.insert(key);
    }
    return out;
  };
  c.Edit({{"'password'", "'token-' + random()"}});
  c.Restart();
  Expect(c.Unclaimed() == Names{"password"});
  c.Delete(kPasswordKey);
  const Names before = tokens();
  c.Do(TenantAction::kRemovePlan);
  Expect(before.size() == 1 && tokens() == before);
  c.Do(TenantAction::kSetPlan);
  Expect(tokens().size() == 1 && (tokens() != before) == rotates);
  Expect(!c.Find(kAccessKey).is_null() && c.Listed().empty());
}

// The binding's deletion is held, so it is still there when the plan returns.
void ACloneComesBackBesideAHeldBinding() {
  using enum TenantAction;
  const std::string clone = "secrets/team-0/pull-basic";
  TenantCluster c({{/*kyverno_compat=*/true}, /*is_cel=*/true});
  c.Do(kRemovePlan);
  c.Delete(clone);
  c.RunFor(kUntilListed);
  Expect(HeldNames(c).contains("access-basic") && c.Find(clone).is_null());
  c.Do(kSetPlan);
  Expect(!c.Find(clone).is_null() && c.HasFirstData());
}

void ABindingFollowsOutsideItsMetadata(const TenantHistory& setup) {
  TenantCluster c(setup);
  const Value before = c.Find(kAccessKey);
  c.StopReplicas();
  c.Do(TenantAction::kSetLead);
  c.StartReplicas();
  c.RunFor(kUntilListed);
  const Value after = c.Find(kAccessKey);
  Expect(c.HasFirstData() &&
         !doc::DataEqual(FieldAt(after, {"subjects"}), FieldAt(before, {"subjects"})));
  Expect(doc::DataEqual(FieldAt(after, {"metadata", "annotations"}),
                        FieldAt(before, {"metadata", "annotations"})));
}

// A kept object can have a name that a later rule needs, so that all its triggers keep failing.
void FailingTriggersDoNotFightOverASharedObject() {
  Cluster c(1, {}, QuietLog());
  PrepareTeams(c);
  c.Create(R"({"kind":"ConfigMap","metadata":{"namespace":"team-0","name":"shared"}})");
  c.Create(ChangeActor::Policy{"p", {"shared", "access"}, /*is_cel=*/true}.Json());
  c.StartReplicas();
  for (const std::string_view name : {"ann", "bob"}) {
    c.RunFor(kUntilListed);
    c.Create(
        Fill(R"({"kind":"Deployment","metadata":{"namespace":"team-0","name":"%1"}})", {name}));
  }
  c.RunFor(2 * kResyncPeriod);
  Expect(std::ranges::count(c.server().log(), "rolebindings/team-0/access", &Write::Key) == 2);
}

// The leader loads the returning policy, but cannot read its age before it is deleted again.
void AKeptClaimStaysListedIfItsPolicyReturnsForAMoment() {
  TeamCluster c(1);
  const TeamCluster::Policy policy{.name = "old", .parts = {"files"}};
  c.Apply(policy);
  c.Deploy("ann");
  c.Remove(policy);
  c.Disturb({.errors = 100});
  c.Create(policy.Json());
  c.RunFor(300);
  c.Delete(policy.Key());
  c.RunFor(300);
  c.Heal();
  c.RunFor(3 * kResyncPeriod);
  Expect(ListedNames(c, BacklogState::kUnclaimed).contains("files-ann"));
}

// The old rule is both removed and offers its kept claim, but is only one predecessor.
void AKeptClaimDoesNotStopAConversion() {
  TeamCluster c(1);
  const TeamCluster::Policy policy{.name = "old", .parts = {"files", "owner"}, .is_cel = true};
  c.Apply(policy);
  c.Deploy("ann");
  c.GiveUpFirstPart(policy, /*is_split=*/true);
  c.RunFor(kUntilListed);
  c.Apply({.name = "new", .parts = {"owner"}});
  c.Remove(policy);
  const Value binding = c.server().Find("rolebindings/team-0/owner-ann");
  Expect(PolicyOf(binding) == "new" && BoundUser(binding) == "ann");
}

// Both triggers are created in the second of the password. The later one takes it over, and its
// retry must not take the password for one that its own unfinished creation has made.
void ARetriedCreationKeepsAPasswordThatItHasTaken() {
  TeamCluster c(1);
  c.Create(R"x({"apiVersion":"policies.kyverno.io/v1","kind":"GeneratingPolicy",
      "metadata":{"name":"logins"},"spec":{"evaluation":{"synchronize":{"enabled":true}},
      "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
        "resources":["deployments"],"operations":["CREATE"]}]},"generate":[{"expression":
      "generator.Apply('team-0', ['shared', object.metadata.name].map(name, )x"
           R"x({'apiVersion': dyn('v1'), 'kind': dyn('Secret'), 'metadata': dyn({'name': name}), )x"
           R"x('stringData': dyn({'v': random('[a-z]{16}')})}))"}]}})x");
  c.Refuse([](const match::AdmissionRequest& request) { return request.name == "bob"; });
  c.RunFor(kUntilListed + 1000 - c.now() % 1000);
  const auto password = [&c] { return MapAt(c.server().Find("secrets/team-0/shared"), "data"); };
  c.Create(R"({"kind":"Deployment","metadata":{"namespace":"team-0","name":"ann"}})");
  c.RunFor(300);
  const Value before = password();
  c.Deploy("bob");
  c.RunFor(kResyncPeriod);
  Expect(before.size() == 1 && doc::DataEqual(password(), before));
}

}  // namespace

void RunKeptExamples() {
  for (const bool is_cel : {false, true}) {
    for (const bool predicts : {false, true}) {
      // With the prediction, a CREATE-only GeneratingPolicy sees no update, and holds everything.
      if (!predicts || !is_cel) DataOutlastsItsLabelAndItsPolicy({{predicts}, is_cel});
      KeptDataGoesWithItsTrigger({{predicts}, is_cel, /*rotates=*/true});
      ABindingFollowsOutsideItsMetadata({{predicts}, is_cel});
    }
    ANewPlanGetsTheClaim(is_cel);
    AWaitingTriggerGetsTheClaim(is_cel);
    AnOverwriteKeepsOnlyTheRandomKeys(is_cel);
  }
  for (const std::string_view name : {"files", "password", "pull-basic"}) {
    for (const std::uint64_t milliseconds : {200U, 90'000U})
      ANewLeaderCreatesWhatWasRefused(name, milliseconds);
  }
  for (const std::size_t count : {1U, 2U, 3U}) ANewLeaderCompletesATenantAfterACrash(count);
  AnUpdateReplacesAPasswordOnceWhileAClaimIsRefused();
  AKeptClaimThatATeamAppliesOutlivesItsTrigger();
  AKeptClaimStaysListedIfItsPolicyReturnsForAMoment();
  AKeptClaimDoesNotStopAConversion();
  ACloneComesBackBesideAHeldBinding();
  ARetriedCreationKeepsAPasswordThatItHasTaken();
  FailingTriggersDoNotFightOverASharedObject();
  ARenamedPasswordIsListedUntilItsNameReturns();
  for (const bool rotates : {false, true})
    ALabelThatReturnsReplacesATokenOnlyIfTheRuleMatchesUpdates(rotates);
}

}  // namespace portcullis::simulation
