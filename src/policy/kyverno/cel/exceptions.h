#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_EXCEPTIONS_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_EXCEPTIONS_H_

// PolicyExceptions of policies.kyverno.io: what one says, and what those that refer to a policy
// grant to a request (docs/spec/kyverno-cel-policies.md 2.5, 8, 9.7). A loaded exception never
// changes and may be shared by threads.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "autogen/generate.h"
#include "base/error.h"
#include "cel/check/env.h"
#include "doc/value.h"
#include "policy/common/activation.h"
#include "policy/common/expression.h"
#include "policy/common/field_errors.h"
#include "policy/common/verdict.h"
#include "policy/kyverno/cel/near_misses.h"
#include "policy/kyverno/common/exception_scope.h"

namespace portcullis::policy::kyverno {

// An expression of one of Kyverno's kinds, with its problems in Kyverno's words
// (docs/spec/kyverno-cel-policies.md 2.3, 2.4).
Expression Compile(const std::shared_ptr<const cel::Env>& env, std::string_view source,
                   ResultType wanted);
// Adds why an expression cannot be used, with our help. `path`: where it stands.
void AddProblem(const Expression& expression, std::string path, FieldErrors& errors);

// Whether it reads objects of the cluster: the variables `resource` and `globalContext`.
bool LooksUpObjects(const Expression& expression);

// Which lists of its exceptions a policy reads.
struct ExceptionLists {
  bool images = false;  // `exceptions.allowedImages`
  bool values = false;  // `exceptions.allowedValues`

  void AddThoseOf(const Expression& expression);
};

// The expressions of an exception: as written, or as they read for a kind of workloads.
struct Form {
  std::vector<NamedExpression> conditions;
  // `spec.validations`: the exemption holds only while all of them are true (8.7).
  std::vector<Validation> controls;

  // Whether one of the expressions reads this variable.
  bool Reads(std::string_view variable) const;
};

// The members of an Attached for one group of workloads.
struct MovedForm {
  base::Result<std::shared_ptr<const Form>> moved;
  std::shared_ptr<const Form> with_pod_metadata = nullptr;
};

struct PolicyException {
  std::string name;
  std::string ns;
  std::string key;  // "namespace/name"
  base::SourceSpan span;
  ExceptionScope scope;
  std::vector<PolicyRef> refs;
  Form form;  // as written
  // How it reads a Pod controller, and whether `portcullis/pod-metadata` would change that.
  autogen::Author author = autogen::Author::kException;
  bool could_read_pod_metadata = false;
  // What RewriteForm has made of it for each group of workloads. Copies of the exception share
  // this, so that no later set compiles it again. Only the thread that builds sets uses it.
  using MovedForms = std::map<autogen::Group, MovedForm>;
  std::shared_ptr<MovedForms> moved_forms = std::make_shared<MovedForms>();
  std::vector<std::string> images;
  std::vector<std::string> allowed_values;
  std::vector<std::pair<std::string, std::string>> properties;
  // If `spec.namespaces` is set, the exception skips the namespaced policies of other namespaces.
  std::optional<std::vector<std::string>> policy_namespaces;
  bool report_pass = false;                   // reportResult: pass
  std::string evaluation_mode;                // empty: any
  std::string expires_at;                     // as written
  std::optional<std::int64_t> expires_at_ns;  // since 1970
  std::int64_t priority = 0;                  // label polex.kyverno.io/priority
  // Not empty: why the exception is invalid. It then exempts nothing, and `form` has only the
  // conditions that compile, so that it matches all that its author may have meant.
  std::string problem;
  // If this is set, the untrusted exception keeps only this Namespace and the objects in it.
  std::string kept_namespace;
  bool is_untrusted = false;         // see ExceptionUse
  bool ignores_http_status = false;  // see HttpUse

  bool RefersTo(std::string_view policy_kind, std::string_view policy_name) const;
  // Nothing but an exemption from the whole policy.
  bool full() const { return images.empty() && allowed_values.empty(); }
  // Why a policy that reads these lists cannot honour the exception; empty if it can.
  std::string_view Unread(const ExceptionLists& read) const;
  bool IsFor(std::string_view mode) const {
    return evaluation_mode.empty() || evaluation_mode == mode;
  }
};

// An exception as one policy, or one variant of a policy, uses it. Its expressions have exactly one
// reading there, chosen when it is loaded: with two, `!has(object.spec.hostNetwork)` would be
// true of every Deployment in the one of them that is not about its Pod template.
struct Attached {
  std::shared_ptr<const PolicyException> exception;
  std::shared_ptr<const Form> moved;  // null: the expressions are evaluated as written
  // The form that `portcullis/pod-metadata` would give it, if that is another. Only for advice.
  std::shared_ptr<const Form> with_pod_metadata = nullptr;

  const Form& form() const { return moved == nullptr ? exception->form : *moved; }
};

// Reads an object whose fields were checked (fields.h). Adds to `errors` what Kyverno refuses and
// to `warnings` what the author should know.
PolicyException LoadException(const doc::Value& object, FieldErrors& errors,
                              std::vector<std::string>& warnings, ExceptionUse use = {});

// The form with every expression rewritten; null when nothing changes. Error: an expression cannot
// be rewritten, or does not compile afterwards.
using Rewrite = std::function<base::Result<std::string>(std::string_view)>;
base::Result<std::shared_ptr<const Form>> RewriteForm(const Form& form, const Rewrite& rewrite);

// What a policy does to the objects that are not exempt. That decides which side is safe when an
// exception is invalid, fails to evaluate or cannot be honoured.
enum class Effect : std::uint8_t {
  kAdmits,  // it judges or changes a request: the exception exempts nothing
  kWrites,  // it generates, changes or deletes stored objects: the exception stops it
};

struct PolicyCommon;

// How a policy uses its exceptions.
struct GrantRules {
  Effect effect = Effect::kAdmits;
  ExceptionLists read = {};
  std::string_view mode = "Kubernetes";  // as `evaluationMode` names it
  bool explain = false;                  // fill Grants::withheld
  std::int64_t now_ns = 0;               // since 1970: what expired then grants nothing
  RequestContext* context = nullptr;     // null: the request is within every scope
  const PolicyCommon* policy = nullptr;  // needed for the exceptions of tenants
  SelfService terms = {};
  // What `validations` see, if that is more than match conditions do: the policy's variables.
  PolicyActivation* with_variables = nullptr;
};

struct Grants {
  explicit Grants(base::Arena& arena)
      : granted(base::ArenaAllocator<const PolicyException*>(arena)),
        images(base::ArenaAllocator<std::string_view>(arena)),
        allowed_values(base::ArenaAllocator<std::string_view>(arena)),
        errors(base::ArenaAllocator<std::string_view>(arena)),
        withheld(base::ArenaAllocator<WithheldException>(arena)) {}

  bool full = false;         // the policy is not evaluated
  bool report_pass = false;  // of a full grant: report `pass`, not `skip`
  base::ArenaVector<const PolicyException*> granted;
  TextList images;  // of partial grants, in order
  TextList allowed_values;
  std::string_view control_message;  // of the first control that withheld a grant
  std::string_view control_reason;   // of the same
  // Effect::kWrites: the first exception that stops the policy, and the error that says so.
  const PolicyException* stopped_by = nullptr;
  std::string_view error;
  TextList errors;        // of those that failed to evaluate: "namespace/name: reason"
  WithheldList withheld;  // of all that grant nothing
};

// `exceptions` refer to the policy. Only those at the positions `asked` are evaluated.
Grants Evaluate(std::span<const Attached> exceptions, std::span<const std::uint32_t> asked,
                const GrantRules& rules, PolicyActivation& activation, base::Arena& arena);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_EXCEPTIONS_H_
