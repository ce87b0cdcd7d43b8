#ifndef PORTCULLIS_VALIDATION_CRD_DEFINITION_H_
#define PORTCULLIS_VALIDATION_CRD_DEFINITION_H_

// Validates a CustomResourceDefinition itself. The API server validates an internal form of the
// CRD, so errors use the path `spec.validation` for a schema that all versions share.

#include <string>
#include <string_view>

#include "validation/node.h"

namespace portcullis::validation {

void ValidateDefinition(const Node& definition);

// The next three functions are steps of ValidateDefinition. Each takes an openAPIV3Schema.

// Checks a schema's keywords, structure, defaults and CEL rules. `unchanged` means that the stored
// CRD has the same schema, in which case its rules may exceed the cost limit for a single rule.
void ValidateSchema(const Node& schema, bool has_status, bool unchanged);
// Checks the defaults in a schema. The schema must already be known to be structural.
void ValidateDefaults(const Node& schema);
// Compiles the CEL rules in a schema and checks their cost. The schema must be structural and have
// valid defaults.
void CompileRules(const Node& schema, bool unchanged);

// The result of FindSchemaField, which looks up a path such as `.spec.labels['a.b']` in a schema.
struct SchemaField {
  doc::Value schema;
  std::string error = {};  // why the lookup failed; empty on success
};
SchemaField FindSchemaField(const doc::Value& schema, std::string_view path, bool allows_brackets);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_CRD_DEFINITION_H_
