#ifndef PORTCULLIS_MISTAKES_EXCEPTION_MISTAKES_H_
#define PORTCULLIS_MISTAKES_EXCEPTION_MISTAKES_H_

// Mistakes in a PolicyException that show only beside the policies that it names: a field that none
// of their kinds has, and an annotation `portcullis/pod-metadata` without effect. Pure.

#include "base/error.h"
#include "input/document.h"
#include "schema/schema.h"
#include "world/policy_sources.h"

namespace portcullis::mistakes {

// Warnings with path, place and help. There are none unless `policies` has each named policy.
base::ErrorList FindExceptionMistakes(const input::Document& exception,
                                      const world::PolicySources& policies,
                                      const schema::TypeTable& types);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_EXCEPTION_MISTAKES_H_
