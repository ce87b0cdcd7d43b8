#ifndef PORTCULLIS_CLI_COMMANDS_WEBHOOK_INPUTS_H_
#define PORTCULLIS_CLI_COMMANDS_WEBHOOK_INPUTS_H_

// `webhooks check` and `webhooks route` take whole rendered charts, and skip the objects that they
// do not need. This keeps them from skipping a configuration with a mistake in its type. Pure.

#include <optional>

#include "base/error.h"
#include "input/document.h"

namespace portcullis::cli {

// What to report if `document`, which is no webhook configuration, was probably meant to be one.
std::optional<base::Error> MistypedConfiguration(const input::Document& document,
                                                 const schema::TypeTable& types);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_WEBHOOK_INPUTS_H_
