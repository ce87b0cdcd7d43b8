#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_LOAD_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_LOAD_H_

// Loading policies of policies.kyverno.io: what the kinds have in common, with the texts of
// Kyverno's errors (docs/spec/kyverno-cel-policies.md 2.1, 2.4, 2.6, 2.13), and the rules for Pod
// controllers that autogen makes of a policy for Pods (9).
//
// Each kind calls the functions for the sections of its `spec` in Kyverno's order, and stops behind
// the first section with errors if these are `enough()`. Nothing here changes once loaded.

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "cel/check/schema_types.h"
#include "cel/kyverno/libraries.h"
#include "doc/value.h"
#include "policy/common/context.h"
#include "policy/common/expression.h"
#include "policy/kyverno/cel/evaluate.h"
#include "policy/kyverno/cel/exceptions.h"
#include "policy/kyverno/cel/policy.h"
#include "policy/kyverno/common/objects.h"

namespace portcullis::policy::kyverno {

// The environment of one policy: that of its kind, and the variables as they are declared.
class Scope {
 public:
  // `policy` learns from its expressions what they look up.
  Scope(cel::KyvernoPolicyKind kind, PolicyCommon& policy);
  // On top of an environment without `variables`.
  Scope(std::shared_ptr<const cel::Env> environment, PolicyCommon& policy);

  // An expression that does not compile is added to `errors` under `path`.
  Expression Compile(std::string_view source, ResultType wanted, std::string path,
                     FieldErrors& errors) const;
  // The variable of an expression that does not compile may be anything: what reads it is not
  // wrong.
  void Declare(std::string_view name, const Expression& expression);

  const std::shared_ptr<const cel::Env>& environment() const { return env_; }

 private:
  std::shared_ptr<cel::VariableTypes> variables_;  // null until one is declared
  std::shared_ptr<const cel::Env> env_;
  PolicyCommon& policy_;
};

// `spec` of a document, or an empty map if it has none.
doc::Value SpecOf(const doc::Value& object);

// metadata, failurePolicy, validationActions, evaluation, matchConstraints.
void LoadCommon(const doc::Value& object, PolicyCommon& policy, FieldErrors& errors);

// Compiles a list of {name, expression} whose results must be bool. Goes on behind an error.
std::vector<NamedExpression> CompileConditions(const doc::Value& spec, std::string_view member,
                                               const Scope& scope, FieldErrors& errors);
// These two stop at the first error that is enough.
void CompileVariables(const doc::Value& spec, Scope& scope, PolicyCommon& policy,
                      FieldErrors& errors);
void CompileAuditAnnotations(const doc::Value& spec, const Scope& scope, PolicyCommon& policy,
                             FieldErrors& errors);
// For rules that are about objects and not about what happens to them: makes them match every
// operation, whatever the policy says.
void IgnoreOperations(match::MatchResources& constraints);
// Adds an error if the policy has no rule that says what it is about.
void RequireRules(const PolicyCommon& policy, FieldErrors& errors);

// What Kyverno's webhook answers to a policy with errors: `path: text`, and several in brackets.
// `compiler` stands before the errors of expressions, for the kinds where Kyverno names its
// compiler. Requires !errors.empty().
Status RefusalOf(const FieldErrors& errors, std::string_view compiler, base::Arena& arena);

// Compiles the variants of `object` into `policy`. One that does not compile stays as a rule whose
// every match is an error. Adds to `warnings` what the author should know.
void AddVariants(const KindLoader& loader, const doc::Value& object, base::Arena& arena,
                 PolicyCommon& policy, std::vector<std::string>& warnings);

// Adds the exception to a policy, or to a variant with its expressions as they read for the
// workloads of the variant. When an expression has no safe reading there, the variant does not get
// the exception, and a note says so.
void AttachTo(PolicyCommon& variant, const std::shared_ptr<const PolicyException>& exception,
              base::ErrorList& notes);

// Evaluates a policy on the Pod that `context` is a request for.
using PodEvaluation = std::function<Evaluation(RequestContext& context)>;

// Returns true if the request is for a Pod in which a container has no image. Only the template of
// a custom workload gives such a Pod, whose operator fills in the image.
bool LacksImage(const match::AdmissionRequest& request);

// Evaluates a policy for Pods on a workload of a kind that is not built in, such as a JobSet: on
// every Pod template that the object holds, wherever it is (docs/spec/kyverno-cel-policies.md
// 9.10). The first template that fails decides, even after one with an ignored error. An object
// without templates is an error. An error in a template that lacks an image is a skip.
Evaluation EvaluatePodTemplates(RequestContext& context, const PodEvaluation& evaluate,
                                bool ignores_errors = false);

// Kyverno refuses policies in a namespace that call `http`, unless its operator allows it.
inline constexpr std::string_view kNoHttp =
    "http.* is not allowed in namespaced policies; set --allowHTTPInNamespacedPolicies to enable";

// Whether an expression somewhere in `spec` names the variable `http`. Fields of that name do not
// count, and neither do texts that are no expressions.
bool UsesHttp(const doc::Value& spec);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_LOAD_H_
