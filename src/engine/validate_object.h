#ifndef PORTCULLIS_ENGINE_VALIDATE_OBJECT_H_
#define PORTCULLIS_ENGINE_VALIDATE_OBJECT_H_

// Runs the API server's own validation of an object as one step of a request. The function is pure,
// and its results live in the arena.

#include "base/arena.h"
#include "match/request.h"
#include "validation/validate.h"

namespace portcullis::engine {

// Validates the object of a CREATE or UPDATE, and ignores other operations and subresources.
// `completed` says that the objects already have their defaults. If it is false, copies with
// defaults are validated.
validation::Result ValidateObject(const match::AdmissionRequest& request, bool completed,
                                  const schema::TypeTable& types, base::Arena& arena);

}  // namespace portcullis::engine

#endif  // PORTCULLIS_ENGINE_VALIDATE_OBJECT_H_
