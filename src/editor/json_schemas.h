#ifndef PORTCULLIS_EDITOR_JSON_SCHEMAS_H_
#define PORTCULLIS_EDITOR_JSON_SCHEMAS_H_

// Generates JSON Schemas (draft 7) for editors, from the same field tables that the loaders use.
// The schemas cover field names, types and enum values. Unlike `portcullis check`, they cannot find
// mistakes in expressions.
//
// All functions are pure and thread-safe.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "project/config/config.h"

namespace portcullis::editor {

// Returns the names of all schemas: first the file types (`policy`, `test`, ...), and then the
// individual kinds that `policy` covers.
std::vector<std::string> SchemaNames();

// Returns the schema called `name`, in any letter case. The schema lives in `arena`.
base::Result<doc::Value> JsonSchema(std::string_view name,
                                    std::span<const project::ConfigKey> config_keys,
                                    base::Arena& arena);

}  // namespace portcullis::editor

#endif  // PORTCULLIS_EDITOR_JSON_SCHEMAS_H_
