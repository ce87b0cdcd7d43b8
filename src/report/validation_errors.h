#ifndef PORTCULLIS_REPORT_VALIDATION_ERRORS_H_
#define PORTCULLIS_REPORT_VALIDATION_ERRORS_H_

// Classifies the errors of the API server's validation, which are all reported under one policy
// name. Grouping, SARIF rules and baselines need to tell them apart. All functions are pure.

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
  policy::TextPair property;  // the result property `reason`, with the error's name
  std::string_view title;
  std::string_view help;
};
const ValidationErrorInfo& InfoOf(ValidationError error);

bool IsValidationFailure(const policy::ResultRow& row);
// Returns the type of error that the row's `reason` property names, or kInvalid if it has none.
ValidationError ValidationErrorOf(const policy::ResultRow& row);

// Returns the message without the offending value and without list indexes. The result is the same
// wherever the same mistake is made.
std::string WhatIsWrong(std::string_view message);

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_VALIDATION_ERRORS_H_
