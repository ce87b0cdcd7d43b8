#include "validation/builtin/rules.h"

#include <vector>

#include "base/hash.h"
#include "base/strings.h"

namespace portcullis::validation {
namespace {

struct FieldRule {
  std::string_view field;
  std::uint32_t hash;
  const Rule* rule;
};
using RulesByType = std::vector<std::vector<FieldRule>>;

RulesByType IndexRules() {
  RulesByType index(schema::kBuiltinTypes.size());
  for (const RuleTable* table :
       {&kAutoscalingRules,   &kBatchRules,        &kConfigRules,         &kContainerRules,
        &kControllerRules,    &kDisruptionRules,   &kNetworkingRules,     &kPodRules,
        &kPriorityRules,      &kRbacRules,         &kResourceRules,       &kSchedulingRules,
        &kSecurityRules,      &kServiceRules,      &kStorageClassRules,   &kStorageRules,
        &kVolumeRules,        &kWorkloadRules,     &kApiServiceRules,     &kCoreClusterRules,
        &kEndpointSliceRules, &kEndpointsRules,    &kEventRules,          &kFlowControlRules,
        &kLeaseRules,         &kRuntimeClassRules, &kSigningRequestRules, &kOlderVersionRules,
        &kDeviceRules}) {
    for (const Rule& rule : table->rules) {
      for (const std::string_view name : base::Split(rule.types, ' ')) {
        const char* prefix = table->package.starts_with("io.k8s.") ? "" : "io.k8s.api.";
        const schema::Schema* type =
            schema::FindBuiltinType(Cat(prefix, table->package, ".", name));
        PC_CHECK(type != nullptr);
        for (const std::string_view field : base::Split(rule.fields, ' ')) {
          PC_DCHECK(field.empty() || type->FindField(field) != nullptr);
          index[type->type_id].push_back({field, base::HashBytes(field), &rule});
        }
      }
    }
  }
  return index;
}

void CheckValue(const Rule& rule, const Node& node) {
  if (rule.check != nullptr) rule.check(node);
  if (!rule.values.empty() && !IsOneOf(node.Text(), rule.values)) node.NotSupported(rule.values);
}

void ApplyRule(const FieldRule& entry, const Node& object) {
  const Rule& rule = *entry.rule;
  if (entry.field.empty()) return rule.check(object);
  const doc::Value* value = object.value().FindHashed(entry.field, entry.hash);
  const bool absent = value == nullptr || value->is_null();
  if (absent && rule.when != kRequired && rule.when != kAlways) return;
  const Node field = object.Field(entry.field, absent ? doc::Value() : *value);
  if (rule.when == kEach) {
    for (const Node& item : field.Each()) CheckValue(rule, item);
  } else if (rule.when == kRequired && field.IsEmpty()) {
    field.Required(rule.detail);
  } else if (rule.when != kIfFilled || !field.IsEmpty()) {
    CheckValue(rule, field);
  }
}

}  // namespace

void ApplyRules(const Node& node, const schema::Schema& schema) {
  static const RulesByType index = IndexRules();
  if (schema.kind == schema::NodeKind::kList && schema.element->kind == schema::NodeKind::kObject) {
    for (const Node& item : node.Each()) ApplyRules(item, *schema.element);
  }
  if (schema.kind != schema::NodeKind::kObject || !node.value().is_map()) return;
  for (const doc::MapEntry& entry : node.value().as_map()) {
    if (!entry.value.is_map() && !entry.value.is_list()) continue;
    const std::string_view name = entry.key.as_string();
    if (name == "metadata" || name == "status") continue;
    if (const schema::Field* field = schema.FindField(name))
      ApplyRules(node.Field(name, entry.value), *field->schema);
  }
  for (const FieldRule& rule : index[schema.type_id]) ApplyRule(rule, node);
}

}  // namespace portcullis::validation
