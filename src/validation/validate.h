#ifndef PORTCULLIS_VALIDATION_VALIDATE_H_
#define PORTCULLIS_VALIDATION_VALIDATE_H_

// The validation that the API server runs between mutating and validating admission
// (docs/validate.md). Pure and thread-safe; results live in the arena.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"
#include "schema/schema.h"

namespace portcullis::validation {

enum class Reason : std::uint8_t {
  kInvalid,
  kTypeInvalid,
  kRequired,
  kForbidden,
  kNotSupported,
  kDuplicate,
  kNotFound,
  kTooLong,
  kTooMany
};

struct FieldError {
  Reason reason = Reason::kInvalid;
  std::string_view field;    // as the server names it; empty for the whole object
  std::string_view message;  // `Invalid value: 0: must be between 1 and 65535, inclusive`
  std::string_view source;   // the path in the manifest, for doc::ParsePath

  // "field: message"
  std::string ToString() const;
};

// How many of the server's rules were applied.
enum class RulesApplied : std::uint8_t {
  kNone,     // validation did not run, or the kind has no schema
  kPartial,  // metadata only
  kFull,
};

struct Result {
  RulesApplied coverage = RulesApplied::kNone;
  std::span<const FieldError> errors;
};

// `object` is defaulted and completed (apiserver::CompleteForValidation). `old` is the stored
// object on UPDATE, otherwise null. Type errors in built-in kinds are left to
// apiserver::CheckDecode.
Result Validate(const doc::Value& object, const doc::Value& old, const schema::TypeTable& types,
                base::Arena& arena);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_VALIDATE_H_
