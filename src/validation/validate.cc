// The entry point of the validation that reproduces the API server's. It checks an object's
// metadata, and then applies the rules of its built-in kind or the schema of its CRD.

#include "validation/validate.h"

#include <algorithm>

#include "apiserver/convert.h"
#include "validation/builtin/older_versions.h"
#include "validation/builtin/rules.h"
#include "validation/builtin/server_paths.h"
#include "validation/builtin/updates.h"
#include "validation/crd/definition.h"
#include "validation/custom/structural.h"
#include "validation/metadata.h"

namespace portcullis::validation {
namespace {

// The built-in kinds whose names must be DNS subdomains. For most other kinds, a name only has to
// be a valid URL path segment.
constexpr std::string_view kSubdomainKinds =
    "CSIDriver Deployment Pod ConfigMap Secret DaemonSet ReplicaSet Job CronJob Ingress "
    "NetworkPolicy "
    "ServiceAccount PersistentVolumeClaim PersistentVolume StorageClass HorizontalPodAutoscaler "
    "ResourceQuota LimitRange PriorityClass ReplicationController PodTemplate Node Endpoints "
    "EndpointSlice IngressClass RuntimeClass Lease ControllerRevision CSINode CSIStorageCapacity "
    "VolumeAttachment VolumeAttributesClass ServiceCIDR FlowSchema PriorityLevelConfiguration "
    "DeviceClass ResourceClaim ResourceClaimTemplate ResourceSlice CustomResourceDefinition "
    "MutatingWebhookConfiguration ValidatingWebhookConfiguration MutatingAdmissionPolicy "
    "MutatingAdmissionPolicyBinding ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding";

constexpr std::string_view kFullyCheckedKinds =
    "Deployment Pod Service ConfigMap Secret StatefulSet DaemonSet ReplicaSet Job CronJob Ingress "
    "NetworkPolicy Namespace ServiceAccount PersistentVolumeClaim PersistentVolume StorageClass "
    "Role ClusterRole RoleBinding ClusterRoleBinding HorizontalPodAutoscaler PodDisruptionBudget "
    "ResourceQuota LimitRange PriorityClass ReplicationController PodTemplate "
    "CustomResourceDefinition APIService Endpoints EndpointSlice IngressClass RuntimeClass Lease "
    "CSIDriver VolumeAttributesClass FlowSchema PriorityLevelConfiguration ServiceCIDR Event";

// For these kinds, some of the API server's rules are not implemented: those for a Node's status,
// the signature of a certificate request, and updates of a CSINode.
constexpr std::string_view kPartlyCheckedKinds = "Node CertificateSigningRequest CSINode";

// These kinds are fully checked in resource.k8s.io/v1, except for the types and cost of their CEL
// expressions.
constexpr std::string_view kDeviceKinds = "DeviceClass ResourceClaim ResourceClaimTemplate";

// The kinds whose finalizers need no domain prefix.
constexpr std::string_view kAnyFinalizerKinds =
    "PodDisruptionBudget CustomResourceDefinition APIService RuntimeClass Lease";

// Returns the check that `metadata.name` must pass for this kind.
Check NameRule(const schema::Kind& kind) {
  if (kind.custom || kind.group == "events.k8s.io") return Subdomain;
  if (kind.kind == "Service") return ServiceName;
  if (IsOneOf(kind.kind, "StatefulSet Namespace")) return DnsLabel;
  return IsOneOf(kind.kind, kSubdomainKinds) ? Subdomain : PathSegment;
}

void ValidateBuiltin(Context& context, const schema::Kind& kind, const schema::TypeTable& types) {
  const schema::Schema* schema = kind.schema;
  if (kind.kind == "HorizontalPodAutoscaler" && kind.version == "v1") {
    // The API server validates an HPA in its internal form, which has the fields of autoscaling/v2.
    context.object = apiserver::ConvertObject(context.object, {kind.group, "v1", kind.kind},
                                              {kind.group, "v2", kind.kind}, &types, context.arena)
                         .value_or(context.object);
    schema = types.FindKind(kind.group, "v2", kind.kind)->schema;
  }
  context.object = WithoutNewerFields(Node(context), *schema);
  context.old = WithoutNewerFields(Node(context).Old(), *schema);
  if (context.old.is_map()) context.object = WithAssignedFields(Node(context));
  const Node object(context);
  if (!IsOneOf(kind.kind, kAnyFinalizerKinds) && (kind.kind != "Event" || !kind.group.empty())) {
    for (const Node& finalizer : object["metadata"]["finalizers"].Each())
      FinalizerDomain(finalizer);
  }
  const bool is_definition = kind.kind == "CustomResourceDefinition";
  if (is_definition) {
    ValidateDefinition(object);
  } else {
    ApplyRules(object, *schema);
  }
  if (context.old.is_map()) CheckUpdate(object);
  // A CRD's error paths contain property names that its author chose, so they must not be
  // respelled.
  if (is_definition) return;
  for (FieldError& error : context.errors) error.field = ServerPath(error.field, context.arena);
}

void RemoveRepeats(base::ArenaVector<FieldError>& errors) {
  auto end = errors.begin();
  for (const FieldError& error : errors) {
    const auto same = [&](const FieldError& other) {
      return other.field == error.field && other.message == error.message;
    };
    if (std::none_of(errors.begin(), end, same)) *end++ = error;
  }
  errors.erase(end, errors.end());
}

}  // namespace

Result Validate(const doc::Value& object, const doc::Value& old, const schema::TypeTable& types,
                base::Arena& arena) {
  const schema::Kind* kind = types.FindKindOf(object);
  if (kind == nullptr || kind->schema == nullptr) return {};
  // Kinds without the verb `get`, such as reviews and options, are never stored and need no name.
  if ((kind->verbs & schema::kVerbGet) == 0) return {RulesApplied::kPartial, {}};
  Context context(object, old, arena);
  const Node metadata = Node(context)["metadata"];
  // The API server generates a name for a LimitRange that has none.
  const bool gets_name = !kind->custom && kind->kind == "LimitRange";
  if (metadata["name"].IsEmpty() && !gets_name)
    metadata["name"].Required("name or generateName is required");
  const Check name_rule = NameRule(*kind);
  Metadata(metadata, name_rule, kind->custom && old.is_map() ? PathSegment : name_rule);
  if (old.is_map()) CheckMetadataUpdate(metadata);
  RulesApplied coverage = RulesApplied::kFull;
  if (kind->custom) {
    ValidateCustom(Node(context), *kind);
  } else if (IsOneOf(kind->kind, kFullyCheckedKinds)) {
    ValidateBuiltin(context, *kind, types);
  } else if (kind->version == "v1" && IsOneOf(kind->kind, kDeviceKinds)) {
    ValidateBuiltin(context, *kind, types);
    if (HasDeviceExpression(Node(context)["spec"])) coverage = RulesApplied::kPartial;
  } else {
    if (IsOneOf(kind->kind, kPartlyCheckedKinds)) ValidateBuiltin(context, *kind, types);
    coverage = RulesApplied::kPartial;
  }
  RemoveRepeats(context.errors);
  return {coverage, context.errors_in_arena()};
}

}  // namespace portcullis::validation
