#ifndef PORTCULLIS_MODEL_FIELD_NAMES_H_
#define PORTCULLIS_MODEL_FIELD_NAMES_H_

// The names of the fields that only the decoders (policy.h, cel_spec.h) may read. Other code uses
// them to write a policy, or to recognise a step of a path. tools/check_field_names enforces that.

#include <string_view>

namespace portcullis::model::field {

inline constexpr std::string_view kAnyPattern = "anyPattern";
inline constexpr std::string_view kAuditAnnotations = "auditAnnotations";
inline constexpr std::string_view kCloneList = "cloneList";
inline constexpr std::string_view kFailureAction = "failureAction";
inline constexpr std::string_view kForeach = "foreach";
inline constexpr std::string_view kGenerateExisting = "generateExisting";
inline constexpr std::string_view kJsonPatch = "patchesJson6902";
inline constexpr std::string_view kMatchConditions = "matchConditions";
inline constexpr std::string_view kMatchConstraints = "matchConstraints";
inline constexpr std::string_view kMerge = "patchStrategicMerge";
inline constexpr std::string_view kMessageExpression = "messageExpression";
inline constexpr std::string_view kOrphan = "orphanDownstreamOnPolicyDelete";
inline constexpr std::string_view kResourceRules = "resourceRules";
inline constexpr std::string_view kSynchronize = "synchronize";
inline constexpr std::string_view kTargetMatchConstraints = "targetMatchConstraints";
inline constexpr std::string_view kTargets = "targets";
inline constexpr std::string_view kValidations = "validations";
inline constexpr std::string_view kVerifyImages = "verifyImages";
inline constexpr std::string_view kWebhookConfiguration = "webhookConfiguration";

// The fields of `generate`, or of one of its loops, that describe the generated objects.
inline constexpr std::string_view kOfGeneratedObjects[] = {
    "apiVersion", "kind", "namespace", "name", "data", "clone", kCloneList};

}  // namespace portcullis::model::field

#endif  // PORTCULLIS_MODEL_FIELD_NAMES_H_
