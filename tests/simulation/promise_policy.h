#ifndef PORTCULLIS_TESTS_SIMULATION_PROMISE_POLICY_H_
#define PORTCULLIS_TESTS_SIMULATION_PROMISE_POLICY_H_

// Describes a policy once, and writes it as any kind of policy. All functions are pure.
//
// Texts can have variables, as in "owner-<name>". promise_policy.cc lists the special ones, such as
// <name>, <user>, <random> and <lookup>. <spec.size> is a field of the trigger, <request.operation>
// is one of the request, and any other variable is a label of the trigger.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "background/cluster/api_resources.h"

namespace portcullis::simulation {

struct PolicyKind {
  std::string_view name;
  bool is_cel = false;
  bool is_namespaced = false;  // the policy is in the namespace shop
  bool mutates = false;        // it mutates existing objects instead of generating any
};

inline constexpr PolicyKind kClusterPolicy{.name = "ClusterPolicy"};
inline constexpr PolicyKind kTenantPolicy{.name = "Policy", .is_namespaced = true};
inline constexpr PolicyKind kGeneratingPolicy{.name = "GeneratingPolicy", .is_cel = true};
inline constexpr PolicyKind kTenantGeneratingPolicy{
    .name = "NamespacedGeneratingPolicy", .is_cel = true, .is_namespaced = true};
inline constexpr PolicyKind kMutatingClusterPolicy{.name = "ClusterPolicy", .mutates = true};
inline constexpr PolicyKind kMutatingTenantPolicy{
    .name = "Policy", .is_namespaced = true, .mutates = true};
inline constexpr PolicyKind kMutatingPolicy{
    .name = "MutatingPolicy", .is_cel = true, .mutates = true};
inline constexpr PolicyKind kTenantMutatingPolicy{
    .name = "NamespacedMutatingPolicy", .is_cel = true, .is_namespaced = true, .mutates = true};

// Returns the resources that the examples use, apart from PolicyExceptions.
const std::vector<background::ApiResource>& ExampleResources();
const background::ApiResource& ResourceOfKind(std::string_view kind);

// An object that a rule generates, or that a user creates. A mutating policy instead adds the label
// `name` to the ConfigMaps in `ns`.
struct Manifest {
  std::string_view kind = "ConfigMap";
  std::string_view name = "<name>";
  // This is the user of a RoleBinding, the key `v` of a ConfigMap or Secret, or else `spec.v`.
  std::string_view value = "made";
  std::string_view ns = "shop";   // it is ignored for a cluster-scoped kind
  std::string_view content = {};  // JSON members that replace those for `value`
  // If `source_ns` is set, the rule clones the object `source` there, or else the one called
  // `name`.
  std::string_view source_ns = {};
  std::string_view source = {};
  // If it is set, this variable is split at each dot, and each part is the <item> of one object.
  std::string_view list = {};

  Manifest Named(std::string_view text) const;
  Manifest With(std::string_view text) const;
  Manifest In(std::string_view text) const;
  Manifest ForEach(std::string_view variable) const;
  // Returns the key of the object for the trigger of that name, as Write::Key does.
  std::string Key(std::string_view trigger = "a") const;
  std::string Json() const;
};

inline constexpr Manifest kConfigMap;
inline constexpr Manifest kBinding{.kind = "RoleBinding"};
inline constexpr Manifest kClaim{.kind = "PersistentVolumeClaim"};
inline constexpr Manifest kDatabase{.kind = "Database"};
inline constexpr Manifest kNamespace{.kind = "Namespace"};
inline constexpr Manifest kPassword{.kind = "Secret", .value = "<random>"};
// The cluster of the examples starts with the source of this clone.
inline constexpr Manifest kPullSecret{.kind = "Secret", .name = "pull", .source_ns = "vault"};
// The cluster also starts with this ConfigMap, whose value is <lookup>.
inline constexpr Manifest kLookup{.name = "lookup", .value = "yes"};

// A precondition of a classic rule, or a match condition of a CEL policy.
struct Condition {
  std::string_view text;
  std::string_view value;
  bool is_equal = true;
};

inline constexpr Condition kNoTrigger{"<name>", "nobody"};
inline constexpr std::string_view kCreateOnly = R"(["CREATE"])";
inline constexpr std::string_view kUpdateOnly = R"(["UPDATE"])";

struct Policy {
  // A classic policy has one rule for each object.
  std::vector<Manifest> objects = {kConfigMap};
  std::string_view name = "p";
  std::optional<PolicyKind> kind = {};  // by default, the kind that the example is trying
  std::vector<std::string_view> triggers = {"Deployment"};
  // A trigger, or its Namespace, needs the label with this key and the value `yes`. An empty key
  // selects all.
  std::string_view label = "on";
  bool selects_namespace = false;
  std::string_view operations = {};  // a JSON list; if it is empty, a classic rule names none
  std::optional<Condition> when = {};
  bool synchronizes = true;
  bool reaches_existing = false;  // generateExisting, or mutateExistingOnPolicyUpdate
  bool orphans = false;           // orphanDownstreamOnPolicyDelete
};

std::string PolicyJson(const Policy& policy, const PolicyKind& kind);
// `spec` is the JSON members of the policy's `spec`.
std::string PolicyWithSpec(std::string_view name, const PolicyKind& kind, std::string_view spec);
// Returns `text` with each occurrence of `from` replaced.
std::string Replaced(std::string_view text, std::string_view from, std::string_view to);

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_PROMISE_POLICY_H_
