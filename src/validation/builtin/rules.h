#ifndef PORTCULLIS_VALIDATION_BUILTIN_RULES_H_
#define PORTCULLIS_VALIDATION_BUILTIN_RULES_H_

// Defines the validation rules of built-in kinds as tables keyed by API type and field:
//
//   {"ContainerPort", "containerPort", kRequired, Port},
//   {"ContainerPort ServicePort", "protocol", kRequired, "SCTP TCP UDP"},
//   {"Toleration", Toleration},  // relates several fields
//
// A single walk over the object and its schema applies the rules, so a rule holds wherever its type
// occurs. Nested objects are checked before the object that contains them. The rules of one type
// run in the order of their table.

#include <cstdint>
#include <span>
#include <string_view>

#include "schema/schema.h"
#include "schema/version_table.h"
#include "validation/metadata.h"
#include "validation/values.h"

namespace portcullis::validation {

enum When : std::uint8_t {
  kIfSet,     // the field is checked unless it is absent
  kIfFilled,  // the field is checked unless it is absent or empty
  kRequired,  // an absent or empty field is an error; any other value is checked
  kAlways,    // the field is checked even if it is absent
  kEach,      // each item of the list or map is checked
};

// One row of a rule table. `types`, `fields` and `values` are lists separated by spaces.
struct Rule {
  constexpr Rule(std::string_view type_names, Check whole) : types(type_names), check(whole) {}
  constexpr Rule(std::string_view type_names, std::string_view field_names, When mode,
                 Check function = nullptr, std::string_view if_missing = {})
      : types(type_names), fields(field_names), when(mode), check(function), detail(if_missing) {}
  constexpr Rule(std::string_view type_names, std::string_view field_names, When mode,
                 std::string_view supported, std::string_view if_missing = {})
      : types(type_names), fields(field_names), when(mode), values(supported), detail(if_missing) {}

  std::string_view types;
  std::string_view fields;  // if empty, `check` gets the whole object
  When when = kAlways;
  Check check = nullptr;
  // The allowed values of an enum field, in the order in which the API server's message lists them.
  std::string_view values;
  std::string_view detail;  // text to append to a "Required value" error
};

struct RuleTable {
  // The API package of the table's types, either in full or relative to io.k8s.api, such as
  // "core.v1".
  std::string_view package;
  std::span<const Rule> rules;
};

extern const RuleTable kAutoscalingRules, kBatchRules, kConfigRules, kContainerRules,
    kControllerRules, kDisruptionRules, kNetworkingRules, kPodRules, kPriorityRules, kRbacRules,
    kResourceRules, kSchedulingRules, kSecurityRules, kServiceRules, kStorageClassRules,
    kStorageRules, kVolumeRules, kWorkloadRules, kApiServiceRules, kCoreClusterRules,
    kEndpointSliceRules, kEndpointsRules, kEventRules, kFlowControlRules, kLeaseRules,
    kRuntimeClassRules, kSigningRequestRules, kOlderVersionRules, kDeviceRules;

void ApplyRules(const Node& node, const schema::Schema& schema);

inline constexpr std::string_view kAppArmorAnnotation =
    "container.apparmor.security.beta.kubernetes.io/";
// The labels that the API server adds to the Pod template of a Job.
inline constexpr std::string_view kJobLabels[] = {"controller-uid", "job-name",
                                                  "batch.kubernetes.io/controller-uid",
                                                  "batch.kubernetes.io/job-name"};
inline constexpr std::string_view kPersistentSources =
    "hostPath gcePersistentDisk awsElasticBlockStore glusterfs flocker nfs rbd quobyte cephfs "
    "iscsi cinder fc flexVolume azureFile vsphereVolume photonPersistentDisk portworxVolume "
    "azureDisk scaleIO local storageos csi";

// Checks that several tables use.
void ContainerResourceName(const Node& name);
void OverheadAmounts(const Node& overhead, const Node& amounts);
void CsiDriver(const Node& name);
bool IsExtendedResource(std::string_view name);
// Returns true if there is a CEL expression at or below this node of a ResourceClaim,
// ResourceClaimTemplate or DeviceClass.
bool HasDeviceExpression(const Node& node);
void SignerName(const Node& name);
void DownwardField(const Node& reference, std::string_view supported);
NameSet ContainerNames(const Node& pod_spec);
// Checks that the two annotations that name the scheduling group of a workload's Pods are set
// together. `owner` is the workload, or a CronJob's template of a Job.
void PodGroupAnnotations(const Node& owner);
void TemplateMatches(const Node& selector, const Node& pod_template);

template <typename Visit>
void ForEachContainer(const Node& pod_spec, const Visit& visit) {
  for (const std::string_view list : {"containers", "initContainers", "ephemeralContainers"}) {
    const doc::Value* containers = pod_spec.value().Find(list);
    if (containers == nullptr) continue;
    for (const Node& container : pod_spec.Field(list, *containers).Each()) visit(container);
  }
}

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_BUILTIN_RULES_H_
