#ifndef PORTCULLIS_AUTOGEN_SKIPS_H_
#define PORTCULLIS_AUTOGEN_SKIPS_H_

// The requests that a rule generated for Pod controllers leaves alone, so that it never gets in the
// way of Kubernetes' controllers (docs/autogen.md, "What generated rules skip"). The rule for Pods
// still decides on every Pod. Pure functions that do not allocate, SkipConditions apart.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "autogen/generate.h"
#include "match/request.h"

namespace portcullis::autogen {

struct GeneratedRule {
  enum class Effect : std::uint8_t {
    kChecks,          // validates, or verifies images
    kMutates,         // on every update, as Kyverno does
    kMutatesChanges,  // only on updates that change the Pod template
    kMutatesStored,   // mutate-existing, on the object itself
    kTriggers,        // mutate-existing, on other objects
  };
  Group group = Group::kDefaults;
  Effect effect = Effect::kChecks;
  // False if the rule for Pods may exempt the ReplicaSet controller. Anybody can write an owner
  // reference, so only the Deployment controller is then believed.
  bool sees_every_pod = true;
  bool covers_deployments = true;
  bool is_beside_debugging = false;  // as in Variant; mutate-existing then leaves templates alone
};

// With this annotation set to "true", a CEL policy that names Pod controllers itself skips what a
// generated rule does. Kyverno ignores it, and its generated rules skip nothing either.
inline constexpr std::string_view kSparesControllers = "portcullis/spare-controllers";
bool SparesControllers(const doc::Value& policy);

// Of a MutatingPolicy: kMutates if Kyverno's rewriting gives a rule that works, and else
// kMutatesChanges (docs/spec/kyverno-cel-policies.md 9.6).
GeneratedRule::Effect MutationEffectOf(const Variant& variant);

// Whether one of the owners of the object is its controller.
bool HasController(const doc::Value& object);

// Why the rule skips the request; empty if it does not.
std::string_view WhySkipped(const GeneratedRule& rule, const match::AdmissionRequest& request);

// The same as match conditions of a native policy: all are true if the request is not skipped.
struct SkipCondition {
  std::string_view name;
  std::string expression;
};
std::vector<SkipCondition> SkipConditions(const GeneratedRule& rule);

// Whether the request updates a Pod, changes its finalizers or owners, and leaves its spec alone.
// A mutation of the spec would make such a request fail, and the Pod could then never go.
bool ReleasesPod(const match::AdmissionRequest& request);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_SKIPS_H_
