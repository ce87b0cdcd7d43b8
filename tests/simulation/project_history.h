#ifndef PORTCULLIS_TESTS_SIMULATION_PROJECT_HISTORY_H_
#define PORTCULLIS_TESTS_SIMULATION_PROJECT_HISTORY_H_

// Histories with custom resources, lookups, loops, failures and new triggers of old names. The
// triggers are the cluster-scoped custom resources `p-0` to `p-2` of the kind Project. While a
// Project has the label plan=yes, these policies generate into the namespace `store`:
//
//   storage  files-PROJECT, a claim; password-PROJECT, a Secret with a random value; and
//            cache-GROUP, a Database that the Projects with the same label `group` share
//   service  db-N-PROJECT, a Database; config-N-PROJECT, a ConfigMap; and admin-N-PROJECT, a
//            RoleBinding. N changes with each edit. All three fail without the label `size`
//   members  member-USER-PROJECT, a RoleBinding, and shard-USER-PROJECT, a Database, for each user
//            in the ConfigMap store/team
//   owner    owner-PROJECT, a RoleBinding for the requester

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "history.h"

namespace portcullis::simulation {

enum class ProjectAction : std::uint8_t {
  kToggleProject,   // deletes it, or creates it if it is missing
  kReplaceProject,  // as `kubectl replace --force` does
  kTogglePlan,
  kToggleSize,
  kSetGroup,
  kSetMembers,  // it also creates the ConfigMap if that is missing
  kDeleteTeam,
  kEditPolicy,
  kTogglePolicy,
  kToggleOrphans,
  kStallProjects,  // their watch shows nothing for a while
  kStopReplicas,   // until the next step has ended
  kFault,
};

struct ProjectStep {
  ProjectAction action = ProjectAction::kToggleProject;
  int project = 0;
  std::string_view policy = "storage";
  unsigned choice = 0;  // of a group or of members
  Action fault = Action::kHeal;
  std::uint64_t wait = 3000;  // milliseconds afterwards

  std::string Describe() const;
};

struct ProjectHistory {
  bool is_cel = false;
  bool generates_existing = false;
  bool is_for_creation = false;  // the policy `storage` matches only CREATE
  std::vector<ProjectStep> steps = {};

  static ProjectHistory Draw(std::uint64_t seed);
};

// Installs the CRDs of Project and Database, and creates the namespace `store`.
void PrepareProjects(Cluster& cluster);

// Returns the CEL expression for a text with classic variables.
std::string CelOfText(std::string_view text);

class ProjectActor {
 public:
  // Starts the replicas, and creates the policies and two Projects. Both arguments are borrowed.
  ProjectActor(Cluster& cluster, const ProjectHistory& history);

  void Play(const ProjectStep& step);

 private:
  std::string JsonOf(std::string_view policy);
  void PlayOnProject(const ProjectStep& step);

  Cluster& cluster_;
  const ProjectHistory& history_;
  std::map<std::string_view, unsigned> edits_;  // by policy
  std::set<std::string_view> orphaning_policies_;
  unsigned users_ = 0;
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_PROJECT_HISTORY_H_
