#include "autogen/native_fields.h"

#include <span>

#include "autogen/pod_metadata.h"
#include "doc/fields.h"
#include "doc/path.h"

namespace portcullis::autogen {
namespace translatable {
namespace {

using doc::Field;
using enum doc::FieldType;

constexpr Field kRule[] = {{"apiGroups", kAny},  {"apiVersions", kAny},   {"resources", kAny},
                           {"operations", kAny}, {"resourceNames", kAny}, {"scope", kAny}};
constexpr Field kConstraints[] = {{"matchPolicy", kAny},
                                  {"resourceRules", kObjects, kRule},
                                  {"excludeResourceRules", kObjects, kRule},
                                  {"namespaceSelector", kAny},
                                  {"objectSelector", kAny}};
constexpr Field kNamed[] = {{"name", kAny}, {"expression", kAny}};
constexpr Field kValidation[] = {
    {"expression", kAny}, {"message", kAny}, {"messageExpression", kAny}, {"reason", kAny}};
constexpr Field kAnnotation[] = {{"key", kAny}, {"valueExpression", kAny}};
constexpr Field kPatch[] = {{"expression", kAny}};
constexpr Field kMutation[] = {
    {"patchType", kAny}, {"applyConfiguration", kObject, kPatch}, {"jsonPatch", kObject, kPatch}};
constexpr Field kSwitch[] = {{"enabled", kAny}};
constexpr Field kEvaluation[] = {{"mode", kAny},
                                 {"admission", kObject, kSwitch},
                                 {"background", kObject, kSwitch},
                                 {"mutateExisting", kObject, kSwitch},
                                 {"skipBackgroundRequests", kAny},
                                 {"useServerSideApply", kAny}};
constexpr Field kControllers[] = {{"controllers", kAny}, {"enabled", kAny}};
constexpr Field kAutogen[] = {{"podControllers", kObject, kControllers},
                              {"validatingAdmissionPolicy", kObject, kSwitch},
                              {"mutatingAdmissionPolicy", kObject, kSwitch}};
constexpr Field kWebhook[] = {{"timeoutSeconds", kAny}};
constexpr Field kPolicy[] = {{"matchConstraints", kObject, kConstraints},
                             {"matchConditions", kObjects, kNamed},
                             {"variables", kObjects, kNamed},
                             {"validations", kObjects, kValidation},
                             {"validationActions", kAny},
                             {"auditAnnotations", kObjects, kAnnotation},
                             {"mutations", kObjects, kMutation},
                             {"reinvocationPolicy", kAny},
                             {"failurePolicy", kAny},
                             {"webhookConfiguration", kObject, kWebhook},
                             {"evaluation", kObject, kEvaluation},
                             {"autogen", kObject, kAutogen}};

constexpr Field kReference[] = {{"name", kAny}, {"kind", kAny}};
constexpr Field kException[] = {{"policyRefs", kObjects, kReference},
                                {"namespaces", kAny},
                                {"matchConditions", kObjects, kNamed},
                                {"validations", kObjects, kValidation},
                                {"images", kAny},
                                {"allowedValues", kAny},
                                {"evaluationMode", kAny},
                                {"reportResult", kAny},
                                {"properties", kAny}};

// Returns the path of the first field in the document's spec that the table `spec` does not list,
// or "" if there is none.
std::string FirstOther(const doc::Value& document, std::span<const Field> spec) {
  const doc::FieldFindings found = doc::CheckFields(document, spec);
  return found.unknown.empty() ? std::string() : found.unknown.front();
}

}  // namespace
}  // namespace translatable

std::string UntranslatedPolicyField(const doc::Value& policy) {
  return translatable::FirstOther(policy, translatable::kPolicy);
}

std::string UntranslatedExceptionField(const doc::Value& exception) {
  // `portcullis/` annotations narrow an exception where its kind has no field for that purpose.
  // Only `portcullis/pod-metadata` can be translated.
  const doc::Value* annotations = doc::LookupKeys(exception, {"metadata", "annotations"});
  if (annotations != nullptr && annotations->is_map()) {
    for (const doc::MapEntry& entry : annotations->as_map()) {
      if (entry.key.is_string() && entry.key.as_string().starts_with("portcullis/") &&
          entry.key.as_string() != kPodMetadataAnnotation)
        return doc::RenderPath(
            doc::Path{"metadata", "annotations", std::string(entry.key.as_string())});
    }
  }
  return translatable::FirstOther(exception, translatable::kException);
}

}  // namespace portcullis::autogen
