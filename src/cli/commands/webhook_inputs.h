#ifndef PORTCULLIS_CLI_COMMANDS_WEBHOOK_INPUTS_H_
#define PORTCULLIS_CLI_COMMANDS_WEBHOOK_INPUTS_H_

// `webhooks check` and `webhooks route` accept whole rendered charts, and skip the objects that
// they do not need. This check keeps them from skipping a webhook configuration with a wrong
// apiVersion or kind. It has no side effects.

#include <optional>

#include "base/error.h"
#include "input/document.h"

namespace portcullis::cli {

// Returns an error if `document`, which is not a webhook configuration, was probably meant to be
// one.
std::optional<base::Error> MistypedConfiguration(const input::Document& document,
                                                 const schema::TypeTable& types);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_WEBHOOK_INPUTS_H_
