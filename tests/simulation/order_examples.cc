// No backlog, failing rule or hanging webhook elsewhere delays a revocation or a new tenant. The
// seeded histories are too small to show these backlogs.

#include <cstdint>
#include <string>
#include <string_view>

#include "promise_cluster.h"

namespace portcullis::simulation {
namespace {

constexpr int kTenants = 80;
// A backlog of all tenants lasts eight times as long as one of its writes.
constexpr std::uint64_t kSlowWrite = 2000;
// A revocation that does not wait for a backlog takes at most this many milliseconds.
constexpr std::uint64_t kLoneRevocation = 1000;

// Each of kTenants Namespaces gets a ConfigMap from one policy, and a RoleBinding from another.
class Tenants {
 public:
  explicit Tenants(PromiseCluster& c) : c_(c) {
    Edit("first", 0);
    c.Apply({.objects = {Binding()}, .name = "access", .triggers = {"Namespace"}});
    for (int number = 0; number < kTenants; ++number) Add("shop-" + std::to_string(number));
    c.RunFor(kResyncPeriod);
  }

  static Manifest Binding() { return kBinding.In("<name>"); }
  void Add(const std::string& name) {
    c_.Create(Trigger{.name = name, .kind = "Namespace"}.Json());
  }
  // Edits the policy for the ConfigMaps. Each write of one then takes `delay` milliseconds.
  void Edit(std::string_view value, std::uint64_t delay) {
    c_.DelayWritesOf("ConfigMap", delay);
    value_ = value;
    c_.Apply({.objects = {kConfigMap.In("<name>").With(value)}, .triggers = {"Namespace"}},
             kSlowWrite / 2);
  }
  // Takes the Namespace's label away, and returns whether its binding goes within `patience`.
  bool Revokes(const std::string& name, std::uint64_t patience) {
    Expect(c_.Has(Binding().Key(name)));
    c_.Patch(kNamespace.Key(name), R"({"metadata":{"labels":{"on":null}}})");
    return c_.RunUntil([&] { return !c_.Has(Binding().Key(name)); }, patience);
  }
  int CountOutdated() {
    int count = 0;
    for (int number = 0; number < kTenants; ++number) {
      if (c_.ValueOf(kConfigMap.In("<name>").Key("shop-" + std::to_string(number))) != value_)
        ++count;
    }
    return count;
  }

 private:
  PromiseCluster& c_;
  std::string_view value_;
};

void ARevocationAndANewTenantPassABacklog(PromiseCluster& c) {
  Tenants tenants(c);
  tenants.Edit("second", kSlowWrite);
  Expect(tenants.Revokes("shop-70", kLoneRevocation));
  tenants.Add("new");
  Expect(c.RunUntil([&c] { return c.Has(Tenants::Binding().Key("new")); }));
  Expect(tenants.CountOutdated() > kTenants / 2);
  tenants.Edit("third", kSlowWrite);
  Expect(tenants.Revokes("shop-71", kUntilListed) && tenants.CountOutdated() > kTenants / 2);
}

// The controllers throttle a Namespace whose objects they have to repair again and again.
void AThrottledRevocationPassesABacklog(PromiseCluster& c) {
  Tenants tenants(c);
  for (int repairs = 0; repairs < 25; ++repairs) {
    c.Delete("configmaps/shop-0/shop-0");
    c.RunFor(200);
  }
  c.RunFor(kStep);
  tenants.Edit("second", 2 * kSlowWrite);
  c.RunFor(2 * kSlowWrite);
  Expect(tenants.Revokes("shop-0", kUntilListed) && tenants.CountOutdated() > kTenants / 4);
}

void AHangingWebhookDelaysNoRevocation(PromiseCluster& c) {
  Tenants tenants(c);
  tenants.Edit("second", 30'000);
  Expect(tenants.Revokes("shop-0", kLoneRevocation));
  Expect(tenants.Revokes("shop-70", kUntilListed));
}

void AHangingWebhookDelaysNoOtherRulesDeletion(PromiseCluster& c) {
  c.Apply({{kBinding, kClaim}});
  c.Apply({.name = "slow", .triggers = {"Job"}});
  c.AddTrigger("a");
  c.DelayWritesOf("ConfigMap", 30'000);
  c.Add(Trigger{.kind = "Job"});
  Expect(c.CountWrites() == 2);
  c.Delete(Trigger{}.Key());
  c.RunFor(kLoneRevocation);
  Expect(!c.Has(kBinding.Key()));
  c.RunFor(kGracePeriod);
  Expect(!c.Has(kClaim.Key()));
}

void ABrokenWatchDelaysTheEndOfAccessByAtMostAMinute(PromiseCluster& c) {
  c.Apply({{kBinding}});
  c.AddTrigger("a");
  c.ThrottleLists("deployments", 3 * kMinute);
  c.ExpireHistory();
  c.RunFor(1000);
  c.Delete(Trigger{}.Key());
  c.Edit(kBinding.Key(), R"({"metadata":{"labels":{"edited":"yes"}}})");
  Expect(c.RunUntil([&c] { return !c.Has(kBinding.Key()); }, kMinute - kStep));
}

}  // namespace

void RunOrderExamples() {
  Try<ARevocationAndANewTenantPassABacklog>(ClusterWide());
  Try<AThrottledRevocationPassesABacklog>(Classic());
  Try<AHangingWebhookDelaysNoRevocation>(ClusterWide());
  Try<AHangingWebhookDelaysNoOtherRulesDeletion>(ClusterWide());
  Try<ABrokenWatchDelaysTheEndOfAccessByAtMostAMinute>(ClusterWide());
}

}  // namespace portcullis::simulation
