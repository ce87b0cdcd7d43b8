#ifndef PORTCULLIS_PROJECT_CONFIG_JSON_SCHEMA_H_
#define PORTCULLIS_PROJECT_CONFIG_JSON_SCHEMA_H_

// Turns a JSON Schema, as kubeconform and flux-schema read them, back into the structural schema of
// a CRD (docs/schemas.md). Pure.

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::project {

// The result lives in `arena`, and shares values with `schema`.
base::Result<doc::Value> StructuralSchema(const doc::Value& schema, base::Arena& arena);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_CONFIG_JSON_SCHEMA_H_
