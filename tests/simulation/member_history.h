#ifndef PORTCULLIS_TESTS_SIMULATION_MEMBER_HISTORY_H_
#define PORTCULLIS_TESTS_SIMULATION_MEMBER_HISTORY_H_

// Histories in which the members of a team come and go. Most have a
// password in the team's GeneratingPolicy. A team is the Deployment `app` in team-0 or team-1, and
// the policy generates these objects beside it while its label `active` is "yes":
//
//   member-USER  a RoleBinding for each user whose label is "yes"
//   lead         a RoleBinding for the user in the label `lead`
//   ACCOUNT      the ServiceAccount that the label `account` names
//   robot        a RoleBinding for that account
//   settings     a ConfigMap

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "history.h"

namespace portcullis::simulation {

enum class MemberAction : std::uint8_t {
  kJoin,
  kLeave,
  kSetLead,
  kSetAccount,
  kToggleActive,
  kToggleTeam,  // deletes it, or creates it if it is missing
  kDeleteBinding,
  kEditPolicy,
  kFault,
};

struct MemberStep {
  MemberAction action = MemberAction::kJoin;
  std::string_view ns = "team-0";
  std::string_view user = "ann";
  // The replicas are stopped during the step.
  bool is_unseen = false;
  Action fault = Action::kHeal;
  std::uint64_t wait = 2 * kGracePeriod;  // milliseconds afterwards

  std::string Describe() const;
};

struct MemberHistory {
  bool matches_updates = false;
  bool has_password = false;
  // The Secret of the password has a random name too.
  bool has_random_name = false;
  std::vector<MemberStep> steps = {};

  static MemberHistory Draw(std::uint64_t seed);
};

// Starts the replicas, creates the policy and two teams, and plays the steps.
void PlayMembers(Cluster& cluster, const MemberHistory& history);

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_MEMBER_HISTORY_H_
