#include "editor/test_fields.h"

#include <string_view>

namespace portcullis::editor {
namespace {

using doc::Field;
using enum doc::FieldType;

constexpr Field kResourceValues[] = {{"name", kString}, {"values", kObject}};
constexpr Field kRuleValues[] = {
    {"name", kString},
    {"values", kObject},
    {"foreachValues", kObject},
};
constexpr Field kPolicyValues[] = {
    {"name", kString},
    {"resources", kObjects, kResourceValues},
    {"rules", kObjects, kRuleValues},
};
constexpr Field kNamespaceLabels[] = {{"name", kString}, {"labels", kStringMap}};
constexpr Field kSubresource[] = {{"subresource", kObject}, {"parentResource", kObject}};
// The fields of a Values file. The inline `values` of a test has all but the first three.
constexpr Field kValuesFile[] = {
    {"apiVersion", kString},
    {"kind", kString},
    {"metadata", kAny},
    {"globalValues", kObject},
    {"policies", kObjects, kPolicyValues},
    {"namespaceSelector", kObjects, kNamespaceLabels},
    {"namespaces", kObjects},
    {"subresources", kObjects, kSubresource},
};

constexpr std::string_view kOutcomes[] = {"pass", "fail", "skip", "warn", "error"};
constexpr std::string_view kTestOperations[] = {"CREATE", "UPDATE", "DELETE"};
constexpr Field kResourceSpec[] = {
    {"group", kString},       {"version", kString},   {"kind", kString},
    {"subresource", kString}, {"namespace", kString}, {"name", kString},
};
constexpr Field kExpectation[] = {
    {"policy", kString, {}, true},
    {"rule", kString},
    {"result", kString, {}, false, {}, kOutcomes},
    {"resources", kStrings},
    {"resourceSpecs", kObjects, kResourceSpec},
    {"kind", kString},
    {"operation", kString, {}, false, {}, kTestOperations},
    {"now", kString},
    {"oldResources", kString},
    {"patchedResources", kString},
    {"generatedResource", kString},
    {"generatedResources", kStrings},
    {"cloneSourceResource", kString},
    {"failOnMissingResources", kBool},
    {"isValidatingAdmissionPolicy", kBool},
    {"isMutatingAdmissionPolicy", kBool},
    {"isValidatingPolicy", kBool},
    {"isImageValidatingPolicy", kBool},
    {"isMutatingPolicy", kBool},
    {"isGeneratingPolicy", kBool},
    {"isDeletingPolicy", kBool},
    {"status", kString, {}, false, {}, kOutcomes},
    {"patchedResource", kString},
    {"resource", kString},
    {"namespace", kString},
};
constexpr Field kCheckMatch[] = {{"resource", kAny}, {"policy", kAny}, {"rule", kAny}};
constexpr Field kCheck[] = {
    {"match", kObject, kCheckMatch},
    {"assert", kAny},
    {"error", kAny},
};
constexpr Field kTestFile[] = {
    {"apiVersion", kString},
    {"kind", kString},
    {"metadata", kObject},
    {"name", kString},
    {"policies", kStrings},
    {"resources", kStrings},
    {"targetResources", kStrings},
    {"paramResources", kStrings},
    {"exceptions", kStrings},
    {"variables", kString},
    {"userinfo", kString},
    {"context", kString},
    {"now", kString},
    {"values", kObject, std::span<const Field>(kValuesFile).subspan(3)},
    {"clusterResources", kStrings},
    {"jsonPayload", kString},
    {"jsonPayloads", kStrings},
    {"httpPayloads", kStrings},
    {"envoyPayloads", kStrings},
    {"apiCallResponses", kObjects},
    {"globalContextEntries", kObjects},
    {"results", kObjects, kExpectation},
    {"checks", kObjects, kCheck},
};

constexpr Field kUser[] = {
    {"username", kString},
    {"uid", kString},
    {"groups", kStrings},
    {"extra", kObject},
};
constexpr Field kUserFile[] = {
    {"apiVersion", kString}, {"kind", kString},          {"metadata", kAny},
    {"roles", kStrings},     {"clusterRoles", kStrings}, {"userInfo", kObject, kUser},
    {"synchronize", kBool},
};

}  // namespace

std::span<const Field> TestFields() { return kTestFile; }
std::span<const Field> ValuesFields() { return kValuesFile; }
std::span<const Field> UserFields() { return kUserFile; }

}  // namespace portcullis::editor
