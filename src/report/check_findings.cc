#include "report/check_findings.h"

#include <string_view>
#include <utility>

#include "report/findings.h"

namespace portcullis::report {
namespace {

// Returns the stand-in policy, named "check", under which these findings are reported.
const policy::PolicyInfo& CheckPolicy() {
  static const policy::PolicyInfo kInfo = [] {
    policy::PolicyInfo info;
    info.name = "check";
    return info;
  }();
  return kInfo;
}

struct CheckRule {
  std::string_view name;
  std::string_view title;
};

CheckRule CheckRuleOf(const Diagnostic& diagnostic) {
  using base::ErrorCode;
  const ErrorCode code = diagnostic.error.code;
  if (code == ErrorCode::kUnknownField) return {"unknown-field", "Unknown field"};
  if (code == ErrorCode::kNotFound) return {"not-found", "Reference to something that is missing"};
  if (diagnostic.severity == Severity::kWarning) return {"likely-mistake", "Likely mistake"};
  switch (code) {
    case ErrorCode::kSyntax:
      return {"syntax", "Syntax error"};
    case ErrorCode::kRequired:
      return {"required-field", "Required field is missing"};
    case ErrorCode::kDuplicate:
      return {"duplicate-value", "Duplicate value"};
    case ErrorCode::kUnsupported:
      return {"unsupported-value", "Unsupported value"};
    case ErrorCode::kForbidden:
      return {"forbidden-field", "Field is not allowed here"};
    case ErrorCode::kTooMany:
    case ErrorCode::kResourceLimit:
      return {"too-large", "Value is too long, or has too many items"};
    default:
      return {"invalid-value", "Invalid value or expression"};
  }
}

}  // namespace

bool IsCheckFinding(const Result& result) {
  return result.info().kind.empty() && result.info().name == CheckPolicy().name;
}

void WriteCheckFindings(std::span<const Diagnostic> diagnostics, std::string counts,
                        Writer& writer) {
  Summary summary;
  summary.line = std::move(counts);
  for (const Diagnostic& diagnostic : diagnostics) {
    const base::Error& error = diagnostic.error;
    // An error without a line, such as a missing file, cannot be annotated, so it stays a plain
    // diagnostic.
    if (error.span.file.empty() || error.span.line == 0) {
      writer.Add(diagnostic);
      continue;
    }
    const bool is_error = diagnostic.severity == Severity::kError;
    const CheckRule rule = CheckRuleOf(diagnostic);
    const PolicyTexts texts{std::string(rule.title), {}};
    const std::string message = DiagnosticMessage(error);
    ResourceResults results;
    results.file = error.span.file;
    Result& result = results.results.emplace_back();
    result.policy = &CheckPolicy();
    result.rule = rule.name;
    result.outcome = is_error ? policy::Outcome::kFail : policy::Outcome::kWarn;
    result.action = is_error ? "" : "Warn";
    result.message = message;
    result.policy_path = error.path;
    result.place = error.span;
    result.texts = &texts;
    summary.Count(result.outcome);
    writer.Add(results);
  }
  writer.Finish(summary);
}

}  // namespace portcullis::report
