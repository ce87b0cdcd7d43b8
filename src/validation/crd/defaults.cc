// Checks that each default in a CRD's schema is a valid value for its field.

#include <algorithm>

#include "validation/crd/definition.h"
#include "validation/custom/structural.h"

namespace portcullis::validation {
namespace {

bool HasUnknownFields(const doc::Value& value, const schema::Schema* schema, bool preserves) {
  // A built-in schema, such as that of `metadata`, is not checked here.
  if (schema != nullptr && schema->origin != schema::Origin::kCustom) return false;
  // A list passes x-kubernetes-preserve-unknown-fields on to its items.
  preserves = preserves || (schema != nullptr && schema->has(schema::Schema::kPreserveUnknown));
  if (value.is_list()) {
    return std::ranges::any_of(value.as_list(), [&](const doc::Value& item) {
      return HasUnknownFields(item, schema == nullptr ? nullptr : schema->element, preserves);
    });
  }
  return value.is_map() && std::ranges::any_of(value.as_map(), [&](const doc::MapEntry& entry) {
           const schema::Schema* field =
               schema == nullptr ? nullptr : schema->Child(entry.key.as_string());
           return field == nullptr ? !preserves : HasUnknownFields(entry.value, field, false);
         });
}

void DefaultsBelow(const Node& written, const schema::Schema* schema) {
  if (schema == nullptr || schema->origin != schema::Origin::kCustom) return;
  // When it checks defaults, the API server ignores x-kubernetes-int-or-string on an object or a
  // list.
  if (schema->kind == schema::NodeKind::kIntOrString &&
      IsOneOf(written["type"].Text(), "object array"))
    return;
  if (const Node value = written["default"]) {
    if (HasUnknownFields(value.value(), schema, false))
      value.Invalid("must not have unknown fields");
    // The default gets its own Context, so that the paths in messages are relative to the default.
    Context own(value.value(), {}, value.context().arena);
    ValidateDefault(Node(own), *schema);
    for (FieldError& error : own.errors) {
      // For an item of a list, the API server writes the path as `default.[0]`.
      const bool is_item = error.field.starts_with('[');
      (is_item ? value.Named("default.") : value).Adopt(error);
    }
  }
  if (const Node items = written["items"]; items && schema->kind == schema::NodeKind::kList)
    DefaultsBelow(items, schema->element);
  for (const Node& property : written["properties"].Each())
    DefaultsBelow(property, schema->Child(property.name()));
}

}  // namespace

void ValidateDefaults(const Node& schema) {
  // Errors in building the schema are not reported here, because earlier checks have reported them.
  base::ErrorList errors;
  const schema::Schema* built =
      schema::BuildCustomSchema(schema.value(), {}, schema.context().arena, errors);
  if (errors.empty()) DefaultsBelow(schema, built);
}

}  // namespace portcullis::validation
