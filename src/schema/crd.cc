// TypeTable::AddCrd: the versions, names and subresources of a CustomResourceDefinition.

#include <algorithm>
#include <string>
#include <tuple>
#include <vector>

#include "base/strings.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "schema/schema.h"

namespace portcullis::schema {

namespace {

constexpr std::uint16_t kOddRank = 60000;  // names that are no Kubernetes version come last

bool TakeNumber(std::string_view& text, int& number) {
  std::size_t digits = 0;
  number = 0;
  while (digits < text.size() && digits < 4 && text[digits] >= '0' && text[digits] <= '9') {
    number = number * 10 + (text[digits++] - '0');
  }
  text.remove_prefix(digits);
  return digits > 0;
}

// v2 before v1 before v1beta2 before v1beta1 before v1alpha1.
std::uint16_t RankOf(std::string_view version) {
  int major = 0;
  int minor = 0;
  int stage = 0;
  if (!version.starts_with('v')) return kOddRank;
  version.remove_prefix(1);
  if (!TakeNumber(version, major)) return kOddRank;
  if (version.starts_with("beta")) {
    stage = 1;
    version.remove_prefix(4);
  } else if (version.starts_with("alpha")) {
    stage = 2;
    version.remove_prefix(5);
  }
  if (stage != 0 && !TakeNumber(version, minor)) return kOddRank;
  if (!version.empty()) return kOddRank;
  const int rank = stage * 10000 - std::min(major, 9) * 100 - std::min(minor, 99) + 1000;
  return static_cast<std::uint16_t>(rank);
}

void Require(std::string_view value, const char* path, base::ErrorList& errors) {
  if (value.empty()) errors.emplace_back(base::ErrorCode::kRequired, "Required value", path);
}

std::string_view ShortNames(const doc::Value& names, base::Arena& arena) {
  const doc::Value* list = names.Find("shortNames");
  if (list == nullptr || !list->is_list()) return {};
  std::string joined;
  for (const doc::Value& name : list->as_list()) {
    if (!name.is_string()) continue;
    if (!joined.empty()) joined += ',';
    joined += name.as_string();
  }
  return arena.CopyString(joined);
}

// status and scale, as far as the version has them.
void AddSubresources(const doc::Value& version, Kind& kind, base::Arena& arena) {
  const doc::Value* declared = version.Find("subresources");
  if (declared == nullptr || !declared->is_map()) return;
  Subresource* subs = arena.AllocateArray<Subresource>(2);
  std::uint16_t count = 0;
  constexpr std::uint16_t kVerbs = kVerbGet | kVerbPatch | kVerbUpdate;
  if (declared->Find("status") != nullptr) {
    new (subs + count++) Subresource{"status", kind.group, kind.version, kind.kind, kVerbs};
  }
  if (const doc::Value* scale = declared->Find("scale")) {
    kind.replicas_path = arena.CopyString(scale->StringAt("specReplicasPath"));
    new (subs + count++) Subresource{"scale", "autoscaling", "v1", "Scale", kVerbs};
  }
  kind.subresource_data = subs;
  kind.subresource_count = count;
}

}  // namespace

bool IsPreRelease(std::string_view version) {
  const std::uint16_t rank = RankOf(version);
  return rank != kOddRank && rank > RankOf("v1");
}

base::ErrorList TypeTable::AddCrd(const doc::Value& crd) {
  base::ErrorList errors;
  const doc::Value* spec = crd.Find("spec");
  if (crd.StringAt("kind") != "CustomResourceDefinition" || spec == nullptr || !spec->is_map()) {
    errors.emplace_back(base::ErrorCode::kRequired, "Required value", "spec");
    return errors;
  }
  if (crd.StringAt("apiVersion") != "apiextensions.k8s.io/v1") {
    errors.emplace_back(base::ErrorCode::kUnsupported,
                        "no matches for kind \"CustomResourceDefinition\" in version \"" +
                            std::string(crd.StringAt("apiVersion")) + "\"",
                        "apiVersion");
    return errors;
  }
  const doc::Value* names = spec->Find("names");
  const doc::Value no_names = doc::Value::EmptyMap();
  if (names == nullptr || !names->is_map()) names = &no_names;
  Kind shared;
  shared.custom = true;
  shared.group = arena_.CopyString(spec->StringAt("group"));
  shared.kind = arena_.CopyString(names->StringAt("kind"));
  shared.plural = arena_.CopyString(names->StringAt("plural"));
  shared.short_names = ShortNames(*names, arena_);
  if (const doc::Value* conversion = spec->Find("conversion"))
    shared.has_conversion_webhook = conversion->StringAt("strategy") == "Webhook";
  shared.namespaced = spec->StringAt("scope") == "Namespaced";
  shared.singular = arena_.CopyString(base::Lower(names->StringAt("singular", shared.kind)));
  shared.verbs = kVerbCreate | kVerbDelete | kVerbDeleteCollection | kVerbGet | kVerbList |
                 kVerbPatch | kVerbUpdate | kVerbWatch;
  Require(shared.group, "spec.group", errors);
  const std::string_view scope = spec->StringAt("scope");
  Require(scope, "spec.scope", errors);
  if (!scope.empty() && scope != "Namespaced" && scope != "Cluster") {
    errors.emplace_back(base::ErrorCode::kUnsupported,
                        "Unsupported value: \"" + std::string(scope) +
                            "\": supported values: \"Cluster\", \"Namespaced\"",
                        "spec.scope");
  }
  Require(shared.plural, "spec.names.plural", errors);
  Require(shared.kind, "spec.names.kind", errors);

  const doc::Value* versions = spec->Find("versions");
  if (versions == nullptr || !versions->is_list() || versions->size() == 0) {
    errors.emplace_back(base::ErrorCode::kRequired, "Required value", "spec.versions");
    return errors;
  }
  std::vector<const Kind*> added;
  for (std::size_t i = 0; i < versions->size(); ++i) {
    const doc::Value& version = versions->as_list()[i];
    const std::string path = "spec.versions[" + std::to_string(i) + "]";
    const std::string_view name = arena_.CopyString(version.StringAt("name"));
    Require(name, (path + ".name").c_str(), errors);
    Kind* kind = arena_.New<Kind>(shared);
    kind->version = name;
    kind->order = static_cast<std::uint16_t>(i);
    kind->served = doc::BoolAt(version, "served");
    kind->rank = RankOf(name);
    kind->storage = doc::BoolAt(version, "storage");
    AddSubresources(version, *kind, arena_);
    const doc::Value* wrapper = version.Find("schema");
    const doc::Value* schema = wrapper == nullptr ? nullptr : wrapper->Find("openAPIV3Schema");
    if (!kind->served && (schema == nullptr || !schema->is_map())) {
      kind->schema = AnyCustomSchema(arena_);
      added.push_back(kind);
      continue;
    }
    if (schema == nullptr || !schema->is_map()) {
      errors.emplace_back(base::ErrorCode::kRequired, "Required value: schemas are required",
                          path + ".schema.openAPIV3Schema");
      continue;
    }
    kind->schema =
        doc::BoolAt(*spec, "preserveUnknownFields")
            ? AnyCustomSchema(arena_)
            : BuildCustomSchema(*schema, path + ".schema.openAPIV3Schema", arena_, errors);
    added.push_back(kind);
  }
  if (!errors.empty()) return errors;
  std::erase_if(custom_, [&](const Kind* old) {
    return old->group == shared.group && old->plural == shared.plural;
  });
  custom_.insert(custom_.end(), added.begin(), added.end());
  std::sort(custom_.begin(), custom_.end(), [](const Kind* a, const Kind* b) {
    return std::tie(a->kind, a->group, a->rank, a->version) <
           std::tie(b->kind, b->group, b->rank, b->version);
  });
  return errors;
}

namespace {

constexpr int kMaxDepth = 200;
constexpr std::string_view kObjectMeta = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";

const doc::Value* FindMap(const doc::Value& schema, std::string_view name) {
  const doc::Value* value = schema.Find(name);
  return value != nullptr && value->is_map() ? value : nullptr;
}

NodeKind KindOf(std::string_view type, std::string_view format) {
  if (type == "object") return NodeKind::kObject;
  if (type == "array") return NodeKind::kList;
  if (type == "string") return format == "byte" ? NodeKind::kBytes : NodeKind::kString;
  if (type == "integer") return NodeKind::kInteger;
  if (type == "number") return NodeKind::kNumber;
  if (type == "boolean") return NodeKind::kBoolean;
  return NodeKind::kAny;
}

class Builder {
 public:
  Builder(base::Arena& arena, base::ErrorList& errors) : arena_(arena), errors_(errors) {}

  const Schema* Node(const doc::Value& schema, const std::string& path, int depth, bool root) {
    Schema* node = arena_.New<Schema>();
    node->origin = Origin::kCustom;
    if (depth > kMaxDepth) {
      errors_.emplace_back(base::ErrorCode::kForbidden,
                           "Forbidden: the schema is nested too deeply", path);
      return node;
    }
    const std::string_view type = schema.StringAt("type");
    node->format = arena_.CopyString(schema.StringAt("format"));
    node->kind = KindOf(type, node->format);
    SetFlags(schema, *node);
    CheckType(schema, *node, type, path, depth);
    if (const doc::Value* value = schema.Find("default")) {
      node->default_value = arena_.New<doc::Value>(doc::DeepCopy(arena_, *value));
    }
    if (node->kind == NodeKind::kList) AddItems(schema, *node, path, depth);
    AddMembers(schema, *node, path, depth, root || node->has(Schema::kEmbedded));
    AddConstraints(schema, *node, root || node->has(Schema::kEmbedded));
    return node;
  }

 private:
  void SetFlags(const doc::Value& schema, Schema& node) {
    const auto set = [&](bool on, std::uint16_t flag) {
      if (on) node.flags = static_cast<std::uint16_t>(node.flags | flag);
    };
    set(doc::BoolAt(schema, "nullable"), Schema::kNullable);
    set(schema.StringAt("type").empty(), Schema::kUntyped);
    set(doc::BoolAt(schema, "x-kubernetes-preserve-unknown-fields"), Schema::kPreserveUnknown);
    set(doc::BoolAt(schema, "x-kubernetes-embedded-resource"), Schema::kEmbedded);
    set(schema.StringAt("x-kubernetes-map-type") == "atomic", Schema::kAtomicMap);
    if (doc::BoolAt(schema, "x-kubernetes-int-or-string")) node.kind = NodeKind::kIntOrString;
    const std::string_view list = schema.StringAt("x-kubernetes-list-type");
    node.list_type = list == "atomic" ? ListType::kAtomic
                     : list == "set"  ? ListType::kSet
                     : list == "map"  ? ListType::kMap
                                      : ListType::kNone;
  }

  void CheckType(const doc::Value& schema, const Schema& node, std::string_view type,
                 const std::string& path, int depth) {
    if (!type.empty() && KindOf(type, {}) == NodeKind::kAny) {
      errors_.emplace_back(base::ErrorCode::kUnsupported,
                           "Unsupported value: \"" + std::string(type) +
                               "\": supported values: \"array\", \"boolean\", \"integer\", "
                               "\"number\", \"object\", \"string\"",
                           path + ".type");
    } else if (type.empty() && node.kind == NodeKind::kAny && !node.has(Schema::kPreserveUnknown) &&
               schema.Find("$ref") == nullptr) {
      errors_.emplace_back(base::ErrorCode::kRequired,
                           depth == 0 ? "Required value: must not be empty at the root"
                                      : "Required value: must not be empty for specified object "
                                        "fields",
                           path + ".type");
    }
    if (schema.Find("$ref") != nullptr) {
      errors_.emplace_back(base::ErrorCode::kForbidden, "Forbidden: $ref is not supported",
                           path + ".$ref");
    }
    if (depth == 0 && !type.empty() && type != "object") {
      errors_.emplace_back(
          base::ErrorCode::kInvalid,
          "Invalid value: \"" + std::string(type) + "\": must be object at the root",
          path + ".type");
    }
  }

  void AddItems(const doc::Value& schema, Schema& node, const std::string& path, int depth) {
    const doc::Value* items = FindMap(schema, "items");
    if (items == nullptr) {
      errors_.emplace_back(base::ErrorCode::kRequired, "Required value: must be specified",
                           path + ".items");
      return;
    }
    node.element = Node(*items, path + ".items", depth + 1, false);
    const doc::Value* keys = schema.Find("x-kubernetes-list-map-keys");
    if (keys == nullptr || !keys->is_list()) {
      if (node.list_type == ListType::kMap) {
        errors_.emplace_back(base::ErrorCode::kRequired,
                             "Required value: must not be empty if x-kubernetes-list-type is map",
                             path + ".x-kubernetes-list-map-keys");
      }
      return;
    }
    const std::size_t count = std::min<std::size_t>(keys->size(), 255);
    std::string_view* names = arena_.AllocateArray<std::string_view>(count);
    for (std::size_t i = 0; i < count; ++i) {
      const doc::Value& key = keys->as_list()[i];
      new (names + i) std::string_view(key.is_string() ? arena_.CopyString(key.as_string())
                                                       : std::string_view{});
    }
    node.key_data = names;
    node.key_count = static_cast<std::uint8_t>(count);
  }

  void AddMembers(const doc::Value& schema, Schema& node, const std::string& path, int depth,
                  bool whole_object) {
    std::vector<Field> fields;
    if (const doc::Value* properties = FindMap(schema, "properties")) {
      for (const doc::MapEntry& entry : properties->as_map()) {
        const std::string_view name = arena_.CopyString(entry.key.as_string());
        const std::string below = path + ".properties[" + std::string(name) + "]";
        // Metadata is the server's business; definitions may only constrain the name.
        if (whole_object && (name == "metadata" || name == "kind" || name == "apiVersion"))
          continue;
        fields.push_back({name, Node(entry.value, below, depth + 1, false), nullptr, 0});
      }
    }
    if (whole_object) AddObjectFields(fields);
    const doc::Value* additional = schema.Find("additionalProperties");
    if (additional != nullptr && additional->is_map()) {
      node.element = Node(*additional, path + ".additionalProperties", depth + 1, false);
      if (fields.empty() && node.kind == NodeKind::kObject) node.kind = NodeKind::kMap;
    } else if (additional != nullptr && additional->is_bool() && additional->as_bool()) {
      node.flags = static_cast<std::uint16_t>(node.flags | Schema::kPreserveUnknown);
    }
    if (fields.empty()) return;
    if (node.kind == NodeKind::kAny) node.kind = NodeKind::kObject;
    MarkRequired(schema, fields);
    std::sort(fields.begin(), fields.end(),
              [](const Field& a, const Field& b) { return FieldNameLess(a.name, b.name); });
    const std::size_t count = std::min<std::size_t>(fields.size(), 65535);
    Field* data = arena_.AllocateArray<Field>(count);
    std::copy_n(fields.begin(), count, data);
    node.field_data = data;
    node.field_count = static_cast<std::uint16_t>(count);
  }

  void AddConstraints(const doc::Value& schema, Schema& node, bool whole_object) {
    constexpr std::string_view kRules = "x-kubernetes-validations";
    constexpr std::string_view kKeywords[] = {"required", "enum",  "pattern", "multipleOf", "allOf",
                                              "anyOf",    "oneOf", "not",     kRules};
    if (!schema.is_map()) return;
    doc::MapBuilder kept;
    for (const doc::MapEntry& entry : schema.as_map()) {
      const std::string_view name = entry.key.as_string();
      if (name.starts_with("min") || name.starts_with("max") || name.starts_with("exclusive") ||
          std::ranges::count(kKeywords, name) != 0) {
        kept.Set(arena_.CopyString(name), doc::DeepCopy(arena_, entry.value));
      }
    }
    if (doc::BoolAt(schema, "additionalProperties"))
      kept.Set("additionalProperties", doc::Value::Bool(true));
    if (whole_object) {  // these fields get no nodes of their own
      doc::MapBuilder own;
      for (const std::string_view name : {"apiVersion", "kind", "metadata"}) {
        const doc::Value* field = doc::LookupKeys(schema, {"properties", name});
        if (field != nullptr) own.Set(name, doc::DeepCopy(arena_, *field));
      }
      kept.Set("properties", own.Build(arena_));
    }
    if (kept.size() != 0) node.constraints = arena_.New<doc::Value>(kept.Build(arena_));
    const auto has_rules = [](const Schema* below) {
      return below != nullptr && below->has(Schema::kHasRules);
    };
    if (!doc::Items(schema, kRules).empty() || has_rules(node.element) ||
        std::ranges::any_of(node.fields(), has_rules, &Field::schema)) {
      node.flags |= Schema::kHasRules;
    }
  }

  void AddObjectFields(std::vector<Field>& fields) {
    Schema* text = arena_.New<Schema>();
    text->kind = NodeKind::kString;
    text->origin = Origin::kCustom;
    fields.push_back({"apiVersion", text, nullptr, 0});
    fields.push_back({"kind", text, nullptr, 0});
    fields.push_back({"metadata", FindBuiltinType(kObjectMeta), nullptr, 0});
  }

  static void MarkRequired(const doc::Value& schema, std::vector<Field>& fields) {
    const doc::Value* required = schema.Find("required");
    if (required == nullptr || !required->is_list()) return;
    for (const doc::Value& name : required->as_list()) {
      if (!name.is_string()) continue;
      for (Field& field : fields) {
        if (field.name == name.as_string()) field.flags |= Field::kRequired;
      }
    }
  }

  base::Arena& arena_;
  base::ErrorList& errors_;
};

}  // namespace

const Schema* BuildCustomSchema(const doc::Value& json_schema, const std::string& path,
                                base::Arena& arena, base::ErrorList& errors) {
  return Builder(arena, errors).Node(json_schema, path, 0, true);
}

const Schema* AnyCustomSchema(base::Arena& arena) {
  Schema* node = arena.New<Schema>();
  node->kind = NodeKind::kObject;
  node->origin = Origin::kCustom;
  node->flags = Schema::kPreserveUnknown;
  return node;
}

}  // namespace portcullis::schema
