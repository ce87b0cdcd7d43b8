#ifndef PORTCULLIS_TESTS_SIMULATION_CHANGE_HISTORY_H_
#define PORTCULLIS_TESTS_SIMULATION_CHANGE_HISTORY_H_

// Histories in which a team renames, recreates, converts, splits and merges its policies. Some
// policy generates each of these parts before and after every change:
//
//   claim-APP      a ConfigMap for each Deployment
//   files-APP      a PersistentVolumeClaim for each
//   shared         one ConfigMap for all Deployments of a namespace
//   access         one RoleBinding for all of them
//   password-APP   a Secret with a random value, for the creation of a Deployment
//   owner-APP      a RoleBinding for the user who has created it
//   editor-APP     a RoleBinding for the user who has last written it
//
// Only change_examples.cc uses the part `lead`: one RoleBinding for the user who has last written
// any Deployment of the namespace.
//
// The Deployments are in the namespaces team-0 and team-1. All rules synchronize.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "history.h"

namespace portcullis::simulation {

// A tenant's policy in team-0, which generates `shared` and `access` too.
inline constexpr std::string_view kRivalPolicy = "rival";

void ServeBindingsAndClaims(ApiServer& server);
// Lets the API server serve PolicyExceptions. It tells resources apart by their kind, so it can
// serve only the classic or the CEL ones.
void ServeExceptions(ApiServer& server, bool is_cel);
// Creates the two namespaces, and lets the API server serve RoleBindings and claims.
void PrepareTeams(Cluster& cluster);
// Returns the JSON members of a RoleBinding for the user, apart from its type and metadata.
std::string BindingFor(std::string_view user);
// The name of the RoleBinding's first subject, or empty.
std::string_view BoundUser(const doc::Value& binding);

enum class PolicyChange : std::uint8_t {
  kNone,
  kRename,
  kRecreate,
  kConvert,  // from classic to CEL, or back
  kSplit,    // a CEL policy is edited, and a classic one is replaced by two
  kMerge,
  kEditMatch,  // of a CEL policy, which still matches the same Deployments
};

enum class AppEvent : std::uint8_t { kNone, kCreate, kUpdate, kDelete, kFault };

struct ChangeStep {
  PolicyChange change = PolicyChange::kNone;
  std::string_view part = "claim";   // its policy is the one that changes
  bool removes_first = false;        // the old rule goes before the new one comes
  bool generates_existing = false;   // a setting of the new policy, unless that is a renamed one
  AppEvent event = AppEvent::kNone;  // it happens between the two halves of the change
  int team = 0;
  int app = 0;  // which of the team's Deployments
  Action fault = Action::kHeal;
  std::uint64_t wait = 0;  // milliseconds before and after the event

  std::string Describe() const;
};

struct ChangeHistory {
  Settings settings = {};
  bool begins_with_cel = false;
  bool has_rival = false;
  std::vector<ChangeStep> steps = {};

  static ChangeHistory Draw(std::uint64_t seed);
};

class ChangeActor {
 public:
  struct Policy {
    std::string name;
    std::vector<std::string_view> parts;
    bool is_cel = false;
    bool generates_existing = false;
    std::string revision = "first";  // the content of its ConfigMaps
    std::string excluded = "none";   // the name of a Deployment that does not exist
    std::string ns = {};
    std::string_view operations = {};  // as JSON, in place of those of its parts
    bool has_selector = false;         // for a CEL policy; it selects all Deployments

    std::string Key() const;
    std::string Json() const;
  };

  // Starts the replicas, and creates the policies and some Deployments. `cluster` is borrowed.
  ChangeActor(Cluster& cluster, const ChangeHistory& history);

  void Play(const ChangeStep& step);
  const Policy& PolicyFor(std::string_view part) const;
  // The keys of the team's Deployments.
  std::vector<std::string> AppsOf(int team) const;

 private:
  // The two halves of a change. Each policy of `added` and `reduced` is created or edited.
  struct Plan {
    std::vector<Policy> added, reduced, deleted;
  };

  std::string Next(std::string_view prefix);
  Plan PlanFor(const ChangeStep& step);
  void Apply(const Policy& policy);
  void PlayEvent(const ChangeStep& step);
  void AwaitTakeover();

  Cluster& cluster_;
  std::map<std::string, Policy> policies_;  // by name
  unsigned serial_ = 100;                   // names with the same number of digits sort by age
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_CHANGE_HISTORY_H_
