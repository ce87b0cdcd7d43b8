#ifndef PORTCULLIS_MISTAKES_EXCEPTION_EXPIRY_H_
#define PORTCULLIS_MISTAKES_EXCEPTION_EXPIRY_H_

// Returns the warning that `check` and `scan` give if a PolicyException has expired, expires within
// 14 days, or never expires because its TTL label is invalid. It has no side effects.

#include <cstdint>
#include <optional>

#include "base/error.h"
#include "input/document.h"

namespace portcullis::mistakes {

struct Expiry {
  base::Error warning;
  // True if the exception still works. Such a warning must not fail a run, because it arises
  // without any change to the repository.
  bool is_coming = false;
};

std::optional<Expiry> ExpiryWarning(const input::Document& exception, std::int64_t now_ns);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_EXCEPTION_EXPIRY_H_
