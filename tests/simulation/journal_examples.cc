// Bursts of recorded requests while the Secrets of the journal are large. etcd keeps each version
// of a Secret for minutes, so the replicas must limit how many bytes they store.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <string>
#include <utility>
#include <vector>

#include "background/cluster/objects.h"
#include "background/triggers/journal/journal.h"
#include "example.h"
#include "go/encoding.h"
#include "noise.h"

namespace portcullis::simulation {
namespace {

constexpr std::size_t kFillerBytes = std::size_t{500} << 10;
// The limits of one writer for one Secret, as the manual states them.
constexpr std::size_t kBytesAtOnce = std::size_t{16} << 20;
constexpr std::size_t kBytesPerSecond = std::size_t{128} << 10;

// A cluster whose rule reads the user who creates a Namespace. The Secrets from 1 to `last_shard`
// are partly full. The first three have known requesters and marks, and the next two new requests.
class LargeJournal : public Cluster {
 public:
  explicit LargeJournal(int last_shard = 5, std::size_t filler_bytes = kFillerBytes)
      : Cluster(1, {}, QuietLog()) {
    Create(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"note"},
        "spec":{"background":false,"rules":[{"name":"note",
        "match":{"any":[{"resources":{"kinds":["Namespace"]}}]},
        "generate":{"synchronize":true,"apiVersion":"v1","kind":"ConfigMap","name":"requester",
        "namespace":"{{request.object.metadata.name}}",
        "data":{"data":{"user":"{{request.userInfo.username}}"}}}}]}})");
    StartReplicas();
    RunFor(kUntilListed);
    const std::string filler = go::Base64Encode(std::string(filler_bytes, 'x'));
    for (int shard = 1; shard <= last_shard; ++shard) {
      const std::string secret = Fill(R"({"kind":"Secret","data":{"filler":"%2"},
          "metadata":{"name":"portcullis-journal-%1","namespace":"portcullis"}})",
                                      {std::to_string(shard), filler});
      Expect(Patch(KeyOfShard(shard), secret).ok() || Create(secret).ok());
    }
    RunFor(kUntilListed);
  }

  // Creates Namespaces one after the other, and returns the time that the slowest one took.
  std::uint64_t AddNamespaces(int count) {
    std::uint64_t slowest = 0;
    int admitted = 0;
    for (int done = 0; done < count; ++done) {
      const std::uint64_t begin = now();
      if (Create(NextNamespace("")).ok()) ++admitted;
      slowest = std::max(slowest, now() - begin);
    }
    Expect(admitted == count);
    return slowest;
  }
  std::string NextNamespace(const std::string& note) {
    return Fill(R"({"kind":"Namespace","metadata":{"name":"shop-%1","annotations":{"note":"%2"}}})",
                {std::to_string(namespaces_++), note});
  }

  // Returns the bytes of all versions of the Secret that the replicas have stored.
  std::size_t StoredBytes(int shard) {
    const auto is_stored = [&](const Write& write) {
      return write.request.replica >= 0 && write.Key() == KeyOfShard(shard);
    };
    return kFillerBytes *
           static_cast<std::size_t>(std::ranges::count_if(server().log(), is_stored));
  }
  std::size_t SizeOf(int shard) {
    return background::DataBytesOf(server().Find(KeyOfShard(shard)));
  }
  // Returns the values of the Secret's stamps: the annotations with each replica's last write time.
  std::vector<std::string> StampsOf(int shard) {
    std::vector<std::string> stamps;
    const Value all =
        doc::MapAt(doc::MapAt(server().Find(KeyOfShard(shard)), "metadata"), "annotations");
    for (const auto& [name, value] : all.as_map()) {
      if (name.as_string().starts_with("portcullis/writer-"))
        stamps.emplace_back(value.as_string());
    }
    return stamps;
  }
  // Makes it look as if seven more replicas had written to both Secrets with new requests.
  void AddStamps(const std::string& value) {
    for (const int shard : {4, 5}) {
      for (int number = 100; number < 107; ++number) {
        Patch(KeyOfShard(shard),
              Fill(R"({"metadata":{"annotations":{"portcullis/writer-%1":"%2"}}})",
                   {std::to_string(number), value}));
      }
    }
  }
  bool HasWaitingRequests() {
    const auto entries = [this](int shard) {
      return doc::MapAt(server().Find(KeyOfShard(shard)), "data").size();
    };
    return entries(4) + entries(5) > 2;
  }
  bool HasAllObjects() {
    for (int number = 0; number < namespaces_; ++number) {
      const Value note =
          server().Find(Fill("configmaps/shop-%1/requester", {std::to_string(number)}));
      if (doc::MapAt(note, "data").StringAt("user") != "ann") return false;
    }
    return true;
  }

 private:
  static std::string KeyOfShard(int shard) {
    return "secrets/portcullis/portcullis-journal-" + std::to_string(shard);
  }

  int namespaces_ = 0;
};

void ALongBurstStoresABoundedNumberOfBytes() {
  LargeJournal cluster;
  const std::uint64_t begin = cluster.now();
  Expect(cluster.AddNamespaces(20) < 1000);
  Expect(cluster.AddNamespaces(230) < 5000);
  cluster.RunFor(kResyncPeriod);
  Expect(cluster.HasAllObjects());
  Expect(!cluster.HasWaitingRequests());
  const std::size_t most =
      kBytesAtOnce + kFillerBytes + kBytesPerSecond * ((cluster.now() - begin) / 1000 + 1);
  for (const int shard : {1, 2, 3}) Expect(cluster.StoredBytes(shard) <= most);
  // Each replica adds requests, and the leader removes them.
  for (const int shard : {4, 5})
    Expect(cluster.StoredBytes(shard) <= (Cluster::kReplicas + 1) * most);
}

// The chart scales up to ten replicas. Together they must not store more bytes than three would.
void ManyReplicasShareTheAllowanceOfThree() {
  constexpr std::size_t kFilled = std::size_t{128} << 10;
  LargeJournal cluster(/*last_shard=*/5, kFilled);
  cluster.AddNamespaces(700);
  const auto time_for_burst = [&](std::int64_t age_of_stamps) {
    cluster.AddStamps(std::to_string(std::time(nullptr) - age_of_stamps));
    const std::uint64_t begin = cluster.now();
    cluster.AddNamespaces(40);
    return cluster.now() - begin;
  };
  const std::uint64_t alone = time_for_burst(/*age_of_stamps=*/61);
  Expect(alone > 5'000 && alone < 20'000);
  Expect(time_for_burst(/*age_of_stamps=*/0) > 2 * alone);
  // The replicas' own stamps are recent, and only the Secrets with new requests have any.
  Expect(std::ranges::any_of(cluster.StampsOf(4), [](const std::string& time) {
    return std::time(nullptr) - std::stoll(time) < 10;
  }));
  Expect(cluster.StampsOf(1).empty());
}

// The next leader would run a request again if it were left in the journal.
void ALeaderThatStopsWritesWithoutDelay() {
  LargeJournal cluster;
  cluster.AddNamespaces(150);
  cluster.RunFor(1000);
  Expect(cluster.HasAllObjects());
  Expect(cluster.HasWaitingRequests());
  cluster.Stop(cluster.leader(), /*is_graceful=*/true);
  Expect(!cluster.HasWaitingRequests());
}

// The requests would otherwise pile up in memory, and each would wait until its timeout.
void RequestsThatCannotFitAreRejectedAtOnce() {
  constexpr int kRequests = 60;
  LargeJournal cluster;
  cluster.AddNamespaces(150);
  const std::string noise = Noise(std::size_t{100} << 10);
  int rejected = 0;
  for (int number = 0; number < kRequests; ++number) {
    cluster.Start([&, json = cluster.NextNamespace(noise)] {
      if (!cluster.server().Handle({"POST", "/api/v1/namespaces", json}).ok()) ++rejected;
    });
  }
  cluster.RunFor(1000);
  Expect(rejected > kRequests / 4);
  cluster.RunFor(kResyncPeriod);  // The tasks must end before their variables do.
}

// Updates are recorded for a rule with a random value only while they leave half of a Secret to the
// requests that must be recorded. That includes the updates that are still waiting for their turn.
void OptionalRequestsLeaveHalfOfASecretFree() {
  constexpr int kTriggers = 60;
  constexpr std::size_t kFilled = std::size_t{400} << 10;
  LargeJournal cluster(/*last_shard=*/5, kFilled);
  cluster.Create(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"draw"},
      "spec":{"rules":[{"name":"draw","match":{"any":[{"resources":{"kinds":["ConfigMap"],
        "names":["trigger-*"]}}]},
      "generate":{"apiVersion":"v1","kind":"Secret","namespace":"shop",
      "name":"{{request.object.metadata.name}}","data":{"data":{"key":"{{random('[a-z]{8}')}}"}}}}]}})");
  cluster.RunFor(kUntilListed);
  for (int number = 0; number < kTriggers; ++number) {
    cluster.Create(
        Fill(R"({"kind":"ConfigMap","metadata":{"name":"trigger-%1","namespace":"shop"}})",
             {std::to_string(number)}));
  }
  cluster.AddNamespaces(200);
  // Stop the leader, so that no request is removed from the journal until the other replica leads.
  cluster.Stop(cluster.leader(), /*is_graceful=*/false);
  const std::string update = Fill(R"({"data":{"note":"%1"}})", {Noise(std::size_t{20} << 10)});
  for (int number = 0; number < kTriggers; ++number) {
    cluster.Start([&, number] {
      const std::string target =
          "/api/v1/namespaces/shop/configmaps/trigger-" + std::to_string(number);
      Expect(cluster.server().Handle({"PATCH", target, update}).ok());
    });
    cluster.RunFor(30);
  }
  cluster.RunFor(9000);
  for (const int shard : {4, 5}) {
    Expect(cluster.SizeOf(shard) > kFilled + (std::size_t{20} << 10));
    Expect(cluster.SizeOf(shard) <= kFillerBytes);
  }
}

// A trigger's job is put off while one of its marks is being stored. The heir's mark says that its
// first clone must be created again if the source returns.
void ADeletionWaitsForATriggerWhoseMarkIsBeingStored() {
  constexpr const char* kShared = "configmaps/shared/clone";
  LargeJournal cluster(/*last_shard=*/3);
  cluster.Create(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"copy"},
      "spec":{"rules":[{"name":"copy","match":{"any":[{"resources":{"kinds":["Namespace"],
        "selector":{"matchExpressions":[{"key":"home","operator":"Exists"}]}}}]},
      "generate":{"synchronize":true,"apiVersion":"v1","kind":"ConfigMap","name":"clone",
      "namespace":"{{request.object.metadata.labels.home}}",
      "clone":{"namespace":"shop","name":"{{request.object.metadata.labels.home}}"}}}]}})");
  for (const auto& [trigger, home] : {std::pair("heir", "own"), std::pair("owner", "shared")}) {
    cluster.Create(
        Fill(R"({"kind":"ConfigMap","metadata":{"name":"%1","namespace":"shop"}})", {home}));
    cluster.RunFor(kUntilListed);
    cluster.Create(Fill(R"({"kind":"Namespace","metadata":{"name":"%1","labels":{"home":"%2"}}})",
                        {trigger, home}));
  }
  cluster.AddNamespaces(200);
  const std::string uid(UidOf(cluster.server().Find(kShared)));
  cluster.Delete("configmaps/shop/own");
  cluster.RunFor(200);
  cluster.Patch("namespaces//heir", R"({"metadata":{"labels":{"home":"shared"}}})");
  cluster.Delete("namespaces//owner");
  cluster.RunFor(2 * kResyncPeriod);
  Expect(!uid.empty() && UidOf(cluster.server().Find(kShared)) == uid);
}

}  // namespace

void RunJournalExamples() {
  Run<ALongBurstStoresABoundedNumberOfBytes>();
  Run<ManyReplicasShareTheAllowanceOfThree>();
  Run<ALeaderThatStopsWritesWithoutDelay>();
  Run<RequestsThatCannotFitAreRejectedAtOnce>();
  Run<OptionalRequestsLeaveHalfOfASecretFree>();
  Run<ADeletionWaitsForATriggerWhoseMarkIsBeingStored>();
}

}  // namespace portcullis::simulation
