#ifndef PORTCULLIS_REPORT_VALIDATION_ERRORS_H_
#define PORTCULLIS_REPORT_VALIDATION_ERRORS_H_

// The API server's validation reports as one policy. These functions tell its errors apart, for
// grouping, for SARIF rules and for baselines. Pure.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "policy/common/verdict.h"

namespace portcullis::report {

inline constexpr std::string_view kValidationPolicyName = "api-validation";

enum class ValidationError : std::uint8_t {
  kInvalid,
  kWrongType,
  kRequired,
  kForbidden,
  kUnsupported,
  kDuplicate,
  kNotFound,
  kTooLarge,
  kUnknownField,
  kUnknownKind,
  kUndecodable,   // nothing else of the object was checked
  kRulesSkipped,  // other errors kept the rules of a CRD from running
};

struct ValidationErrorInfo {
  policy::TextPair property;  // `reason`, and the name of the kind of error
  std::string_view title;
  std::string_view help;
};
const ValidationErrorInfo& InfoOf(ValidationError error);

bool IsValidationFailure(const policy::ResultRow& row);
// By the row's `reason` property; kInvalid without one.
ValidationError ValidationErrorOf(const policy::ResultRow& row);

// The message without the offending value and without list positions. It is the same wherever the
// same mistake is made.
std::string WhatIsWrong(std::string_view message);

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_VALIDATION_ERRORS_H_
