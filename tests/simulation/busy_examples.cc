// Namespaces, users and objects that send many small requests, which must not delay the others.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include "background/triggers/journal/journal.h"
#include "example.h"
#include "noise.h"

namespace portcullis::simulation {
namespace {

// A cluster with one cluster-wide rule that reads the requester, so that its requests are recorded.
class BusyCluster : public Cluster {
 public:
  // `match` is the rule's `resources`, and `body` has its other members.
  BusyCluster(const std::string& match, const std::string& body,
              const std::string& failure_policy = "Fail")
      : Cluster(1, {}, QuietLog()) {
    AddNamespace("notes");
    Expect(Create(R"({"kind":"ConfigMap","metadata":{"name":"busy","namespace":"shop"}})").ok());
    Expect(Create(Fill(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy",
        "metadata":{"name":"p"},"spec":{"background":false,"failurePolicy":"%1",
        "rules":[{"name":"r","match":{"any":[{"resources":%2}]},%3}]}})",
                       {failure_policy, match, body}))
               .ok());
    StartReplicas();
    RunFor(kUntilListed);
  }

  void AddNamespace(const std::string& name) {
    Expect(Create(Fill(R"({"kind":"Namespace","metadata":{"name":"%1"}})", {name})).ok());
  }
  // Sends the request beside the example, and counts it if it is refused.
  void Post(const Request& request, int* refusals = nullptr) {
    Start([this, request, refusals] {
      if (!server().Handle(request).ok() && refusals != nullptr) ++*refusals;
    });
  }
  // Returns the size of the fullest Secret for requests.
  std::size_t JournalKiB() {
    std::size_t most = 0;
    for (const std::size_t shard : background::kRequestShards) {
      const std::string key = "secrets/portcullis/portcullis-journal-" + std::to_string(shard);
      most = std::max(most, background::DataBytesOf(server().Find(key)));
    }
    return most / 1024;
  }
  bool HasNote(const std::string& name) {
    return !server().Find("configmaps/notes/" + name).is_null();
  }
  // Returns how often the controllers have changed the ConfigMap `busy`.
  std::ptrdiff_t CountOwnWrites() {
    return std::ranges::count_if(server().log(), [](const Write& write) {
      return write.Key() == "configmaps/shop/busy" && write.request.user != "ann";
    });
  }
};

// Returns the body of a rule that notes the requester in a new ConfigMap.
std::string NoteNamed(const std::string& name) {
  return Fill(R"("generate":{"apiVersion":"v1","kind":"ConfigMap","namespace":"notes","name":"%1",
      "data":{"data":{"by":"{{request.userInfo.username}}"}}})",
              {name});
}

// Returns the creation of a ConfigMap, or of a Namespace if `ns` is empty.
Request CreationIn(const std::string& ns, const std::string& name, const std::string& user,
                   std::size_t kib = 0) {
  return {"POST", ns.empty() ? "/api/v1/namespaces" : "/api/v1/namespaces/" + ns + "/configmaps",
          Fill(R"({"apiVersion":"v1","kind":"%1",
              "metadata":{"name":"%2","annotations":{"text":"%3"}}})",
               {ns.empty() ? "Namespace" : "ConfigMap", name, Noise(kib * 1024)}),
          user};
}

constexpr const char* kCreationsOfTeams =
    R"({"kinds":["ConfigMap","Namespace"],"names":["team-*"],"operations":["CREATE"]})";
constexpr int kFloodedNamespaces = 40;

// Sends 20 requests of 7 KiB a second for a minute, each of which another webhook rejects.
// Bob sends a Namespace and a ConfigMap in shop each second, which must be admitted and noted.
void ExpectRoomBesideFlood(const std::function<std::string(int number)>& namespace_of,
                           const std::string& failure_policy = "Fail") {
  BusyCluster cluster(kCreationsOfTeams, NoteNamed("of-{{request.object.metadata.name}}"),
                      failure_policy);
  for (int i = 0; i < kFloodedNamespaces; ++i) cluster.AddNamespace("area-" + std::to_string(i));
  constexpr int kSeconds = 60;
  int refusals = 0;
  std::size_t fullest_kib = 0;
  for (int second = 0; second < kSeconds; ++second) {
    for (int number = 20 * second; number < 20 * (second + 1); ++number) {
      cluster.Post(CreationIn(namespace_of(number), "team-never-" + std::to_string(number % 50),
                              kRejectedUser, 7));
      cluster.RunFor(50);
    }
    cluster.Post(CreationIn("", "team-a" + std::to_string(second), "bob"), &refusals);
    cluster.Post(CreationIn("shop", "team-b" + std::to_string(second), "bob"), &refusals);
    fullest_kib = std::max(fullest_kib, cluster.JournalKiB());
  }
  cluster.RunFor(2 * kResyncPeriod);
  Expect(refusals == 0);
  Expect(fullest_kib >= 500 && fullest_kib < 850);
  int notes = 0;
  for (int second = 0; second < kSeconds; ++second) {
    for (const std::string prefix : {"of-team-a", "of-team-b"})
      notes += cluster.HasNote(prefix + std::to_string(second)) ? 1 : 0;
  }
  Expect(notes == 2 * kSeconds && !cluster.HasNote("of-team-never-0"));
}

void ABusyNamespaceLeavesRoomForOthers() {
  for (const char* failure_policy : {"Fail", "Ignore"})
    ExpectRoomBesideFlood([](int) { return "area-0"; }, failure_policy);
}

void ABusyUserLeavesRoomForOthersInTheNamespace() {
  ExpectRoomBesideFlood([](int) { return "shop"; });
}

// The API server refuses each attempt, because the ConfigMap exists.
void ManyServiceAccountsLeaveRoomForOtherNamespaces() {
  for (const bool begins_with_large : {false, true}) {
    BusyCluster cluster(kCreationsOfTeams, NoteNamed("of-{{request.object.metadata.name}}"));
    cluster.AddNamespace("area");
    Expect(cluster.Send(CreationIn("area", "team-taken", "ann")).ok());
    for (int number = 0; begins_with_large && number < 8; ++number)
      cluster.Post(CreationIn("area", "team-taken", "ann", 100));
    int refusals = 0;
    std::size_t fullest_kib = 0;
    for (int number = 0; number < 2000; ++number) {
      const std::string account = "system:serviceaccount:area:" + std::to_string(number);
      cluster.Post(CreationIn("area", "team-taken", account, 7));
      cluster.RunFor(50);
      if (number % 20 == 0)
        cluster.Post(CreationIn("shop", "team-" + std::to_string(number), "bob", 3), &refusals);
      fullest_kib = std::max(fullest_kib, cluster.JournalKiB());
    }
    cluster.RunFor(2 * kResyncPeriod);
    Expect(refusals == 0 && cluster.HasNote("of-team-1980"));
    Expect(fullest_kib >= 500 && fullest_kib < 800);
  }
}

// Bob sends 24 requests at once, and later far more than a share one after another.
void LargeRequestsCostANeighbourInTheNamespaceNothing() {
  BusyCluster cluster(kCreationsOfTeams, NoteNamed("of-{{request.object.metadata.name}}"));
  cluster.Stop(1 - cluster.leader(), /*is_graceful=*/true);
  const auto flood = [&cluster] {
    for (int number = 0; number < 20; ++number) {
      cluster.Post(CreationIn("shop", "team-never-" + std::to_string(number), kRejectedUser, 100));
      cluster.RunFor(20);
    }
    Expect(cluster.JournalKiB() >= 500);
  };
  flood();
  int refusals = 0;
  for (int number = 0; number < 24; ++number)
    cluster.Post(CreationIn("shop", "team-a" + std::to_string(number), "bob", 4), &refusals);
  cluster.RunFor(10 * kResyncPeriod);
  flood();
  for (int number = 0; number < 40; ++number) {
    Expect(cluster.Send(CreationIn("shop", "team-b" + std::to_string(number), "bob", 7)).ok());
    cluster.RunFor(200);
  }
  cluster.RunFor(2 * kResyncPeriod);
  Expect(refusals == 0 && cluster.HasNote("of-team-a23") && cluster.HasNote("of-team-b39"));
}

void ABusyUserOfManyNamespacesLeavesRoomForOthers() {
  ExpectRoomBesideFlood(
      [](int number) { return "area-" + std::to_string(number % kFloodedNamespaces); });
}

void ABusyUserOfClusterScopedObjectsLeavesRoomForOthers() {
  ExpectRoomBesideFlood([](int) { return ""; });
}

// One user stands for a controller of Kubernetes, which creates objects for all namespaces.
void ABusyNamespaceCostsItsUserNothingElsewhere() {
  BusyCluster cluster(kCreationsOfTeams, NoteNamed("of-{{request.object.metadata.name}}"));
  cluster.AddNamespace("area");
  Expect(cluster.Send(CreationIn("area", "team-taken", "bob")).ok());
  int refusals = 0;
  for (int number = 0; number < 600; ++number) {
    cluster.Post(CreationIn("area", "team-taken", "bob", 7));
    cluster.RunFor(50);
    if (number % 20 == 0)
      cluster.Post(CreationIn("shop", "team-" + std::to_string(number), "bob"), &refusals);
  }
  Expect(cluster.JournalKiB() >= 500);
  cluster.RunFor(2 * kResyncPeriod);
  Expect(refusals == 0 && cluster.HasNote("of-team-580"));
}

void AnOrdinaryBurstOfOneUserIsAdmitted() {
  BusyCluster cluster(kCreationsOfTeams, NoteNamed("of-{{request.object.metadata.name}}"));
  int refusals = 0;
  for (int number = 0; number < 400; ++number) {
    cluster.Post(CreationIn("", "team-" + std::to_string(number), "bob", 1), &refusals);
    cluster.RunFor(50);
  }
  cluster.RunFor(2 * kResyncPeriod);
  Expect(refusals == 0 && cluster.HasNote("of-team-0") && cluster.HasNote("of-team-399"));
}

// Each attempt comes from another user, and the API server refuses it because the ConfigMap exists.
void ANamespaceIsBusyOnlyForAWhile() {
  BusyCluster cluster(kCreationsOfTeams, NoteNamed("of-{{request.object.metadata.name}}"));
  cluster.AddNamespace("area");
  const auto flood = [&cluster](const std::string& ns) {
    for (int number = 0; number < 400; ++number) {
      cluster.Post(
          CreationIn(ns, "team-" + std::to_string(number % 20), std::to_string(number), 7));
      cluster.RunFor(20);
    }
  };
  flood("shop");
  Expect(!cluster.Send(CreationIn("shop", "team-early", "bob")).ok());
  cluster.RunFor(300'000);
  flood("area");
  Expect(cluster.JournalKiB() >= 500 && cluster.Send(CreationIn("shop", "team-late", "bob")).ok());
}

constexpr const char* kUpdatesOfBusy =
    R"({"kinds":["ConfigMap"],"names":["busy"],"operations":["UPDATE"]})";

void SetStep(BusyCluster& cluster, const std::string& step) {
  Expect(cluster.Patch("configmaps/shop/busy", Fill(R"({"data":{"step":"%1"}})", {step})).ok());
}

void ABusyObjectBuildsNoBacklog() {
  for (const std::uint64_t gap_milliseconds : {500U, 200U}) {
    BusyCluster cluster(kUpdatesOfBusy, NoteNamed("{{request.object.data.step}}"));
    const std::uint64_t steps_of_lag = 5000 / gap_milliseconds;
    bool keeps_up = true;
    for (std::uint64_t step = 0; step < 150'000 / gap_milliseconds; ++step) {
      SetStep(cluster, "s" + std::to_string(step));
      cluster.RunFor(gap_milliseconds);
      if (step >= steps_of_lag)
        keeps_up = keeps_up && cluster.HasNote("s" + std::to_string(step - steps_of_lag));
    }
    Expect(keeps_up && cluster.JournalKiB() < 64);
  }
}

// A synchronized rule runs one request in each job.
void TheUpdatesOfAPauseAreCaughtUp() {
  BusyCluster cluster(kUpdatesOfBusy, R"("generate":{"apiVersion":"v1","kind":"ConfigMap",
      "namespace":"notes","name":"last","synchronize":true,"data":{"data":{
      "step":"{{request.object.data.step}}","by":"{{request.userInfo.username}}"}}})");
  cluster.Pause(true);
  cluster.RunFor(kUntilListed);
  for (int step = 0; step < 100; ++step) {
    SetStep(cluster, "s" + std::to_string(step));
    cluster.RunFor(500);
  }
  cluster.Pause(false);
  cluster.RunFor(30'000);
  Expect(MapAt(cluster.server().Find("configmaps/notes/last"), "data").StringAt("step") == "s99");
  Expect(!cluster.HasQueuedWork());
}

// Returns how often the rule writes in five minutes, while another controller undoes each write at
// once with `updates` requests.
std::ptrdiff_t WritesInFight(int updates) {
  BusyCluster cluster(kUpdatesOfBusy, R"("mutate":{
      "targets":[{"apiVersion":"v1","kind":"ConfigMap","namespace":"shop","name":"busy"}],
      "patchStrategicMerge":{"data":{"step":"ours","by":"{{request.userInfo.username}}"}}})");
  SetStep(cluster, "theirs");
  for (const std::uint64_t end = cluster.now() + 300'000; cluster.now() < end;) {
    cluster.RunFor(20);
    if (MapAt(cluster.server().Find("configmaps/shop/busy"), "data").StringAt("step") != "ours")
      continue;
    for (int i = 0; i < updates; ++i) SetStep(cluster, "theirs-" + std::to_string(i));
  }
  return cluster.CountOwnWrites();
}

// Each minute has 21 quick writes, and then one every three seconds.
void AFightStaysThrottled() {
  for (const int updates : {1, 3}) {
    const std::ptrdiff_t writes = WritesInFight(updates);
    Expect(writes > 100 && writes <= 6 * 21 + 100);
  }
}

void OnlySoManyRequestsShareADelay() {
  BusyCluster cluster(kUpdatesOfBusy, NoteNamed("{{request.object.data.step}}"));
  for (int step = 0; step < 200; ++step) {
    SetStep(cluster, "s" + std::to_string(step));
    cluster.RunFor(10);
  }
  cluster.RunFor(5000);
  Expect(cluster.HasNote("s20") && !cluster.HasNote("s199"));
  cluster.RunFor(25'000);
  Expect(cluster.HasNote("s199"));
}

}  // namespace

void RunBusyExamples() {
  Run<ABusyNamespaceLeavesRoomForOthers>();
  Run<ABusyUserLeavesRoomForOthersInTheNamespace>();
  Run<ManyServiceAccountsLeaveRoomForOtherNamespaces>();
  Run<LargeRequestsCostANeighbourInTheNamespaceNothing>();
  Run<ABusyUserOfManyNamespacesLeavesRoomForOthers>();
  Run<ABusyUserOfClusterScopedObjectsLeavesRoomForOthers>();
  Run<ABusyNamespaceCostsItsUserNothingElsewhere>();
  Run<AnOrdinaryBurstOfOneUserIsAdmitted>();
  Run<ANamespaceIsBusyOnlyForAWhile>();
  Run<ABusyObjectBuildsNoBacklog>();
  Run<TheUpdatesOfAPauseAreCaughtUp>();
  Run<AFightStaysThrottled>();
  Run<OnlySoManyRequestsShareADelay>();
}

}  // namespace portcullis::simulation
