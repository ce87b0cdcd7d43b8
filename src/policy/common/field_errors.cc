#include "policy/common/field_errors.h"

#include <algorithm>

#include "base/error.h"
#include "base/shorten.h"
#include "go/text.h"
#include "schema/names.h"

namespace portcullis::policy {
namespace {

std::string_view CauseReason(base::ErrorCode code) {
  switch (code) {
    case base::ErrorCode::kRequired:
      return "FieldValueRequired";
    case base::ErrorCode::kDuplicate:
      return "FieldValueDuplicate";
    case base::ErrorCode::kUnsupported:
      return "FieldValueNotSupported";
    case base::ErrorCode::kForbidden:
      return "FieldValueForbidden";
    case base::ErrorCode::kTooMany:
      return "FieldValueTooMany";
    case base::ErrorCode::kResourceLimit:
      return "FieldValueTooLong";
    case base::ErrorCode::kInternal:
      return "InternalError";
    default:
      return "FieldValueInvalid";
  }
}

std::string WithDetail(std::string text, std::string_view detail) {
  if (!detail.empty()) {
    text += ": ";
    text += detail;
  }
  return text;
}

}  // namespace

void FieldErrors::Required(std::string path, std::string_view detail) {
  errors_.emplace_back(base::ErrorCode::kRequired, WithDetail("Required value", detail),
                       std::move(path));
}

void FieldErrors::Invalid(std::string path, std::string_view value, std::string_view detail) {
  InvalidJson(std::move(path), go::GoQuote(value.substr(0, LongestShownValue())), detail);
}

void FieldErrors::InvalidJson(std::string path, std::string_view json, std::string_view detail) {
  const std::string shown = base::Shortened(json, LongestShownValue());
  shown_bytes_ += shown.size();
  errors_.emplace_back(base::ErrorCode::kInvalid, WithDetail("Invalid value: " + shown, detail),
                       std::move(path));
}

// Many errors can quote the same long value, such as a template with many wrong placeholders.
std::size_t FieldErrors::LongestShownValue() const {
  return shown_bytes_ < base::kLongestText ? base::kLongestText : base::kLongestShownPath;
}

void FieldErrors::Unsupported(std::string path, std::string_view value,
                              const std::vector<std::string_view>& supported) {
  // Go parity: values of enumerated types are shown as JSON, the supported ones quoted.
  std::string text = "Unsupported value: ";
  go::AppendGoJsonString(text, value);
  text += ": supported values: ";
  for (std::size_t i = 0; i < supported.size(); ++i) {
    if (i != 0) text += ", ";
    go::AppendGoQuote(text, supported[i]);
  }
  errors_.emplace_back(base::ErrorCode::kUnsupported, std::move(text), std::move(path));
}

void FieldErrors::Duplicate(std::string path, std::string_view value) {
  errors_.emplace_back(base::ErrorCode::kDuplicate, "Duplicate value: " + go::GoQuote(value),
                       std::move(path));
}

void FieldErrors::TooMany(std::string path, std::size_t count, std::size_t limit) {
  errors_.emplace_back(base::ErrorCode::kTooMany,
                       "Too many: " + std::to_string(count) + ": must have at most " +
                           std::to_string(limit) + " items",
                       std::move(path));
}

void FieldErrors::TooLong(std::string path, std::size_t limit) {
  errors_.emplace_back(base::ErrorCode::kResourceLimit,
                       "Too long: may not be more than " + std::to_string(limit) + " bytes",
                       std::move(path));
}

void FieldErrors::Forbidden(std::string path, std::string_view detail) {
  errors_.emplace_back(base::ErrorCode::kForbidden, WithDetail("Forbidden", detail),
                       std::move(path));
}

void FieldErrors::Internal(std::string path, std::string_view detail) {
  errors_.emplace_back(base::ErrorCode::kInternal, WithDetail("Internal error", detail),
                       std::move(path));
}

void FieldErrors::Refused(std::string path, std::string text, std::string hint) {
  base::Error error(base::ErrorCode::kRefused, std::move(text), std::move(path));
  error.hint = std::move(hint);
  errors_.push_back(std::move(error));
}

void FieldErrors::PlaceLast(std::string path) {
  PC_CHECK(!errors_.empty());
  base::Error& last = errors_.back();
  if (last.path == path) return;
  last.message = last.path + ": " + last.message;
  last.code = base::ErrorCode::kRefused;
  last.path = std::move(path);
}

Status FieldErrors::ToStatus(std::string_view kind, std::string_view group, std::string_view name,
                             base::Arena& arena) const {
  PC_CHECK(!errors_.empty());
  Status status;
  status.code = 422;
  status.reason = "Invalid";
  status.name = arena.CopyString(name);
  status.group = arena.CopyString(group);
  status.kind = arena.CopyString(kind);
  std::string message =
      std::string(kind) + "." + std::string(group) + " " + go::GoQuote(name) + " is invalid: ";
  // Equal errors are said once.
  std::vector<std::string> texts;
  auto* causes = arena.AllocateArray<StatusCause>(errors_.size());
  for (const base::Error& error : errors_) {
    std::string text = error.path + ": " + error.message;
    if (std::find(texts.begin(), texts.end(), text) != texts.end()) continue;
    causes[texts.size()] = {CauseReason(error.code), arena.CopyString(error.message),
                            arena.CopyString(error.path)};
    texts.push_back(std::move(text));
  }
  status.causes = {causes, texts.size()};
  if (texts.size() > 1) message += '[';
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (i != 0) message += ", ";
    message += texts[i];
  }
  if (texts.size() > 1) message += ']';
  status.message = arena.CopyString(message);
  return status;
}

void CheckObjectName(const doc::Value& object, FieldErrors& errors) {
  const doc::Value* metadata = doc::Member(object, "metadata");
  const auto text = [&](std::string_view name) {
    return metadata == nullptr || !metadata->is_map() ? std::string_view()
                                                      : metadata->StringAt(name);
  };
  const std::string_view name = text("name");
  if (name.empty() && text("generateName").empty()) {
    return errors.Required("metadata.name", "name or generateName is required");
  }
  if (name.empty()) return;
  for (const std::string& message : schema::ValidateDns1123Subdomain(name)) {
    errors.Invalid("metadata.name", name, message);
  }
}

std::string Child(std::string_view path, std::string_view name) {
  std::string out(path);
  if (!out.empty()) out += '.';
  out += name;
  return out;
}

std::string Index(std::string_view path, std::size_t index) {
  return std::string(path) + "[" + std::to_string(index) + "]";
}

std::string_view ItemPath(std::string_view list, std::size_t index, std::string_view member,
                          base::Arena& arena) {
  return arena.Join({list, "[", std::to_string(index), "].", member});
}

bool ReportFindings(const doc::FieldFindings& findings, const SourceDocument& document,
                    LoadMode mode, std::string_view refusal, base::Arena& arena,
                    LoadReport& report) {
  if (!findings.errors.empty() && !report.refusal) {
    Status status;
    status.code = 400;
    status.reason = "BadRequest";
    status.message = arena.CopyString(refusal.empty() ? findings.errors.front().message : refusal);
    status.has_details = false;
    report.refusal = status;
  }
  for (base::Error error : findings.errors) {
    error.span = document.span;
    report.errors.push_back(std::move(error));
  }
  for (std::size_t i = 0; i < findings.unknown.size(); ++i) {
    const std::string& path = findings.unknown[i];
    const std::string text = "unknown field \"" + path + "\"";
    if (mode != LoadMode::kStrict) {
      report.warnings.push_back(text);
      report.unknown_field_warnings.push_back(text);
      continue;
    }
    base::Error error(base::ErrorCode::kUnknownField, text, path);
    error.span = document.span;
    if (!findings.hints[i].empty()) error.hint = "did you mean \"" + findings.hints[i] + "\"?";
    report.errors.push_back(std::move(error));
  }
  return report.errors.empty();
}

}  // namespace portcullis::policy
