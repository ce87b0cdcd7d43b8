#include "policy/kyverno/classic/fields.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Field;
using enum doc::FieldType;

// The values of the CustomResourceDefinitions.
constexpr std::string_view kActions[] = {"audit", "enforce", "Audit", "Enforce"};
constexpr std::string_view kNewActions[] = {"Audit", "Enforce"};
constexpr std::string_view kFailurePolicies[] = {"Ignore", "Fail"};
constexpr std::string_view kOperations[] = {"CREATE", "CONNECT", "UPDATE", "DELETE"};
constexpr std::string_view kConditionOperators[] = {
    "Equals",
    "NotEquals",
    "In",
    "AnyIn",
    "AllIn",
    "NotIn",
    "AnyNotIn",
    "AllNotIn",
    "GreaterThanOrEquals",
    "GreaterThan",
    "LessThanOrEquals",
    "LessThan",
    "DurationGreaterThanOrEquals",
    "DurationGreaterThan",
    "DurationLessThanOrEquals",
    "DurationLessThan",
};
constexpr std::string_view kNewConditionOperators[] = {
    "Equals",
    "NotEquals",
    "AnyIn",
    "AllIn",
    "AnyNotIn",
    "AllNotIn",
    "GreaterThanOrEquals",
    "GreaterThan",
    "LessThanOrEquals",
    "LessThan",
    "DurationGreaterThanOrEquals",
    "DurationGreaterThan",
    "DurationLessThanOrEquals",
    "DurationLessThan",
};
constexpr std::string_view kControlNames[] = {
    "HostProcess",
    "Host Namespaces",
    "Privileged Containers",
    "Capabilities",
    "HostPath Volumes",
    "Host Ports",
    "AppArmor",
    "SELinux",
    "/proc Mount Type",
    "Seccomp",
    "Sysctls",
    "Volume Types",
    "Privilege Escalation",
    "Running as Non-root",
    "Running as Non-root user",
};
constexpr std::string_view kLevels[] = {"privileged", "baseline", "restricted"};
constexpr std::string_view kSignatureTypes[] = {"Cosign", "SigstoreBundle", "Notary"};
constexpr std::string_view kRegistryProviders[] = {"default", "amazon", "azure", "google",
                                                   "github"};
constexpr std::string_view kMethods[] = {"GET", "POST"};
constexpr std::string_view kOrders[] = {"Ascending", "Descending"};
constexpr std::string_view kApplyRules[] = {"All", "One"};
constexpr std::string_view kPropagations[] = {"Foreground", "Background", "Orphan"};

// A text with a fixed set of values.
constexpr Field OneOf(std::string_view name, std::span<const std::string_view> values) {
  return {name, kString, {}, false, {}, values};
}

constexpr Field kNamedExpression[] = {
    {"expression", kString, {}, true},
    {"name", kString, {}, true},
};
constexpr Field kDataItem[] = {
    {"key", kString, {}, true},
    {"value", kAny, {}, true},
};
constexpr Field kHeader[] = {
    {"key", kString, {}, true},
    {"value", kString, {}, true},
};
constexpr Field kService[] = {
    {"caBundle", kString},
    {"headers", kObjects, kHeader},
    {"url", kString, {}, true},
};
constexpr Field kApiCall[] = {
    {"data", kObjects, kDataItem},  {"default", kAny},
    {"jmesPath", kString},          OneOf("method", kMethods),
    {"service", kObject, kService}, {"urlPath", kString},
};
constexpr Field kPolledApiCall[] = {
    {"data", kObjects, kDataItem}, OneOf("method", kMethods),      {"refreshInterval", kString},
    {"retryLimit", kInteger},      {"service", kObject, kService}, {"urlPath", kString},
};
constexpr Field kCachedResource[] = {
    {"group", kString},
    {"namespace", kString},
    {"resource", kString, {}, true},
    {"version", kString, {}, true},
};
constexpr Field kProjection[] = {
    {"expression", kString},
    {"jmesPath", kString},
    {"name", kString, {}, true},
};
constexpr Field kGlobalEntry[] = {
    {"apiCall", kObject, kPolledApiCall},
    {"kubernetesResource", kObject, kCachedResource},
    {"projections", kObjects, kProjection},
};
constexpr Field kConfigMap[] = {
    {"name", kString, {}, true},
    {"namespace", kString},
};
constexpr Field kGlobalReference[] = {
    {"jmesPath", kString},
    {"name", kString, {}, true},
};
constexpr Field kImageRegistryCredentials[] = {
    {"allowInsecureRegistry", kBool},
    {"providers", kStrings, {}, false, {}, kRegistryProviders},
    {"secrets", kStrings},
};
constexpr Field kImageRegistry[] = {
    {"imageRegistryCredentials", kObject, kImageRegistryCredentials},
    {"jmesPath", kString},
    {"reference", kString, {}, true},
};
constexpr Field kVariable[] = {
    {"default", kAny},
    {"jmesPath", kString},
    {"value", kAny},
};
constexpr Field kContextEntry[] = {
    {"apiCall", kObject, kApiCall},
    {"configMap", kObject, kConfigMap},
    {"globalReference", kObject, kGlobalReference},
    {"imageRegistry", kObject, kImageRegistry},
    {"name", kString, {}, true},
    {"variable", kObject, kVariable},
};
constexpr Field kRequirement[] = {
    {"key", kString, {}, true},
    {"operator", kString, {}, true},
    {"values", kStrings},
};
constexpr Field kSelector[] = {
    {"matchExpressions", kObjects, kRequirement},
    {"matchLabels", kStringMap},
};
constexpr Field kResourceFilter[] = {
    {"annotations", kStringMap},
    {"kinds", kStrings},
    {"name", kString},
    {"names", kStrings},
    {"namespaceSelector", kObject, kSelector},
    {"namespaces", kStrings},
    {"operations", kStrings, {}, false, {}, kOperations},
    {"selector", kObject, kSelector},
};
constexpr Field kSubject[] = {
    {"apiGroup", kString},
    {"kind", kString, {}, true},
    {"name", kString, {}, true},
    {"namespace", kString},
};
constexpr Field kFilter[] = {
    {"clusterRoles", kStrings},
    {"resources", kObject, kResourceFilter},
    {"roles", kStrings},
    {"subjects", kObjects, kSubject},
};
constexpr Field kFlatBlock[] = {
    {"all", kObjects, kFilter}, {"any", kObjects, kFilter},
    {"clusterRoles", kStrings}, {"resources", kObject, kResourceFilter},
    {"roles", kStrings},        {"subjects", kObjects, kSubject},
};
constexpr Field kClone[] = {
    {"name", kString},
    {"namespace", kString},
};
constexpr Field kCloneList[] = {
    {"kinds", kStrings},
    {"namespace", kString},
    {"selector", kObject, kSelector},
};
constexpr Field kCondition[] = {
    {"key", kAny},
    {"message", kString},
    OneOf("operator", kConditionOperators),
    {"value", kAny},
};
constexpr Field kNewCondition[] = {
    {"key", kAny},
    {"message", kString},
    OneOf("operator", kNewConditionOperators),
    {"value", kAny},
};
constexpr Field kNewConditions[] = {
    {"all", kObjects, kNewCondition},
    {"any", kObjects, kNewCondition},
};
constexpr Field kConditions[] = {
    {"all", kObjects, kCondition},
    {"any", kObjects, kCondition},
};
constexpr Field kGenerateLoop[] = {
    {"apiVersion", kString},
    {"clone", kObject, kClone},
    {"cloneList", kObject, kCloneList},
    {"context", kObjects, kContextEntry},
    {"data", kAny},
    {"kind", kString},
    {"list", kString},
    {"name", kString},
    {"namespace", kString},
    {"preconditions", kObject, kConditions},
    {"uid", kString},
};
constexpr Field kGenerate[] = {
    {"apiVersion", kString},
    {"clone", kObject, kClone},
    {"cloneList", kObject, kCloneList},
    {"data", kAny},
    {"foreach", kObjects, kGenerateLoop},
    {"generateExisting", kBool},
    {"kind", kString},
    {"name", kString},
    {"namespace", kString},
    {"orphanDownstreamOnPolicyDelete", kBool},
    {"synchronize", kBool},
    {"uid", kString},
};
constexpr Field kMutateLoop[] = {
    {"context", kObjects, kContextEntry},
    {"foreach", kAny},
    {"list", kString},
    OneOf("order", kOrders),
    {"patchStrategicMerge", kAny},
    {"patchesJson6902", kString},
    {"preconditions", kObject, kConditions},
};
constexpr Field kTarget[] = {
    {"apiVersion", kString},
    {"context", kObjects, kContextEntry},
    {"kind", kString},
    {"name", kString},
    {"namespace", kString},
    {"preconditions", kAny},
    {"selector", kObject, kSelector},
    {"uid", kString},
};
constexpr Field kMutate[] = {
    {"foreach", kObjects, kMutateLoop}, {"mutateExistingOnPolicyUpdate", kBool},
    {"patchStrategicMerge", kAny},      {"patchesJson6902", kString},
    {"targets", kObjects, kTarget},
};
constexpr Field kAuditAnnotation[] = {
    {"key", kString, {}, true},
    {"valueExpression", kString, {}, true},
};
constexpr Field kValidation[] = {
    {"expression", kString, {}, true},
    {"message", kString},
    {"messageExpression", kString},
    {"reason", kString},
};
constexpr Field kParamKind[] = {
    {"apiVersion", kString},
    {"kind", kString},
};
constexpr Field kParamRef[] = {
    {"name", kString},
    {"namespace", kString},
    {"parameterNotFoundAction", kString},
    {"selector", kObject, kSelector},
};
constexpr Field kCel[] = {
    {"auditAnnotations", kObjects, kAuditAnnotation},
    {"expressions", kObjects, kValidation},
    {"generate", kBool},
    {"paramKind", kObject, kParamKind},
    {"paramRef", kObject, kParamRef},
    {"variables", kObjects, kNamedExpression},
};
constexpr Field kDeny[] = {
    {"conditions", kAny},
};
constexpr Field kActionOverride[] = {
    OneOf("action", kActions),
    {"namespaceSelector", kObject, kSelector},
    {"namespaces", kStrings},
};
constexpr Field kValidateLoop[] = {
    {"anyPattern", kAny},     {"context", kObjects, kContextEntry},
    {"deny", kObject, kDeny}, {"elementScope", kBool},
    {"foreach", kAny},        {"list", kString},
    {"pattern", kAny},        {"preconditions", kObject, kConditions},
};
constexpr Field kCtlog[] = {
    {"ignoreSCT", kBool},
    {"pubkey", kString},
    {"tsaCertChain", kString},
};
constexpr Field kRekor[] = {
    {"ignoreTlog", kBool},
    {"pubkey", kString},
    {"url", kString},
};
constexpr Field kCertificates[] = {
    {"cert", kString},
    {"certChain", kString},
    {"ctlog", kObject, kCtlog},
    {"rekor", kObject, kRekor},
};
constexpr Field kKeyless[] = {
    {"additionalExtensions", kStringMap},
    {"ctlog", kObject, kCtlog},
    {"issuer", kString},
    {"issuerRegExp", kString},
    {"rekor", kObject, kRekor},
    {"roots", kString},
    {"subject", kString},
    {"subjectRegExp", kString},
};
constexpr Field kSecret[] = {
    {"name", kString, {}, true},
    {"namespace", kString, {}, true},
};
constexpr Field kKeys[] = {
    {"ctlog", kObject, kCtlog},   {"kms", kString},
    {"publicKeys", kString},      {"rekor", kObject, kRekor},
    {"secret", kObject, kSecret}, {"signatureAlgorithm", kString},
};
constexpr Field kAttestor[] = {
    {"annotations", kStringMap},
    {"attestor", kAny},
    {"certificates", kObject, kCertificates},
    {"keyless", kObject, kKeyless},
    {"keys", kObject, kKeys},
    {"repository", kString},
    {"signatureAlgorithm", kString},
};
constexpr Field kAttestorSet[] = {
    {"count", kInteger},
    {"entries", kObjects, kAttestor},
};
constexpr Field kDryRun[] = {
    {"enable", kBool},
    {"namespace", kString},
};
constexpr Field kObjectRef[] = {
    {"group", kString},     {"kind", kString},    {"name", kString},
    {"namespace", kString}, {"version", kString},
};
constexpr Field kIgnoredFields[] = {
    {"fields", kStrings},
    {"objects", kObjects, kObjectRef},
};
constexpr Field kManifests[] = {
    {"annotationDomain", kString}, {"attestors", kObjects, kAttestorSet},
    {"dryRun", kObject, kDryRun},  {"ignoreFields", kObjects, kIgnoredFields},
    {"repository", kString},
};
constexpr Field kControl[] = {
    {"controlName", kString, {}, true, {}, kControlNames},
    {"images", kStrings},
    {"restrictedField", kString},
    {"values", kStrings},
};
constexpr Field kPodSecurity[] = {
    {"exclude", kObjects, kControl},
    OneOf("level", kLevels),
    {"version", kString},
};
constexpr Field kValidate[] = {
    {"allowExistingViolations", kBool},
    {"anyPattern", kAny},
    {"assert", kAny},
    {"cel", kObject, kCel},
    {"deny", kObject, kDeny},
    OneOf("failureAction", kNewActions),
    {"failureActionOverrides", kObjects, kActionOverride},
    {"foreach", kObjects, kValidateLoop},
    {"manifests", kObject, kManifests},
    {"message", kString},
    {"pattern", kAny},
    {"podSecurity", kObject, kPodSecurity},
};
constexpr Field kAttestation[] = {
    {"attestors", kObjects, kAttestorSet},
    {"conditions", kObjects, kConditions},
    {"name", kString},
    {"predicateType", kString},
    {"type", kString},
};
constexpr Field kAttestationCheck[] = {
    {"deny", kObject, kDeny},
    {"message", kString},
};
constexpr Field kImageCheck[] = {
    {"additionalExtensions", kStringMap},
    {"annotations", kStringMap},
    {"attestations", kObjects, kAttestation},
    {"attestors", kObjects, kAttestorSet},
    {"cosignOCI11", kBool},
    OneOf("failureAction", kNewActions),
    {"image", kString},
    {"imageReferences", kStrings},
    {"imageRegistryCredentials", kObject, kImageRegistryCredentials},
    {"issuer", kString},
    {"key", kString},
    {"mutateDigest", kBool},
    {"repository", kString},
    {"required", kBool},
    {"roots", kString},
    {"skipImageReferences", kStrings},
    {"subject", kString},
    OneOf("type", kSignatureTypes),
    {"useCache", kBool},
    {"validate", kObject, kAttestationCheck},
    {"verifyDigest", kBool},
};
constexpr Field kRule[] = {
    {"celPreconditions", kObjects, kNamedExpression},
    {"context", kObjects, kContextEntry},
    {"exclude", kObject, kFlatBlock},
    {"generate", kObject, kGenerate},
    {"imageExtractors", kAny},
    {"match", kObject, kFlatBlock, true},
    {"mutate", kObject, kMutate},
    {"name", kString, {}, true},
    {"preconditions", kAny},
    {"reportProperties", kStringMap},
    {"skipBackgroundRequests", kBool},
    {"validate", kObject, kValidate},
    {"verifyImages", kObjects, kImageCheck},
};
constexpr Field kWebhookConfiguration[] = {
    OneOf("failurePolicy", kFailurePolicies),
    {"matchConditions", kObjects, kNamedExpression},
    {"timeoutSeconds", kInteger},
};
constexpr Field kPolicy[] = {
    {"admission", kBool},
    OneOf("applyRules", kApplyRules),
    {"background", kBool},
    {"emitWarning", kBool},
    OneOf("failurePolicy", kFailurePolicies),
    {"generateExisting", kBool},
    {"generateExistingOnPolicyUpdate", kBool},
    {"mutateExistingOnPolicyUpdate", kBool},
    {"rules", kObjects, kRule},
    {"schemaValidation", kBool},
    {"useServerSideApply", kBool},
    OneOf("validationFailureAction", kActions),
    {"validationFailureActionOverrides", kObjects, kActionOverride},
    {"webhookConfiguration", kObject, kWebhookConfiguration},
    {"webhookTimeoutSeconds", kInteger},
};
constexpr Field kBlock[] = {
    {"all", kObjects, kFilter},
    {"any", kObjects, kFilter},
};
constexpr Field kStrictDeny[] = {
    {"conditions", kObject, kConditions},
};
constexpr Field kStrictValidate[] = {
    {"anyPattern", kAny},
    {"assert", kAny},
    {"cel", kObject, kCel},
    {"deny", kObject, kStrictDeny},
    OneOf("failureAction", kNewActions),
    {"failureActionOverrides", kObjects, kActionOverride},
    {"foreach", kObjects, kValidateLoop},
    {"manifests", kObject, kManifests},
    {"message", kString},
    {"pattern", kAny},
    {"podSecurity", kObject, kPodSecurity},
};
constexpr Field kStrictImageCheck[] = {
    {"attestations", kObjects, kAttestation},
    {"attestors", kObjects, kAttestorSet},
    OneOf("failureAction", kNewActions),
    {"imageReferences", kStrings},
    {"imageRegistryCredentials", kObject, kImageRegistryCredentials},
    {"mutateDigest", kBool},
    {"repository", kString},
    {"required", kBool},
    {"skipImageReferences", kStrings},
    OneOf("type", kSignatureTypes),
    {"useCache", kBool},
    {"validate", kObject, kAttestationCheck},
    {"verifyDigest", kBool},
};
constexpr Field kStrictRule[] = {
    {"celPreconditions", kObjects, kNamedExpression},
    {"context", kObjects, kContextEntry},
    {"exclude", kObject, kBlock},
    {"generate", kObject, kGenerate},
    {"imageExtractors", kAny},
    {"match", kObject, kBlock, true},
    {"mutate", kObject, kMutate},
    {"name", kString, {}, true},
    {"preconditions", kObject, kConditions},
    {"reportProperties", kStringMap},
    {"skipBackgroundRequests", kBool},
    {"validate", kObject, kStrictValidate},
    {"verifyImages", kObjects, kStrictImageCheck},
};
constexpr Field kStrictPolicy[] = {
    {"admission", kBool},
    OneOf("applyRules", kApplyRules),
    {"background", kBool},
    {"emitWarning", kBool},
    OneOf("failurePolicy", kFailurePolicies),
    {"generateExisting", kBool},
    {"generateExistingOnPolicyUpdate", kBool},
    {"mutateExistingOnPolicyUpdate", kBool},
    {"rules", kObjects, kStrictRule},
    {"schemaValidation", kBool},
    {"useServerSideApply", kBool},
    OneOf("validationFailureAction", kActions),
    {"validationFailureActionOverrides", kObjects, kActionOverride},
    {"webhookConfiguration", kObject, kWebhookConfiguration},
    {"webhookTimeoutSeconds", kInteger},
};
constexpr Field kExceptedRules[] = {
    {"policyName", kString, {}, true},
    {"ruleNames", kStrings, {}, true},
};
constexpr Field kException[] = {
    {"background", kBool},
    {"conditions", kObject, kNewConditions},
    {"exceptions", kObjects, kExceptedRules, true},
    {"match", kObject, kBlock, true},
    {"podSecurity", kObjects, kControl},
};
constexpr Field kCleanup[] = {
    {"conditions", kObject, kNewConditions},
    {"context", kObjects, kContextEntry},
    OneOf("deletionPropagationPolicy", kPropagations),
    {"exclude", kObject, kBlock},
    {"match", kObject, kBlock, true},
    {"schedule", kString, {}, true},
};

}  // namespace

const std::span<const Field> kPolicyFields = kPolicy;
const std::span<const Field> kStrictPolicyFields = kStrictPolicy;
const std::span<const Field> kPolicyExceptionFields = kException;
const std::span<const Field> kCleanupPolicyFields = kCleanup;
const std::span<const Field> kGlobalEntryFields = kGlobalEntry;
const std::span<const Field> kConditionFields = kCondition;
const std::span<const Field> kConditionsFields = kConditions;
const std::span<const Field> kValidateLoopFields = kValidateLoop;
const std::span<const Field> kMutateLoopFields = kMutateLoop;
const std::span<const Field> kAttestorSetFields = kAttestorSet;

}  // namespace portcullis::policy::kyverno::classic
