#ifndef PORTCULLIS_TESTS_SIMULATION_SHARE_HISTORY_H_
#define PORTCULLIS_TESTS_SIMULATION_SHARE_HISTORY_H_

// Histories in which workloads come, go and replace each other, and share their data. A workload is
// a Deployment or StatefulSet in team-0. All workloads with the same label `data` share these
// parts:
//
//   files-DATA     a PersistentVolumeClaim
//   password-DATA  a Secret with a random value
//   notes-DATA     a ConfigMap
//
// All rules synchronize, and none has generateExisting.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "history.h"

namespace portcullis::simulation {

// Which workloads there are, and which policy generates for them.
enum class Workloads : std::uint8_t { kDeployments, kBothInOnePolicy, kBothInTwoPolicies };

enum class ShareAction : std::uint8_t {
  kCreate,
  kUpdate,
  kDeleteOwner,  // the workload in the labels of the claim
  kReplace,      // creates a workload, and then deletes the one in the labels of the claim
  kVisit,        // creates a workload, and then deletes it
  kRecreate,     // deletes all workloads, and then creates one with the name of the last
  kRenamePolicy,
  kSplitPolicy,  // moves the claim or the password into a new policy
  kEditPolicy,
  kStopReplicas,  // until the next step has ended
  kRestartBusy,   // the next leader's lists of one kind of workload get the status 429 for a while
  kStallClaims,   // the watches of claims and Secrets show nothing for a while
  kFault,
};

struct ShareStep {
  ShareAction action = ShareAction::kCreate;
  std::string_view data = "red";
  // The step is about a StatefulSet, if there are any. A split then moves the password.
  bool is_second_kind = false;
  Action fault = Action::kHeal;
  std::uint64_t gap = 0;      // milliseconds between the two requests of a step
  std::uint64_t wait = 3000;  // milliseconds afterwards

  std::string Describe() const;
};

struct ShareHistory {
  Settings settings = {};
  bool is_cel = false;
  // The claim and the password note the requesting user.
  bool reads_requester = false;
  Workloads workloads = Workloads::kDeployments;
  // Kyverno has generated the parts of `red` for the Deployment `old`, before the replicas started.
  bool follows_kyverno = false;
  std::vector<ShareStep> steps = {};

  static ShareHistory Draw(std::uint64_t seed);
};

void ServeStatefulSets(ApiServer& server);

class ShareActor {
 public:
  // Creates the policies, and starts the replicas. Both arguments are borrowed.
  ShareActor(Cluster& cluster, const ShareHistory& history);

  void Play(const ShareStep& step);
  // Creates a workload, and returns its key. An empty name stands for a new one.
  std::string Create(std::string_view data, bool is_second_kind = false, std::string name = {});

 private:
  struct Policy {
    std::string name;
    std::vector<std::string_view> kinds;
    std::vector<std::string_view> parts;
    std::string revision = "first";  // the content of its ConfigMaps
  };

  std::string Next(std::string_view prefix);
  std::string KeyOf(const Policy& policy) const;
  void Apply(const Policy& policy);
  void ChangePolicy(const ShareStep& step);
  void GenerateAsKyverno();
  // Returns the keys of the workloads with this label. The owner of the claim comes last.
  std::vector<std::string> WorkloadsOf(std::string_view data) const;

  Cluster& cluster_;
  const ShareHistory& history_;
  std::vector<Policy> policies_;
  std::uint64_t changed_milliseconds_ = 0;  // when a policy was last changed
  unsigned serial_ = 100;
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_SHARE_HISTORY_H_
