#ifndef PORTCULLIS_VALIDATION_CUSTOM_STRUCTURAL_H_
#define PORTCULLIS_VALIDATION_CUSTOM_STRUCTURAL_H_

// Validates a custom resource against the structural schema of its CRD. On UPDATE, values that did
// not change are ratcheted: they may stay invalid.

#include "schema/schema.h"
#include "validation/node.h"

namespace portcullis::validation {

void ValidateCustom(const Node& object, const schema::Kind& kind);

// Validates the default of one field against that field's schema. `value` must be the root of its
// own Context.
void ValidateDefault(const Node& value, const schema::Schema& schema);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_CUSTOM_STRUCTURAL_H_
