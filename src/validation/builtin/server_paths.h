#ifndef PORTCULLIS_VALIDATION_BUILTIN_SERVER_PATHS_H_
#define PORTCULLIS_VALIDATION_BUILTIN_SERVER_PATHS_H_

// Converts a field's real path into the path that the API server's errors use. The two differ for a
// few fields, where the API server leaves out an index or uses an older spelling.

#include <string_view>

#include "base/arena.h"

namespace portcullis::validation {

std::string_view ServerPath(std::string_view field, base::Arena& arena);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_BUILTIN_SERVER_PATHS_H_
