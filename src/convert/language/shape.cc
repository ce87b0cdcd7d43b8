// Works out from the schemas of the matched kinds what is known about a field before any request
// arrives: its type, and whether it can be missing, be null or hold wildcards. A Shape (cases.h)
// stores most of that.

#include <algorithm>

#include "convert/language/cases.h"

namespace portcullis::convert {
namespace {

using schema::NodeKind;
using schema::Schema;

Type TypeOfSchema(const Schema& schema) {
  switch (schema.kind) {
    case NodeKind::kObject:
    case NodeKind::kMap:
      return Type::kMap;
    case NodeKind::kList:
      return Type::kList;
    case NodeKind::kString:
    case NodeKind::kBytes:
    case NodeKind::kTime:
    case NodeKind::kMicroTime:
    case NodeKind::kDuration:
      return Type::kString;
    case NodeKind::kInteger:
      return Type::kInt;
    case NodeKind::kBoolean:
      return Type::kBool;
    default:
      return Type::kAny;
  }
}

std::string_view ShortName(const Schema& schema) {
  return schema.type_name.substr(schema.type_name.rfind('.') + 1);
}

template <std::size_t N>
bool IsListed(const std::string_view (&names)[N], std::string_view name) {
  return std::ranges::count(names, name) != 0;
}

// Returns true if the API server accepts only a DNS name or a fixed word in this field.
bool HoldsName(const Schema& parent, std::string_view field) {
  constexpr std::string_view kNamed[] = {"ObjectMeta", "Container",     "EphemeralContainer",
                                         "Volume",     "ContainerPort", "ServicePort",
                                         "VolumeMount"};
  constexpr std::string_view kFields[] = {
      "serviceAccountName", "priorityClassName", "runtimeClassName", "storageClassName",
      "ingressClassName",   "nodeName",          "imagePullPolicy",  "restartPolicy",
      "dnsPolicy",          "protocol",          "effect",           "pathType",
      "procMount",          "accessModes",       "policyTypes",      "concurrencyPolicy"};
  constexpr std::string_view kTyped[] = {"ServiceSpec", "SeccompProfile", "AppArmorProfile",
                                         "DeploymentStrategy", "HostPathVolumeSource"};
  const std::string_view type = ShortName(parent);
  if (parent.origin != schema::Origin::kBuiltin) return false;
  return IsListed(kFields, field) || (field == "name" && IsListed(kNamed, type)) ||
         (field == "type" && IsListed(kTyped, type)) ||
         (field == "namespace" && type == "ObjectMeta") || (field == "kind" && type == "RoleRef");
}

// Returns true if the field holds labels or a label key, in which the API server forbids wildcards.
bool HoldsLabels(const Schema& parent, std::string_view field) {
  constexpr std::string_view kFields[] = {"labels", "matchLabels", "nodeSelector", "selector"};
  return (parent.origin == schema::Origin::kBuiltin && IsListed(kFields, field)) ||
         (field == "key" && ShortName(parent) == "Toleration");
}

// Returns true if every valid object has the field, even a manifest to which no defaults were
// applied.
bool IsCertain(const Schema& parent, const schema::Field& field) {
  if (parent.origin == schema::Origin::kCustom) return field.required();
  const std::string_view type = ShortName(parent);
  if (field.name == "image") return type.ends_with("Container");
  if (field.name == "spec") {
    constexpr std::string_view kWithSpec[] = {"Pod",
                                              "PodTemplateSpec",
                                              "Deployment",
                                              "DaemonSet",
                                              "StatefulSet",
                                              "ReplicaSet",
                                              "Job",
                                              "CronJob",
                                              "JobTemplateSpec",
                                              "Service",
                                              "PersistentVolumeClaim",
                                              "Ingress"};
    return IsListed(kWithSpec, type);
  }
  if (field.name == "template") return field.always();
  return field.required() && field.always() &&
         (field.schema->kind != NodeKind::kList || field.name == "containers");
}

// Returns true if the API server can serialize the field as null.
bool IsNullable(const Schema& parent, const schema::Field& field) {
  const NodeKind kind = field.schema->kind;
  if (parent.origin == schema::Origin::kCustom) return field.schema->nullable();
  return field.always() && (field.pointer() || kind == NodeKind::kList || kind == NodeKind::kMap ||
                            kind == NodeKind::kTime);
}

}  // namespace

Shape Shape::Of(Type type) {
  Shape out;
  out.type = type;
  return out;
}

Shape Shape::OfName() {
  Shape out = Of(Type::kString);
  out.is_plain = out.is_name = true;
  return out;
}

Shape Shape::OfJson(Type type) {
  Shape out = Of(type);
  out.is_json = true;
  return out;
}

Shape Shape::OfList(const Shape& item) {
  Shape out = Of(Type::kList);
  out.item = std::make_shared<const Shape>(item);
  return out;
}

Shape Shape::OfSchemas(std::vector<const Schema*> schemas) {
  Shape out;
  if (schemas.empty() || std::ranges::count(schemas, nullptr) != 0) return out;
  const auto all = [&](auto test) { return std::ranges::all_of(schemas, test); };
  const Type type = TypeOfSchema(*schemas[0]);
  if (all([&](const Schema* s) { return TypeOfSchema(*s) == type; })) out.type = type;
  out.is_quantity = all([](const Schema* s) { return s->kind == NodeKind::kQuantity; });
  out.is_plain = out.is_quantity;
  out.is_scalar =
      out.is_quantity || all([](const Schema* s) { return s->kind == NodeKind::kIntOrString; });
  std::ranges::sort(schemas);
  schemas.erase(std::unique(schemas.begin(), schemas.end()), schemas.end());
  out.schemas = std::move(schemas);
  return out;
}

Shape Shape::Item() const {
  if (item != nullptr) return *item;
  if (is_json) return OfJson();
  std::vector<const Schema*> below;
  below.reserve(schemas.size());
  for (const Schema* schema : schemas) below.push_back(schema->element);
  Shape out = OfSchemas(std::move(below));
  if (is_plain && out.schemas.empty()) out.type = Type::kString;
  out.is_plain = out.is_plain || is_plain;
  out.is_name = is_name;
  out.has_any_name = has_any_name;
  return out;
}

Cases Member(const Case& of, const Expr& key) {
  if (of.state != State::kValue) return Always(of.state);
  if (of.shape.member_of) return of.shape.member_of(of.value, key);
  if (of.shape.member) {
    if (std::optional<Cases> own = of.shape.member(key)) return *own;
  }
  if (of.shape.is_scalar || (of.shape.type != Type::kMap && of.shape.type != Type::kAny))
    return Always(State::kNull);
  if (of.shape.is_json) {
    const Expr value = Select(of.value, key, true);
    return Choose(of.is(Type::kMap) ? Bool(true) : HasType(of.value, Type::kMap),
                  Choose(Has(value), MaybeNull(value, Shape::OfJson()), Always(State::kMissing)),
                  Always(State::kNull));
  }
  const std::string_view name = key->op == Op::kString ? std::string_view(key->text) : "";
  std::vector<const Schema*> below;
  bool is_certain = !of.shape.schemas.empty();
  bool is_nullable = false;
  bool is_name = is_certain && !(of.shape.has_any_name && name == "name");
  bool is_plain = is_certain;
  for (const Schema* parent : of.shape.schemas) {
    const schema::Field* field = parent->FindField(name);
    is_certain = is_certain && field != nullptr && IsCertain(*parent, *field);
    // Ignore built-in types that do not have this field.
    if (field == nullptr && parent->origin == schema::Origin::kBuiltin &&
        parent->kind == NodeKind::kObject)
      continue;
    below.push_back(parent->Child(name));
    is_nullable = is_nullable || (field != nullptr && IsNullable(*parent, *field));
    is_name = is_name && HoldsName(*parent, name);
    is_plain = is_plain && HoldsLabels(*parent, name);
  }
  Shape shape = of.shape.item != nullptr ? *of.shape.item : Shape::OfSchemas(below);
  shape.is_name = shape.is_name || (is_name && !below.empty());
  shape.is_plain =
      shape.is_plain || shape.is_name || of.shape.is_plain || (is_plain && !below.empty());
  shape.has_any_name = of.shape.has_any_name;
  const Expr value = Select(of.value, key, !is_certain, shape.type);
  if (value->op != Op::kSelect) return Always(value);
  Cases present = Always(value, std::move(shape));
  if (is_certain) return present;
  return Choose(Has(value),
                is_nullable ? Choose(Equal(value, Null()), Always(State::kNull), present) : present,
                Always(State::kMissing));
}

}  // namespace portcullis::convert
