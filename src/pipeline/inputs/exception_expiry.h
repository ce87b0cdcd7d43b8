#ifndef PORTCULLIS_PIPELINE_INPUTS_EXCEPTION_EXPIRY_H_
#define PORTCULLIS_PIPELINE_INPUTS_EXCEPTION_EXPIRY_H_

// The warning of `check` and `scan` about a PolicyException that has expired, or will within 14
// days, or never will because its TTL label means nothing. Pure.

#include <cstdint>
#include <optional>

#include "base/error.h"
#include "input/document.h"

namespace portcullis::pipeline {

std::optional<base::Error> ExpiryWarning(const input::Document& exception, std::int64_t now_ns);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_EXCEPTION_EXPIRY_H_
