#include "report/validation_errors.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <string>
#include <string_view>

#include "policy/common/family.h"

namespace portcullis::report {
namespace {

// The entries must be in the order of the enum ValidationError.
constexpr ValidationErrorInfo kValidationErrors[] = {
    {{"reason", "invalid-value"},
     "Invalid value",
     "The value breaks a rule of its kind, so the API server rejects the object. The message says "
     "which rule."},
    {{"reason", "wrong-type"},
     "Value of the wrong type",
     "The schema of the custom resource asks for another type or format. Check the quotes and the "
     "indentation."},
    {{"reason", "required-field"},
     "Required field is missing",
     "The API server rejects the object without this field. Add it."},
    {{"reason", "forbidden-field"},
     "Field is not allowed here",
     "The field conflicts with another one, or may not change. Remove it, or change the other."},
    {{"reason", "unsupported-value"},
     "Unsupported value",
     "The field takes one of a fixed set of values, which the message lists."},
    {{"reason", "duplicate-value"},
     "Duplicate value",
     "The items of this list must be unique. Remove or rename one of them."},
    {{"reason", "not-found"},
     "Reference to something that is not defined",
     "The field names a part of the same object, such as a volume, that does not exist."},
    {{"reason", "too-large"},
     "Value is too long, or has too many items",
     "The value exceeds the limit that the message gives."},
    {{"reason", "unknown-field"},
     "Unknown field",
     "The kind has no such field, so kubectl apply rejects the object. Check the spelling and the "
     "indentation."},
    {{"reason", "unknown-kind"},
     "Kind or API version is not served",
     "The cluster does not serve this kind in this apiVersion. It may be misspelled or removed."},
    {{"reason", "undecodable"},
     "Object cannot be decoded",
     "A value has the wrong type or form, such as a quoted number. Other errors of the object "
     "appear once this one is fixed."},
    {{"reason", "rules-skipped"},
     "Validation rules were not run",
     "The rules of the CRD run only once the other errors of the object are fixed."},
};

// Returns the length of the quoted, bracketed or plain value at the start of the text.
std::size_t QuotedValueLength(std::string_view text) {
  int depth = 0;
  bool is_quoted = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '"') {
      is_quoted = !is_quoted;
    } else if (is_quoted) {
      if (c == '\\') ++i;
    } else if (c == '{' || c == '[') {
      ++depth;
    } else if (c == '}' || c == ']') {
      --depth;
    } else if (depth == 0 && text.substr(i).starts_with(": ")) {
      return i;
    }
  }
  return text.size();
}

}  // namespace

const ValidationErrorInfo& InfoOf(ValidationError error) {
  return kValidationErrors[static_cast<std::size_t>(error)];
}

bool IsValidationFailure(const policy::ResultRow& row) {
  return row.outcome == policy::Outcome::kFail && row.policy != nullptr &&
         row.policy->kind.empty() && row.policy->name == kValidationPolicyName;
}

ValidationError ValidationErrorOf(const policy::ResultRow& row) {
  for (std::size_t i = 0; i < std::size(kValidationErrors); ++i) {
    if (std::ranges::count(row.properties, kValidationErrors[i].property) != 0)
      return static_cast<ValidationError>(i);
  }
  return ValidationError::kInvalid;
}

std::string WhatIsWrong(std::string_view message) {
  std::string text(message);
  for (const std::string_view mark :
       {"Unsupported value: ", "Duplicate value: ", "Not found: ", "Invalid value: "}) {
    const std::size_t at = text.find(mark);
    if (at == std::string::npos) continue;
    const std::size_t value = at + mark.size();
    const std::string_view rest = std::string_view(text).substr(value);
    // An error from a CRD's rule on a map or list may contain no value, so remove only text that
    // looks like one.
    if (mark != "Invalid value: " || rest.find_first_of("\"{[-0123456789") == 0) {
      const std::size_t length = QuotedValueLength(rest);
      if (length != rest.size() || mark != "Invalid value: ") text.erase(value, length);
    }
    break;
  }
  for (std::size_t at = text.find('['); at != std::string::npos; at = text.find('[', at + 1)) {
    const std::size_t end = text.find_first_not_of("0123456789", at + 1);
    if (end != std::string::npos && text[end] == ']') text.erase(at + 1, end - at - 1);
  }
  return text;
}

}  // namespace portcullis::report
