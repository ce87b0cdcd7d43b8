#include "editor/schema_nodes.h"

#include <vector>

#include "base/join.h"
#include "base/strings.h"
#include "editor/descriptions.h"

namespace portcullis::editor {

using doc::Value;

namespace {

// Returns a pattern that matches the field's name in any letter case, such as "[uU][iI][dD]". The
// regular expressions of JSON Schema have no flag for that.
std::string AnyCasePattern(const doc::Field& field) {
  std::string out;
  for (const char c : field.name) {
    out += {'[', base::Lower(c), base::Upper(c), ']'};
  }
  return out;
}

}  // namespace

doc::MapBuilder SchemaNodes::Typed(std::string_view type, bool required) const {
  return doc::MapBuilder(
      Object({{"type", required ? Text(type) : List({Text(type), Text("null")})}}));
}

Value SchemaNodes::StringNode(std::span<const std::string_view> values, bool required) const {
  doc::MapBuilder out = Typed("string", required);
  if (values.empty()) return out.Build(arena());
  doc::ListBuilder allowed;
  for (const std::string_view value : values) allowed.Add(Text(value));
  if (!required) allowed.Add(Value::Null());
  out.Set("enum", allowed.Build(arena()));
  return out.Build(arena());
}

Value SchemaNodes::ObjectNode(const doc::MapBuilder& properties,
                              std::span<const std::string_view> required_names,
                              bool required) const {
  doc::MapBuilder out = Typed("object", required);
  const Value members = properties.Build(arena());
  if (!required_names.empty()) out.Set("required", Texts(required_names));
  // An object without declared fields may have any fields.
  if (members.size() != 0) {
    out.Set("properties", members);
    out.Set("additionalProperties", Value::Bool(false));
  }
  return out.Build(arena());
}

Value SchemaNodes::Container(std::string_view type, const Value& element, bool required) const {
  doc::MapBuilder out = Typed(type, required);
  out.Set(type == "array" ? "items" : "additionalProperties", element);
  return out.Build(arena());
}

Value SchemaNodes::Described(const Value& node, std::string_view path) const {
  const std::string_view text = DescriptionOf(path);
  return text.empty() ? node : doc::WithEntry(arena(), node, "description", Text(text));
}

Value SchemaNodes::Node(const schema::Schema& schema, const std::string& path,
                        bool required) const {
  using schema::NodeKind;
  switch (schema.kind) {
    case NodeKind::kObject: {
      doc::MapBuilder properties;
      std::vector<std::string_view> names;
      for (const schema::Field& field : schema.fields()) {
        const std::string below = path + "." + std::string(field.name);
        Value node = Described(Node(*field.schema, below, field.required()), below);
        if (const Value* value = field.schema->default_value)
          node = doc::WithEntry(arena(), node, "default", *value);
        properties.Set(field.name, node);
        if (field.required()) names.push_back(field.name);
      }
      return ObjectNode(properties, names, required);
    }
    case NodeKind::kMap:
      return Container("object", Node(*schema.element, path, false), required);
    case NodeKind::kList:
      return Container("array", Node(*schema.element, path, true), required);
    case NodeKind::kString: {
      std::vector<std::string_view> values;
      const Value* allowed =
          schema.constraints == nullptr ? nullptr : schema.constraints->Find("enum");
      if (allowed != nullptr) {
        for (const Value& value : allowed->as_list()) values.push_back(value.as_string());
      }
      return StringNode(values, required);
    }
    case NodeKind::kInteger:
      return Typed("integer", required).Build(arena());
    case NodeKind::kBoolean:
      return Typed("boolean", required).Build(arena());
    default:
      return Value::EmptyMap();
  }
}

Value SchemaNodes::ObjectNode(std::span<const doc::Field> fields, const std::string& path,
                              bool required) const {
  doc::MapBuilder properties;
  std::vector<std::string_view> names;
  for (const doc::Field& field : fields) {
    const std::string below = path + "." + std::string(field.name);
    properties.Set(field.name, Described(Node(field, below), below));
    if (field.required) names.push_back(field.name);
  }
  const Value node = ObjectNode(properties, names, required);
  if (fields.empty() || !ignores_case_) return node;
  const std::string pattern = "^(" + base::Join(fields, "|", AnyCasePattern) + ")$";
  return doc::WithEntry(arena(), node, "patternProperties",
                        Object({{arena().CopyString(pattern), Value::EmptyMap()}}));
}

Value SchemaNodes::Node(const doc::Field& field, const std::string& path) const {
  using doc::FieldType;
  switch (field.type) {
    case FieldType::kString:
      return StringNode(field.values, field.required);
    case FieldType::kBool:
      return Typed("boolean", field.required).Build(arena());
    case FieldType::kInteger:
      return Typed("integer", field.required).Build(arena());
    case FieldType::kObject:
      return ObjectNode(field.members, path, field.required);
    case FieldType::kStringMap:
      return Container("object", StringNode({}, false), field.required);
    case FieldType::kStrings:
      return Container("array", StringNode(field.values, false), field.required);
    case FieldType::kObjects:
      return Container("array", ObjectNode(field.members, path, true), field.required);
    case FieldType::kAny:
      break;
  }
  return Value::EmptyMap();
}

Value SchemaNodes::Metadata() const {
  static constexpr doc::Field kFields[] = {
      {"name", doc::FieldType::kString},
      {"namespace", doc::FieldType::kString},
      {"labels", doc::FieldType::kStringMap},
      {"annotations", doc::FieldType::kStringMap},
  };
  // Allow other fields, because an object exported from a cluster also has the metadata that the
  // API server sets.
  const Value open = doc::WithEntry(arena(), ObjectNode(kFields, ".metadata", false),
                                    "additionalProperties", Value::Bool(true));
  return Described(open, ".metadata");
}

}  // namespace portcullis::editor
