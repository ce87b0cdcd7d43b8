#include "schema/openapi_document.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <span>
#include <utility>
#include <vector>

#include "doc/accessors.h"
#include "doc/path.h"
#include "go/url.h"
#include "json/json.h"

namespace portcullis::schema {
namespace {

// Returns the `$ref` of a definition, or an empty string. A `$ref` that has other keywords beside
// it is wrapped in `allOf`.
std::string_view ReferenceOf(const doc::Value& definition) {
  const std::span<const doc::Value> all_of = doc::Items(definition, "allOf");
  return (all_of.size() == 1 ? all_of.front() : definition).StringAt("$ref");
}

// Returns a static schema for a scalar definition, or null for a list or object. Most nodes are
// scalars, so sharing their schemas saves memory.
const Schema* SharedScalar(const doc::Value& definition) {
  static constexpr auto kNode = [](NodeKind kind) {
    Schema node;
    node.kind = kind;
    node.origin = Origin::kCustom;
    return node;
  };
  static constexpr Schema kText = kNode(NodeKind::kString);
  static constexpr Schema kNumber = kNode(NodeKind::kNumber);
  static constexpr Schema kBoolean = kNode(NodeKind::kBoolean);
  static constexpr Schema kUnspecified = kNode(NodeKind::kAny);
  const std::string_view type = definition.StringAt("type");
  const std::string_view format = definition.StringAt("format");
  if (type == "array" || type == "object" || doc::Member(definition, "properties") != nullptr)
    return nullptr;
  if (type == "integer" || type == "number") return &kNumber;
  if (type == "boolean") return &kBoolean;
  // A string with another format, such as int-or-string, may also be a different kind of scalar.
  return type == "string" && (format.empty() || format == "byte") ? &kText : &kUnspecified;
}

// Converts OpenAPI definitions into Schema nodes, in the way that
// k8s.io/kube-openapi/pkg/schemaconv converts them for sigs.k8s.io/structured-merge-diff.
class OpenApiReader {
 public:
  OpenApiReader(const doc::Value& definitions, base::Arena& arena)
      : definitions_(definitions), arena_(arena) {}

  // Returns the node for the definition called `name`. The node is only filled in by Finish, so
  // that types can refer to each other.
  const Schema* Named(std::string_view name) {
    const doc::Value* definition = definitions_.Find(name);
    for (int step = 0; definition != nullptr && !ReferenceOf(*definition).empty(); ++step) {
      name = NameIn(ReferenceOf(*definition));
      definition = step < kDeepest ? definitions_.Find(name) : nullptr;
    }
    if (definition == nullptr) return Fail("it does not define " + std::string(name));
    // Older servers declare a quantity as a string, although it can be a number.
    if (name.ends_with("api.resource.Quantity")) return SharedScalar({});
    if (const Schema* scalar = SharedScalar(*definition)) return scalar;
    Schema*& node = named_[name];
    if (node == nullptr) unfilled_.emplace_back(node = arena_.New<Schema>(), definition);
    return node;
  }

  // Fills in all nodes. Returns the first problem found in the document, or an empty string.
  std::string Finish() {
    while (!unfilled_.empty()) {
      const auto [node, definition] = unfilled_.back();
      unfilled_.pop_back();
      Fill(*node, *definition, 0);
    }
    for (const Override& one : overrides_) {
      *one.node = *one.type;
      one.node->flags = static_cast<std::uint16_t>((one.type->flags & ~Schema::kAtomicMap) |
                                                   (one.is_atomic ? Schema::kAtomicMap : 0));
    }
    return problem_;
  }

 private:
  static constexpr int kDeepest = 200;

  // A field that sets x-kubernetes-map-type for the type that it refers to.
  struct Override {
    Schema* node;
    const Schema* type;
    bool is_atomic;
  };

  static std::string_view NameIn(std::string_view reference) {
    return reference.substr(reference.rfind('/') + 1);
  }

  const Schema* Fail(std::string problem) {
    if (problem_.empty()) problem_ = std::move(problem);
    return SharedScalar({});
  }

  const Schema* Node(const doc::Value& definition, int depth) {
    if (depth > kDeepest) return Fail("a schema is nested too deeply");
    if (const std::string_view reference = ReferenceOf(definition); !reference.empty()) {
      const Schema* type = Named(NameIn(reference));
      const std::string_view map_type = definition.StringAt("x-kubernetes-map-type");
      if (map_type.empty()) return type;
      overrides_.push_back({arena_.New<Schema>(), type, map_type == "atomic"});
      return overrides_.back().node;
    }
    if (const Schema* scalar = SharedScalar(definition)) return scalar;
    Schema* node = arena_.New<Schema>();
    Fill(*node, definition, depth);
    return node;
  }

  void Fill(Schema& node, const doc::Value& definition, int depth) {
    node.origin = Origin::kCustom;
    const bool is_list = definition.StringAt("type") == "array";
    node.kind = is_list ? NodeKind::kList : NodeKind::kObject;
    const doc::Value* element = definition.Find(is_list ? "items" : "additionalProperties");
    if (element != nullptr && element->is_map()) node.element = Node(*element, depth + 1);
    if (is_list) return SetListType(node, definition);
    if (definition.StringAt("x-kubernetes-map-type") == "atomic") node.flags |= Schema::kAtomicMap;
    if (doc::BoolAt(definition, "x-kubernetes-preserve-unknown-fields") ||
        doc::BoolAt(definition, "additionalProperties"))
      node.flags |= Schema::kPreserveUnknown;
    const doc::Value* properties = definition.Find("properties");
    if (properties != nullptr && properties->is_map()) SetFields(node, *properties, depth);
  }

  // Sets how a list is merged. x-kubernetes-patch-strategy is used only if x-kubernetes-list-type
  // is absent.
  void SetListType(Schema& node, const doc::Value& definition) {
    const std::string_view type = definition.StringAt("x-kubernetes-list-type");
    const std::string_view strategy = definition.StringAt("x-kubernetes-patch-strategy");
    const bool is_patched =
        type.empty() && (strategy.starts_with("merge") || strategy.ends_with(",merge"));
    std::vector<std::string_view> keys;
    if (type == "map") {
      for (const doc::Value& key : doc::Items(definition, "x-kubernetes-list-map-keys")) {
        if (key.is_string()) keys.push_back(key.as_string());
      }
    } else if (const std::string_view key = definition.StringAt("x-kubernetes-patch-merge-key");
               is_patched && !key.empty()) {
      keys.push_back(key);
    }
    if (!keys.empty()) {
      node.list_type = ListType::kMap;
    } else if (type == "set" || is_patched) {
      node.list_type = ListType::kSet;
    } else {
      node.list_type = ListType::kAtomic;
    }
    for (std::string_view& key : keys) key = arena_.CopyString(key);
    node.key_data = Stored(keys, node.key_count);
  }

  void SetFields(Schema& node, const doc::Value& properties, int depth) {
    std::vector<Field> fields;
    for (const auto& [name, property] : properties.as_map()) {
      Field& field = fields.emplace_back();
      field.name = arena_.CopyString(name.as_string());
      field.schema = Node(property, depth + 1);
      // Scalar defaults are kept, because a list item that omits a merge key is matched by that
      // key's default.
      const doc::Value* value = doc::Member(property, "default");
      if (value != nullptr && !value->is_map() && !value->is_list())
        field.default_text = arena_.CopyString(json::ToString(*value) + '\0').data();
    }
    std::ranges::sort(fields, FieldNameLess, &Field::name);
    node.field_data = Stored(fields, node.field_count);
  }

  // Copies the items into the arena, and sets `count` to their number.
  template <typename Item, typename Count>
  const Item* Stored(const std::vector<Item>& items, Count& count) {
    if (items.size() > std::numeric_limits<Count>::max())
      Fail("a type has too many fields or keys");
    count = static_cast<Count>(items.size());
    if (count == 0) return nullptr;
    Item* out = arena_.AllocateArray<Item>(count);
    std::uninitialized_copy_n(items.begin(), count, out);
    return out;
  }

  const doc::Value& definitions_;
  base::Arena& arena_;
  std::map<std::string_view, Schema*> named_;
  std::vector<std::pair<Schema*, const doc::Value*>> unfilled_;
  std::vector<Override> overrides_;
  std::string problem_;
};

}  // namespace

base::Result<std::shared_ptr<const OpenApiDocument>> OpenApiDocument::Read(
    const doc::Value& document) {
  const auto invalid = [](const std::string& problem) {
    return base::Error(base::ErrorCode::kInvalid, "the OpenAPI document is invalid: " + problem);
  };
  const doc::Value* definitions = doc::LookupKeys(document, {"components", "schemas"});
  if (definitions == nullptr || !definitions->is_map()) return invalid("it has no schemas");
  auto out = std::make_shared<OpenApiDocument>();
  OpenApiReader reader(*definitions, out->arena_);
  for (const auto& [name, definition] : definitions->as_map()) {
    for (const doc::Value& kind : doc::Items(definition, "x-kubernetes-group-version-kind")) {
      const auto part = [&](std::string_view key) {
        return out->arena_.CopyString(kind.StringAt(key));
      };
      out->kinds_[{part("group"), part("version"), part("kind")}] = reader.Named(name.as_string());
    }
  }
  if (const std::string problem = reader.Finish(); !problem.empty()) return invalid(problem);
  return std::shared_ptr<const OpenApiDocument>(std::move(out));
}

std::string OpenApiDocument::PathOf(GroupVersion version) {
  const std::string group =
      version.group.empty() ? "api/" : "apis/" + go::PathEscape(version.group) + "/";
  return "/openapi/v3/" + group + go::PathEscape(version.version);
}

ClusterSchema OpenApiDocument::Find(const std::shared_ptr<const OpenApiDocument>& document,
                                    GroupVersion version, std::string_view kind) {
  const auto found = document->kinds_.find({version.group, version.version, kind});
  if (found == document->kinds_.end() || found->second->fields().empty())
    return {.problem = PathOf(version) + " does not describe it"};
  return {.root = {document, found->second}, .is_published = true};
}

}  // namespace portcullis::schema
