#include "validation/crd/rule_types.h"

#include <algorithm>
#include <optional>

#include "cel/check/schema_types.h"
#include "doc/accessors.h"
#include "doc/path.h"

namespace portcullis::validation {
namespace {

constexpr std::uint64_t kLongestString = kMaxRequestBytes - 2;
constexpr std::uint64_t kBytesPerCharacter = 4;

std::optional<std::uint64_t> DeclaredLimit(const doc::Value& schema, std::string_view keyword) {
  const doc::Value* limit = doc::Member(schema, keyword);
  if (limit == nullptr || !limit->is_int()) return std::nullopt;
  return static_cast<std::uint64_t>(std::max<std::int64_t>(limit->as_int(), 0));
}

bool IsEmbedded(const doc::Value& schema) {
  return doc::BoolAt(schema, "x-kubernetes-embedded-resource");
}

RuleType StringType(const doc::Value& schema) {
  const std::string_view format = schema.StringAt("format");
  const auto length = DeclaredLimit(schema, "maxLength");
  if (format == "byte") return {&cel::types::kBytes, length.value_or(kLongestString), 2};
  if (format == "duration") return {&cel::types::kDuration, 32, 3};
  if (format == "date") return {&cel::types::kTimestamp, 12, 12};
  if (format == "date-time") return {&cel::types::kTimestamp, 32, 21};
  if (length) return {&cel::types::kString, *length * kBytesPerCharacter, 2};
  const auto values = doc::Items(schema, "enum");
  std::uint64_t longest = values.empty() ? kLongestString : 0;
  for (const doc::Value& value : values) {
    if (value.is_string()) longest = std::max<std::uint64_t>(longest, value.as_string().size());
  }
  return {&cel::types::kString, longest, 2};
}

std::optional<RuleType> ScalarType(const doc::Value& schema) {
  if (doc::BoolAt(schema, "x-kubernetes-int-or-string")) {
    const auto length = DeclaredLimit(schema, "maxLength");
    return RuleType{&cel::types::kDyn, length ? *length * kBytesPerCharacter : kLongestString, 1};
  }
  const std::string_view type = schema.StringAt("type");
  if (type == "string") return StringType(schema);
  if (type == "boolean") return RuleType{&cel::types::kBool, 0, 4};
  if (type == "number") return RuleType{&cel::types::kDouble, 0, 1};
  if (type == "integer") return RuleType{&cel::types::kInt, 0, 1};
  return std::nullopt;
}

// Returns true if the schema itself declares the fields that rules can read on every resource:
// kind, apiVersion, metadata.name and metadata.generateName.
bool DeclaresResourceFields(const doc::Value& schema) {
  const auto has = [&](std::initializer_list<std::string_view> keys) {
    return doc::LookupKeys(schema, keys) != nullptr;
  };
  return has({"properties", "kind"}) && has({"properties", "apiVersion"}) &&
         has({"properties", "metadata", "properties", "name"}) &&
         has({"properties", "metadata", "properties", "generateName"});
}

}  // namespace

const RuleType* RuleType::Field(std::string_view name) const {
  const auto found = fields.find(name);
  return found == fields.end() ? nullptr : found->second;
}

RuleTypes::RuleTypes(const doc::Value& schema, bool is_resource, bool bare_keywords)
    : bare_keywords_(bare_keywords), root_(Make(schema, "selfType", is_resource)) {}

const cel::Type* RuleTypes::FieldType(std::string_view type_name, std::string_view field) const {
  const auto object = objects_.find(type_name);
  if (object == objects_.end()) return nullptr;
  const RuleType* found = object->second->Field(field);
  if (found == nullptr && bare_keywords_ && !field.contains("__"))
    found = object->second->Field(cel::EscapeProperty(field));
  return found == nullptr ? nullptr : found->type;
}

const RuleType* RuleTypes::Make(const doc::Value& schema, const std::string& name,
                                bool is_resource) {
  if (const auto scalar = ScalarType(schema)) return &types_.emplace_back(*scalar);
  const bool is_list = schema.StringAt("type") == "array";
  if (!is_list && schema.StringAt("type") != "object") return nullptr;
  const doc::Value* inner = doc::Member(schema, is_list ? "items" : "additionalProperties");
  if (inner == nullptr || !inner->is_map())
    return is_list ? nullptr : MakeObject(schema, name, is_resource);
  const RuleType* element = Make(*inner, name + (is_list ? ".@idx" : ".@elem"), IsEmbedded(*inner));
  if (element == nullptr) return nullptr;
  // Estimate how many elements fit into a request. In JSON, each list item also needs a comma, and
  // each map entry needs a key as well.
  const std::uint64_t fitting = kLongestString / (element->min_json_bytes + (is_list ? 1 : 6));
  return &types_.emplace_back(RuleType{
      is_list ? pool_.List(element->type) : pool_.Map(&cel::types::kString, element->type),
      DeclaredLimit(schema, is_list ? "maxItems" : "maxProperties").value_or(fitting), 2, element});
}

RuleType& RuleTypes::NewObject(const std::string& name) {
  RuleType& object = types_.emplace_back();
  object.type = pool_.Struct(objects_.insert_or_assign(name, &object).first->first);
  return object;
}

const RuleType* RuleTypes::MakeObject(const doc::Value& schema, const std::string& name,
                                      bool is_resource) {
  RuleType& object = NewObject(name);
  const auto required = doc::Items(schema, "required");
  const doc::Value* properties = doc::Member(schema, "properties");
  if (properties != nullptr && properties->is_map()) {
    for (const doc::MapEntry& property : properties->as_map()) {
      const std::string_view key = property.key.as_string();
      const std::string escaped = cel::EscapeProperty(key);
      const RuleType* field = Make(property.value, std::string(name).append(".").append(escaped),
                                   IsEmbedded(property.value));
      if (field == nullptr) continue;
      if (!escaped.empty()) object.fields[escaped] = field;
      const bool is_required = std::ranges::any_of(
          required, [&](const doc::Value& item) { return doc::DataEqual(item, property.key); });
      if (is_required && doc::Member(property.value, "default") == nullptr)
        object.min_json_bytes += key.size() + field->min_json_bytes + 4;
    }
  }
  if (is_resource && !DeclaresResourceFields(schema)) AddResourceFields(schema, name, object);
  return &object;
}

void RuleTypes::AddResourceFields(const doc::Value& schema, const std::string& name,
                                  RuleType& object) {
  const auto text = [&](std::uint64_t bytes) {
    return &types_.emplace_back(RuleType{&cel::types::kString, bytes, 2});
  };
  object.fields["apiVersion"] = object.fields["kind"] = text(kLongestString);
  RuleType& metadata = NewObject(name + ".metadata");
  object.fields["metadata"] = &metadata;
  for (const auto& [field, longest] :
       {std::pair<const char*, std::uint64_t>{"name", 253}, {"generateName", 252}}) {
    const doc::Value* own =
        doc::LookupKeys(schema, {"properties", "metadata", "properties", field});
    const auto declared = own == nullptr ? std::nullopt : DeclaredLimit(*own, "maxLength");
    metadata.fields[field] =
        text(std::min(declared.value_or(longest), longest) * kBytesPerCharacter);
  }
}

}  // namespace portcullis::validation
