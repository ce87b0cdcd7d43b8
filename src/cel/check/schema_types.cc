#include "cel/check/schema_types.h"

#include <algorithm>
#include <array>

#include "absl/container/flat_hash_map.h"
#include "base/strings.h"

namespace portcullis::cel {

namespace {

using schema::NodeKind;
using schema::Schema;

constexpr std::string_view kItem = "@idx";
constexpr std::string_view kMapValue = "@elem";
constexpr std::string_view kObjectMeta = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";
constexpr int kMaxListNesting = 64;

constexpr std::array<std::string_view, 21> kSchemaTypesReserved = {
    "true",     "false",   "null",      "in",       "as",  "break",  "const",
    "continue", "else",    "for",       "function", "if",  "import", "let",
    "loop",     "package", "namespace", "return",   "var", "void",   "while"};

struct Escape {
  std::string_view text;
  std::string_view code;
};
constexpr std::array<Escape, 4> kEscapes = {Escape{"__", "__underscores__"}, Escape{".", "__dot__"},
                                            Escape{"-", "__dash__"}, Escape{"/", "__slash__"}};

bool IsReserved(std::string_view word) {
  return std::find(kSchemaTypesReserved.begin(), kSchemaTypesReserved.end(), word) !=
         kSchemaTypesReserved.end();
}

bool StartsWith(std::string_view text, std::string_view prefix) {
  return text.substr(0, prefix.size()) == prefix;
}

// Field names whose types no schema of a custom resource repeats.
const Schema kStringSchema = [] {
  Schema text;
  text.kind = NodeKind::kString;
  return text;
}();

// An object whose fields are not named: additional properties win over named ones.
bool IsMap(const Schema& node) {
  return node.kind == NodeKind::kMap || (node.kind == NodeKind::kObject && node.element != nullptr);
}

bool IsObject(const Schema& node) {
  if (node.kind == NodeKind::kObject) return !IsMap(node);
  // Embedded JSON of built-in types is published as an object without properties, except the
  // type named JSON, which has no type at all.
  constexpr std::string_view kAnyJson = ".JSON";
  const std::string_view name = node.type_name;
  return node.kind == NodeKind::kRaw &&
         (name.size() < kAnyJson.size() || name.substr(name.size() - kAnyJson.size()) != kAnyJson);
}

}  // namespace

std::string EscapeProperty(std::string_view property) {
  if (property.empty() || (property[0] >= '0' && property[0] <= '9')) return {};
  if (IsReserved(property)) return "__" + std::string(property) + "__";
  std::string out;
  while (!property.empty()) {
    const auto escape = std::find_if(kEscapes.begin(), kEscapes.end(),
                                     [&](const Escape& e) { return StartsWith(property, e.text); });
    if (escape != kEscapes.end()) {
      out += escape->code;
      property.remove_prefix(escape->text.size());
      continue;
    }
    if (!base::IsWordCharacter(property[0])) return {};
    out += property[0];
    property.remove_prefix(1);
  }
  return out;
}

std::string UnescapeProperty(std::string_view identifier) {
  constexpr std::size_t kMark = 2;
  if (identifier.size() > 2 * kMark && StartsWith(identifier, "__")) {
    const std::string_view word = identifier.substr(kMark, identifier.size() - 2 * kMark);
    if (identifier.substr(identifier.size() - kMark) == "__" && IsReserved(word)) {
      return std::string(word);
    }
  }
  std::string out;
  std::string_view rest = identifier;
  while (!rest.empty()) {
    const auto escape = std::find_if(kEscapes.begin(), kEscapes.end(),
                                     [&](const Escape& e) { return StartsWith(rest, e.code); });
    if (escape != kEscapes.end()) {
      out += escape->text;
      rest.remove_prefix(escape->code.size());
    } else {
      out += rest[0];
      rest.remove_prefix(1);
    }
  }
  return EscapeProperty(out) == identifier ? out : std::string();
}

SchemaTypes::SchemaTypes(std::string_view root_name, const Schema& root)
    : root_name_(root_name), root_(root) {
  root_type_ = MakeType(root_, root_name_);
}

const Schema* SchemaTypes::FindField(const Schema& object, bool is_root,
                                     std::string_view field) const {
  std::string property = UnescapeProperty(field);
  // Reserved words may be written as they are.
  if (property.empty() && IsReserved(field)) property = field;
  if (property.empty()) return nullptr;
  if (const schema::Field* found = object.FindField(property);
      found != nullptr &&
      !(is_root && property == "metadata" && object.origin == schema::Origin::kCustom)) {
    return found->schema;
  }
  if (!is_root || object.origin != schema::Origin::kCustom) return nullptr;
  if (property == "apiVersion" || property == "kind") return &kStringSchema;
  return property == "metadata" ? schema::FindBuiltinType(kObjectMeta) : nullptr;
}

const Schema* SchemaTypes::FindSchema(std::string_view type_name) const {
  if (!StartsWith(type_name, root_name_)) return nullptr;
  std::string_view path = type_name.substr(root_name_.size());
  const Schema* node = &root_;
  bool is_root = true;
  while (!path.empty()) {
    if (path.front() != '.') return nullptr;
    path.remove_prefix(1);
    const std::string_view step = path.substr(0, path.find('.'));
    path.remove_prefix(step.size());
    if (step == kItem || step == kMapValue) {
      node = node->element;
    } else {
      node = FindField(*node, is_root, step);
    }
    if (node == nullptr) return nullptr;
    is_root = false;
  }
  return node;
}

bool SchemaTypes::HasField(std::string_view type_name, std::string_view field) const {
  const Schema* node = FindSchema(type_name);
  return node != nullptr && FindField(*node, type_name == root_name_, field) != nullptr;
}

bool SchemaTypes::HasType(std::string_view type_name) const {
  const Schema* node = FindSchema(type_name);
  return node != nullptr && IsObject(*node);
}

const Type* SchemaTypes::MakeType(const Schema& node, const std::string& path) const {
  // Lists and maps nest in the node; objects end the walk, since their fields come later.
  std::string name = path;
  const Schema* inner = &node;
  std::string wraps;
  while (inner->kind == NodeKind::kList || IsMap(*inner)) {
    const bool list = inner->kind == NodeKind::kList;
    if (inner->element == nullptr || wraps.size() >= kMaxListNesting) return nullptr;
    wraps += list ? 'l' : 'm';
    name.append(".").append(list ? kItem : kMapValue);
    inner = inner->element;
  }
  const Type* type = nullptr;
  switch (inner->kind) {
    case NodeKind::kString:
      type = &types::kString;
      break;
    case NodeKind::kInteger:
      type = &types::kInt;
      break;
    case NodeKind::kNumber:
      type = &types::kDouble;
      break;
    case NodeKind::kBoolean:
      type = &types::kBool;
      break;
    case NodeKind::kIntOrString:
      type = &types::kDyn;
      break;
    case NodeKind::kBytes:
      type = &types::kBytes;
      break;
    case NodeKind::kTime:
    case NodeKind::kMicroTime:
      type = &types::kTimestamp;
      break;
    // Durations of built-in types are published as plain strings.
    case NodeKind::kDuration:
      type = inner->origin == schema::Origin::kCustom ? &types::kDuration : &types::kString;
      break;
    case NodeKind::kObject:
    case NodeKind::kRaw:
      if (IsObject(*inner)) type = pool_.Struct(name);
      break;
    // Quantities and values of several types have no single type: such fields do not exist.
    case NodeKind::kQuantity:
    case NodeKind::kAny:
    case NodeKind::kSchemaOr:
    case NodeKind::kMap:
    case NodeKind::kList:
      break;
  }
  if (type == nullptr) return nullptr;
  for (std::size_t i = wraps.size(); i > 0; --i) {
    type = wraps[i - 1] == 'l' ? pool_.List(type) : pool_.Map(&types::kString, type);
  }
  return type;
}

const Type* SchemaTypes::FieldType(std::string_view type_name, std::string_view field) const {
  const Schema* object = FindSchema(type_name);
  if (object == nullptr || !IsObject(*object)) return nullptr;
  const Schema* node = FindField(*object, object == &root_, field);
  if (node == nullptr) return nullptr;
  std::string path(type_name);
  path.append(".").append(field);
  const std::lock_guard<std::mutex> lock(mutex_);
  const auto found = made_.find(path);
  if (found != made_.end()) return found->second;
  const Type* type = MakeType(*node, path);
  made_.emplace(path, type);
  return type;
}

namespace {

constexpr std::array kAdmissionRows = {
    FieldRow{"kubernetes.AdmissionRequest", "kind", "struct:kubernetes.GroupVersionKind"},
    FieldRow{"kubernetes.AdmissionRequest", "resource", "struct:kubernetes.GroupVersionResource"},
    FieldRow{"kubernetes.AdmissionRequest", "subResource", "string"},
    FieldRow{"kubernetes.AdmissionRequest", "requestKind", "struct:kubernetes.GroupVersionKind"},
    FieldRow{"kubernetes.AdmissionRequest", "requestResource",
             "struct:kubernetes.GroupVersionResource"},
    FieldRow{"kubernetes.AdmissionRequest", "requestSubResource", "string"},
    FieldRow{"kubernetes.AdmissionRequest", "name", "string"},
    FieldRow{"kubernetes.AdmissionRequest", "namespace", "string"},
    FieldRow{"kubernetes.AdmissionRequest", "operation", "string"},
    FieldRow{"kubernetes.AdmissionRequest", "userInfo", "struct:kubernetes.UserInfo"},
    FieldRow{"kubernetes.AdmissionRequest", "dryRun", "bool"},
    FieldRow{"kubernetes.AdmissionRequest", "options", "dyn"},
    FieldRow{"kubernetes.GroupVersionKind", "group", "string"},
    FieldRow{"kubernetes.GroupVersionKind", "version", "string"},
    FieldRow{"kubernetes.GroupVersionKind", "kind", "string"},
    FieldRow{"kubernetes.GroupVersionResource", "group", "string"},
    FieldRow{"kubernetes.GroupVersionResource", "version", "string"},
    FieldRow{"kubernetes.GroupVersionResource", "resource", "string"},
    FieldRow{"kubernetes.UserInfo", "username", "string"},
    FieldRow{"kubernetes.UserInfo", "uid", "string"},
    FieldRow{"kubernetes.UserInfo", "groups", "list(string)"},
    FieldRow{"kubernetes.UserInfo", "extra", "map(string, list(string))"},
    FieldRow{"kubernetes.Namespace", "metadata", "struct:kubernetes.NamespaceMetadata"},
    FieldRow{"kubernetes.Namespace", "spec", "struct:kubernetes.NamespaceSpec"},
    FieldRow{"kubernetes.Namespace", "status", "struct:kubernetes.NamespaceStatus"},
    FieldRow{"kubernetes.NamespaceMetadata", "name", "string"},
    FieldRow{"kubernetes.NamespaceMetadata", "generateName", "string"},
    FieldRow{"kubernetes.NamespaceMetadata", "namespace", "string"},
    FieldRow{"kubernetes.NamespaceMetadata", "labels", "map(string, string)"},
    FieldRow{"kubernetes.NamespaceMetadata", "annotations", "map(string, string)"},
    FieldRow{"kubernetes.NamespaceMetadata", "UID", "string"},
    FieldRow{"kubernetes.NamespaceMetadata", "creationTimestamp", "timestamp"},
    FieldRow{"kubernetes.NamespaceMetadata", "deletionGracePeriodSeconds", "int"},
    FieldRow{"kubernetes.NamespaceMetadata", "deletionTimestamp", "timestamp"},
    FieldRow{"kubernetes.NamespaceMetadata", "generation", "int"},
    FieldRow{"kubernetes.NamespaceMetadata", "resourceVersion", "string"},
    FieldRow{"kubernetes.NamespaceMetadata", "finalizers", "list(string)"},
    FieldRow{"kubernetes.NamespaceSpec", "finalizers", "list(string)"},
    FieldRow{"kubernetes.NamespaceStatus", "conditions",
             "list(struct:kubernetes.NamespaceCondition)"},
    FieldRow{"kubernetes.NamespaceStatus", "phase", "string"},
    FieldRow{"kubernetes.NamespaceCondition", "status", "string"},
    FieldRow{"kubernetes.NamespaceCondition", "type", "string"},
    FieldRow{"kubernetes.NamespaceCondition", "lastTransitionTime", "timestamp"},
    FieldRow{"kubernetes.NamespaceCondition", "message", "string"},
    FieldRow{"kubernetes.NamespaceCondition", "reason", "string"},
};

class TableProvider final : public TypeProvider {
 public:
  explicit TableProvider(std::span<const FieldRow> rows) {
    for (const FieldRow& row : rows) {
      types_[row.type].emplace_back(row.field, pool_.Parse(row.field_type));
    }
  }

  bool HasType(std::string_view type_name) const override { return types_.contains(type_name); }

  const Type* FieldType(std::string_view type_name, std::string_view field) const override {
    const auto found = types_.find(type_name);
    if (found == types_.end()) return nullptr;
    for (const auto& [name, type] : found->second) {
      if (name == field) return type;
    }
    return nullptr;
  }

 private:
  TypePool pool_;
  absl::flat_hash_map<std::string_view, std::vector<std::pair<std::string_view, const Type*>>>
      types_;
};

class MutationProvider final : public TypeProvider {
 public:
  bool HasType(std::string_view type_name) const override {
    return type_name == kPatch || IsObject(type_name);
  }

  const Type* FieldType(std::string_view type_name, std::string_view field) const override {
    if (type_name != kPatch) return &types::kDyn;
    if (field == "op" || field == "path" || field == "from") return &types::kString;
    // An unknown field has no type at all: only a dyn value fits it, and fails at run time.
    return field == "value" ? &types::kDyn : &types::kUnspecified;
  }

 private:
  static constexpr std::string_view kPatch = "JSONPatch";
  static constexpr std::string_view kObject = "Object";

  static bool IsObject(std::string_view name) {
    if (name.substr(0, kObject.size()) != kObject) return false;
    return name.size() == kObject.size() || name[kObject.size()] == '.';
  }
};

bool IsScalar(TypeKind kind) {
  switch (kind) {
    case TypeKind::kAny:
    case TypeKind::kNull:
    case TypeKind::kBool:
    case TypeKind::kInt:
    case TypeKind::kUint:
    case TypeKind::kDouble:
    case TypeKind::kString:
    case TypeKind::kBytes:
    case TypeKind::kDuration:
    case TypeKind::kTimestamp:
      return true;
    default:
      return false;
  }
}

}  // namespace

std::shared_ptr<const TypeProvider> MakeTableProvider(std::span<const FieldRow> rows) {
  return std::make_shared<TableProvider>(rows);
}

std::shared_ptr<const TypeProvider> AdmissionTypes() {
  static const std::shared_ptr<const TypeProvider> provider = MakeTableProvider(kAdmissionRows);
  return provider;
}

std::shared_ptr<const TypeProvider> MutationTypes() {
  static const std::shared_ptr<const TypeProvider> provider = std::make_shared<MutationProvider>();
  return provider;
}

VariableTypes::VariableTypes(std::string_view type_name, Precision precision)
    : type_name_(type_name), precision_(precision), type_{TypeKind::kStruct, type_name_, {}} {}

const Type* VariableTypes::Keep(const Type& type) {
  if (precision_ == Precision::kExact) return CopyType(pool_, type);
  if (IsScalar(type.kind)) return CopyType(pool_, type);
  if (type.kind == TypeKind::kList) return pool_.List(Keep(*type.params[0]));
  if (type.kind == TypeKind::kMap) {
    const Type* key = Keep(*type.params[0]);
    return pool_.Map(key, Keep(*type.params[1]));
  }
  return &types::kDyn;
}

void VariableTypes::Declare(std::string_view name, const Type* type) {
  const Type* kept = type == nullptr ? &types::kDyn : Keep(*type);
  for (auto& field : fields_) {
    if (field.first == name) {
      field.second = kept;
      return;
    }
  }
  fields_.emplace_back(name, kept);
}

const Type* VariableTypes::FieldType(std::string_view type_name, std::string_view field) const {
  if (type_name != type_name_) return nullptr;
  for (const auto& [name, type] : fields_) {
    if (name == field) return type;
  }
  return nullptr;
}

const Type* CopyType(TypePool& pool, const Type& type) {
  std::vector<const Type*> params;
  params.reserve(type.params.size());
  for (const Type* param : type.params) params.push_back(CopyType(pool, *param));
  switch (type.kind) {
    case TypeKind::kDyn:
      return &types::kDyn;
    case TypeKind::kAny:
      return &types::kAny;
    case TypeKind::kError:
      return &types::kError;
    case TypeKind::kNull:
      return &types::kNull;
    case TypeKind::kBool:
      return &types::kBool;
    case TypeKind::kInt:
      return &types::kInt;
    case TypeKind::kUint:
      return &types::kUint;
    case TypeKind::kDouble:
      return &types::kDouble;
    case TypeKind::kString:
      return &types::kString;
    case TypeKind::kBytes:
      return &types::kBytes;
    case TypeKind::kDuration:
      return &types::kDuration;
    case TypeKind::kTimestamp:
      return &types::kTimestamp;
    case TypeKind::kUnspecified:
      return &types::kUnspecified;
    case TypeKind::kList:
      return pool.List(params[0]);
    case TypeKind::kMap:
      return pool.Map(params[0], params[1]);
    case TypeKind::kType:
      return params.empty() ? &types::kType : pool.TypeOf(params[0]);
    case TypeKind::kOptional:
      return pool.Optional(params[0]);
    case TypeKind::kWrapper:
      return pool.Wrapper(params[0]);
    case TypeKind::kOpaque:
      return pool.Opaque(type.name, params);
    case TypeKind::kStruct:
      return pool.Struct(type.name);
    case TypeKind::kParam:
      return pool.Param(type.name);
  }
  return &types::kDyn;
}

}  // namespace portcullis::cel
