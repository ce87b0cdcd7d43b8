#ifndef PORTCULLIS_MISTAKES_POLICY_MISTAKES_H_
#define PORTCULLIS_MISTAKES_POLICY_MISTAKES_H_

// Common mistakes in a policy that every server accepts (docs/reference/checking-files.md). The
// hint of each is the corrected line.

#include <vector>

#include "base/error.h"
#include "input/document.h"
#include "schema/schema.h"

namespace portcullis::mistakes {

// Errors with path, place and help. The policy was accepted. Pure.
std::vector<base::Error> FindMistakes(const input::Document& policy,
                                      const schema::TypeTable& types);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_POLICY_MISTAKES_H_
