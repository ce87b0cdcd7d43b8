#ifndef PORTCULLIS_VALIDATION_BUILTIN_UPDATES_H_
#define PORTCULLIS_VALIDATION_BUILTIN_UPDATES_H_

// Checks that an UPDATE does not change immutable fields. Node::Old returns the stored object.

#include "validation/node.h"

namespace portcullis::validation {

// Returns the updated object with the fields added that the cluster assigned and a manifest leaves
// out, such as a Job's selector or a claim's volumeName. `kubectl apply` keeps those fields too.
doc::Value WithAssignedFields(const Node& object);

void CheckMetadataUpdate(const Node& metadata);
void CheckUpdate(const Node& object);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_BUILTIN_UPDATES_H_
