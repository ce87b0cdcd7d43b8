// Large recorded requests, which may use only a part of the journal so that small ones find room.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <list>
#include <ranges>
#include <string>

#include "background/triggers/journal/journal.h"
#include "example.h"
#include "go/encoding.h"
#include "noise.h"

namespace portcullis::simulation {
namespace {

constexpr std::size_t kKiB = 1024;
constexpr const char* kTenantSecret = "secrets/portcullis/portcullis-journal-7";

// What has become of a request that runs beside the example.
struct Attempt {
  bool is_admitted = false;
  bool is_refused = false;
  std::uint64_t milliseconds = 0;
};

// A cluster with two rules that copy the `step` of an updated ConfigMap into the ConfigMap `log`.
// The rule for the names `must-*` fails closed, and the one for `may-*` fails open.
//
// If `is_tenant` is true, the rules are namespaced and only one replica runs, so that all requests
// pass through the same queue into the same Secret.
class CopyingCluster : public Cluster {
 public:
  explicit CopyingCluster(bool is_tenant = true) : Cluster(1, {}, QuietLog()) {
    Create(R"({"kind":"ConfigMap","metadata":{"name":"log","namespace":"shop"}})");
    for (const std::string name : {"must", "may"}) {
      Create(Fill(R"({"apiVersion":"kyverno.io/v1",%1"name":"%2"},
          "spec":{"background":false,"failurePolicy":"%3","rules":[{"name":"copy",
          "match":{"any":[{"resources":{"kinds":["ConfigMap"],"names":["%2-*"],
            "operations":["UPDATE"]}}]},
          "mutate":{"targets":[{"apiVersion":"v1","kind":"ConfigMap","namespace":"shop","name":"log"}],
          "patchStrategicMerge":{"data":{"{{request.name}}":"{{request.object.data.step}}"}}}}]}})",
                  {is_tenant ? R"("kind":"Policy","metadata":{"namespace":"shop",)"
                             : R"("kind":"ClusterPolicy","metadata":{)",
                   name, name == "must" ? "Fail" : "Ignore"}));
    }
    StartReplicas();
    RunFor(kUntilListed);
    if (is_tenant) Stop(1 - leader(), /*is_graceful=*/true);
  }

  // Occupies this much of the tenants' Secret, in place of an earlier filler.
  void SetFiller(std::size_t kib) {
    const std::string secret =
        Fill(R"({"kind":"Secret","data":{"filler":"%1"},"metadata":{"name":"portcullis-journal-7",
            "namespace":"portcullis","annotations":{"portcullis/journal":"written"}}})",
             {go::Base64Encode(std::string(kib * kKiB, 'x'))});
    Expect(Patch(kTenantSecret, secret).ok() || Create(secret).ok());
  }
  // Starts an update that gives the ConfigMap `kib` KiB of content, and lets 100 ms pass.
  const Attempt& Update(const std::string& name, std::size_t kib, const std::string& step = "done",
                        const std::string& user = "ann") {
    const Attempt& attempt = StartUpdate(name, kib, step, user);
    RunFor(100);
    return attempt;
  }
  const Attempt& StartUpdate(const std::string& name, std::size_t kib, const std::string& step,
                             const std::string& user) {
    if (server().Find("configmaps/shop/" + name).is_null())
      Create(Fill(R"({"kind":"ConfigMap","metadata":{"name":"%1","namespace":"shop"}})", {name}));
    Attempt& attempt = attempts_.emplace_back();
    const Request request{"PATCH", "/api/v1/namespaces/shop/configmaps/" + name,
                          Fill(R"({"data":{"step":"%1","text":"%2"}})", {step, Noise(kib * kKiB)}),
                          user};
    Start([this, &attempt, request] {
      const std::uint64_t begin = now();
      attempt.is_admitted = server().Handle(request).ok();
      attempt.is_refused = !attempt.is_admitted;
      attempt.milliseconds = now() - begin;
    });
    return attempt;
  }
  // Sends small requests until the replica has to wait seconds for each turn to write.
  void UseUpTheAllowance() {
    for (int number = 0;; ++number) {
      const Attempt& attempt = Update("must-first", 0, std::to_string(number));
      while (!attempt.is_admitted && !attempt.is_refused) RunFor(100);
      if (attempt.milliseconds > 2000 || number == 100) return Expect(number < 100);
    }
  }

  std::string CopiedStep(const std::string& name) {
    return std::string(MapAt(server().Find("configmaps/shop/log"), "data").StringAt(name));
  }
  std::size_t UsedKiB() { return background::DataBytesOf(server().Find(kTenantSecret)) / kKiB; }

 private:
  std::list<Attempt> attempts_;
};

// Each rejected request stays in the journal for 40 seconds.
void RejectedLargeRequestsLeaveRoomForSmallOnes() {
  for (const std::size_t kib : {9U, 40U, 300U, 980U}) {
    CopyingCluster cluster(/*is_tenant=*/false);
    std::list<const Attempt*> small;
    for (int number = 0; number < 40; ++number) {
      for (std::size_t sent = 0; sent < 40; sent += kib)
        cluster.StartUpdate("must-large", kib, "never", kRejectedUser);
      small.push_back(&cluster.Update("must-" + std::to_string(number), 0));
      cluster.RunFor(400);
    }
    cluster.RunFor(2 * kResyncPeriod);
    Expect(std::ranges::all_of(small, &Attempt::is_admitted));
    Expect(cluster.CopiedStep("must-39") == "done" && cluster.CopiedStep("must-large").empty());
  }
}

void OrdinaryLargeRequestsAreAdmitted() {
  constexpr int kClients = 10;
  CopyingCluster cluster(/*is_tenant=*/false);
  std::list<const Attempt*> attempts;
  for (int number = 0; number < 300; ++number) {
    const auto is_open = [](const Attempt* one) { return !one->is_admitted && !one->is_refused; };
    while (std::ranges::count_if(attempts, is_open) == kClients) cluster.RunFor(10);
    attempts.push_back(&cluster.StartUpdate("must-" + std::to_string(number), 40, "done", "ann"));
  }
  cluster.RunFor(kResyncPeriod);
  Expect(std::ranges::all_of(attempts, &Attempt::is_admitted));
}

void ALargeRequestNeedsAHalfEmptySecret() {
  const auto attempt = [](std::size_t filler_kib, std::size_t kib) {
    CopyingCluster cluster;
    cluster.SetFiller(filler_kib);
    const Attempt& result = cluster.Update("must-a", kib);
    cluster.RunFor(kResyncPeriod);
    Expect(cluster.CopiedStep("must-a") == (result.is_admitted ? "done" : ""));
    return result;
  };
  Expect(attempt(499, 9).is_admitted);
  Expect(attempt(900, 7).is_admitted);
  Expect(attempt(300, 680).is_admitted);
  for (const Attempt& refused : {attempt(500, 9), attempt(300, 700)})
    Expect(refused.is_refused && refused.milliseconds >= 5000 && refused.milliseconds < 5500);
}

void LargeRequestsWaitForRoomInTheirOrder() {
  CopyingCluster cluster;
  cluster.SetFiller(300);
  const Attempt& first = cluster.Update("must-a", 750);
  const Attempt& second = cluster.Update("must-b", 20);
  cluster.RunFor(3000);
  Expect(!first.is_admitted && !second.is_admitted);
  cluster.SetFiller(1);
  cluster.RunFor(kResyncPeriod);
  Expect(first.is_admitted && second.is_admitted);
}

void OneReadLetsLittleThrough() {
  CopyingCluster cluster;
  cluster.SetFiller(600);
  for (int number = 0; number < 10; ++number)
    cluster.Update("must-" + std::to_string(number), 40, "never", kRejectedUser);
  cluster.SetFiller(490);
  cluster.RunFor(kUntilListed);
  Expect(cluster.UsedKiB() > 600 && cluster.UsedKiB() <= 490 + 128);
}

void ASizeThatCannotBeReadIsNotGuessed() {
  CopyingCluster cluster;
  cluster.SetFiller(600);
  cluster.Disturb({.errors = 30});
  for (int number = 0; number < 5; ++number) {
    const Attempt& attempt = cluster.Update("must-a", 20);
    cluster.RunFor(kResyncPeriod);
    Expect(attempt.is_refused && cluster.UsedKiB() == 600);
  }
}

void ASmallRequestWaitsOnlyForItsOwnObject() {
  CopyingCluster cluster;
  cluster.SetFiller(600);
  // More than a whole Secret waits, so the last large request is refused at once.
  for (int number = 0; number < 4; ++number) cluster.Update("must-" + std::to_string(number), 300);
  Expect(cluster.Update("must-last", 300).is_refused);
  Expect(cluster.Update("must-other", 0).is_admitted);
  const Attempt& follower = cluster.Update("must-0", 0, "small");
  cluster.RunFor(kResyncPeriod);
  Expect(follower.is_admitted && follower.milliseconds > 4000);
  Expect(cluster.CopiedStep("must-0") == "small");
}

void AnAdmittedLargeRequestWaitsInMemory() {
  CopyingCluster cluster;
  cluster.SetFiller(600);
  // The second request is large too, because it has the old content.
  Expect(cluster.Update("may-a", 20, "large").is_admitted);
  Expect(cluster.Update("may-a", 0, "shrunk").is_admitted);
  Expect(cluster.Update("may-a", 0, "small").is_admitted);
  Expect(cluster.Update("may-huge", 700).is_admitted);
  Expect(cluster.Update("may-b", 20).is_admitted);
  // A small request about another object is in the journal before it is admitted.
  cluster.RunFor(kUntilListed);
  const std::size_t writes = cluster.server().log().size();
  Expect(cluster.Update("may-small", 0).is_admitted);
  const auto written = cluster.server().log() | std::views::drop(writes);
  Expect(std::ranges::find(written, kTenantSecret, &Write::Key) <
         std::ranges::find_if(written, [](const Write& write) {
           return write.Key() == "configmaps/shop/may-small" && !write.before.is_null();
         }));
  cluster.RunFor(kUntilListed);
  Expect(cluster.CopiedStep("may-small") == "done" && cluster.CopiedStep("may-a").empty());

  // The huge request still does not fit, but it does not block the others.
  cluster.SetFiller(400);
  cluster.RunFor(kResyncPeriod);
  Expect(cluster.CopiedStep("may-a") == "small" && cluster.CopiedStep("may-b") == "done");
  Expect(cluster.CopiedStep("may-huge").empty());
  cluster.SetFiller(1);
  cluster.RunFor(kResyncPeriod);
  Expect(cluster.CopiedStep("may-huge") == "done");
}

// With a patch of its own, the large request would make the small one wait for a second turn.
void LargeAndSmallRequestsShareATurn() {
  CopyingCluster cluster;
  cluster.SetFiller(400);
  cluster.UseUpTheAllowance();
  const Attempt& large = cluster.Update("must-large", 200);
  const Attempt& small = cluster.Update("must-small", 0);
  cluster.RunFor(kResyncPeriod);
  Expect(large.is_admitted && small.is_admitted);
  Expect(large.milliseconds > 1000 && small.milliseconds < large.milliseconds);
}

// The Secret grows between the read and the write, as it does when other replicas write to it.
void APatchThatIsTooLargeFailsOnlyItsLargeRequests() {
  CopyingCluster cluster;
  cluster.SetFiller(400);
  cluster.UseUpTheAllowance();
  const Attempt& large = cluster.Update("must-large", 100);
  const Attempt& small = cluster.Update("must-small", 0);
  cluster.SetFiller(950);
  cluster.RunFor(kResyncPeriod);
  Expect(large.is_refused && large.milliseconds < 5000);
  Expect(small.is_admitted && small.milliseconds < large.milliseconds);
}

}  // namespace

void RunLargeRequestExamples() {
  Run<RejectedLargeRequestsLeaveRoomForSmallOnes>();
  Run<OrdinaryLargeRequestsAreAdmitted>();
  Run<ALargeRequestNeedsAHalfEmptySecret>();
  Run<LargeRequestsWaitForRoomInTheirOrder>();
  Run<OneReadLetsLittleThrough>();
  Run<ASizeThatCannotBeReadIsNotGuessed>();
  Run<ASmallRequestWaitsOnlyForItsOwnObject>();
  Run<AnAdmittedLargeRequestWaitsInMemory>();
  Run<LargeAndSmallRequestsShareATurn>();
  Run<APatchThatIsTooLargeFailsOnlyItsLargeRequests>();
}

}  // namespace portcullis::simulation
