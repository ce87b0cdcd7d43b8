// The API server's validation rules for affinity, tolerations, topology spread, scheduling gates
// and PriorityClasses. Most functions are named after what they check, and the rule tables below
// (see rules.h) apply them to fields.

#include "absl/container/flat_hash_map.h"
#include "base/join.h"
#include "schema/names.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

void NodeLabelRequirement(const Node& requirement) {
  if (!IsOneOf(requirement["operator"].Text(), "Gt Lt")) return SelectorRequirement(requirement);
  if (requirement["values"].Count() != 1)
    requirement["values"].Required(
        "must be specified single value when `operator` is 'Lt' or 'Gt'");
  QualifiedName(requirement["key"]);
}

void NodeFieldRequirement(const Node& requirement) {
  const Node values = requirement["values"];
  if (!IsOneOf(requirement["operator"].Text(), "In NotIn")) {
    requirement["operator"].Invalid("not a valid selector operator");
  } else if (values.Count() != 1) {
    values.Required(
        "must be only one value when `operator` is 'In' or 'NotIn' for node field selector");
  }
  if (requirement["key"] != "metadata.name")
    return requirement["key"].Invalid("not a valid field selector key");
  for (const Node& value : values.Each()) Subdomain(value);
}

// Checks that the values in required node selector terms are valid label values. Preferred terms
// may have any values.
void RequiredTerms(const Node& terms) {
  if (schema::TargetKubernetes() < 33) return;
  for (const Node& term : terms.Each()) {
    for (const Node& requirement : term["matchExpressions"].Each()) {
      for (const Node& value : requirement["values"].Each()) LabelValue(value);
    }
  }
}

void Weight(const Node& weight) {
  if (weight.Int() < 1 || weight.Int() > 100) weight.Invalid("must be in the range 1-100");
}

// Checks the `matchLabelKeys` and `mismatchLabelKeys` of an affinity term or topology spread
// constraint against its `labelSelector`.
void LabelKeys(const Node& term) {
  const Node selector = term["labelSelector"];
  if (!selector)
    ForbidFields(term, "matchLabelKeys mismatchLabelKeys",
                 "must not be specified when labelSelector is not set");
  for (const Node& key : term["matchLabelKeys"].Each()) {
    // The API server merges each of matchLabelKeys into a Pod's selector before it validates, so
    // one use of the key in the selector is expected.
    int uses = selector["matchLabels"][key.Text()] ? 1 : 0;
    for (const doc::Value& requirement : doc::Items(selector.value(), "matchExpressions"))
      uses += key == requirement.StringAt("key") ? 1 : 0;
    const bool is_merged =
        !term["maxSkew"] || !schema::TargetLacks("MatchLabelKeysInPodTopologySpreadSelectorMerge");
    if (uses > (is_merged ? 1 : 0))
      term["matchLabelKeys"]
          .Unnamed()
          .Item(key.index())
          .Invalid("exists in both matchLabelKeys and labelSelector");
    if (term["mismatchLabelKeys"].Contains(key.Text()))
      key.Invalid("exists in both matchLabelKeys and mismatchLabelKeys");
  }
}

void SpreadConstraints(const Node& constraints) {
  absl::flat_hash_map<std::string, std::size_t> previous;
  for (const Node& constraint : constraints.Each()) {
    const Node action = constraint["whenUnsatisfiable"];
    if (constraint["minDomains"] && action != "DoNotSchedule")
      constraint["minDomains"].Invalid(
          Cat("can only use minDomains if whenUnsatisfiable=DoNotSchedule, not ", action.Text()));
    const std::string key = Cat("{", constraint["topologyKey"].Text(), ", ", action.Text(), "}");
    if (previous.contains(key))
      constraints.Item(previous[key])["{topologyKey, whenUnsatisfiable}"].With(key).Duplicate();
    previous[key] = constraint.index();
  }
}

void Toleration(const Node& toleration) {
  const Node op = toleration["operator"];
  const std::string_view value = toleration["value"].Text();
  if (toleration["tolerationSeconds"] && toleration["effect"] != "NoExecute")
    toleration["effect"].Invalid("effect must be 'NoExecute' when `tolerationSeconds` is set");
  if (op == "Exists") {
    if (!value.empty()) op.With(value).Invalid("value must be empty when `operator` is 'Exists'");
    return;
  }
  if (!toleration["key"])
    op.Invalid(
        "operator must be Exists when `key` is empty, which means \"match all values and all "
        "keys\"");
  // The operators Lt and Gt are behind a feature gate. The API server rejects them, and yet its
  // message lists them as supported.
  if (op == "Lt" || op == "Gt") return op.NotSupported("Equal Exists Lt Gt");
  if (op && op != "Equal") return op.NotSupported("Equal Exists");
  if (!schema::IsLabelValue(value))
    op.With(value).Invalid(base::Join(schema::ValidateLabelValue(value), ";"));
}

void SchedulingGates(const Node& gates) {
  NameSet seen;
  for (const Node& gate : gates.Each()) {
    const Node name = gate["name"].Unnamed();
    QualifiedName(name);
    if (!seen.insert(name.Text()).second) name.Duplicate();
  }
}

void PreemptionPolicy(const Node& policy) {
  constexpr std::string_view kPolicies = "PreemptLowerPriority Never";
  if (policy.IsEmpty()) return policy.Required();
  if (!IsOneOf(policy.Text(), kPolicies)) policy.NotSupported(kPolicies);
}

void PriorityClass(const Node& object) {
  const Node name = object["metadata"]["name"];
  const Node value = object["value"];
  if (!name.Text().starts_with("system-")) {
    if (value.Int() > 1'000'000'000)
      value.Forbidden("maximum allowed value of a user defined priority is 1000000000");
    return;
  }
  const auto reserved = [&](const std::string& why) {
    name.Forbidden(
        "priority class names with 'system-' prefix are reserved for system use only. error: " +
        why);
  };
  if (!IsOneOf(name.Text(), "system-node-critical system-cluster-critical"))
    return reserved(Cat(name.Text(), " is not a known system priority class"));
  const std::int64_t expected = name == "system-node-critical" ? 2'000'001'000 : 2'000'000'000;
  if (value.Int() != expected)
    return reserved(Cat("value of ", name.Text(), " PriorityClass must be ", expected));
  if (object["globalDefault"].IsTrue())
    reserved(Cat("globalDefault of ", name.Text(), " PriorityClass must be false"));
}

constexpr Rule kSchedulingRows[] = {
    {"PodSpec", "nodeSelector", kIfSet, Labels},
    {"PodSpec", "preemptionPolicy", kIfSet, PreemptionPolicy},
    {"PodSpec", "schedulingGates", kIfSet, SchedulingGates},
    {"PodSpec", "topologySpreadConstraints", kIfSet, SpreadConstraints},
    {"NodeSelector", "nodeSelectorTerms", kRequired, RequiredTerms,
     "must have at least one node selector term"},
    {"NodeSelectorTerm", "matchExpressions", kEach, NodeLabelRequirement},
    {"NodeSelectorTerm", "matchFields", kEach, NodeFieldRequirement},
    {"PreferredSchedulingTerm WeightedPodAffinityTerm", "weight", kAlways, Weight},
    {"PodAffinityTerm TopologySpreadConstraint", "labelSelector", kIfSet, Selector},
    {"PodAffinityTerm TopologySpreadConstraint", "topologyKey", kRequired, Check{},
     "can not be empty"},
    {"PodAffinityTerm TopologySpreadConstraint", "matchLabelKeys", kEach, QualifiedName},
    {"PodAffinityTerm TopologySpreadConstraint", LabelKeys},
    {"PodAffinityTerm", "mismatchLabelKeys", kEach, QualifiedName},
    {"PodAffinityTerm", "namespaceSelector", kIfSet, Selector},
    {"PodAffinityTerm", "namespaces", kEach, DnsLabel},
    {"PodAffinityTerm", "topologyKey", kAlways, QualifiedName},
    {"TopologySpreadConstraint", "maxSkew minDomains", kIfSet, Positive},
    {"TopologySpreadConstraint", "whenUnsatisfiable", kAlways, "DoNotSchedule ScheduleAnyway"},
    {"TopologySpreadConstraint", "nodeAffinityPolicy nodeTaintsPolicy", kIfSet, "Honor Ignore"},
    {"Toleration", "key", kIfSet, QualifiedName},
    {"Toleration", "effect", kIfSet, "NoSchedule PreferNoSchedule NoExecute"},
    {"Toleration", Toleration},
};

constexpr Rule kPriorityRows[] = {
    {"PriorityClass", "preemptionPolicy", kIfSet, PreemptionPolicy},
    {"PriorityClass", PriorityClass},
};

}  // namespace

constinit const RuleTable kSchedulingRules{"core.v1", kSchedulingRows};
constinit const RuleTable kPriorityRules{"scheduling.v1", kPriorityRows};

}  // namespace portcullis::validation
