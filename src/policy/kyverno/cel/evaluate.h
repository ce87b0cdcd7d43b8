#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_EVALUATE_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_EVALUATE_H_

// What the evaluations of all kinds of policies.kyverno.io share. Evaluating one policy on one
// request goes through these steps, of which each kind leaves out or reorders some
// (docs/spec/kyverno-cel-policies.md 2.2 to 2.11):
//
//   const PolicyCommon* rule = Applicable(policy, context, out);  // is it about this request?
//   Activation activation(*rule, context);                        // what its expressions see
//   Grants grants = GrantsOf(*rule, effect, activation, context, out);
//   if (grants.full) return Exempt(grants, out);  // an exception excuses the object
//   activation.EvaluateConditions(rule->match_conditions);
//   ...                                                           // what the kind is for
//   Annotate(*rule, activation, '"', out, error);
//   AddRow(policy, policy.info, out, verdict);
//
// Everything here serves one request in one thread and borrows its arguments, except KindSet, which
// never changes and is shared by threads.

#include <cstddef>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/shorten.h"
#include "cel/eval/program.h"
#include "doc/value.h"
#include "match/match_resources.h"
#include "policy/common/activation.h"
#include "policy/common/blame.h"
#include "policy/common/context.h"
#include "policy/common/family.h"
#include "policy/common/verdict.h"
#include "policy/kyverno/cel/exceptions.h"
#include "policy/kyverno/cel/policy.h"

namespace portcullis::policy::kyverno {

class Activation final : public PolicyActivation {
 public:
  // Everything is borrowed.
  Activation(const PolicyCommon& policy, RequestContext& context)
      : PolicyActivation(policy.variables, context),
        policy_(policy),
        bound_(base::ArenaAllocator<std::pair<std::string_view, doc::Value>>(context.arena)),
        unbound_(base::ArenaAllocator<std::string_view>(context.arena)) {}

  // Gives a name a value, in place of the one that it has. An expression that is being evaluated
  // and has read the name already goes on with the old value.
  void Bind(std::string_view name, const doc::Value& value);

  // Takes what another activation has bound, but not the values of its variables.
  void BindAs(const Activation& other);

  // Expressions of this kind may name `name`, but it never has a value: reading it is an error.
  void Unbind(std::string_view name) { unbound_.push_back(name); }

  // What `request.object` shows from now on, whatever becomes of the object of the request.
  void KeepRequestObject(const doc::Value& object) { request_object_ = object; }

  // Makes it an error to read from `namespaceObject` if the Namespace is not found. The variable is
  // otherwise null then, and a condition could take that for a Namespace without labels.
  void RequireNamespace() { requires_namespace_ = true; }

  void BindExceptions(std::span<const std::string_view> images,
                      std::span<const std::string_view> allowed_values);
  void BindVariables() { variables_bound_ = true; }

  // The value of an expression that compiled, or the error of its evaluation.
  doc::Value ValueOf(const Expression& expression);
  // Whether exceptions have granted images or values, and the expression is false without those.
  bool IsFalseWithoutGrants(const Expression& expression) const;
  Evaluated Evaluate(const Expression& expression) override;

  bool Resolve(std::string_view name, doc::Value& out) override;

 private:
  doc::Value EvaluateVariable(const NamedExpression& variable) override {
    return ValueOf(variable.expression);
  }
  std::string_view JoinErrors(std::span<const std::string_view> errors) const override;

  const PolicyCommon& policy_;
  base::ArenaVector<std::pair<std::string_view, doc::Value>> bound_;
  TextList unbound_;
  bool variables_bound_ = false;
  bool exceptions_bound_ = false;
  bool has_grants_ = false;
  bool requires_namespace_ = false;
  doc::Value exceptions_;
  std::optional<doc::Value> request_object_;
  doc::Value request_;  // null: not made yet
};

// What one policy says about one request.
// All texts are views as in a ResultRow: into the arena of the request, or into the policy.
struct Evaluation {
  explicit Evaluation(base::Arena& the_arena)
      : properties(base::ArenaAllocator<TextPair>(the_arena)),
        exceptions(base::ArenaAllocator<std::string_view>(the_arena)),
        withheld(base::ArenaAllocator<WithheldException>(the_arena)),
        used(base::ArenaAllocator<std::string_view>(the_arena)) {}

  bool matched = false;  // false: it says nothing, and the rest has no meaning
  Outcome outcome = Outcome::kPass;
  // The error left an image unchecked, so it denies even under `failurePolicy: Ignore`. Whoever
  // asked the registry leaves the policy out if that was an outage (lookup/outages.h).
  bool has_unchecked_image = false;
  // A value was refused for its size, so an error denies under Ignore too.
  bool is_oversized = false;
  bool is_outage = false;  // an error that an outage may have caused
  std::string_view rule;   // as Kyverno names it: "", "match", "evaluation", "exception"
  std::string_view message;
  std::string_view message_error;  // why the messageExpression of a failure gave no text
  std::string_view path;           // the deciding member of the policy, if one did
  std::string_view expression;
  std::string_view resource_path;  // the deciding member of the resource, when it was asked for
  std::optional<std::string_view> coarse_path = {};  // see ResultRow
  std::string_view value;
  TextPairs properties;
  TextList exceptions;      // those that excuse the object or stop the policy: "namespace/name"
  WithheldList withheld;    // why others do not
  TextList used;            // those that exempt the object or a part of it
  std::string_view reason;  // of a denial, which sets its HTTP code; may be empty

  void Set(Outcome the_outcome, std::string_view the_rule, std::string_view the_message) {
    matched = true;
    outcome = the_outcome;
    rule = the_rule;
    message = base::Shortened(the_message, base::kLongestText, arena());
    is_oversized = arena().has_refused();
  }
  // A message of several pieces.
  void Set(Outcome the_outcome, std::string_view the_rule,
           std::initializer_list<std::string_view> pieces) {
    Set(the_outcome, the_rule, base::JoinShortened(arena(), pieces));
  }
  base::Arena& arena() const { return properties.get_allocator().arena(); }
};

// The rule that is to be evaluated on the request: the policy itself, or the variant of it that is
// about the kind of the object. Null when there is none. If that is because matching failed, or
// because the variant does not compile, `out` says so.
const PolicyCommon* Applicable(const PolicyCommon& policy, RequestContext& context,
                               Evaluation& out);

// What the policy's exceptions at the positions `asked` grant.
Grants AskExceptions(const PolicyCommon& policy, std::span<const Attached> exceptions,
                     const ExceptionNumbers& asked, Effect effect, Activation& activation,
                     RequestContext& context);
// What its exceptions for whole objects grant. What the row of a report tells of them goes to
// `out`.
Grants GrantsOf(const PolicyCommon& policy, Effect effect, Activation& activation,
                RequestContext& context, Evaluation& out);
// The result of a policy that is not evaluated because exceptions excuse the object.
void Exempt(const Grants& grants, Evaluation& out);

// For Reconciling::match_only: a skip if a condition that reads only the request is false, and
// otherwise a pass. The other conditions may need lookups, and are left to the controller.
void MatchWithoutLookups(const PolicyCommon& policy, Activation& activation, Evaluation& out);

// Finds the member of the object that made an expression false or fail, if whoever makes the
// request wants to know.
void Blame(const Expression& expression, Activation& activation, RequestContext& context,
           Evaluation& out);

// Evaluates the audit annotations, which become properties of the result. When one fails: false,
// and `error` names it in quotes of the kind `quote`.
bool Annotate(const PolicyCommon& policy, Activation& activation, std::string_view quote,
              Evaluation& out, std::string_view& error);

// Adds the row of a report to the verdict, if rows are wanted.
void AddRow(const PolicyCommon& policy, const PolicyInfo& info, const Evaluation& evaluation,
            Verdict& verdict);

// The requests that a policy and its variants may be about.
IndexEntry IndexEntryOf(const PolicyCommon& policy);

// The policies of one kind in the order of their evaluation.
class KindSet : public FamilySet {
 public:
  KindSet(PolicyList policies, Phase phase);

  std::size_t size() const override { return policies_.size(); }
  const PolicyInfo& info(std::size_t policy) const override { return policies_[policy]->info; }
  IndexEntry index_entry(std::size_t policy) const override {
    return IndexEntryOf(*policies_[policy]);
  }
  bool takes_part(Phase phase) const override { return phase == phase_ && !policies_.empty(); }
  std::span<const base::Error> notes() const override { return notes_; }
  std::string_view ConditionsError(std::uint32_t policy, RequestContext& context) const override;
  // To be called before the set is shared.
  void TakeNotes(base::ErrorList notes) { notes_ = std::move(notes); }

 protected:
  PolicyList policies_;

 private:
  Phase phase_;  // of all its policies
  base::ErrorList notes_;
};

// Whether a request is within the matchConstraints of a policy, as Kyverno decides it. The API
// server decides a little differently for native policies (docs/spec/kyverno-cel-policies.md 2.2).
struct ConstraintsResult {
  bool matched = false;
  std::string error;  // not empty: matching failed, and `matched` has no meaning
};

// `why`, if asked for, says which constraint fails.
ConstraintsResult MatchConstraints(const match::MatchResources& constraints,
                                   RequestContext& context, match::Mismatch* why = nullptr);

// Shows the expressions of a policy to the observer of the request (`explain`). Each is evaluated
// once more with an activation of its own, so that showing them changes no verdict.
class ExpressionDisplay {
 public:
  // `rule` is the policy or the variant that applies. Everything is borrowed.
  ExpressionDisplay(const PolicyCommon& rule, const Grants& grants, RequestContext& context)
      : rule_(rule), grants_(grants), context_(context) {}

  // Match conditions (where the kind has them), variables, audit annotations.
  void ShowCommon(std::string_view conditions = "spec.matchConditions");
  // Nothing is shown of an expression that is not there.
  void Show(std::string path, const Expression& expression, std::string_view name = {});

 private:
  const PolicyCommon& rule_;
  const Grants& grants_;
  RequestContext& context_;
};

// Collects what the validating policies say into the answer that Kyverno's webhook would give: one
// denial with the messages of all policies that deny (docs/spec/kyverno-cel-policies.md 2.10).
class WebhookAnswer {
 public:
  WebhookAnswer(const RequestContext& context, Verdict& verdict)
      : context_(context), verdict_(verdict), denied_(verdict.warnings.get_allocator()) {}

  // A failure or error denies, warns or is only reported, as the policy says.
  void Add(const PolicyCommon& policy, const Evaluation& evaluation);
  // Puts the denial, if there is one, into the verdict.
  void Finish();

 private:
  const RequestContext& context_;
  Verdict& verdict_;
  TextList denied_;
  std::string_view reason_;  // the first that a denial has
};

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_EVALUATE_H_
