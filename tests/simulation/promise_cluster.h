#ifndef PORTCULLIS_TESTS_SIMULATION_PROMISE_CLUSTER_H_
#define PORTCULLIS_TESTS_SIMULATION_PROMISE_CLUSTER_H_

// The cluster in which an example tries one promise with one kind of policy. It starts with a
// leader, the namespaces shop and vault, the source of kPullSecret, and kLookup. Keys are as
// Write::Key, and times are in milliseconds.

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "example.h"
#include "promise_policy.h"

namespace portcullis::simulation {

// Each request of PromiseCluster is followed by this wait, so two fit into a grace period.
inline constexpr std::uint64_t kStep = 4000;
inline constexpr std::uint64_t kMinute = 60'000;

// A trigger has the labels on=yes and v=first.
struct Trigger {
  std::string_view name = "a";
  std::string_view kind = "Deployment";
  std::string_view ns = "shop";
  std::string_view labels = {};  // JSON members that add labels, or remove them with null
  std::string_view spec = R"("replicas":1)";

  std::string Key() const { return Manifest{.kind = kind, .name = name, .ns = ns}.Key(); }
  std::string Json() const;
};

// What happens to the leader between two steps of an example.
enum class Interruption : std::uint8_t { kNone, kRestart, kCrash, kLostAnswers };

// Returns the names of the objects and triggers that the backlog has in that state.
Names NamesListedAs(BacklogState state, const Cluster& cluster);

class PromiseCluster : public Cluster {
 public:
  // `log` is borrowed.
  PromiseCluster(const PolicyKind& kind, const Settings& settings, std::uint64_t seed,
                 telemetry::Log& log);

  const PolicyKind& kind() const { return kind_; }
  std::uint64_t seed() const { return seed_; }

  // Starts the replicas, and waits until one leads and has published the backlog.
  void Lead();
  void Restart();
  // No time passes, apart from that of an orderly stop.
  void Interrupt(Interruption how);
  // Waits until the controllers have noticed the pause or its end.
  void SetPaused(bool is_paused);
  // Stops the replicas and deletes the journal, so that the objects are as Kyverno leaves them.
  void LoseJournal();
  // Runs until every lookup has been repeated, and the grace periods that follow are over.
  void Rest() { RunFor(kMinute + 3 * kGracePeriod); }
  // Runs until `is_done` holds, or for `patience`, and returns whether it holds.
  bool RunUntil(const std::function<bool()>& is_done, std::uint64_t patience = kUntilListed);
  // Another webhook refuses the controllers' writes of objects with this kind or name.
  void RefuseWritesOf(std::string_view kind_or_name);
  // Another webhook delays each write of an object with this kind or name.
  void DelayWritesOf(std::string_view kind_or_name, std::uint64_t delay);

  // Each of the next functions expects that the API server accepts its request, and waits a step.
  void Add(const std::string& json, const std::string& user = "ann");
  void Add(const Manifest& object) { Add(object.Json()); }
  void Add(const Trigger& trigger, const std::string& user = "ann") { Add(trigger.Json(), user); }
  void Edit(const std::string& key, const std::string& json, const std::string& user = "ann");
  void Remove(const std::string& key, const std::string& user = "ann");
  // These triggers are Deployments in shop.
  void AddTrigger(std::string_view name, const std::string& user = "ann");
  void RemoveTrigger(std::string_view name) { Remove(Trigger{name}.Key()); }
  // An empty `value` removes the label.
  void Label(std::string_view trigger, std::string_view label, std::string_view value,
             const std::string& user = "ann");
  // Sets what Manifest::value stands for.
  void SetValue(const Manifest& object, std::string_view value, std::string_view trigger = "a");
  void AskToOverwrite(const std::string& key);
  // Leaves the marks of `kubectl apply` on the object.
  void ApplyManifestOver(const std::string& key);
  // Creates the policy or replaces it.
  void Apply(const Policy& policy, std::uint64_t wait = kStep);
  void RemovePolicy(const Policy& policy = {}, std::uint64_t wait = kStep);

  std::string PolicyKey(const Policy& policy = {}) const;
  Value Find(const std::string& key) { return server().Find(key); }
  // A terminating object does not count.
  bool Has(const std::string& key);
  // Returns whether the object is gone after one more step, which is still within a grace period.
  bool GoesAtOnce(const std::string& key);
  // Returns whether the object is gone after a grace period and one more step.
  bool GoesLater(const std::string& key);
  std::string Uid(const std::string& key) { return UidOf(Find(key)); }
  // Returns what Manifest::value stands for, or another key beside it. It is "" if there is none.
  std::string ValueOf(const std::string& key, std::string_view field = "v");
  // Returns the UID of each object for the trigger, with the value of a Secret. It expects that
  // they exist.
  Names Identities(const std::vector<Manifest>& objects, std::string_view trigger = "a");
  // Returns the users that the RoleBindings name.
  Names BoundUsers();
  // Returns how often the controllers have created, changed or deleted the object.
  std::size_t WritesOf(const std::string& key);
  // Returns how many writes the controllers have made outside their own namespace.
  std::size_t CountWrites();
  Names ListedAs(BacklogState state) const { return NamesListedAs(state, *this); }
  Names Held() const { return ListedAs(BacklogState::kHeld); }
  Names Failed() const { return ListedAs(BacklogState::kFailed); }
  // Returns whether the backlog has the object in any state but `pending`.
  bool IsListed(const std::string& key);
  // Prints all writes outside the controllers' own namespace, and the backlog.
  void PrintHistory();

 private:
  void Await(const Response& response, std::uint64_t wait = kStep);

  const PolicyKind kind_;
  const std::uint64_t seed_;
};

// Returns a text such as "ConfigMap shop/web", as the backlog and the log have it.
std::string Described(const Value& object);
// Returns what Manifest::value stands for in a stored object, or another key beside it.
std::string ValueIn(const Value& object, std::string_view field = "v");
// Returns the log of the replicas, which is printed only with --verbose.
telemetry::Log& ExampleLog();

// An example runs once for each of these kinds of policy, and each seed from 1 to `seeds`.
struct Variants {
  std::vector<PolicyKind> kinds;
  Settings settings = {};
  std::uint64_t seeds = 1;

  Variants With(const Settings& other) const { return {kinds, other, seeds}; }
  Variants Seeds(std::uint64_t count) const { return {kinds, settings, count}; }
};

inline Variants Classic() { return {{kClusterPolicy}}; }
inline Variants Cel() { return {{kGeneratingPolicy}}; }
inline Variants ClusterWide() { return {{kClusterPolicy, kGeneratingPolicy}}; }
inline Variants Namespaced() { return {{kTenantPolicy, kTenantGeneratingPolicy}}; }
inline Variants Generating() {
  return {{kClusterPolicy, kTenantPolicy, kGeneratingPolicy, kTenantGeneratingPolicy}};
}
inline Variants Mutating() {
  return {{kMutatingClusterPolicy, kMutatingTenantPolicy, kMutatingPolicy, kTenantMutatingPolicy}};
}

// Runs `example` in a new cluster for each variant. A failure prints the variant and `arguments`.
void TryVariants(const Variants& variants, const std::vector<int>& arguments,
                 const std::function<void(PromiseCluster&)>& example);

// Calls kExample(cluster, arguments...) for each variant.
template <auto kExample, typename... Arguments>
void Try(const Variants& variants, Arguments... arguments) {
  if (IsSelected<kExample>())
    TryVariants(variants, {static_cast<int>(arguments)...},
                [&](PromiseCluster& cluster) { kExample(cluster, arguments...); });
}

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_PROMISE_CLUSTER_H_
