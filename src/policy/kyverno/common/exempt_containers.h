#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_EXEMPT_CONTAINERS_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_EXEMPT_CONTAINERS_H_

// Keeps the exempt containers of an object from the checks of a validating rule of either family
// (docs/reference/evaluation.md, "Exceptions for one container"). Whether the rule applies is
// always decided on the whole object. The rule is evaluated on several forms of the request, and
// one of its results is chosen. One request, one thread; texts live in its arena.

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

// The property of a result that names the containers which were left out.
inline constexpr std::string_view kExemptContainers = "exemptContainers";

struct ExemptContainer {
  std::string spec;       // the path of its Pod spec
  std::string_view list;  // "initContainers"
  std::size_t index = 0;
  std::string_view name;
  const ExceptionScope* exception = nullptr;
};

// What the checks of a rule see of a request.
struct CheckedRequest {
  match::AdmissionRequest request;  // both objects lack their exempt containers
  std::vector<doc::Value> exempt;   // those containers
};
using LeaveOutContainers = absl::FunctionRef<CheckedRequest(const match::AdmissionRequest&)>;

struct RuleOutcome {
  Outcome outcome = Outcome::kSkip;  // kSkip also if the rule says nothing
  std::string_view message = {};
};
// Evaluates the rule. If it applies to the request, its checks get what the second argument makes
// of the request, or the request itself if that is null.
using RuleEvaluator = absl::FunctionRef<RuleOutcome(RequestContext&, const LeaveOutContainers*)>;

struct ContainerDecision {
  std::size_t evaluation = 0;  // which call of `evaluate` gave the result, from 0
  Outcome outcome = Outcome::kSkip;
  std::string_view error;                 // of the outcome kError
  std::vector<ExemptContainer> left_out;  // of that evaluation, in the order of the object
  std::string_view leaving;               // the container for which an update counts as a creation
  std::string_view withheld;              // "namespace/name: reason", if one cannot be honoured

  // The object fails the rule, but not without the containers.
  bool is_exempt() const {
    return !left_out.empty() && (outcome == Outcome::kPass || outcome == Outcome::kSkip);
  }
  // The keys of the exceptions, and "proxy (namespace/name), ...".
  TextList Exceptions(base::Arena& arena) const;
  std::string_view Containers(base::Arena& arena) const;
  // The message of the chosen result, with what the exceptions have to do with it.
  std::string_view Message(std::string_view message, base::Arena& arena) const;
  // A message or path of a check that did not see the containers, with the positions that the
  // others have in the real object.
  std::string_view RenumberedMessage(std::string_view message, base::Arena& arena) const;
  std::string_view RenumberedPath(std::string_view path, base::Arena& arena) const;
};

// Tenants can edit and delete their exceptions, so a policy that allows those judges every change
// of a Pod's image as a creation. Gives the name of that container, or nothing.
std::string_view RejudgedContainer(const SelfService& terms,
                                   const match::AdmissionRequest& request);

// `exceptions` are all that name the rule. `grant` gives those whose conditions hold for a request.
// `evaluate` is called with `context` itself first.
ContainerDecision DecideWithoutContainers(RequestContext& context, const SelfService& terms,
                                          const ExceptionScopes& exceptions,
                                          absl::FunctionRef<ExceptionScopes(RequestContext&)> grant,
                                          RuleEvaluator evaluate);

// Whether a classic pattern names a list of containers and has a conditional or global anchor. If
// an object lacks a container, such an anchor may switch off the checks of everything else.
bool HasAnchorOnContainers(const doc::Value& pattern);
// Whether a global anchor of the pattern looks at containers. It may look at the very field for
// which one is exempt, so nobody can tell what the pattern would say if that container complied.
bool HasGlobalAnchorOnContainers(const doc::Value& pattern);

// Whether two states of an object are one but for what a server writes.
bool IsUnchanged(const doc::Value& now, const doc::Value& before);

// Makes the entry match UPDATE wherever it matches CREATE.
void AddUpdates(IndexEntry& entry);

// Makes the entry match the UPDATE of Pods, if it matches their creation.
void AddPodUpdates(IndexEntry& entry);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_EXEMPT_CONTAINERS_H_
