#ifndef PORTCULLIS_VALIDATION_CRD_DEFINITION_H_
#define PORTCULLIS_VALIDATION_CRD_DEFINITION_H_

// Validation of a CustomResourceDefinition itself. The server validates an internal form of it, so
// errors name `spec.validation` for a schema that all versions share.

#include <string>
#include <string_view>

#include "validation/node.h"

namespace portcullis::validation {

void ValidateDefinition(const Node& definition);

// The parts of it. Each takes an openAPIV3Schema.

// Keywords, structure, defaults and rules. `unchanged`: the stored CRD has the same schema, so its
// rules may stay too expensive.
void ValidateSchema(const Node& schema, bool has_status, bool unchanged);
// The schema is structural.
void ValidateDefaults(const Node& schema);
// The schema is structural and has valid defaults.
void CompileRules(const Node& schema, bool unchanged);

// Follows `.spec.labels['a.b']` through a schema.
struct SchemaField {
  doc::Value schema;
  std::string error = {};  // why the path leads nowhere
};
SchemaField FindSchemaField(const doc::Value& schema, std::string_view path, bool allows_brackets);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_CRD_DEFINITION_H_
