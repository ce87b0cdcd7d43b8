// Narrow races that random histories rarely hit, and mistakes that would delete or rewrite many
// objects at once. Workloads in the namespace `store` are the triggers.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <source_location>
#include <string>
#include <string_view>
#include <utility>

#include "change_history.h"
#include "example.h"
#include "judge/rules.h"
#include "project_history.h"
#include "share_history.h"

namespace portcullis::simulation {
namespace {

constexpr const char* kSharedClaim = "persistentvolumeclaims/store/files";
constexpr const char* kFirstWorkload = "deployments/store/first";
// A watch that stalls for this long shows nothing before its example ends.
constexpr std::uint64_t kWholeExample = 500'000;
constexpr std::uint64_t kUntilSwept = 4 * kGracePeriod;

// A classic rule for the workloads whose label `plan` has this value.
std::string WorkloadRule(std::string_view name, std::string_view generate,
                         std::string_view plan = "basic", std::string_view context = {}) {
  return Fill(R"({"name":"%1","context":[%4],"match":{"any":[{"resources":{
      "kinds":["Deployment","StatefulSet"],"selector":{"matchLabels":{"plan":"%3"}}}}]},
      "generate":{"synchronize":true,%2}})",
              {name, generate, plan, context});
}

std::string Target(std::string_view kind, std::string_view name, std::string_view content) {
  const std::string_view version = kind == "RoleBinding" ? "rbac.authorization.k8s.io/v1"
                                   : kind == "Database"  ? "example.com/v1"
                                                         : "v1";
  return Fill(R"("apiVersion":"%1","kind":"%2","namespace":"store","name":"%3","data":{%4})",
              {version, kind, name, content});
}

std::string ClaimRule(std::string_view plan = "basic", std::string_view storage_class = "slow") {
  return WorkloadRule("files",
                      Target("PersistentVolumeClaim", "files",
                             Fill(R"("spec":{"storageClassName":"%1"})", {storage_class})),
                      plan);
}

std::string QuotaRule(std::string_view settings = {}, std::string_view size = "1") {
  return WorkloadRule(
      "quota",
      Fill("%1%2", {settings, Target("ConfigMap", "quota", Fill(R"("data":{"v":"%1"})", {size}))}));
}

std::string ClassicJson(std::string_view name, std::string_view rules) {
  return Fill(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"%1"},
      "spec":{"background":false,"rules":[%2]}})",
              {name, rules});
}

// The objects of the GeneratingPolicy can read the random value `variables.drawn`.
std::string CelJson(std::string_view objects) {
  return Fill(R"x({"apiVersion":"policies.kyverno.io/v1","kind":"GeneratingPolicy",
      "metadata":{"name":"p"},"spec":{"evaluation":{"synchronize":{"enabled":true}},
      "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
        "resources":["deployments"],"operations":["CREATE","UPDATE"]}]},
      "variables":[{"name":"drawn","expression":"random('[a-z]{16}')"}],
      "generate":[{"expression":"generator.Apply('store', [%1])"}]}})x",
              {objects});
}

std::string CelObject(std::string_view kind, std::string_view name, std::string_view content) {
  return Fill("{'apiVersion': dyn('%1v1'), 'kind': dyn('%2'), 'metadata': dyn({'name': %3}), %4}",
              {kind == "RoleBinding" ? "rbac.authorization.k8s.io/" : "", kind, name, content});
}

std::string CelSecret(std::string_view name, std::string_view value) {
  return CelObject("Secret", Fill("'%1'", {name}), Fill("'stringData': dyn({'v': %1})", {value}));
}

// A running cluster with one policy, whose objects exist for the Deployment `first`.
class Scene : public Cluster {
 public:
  explicit Scene(const std::string& policy) : Cluster(1, {}, QuietLog()) {
    PrepareProjects(*this);
    ServeStatefulSets(server());
    Create(R"({"kind":"ConfigMap","metadata":{"namespace":"store","name":"team"},
        "data":{"members":"ann,bob"}})");
    Create(policy);
    StartReplicas();
    RunFor(kUntilListed);
    Deploy("deployments", "first");
  }

  static Request CreationOf(std::string_view plural, std::string_view name,
                            std::string_view plan = "basic") {
    return {"POST", Fill("/apis/apps/v1/namespaces/store/%1", {plural}),
            Fill(R"({"metadata":{"name":"%1","labels":{"plan":"%2"}}})", {name, plan})};
  }
  void Deploy(std::string_view plural, std::string_view name, std::string_view plan = "basic") {
    Expect(Send(CreationOf(plural, name, plan)).ok());
    RunFor(kUntilListed);
  }
  // Creates a workload whose request the webhook does not get. Call it from a task.
  void DeployUnseen(std::string_view plural, std::string_view name,
                    std::string_view plan = "basic") {
    const auto admit = std::exchange(server().admit, nullptr);
    Expect(server().Handle(CreationOf(plural, name, plan)).ok());
    server().admit = admit;
  }
  bool Has(const std::string& key) { return !server().Find(key).is_null(); }
  std::string UidAt(const std::string& key) { return UidOf(server().Find(key)); }
  std::string FieldOf(const std::string& key, const std::string& path = "/data/v") {
    return FieldsOf(server().Find(key))[path];
  }
  // Returns how often the controllers have written generated objects.
  std::ptrdiff_t GeneratedWrites() {
    return std::ranges::count_if(server().log(), [](const Write& write) {
      return IsByControllers(write) && !PolicyOf(write.object()).empty();
    });
  }

  // Deletes the first Deployment, and returns whether the object at `key` survives that.
  bool OutlivesFirstWorkload(const std::string& key) {
    const std::string uid = UidAt(key);
    Expect(!uid.empty());
    Delete(kFirstWorkload);
    RunFor(3 * kUntilSwept);
    return UidAt(key) == uid;
  }
};

// Deletes the first Deployment again and again in new clusters, and calls `interfere` before the
// controllers get the answer to their first read, their second one, and so on. `interfere` returns
// the delay of that answer. The object at `key` must survive each time.
void ExpectToSurviveAfterEachRead(const std::string& key,
                                  const std::function<void(Scene&)>& prepare,
                                  const std::function<std::uint64_t(Scene&)>& interfere,
                                  std::source_location at = std::source_location::current()) {
  constexpr int kMostReads = 40;
  for (int read = 1; read <= kMostReads; ++read) {
    Scene scene(ClassicJson("p", ClaimRule() + "," + QuotaRule()));
    prepare(scene);
    int reads = 0;
    bool has_interfered = false;
    scene.HoldAnswers([&]() -> std::uint64_t {
      if (++reads != read || !scene.Has(key)) return 0;
      has_interfered = true;
      return interfere(scene);
    });
    const bool survives = scene.OutlivesFirstWorkload(key);
    scene.HoldAnswers({});
    if (!has_interfered) return Expect(read > 1, at);
    Expect(survives, at);
  }
}

void StallStatefulSets(Scene& scene) { scene.StallWatches("statefulsets", kWholeExample); }

void TheLastWorkloadTakesItsClaimAlong() {
  Scene scene(ClassicJson("p", ClaimRule()));
  Expect(!scene.OutlivesFirstWorkload(kSharedClaim));
}

void APolicyThatTheLeaderHasNotLoadedKeepsAClaim() {
  Scene scene(ClassicJson("p", ClaimRule()));
  scene.Deploy("deployments", "second", "gold");
  scene.StallPolicies(kWholeExample);
  scene.Create(ClassicJson("q", ClaimRule("gold")));
  scene.RunFor(kUntilSwept);
  Expect(scene.OutlivesFirstWorkload(kSharedClaim));
}

void AWorkloadThatNoWatchHasShownKeepsAClaimOfAnotherPolicy() {
  Scene scene(ClassicJson("p", ClaimRule()));
  scene.Create(ClassicJson("q", ClaimRule("gold")));
  scene.RunFor(kUntilListed);
  StallStatefulSets(scene);
  scene.Complete([&] { scene.DeployUnseen("statefulsets", "second", "gold"); });
  scene.RunFor(kUntilSwept);
  Expect(scene.OutlivesFirstWorkload(kSharedClaim));
}

void AWorkloadWithAnUnknownRequesterKeepsAClaim() {
  Scene scene(ClassicJson("p", ClaimRule("basic", "{{request.userInfo.username}}")));
  scene.Complete([&] { scene.DeployUnseen("deployments", "second"); });
  scene.RunFor(kUntilSwept);
  Expect(scene.OutlivesFirstWorkload(kSharedClaim));
}

void AWorkloadForWhichTheRuleFailsKeepsAClaim() {
  Scene scene(ClassicJson("p", ClaimRule()));
  scene.Create(ClassicJson("q", ClaimRule("gold", "{{request.object.metadata.labels.absent}}")));
  scene.Deploy("deployments", "second", "gold");
  Expect(scene.OutlivesFirstWorkload(kSharedClaim));
}

// Some workload wants the claim at every moment, but no single list need show one.
void AClaimSurvivesAWorkloadThatChangesItsKindBetweenTwoLists() {
  for (const auto& kinds :
       {std::pair("statefulsets", "deployments"), std::pair("deployments", "statefulsets")}) {
    const auto prepare = [&](Scene& scene) {
      StallStatefulSets(scene);
      // The leader learns only from the admission request that the first Deployment is deleted.
      if (std::string_view(kinds.first) == "deployments")
        scene.StallWatches("deployments", kWholeExample);
      scene.Complete([&] { scene.DeployUnseen(kinds.first, "old"); });
      scene.RunFor(kUntilListed);
    };
    ExpectToSurviveAfterEachRead(kSharedClaim, prepare, [&](Scene& scene) {
      scene.StallWatches("deployments", kWholeExample);
      scene.DeployUnseen(kinds.second, "new");
      scene.server().Handle(
          {"DELETE", Fill("/apis/apps/v1/namespaces/store/%1/old", {kinds.first})});
      return 0;
    });
  }
}

void AnAnswerThatIsOlderThan30SecondsDeletesNoClaim() {
  ExpectToSurviveAfterEachRead(kSharedClaim, StallStatefulSets, [](Scene& scene) {
    scene.DeployUnseen("statefulsets", "new");
    return 31'000;
  });
}

void AManifestThatIsAppliedAfterTheLastReadKeepsItsObject() {
  const auto prepare = [](Scene& scene) { scene.StallGeneratedWatches(kWholeExample); };
  ExpectToSurviveAfterEachRead("configmaps/store/quota", prepare, [](Scene& scene) {
    scene.server().Handle({"PATCH", "/api/v1/namespaces/store/configmaps/quota",
                           R"({"metadata":{"annotations":
                               {"kubectl.kubernetes.io/last-applied-configuration":"{}"}}})",
                           kApplyingUser});
    return 0;
  });
}

void APolicyThatOrphansInAnOutageKeepsItsObjects() {
  for (const bool orphans : {false, true}) {
    for (const bool is_long : {false, true}) {
      Scene scene(ClassicJson("p", QuotaRule()));
      scene.StopReplicas();
      if (orphans)
        scene.Patch("clusterpolicies//p",
                    ClassicJson("p", QuotaRule(R"("orphanDownstreamOnPolicyDelete":true,)")));
      scene.Delete("clusterpolicies//p");
      if (is_long) scene.ExpireHistory();
      scene.StartReplicas();
      scene.RunFor(2 * kUntilSwept);
      Expect(scene.Has("configmaps/store/quota") == (orphans || is_long));
    }
  }
}

void ALookupEndsOnlyAccessAndAFailedOneEndsNothing() {
  const auto loop = [](std::string_view name, std::string_view kind, std::string_view content) {
    return WorkloadRule(name,
                        Fill(R"x("foreach":[{"list":"split(team.data.members, ',')",%1}])x",
                             {Target(kind, Fill("%1-{{element}}", {name}), content)}),
                        "basic",
                        R"({"name":"team","configMap":{"namespace":"store","name":"team"}})");
  };
  Scene scene(
      ClassicJson("p", Fill("%1,%2,%3", {loop("member", "RoleBinding", BindingFor("x")),
                                         loop("deny", "ConfigMap", R"("data":{"v":"x"})"),
                                         loop("shard", "Database", R"("spec":{"v":"x"})")})));
  scene.Patch("configmaps/store/team", R"({"data":{"members":"ann"}})");
  scene.RunFor(kGracePeriod - 1000);
  Expect(scene.Has("rolebindings/store/member-bob"));
  scene.RunFor(kUntilSwept);
  Expect(!scene.Has("rolebindings/store/member-bob"));
  Expect(scene.Has("configmaps/store/deny-bob") && scene.Has("databases/store/shard-bob"));
  scene.Delete("configmaps/store/team");
  scene.RunFor(3 * kUntilSwept);
  Expect(scene.Has("rolebindings/store/member-ann"));
}

void WorkloadsDoNotFightOverASharedObject() {
  Scene scene(ClassicJson("p", QuotaRule("", "{{request.object.metadata.name}}")));
  scene.Deploy("deployments", "second");
  const std::ptrdiff_t writes = scene.GeneratedWrites();
  for (int i = 0; i < 10; ++i) {
    scene.Patch(i % 2 == 0 ? "deployments/store/second" : kFirstWorkload,
                Fill(R"({"metadata":{"labels":{"step":"%1"}}})", {std::to_string(i)}));
    scene.RunFor(1000);
  }
  Expect(scene.GeneratedWrites() == writes && scene.FieldOf("configmaps/store/quota") == "first");
  Expect(scene.OutlivesFirstWorkload("configmaps/store/quota"));
  Expect(scene.FieldOf("configmaps/store/quota") == "second");
}

void RemovingTheLabelsDoesNotFreeAQuota() {
  Scene scene(ClassicJson("p", QuotaRule()));
  scene.Patch("configmaps/store/quota", R"({"metadata":{"labels":null},"data":{"v":"999"}})");
  scene.RunFor(kUntilListed);
  Expect(scene.FieldOf("configmaps/store/quota") == "1");
  Expect(PolicyOf(scene.server().Find("configmaps/store/quota")) == "p");
}

void ATimeInAnObjectCausesNoWrites() {
  Scene scene(ClassicJson("p", QuotaRule("", "{{time_now_utc()}}")));
  const std::ptrdiff_t writes = scene.GeneratedWrites();
  scene.Patch(kFirstWorkload, R"({"metadata":{"labels":{"step":"1"}}})");
  scene.RunFor(4 * kResyncPeriod);
  Expect(scene.Has("configmaps/store/quota") && scene.GeneratedWrites() == writes);
}

void AnEditedRandomValueReachesNoBinding() {
  Scene scene(CelJson(CelObject("ConfigMap", "'id'", "'data': dyn({'v': variables.drawn})") + "," +
                      CelObject("RoleBinding", "'agent'",
                                "'roleRef': dyn({'kind': 'Role', 'name': 'r'}), "
                                "'subjects': dyn([{'kind': 'User', 'name': variables.drawn}])")));
  const std::string drawn = scene.FieldOf("configmaps/store/id");
  scene.Patch("configmaps/store/id", R"({"data":{"v":"mallorymallorymy"}})");
  scene.RunFor(kUntilSwept);
  Expect(!drawn.empty() && BoundUser(scene.server().Find("rolebindings/store/agent")) == drawn);
}

void TwoSecretsShareOneDrawUntilOneIsOverwritten() {
  const std::string server = "secrets/store/server";
  const std::string client = "secrets/store/client";
  Scene scene(CelJson(CelSecret("server", "variables.drawn") + "," +
                      CelSecret("client", "'app:' + variables.drawn + '@db'")));
  const std::string first = scene.FieldOf(server);
  const auto agree = [&] {
    return scene.FieldOf(client) == "app:" + scene.FieldOf(server) + "@db";
  };
  Expect(!first.empty() && agree());
  for (const std::string& key : {server, client}) {
    scene.Delete(key);
    scene.RunFor(kUntilListed);
    Expect(scene.FieldOf(server) == first && agree());
  }
  scene.Patch(client, R"({"metadata":{"annotations":{"portcullis/overwrite":"true"}}})");
  scene.RunFor(kUntilListed);
  Expect(scene.FieldOf(server) != first && agree());
}

void APasswordRemainsDataAfterItsRuleHasDroppedIt() {
  Scene scene(CelJson(CelSecret("password", "variables.drawn")));
  const std::string password = scene.FieldOf("secrets/store/password");
  scene.StopReplicas();
  scene.Patch("generatingpolicies//p", CelJson(CelSecret("other", "'plain'")));
  scene.StartReplicas();
  scene.RunFor(2 * kUntilSwept);
  Expect(scene.Has("secrets/store/other"));
  Expect(!password.empty() && scene.FieldOf("secrets/store/password") == password);
}

void RunRaceExamples() {
  TheLastWorkloadTakesItsClaimAlong();
  APolicyThatTheLeaderHasNotLoadedKeepsAClaim();
  AWorkloadThatNoWatchHasShownKeepsAClaimOfAnotherPolicy();
  AWorkloadWithAnUnknownRequesterKeepsAClaim();
  AWorkloadForWhichTheRuleFailsKeepsAClaim();
  AClaimSurvivesAWorkloadThatChangesItsKindBetweenTwoLists();
  AnAnswerThatIsOlderThan30SecondsDeletesNoClaim();
  AManifestThatIsAppliedAfterTheLastReadKeepsItsObject();
  APolicyThatOrphansInAnOutageKeepsItsObjects();
  ALookupEndsOnlyAccessAndAFailedOneEndsNothing();
  WorkloadsDoNotFightOverASharedObject();
  RemovingTheLabelsDoesNotFreeAQuota();
  ATimeInAnObjectCausesNoWrites();
  AnEditedRandomValueReachesNoBinding();
  TwoSecretsShareOneDrawUntilOneIsOverwritten();
  APasswordRemainsDataAfterItsRuleHasDroppedIt();
}

}  // namespace
}  // namespace portcullis::simulation

int main() {
  portcullis::simulation::RunRaceExamples();
  const portcullis::simulation::Tally& tally = portcullis::simulation::Results();
  std::printf("%d passed, %d failed\n", tally.passed, tally.failed);
  return tally.failed == 0 ? 0 : 1;
}
