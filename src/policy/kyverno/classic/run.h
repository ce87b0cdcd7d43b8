#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_RUN_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_RUN_H_

// One policy on one request: which of its rules are about it, and what they say
// (docs/spec/kyverno-classic.md 3.1).
//
//   PolicyRun run(policy, RuleKind::kValidate, context, results);
//   run.Evaluate();
//
// Serves one request in one thread and borrows its arguments.

#include <string_view>

#include "absl/functional/function_ref.h"
#include "policy/kyverno/classic/policy.h"
#include "policy/kyverno/common/exempt_containers.h"

namespace portcullis::policy::kyverno::classic {

// What one rule of a policy said.
struct RuleAnswer {
  const Rule* rule = nullptr;
  RuleResult result;
};
using RuleAnswers = base::ArenaVector<RuleAnswer>;

class PolicyRun {
 public:
  PolicyRun(const Policy& policy, Context& context, RequestContext& request,
            Pass pass = Pass::kValidating)
      : policy_(policy), context_(context), request_(request), pass_(pass) {}

  // Evaluates the rules of one kind in their order. `only`, if given, decides which.
  void Evaluate(
      RuleKind kind, RuleAnswers& out,
      absl::FunctionRef<bool(const Rule&)> only = [](const Rule&) { return true; });

  // Evaluates as if the policy had no exceptions.
  void IgnoreExceptions() { ignores_exceptions_ = true; }
  // Keeps exempt containers from the checks. Borrowed; null: none is exempt.
  void LeaveOut(const LeaveOutContainers* leave_out) { leave_out_ = leave_out; }

 private:
  void EvaluateRules(RuleKind kind, RuleAnswers& out, absl::FunctionRef<bool(const Rule&)> only);
  bool IsConcerned();
  // Whether somebody asks why the policy says nothing; and the answer for a rule that does not
  // match.
  bool IsWondered() const;
  void ExplainMismatch(const Rule& rule, const Subject& subject) const;
  PolicyPart PartOf(const Rule& rule) const;
  bool Matches(const Rule& rule, const Subject& subject) const;
  void EvaluateRule(const Rule& rule, const Subject& subject, RuleResults& out);
  void ValidateDeletion(const Rule& rule, const Subject& subject, RuleResults& out);
  ExceptedRule AsExcepted(const Rule& rule) const;
  // What the exceptions say instead of the rule. False: the rule is evaluated, and `errors` names
  // those that failed to evaluate.
  bool Excuse(RuleRun& run, const Subject& subject, RuleResults& out, TextList& errors);
  // Says in the results why exceptions did not excuse the object.
  void ExplainExceptions(const Rule& rule, const Subject& subject, RuleResults& out);

  const Policy& policy_;
  Context& context_;
  RequestContext& request_;
  Pass pass_;
  std::string_view conditions_error_;
  bool ignores_exceptions_ = false;
  const LeaveOutContainers* leave_out_ = nullptr;
};

// The object of the request as filters see it.
Subject SubjectOf(const RequestContext& request, const Requester& requester);

// What a rule does about failures on this request: the first override for the namespace of the
// object, else the action itself (docs/spec/kyverno-classic.md 2.1).
Action ActionOf(const Policy& policy, const Rule& rule, const RequestContext& request);

// `preconditions not met; MESSAGE`.
std::string_view PreconditionsNotMet(std::string_view message, base::Arena& arena);

// One property of a result, in the arena.
std::span<const TextPair> OneProperty(std::string_view name, std::string_view value,
                                      base::Arena& arena);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_RUN_H_
