// Judges a MemberHistory by the invariant 19 of README.md.

#include <map>
#include <set>
#include <string>

#include "invariants.h"
#include "model.h"

namespace portcullis::simulation {
namespace {

// What one of the two runs of a history has left.
struct MemberAccess {
  // The user of each binding, by its key.
  std::map<std::string, std::string> users;
  // The keys of the bindings that a fault has kept the leader from pairing with their trigger.
  std::set<std::string> unclaimed;

  std::string UserOf(const std::string& key) const {
    return users.contains(key) ? users.at(key) : "nobody";
  }
};

MemberAccess AccessAtRest(const MemberHistory& history, bool has_password, std::uint64_t seed,
                          telemetry::Log& log, Verdict& verdict) {
  Cluster cluster(seed, {.slow_creations = SlowCreationsOf(seed)}, log);
  const std::uint64_t start = cluster.now();
  PlayMembers(cluster, history, has_password);
  cluster.Heal();
  cluster.RunFor(3 * kResyncPeriod);
  const std::set<std::string> listed = ListedAs(BacklogState::kUnclaimed, cluster.Listed());
  MemberAccess out;
  for (const auto& [key, object] : cluster.server().objects()) {
    if (object.StringAt("kind") != "RoleBinding") continue;
    out.users[key] = BoundUser(object);
    if (listed.contains(Described(object)) && !cluster.observations().disruptions.empty()) {
      out.unclaimed.insert(key);
    } else if (MetadataField(object, "name") == "robot") {
      const std::string account =
          Fill("serviceaccounts/%1/%2", {MetadataField(object, "namespace"), BoundUser(object)});
      if (cluster.server().Find(account).is_null()) verdict.Break(19, account + " is missing");
    }
  }
  verdict.writes += has_password ? "with the password:\n" : "without the password:\n";
  Summarize(cluster, start, verdict);
  return out;
}

}  // namespace

Verdict Simulate(const MemberHistory& history, std::uint64_t seed, telemetry::Log& log) {
  Verdict verdict;
  const MemberAccess plain = AccessAtRest(history, /*has_password=*/false, seed, log, verdict);
  const MemberAccess drawn = AccessAtRest(history, /*has_password=*/true, seed, log, verdict);
  for (const MemberAccess* one : {&plain, &drawn}) {
    for (const auto& [key, user] : one->users) {
      if (verdict.Allow("alike: a binding", plain.UserOf(key) == drawn.UserOf(key)) ||
          verdict.Excuse("a binding is unclaimed in one run",
                         plain.unclaimed.contains(key) || drawn.unclaimed.contains(key)))
        continue;
      verdict.Break(19, Fill("%1 binds %2 without the password, but %3 with it",
                             {key, plain.UserOf(key), drawn.UserOf(key)}));
    }
  }
  return verdict;
}

}  // namespace portcullis::simulation
