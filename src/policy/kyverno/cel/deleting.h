#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_DELETING_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_DELETING_H_

// DeletingPolicy and NamespacedDeletingPolicy (docs/spec/kyverno-cel-policies.md 6): on a schedule,
// they remove the objects for which all their conditions are true. They take no part in admission;
// reports tell what they would remove, were the schedule due now.

#include <memory>
#include <optional>
#include <span>
#include <string>

#include "functions/cron.h"
#include "policy/common/context.h"
#include "policy/kyverno/cel/evaluate.h"
#include "policy/kyverno/cel/policy.h"

namespace portcullis::policy::kyverno {

struct DeletingPolicy final : PolicyCommon {
  std::optional<functions::CronSchedule> schedule;  // set once it is loaded
  bool ignores_http_status = false;                 // see HttpUse
  std::string propagation;                          // deletionPropagationPolicy; empty: the API's
};

std::unique_ptr<KindLoader> NewDeletingLoader();

// The outcome kPass means that the policy would remove the object.
Evaluation EvaluateDeleting(const DeletingPolicy& policy, RequestContext& context);

class DeletingSet final : public KindSet {
 public:
  // Takes DeletingPolicy objects in evaluation order, with their exceptions.
  explicit DeletingSet(PolicyList policies) : KindSet(std::move(policies), Phase::kFollowUp) {}

  void Evaluate(Phase phase, std::span<const std::uint32_t> candidates, RequestContext& context,
                Verdict& verdict) const override;
  void ValidateDocument(DocumentForm form, RequestContext& context,
                        Verdict& verdict) const override;
};

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_DELETING_H_
