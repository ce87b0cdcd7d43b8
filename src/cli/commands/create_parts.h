#ifndef PORTCULLIS_CLI_COMMANDS_CREATE_PARTS_H_
#define PORTCULLIS_CLI_COMMANDS_CREATE_PARTS_H_

// The parts of `create` that read or write more than one file.

#include "base/arena.h"
#include "base/error.h"
#include "cli/args/args.h"
#include "doc/value.h"

namespace portcullis::cli {

// `create policy`: writes an example and its test into a directory. Overwrites nothing.
base::Result<void> WriteExamplePolicy(const CreateArgs& args);

// `create test`: the test with the results that its policies give today. Beside `-o` it writes the
// objects that they change or generate. The test stays as it is if one of its files is missing.
base::Result<doc::Value> WithCurrentResults(const doc::Value& test, const Args& args,
                                            base::Arena& arena);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_CREATE_PARTS_H_
