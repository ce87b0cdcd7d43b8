#ifndef PORTCULLIS_VALIDATION_BUILTIN_OLDER_VERSIONS_H_
#define PORTCULLIS_VALIDATION_BUILTIN_OLDER_VERSIONS_H_

// Fields of the newest Kubernetes version that the target does not know, or drops.

#include "absl/functional/function_ref.h"
#include "schema/version_table.h"
#include "validation/node.h"

namespace portcullis::validation {

// Calls `visit` with each such field that is set.
void ForEachNewerField(const Node& node, const schema::Schema& schema,
                       absl::FunctionRef<void(const Node&, const schema::FieldHistory&)> visit);

// The object as an older target validates it.
doc::Value WithoutNewerFields(const Node& object, const schema::Schema& schema);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_BUILTIN_OLDER_VERSIONS_H_
