// `schema` prints a JSON Schema for editors. Without an argument, it lists the names of all
// schemas.

#include <cstdio>
#include <string>

#include "cli/args/settings.h"
#include "cli/commands/commands.h"
#include "editor/json_schemas.h"
#include "report/output.h"

namespace portcullis::cli {

int RunSchema(const Args& args) {
  if (args.schema_name.empty()) {
    for (const std::string& name : editor::SchemaNames()) std::puts(name.c_str());
    return kExitClean;
  }
  base::Arena arena;
  const auto schema = editor::JsonSchema(args.schema_name, args.settings->keys(), arena);
  if (!schema.ok()) {
    report::PrintLine("error: " + schema.error().message + ": " + schema.error().hint, stderr);
    return kExitInput;
  }
  PrintMachineDocument(args, *schema);
  return kExitClean;
}

}  // namespace portcullis::cli
