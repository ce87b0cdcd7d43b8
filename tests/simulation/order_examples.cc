// Situations in which a revocation or a new tenant could end up behind a long backlog, and which
// the seeded histories are too small to show.

#include <cstdint>
#include <string>
#include <string_view>

#include "change_history.h"
#include "example.h"
#include "model.h"

namespace portcullis::simulation {
namespace {

constexpr int kTenants = 80;
// A backlog of all tenants lasts eight times as long as one of its writes.
constexpr std::uint64_t kSlowWriteMilliseconds = 2000;

// A cluster with `older` Namespaces for which the policy has never run, and with kTenants later
// ones. Each tenant gets a ConfigMap, and a RoleBinding in the Namespace that its label names.
class Tenants : public Cluster {
 public:
  explicit Tenants(int older) : Cluster(1, {}, QuietLog()) {
    ServeBindingsAndClaims(server());
    for (int number = 0; number < older; ++number) Add("older-" + std::to_string(number));
    RunFor(kUntilListed);
    Create(Policy());
    StartReplicas();
    RunFor(kUntilListed);
    for (int number = 0; number < kTenants; ++number) Add("shop-" + std::to_string(number));
    RunFor(kUntilListed);
  }

  void Add(const std::string& ns) { Add(ns, ns); }
  void Add(const std::string& ns, const std::string& home) {
    Create(Fill(R"({"kind":"Namespace","metadata":{"name":"%1","labels":{"home":"%2"}}})",
                {ns, home}));
  }
  void Revoke(const std::string& ns) {
    Patch("namespaces//" + ns, R"({"metadata":{"labels":{"home":null}}})");
  }
  // Edits both rules of the policy. Each write of a ConfigMap then takes `write_milliseconds`.
  void Edit(std::uint64_t write_milliseconds) {
    DelayWrites([write_milliseconds](const Value& object) -> std::uint64_t {
      return object.StringAt("kind") == "ConfigMap" ? write_milliseconds : 0;
    });
    ++revision_;
    Patch("clusterpolicies//tenant", Policy());
    RunFor(kSlowWriteMilliseconds / 2);
  }

  bool HasBinding(const std::string& ns) {
    return !server().Find(Fill("rolebindings/%1/%1", {ns})).is_null();
  }
  // Each of these runs the simulation until that has happened, and returns how long it took.
  std::uint64_t AwaitBinding(const std::string& ns) { return Await(ns, true); }
  std::uint64_t AwaitRevocation(const std::string& ns) { return Await(ns, false); }

  int OutdatedTenants() {
    int count = 0;
    for (int number = 0; number < kTenants; ++number) {
      const Value map = server().Find(Fill("configmaps/shop-%1/deny", {std::to_string(number)}));
      if (doc::MapAt(map, "data").StringAt("v") != std::to_string(revision_)) ++count;
    }
    return count;
  }

 private:
  std::uint64_t Await(const std::string& ns, bool has_binding) {
    const std::uint64_t begin = now();
    while (HasBinding(ns) != has_binding && now() - begin < 10 * kResyncPeriod) RunFor(1);
    Expect(HasBinding(ns) == has_binding);
    return now() - begin;
  }

  std::string Policy() const {
    constexpr std::string_view kMatch = R"("match":{"any":[{"resources":{"kinds":["Namespace"],
        "selector":{"matchExpressions":[{"key":"home","operator":"Exists"}]}}}]})";
    return Fill(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy",
        "metadata":{"name":"tenant"},"spec":{"rules":[
        {"name":"access",%1,"generate":{"synchronize":true,"kind":"RoleBinding",
         "apiVersion":"rbac.authorization.k8s.io/v1","name":"{{request.object.metadata.name}}",
         "namespace":"{{request.object.metadata.labels.home}}",
         "data":{"roleRef":{"kind":"Role","name":"r"},"subjects":[{"kind":"User","name":"%2"}]}}},
        {"name":"deny",%1,"generate":{"synchronize":true,"apiVersion":"v1","kind":"ConfigMap",
         "namespace":"{{request.object.metadata.name}}","name":"deny",
         "data":{"data":{"v":"%2"}}}}]}})",
                {kMatch, std::to_string(revision_)});
  }

  int revision_ = 0;
};

// After an edit, a revocation waits until the rule has run for all older Namespaces.
void ASearchForHeirsDelaysNoNewTenant() {
  Tenants cluster(/*older=*/400);
  cluster.Edit(0);
  cluster.RunFor(kUntilListed);
  cluster.Revoke("shop-0");
  cluster.RunFor(100);
  cluster.Add("new");
  const std::uint64_t until_served = cluster.AwaitBinding("new");
  Expect(cluster.AwaitRevocation("shop-0") > 2 * until_served);
}

void ARevocationPassesTheBacklogOfASecondEdit() {
  Tenants cluster(/*older=*/0);
  for (const char* ns : {"shop-0", "shop-1"}) {
    cluster.Edit(kSlowWriteMilliseconds);
    cluster.Revoke(ns);
    cluster.AwaitRevocation(ns);
    Expect(cluster.OutdatedTenants() > kTenants / 2);
  }
}

// The guest's binding is in another Namespace, so its deletion is no revocation.
void ARevocationHurriesASearchThatAnotherDeletionHasStarted() {
  Tenants cluster(/*older=*/10);
  cluster.Add("guest", "shop-0");
  cluster.RunFor(kUntilListed);
  cluster.Edit(kSlowWriteMilliseconds);
  cluster.Revoke("guest");
  cluster.RunFor(kSlowWriteMilliseconds);
  cluster.Revoke("shop-1");
  cluster.AwaitRevocation("shop-1");
  Expect(cluster.OutdatedTenants() > kTenants / 4);
}

// The controllers throttle a Namespace whose objects they have to repair again and again.
void AThrottledRevocationPassesTheBacklog() {
  Tenants cluster(/*older=*/0);
  for (int repairs = 0; repairs < 25; ++repairs) {
    cluster.Delete("configmaps/shop-0/deny");
    cluster.RunFor(200);
  }
  cluster.RunFor(kUntilListed / 2);
  cluster.Edit(2 * kSlowWriteMilliseconds);
  cluster.RunFor(2 * kSlowWriteMilliseconds);
  cluster.Revoke("shop-0");
  cluster.AwaitRevocation("shop-0");
  Expect(cluster.OutdatedTenants() > kTenants / 4);
}

}  // namespace

void RunOrderExamples() {
  ASearchForHeirsDelaysNoNewTenant();
  ARevocationPassesTheBacklogOfASecondEdit();
  ARevocationHurriesASearchThatAnotherDeletionHasStarted();
  AThrottledRevocationPassesTheBacklog();
}

}  // namespace portcullis::simulation
