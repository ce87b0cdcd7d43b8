#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_POLICY_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_POLICY_H_

// A policy of policies.kyverno.io, compiled: what the kinds have in common
// (docs/spec/kyverno-cel-policies.md 2.1, 9.3), and what a kind has to do beside that. The family
// (family.cc) reads the documents, checks their fields, makes the rules for Pod controllers and
// attaches exceptions; each kind derives a PolicyCommon of its own, compiles and evaluates it.
//
// Policies never change once their set is built, and are shared by threads.

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "autogen/generate.h"
#include "autogen/skips.h"
#include "base/arena.h"
#include "doc/value.h"
#include "match/match_resources.h"
#include "model/cel_spec.h"
#include "policy/common/expression.h"
#include "policy/common/family.h"
#include "policy/kyverno/cel/exceptions.h"
#include "policy/kyverno/cel/fields.h"
#include "policy/kyverno/common/exception_index.h"

namespace portcullis::policy::kyverno {

using model::Mode;

// The cost that Kyverno allows each expression of the kinds that it limits (2.3). The others still
// end, far beyond what any policy needs.
inline constexpr std::uint64_t kCostLimit = 1'000'000;
inline constexpr std::uint64_t kUnlimitedCost = 100'000'000;

struct PolicyCommon {
  virtual ~PolicyCommon() = default;

  PolicyInfo info;
  bool fail = true;   // failurePolicy
  bool deny = false;  // validationActions
  bool warn = false;
  bool audit = false;
  std::uint64_t cost_limit = kCostLimit;  // of each expression
  Mode mode = Mode::kKubernetes;
  bool admission = true;   // evaluation.admission.enabled
  bool background = true;  // evaluation.background.enabled
  match::MatchResources constraints;
  bool has_added_debugging = false;  // `constraints` come from autogen::ConstraintsWithDebugging
  std::vector<NamedExpression> match_conditions;
  std::vector<NamedExpression> variables;
  std::vector<AuditAnnotation> audit_annotations;
  bool reads_global_context = false;
  ExceptionLists exception_lists;    // that its expressions read
  std::vector<Attached> exceptions;  // that refer to it, by key
  std::vector<Attached> container_exceptions;
  // The set makes the two indexes, once all exceptions are attached.
  ExceptionIndex exception_index;
  ExceptionIndex container_exception_index;
  SelfService self_service;
  // An expression reads `resource` or `globalContext`, or it changes existing objects.
  bool looks_up_objects = false;

  // Rules that autogen made for other kinds, of the same type as the policy. They have the
  // information of the policy itself; `variant` says which ("defaults", "cronjobs"). A copy of the
  // policy needs copies of them.
  std::vector<std::shared_ptr<PolicyCommon>> variants;
  std::string variant;
  std::optional<autogen::Group> group;  // of a variant: where the Pod template is
  bool spares_controllers = false;      // see autogen::kSparesControllers
  autogen::GeneratedRule generated;     // of such a policy, or of a variant: what it skips
  bool move_patch_paths = false;        // of a variant: paths of patches are for a Pod
  std::string compile_error;  // of a variant that does not compile: every match is an error
};

using PolicyList = std::vector<std::unique_ptr<PolicyCommon>>;

class KindSet;  // evaluate.h

class KindLoader {
 public:
  virtual ~KindLoader() = default;

  // What the policies of the kind do. Its twin that lives in a namespace does the same, and is read
  // by the same loader.
  virtual Verb verb() const = 0;
  // Of `spec`.
  virtual std::span<const Field> fields() const = 0;
  // Reads, checks and compiles an object whose fields are known and of the right types. Adds to
  // `errors` why Kyverno would refuse it. `arena` lives as long as the set.
  virtual std::unique_ptr<PolicyCommon> Load(const doc::Value& object, base::Arena& arena,
                                             FieldErrors& errors) const = 0;
  // Of one that Load() gave; without copies of its variants.
  virtual std::unique_ptr<PolicyCommon> Copy(const PolicyCommon& policy) const = 0;
  // What Kyverno's webhook answers to a policy with these errors. Requires some.
  virtual Status Refusal(const FieldErrors& errors, base::Arena& arena) const = 0;
  // The set of all policies of the kind, given in evaluation order.
  virtual std::unique_ptr<KindSet> Build(PolicyList policies) const = 0;
};

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_POLICY_H_
