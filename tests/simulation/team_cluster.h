#ifndef PORTCULLIS_TESTS_SIMULATION_TEAM_CLUSTER_H_
#define PORTCULLIS_TESTS_SIMULATION_TEAM_CLUSTER_H_

// The cluster of the examples in which a team changes its policies and Deployments.

#include <cstdint>
#include <string>

#include "change_history.h"
#include "example.h"

namespace portcullis::simulation {

// A running cluster with the namespace team-0.
class TeamCluster : public Cluster {
 public:
  using Policy = ChangeActor::Policy;

  explicit TeamCluster(std::uint64_t seed, const Settings& settings = {})
      : Cluster(seed, settings, QuietLog()) {
    PrepareTeams(*this);
    StartReplicas();
  }
  void Apply(const Policy& policy) {
    Expect(Patch(policy.Key(), policy.Json()).ok() || Create(policy.Json()).ok());
    RunFor(kUntilListed);
  }
  // The Deployment has the name of the user who creates it.
  void Deploy(const std::string& user) {
    Create(Fill(R"({"kind":"Deployment","metadata":{"namespace":"team-0","name":"%1"}})", {user}),
           user);
    RunFor(2000);
  }
  void Update(const std::string& name, const std::string& user) {
    Patch("deployments/team-0/" + name, Fill(R"({"metadata":{"labels":{"by":"%1"}}})", {user}), {},
          user);
    RunFor(2 * kGracePeriod);
  }
  // A split edits the policy, and any other change deletes it. No time passes.
  void GiveUpFirstPart(Policy policy, bool is_split) {
    policy.parts.erase(policy.parts.begin());
    if (is_split) return Expect(Patch(policy.Key(), policy.Json()).ok());
    Delete(policy.Key());
  }
  void Undeploy(const std::string& user) {
    Delete("deployments/team-0/" + user);
    RunFor(kUntilListed);
  }
  void Remove(const Policy& policy) {
    Delete(policy.Key());
    RunFor(2 * kGracePeriod);
  }
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_TEAM_CLUSTER_H_
