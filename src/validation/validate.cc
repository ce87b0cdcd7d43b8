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

// Built-in kinds whose names are DNS subdomains. The rest need only be a URL path segment.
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

// Some of their rules are missing: a Node's status, the signature of a certificate request, and
// updates of a CSINode.
constexpr std::string_view kPartlyCheckedKinds = "Node CertificateSigningRequest CSINode";

// Fully checked in resource.k8s.io/v1, except for the types and cost of their expressions.
constexpr std::string_view kDeviceKinds = "DeviceClass ResourceClaim ResourceClaimTemplate";

// Their finalizers need no domain.
constexpr std::string_view kAnyFinalizerKinds =
    "PodDisruptionBudget CustomResourceDefinition APIService RuntimeClass Lease";

Check NameRule(const schema::Kind& kind) {
  if (kind.custom || kind.group == "events.k8s.io") return Subdomain;
  if (kind.kind == "Service") return ServiceName;
  if (IsOneOf(kind.kind, "StatefulSet Namespace")) return DnsLabel;
  return IsOneOf(kind.kind, kSubdomainKinds) ? Subdomain : PathSegment;
}

void ValidateBuiltin(Context& context, const schema::Kind& kind, const schema::TypeTable& types) {
  const schema::Schema* schema = kind.schema;
  if (kind.kind == "HorizontalPodAutoscaler" && kind.version == "v1") {
    // The server validates its internal form, which has the fields of v2.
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
  if (is_definition) return;  // its paths hold the author's own names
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
  // Reviews and options are never stored and need no name.
  if ((kind->verbs & schema::kVerbGet) == 0) return {RulesApplied::kPartial, {}};
  Context context(object, old, arena);
  const Node metadata = Node(context)["metadata"];
  const bool gets_name = !kind->custom && kind->kind == "LimitRange";  // the server makes one up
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
  return {coverage, {context.errors.data(), context.errors.size()}};
}

}  // namespace portcullis::validation
