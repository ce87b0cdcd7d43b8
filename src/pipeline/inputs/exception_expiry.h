#ifndef PORTCULLIS_CLI_RUN_EXCEPTION_EXPIRY_H_
#define PORTCULLIS_CLI_RUN_EXCEPTION_EXPIRY_H_

// The warning of `check` and `scan` about a PolicyException that has expired, or will within 14
// days. Pure.

#include <cstdint>
#include <optional>

#include "base/error.h"
#include "input/document.h"

namespace portcullis::cli {

std::optional<base::Error> ExpiryWarning(const input::Document& exception, std::int64_t now_ns);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_RUN_EXCEPTION_EXPIRY_H_
