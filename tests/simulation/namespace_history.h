#ifndef PORTCULLIS_TESTS_SIMULATION_NAMESPACE_HISTORY_H_
#define PORTCULLIS_TESTS_SIMULATION_NAMESPACE_HISTORY_H_

// Histories with enough Namespaces to form a backlog, and with another webhook that really delays
// writes. The triggers are the Namespaces shop-N. One with the label `tenant` gets these objects:
//
//   deny     a ConfigMap, which stands for a default-deny NetworkPolicy
//   access   a RoleBinding
//   pull     a clone of the Secret vault/pull
//
// The label `team` names the team's home, shop-10 or shop-11. All Namespaces of a team share these:
//
//   members  a RoleBinding in the home Namespace
//   HOME     a ConfigMap in the namespace `common`

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "history.h"

namespace portcullis::simulation {

enum class NamespaceAction : std::uint8_t {
  kToggleTenant,
  kToggleTeam,
  kUpdate,  // changes a label that no rule reads, and so takes the shared objects of the team
  kDeleteDeny,
  kCopyDeny,  // a user copies it with its labels, and sometimes with its managedFields
  kRotate,
  kEditPolicy,  // changes the content of `deny` and `access`
  kDelayWrites,
  kStopReplicas,  // until one of the next steps starts them again
  kFault,
  // The last three actions start from rest, and test the order of the work that they cause.
  kRepairInBacklog,
  kRevokeInBacklog,
  kTenantAmongRepairs,
};

struct NamespaceStep {
  NamespaceAction action = NamespaceAction::kUpdate;
  unsigned number = 0;  // of the Namespace
  // The seed of the step's other choices, such as the kind of backlog.
  std::uint64_t choices = 0;
  std::uint64_t wait = 0;  // milliseconds afterwards

  std::string Describe() const;
};

struct NamespaceHistory {
  // Kyverno has generated the objects of the first tenants, and some of those tenants have left.
  bool follows_kyverno = false;
  std::vector<NamespaceStep> steps = {};

  static NamespaceHistory Draw(std::uint64_t seed);
};

class NamespaceActor {
 public:
  // Creates the policies and the Namespaces, and starts the replicas. `cluster` is borrowed.
  NamespaceActor(Cluster& cluster, const NamespaceHistory& history);
  ~NamespaceActor() { cluster_.DelayWrites({}); }
  NamespaceActor(const NamespaceActor&) = delete;
  NamespaceActor& operator=(const NamespaceActor&) = delete;

  void Play(const NamespaceStep& step);
  // Ends the faults and delays, and runs until the controllers have no work left.
  void ComeToRest();
  const std::vector<UrgentWrite>& urgent_writes() const { return urgent_writes_; }

 private:
  std::string Next() { return std::to_string(++serial_); }
  std::string TenantPolicy();
  void GenerateAsKyverno(unsigned number);
  void Label(unsigned number, const std::string& key, const std::string& json);
  void CopyDeny(unsigned number, bool keeps_managed_fields);
  void DelayWrites(Dice& dice);
  void Rotate();
  void CauseBacklog(Dice& dice);
  void PlayInBacklog(const NamespaceStep& step, Dice& dice);

  Cluster& cluster_;
  std::vector<UrgentWrite> urgent_writes_;
  std::string revision_;
  // True if there has been a fault since the cluster was last at rest.
  bool is_disturbed_ = false;
  std::uint64_t longest_delay_milliseconds_ = 0;
  bool has_had_burst_ = false;
  unsigned serial_ = 0;
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_NAMESPACE_HISTORY_H_
