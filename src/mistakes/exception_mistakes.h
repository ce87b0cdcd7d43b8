#ifndef PORTCULLIS_MISTAKES_EXCEPTION_MISTAKES_H_
#define PORTCULLIS_MISTAKES_EXCEPTION_MISTAKES_H_

// Finds mistakes in a PolicyException that show only together with the policies that it names.
// Examples are a field that none of their kinds has, and an annotation `portcullis/pod-metadata`
// that has no effect. The function is pure.

#include "base/error.h"
#include "input/document.h"
#include "schema/schema.h"
#include "world/policy_sources.h"

namespace portcullis::mistakes {

// Returns warnings with a field path, a source location and a hint. It returns none unless
// `policies` has every policy that the exception names.
base::ErrorList FindExceptionMistakes(const input::Document& exception,
                                      const world::PolicySources& policies,
                                      const schema::TypeTable& types);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_EXCEPTION_MISTAKES_H_
