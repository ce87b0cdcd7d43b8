#ifndef PORTCULLIS_TESTS_SIMULATION_TENANT_HISTORY_H_
#define PORTCULLIS_TESTS_SIMULATION_TENANT_HISTORY_H_

// Histories in which tenants lose and change their plan, and the plans' policies are edited and
// deleted. A tenant is the Deployment `app` in team-0 or team-1, and its label `plan` selects the
// policy `basic` or `premium`. Each policy generates these objects beside it:
//
//   files        a PersistentVolumeClaim
//   password     a Secret with the random key `v`, and the policy's revision as `host`
//   access-PLAN  a RoleBinding for the user in the label `lead`, with a random annotation
//   pull-PLAN    a clone of the Secret vault/pull-PLAN

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "history.h"

namespace portcullis::simulation {

enum class TenantAction : std::uint8_t {
  kToggleTenant,  // deletes it, or creates it if it is missing
  kSetPlan,
  kRemovePlan,
  kSetLead,
  kTogglePolicy,
  kEditPolicy,
  kRotateSource,
  kSetPassword,
  kOverwritePassword,  // with portcullis/overwrite
  kFault,
};

struct TenantStep {
  TenantAction action = TenantAction::kSetLead;
  std::string_view plan = "basic";
  std::string_view ns = "team-0";
  Action fault = Action::kHeal;
  std::uint64_t wait = 2 * kGracePeriod;  // milliseconds afterwards

  std::string Describe() const;
};

struct TenantHistory {
  Settings settings = {};
  bool is_cel = false;
  bool rotates = false;  // the password's rule matches UPDATE too
  std::vector<TenantStep> steps = {};

  static TenantHistory Draw(std::uint64_t seed);
};

class TenantActor {
 public:
  // Starts the replicas, and creates both policies and two basic tenants. Both are borrowed.
  TenantActor(Cluster& cluster, const TenantHistory& history);

  void Play(const TenantStep& step);
  std::string KeyOfPolicy(std::string_view plan) const;
  // The JSON of the plan's policy, in a new revision.
  std::string NextPolicy(std::string_view plan);

 private:
  Cluster& cluster_;
  const TenantHistory& history_;
  unsigned serial_ = 0;
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_TENANT_HISTORY_H_
