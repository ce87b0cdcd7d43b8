#ifndef PORTCULLIS_PATCH_UNDECLARED_FIELDS_H_
#define PORTCULLIS_PATCH_UNDECLARED_FIELDS_H_

// Preserves the fields that our built-in schemas do not declare, which a newer API server may send.
// Defaulting drops those fields, and the webhook's patch would then remove them. The function is
// pure.

#include "base/arena.h"
#include "doc/value.h"
#include "schema/schema.h"

namespace portcullis::patch {

// Returns `defaulted` with the undeclared fields of `written` restored. A struct that has such a
// field gets no defaulted fields, because they may depend on it: a volume of a new type must not
// get `emptyDir`.
doc::Value KeepUndeclaredFields(base::Arena& arena, const schema::Schema& schema,
                                const doc::Value& written, const doc::Value& defaulted);

}  // namespace portcullis::patch

#endif  // PORTCULLIS_PATCH_UNDECLARED_FIELDS_H_
