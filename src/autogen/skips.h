#ifndef PORTCULLIS_AUTOGEN_SKIPS_H_
#define PORTCULLIS_AUTOGEN_SKIPS_H_

// Decides which requests a rule generated for Pod controllers skips, so that it never gets in the
// way of Kubernetes' controllers (docs/autogen.md, "What generated rules skip"). The rule for Pods
// still decides on every Pod. The functions are pure, and only SkipConditions allocates.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "autogen/generate.h"
#include "match/request.h"

namespace portcullis::autogen {

struct GeneratedRule {
  enum class Effect : std::uint8_t {
    kChecks,          // the rule validates, or verifies images
    kMutates,         // the rule mutates on every update, as Kyverno does
    kMutatesChanges,  // it mutates only if an update changes the Pod template
    kMutatesStored,   // mutate-existing, on the object itself
    kTriggers,        // mutate-existing, on other objects
  };
  Group group = Group::kDefaults;
  Effect effect = Effect::kChecks;
  // False if the rule for Pods may exempt the ReplicaSet controller. An owner reference is then not
  // enough to skip a new ReplicaSet template, as any user can write one. The request must come from
  // the Deployment controller.
  bool sees_every_pod = true;
  bool covers_deployments = true;
  // True if the rule for Pods also lists `pods/ephemeralcontainers`. A mutate-existing rule then
  // does not change Pod templates.
  bool is_beside_debugging = false;
};

// With this annotation set to "true", a CEL policy that matches Pod controllers explicitly skips
// the same requests as a generated rule. Kyverno ignores the annotation, and its own generated
// rules skip nothing.
inline constexpr std::string_view kSparesControllers = "portcullis/spare-controllers";
bool SparesControllers(const doc::Value& policy);

// Returns when the rule generated from a MutatingPolicy applies. That is kMutates if Kyverno's own
// rewriting for Pod controllers gives a working rule, and otherwise kMutatesChanges
// (docs/spec/kyverno-cel-policies.md 9.6).
GeneratedRule::Effect MutationEffectOf(const Variant& variant);

// Returns true if the object has an owner reference with `controller: true`.
bool HasController(const doc::Value& object);

// Returns why the rule skips the request, or "" if it does not.
std::string_view WhySkipped(const GeneratedRule& rule, const match::AdmissionRequest& request);

// A match condition that makes a native policy skip the same requests as WhySkipped. A request is
// evaluated only if all these conditions are true.
struct SkipCondition {
  std::string_view name;
  std::string expression;
};
std::vector<SkipCondition> SkipConditions(const GeneratedRule& rule);

// Returns true if the request updates a Pod's finalizers or owners, and leaves its spec alone. A
// mutation of the spec would make such a request fail, and the Pod could then never be deleted.
bool ReleasesPod(const match::AdmissionRequest& request);

// Returns true if the request updates a Pod and leaves its spec alone, and no mutation may change
// that spec. Kubernetes would refuse the change, or restart a container. The spec of a Pod with a
// scheduling gate may change, unless the request releases the Pod.
bool ProtectsPodSpec(const match::AdmissionRequest& request);

// Returns true if the Deployment controller writes a ReplicaSet. If a mutation changed the
// template, the controller would not recognise its ReplicaSet, and would create others without end.
bool ProtectsReplicaSetTemplate(const match::AdmissionRequest& request);

// Returns true if the request updates a Job and leaves its template alone. Kubernetes would then
// refuse the update if a mutation changed more of the template than PermittedJobTemplate keeps.
bool ProtectsJobTemplate(const match::AdmissionRequest& request);

// Returns the template of `old_job`, with those changes of the template `mutated` that Kubernetes
// permits. It permits none, unless the Job is suspended and has no start time. The labels, the
// annotations and the scheduling directives may then change.
doc::Value PermittedJobTemplate(const doc::Value& old_job, const doc::Value& mutated,
                                base::Arena& arena);

// Returns true for the path of a field in the template of a Job, such as
// "object/spec/template/spec/hostname".
bool IsInJobTemplate(std::string_view path);

// Returns a match condition with which a native policy skips the updates of Jobs that it would make
// fail. `written` has the paths of the fields that the policy writes. If some are outside the
// template, the condition skips only an update that leaves the labels, the annotations and all of
// the spec but `suspend` alone, as when a Job is suspended, resumed or loses a finalizer.
std::string JobTemplateCondition(std::span<const std::string> written);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_SKIPS_H_
