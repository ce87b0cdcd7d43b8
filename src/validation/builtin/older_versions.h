#ifndef PORTCULLIS_VALIDATION_BUILTIN_OLDER_VERSIONS_H_
#define PORTCULLIS_VALIDATION_BUILTIN_OLDER_VERSIONS_H_

// Handles "newer fields": fields of the newest Kubernetes version that the target version does not
// know, or drops.

#include "absl/functional/function_ref.h"
#include "schema/version_table.h"
#include "validation/node.h"

namespace portcullis::validation {

// Calls `visit` with each field at or below `node` that is set, but that the target Kubernetes
// version does not know or drops.
void ForEachNewerField(const Node& node, const schema::Schema& schema,
                       absl::FunctionRef<void(const Node&, const schema::FieldHistory&)> visit);

// Returns the object without the fields that the target Kubernetes version does not know or drops.
doc::Value WithoutNewerFields(const Node& object, const schema::Schema& schema);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_BUILTIN_OLDER_VERSIONS_H_
