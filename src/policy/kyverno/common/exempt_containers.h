#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_EXEMPT_CONTAINERS_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_EXEMPT_CONTAINERS_H_

// Hides an object's exempt containers from the checks of a classic or CEL validating rule
// (docs/reference/evaluation/containers.md). Whether the rule applies is
// always decided on the whole object. The rule is evaluated on several variants of the request, and
// one of the results is chosen. Each call handles one request on one thread, and strings live in
// the request's arena.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "policy/common/context.h"
#include "policy/common/index_entry.h"
#include "policy/common/verdict.h"
#include "policy/kyverno/common/exception_scope.h"

namespace portcullis::policy::kyverno {

using ExceptionScopes = std::vector<const ExceptionScope*>;

// The name of the result property that lists the exempt containers.
inline constexpr std::string_view kExemptContainers = "exemptContainers";

struct ExemptContainer {
  std::string spec;       // the path of the container's Pod spec
  std::string_view list;  // the name of its list, such as "initContainers"
  std::size_t index = 0;
  std::string_view name;
  const ExceptionScope* exception = nullptr;
};

// The request as a rule's checks see it, with the exempt containers removed.
struct CheckedRequest {
  match::AdmissionRequest request;  // `object` and `old_object` lack the exempt containers
  std::vector<doc::Value> exempt;   // the removed containers
};
using LeaveOutContainers = absl::FunctionRef<CheckedRequest(const match::AdmissionRequest&)>;

struct RuleOutcome {
  Outcome outcome = Outcome::kSkip;  // also kSkip if the rule gives no result
  std::string_view message = {};
};
// Evaluates the rule. If the rule applies, its checks must run on the request that the
// LeaveOutContainers function returns, or on the unchanged request if that pointer is null.
using RuleEvaluator = absl::FunctionRef<RuleOutcome(RequestContext&, const LeaveOutContainers*)>;

struct ContainerDecision {
  std::size_t evaluation = 0;  // the index of the call of `evaluate` that gave the result
  Outcome outcome = Outcome::kSkip;
  std::string_view error;  // the message, if `outcome` is kError
  // The containers that the chosen evaluation left out, in the object's order.
  std::vector<ExemptContainer> left_out;
  // The container whose changed image made an update be validated as a creation, if any.
  std::string_view changed_container;
  // If an exception could not be applied, this says why, as "namespace/name: reason".
  std::string_view withheld;

  // Returns true if the object fails the rule only because of exempt containers.
  bool is_exempt() const {
    return !left_out.empty() && (outcome == Outcome::kPass || outcome == Outcome::kSkip);
  }
  // Exceptions returns the "namespace/name" of each exception that was used. Containers returns a
  // text such as "proxy (namespace/name), ...".
  TextList Exceptions(base::Arena& arena) const;
  std::string_view Containers(base::Arena& arena) const;
  // Returns the message for the chosen result. It names the exempt containers, or adds that the
  // update was validated as a creation.
  std::string_view Message(std::string_view message, base::Arena& arena) const;
  // These functions correct the container indexes in a check's message or path. The check did not
  // see the exempt containers, so its indexes differ from those in the real object.
  std::string_view RenumberedMessage(std::string_view message, base::Arena& arena) const;
  std::string_view RenumberedPath(std::string_view path, base::Arena& arena) const;
};

// Returns the name of a container whose image this Pod update changes, if the policy allows
// self-service exceptions. Otherwise the result is empty. Such an update is validated as a
// creation, because tenants can edit and delete their exceptions.
std::string_view RejudgedContainer(const SelfService& terms,
                                   const match::AdmissionRequest& request);

// Evaluates a rule with its container exceptions, and chooses the result. `exceptions` returns
// the exceptions that name the rule and may cover the request's namespace, and `grant` returns
// those whose conditions hold for a request. The first call of `evaluate` gets `context` itself.
ContainerDecision DecideWithoutContainers(RequestContext& context, const SelfService& terms,
                                          absl::FunctionRef<ExceptionScopes()> exceptions,
                                          absl::FunctionRef<ExceptionScopes(RequestContext&)> grant,
                                          RuleEvaluator evaluate);

// Returns true if a classic pattern names a list of containers and has a conditional or global
// anchor. If a container were removed from the object, such an anchor could turn off all other
// checks.
bool HasAnchorOnContainers(const doc::Value& pattern);
// Returns true if a global anchor of the pattern reads containers. It may read the very field for
// which a container is exempt, so it is unknown what the pattern would say if that container
// complied.
bool HasGlobalAnchorOnContainers(const doc::Value& pattern);

// Returns true if two versions of an object differ only in `status`, or in metadata other than
// labels and annotations.
bool IsUnchanged(const doc::Value& now, const doc::Value& before);

// Makes the entry match UPDATE wherever it matches CREATE.
void AddUpdates(IndexEntry& entry);

// Makes the entry match the UPDATE of Pods, if it matches their creation.
void AddPodUpdates(IndexEntry& entry);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_EXEMPT_CONTAINERS_H_
