#include "policy/kyverno/classic/shown_value.h"

#include <span>
#include <string_view>

#include "base/shorten.h"
#include "go/text.h"
#include "json/json.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

struct ShownMember;

// The members of one of Kyverno's types, in its order.
struct ShownObject {
  std::span<const ShownMember> members;
};

enum class Presence : std::uint8_t {
  kFilled,   // shown unless it is empty
  kWritten,  // shown when it is written, even if it is empty
  kAlways,   // shown even when it is not written
};

struct ShownMember {
  std::string_view name;
  const ShownObject* type = nullptr;  // null: as it is written
  Presence presence = Presence::kFilled;
  std::string_view absent = {};  // what stands for a member that is always shown
  bool is_sorted = false;        // keys by bytes, at every depth
};

constexpr Presence kWritten = Presence::kWritten;
constexpr Presence kAlways = Presence::kAlways;

constexpr ShownMember kSelectorMembers[] = {{"matchLabels", nullptr, {}, {}, true},
                                            {"matchExpressions"}};
constexpr ShownObject kShownSelector{kSelectorMembers};
constexpr ShownMember kResourceMembers[] = {
    {"kinds"},
    {"name"},
    {"names"},
    {"namespaces"},
    {"annotations", nullptr, {}, {}, true},
    {"selector", &kShownSelector, kWritten},
    {"namespaceSelector", &kShownSelector, kWritten},
    {"operations"},
};
constexpr ShownObject kShownResource{kResourceMembers};
constexpr ShownMember kFilterMembers[] = {
    {"roles"},
    {"clusterRoles"},
    {"subjects"},
    {"resources", &kShownResource, kAlways, "{}"},
};
constexpr ShownObject kShownFilter{kFilterMembers};
constexpr ShownMember kBlockMembers[] = {
    {"any", &kShownFilter}, {"all", &kShownFilter}, {"roles"},
    {"clusterRoles"},       {"subjects"},           {"resources", &kShownResource, kAlways, "{}"},
};
constexpr ShownObject kShownBlock{kBlockMembers};
constexpr ShownMember kConditionMembers[] = {
    {"key", nullptr, kWritten}, {"operator"}, {"value", nullptr, kWritten}, {"message"}};
constexpr ShownObject kShownCondition{kConditionMembers};
constexpr ShownMember kConditionsMembers[] = {{"any", &kShownCondition}, {"all", &kShownCondition}};
constexpr ShownObject kShownConditions{kConditionsMembers};
constexpr ShownMember kDenyMembers[] = {{"conditions", &kShownConditions, kWritten}};
constexpr ShownObject kShownDeny{kDenyMembers};
constexpr ShownMember kValidateMembers[] = {
    {"failureAction"},
    {"failureActionOverrides"},
    {"allowExistingViolations", nullptr, kWritten},
    {"message"},
    {"manifests", nullptr, kWritten},
    {"foreach"},
    {"pattern", nullptr, kWritten},
    {"anyPattern", nullptr, kWritten},
    {"deny", &kShownDeny, kWritten},
    {"podSecurity", nullptr, kWritten},
    {"cel", nullptr, kWritten},
    {"assert", nullptr, kWritten},
};
constexpr ShownObject kShownValidate{kValidateMembers};
constexpr ShownMember kMutateMembers[] = {
    {"mutateExistingOnPolicyUpdate", nullptr, kWritten},
    {"targets"},
    {"patchStrategicMerge", nullptr, kWritten, {}, true},
    {"patchesJson6902"},
    {"foreach"},
};
constexpr ShownObject kShownMutate{kMutateMembers};
constexpr ShownMember kCloneMembers[] = {{"namespace"}, {"name"}};
constexpr ShownObject kShownClone{kCloneMembers};
constexpr ShownMember kCloneListMembers[] = {
    {"namespace"}, {"kinds"}, {"selector", &kShownSelector, kWritten}};
constexpr ShownObject kShownCloneList{kCloneListMembers};
constexpr ShownMember kGenerateMembers[] = {
    {"generateExisting", nullptr, kWritten},
    {"synchronize"},
    {"orphanDownstreamOnPolicyDelete"},
    {"apiVersion"},
    {"kind"},
    {"namespace"},
    {"name"},
    {"uid"},
    {"data", nullptr, kWritten},
    {"clone", &kShownClone, kAlways, "{}"},
    {"cloneList", &kShownCloneList, kAlways, "{}"},
    {"foreach"},
};
constexpr ShownObject kShownGenerate{kGenerateMembers};

constexpr ShownMember kKeysMembers[] = {
    {"publicKeys"},
    {"signatureAlgorithm"},
    {"kms"},
    {"secret", nullptr, kWritten},
    {"rekor", nullptr, kWritten},
    {"ctlog", nullptr, kWritten},
};
constexpr ShownObject kShownKeys{kKeysMembers};
constexpr ShownMember kCertificatesMembers[] = {
    {"cert"}, {"certChain"}, {"rekor", nullptr, kWritten}, {"ctlog", nullptr, kWritten}};
constexpr ShownObject kShownCertificates{kCertificatesMembers};
constexpr ShownMember kKeylessMembers[] = {
    {"rekor", nullptr, kWritten},
    {"ctlog", nullptr, kWritten},
    {"issuer"},
    {"issuerRegExp"},
    {"subject"},
    {"subjectRegExp"},
    {"roots"},
    {"additionalExtensions", nullptr, {}, {}, true},
};
constexpr ShownObject kShownKeyless{kKeylessMembers};
constexpr ShownMember kAttestorMembers[] = {
    {"keys", &kShownKeys, kWritten},
    {"certificates", &kShownCertificates, kWritten},
    {"keyless", &kShownKeyless, kWritten},
    {"attestor", nullptr, kWritten},
    {"annotations", nullptr, {}, {}, true},
    {"repository"},
    {"signatureAlgorithm"},
};
constexpr ShownObject kShownAttestor{kAttestorMembers};
constexpr ShownMember kAttestorSetMembers[] = {{"count", nullptr, kWritten},
                                               {"entries", &kShownAttestor}};
constexpr ShownObject kShownAttestorSet{kAttestorSetMembers};
constexpr ShownMember kAttestationMembers[] = {
    {"name"},
    {"predicateType", nullptr, kAlways, "\"\""},
    {"type", nullptr, kAlways, "\"\""},
    {"attestors", &kShownAttestorSet, kAlways, "null"},
    {"conditions", &kShownConditions},
};
constexpr ShownObject kShownAttestation{kAttestationMembers};
constexpr ShownMember kImageCheckMembers[] = {
    {"failureAction"},
    {"type"},
    {"image"},
    {"imageReferences"},
    {"skipImageReferences"},
    {"key"},
    {"roots"},
    {"subject"},
    {"issuer"},
    {"additionalExtensions", nullptr, {}, {}, true},
    {"attestors", &kShownAttestorSet},
    {"attestations", &kShownAttestation},
    {"annotations", nullptr, {}, {}, true},
    {"repository"},
    {"cosignOCI11"},
    {"mutateDigest", nullptr, kAlways, "false"},
    {"verifyDigest", nullptr, kAlways, "false"},
    {"validate"},
    {"required", nullptr, kAlways, "false"},
    {"imageRegistryCredentials", nullptr, kWritten},
    {"useCache", nullptr, kAlways, "false"},
};
constexpr ShownObject kShownImageCheck{kImageCheckMembers};

constexpr ShownMember kRuleMembers[] = {
    {"name", nullptr, kAlways, "\"\""},
    {"context"},
    {"match", &kShownBlock, kAlways, "{\"resources\":{}}"},
    {"exclude", &kShownBlock, kWritten},
    {"imageExtractors", nullptr, {}, {}, true},
    {"preconditions", &kShownConditions, kWritten},
    {"celPreconditions"},
    {"mutate", &kShownMutate, kWritten},
    {"validate", &kShownValidate, kWritten},
    {"generate", &kShownGenerate, kWritten},
    {"verifyImages", &kShownImageCheck},
    {"skipBackgroundRequests", nullptr, kWritten},
    {"reportProperties", nullptr, {}, {}, true},
};
constexpr ShownObject kShownRule{kRuleMembers};
constexpr ShownMember kMatchMembers[] = {{"any", &kShownFilter}, {"all", &kShownFilter}};
constexpr ShownObject kShownMatch{kMatchMembers};
constexpr ShownMember kCleanupMembers[] = {
    {"context"},
    {"match", &kShownMatch, kAlways, "{}"},
    {"exclude", &kShownMatch, kWritten},
    {"schedule", nullptr, kAlways, "\"\""},
    {"conditions", &kShownConditions, kWritten},
    {"deletionPropagationPolicy", nullptr, kWritten},
};
constexpr ShownObject kShownCleanup{kCleanupMembers};

const ShownObject* ObjectOf(ShownType type) {
  switch (type) {
    case ShownType::kAny:
      return nullptr;
    case ShownType::kRule:
      return &kShownRule;
    case ShownType::kBlock:
      return &kShownBlock;
    case ShownType::kResource:
      return &kShownResource;
    case ShownType::kSelector:
      return &kShownSelector;
    case ShownType::kImageCheck:
      return &kShownImageCheck;
    case ShownType::kAttestorSet:
      return &kShownAttestorSet;
    case ShownType::kAttestor:
      return &kShownAttestor;
    case ShownType::kKeys:
      return &kShownKeys;
    case ShownType::kCertificates:
      return &kShownCertificates;
    case ShownType::kKeyless:
      return &kShownKeyless;
    case ShownType::kCleanup:
      return &kShownCleanup;
  }
  return nullptr;
}

bool IsEmpty(const Value& value) {
  return value.is_null() || (value.is_bool() && !value.as_bool()) ||
         (value.is_string() && value.as_string().empty()) ||
         (value.is_int() && value.as_int() == 0) ||
         ((value.is_list() || value.is_map()) && value.size() == 0);
}

// The tables bound the depth of the recursion.
void AppendShown(const Value& value, const ShownObject* type, bool is_sorted, std::string& out) {
  if (type != nullptr && value.is_list()) {
    out += '[';
    for (std::size_t i = 0; i < value.size(); ++i) {
      if (i != 0) out += ',';
      AppendShown(value.as_list()[i], type, is_sorted, out);
    }
    out += ']';
    return;
  }
  if (type == nullptr || !value.is_map()) {
    out += json::Excerpt(value, base::kLongestText, {.escape_html = true, .sort_keys = is_sorted});
    return;
  }
  out += '{';
  const std::size_t start = out.size();
  for (const ShownMember& member : type->members) {
    const Value* held = value.Find(member.name);
    const bool is_written = held != nullptr && !held->is_null();
    const bool is_shown = member.presence == kAlways ||
                          (is_written && (member.presence == kWritten || !IsEmpty(*held)));
    if (!is_shown) continue;
    if (out.size() != start) out += ',';
    go::AppendGoJsonString(out, member.name);
    out += ':';
    if (is_written) {
      AppendShown(*held, member.type, member.is_sorted, out);
    } else {
      out += member.absent;
    }
  }
  out += '}';
}

}  // namespace

std::string ShowValue(const Value& value, ShownType type) {
  std::string out;
  AppendShown(value, ObjectOf(type), false, out);
  return out;
}

}  // namespace portcullis::policy::kyverno::classic
