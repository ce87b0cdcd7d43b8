#ifndef PORTCULLIS_VALIDATION_CUSTOM_KEYWORDS_H_
#define PORTCULLIS_VALIDATION_CUSTOM_KEYWORDS_H_

// Checks a value in a custom resource against the OpenAPI keywords of its schema.

#include "schema/schema.h"
#include "validation/node.h"

namespace portcullis::validation {

// Returns the `type` of a schema node, or an empty string if it has none.
std::string_view DeclaredType(const schema::Schema& schema);

// Checks the value of `node` against the schema's type, format and Schema::constraints. The caller
// must check the value's fields and items separately.
void CheckKeywords(const Node& node, const schema::Schema& schema);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_CUSTOM_KEYWORDS_H_
