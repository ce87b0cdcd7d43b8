#ifndef PORTCULLIS_MISTAKES_POLICY_MISTAKES_H_
#define PORTCULLIS_MISTAKES_POLICY_MISTAKES_H_

// Finds common mistakes in a policy that a cluster accepts (docs/reference/checking-files.md). The
// hint of each warning shows the correction.

#include <vector>

#include "base/error.h"
#include "input/document.h"
#include "schema/schema.h"

namespace portcullis::mistakes {

// Returns warnings with a field path, a source location and a hint. The policy must have loaded.
// The function is pure.
std::vector<base::Error> FindMistakes(const input::Document& policy,
                                      const schema::TypeTable& types);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_POLICY_MISTAKES_H_
