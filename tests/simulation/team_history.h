#ifndef PORTCULLIS_TESTS_SIMULATION_TEAM_HISTORY_H_
#define PORTCULLIS_TESTS_SIMULATION_TEAM_HISTORY_H_

// Histories in which work has to wait: the Namespaces team-0 to team-2 and their Deployments come
// and go, another webhook keeps refusing some writes, and pauses last for minutes.
//
// Each rule generates into the namespace of its trigger, and the name begins with that of the rule:
//
//   creator-USER   for the request that creates a Namespace
//   author-USER    for the request that creates a Deployment
//   receipt-UID    for the request that deletes one; the rule reads the ConfigMap `settings`
//   share-N        a cloneList of Secrets from the namespace vault
//   access-N       a Secret; each time that the policy comes back, both get another name
//   quota          a ConfigMap
//
// The last three synchronize. So does the rule `idle`, which watches Deployments and selects none.

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "history.h"

namespace portcullis::simulation {

inline constexpr int kTeams = 3;

enum class TeamAction : std::uint8_t {
  kNewNamespace,  // in place of the one that exists
  kDeleteNamespace,
  kNewApp,  // the same
  kDeleteApp,
  kToggleSource,
  kToggleAccess,
  kRenewQuota,  // its policy is deleted and created, so that it is the newest
  kRefuseCreation,
  kRefuseDeletion,
  kAllow,  // ends the refusals in the namespace
  kBeginPause,
  kLongPause,
  kEndPause,
  kFault,
};

struct TeamStep {
  TeamAction action = TeamAction::kNewNamespace;
  int team = 0;
  int number = 0;                // of a Deployment or source
  std::string_view prefix = {};  // of the names that are refused
  Action fault = Action::kHeal;
  std::uint64_t wait = 0;  // milliseconds afterwards

  std::string Describe() const;
};

struct TeamHistory {
  std::vector<TeamStep> steps;

  static TeamHistory Draw(std::uint64_t seed);
};

class TeamActor {
 public:
  // Creates the policies and the sources. `cluster` is borrowed.
  explicit TeamActor(Cluster& cluster);
  ~TeamActor() { cluster_.Refuse({}); }
  TeamActor(const TeamActor&) = delete;
  TeamActor& operator=(const TeamActor&) = delete;

  void Play(const TeamStep& step);
  bool Refuses(match::Operation operation, std::string_view ns, std::string_view name) const;

 private:
  void ToggleSource(int number);
  void ToggleAccess();
  void RenewQuota();
  std::string NextUser() { return "user-" + std::to_string(++users_); }

  Cluster& cluster_;
  // The operation, the namespace, and a prefix of names.
  std::set<std::tuple<match::Operation, std::string, std::string_view>> refusals_;
  unsigned users_ = 0;
  unsigned access_policies_ = 0;
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_TEAM_HISTORY_H_
