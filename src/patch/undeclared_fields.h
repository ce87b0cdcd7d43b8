#ifndef PORTCULLIS_PATCH_UNDECLARED_FIELDS_H_
#define PORTCULLIS_PATCH_UNDECLARED_FIELDS_H_

// An API server that is newer than our tables sends fields that they do not declare. Defaulting
// drops those, and the webhook's patch would then remove them. Pure function.

#include "base/arena.h"
#include "doc/value.h"
#include "schema/schema.h"

namespace portcullis::patch {

// `defaulted`, with the undeclared fields of `written`. A struct that has one gets no further
// fields, because its defaults may depend on it: a volume of a new type must not get `emptyDir`.
doc::Value KeepUndeclaredFields(base::Arena& arena, const schema::Schema& schema,
                                const doc::Value& written, const doc::Value& defaulted);

}  // namespace portcullis::patch

#endif  // PORTCULLIS_PATCH_UNDECLARED_FIELDS_H_
