#ifndef PORTCULLIS_PROJECT_CONFIG_JSON_SCHEMA_H_
#define PORTCULLIS_PROJECT_CONFIG_JSON_SCHEMA_H_

// Converts a JSON Schema, such as those that kubeconform uses, into the structural schema of a CRD.
// Portcullis can then validate a custom resource without having its CRD
// (docs/reference/checking-files.md).

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::project {

// Returns the structural schema, which lives in `arena` and shares values with `schema`. Fails if
// `schema` is not a JSON Schema, is too large, or has a `$ref` that cannot be resolved within it.
// This is a pure function.
base::Result<doc::Value> StructuralSchema(const doc::Value& schema, base::Arena& arena);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_CONFIG_JSON_SCHEMA_H_
