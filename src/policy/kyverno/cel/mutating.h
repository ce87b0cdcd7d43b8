#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_MUTATING_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_MUTATING_H_

// MutatingPolicy and NamespacedMutatingPolicy (docs/spec/kyverno-cel-policies.md 4). Some change
// the object of a request, one policy after the other. Others have targets: a request makes them
// change objects that exist already, such as the Deployments that use a ConfigMap.

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "autogen/generate.h"
#include "doc/value.h"
#include "match/request.h"
#include "policy/common/context.h"
#include "policy/common/verdict.h"
#include "policy/kyverno/cel/evaluate.h"
#include "policy/kyverno/cel/policy.h"

namespace portcullis::policy::kyverno {

struct Mutation {
  bool json_patch = false;  // else an ApplyConfiguration
  Expression expression;
  std::string path;  // of the expression
};

// Objects beside the one of the request that a policy changes (4.4).
struct MutationTargets {
  match::MatchResources constraints;
  Expression expression;  // gives the objects; without a program: the rules of `constraints` do
  std::vector<NamedExpression> conditions;
  bool present = false;
  bool are_mutated = false;  // evaluation.mutateExisting.enabled
};

struct MutatingPolicy final : PolicyCommon {
  std::vector<Mutation> mutations;
  bool replace_atomics = false;     // evaluation.useServerSideApply
  bool reinvoke_if_needed = false;  // reinvocationPolicy: IfNeeded
  bool skip_background_requests = true;
  // True if the policy has `evaluation.mode: JSON` and no targets.
  bool mutates_payloads = false;
  MutationTargets targets;
};

std::unique_ptr<KindLoader> NewMutatingLoader();

struct Target {
  doc::Value object;
  std::string_view resource;  // plural; empty: of a kind that is not known
};

// The existing objects that a policy may change.
struct FoundTargets {
  std::vector<Target> targets;
  std::string error;  // not empty: the search failed
};

// `activation` is that of the trigger. The objects still have to match the target's constraints.
FoundTargets FindTargets(const MutatingPolicy& policy, Activation& activation,
                         RequestContext& context);

// The request in which a target stands for itself, by the user of `trigger`. Views into the target.
match::AdmissionRequest TargetRequest(const Target& target, const match::AdmissionRequest& trigger);

// Replaces `context.request.object` when the policy changes it. In all mutations of the policy, the
// CEL variable `request.object` shows the object as the policy has received it.
Evaluation EvaluateMutating(const MutatingPolicy& policy, RequestContext& context);

// A policy with targets, on the request that triggers it: the changed objects are added to
// `produced`.
Evaluation EvaluateTargets(const MutatingPolicy& policy, RequestContext& context,
                           base::ArenaVector<ProducedObject>& produced);

class MutatingSet final : public KindSet {
 public:
  // Takes MutatingPolicy objects in evaluation order, with their exceptions.
  explicit MutatingSet(PolicyList policies);

  bool mutates() const override { return !policies_.empty(); }
  // A change makes the mutating phase run once more, for the policies that ask for it.
  bool Mutate(std::span<const std::uint32_t> candidates, int pass, MutationState* state,
              RequestContext& context, Verdict& verdict) const override;

  void MutateDocument(RequestContext& context, Verdict& verdict) const override;

  // Existing objects are changed once the object is stored.
  bool takes_part(Phase phase) const override { return phase == Phase::kFollowUp && has_targets_; }
  void Evaluate(Phase phase, std::span<const std::uint32_t> candidates, RequestContext& context,
                Verdict& verdict) const override;

 private:
  // A policy with resource rules has the mode kKubernetes, even if it also mutates payloads. So
  // payloads are evaluated with a copy in the mode kJson, and the results name the original.
  struct PayloadPolicy {
    const MutatingPolicy* original;
    MutatingPolicy in_json_mode;
  };

  bool has_targets_ = false;
  std::vector<PayloadPolicy> payload_policies_;
};

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_MUTATING_H_
