#ifndef PORTCULLIS_VALIDATION_VALIDATE_H_
#define PORTCULLIS_VALIDATION_VALIDATE_H_

// Reproduces the validation that the API server runs between mutating and validating admission
// (docs/validate.md). It does no I/O and is thread-safe. Results live in the caller's arena.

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
  kTooMany,
  kTooShort,
  kTooFew
};

struct FieldError {
  Reason reason = Reason::kInvalid;
  // The field's path as the API server names it. It is empty for an error about the whole object.
  std::string_view field;
  // The message without the field, such as `Invalid value: 0: must be between 1 and 65535,
  // inclusive`.
  std::string_view message;
  std::string_view source;  // the path in the manifest, for doc::ParsePath
  // True for the notice that other errors kept a CRD's validation rules from running.
  bool skips_rules = false;

  // Formats the error as "field: message".
  std::string ToString() const;
};

// Says how completely an object was checked against the API server's rules.
enum class RulesApplied : std::uint8_t {
  kNone,     // validation did not run, or the kind has no schema
  kPartial,  // only some rules ran, often just those for metadata
  kFull,
};

struct Result {
  RulesApplied coverage = RulesApplied::kNone;
  std::span<const FieldError> errors;
};

// Validates `object`, which must already be defaulted and completed by
// apiserver::CompleteForValidation. `old` is the stored object on UPDATE, and otherwise null. Type
// errors in built-in kinds are left to apiserver::CheckDecode.
Result Validate(const doc::Value& object, const doc::Value& old, const schema::TypeTable& types,
                base::Arena& arena);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_VALIDATE_H_
