#ifndef PORTCULLIS_POLICY_NATIVE_COMMON_INVOCATION_H_
#define PORTCULLIS_POLICY_NATIVE_COMMON_INVOCATION_H_

// How a native policy is evaluated on a request, for both native kinds
// (docs/spec/kubernetes-admission.md 1.9, 2.4, 2.5, 2.8, 2.10):
//
//   PolicyInvocations found = CollectInvocations(policy, bindings, false, context);
//   ViewResult view = BuildView(found.match, context);
//   for (const Invocation& invocation : found.invocations) {      // one for each binding and param
//     EvaluateMatchConditions(policy, invocation, view.view, context);
//     Evaluator(policy, invocation, view.view, context, {}, kEvaluationBudget).Evaluate(...);
//   }
//
// Everything serves one request in one thread and borrows its arguments.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cel/eval/program.h"
#include "doc/value.h"
#include "match/match_resources.h"
#include "match/request.h"
#include "policy/common/activation.h"
#include "policy/common/blame.h"
#include "policy/common/context.h"
#include "policy/common/expression.h"
#include "policy/common/status.h"
#include "policy/common/verdict.h"
#include "policy/native/common/core.h"

namespace portcullis::policy::native {

// The request as a policy sees it. A policy about `extensions/v1beta1` may match a request for
// `networking.k8s.io/v1`, and then sees the objects in its own version. Lives as long as the
// request.
struct MatchedView {
  match::GroupVersionKind kind;
  match::GroupVersionResource resource;
  doc::Value object;  // in `kind`; null when absent
  doc::Value old_object;
  doc::Value request;           // the CEL value of `request`
  doc::Value namespace_object;  // of UnknownNamespace() when only its name is known
  // Mutating policies: the API server holds the object as a value of its Go type, from which some
  // parts cannot be written into a JSON patch.
  bool go_structs = false;
};

// One evaluation of a policy: for one binding and one parameter object.
struct Invocation {
  const BindingCore* binding = nullptr;  // null: the policy has none
  bool has_params = false;               // expressions may name `params`
  doc::Value params;                     // null: there is no parameter object
  std::string_view param_key;            // "namespace/name" of that object
};

// A policy or binding that cannot be evaluated, for instance because its parameters are missing.
// That denies the request under failurePolicy Fail, whatever the actions of the binding.
struct ConfigError {
  const BindingCore* binding = nullptr;  // null: of the policy
  std::string_view message;              // "failed to configure policy: ..." / "... binding: ..."
};

struct PolicyInvocations {
  explicit PolicyInvocations(base::Arena& arena)
      : invocations(base::ArenaAllocator<Invocation>(arena)),
        errors(base::ArenaAllocator<ConfigError>(arena)) {}

  bool matched = false;  // whether the request is within the constraints of the policy itself
  match::MatchResult match;
  base::ArenaVector<Invocation> invocations;  // in binding order, then parameter order
  base::ArenaVector<ConfigError> errors;      // in binding order
  std::optional<Status> fatal;                // the whole request fails, with this answer
};

// `bindings` are those of the policy, in the order of their evaluation. With `unbound` the policy
// is evaluated once, as if a binding without parameters and constraints were there.
PolicyInvocations CollectInvocations(const PolicyCore& policy,
                                     std::span<const BindingCore* const> bindings, bool unbound,
                                     RequestContext& context);

// Tells those who wonder that native policies never see such a request.
void TellUnseen(const PolicyInfo& policy, RequestContext& context);

struct ViewResult {
  MatchedView view;
  std::optional<Status> fatal;        // the Namespace cannot be looked up: the whole request fails
  std::string_view conversion_error;  // the object has no form in the version of the policy
};
ViewResult BuildView(const match::MatchResult& match, RequestContext& context);

inline constexpr std::uint64_t kEvaluationBudget = 10'000'000;
inline constexpr std::uint64_t kMatchConditionBudget = 2'500'000;
inline constexpr std::string_view kBudgetMessage =
    "validation failed due to running out of cost budget, no further validation rules will be run";

// The expressions of one invocation, with a budget that they share
// (docs/spec/kubernetes-admission.md 1.9, 2.10, 5.7, 5.8). It lives for one phase of a policy, such
// as its match conditions or its validations: the API server computes the variables anew in each.
class Evaluator final : public PolicyActivation {
 public:
  // What the phase binds beside object, oldObject, request and params.
  struct Bindings {
    bool authorizer = true;
    bool namespace_object = true;
    bool variables = true;
  };

  // Everything is borrowed.
  Evaluator(const PolicyCore& policy, const Invocation& invocation, const MatchedView& view,
            RequestContext& context, const Bindings& bindings, std::uint64_t budget);

  Evaluated Evaluate(const Expression& expression) override;
  std::uint64_t remaining() const { return budget_; }

  bool Resolve(std::string_view name, doc::Value& out) override;

 private:
  doc::Value EvaluateVariable(const NamedExpression& variable) override;
  std::string_view JoinErrors(std::span<const std::string_view> errors) const override;
  bool CanRead(std::string_view variable) const override;
  bool has_budget() const override { return true; }
  cel::EvalOptions options() const;

  const Invocation& invocation_;
  const MatchedView& view_;
  Bindings bindings_;
  bool fails_closed_;
  std::uint64_t budget_;
  std::uint64_t variable_cost_ = 0;  // of the expression being evaluated
};

// Evaluates the match conditions of the policy, which have a budget of their own.
ConditionsResult EvaluateMatchConditions(const PolicyCore& policy, const Invocation& invocation,
                                         const MatchedView& view, RequestContext& context);

// Finds the member of the object, on DELETE of the old one, that made the expression false or fail.
BlamedMember FindBlamedMember(const PolicyCore& policy, const Invocation& invocation,
                              const MatchedView& view, RequestContext& context,
                              const Expression& expression);

// These show expressions to the observer of the request (`explain`). Each is evaluated once more
// with an evaluator of its own, so that showing them changes no verdict and no cost.
void ShowExpression(const PolicyCore& policy, const Invocation& invocation, const MatchedView& view,
                    RequestContext& context, std::string path, const Expression& expression,
                    std::string_view name = {});
// The match conditions and the variables.
void ShowCommonExpressions(const PolicyCore& policy, const Invocation& invocation,
                           const MatchedView& view, RequestContext& context);

}  // namespace portcullis::policy::native

#endif  // PORTCULLIS_POLICY_NATIVE_COMMON_INVOCATION_H_
