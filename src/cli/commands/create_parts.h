#ifndef PORTCULLIS_CLI_COMMANDS_CREATE_PARTS_H_
#define PORTCULLIS_CLI_COMMANDS_CREATE_PARTS_H_

// Declares the parts of `create` that read or write more than one file.

#include <string>

#include "base/arena.h"
#include "base/error.h"
#include "cli/args/args.h"
#include "doc/value.h"

namespace portcullis::cli {

// Implements `create policy`: writes an example policy and its test into a directory. It never
// overwrites a file.
base::Result<void> WriteExamplePolicy(const CreateArgs& args);

// Returns the kind of the policy that `create exception --policy NAME` means. It looks among the
// policies of portcullis.yaml, or else below the working directory. If it finds none of that name,
// the kind is ValidatingPolicy. It fails if the name is ambiguous, or that of a classic policy.
base::Result<std::string> FindKindOfPolicy(const std::string& name, const Args& args);

// Implements `create test`: returns `test` with the results that its policies currently give. It
// writes the mutated and generated objects next to the file of `-o`. If a file that the test names
// is missing, it returns `test` unchanged.
base::Result<doc::Value> WithCurrentResults(const doc::Value& test, const Args& args,
                                            base::Arena& arena);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_CREATE_PARTS_H_
