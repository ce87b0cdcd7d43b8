#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_SET_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_SET_H_

// All ClusterPolicies and Policies of a set, and what they answer to a request. Never changes,
// shared by threads.

#include <memory>
#include <vector>

#include "policy/common/family.h"
#include "policy/kyverno/classic/policy.h"
#include "policy/kyverno/classic/run.h"

namespace portcullis::policy::kyverno::classic {

class ClassicSet final : public FamilySet {
 public:
  // Takes policies in the order of their evaluation.
  ClassicSet(std::vector<std::unique_ptr<Policy>> policies, base::ErrorList notes);

  std::size_t size() const override { return policies_.size(); }
  const PolicyInfo& info(std::size_t policy) const override { return policies_[policy]->info; }
  IndexEntry index_entry(std::size_t policy) const override;
  IndexEntry webhook_entry(std::size_t policy) const override;
  std::vector<std::string_view> rule_names(std::size_t policy) const override;
  std::span<const base::Error> notes() const override { return notes_; }

  bool mutates() const override { return Has(RuleKind::kMutate) || Has(RuleKind::kVerifyImages); }
  bool takes_part(Phase phase) const override;
  bool Mutate(std::span<const std::uint32_t> candidates, int pass, MutationState* state,
              RequestContext& context, Verdict& verdict) const override;
  void Evaluate(Phase phase, std::span<const std::uint32_t> candidates, RequestContext& context,
                Verdict& verdict) const override;
  std::string_view ConditionsError(std::uint32_t policy, RequestContext& context) const override;

 private:
  // The first run of the mutate rules. False: the request is refused.
  bool MutateFirst(std::span<const std::uint32_t> candidates, Context& variables,
                   RequestContext& context, Verdict& verdict) const;
  // Verifies the images of the object as all mutations left it, and writes their digests.
  void VerifyImages(std::span<const std::uint32_t> candidates, int pass, Context& variables,
                    RequestContext& context, Verdict& verdict) const;

  // Refuses a request about a Namespace that does not exist if a policy selects by its labels.
  bool LacksNamespace(std::span<const std::uint32_t> candidates, RequestContext& context,
                      Verdict& verdict) const;

  bool Has(RuleKind kind) const { return (kinds_ & (1U << static_cast<unsigned>(kind))) != 0; }

  std::vector<std::unique_ptr<Policy>> policies_;
  std::vector<bool> selects_namespaces_;  // of each policy: by their labels
  base::ErrorList notes_;
  unsigned kinds_ = 0;  // bit per RuleKind
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_SET_H_
