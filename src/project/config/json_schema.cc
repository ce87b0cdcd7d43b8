#include "project/config/json_schema.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "doc/edit.h"
#include "doc/path.h"
#include "go/url.h"

namespace portcullis::project {
namespace {

using doc::Value;

constexpr std::string_view kKeepsUnknown = "x-kubernetes-preserve-unknown-fields";
constexpr std::string_view kIntOrString = "x-kubernetes-int-or-string";
constexpr std::string_view kCopiedKeywords[] = {
    "default",       "enum",       "format",   "maximum",   "maxItems",
    "maxLength",     "minimum",    "minItems", "minLength", "maxProperties",
    "minProperties", "multipleOf", "nullable", "pattern",   "required"};

bool IsKeywordSet(const Value& schema, std::string_view keyword, bool value) {
  const Value* found = schema.Find(keyword);
  return found != nullptr && found->is_bool() && found->as_bool() == value;
}

// Returns the types that the schema's `type` names. Without `type`, returns the types of its
// `oneOf` or `anyOf` alternatives, if each of them has nothing but a type.
std::set<std::string_view> TypesOf(const Value& schema) {
  std::set<std::string_view> types;
  if (!schema.StringAt("type").empty()) types.insert(schema.StringAt("type"));
  for (const Value& type : doc::Items(schema, "type")) {
    if (type.is_string()) types.insert(type.as_string());
  }
  const auto alternatives = doc::Items(schema, schema.Find("oneOf") != nullptr ? "oneOf" : "anyOf");
  const auto is_bare = [](const Value& one) {
    return one.is_map() && one.size() == 1 && one.Find("type") != nullptr;
  };
  if (types.empty() && std::ranges::all_of(alternatives, is_bare)) {
    for (const Value& alternative : alternatives) types.merge(TypesOf(alternative));
  }
  return types;
}

class SchemaConverter {
 public:
  SchemaConverter(const Value& root, base::Arena& arena) : root_(root), arena_(arena) {}

  // Converts one schema node. `is_condition` is true below `oneOf`, `anyOf`, `allOf` and `not`,
  // where a schema only tests values.
  base::Result<Value> Convert(const Value& schema, bool is_condition) {
    constexpr std::size_t kMostNodes = 500'000;
    constexpr std::size_t kDeepest = 150;
    if (++nodes_ > kMostNodes || stack_.size() > kDeepest)
      return base::Error(base::ErrorCode::kResourceLimit, "the schema is too large");
    // Where a schema refers to itself, any value is allowed, as with the schema `true`.
    if (!schema.is_map() || std::ranges::count(stack_, schema.bits()) != 0)
      return is_condition ? Value::EmptyMap() : Anything();
    stack_.push_back(schema.bits());
    auto converted = schema.StringAt("$ref").empty()
                         ? ConvertMap(schema, is_condition)
                         : Follow(schema.StringAt("$ref"), is_condition);
    stack_.pop_back();
    return converted;
  }

 private:
  Value Anything() {
    return doc::WithEntry(arena_, Value::EmptyMap(), kKeepsUnknown, Value::Bool(true));
  }

  base::Result<Value> Follow(std::string_view reference, bool is_condition) {
    // The part after `#` is a JSON pointer, with the percent-encoding of a URL.
    const std::string fragment(reference.substr(1));
    const auto tokens = doc::ParsePointer(go::PathUnescape(fragment).value_or(fragment));
    const Value* target =
        reference.starts_with('#') && tokens.ok() ? doc::LookupPointer(root_, *tokens) : nullptr;
    if (target != nullptr) return Convert(*target, is_condition);
    return base::Error(base::ErrorCode::kUnsupported,
                       "$ref " + std::string(reference) + " does not point into the same file");
  }

  base::Result<Value> ConvertMap(const Value& schema, bool is_condition) {
    doc::MapBuilder out;
    for (const auto& [key, value] : schema.as_map()) {
      const std::string_view name = key.as_string();
      if (name.starts_with("x-kubernetes-") || std::ranges::count(kCopiedKeywords, name) != 0)
        out.Set(key, value);
    }
    if (const Value* only = schema.Find("const")) out.Set("enum", doc::MakeList(arena_, {only, 1}));
    for (const auto& [exclusive, bound] :
         {std::pair{"exclusiveMinimum", "minimum"}, std::pair{"exclusiveMaximum", "maximum"}}) {
      const Value* value = schema.Find(exclusive);
      if (value == nullptr) continue;
      out.Set(exclusive, value->is_number() ? Value::Bool(true) : *value);
      if (value->is_number()) out.Set(bound, *value);
    }
    std::set<std::string_view> types = TypesOf(schema);
    if (types.erase("null") != 0) out.Set("nullable", Value::Bool(true));
    if (types == std::set<std::string_view>{"integer", "string"} && !is_condition) {
      out.Set(kIntOrString, Value::Bool(true));
    } else if (types.size() == 1) {
      out.Set("type", Value::String(*types.begin()));
    }
    PC_TRY(AddMembers(schema, is_condition, out));
    PC_TRY(AddConditions(schema, out));
    if (!is_condition) CompleteStructure(schema, out);
    return out.Build(arena_);
  }

  base::Result<void> AddMembers(const Value& schema, bool is_condition, doc::MapBuilder& out) {
    if (const Value* properties = schema.Find("properties");
        properties != nullptr && properties->is_map()) {
      doc::MapBuilder converted;
      for (const auto& [name, property] : properties->as_map()) {
        if (property.is_bool() && !property.as_bool()) continue;
        PC_ASSIGN(const Value one, Convert(property, is_condition));
        converted.Set(name, one);
      }
      out.Set("properties", converted.Build(arena_));
    }
    for (const std::string_view keyword : {"items", "additionalProperties"}) {
      const Value* below = schema.Find(keyword);
      if (below == nullptr || !below->is_map()) continue;
      PC_ASSIGN(const Value one, Convert(*below, is_condition));
      out.Set(keyword, one);
    }
    return {};
  }

  base::Result<void> AddConditions(const Value& schema, doc::MapBuilder& out) {
    for (const std::string_view keyword : {"allOf", "anyOf", "oneOf"}) {
      doc::ListBuilder conditions;
      for (const Value& condition : doc::Items(schema, keyword)) {
        PC_ASSIGN(const Value one, Convert(condition, true));
        conditions.Add(one);
      }
      // An alternative whose only keyword was dropped matches every value, so `oneOf` would match
      // twice. Such a `oneOf` is left out.
      const bool is_lossy =
          keyword == "oneOf" &&
          std::ranges::any_of(conditions.items(), [](const Value& one) { return one.size() == 0; });
      if (conditions.size() != 0 && !is_lossy) out.Set(keyword, conditions.Build(arena_));
    }
    if (const Value* negated = schema.Find("not")) {
      PC_ASSIGN(const Value one, Convert(*negated, true));
      if (one.size() != 0) out.Set("not", one);
    }
    return {};
  }

  // Adds the keywords that a structural schema needs. A JSON Schema allows unknown fields by
  // default, while a CRD does not. Published schemas do not forbid unknown fields at the root, but
  // a cluster checks the root's fields, so a root with `properties` forbids them by default.
  void CompleteStructure(const Value& schema, doc::MapBuilder& out) {
    const Value* named = out.Find("type");
    const std::string_view type = named == nullptr ? "" : named->as_string();
    const bool is_root = stack_.size() == 1;
    const bool is_closed = schema.Find("patternProperties") == nullptr &&
                           (IsKeywordSet(schema, "additionalProperties", false) ||
                            out.Find("additionalProperties") != nullptr ||
                            (is_root && out.Find("properties") != nullptr &&
                             !IsKeywordSet(schema, "additionalProperties", true)));
    if (type.empty() && (is_root || out.Find("properties") != nullptr) && is_closed) {
      out.Set("type", Value::String("object"));
    } else if (type.empty() ? out.Find(kIntOrString) == nullptr : type == "object" && !is_closed) {
      out.Set(kKeepsUnknown, Value::Bool(true));
    } else if (type == "array" && out.Find("items") == nullptr) {
      out.Set("items", Anything());
    }
  }

  const Value& root_;
  base::Arena& arena_;
  std::vector<std::uint64_t> stack_;  // the schemas that are being converted
  std::size_t nodes_ = 0;
};

}  // namespace

base::Result<Value> StructuralSchema(const Value& schema, base::Arena& arena) {
  // An error page in JSON must not pass for a schema that allows everything.
  constexpr std::string_view kSigns[] = {"properties", "type", "$ref", kKeepsUnknown};
  if (std::ranges::none_of(kSigns,
                           [&](std::string_view key) { return schema.Find(key) != nullptr; }))
    return base::Error(base::ErrorCode::kInvalid, "it is not a JSON Schema of an object");
  return SchemaConverter(schema, arena).Convert(schema, false);
}

}  // namespace portcullis::project
