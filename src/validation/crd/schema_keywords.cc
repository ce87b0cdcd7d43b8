// Checks that a CRD's schema uses only supported keywords, and that it is a structural schema.

#include <algorithm>
#include <utility>

#include "go/regex.h"
#include "go/text.h"
#include "validation/crd/definition.h"
#include "validation/values.h"

namespace portcullis::validation {
namespace {

constexpr std::string_view kListType = "x-kubernetes-list-type";
constexpr std::string_view kListKeys = "x-kubernetes-list-map-keys";
constexpr std::string_view kMapType = "x-kubernetes-map-type";
constexpr std::string_view kEmbeds = "x-kubernetes-embedded-resource";
constexpr std::string_view kPreserves = "x-kubernetes-preserve-unknown-fields";
constexpr std::string_view kIntOrString = "x-kubernetes-int-or-string";

// Calls `visit` with the schemas under allOf, anyOf, oneOf and not.
template <typename Visit>
void ForEachJunctor(const Node& schema, const Visit& visit) {
  if (schema.CountSet("allOf anyOf oneOf not") == 0) return;
  for (const std::string_view junctor : {"allOf", "anyOf", "oneOf"}) {
    for (const Node& alternative : schema[junctor].Each()) visit(alternative, junctor);
  }
  if (const Node negated = schema["not"]) visit(negated, "not");
}

void MustBe(const Node& keyword, std::string_view wanted, std::string_view condition) {
  if (keyword == wanted) return;
  const std::string detail = Cat("must be ", wanted, " if ", condition);
  if (keyword) return keyword.Invalid(detail);
  keyword.Required(detail);
}

void ListMapKeys(const Node& schema) {
  const Node keys = schema[kListKeys];
  const Node items = schema["items"];
  if (keys.IsEmpty()) keys.Required("must not be empty if x-kubernetes-list-type is map");
  if (!items) return items.Required("must have a schema if x-kubernetes-list-type is map");
  if (!items.value().is_map())
    return items.Invalid("must only have a single schema if x-kubernetes-list-type is map");
  if (items["type"] != "object")
    items["type"].Invalid("must be object if parent array's x-kubernetes-list-type is map");
  NameSet seen;
  for (const Node& key : keys.Each()) {
    const Node property = items["properties"].Key(key.Text());
    if (items["type"] == "object") {
      if (!property) keys.Invalid("entries must all be names of item properties");
      if (!seen.insert(key.Text()).second) keys.Invalid("must not contain duplicate entries");
      if (IsOneOf(property["type"].Text(), "array object"))
        property["type"].With("object").Invalid(
            "must be a scalar type if parent array's x-kubernetes-list-type is map");
    }
    if (!property) continue;
    constexpr std::string_view kIsKey = "this property is in x-kubernetes-list-map-keys, so it ";
    if (!items["required"].Contains(key.Text()) && !property["default"])
      property["default"].Required(Cat(kIsKey, "must have a default or be a required property"));
    if (property["nullable"]) property["nullable"].Forbidden(Cat(kIsKey, "cannot be nullable"));
  }
}

// Checks that the items of a list of type `set` are atomic.
void SetItems(const Node& items) {
  constexpr std::string_view kAtomic =
      "must be atomic as item of a list with x-kubernetes-list-type=set";
  if (items["type"] == "array" && items[kListType] && items[kListType] != "atomic")
    items[kListType].Invalid(kAtomic);
  if (items["type"] == "object" && items[kMapType] != "atomic")
    items[kMapType].Report(Reason::kInvalid, "null", kAtomic);
}

// Checks the keywords that say how a value is merged: x-kubernetes-map-type, -list-type and
// -list-map-keys.
void MergeKeywords(const Node& schema) {
  if (const Node map = schema[kMapType]) {
    MustBe(schema["type"], "object", "x-kubernetes-map-type is specified");
    if (!IsOneOf(map.Text(), "atomic granular")) map.NotSupported("atomic granular");
  }
  const Node list = schema[kListType];
  if (!schema[kListKeys].IsEmpty()) MustBe(list, "map", "x-kubernetes-list-map-keys is non-empty");
  if (!list) return;
  MustBe(schema["type"], "array", "x-kubernetes-list-type is specified");
  if (!IsOneOf(list.Text(), "atomic set map")) list.NotSupported("atomic set map");
  if (list == "set" && schema["type"] == "array") SetItems(schema["items"]);
  if (list == "map") ListMapKeys(schema);
  if (const Node nullable = schema["items"]["nullable"];
      nullable && IsOneOf(list.Text(), "set map"))
    nullable.Forbidden(Cat("cannot be nullable when x-kubernetes-list-type is ", list.Text()));
}

bool HasLineBreaks(std::string_view text) {
  return text.find_first_of("\r\n") != std::string_view::npos;
}

void RuleFields(const Node& rule, const Node& schema) {
  constexpr std::string_view kBlank = "must be non-empty if specified";
  const std::string_view source = go::TrimSpace(rule["rule"].Text());
  const Node message = rule["message"];
  if (source.empty()) {
    rule["rule"].Required("rule is not specified");
  } else if (message && go::IsBlank(message.Text())) {
    message.Invalid(kBlank);
  } else if (HasLineBreaks(go::TrimSpace(message.Text()))) {
    message.Invalid("must not contain line breaks");
  } else if (HasLineBreaks(source) && !message) {
    message.Required("message must be specified if rule contains line breaks");
  }
  if (const Node expression = rule["messageExpression"];
      expression && go::IsBlank(expression.Text()))
    expression.Required(Cat("messageExpression ", kBlank));
  constexpr std::string_view kReasonNames =
      "FieldValueDuplicate FieldValueForbidden FieldValueInvalid FieldValueRequired";
  if (const Node reason = rule["reason"]; reason && !IsOneOf(reason.Text(), kReasonNames))
    reason.NotSupported(kReasonNames);
  const Node path = rule["fieldPath"];
  if (!path) return;
  if (go::IsBlank(path.Text())) path.Invalid(kBlank);
  if (HasLineBreaks(path.Text())) path.Invalid("must not contain line breaks");
  if (!FindSchemaField(schema.value(), path.Text(), true).error.empty())
    path.Invalid("must be a valid path");
}

// Walks a schema and its nested schemas, and checks the keywords of each one separately.
class KeywordCheck {
 public:
  struct Place {
    int depth = 0;
    bool in_metadata = false;  // True inside the apiVersion, kind or metadata field of a resource.
    // If defaults are forbidden here, this is the end of the error message, such as "in top-level
    // kind".
    std::string_view no_defaults = {};
  };

  void Visit(const Node& schema, Place place) {
    constexpr int kDeepest = 200;
    if (!schema.value().is_map()) return;
    if (place.depth > kDeepest) {
      can_check_structure_ = false;
      return schema.Forbidden("the schema is nested too deeply");
    }
    Unsupported(schema);
    if (schema["default"] && !place.no_defaults.empty())
      schema["default"].Forbidden(Cat("must not be set ", place.no_defaults));
    if (place.in_metadata && schema[kEmbeds])
      schema[kEmbeds].Forbidden("must not be used inside of resource meta");
    MergeKeywords(schema);
    for (const Node& rule : schema["x-kubernetes-validations"].Each()) RuleFields(rule, schema);

    const bool is_root = place.depth++ == 0;
    for (const Node& property : schema["properties"].Each()) {
      Place inner = place;
      if ((is_root || schema[kEmbeds]) && IsOneOf(property.name(), "apiVersion kind metadata")) {
        inner.in_metadata = true;
        if (is_root)
          inner.no_defaults = schema.context().arena.Join({"in top-level ", property.name()});
      }
      Visit(property, inner);
    }
    Visit(schema["items"], place);
    ForEachJunctor(schema, [&](const Node& inner, std::string_view) { Visit(inner, place); });
    const Node additional = schema["additionalProperties"];
    if (additional && !additional.IsTrue() && schema["properties"])
      additional.Forbidden("additionalProperties and properties are mutual exclusive");
    if (place.in_metadata)
      place.no_defaults = "inside additionalProperties applying to object metadata";
    Visit(additional, place);
  }

  // Returns false if the schema has unsupported keywords, such as `$ref`, that make it pointless to
  // check its structure.
  bool can_check_structure() const { return can_check_structure_; }
  bool has_schema_keyword() const { return has_schema_keyword_; }

 private:
  void Unsupported(const Node& schema) {
    constexpr std::string_view kTypeNames = "array boolean integer number object string";
    const Node type = schema["type"];
    if (type && !IsOneOf(type.Text(), kTypeNames)) type.NotSupported(kTypeNames);
    if (type == "null")
      type.Forbidden("type cannot be set to null, use nullable as an alternative");
    for (const std::string_view keyword :
         {"id", "additionalItems", "patternProperties", "definitions", "dependencies", "$ref"}) {
      if (doc::Member(schema.value(), keyword) == nullptr) continue;
      schema[keyword].Forbidden(Cat(keyword, " is not supported"));
      can_check_structure_ = false;
    }
    if (const Node items = schema["items"]; items.value().is_list()) {
      items.Forbidden("items must be a schema object and not an array");
      can_check_structure_ = false;
    }
    if (const Node preserves = schema[kPreserves]; preserves.IsFalse()) {
      preserves.Invalid("must be true or undefined");
      can_check_structure_ = false;
    }
    if (schema["$schema"]) {
      has_schema_keyword_ = true;
      can_check_structure_ = false;
    }
    if (const Node unique = schema["uniqueItems"])
      unique.Forbidden(
          "uniqueItems cannot be set to true since the runtime complexity becomes quadratic");
  }

  bool can_check_structure_ = true;
  bool has_schema_keyword_ = false;  // true if the keyword `$schema` was found
};

// Returns true for `anyOf: [{type: integer}, {type: string}]`. This is the only case in which a
// schema under anyOf, allOf, oneOf or not may set a type.
bool IsIntOrStringChoice(const Node& choices) {
  const auto is = [&](std::size_t index, std::string_view type) {
    return choices.Item(index).Count() == 1 && choices.Item(index)["type"] == type;
  };
  return choices.Count() == 2 && is(0, "integer") && is(1, "string");
}

void OnlyConstrains(const Node& schema, bool may_choose_types);

void ValueConstraints(const Node& schema, bool is_nested, bool may_choose_types) {
  const bool chooses = may_choose_types && IsIntOrStringChoice(schema["anyOf"]);
  ForEachJunctor(schema, [&](const Node& inner, std::string_view junctor) {
    if (junctor != "anyOf" || !chooses)
      OnlyConstrains(inner, !is_nested && junctor == "allOf" && inner.index() == 0);
  });
  const Node pattern = schema["pattern"];
  if (!pattern) return;
  const auto& regex = go::Cached(pattern.Text());
  if (!regex.ok() && regex.error().code != base::ErrorCode::kResourceLimit)
    pattern.Invalid("must be a valid regular expression, but isn't: " + regex.error().message);
}

// Checks a schema under allOf, anyOf, oneOf or not. It may restrict values, but may not have
// descriptive keywords such as `type` or `default`.
void OnlyConstrains(const Node& schema, bool may_choose_types) {
  static constexpr std::pair<std::string_view, std::string_view> kDescriptive[] = {
      {"empty", "type title description x-kubernetes-list-map-keys x-kubernetes-validations"},
      {"undefined", "additionalProperties default x-kubernetes-list-type x-kubernetes-map-type"},
      {"false",
       "nullable x-kubernetes-preserve-unknown-fields x-kubernetes-embedded-resource "
       "x-kubernetes-int-or-string"}};
  ValueConstraints(schema, true, may_choose_types);
  if (const Node items = schema["items"]) OnlyConstrains(items, false);
  for (const Node& property : schema["properties"].Each()) {
    OnlyConstrains(property, false);
    if (property.name() == "metadata")
      property.Forbidden("must not be specified in a nested context");
  }
  for (const Node& keyword : schema.Each()) {
    if (keyword.name() == "additionalProperties" && keyword.IsFalse()) continue;
    for (const auto& [state, keywords] : kDescriptive) {
      if (IsOneOf(keyword.name(), keywords))
        schema[keyword.name()].Forbidden(Cat("must be ", state, " to be structural"));
    }
  }
}

// Checks that every field that is constrained under a root-level allOf, anyOf, oneOf or not is also
// declared in the schema outside of those keywords.
void IsDeclared(const Node& constraint, const Node& declared) {
  if (!declared) return declared.Required("because it is defined in " + constraint.FieldPath());
  ForEachJunctor(constraint,
                 [&](const Node& inner, std::string_view) { IsDeclared(inner, declared); });
  if (const Node items = constraint["items"]) IsDeclared(items, declared["items"]);
  for (const Node& property : constraint["properties"].Each())
    IsDeclared(property, declared["properties"].Key(property.name()));
}

void ResourceFields(const Node& schema, bool is_root) {
  const Node properties = schema["properties"];
  for (const std::string_view name : {"apiVersion", "kind", "metadata"}) {
    const std::string_view wanted = name == "metadata" ? "object" : "string";
    const Node property = properties.Key(name);
    if (property && property["type"] != wanted) property["type"].Invalid(Cat("must be ", wanted));
  }
  if (!is_root) return;
  const Node metadata = properties.Key("metadata");
  const auto only = [](const Node& map, std::string_view names) {
    return static_cast<std::size_t>(map.CountSet(names)) == map.Count();
  };
  if (!only(metadata, "type default properties") ||
      !only(metadata["properties"], "name generateName"))
    metadata.Forbidden(
        "must not specify anything other than name and generateName, but metadata is implicitly "
        "specified");
}

// Checks that a schema is structural. `role` is the end of the error message for a missing type,
// such as "array items". It is empty for the root.
void Structure(const Node& schema, std::string_view role) {
  const bool is_root = role.empty();
  const Node type = schema["type"];
  const Node items = schema["items"];
  const Node additional = schema["additionalProperties"];
  if (type == "array" && !items.value().is_map()) items.Required("must be specified");
  if (items.value().is_map()) Structure(items, "array items");
  for (const Node& property : schema["properties"].Each()) Structure(property, "object fields");
  if (additional.value().is_map()) Structure(additional, "object fields");
  ValueConstraints(schema, false, true);
  const bool embeds = schema[kEmbeds].IsTrue();
  if (schema[kIntOrString]) {
    for (const std::string_view flag : {kPreserves, kEmbeds}) {
      if (schema[flag]) schema[flag].Invalid("must be false if x-kubernetes-int-or-string is true");
    }
  } else if (!type && !embeds && !schema[kPreserves]) {
    type.Required(is_root ? "must not be empty at the root"
                          : Cat("must not be empty for specified ", role));
  }
  if (is_root && additional) additional.Forbidden("must not be used at the root");
  if (is_root && type && type != "object") type.Invalid("must be object at the root");
  if (is_root || embeds) ResourceFields(schema, is_root);
  if (!embeds) return;
  MustBe(type, "object", "x-kubernetes-embedded-resource is true");
  if (additional) additional.Forbidden("must not be used if x-kubernetes-embedded-resource is set");
  if (!schema[kPreserves] && !schema["properties"])
    schema["properties"].Required(
        "must not be empty if x-kubernetes-embedded-resource is true without "
        "x-kubernetes-preserve-unknown-fields");
}

// Checks the root of a schema whose CRD has the status subresource, which allows fewer keywords.
void RootWithStatus(const Node& schema) {
  if (schema["type"] && schema["type"] != "object")
    return schema["type"].Invalid(
        "only \"object\" is allowed as the type at the root of the schema if the status "
        "subresource is enabled");
  const int allowed = schema.CountSet(
      "description type format title maximum exclusiveMaximum minimum exclusiveMinimum maxLength "
      "minLength pattern maxItems minItems uniqueItems multipleOf required items properties "
      "externalDocs example x-kubernetes-preserve-unknown-fields x-kubernetes-validations");
  if (static_cast<std::size_t>(allowed) == schema.Count()) return;
  schema.Report(Reason::kInvalid, {},
                "only [Description Type Format Title Maximum ExclusiveMaximum Minimum "
                "ExclusiveMinimum MaxLength MinLength Pattern MaxItems MinItems UniqueItems "
                "MultipleOf Required Items Properties ExternalDocs Example XPreserveUnknownFields "
                "XValidations] fields are allowed at the root of the schema if the status "
                "subresource is enabled");
}

// Removes `.name` or `['name']` from the front of `path`, and stores the name in `name`. Returns an
// error message, or an empty string on success.
std::string TakeStep(std::string_view& path, bool allows_brackets, std::string& name) {
  const std::size_t end = std::min(path.find_first_of(".[]", 1), path.size());
  if (path.starts_with('.')) {
    if (path.size() == 1) return "unexpected end of JSON path";
    name = path.substr(1, end - 1);
    path.remove_prefix(end);
    return {};
  }
  if (!path.starts_with('[')) return Cat("expected [ or . but got: ", path.substr(0, end));
  if (!allows_brackets) return "array notation is not allowed";
  std::size_t at = 2;
  for (; at < path.size() && path[at] != '\''; ++at) {
    if (path[at] == '\\' && at + 1 < path.size()) ++at;
    name += path[at];
  }
  if (!path.starts_with("['") || !path.substr(at).starts_with("']"))
    return "expected single quoted string";
  path.remove_prefix(at + 2);
  return {};
}

}  // namespace

SchemaField FindSchemaField(const doc::Value& schema, std::string_view path, bool allows_brackets) {
  const doc::Value* at = &schema;
  while (!path.empty()) {
    std::string name;
    if (std::string error = TakeStep(path, allows_brackets, name); !error.empty())
      return {{}, std::move(error)};
    const doc::Value* properties = doc::Member(*at, "properties");
    at = properties != nullptr ? doc::Member(*properties, name)
                               : doc::Member(*at, "additionalProperties");
    if (at == nullptr) return {{}, "does not refer to a valid field"};
  }
  return {*at};
}

void ValidateSchema(const Node& schema, bool has_status, bool unchanged) {
  if (has_status) RootWithStatus(schema);
  if (schema["nullable"]) schema["nullable"].Forbidden("nullable cannot be true at the root");
  KeywordCheck keywords;
  keywords.Visit(schema, {});
  if (keywords.has_schema_keyword() && !schema.HasErrors())
    schema.With("").Invalid("OpenAPIV3Schema 'schema' is not supported");
  if (!keywords.can_check_structure()) return;
  // Defaults are checked only if the structure is valid, and CEL rules only if the defaults are
  // valid too.
  const auto& errors = schema.context().errors;
  const std::size_t before = errors.size();
  const auto is_sound = [&] { return errors.size() == before && before < Context::kMaxErrors; };
  Structure(schema, {});
  ForEachJunctor(schema, [&](const Node& inner, std::string_view) { IsDeclared(inner, schema); });
  if (is_sound()) ValidateDefaults(schema);
  if (is_sound()) CompileRules(schema, unchanged);
}

}  // namespace portcullis::validation
