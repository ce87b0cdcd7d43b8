// Replicas whose clocks differ from each other's and from the API server's.

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "background/cluster/objects.h"
#include "engine/review.h"
#include "example.h"

namespace portcullis::simulation {
namespace {

using namespace std::chrono_literals;

// How far the clocks of the two replicas are ahead of the API server's.
struct ClockOffsets {
  std::chrono::milliseconds first;
  std::chrono::milliseconds second;
};

constexpr ClockOffsets kClockOffsets[] = {{0s, -45s},      {-45s, 0s}, {1h, 0s},  {0s, 1h},
                                          {300ms, -300ms}, {1h, 1h},   {-1h, -1h}};

// A cluster with one rule, which notes a text in the ConfigMap `notes` for each of its triggers.
class SkewedCluster : public Cluster {
 public:
  // `match` is the rule's `resources`.
  SkewedCluster(const ClockOffsets& offsets, std::string_view match, std::string_view text)
      : Cluster(1, {.cleans_up = true}, QuietLog()) {
    server().AddResource(
        {.group = "", .version = "v1", .plural = "pods", .kind = "Pod", .namespaced = true});
    SetClockOffset(0, offsets.first);
    SetClockOffset(1, offsets.second);
    Add("ConfigMap", "notes");
    Expect(Create(Fill(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy",
        "metadata":{"name":"p"},"spec":{"background":false,"rules":[{"name":"r",
        "match":{"any":[{"resources":%1}]},"mutate":{
        "targets":[{"apiVersion":"v1","kind":"ConfigMap","namespace":"shop","name":"notes"}],
        "patchStrategicMerge":{"data":{"text":"%2"}}}}]}})",
                       {match, text}))
               .ok());
    Lead();
  }

  void Lead() {
    StartReplicas();
    RunFor(kUntilListed);
  }
  void Add(std::string_view kind, std::string_view name, std::string_view labels = {}) {
    Expect(Create(Fill(R"({"kind":"%1","metadata":{"name":"%2","namespace":"shop","labels":{%3}}})",
                       {kind, name, labels}))
               .ok());
  }
  bool SetStep(char step, const std::string& user = "ann") {
    const std::string patch = Fill(R"({"spec":{"step":"%1"}})", {std::string(1, step)});
    return Patch("deployments/shop/web", patch, {}, user).ok();
  }
  // Returns all texts that the rule has noted, one after another.
  std::string Notes() {
    std::string out;
    for (const Write& write : server().log()) {
      if (write.Key() == "configmaps/shop/notes")
        out += MapAt(write.after, "data").StringAt("text");
    }
    return out;
  }
};

constexpr std::string_view kUpdatesOfDeployments =
    R"({"kinds":["Deployment"],"operations":["UPDATE"]})";
constexpr std::string_view kCreationsOfDeployments =
    R"({"kinds":["Deployment"],"operations":["CREATE"]})";
constexpr std::string_view kStepOfObject = "{{request.object.spec.step}}";
constexpr std::string_view kSteps = "abcdefghijkl";

// The leader sees each request two seconds before the API server stores it.
void ASlowRequestIsNotLostToAClock() {
  for (const ClockOffsets& offsets : kClockOffsets) {
    SkewedCluster cluster(offsets, kUpdatesOfDeployments, kStepOfObject);
    cluster.Add("Deployment", "web");
    cluster.DelayWrites([](const Value& object) -> std::uint64_t {
      return object.StringAt("kind") == "Deployment" ? 2000 : 0;
    });
    for (const char step : kSteps) Expect(cluster.SetStep(step));
    cluster.RunFor(kResyncPeriod);
    Expect(cluster.Notes() == kSteps);
  }
}

// The next leader finds all requests in the journal at once.
void UpdatesRunInTheirStoredOrder() {
  for (const ClockOffsets& offsets : kClockOffsets) {
    SkewedCluster cluster(offsets, kUpdatesOfDeployments, kStepOfObject);
    cluster.Add("Deployment", "web");
    cluster.StallWatches("secrets", 5000);
    for (const char step : kSteps) Expect(cluster.SetStep(step));
    cluster.StopReplicas();
    Expect(cluster.Notes().empty());
    cluster.Lead();
    cluster.RunFor(kResyncPeriod);
    Expect(cluster.Notes() == kSteps);
  }
}

void ACreationRunsAfterTheDeletionOfItsPredecessor() {
  for (const ClockOffsets& offsets : kClockOffsets) {
    SkewedCluster cluster(offsets, R"({"kinds":["Deployment"],"operations":["CREATE","DELETE"]})",
                          "{{request.userInfo.username && request.operation}}");
    cluster.Add("Deployment", "web");
    for (int round = 0; round < 6; ++round) {
      cluster.RunFor(kResyncPeriod);
      cluster.StallWatches("secrets", 5000);
      Expect(cluster.Delete("deployments/shop/web").ok());
      cluster.Add("Deployment", "web");
      cluster.StopReplicas();
      cluster.Lead();
      cluster.RunFor(kResyncPeriod);
      Expect(cluster.Notes().ends_with("CREATE"));
    }
  }
}

// Both users send the same update, so only its place in the journal shows whose was stored.
void TheLaterOfTwoEqualUpdatesIsCredited() {
  for (const ClockOffsets& offsets : kClockOffsets) {
    SkewedCluster cluster(offsets, kUpdatesOfDeployments, "{{request.userInfo.username}}");
    cluster.Add("Deployment", "web");
    for (const char step : kSteps) {
      Expect(!cluster.SetStep(step, kRejectedUser) && cluster.SetStep(step, "bob"));
      cluster.RunFor(kUntilListed);
    }
    Expect(cluster.Notes() == "bob");
  }
}

// A Pod that is younger than its eviction has replaced the evicted one.
void AnEvictionCountsOnlyIfItsPodIsGone() {
  for (const ClockOffsets& offsets : kClockOffsets) {
    SkewedCluster cluster(offsets, R"({"kinds":["Pod/eviction"]})", "{{request.name}}");
    const auto request_eviction = [&cluster](std::string_view pod) {
      cluster.Add("Pod", pod);
      cluster.RunFor(kUntilListed);
      const Value review = cluster.server().Parse(Fill(
          R"({"uid":"%1","operation":"CREATE","name":"%1","namespace":"shop","subResource":"eviction",
          "kind":{"group":"policy","version":"v1","kind":"Eviction"},"userInfo":{"username":"ann"},
          "resource":{"group":"","version":"v1","resource":"pods"},"object":{"kind":"Eviction",
          "apiVersion":"policy/v1","metadata":{"name":"%1","namespace":"shop"}}})",
          {pod}));
      cluster.Complete([&] { cluster.ReceiveReview(*engine::ReadRequest(review)); });
    };
    request_eviction("stays");
    request_eviction("replaced");
    Expect(cluster.Delete("pods/shop/replaced").ok());
    cluster.Add("Pod", "replaced");
    cluster.RunFor(3 * kResyncPeriod);
    Expect(cluster.Notes() == "replaced");
  }
}

void ATtlEndsByTheApiServersClock() {
  for (const ClockOffsets& offsets : kClockOffsets) {
    SkewedCluster cluster(offsets, kCreationsOfDeployments, "unused");
    cluster.Add("ConfigMap", "brief", R"("cleanup.kyverno.io/ttl":"2m")");
    cluster.RunFor(118'000);
    Expect(!cluster.server().Find("configmaps/shop/brief").is_null());
    cluster.RunFor(5000);
    Expect(cluster.server().Find("configmaps/shop/brief").is_null());
  }
}

void ATriggerOfAnOutageIsCaughtUp() {
  for (const ClockOffsets& offsets : kClockOffsets) {
    SkewedCluster cluster(offsets, kCreationsOfDeployments, "{{request.name}}");
    cluster.StopReplicas();
    cluster.Add("Deployment", "web");
    cluster.Lead();
    Expect(cluster.Notes() == "web");
  }
}

// A node's clock may also jump while its replica runs.
void ARuleReadsTheApiServersTime() {
  for (const ClockOffsets& offsets : kClockOffsets) {
    SkewedCluster cluster(offsets, kCreationsOfDeployments, "{{time_now_utc()}}");
    cluster.SetClockOffset(cluster.leader(), 24h);
    cluster.Add("Deployment", "web");
    const auto created = static_cast<std::int64_t>(cluster.now() / 1000);
    cluster.RunFor(kUntilListed);
    Expect(std::abs(background::SecondsOf(cluster.Notes()) - created) <= 1);
  }
}

}  // namespace

void RunClockExamples() {
  Run<ASlowRequestIsNotLostToAClock>();
  Run<UpdatesRunInTheirStoredOrder>();
  Run<ACreationRunsAfterTheDeletionOfItsPredecessor>();
  Run<TheLaterOfTwoEqualUpdatesIsCredited>();
  Run<AnEvictionCountsOnlyIfItsPodIsGone>();
  Run<ATtlEndsByTheApiServersClock>();
  Run<ATriggerOfAnOutageIsCaughtUp>();
  Run<ARuleReadsTheApiServersTime>();
}

}  // namespace portcullis::simulation
