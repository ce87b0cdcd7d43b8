#ifndef PORTCULLIS_EDITOR_JSON_SCHEMAS_H_
#define PORTCULLIS_EDITOR_JSON_SCHEMAS_H_

// JSON Schemas (draft 7) for editors, made from the tables by which the loaders read the same
// files. They know names, types and fixed values; `check` also compiles the expressions.
//
// Pure functions, thread-safe.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "project/config/config.h"

namespace portcullis::editor {

// The sorts of files (`policy`, `test`, ...), followed by the kinds that `policy` covers.
std::vector<std::string> SchemaNames();

// The letter case of `name` does not matter. The schema lives in `arena`.
base::Result<doc::Value> JsonSchema(std::string_view name,
                                    std::span<const project::ConfigKey> config_keys,
                                    base::Arena& arena);

}  // namespace portcullis::editor

#endif  // PORTCULLIS_EDITOR_JSON_SCHEMAS_H_
