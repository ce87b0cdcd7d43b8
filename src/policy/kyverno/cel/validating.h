#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_VALIDATING_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_VALIDATING_H_

// ValidatingPolicy and NamespacedValidatingPolicy (docs/spec/kyverno-cel-policies.md 3): the first
// validation that is not true gives the message.
//
// In the evaluation modes HTTP and Envoy (13) the same kind answers a proxy that asks whether a
// request may pass. Its validations then yield an answer or null, and the first answer counts.

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "doc/value.h"
#include "policy/common/context.h"
#include "policy/common/expression.h"
#include "policy/kyverno/cel/evaluate.h"
#include "policy/kyverno/cel/load.h"
#include "policy/kyverno/cel/policy.h"

namespace portcullis::policy::kyverno {

// `spec.validations`; stops at the first error.
std::vector<Validation> CompileValidations(const doc::Value& spec, const Scope& scope,
                                           FieldErrors& errors);

// The first validation that is not true, of those from `first` on. With `ignores_errors`, one that
// is false comes before any that ends in an error, so that an error hides no violation.
struct ValidationResult {
  std::size_t index = 0;                // the number of validations when all are true
  doc::Value value;                     // true, false or an error
  std::string_view message;             // for people, if it is false
  std::string_view message_error = {};  // why its messageExpression failed
};
ValidationResult EvaluateValidations(const std::vector<Validation>& validations, std::size_t first,
                                     Activation& activation, base::Arena& arena,
                                     bool ignores_errors = false);

struct ValidatingPolicy final : PolicyCommon {
  std::vector<Validation> validations;
  std::vector<Expression> answers;  // of the modes HTTP and Envoy, instead of validations
};

std::unique_ptr<KindLoader> NewValidatingLoader();

// Compiles a policy of the mode HTTP or Envoy. Stops at the first section with an error.
void CompileAuthz(const doc::Value& spec, ValidatingPolicy& policy, FieldErrors& errors);

// Evaluates such a policy. The request that the proxy asks about is `context.request.object`.
Evaluation EvaluateAuthz(const ValidatingPolicy& policy, RequestContext& context);

Evaluation EvaluateValidating(const ValidatingPolicy& policy, RequestContext& context);

class ValidatingSet final : public KindSet {
 public:
  // Takes ValidatingPolicy objects in evaluation order, with their exceptions.
  explicit ValidatingSet(PolicyList policies) : KindSet(std::move(policies), Phase::kValidate) {}

  void Evaluate(Phase phase, std::span<const std::uint32_t> candidates, RequestContext& context,
                Verdict& verdict) const override;
  void ValidateDocument(DocumentForm form, RequestContext& context,
                        Verdict& verdict) const override;
};

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_VALIDATING_H_
