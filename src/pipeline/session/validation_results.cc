// Turns the errors of the API server's own validation into results of a built-in policy, so that
// output formats, baselines and inline ignores apply to them. It drops errors that may be due to an
// encrypted value or an unknown Flux variable, and reports kinds that have no schema.

#include "pipeline/session/validation_results.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/count_text.h"
#include "base/join.h"
#include "base/text.h"
#include "baseline/digests.h"
#include "baseline/stored_wording.h"
#include "doc/path.h"
#include "engine/validate_object.h"
#include "json/json.h"
#include "project/config/schema_locations.h"
#include "report/findings.h"
#include "report/validation_errors.h"
#include "world/object_checks.h"

namespace portcullis::pipeline {
namespace {

using report::ValidationError;
using validation::FieldError;
using validation::RulesApplied;

ValidationError KindOfError(const FieldError& error) {
  using validation::Reason;
  if (error.skips_rules) return ValidationError::kRulesSkipped;
  constexpr std::pair<Reason, ValidationError> kKinds[] = {
      {Reason::kTypeInvalid, ValidationError::kWrongType},
      {Reason::kRequired, ValidationError::kRequired},
      {Reason::kForbidden, ValidationError::kForbidden},
      {Reason::kNotSupported, ValidationError::kUnsupported},
      {Reason::kDuplicate, ValidationError::kDuplicate},
      {Reason::kNotFound, ValidationError::kNotFound},
      {Reason::kTooLong, ValidationError::kTooLarge},
      {Reason::kTooMany, ValidationError::kTooLarge}};
  for (const auto& [reason, kind] : kKinds) {
    if (reason == error.reason) return kind;
  }
  return ValidationError::kInvalid;
}

// Returns true if the real value of a Flux variable could make the error go away.
bool DependsOn(const FieldError& error, const project::UnknownField& field,
               std::span<const FieldError> all) {
  const doc::Path source = doc::ParsePath(error.source).value_or({});
  const doc::Path& path = field.path;
  const auto shared =
      static_cast<std::size_t>(std::ranges::mismatch(source, path).in1 - source.begin());
  const auto is_under = [&](const char* name) {
    return std::ranges::count(path, doc::PathStep(name)) != 0;
  };
  if (shared == std::min(source.size(), path.size()) || error.message.contains("${")) return true;
  if (error.reason == validation::Reason::kNotFound)
    return is_under("volumes") || is_under("volumeClaimTemplates");
  if (is_under("stringData")) return source.back() == path.back();
  // Validation may compare a placeholder with a neighboring field, such as a resource request with
  // its limit. That applies to non-strings, and to strings with a required format.
  const bool is_constrained =
      !field.is_string || std::ranges::count(all, doc::RenderPath(path), &FieldError::source) != 0;
  const std::size_t reach = is_under("limits") || is_under("requests") ? 2 : 1;
  return is_constrained && shared + reach >= path.size() && source.size() == path.size();
}

void DropUncertainErrors(const ManifestFindings& findings, validation::Result& result,
                         base::Arena& arena) {
  if (!input::IsEncrypted(findings.document.root) && findings.unknown.empty()) return;
  base::ArenaVector<FieldError> kept{base::ArenaAllocator<FieldError>(arena)};
  for (const FieldError& error : result.errors) {
    if (!IsUncertain(error, findings.document, findings.unknown, result.errors))
      kept.push_back(error);
  }
  result = {std::min(result.coverage, RulesApplied::kPartial), {kept.data(), kept.size()}};
}

// Returns a type error or an unknown field that only the mutated manifest has, or an empty string
// if there is none.
std::string NewDecodeError(const doc::Value& written, const doc::Value& mutated,
                           const schema::TypeTable& types) {
  const world::ChangedObjectCheck after = world::CheckChangedObject(mutated, types);
  if (after.refusal.empty() && after.dropped.empty()) return {};
  const world::ChangedObjectCheck before = world::CheckChangedObject(written, types);
  if (before.refusal.empty() && !after.refusal.empty()) return after.refusal;
  if (after.dropped.size() <= before.dropped.size()) return {};
  return *std::ranges::mismatch(after.dropped, before.dropped).in1;
}

// Warns about node ports outside the default range. This is not an error, because a cluster can
// configure another range.
void WarnOfNodePorts(const input::Document& document, DiagnosticSink& sink) {
  const doc::Value* spec = document.written.Find("spec");
  if (document.kind != "Service" || document.api_version != "v1" || spec == nullptr) return;
  const std::span<const doc::Value> ports = doc::Items(*spec, "ports");
  for (std::size_t i = 0; i < ports.size(); ++i) {
    const doc::Value* port = ports[i].Find("nodePort");
    const std::int64_t number = port != nullptr && port->is_int() ? port->as_int() : 0;
    if (number == 0 || (number >= 30'000 && number <= 32'767)) continue;
    base::Error warning(base::ErrorCode::kInvalid,
                        std::to_string(number) + " is outside the default range, 30000-32767",
                        "spec.ports[" + std::to_string(i) + "].nodePort");
    warning.span = document.LocateField(warning.path);
    sink.Warning(warning);
  }
}

// Returns the field's value as reports show it, or an empty string if the field is not set. A long
// string becomes `"..."` and is not truncated, because part of a secret could not be masked.
std::string ValueText(const doc::Value& object, std::string_view path) {
  constexpr std::size_t kLongest = 100;
  const auto steps = doc::ParsePath(path);
  const doc::Value* value = path.empty() || !steps.ok() ? nullptr : doc::Lookup(object, *steps);
  if (value == nullptr || value->is_null()) return {};
  if (value->is_map() && value->size() != 0) return "{...}";
  if (value->is_list() && value->size() != 0) return "[...]";
  if (value->is_string() && value->size() > kLongest) return "\"...\"";
  return json::ToString(*value);
}

// Returns true if no additional CRD could make a cluster serve this document's unknown kind.
bool CannotBeServed(const input::Document& document, const schema::TypeTable& types) {
  const std::string_view group = schema::ParseApiVersion(document.api_version).group;
  return !group.contains('.') || types.PreferredKind(group, document.kind) != nullptr;
}

}  // namespace

const policy::PolicyInfo& ValidationPolicy() {
  static const policy::PolicyInfo info = [] {
    policy::PolicyInfo made;
    made.name = report::kValidationPolicyName;
    made.severity = "critical";  // --severity never hides an object that cannot be deployed
    return made;
  }();
  return info;
}

bool IsUncertain(const FieldError& error, const input::Document& document,
                 std::span<const project::UnknownField> unknown, std::span<const FieldError> all) {
  if (input::IsEncrypted(document.root) &&
      (!error.source.starts_with("metadata") || error.message.contains("ENC[")))
    return true;
  return std::ranges::any_of(
      unknown, [&](const project::UnknownField& field) { return DependsOn(error, field, all); });
}

policy::ResultRow ValidationFailure(const FieldError& error, const doc::Value& object,
                                    base::Arena& arena) {
  policy::ResultRow row;
  row.policy = &ValidationPolicy();
  row.properties = {&report::InfoOf(KindOfError(error)).property, 1};
  row.outcome = policy::Outcome::kFail;
  row.action = "Deny";
  row.message = arena.CopyString(error.ToString());
  row.path = arena.CopyString(error.source);
  row.value = arena.CopyString(ValueText(object, error.source));
  return row;
}

void AddValidationRows(const Options& options, const ManifestFindings& findings,
                       const schema::TypeTable& types, engine::ManifestResult& result,
                       base::Arena& arena) {
  DropUncertainErrors(findings, result.answer.validation, arena);
  const bool is_strict = options.apply.validate == ValidateMode::kStrict;
  if (!is_strict && !findings.pod_path) return;
  const input::Document& document = findings.document;
  const doc::Value& object = result.changed ? result.object : document.root;
  base::ArenaVector<policy::ResultRow> rows(result.answer.rows.begin(), result.answer.rows.end(),
                                            base::ArenaAllocator<policy::ResultRow>(arena));
  if (!is_strict) {
    for (const FieldError& error : result.answer.validation.errors) {
      const doc::Path path = doc::ParsePath(error.source).value_or({});
      if (std::ranges::mismatch(path, *findings.pod_path).in2 == findings.pod_path->end())
        rows.push_back(ValidationFailure(error, object, arena));
    }
    result.answer.rows = {rows.data(), rows.size()};
    return;
  }
  const auto add = [&](policy::Outcome outcome, std::string_view message, std::string_view path,
                       ValidationError kind = ValidationError::kInvalid) {
    policy::ResultRow& row = rows.emplace_back();
    if (outcome == policy::Outcome::kFail) row.properties = {&report::InfoOf(kind).property, 1};
    row.policy = &ValidationPolicy();
    row.outcome = outcome;
    row.action = "Deny";
    row.message = arena.CopyString(message);
    row.path = arena.CopyString(path);
    row.value = arena.CopyString(ValueText(object, path));
  };
  std::erase_if(findings.problems, [&](const input::Diagnostic& problem) {
    const base::Error& error = problem.error;
    const bool rejected = problem.severity == input::Severity::kError
                              ? options.evaluation.judges_documents
                              : error.code == base::ErrorCode::kNotFound &&
                                    (error.path == "kind" || error.path == "apiVersion") &&
                                    CannotBeServed(document, types);
    if (rejected)
      add(policy::Outcome::kFail,
          error.message + (error.hint.empty() ? "" : " (" + error.hint + ")"), error.path,
          error.code == base::ErrorCode::kNotFound ? ValidationError::kUnknownKind
                                                   : ValidationError::kUndecodable);
    return rejected;
  });
  std::erase_if(findings.server_warnings, [&](const apiserver::Warning& warning) {
    if (!warning.unknown_field || input::IsEncrypted(document.root)) return false;
    add(policy::Outcome::kFail, warning.text, *warning.unknown_field,
        ValidationError::kUnknownField);
    return true;
  });
  for (const FieldError& error : result.answer.validation.errors)
    rows.push_back(ValidationFailure(error, object, arena));
  if (result.changed) {
    const std::string rejection = NewDecodeError(document.root, result.object, types);
    if (!rejection.empty()) add(policy::Outcome::kFail, "after mutation: " + rejection, "");
  }
  if (options.evaluation.judges_documents && rows.empty()) {
    const RulesApplied coverage = result.answer.validation.coverage;
    if (coverage == RulesApplied::kFull) {
      add(policy::Outcome::kPass, "", "");
    } else {
      add(policy::Outcome::kSkip,
          coverage == RulesApplied::kNone ? "no schema" : "partially validated", "");
    }
  }
  result.answer.rows = {rows.data(), rows.size()};
}

std::string WithdrawRepairableErrors(
    const std::function<std::string(const project::InvalidField&)>& repairer_of,
    engine::ManifestResult& result, base::Arena& arena) {
  std::span<const FieldError>& errors = result.answer.validation.errors;
  if (errors.empty() && std::ranges::none_of(result.answer.rows, report::IsValidationFailure))
    return {};
  std::string repairer;
  const auto is_repairable = [&](ValidationError kind, std::string_view path) {
    // This notice comes after all real errors, and is withdrawn if any of them was.
    if (kind == ValidationError::kRulesSkipped) return !repairer.empty();
    if (kind == ValidationError::kUnknownField || kind == ValidationError::kUnknownKind)
      return false;
    const auto steps = doc::ParsePath(path);
    if (!steps.ok() || (kind == ValidationError::kUndecodable && steps->empty())) return false;
    const std::string found = repairer_of({*steps, kind == ValidationError::kRequired});
    if (!found.empty()) repairer = found;
    return !found.empty();
  };
  base::ArenaVector<FieldError> kept{base::ArenaAllocator<FieldError>(arena)};
  for (const FieldError& error : errors) {
    if (!is_repairable(KindOfError(error), error.source)) kept.push_back(error);
  }
  base::ArenaVector<policy::ResultRow> rows{base::ArenaAllocator<policy::ResultRow>(arena)};
  for (const policy::ResultRow& row : result.answer.rows) {
    if (!report::IsValidationFailure(row) ||
        !is_repairable(report::ValidationErrorOf(row), row.path))
      rows.push_back(row);
  }
  if (rows.size() != result.answer.rows.size()) {
    policy::ResultRow& skip = rows.emplace_back();
    skip.policy = &ValidationPolicy();
    skip.outcome = policy::Outcome::kSkip;
    skip.action = "Deny";
    skip.message =
        arena.CopyString("not checked: invalid as written, but it may be completed by " + repairer);
  }
  errors = {kept.data(), kept.size()};
  result.answer.rows = {rows.data(), rows.size()};
  return repairer;
}

std::string ValidationDigest(const policy::ResultRow& row, const doc::Value& object) {
  const ValidationError kind = report::ValidationErrorOf(row);
  const bool hides =
      kind == ValidationError::kUndecodable || kind == ValidationError::kRulesSkipped;
  const std::string wrong =
      baseline::InStoredWording(report::WhatIsWrong(row.message), object, row.path);
  return hides ? baseline::ObjectDigest(object, wrong) : baseline::ShortDigest(wrong);
}

std::string NewValidationError(const doc::Value& written, const doc::Value& mutated,
                               const schema::TypeTable& types, base::Arena& arena) {
  const auto errors_of = [&](const doc::Value& object) {
    const auto request = engine::BuildRequest(object, {}, {}, types, arena);
    return request.ok() ? engine::ValidateObject(*request, false, types, arena).errors
                        : std::span<const FieldError>();
  };
  // Compare paths without list indexes, because a mutation may move an item that was already
  // invalid.
  const auto key = [](const FieldError& error) {
    std::string source(error.source);
    std::erase_if(source, base::IsDigit);
    return std::pair(source, error.reason);
  };
  std::map<std::pair<std::string, validation::Reason>, int> known;
  for (const FieldError& error : errors_of(written)) ++known[key(error)];
  for (const FieldError& error : errors_of(mutated)) {
    if (--known[key(error)] < 0) return error.ToString();
  }
  return NewDecodeError(written, mutated, types);
}

std::optional<project::Gap> ValidationNotes::AddGap(const input::Document& document,
                                                    const engine::ManifestResult& result,
                                                    bool has_unknown_values) {
  using project::Gap;
  const RulesApplied reached = result.answer.validation.coverage;
  if (mode_ == ValidateMode::kOff || document.kind.empty() || reached == RulesApplied::kFull ||
      result.answer.object.is_null())
    return std::nullopt;
  const auto [gap, reason] =
      reached == RulesApplied::kNone      ? std::pair(Gap::kSchema, "no schema for ")
      : input::IsEncrypted(document.root) ? std::pair(Gap::kEncrypted, "encrypted ")
                                          : std::pair(Gap::kRules, "not all rules are known for ");
  // Unknown Flux variables are recorded separately, and only if a check may read them.
  if (gap == Gap::kRules && has_unknown_values) return std::nullopt;
  const std::string version(document.api_version);
  record_.AddGap({{gap, version, reason + version + " " + std::string(document.kind)},
                  document.input,
                  report::IdOf(document.root).ToString(),
                  gap == Gap::kSchema ? document.root : doc::Value(),
                  &document,
                  /*is_in_object=*/true});
  return gap;
}

void ValidationNotes::Add(const input::Document& document, const engine::ManifestResult& result) {
  if (mode_ == ValidateMode::kOff || document.kind.empty()) return;
  if (mode_ == ValidateMode::kWarn) {
    for (const FieldError& error : result.answer.validation.errors) {
      const auto reports_it = [&error](const policy::ResultRow& row) {
        return report::IsValidationFailure(row) && row.message == error.ToString();
      };
      if (std::ranges::any_of(result.answer.rows, reports_it)) continue;
      base::Error note(base::ErrorCode::kInvalid,
                       "the API server rejects the object: " + error.ToString());
      note.span = document.LocateField(error.source);
      if (result.changed) note.hint = "this is the object after mutation by the policies";
      sink_.Advice(note);
    }
    return;
  }
  WarnOfNodePorts(document, sink_);
  const bool failed = std::ranges::any_of(result.answer.rows, [](const policy::ResultRow& row) {
    return row.policy == &ValidationPolicy() && row.outcome == policy::Outcome::kFail;
  });
  const RulesApplied coverage = failed ? RulesApplied::kFull : result.answer.validation.coverage;
  checked_any_ = checked_any_ || coverage != RulesApplied::kNone;
  if (const TypeName type(document.api_version, document.kind);
      result.answer.validation.coverage != RulesApplied::kNone) {
    validated_.insert(type);
  } else if (!failed && !unknown_.contains(type)) {
    unknown_.emplace(type, document.LocateField("kind"));
  }
  // A DELETE has no object to validate.
  if (coverage == RulesApplied::kFull || result.answer.object.is_null()) return;
  if (coverage == RulesApplied::kNone && input::IsPolicyRole(document.role))
    has_policy_without_schema_ = true;
  if (coverage == RulesApplied::kNone && named_catalog_.empty())
    named_catalog_ =
        project::CatalogInComment(document.source.text(), document.api_version, document.kind);
  ++(coverage == RulesApplied::kNone ? without_schema_ : partial_)[std::string(document.kind)];
}

// Warns about a kind without a schema whose name is close to that of a validated kind, because it
// is probably misspelled.
void ValidationNotes::WarnOfMisspelledKinds() {
  constexpr std::size_t kMostTypos = 2;
  for (const auto& unknown : unknown_) {
    const TypeName& type = unknown.first;
    const auto near = std::ranges::find_if(validated_, [&type](const TypeName& other) {
      return other != type &&
             base::EditDistance(type.first + type.second, other.first + other.second, kMostTypos) <=
                 kMostTypos;
    });
    if (near == validated_.end()) continue;
    base::Error slip(base::ErrorCode::kNotFound,
                     "there is no schema for " + type.first + " " + type.second);
    slip.span = unknown.second;
    slip.hint = "did you mean " + near->first + " " + near->second + "?";
    sink_.Advice(slip);
  }
}

void ValidationNotes::Finish() {
  const auto note = [](const KindCounts& counts, const char* what) {
    constexpr std::size_t kMostKinds = 8;
    std::vector<std::string> kinds;
    std::size_t total = 0;
    for (const auto& [kind, count] : counts) {
      kinds.push_back(kind + " (" + std::to_string(count) + ")");
      total += count;
    }
    return base::Error(base::ErrorCode::kNotFound, base::CountText(total, "object", "objects") +
                                                       what + base::JoinSome(kinds, kMostKinds));
  };
  if (!partial_.empty()) sink_.Advice(note(partial_, " only partially validated: "));
  if (without_schema_.empty()) return;
  WarnOfMisspelledKinds();
  base::Error missing = note(without_schema_, " not validated, for lack of a schema: ");
  missing.hint = "pass the CRDs with --crd, or use --schemas crds-catalog or --from-cluster";
  if (!named_catalog_.empty())
    missing.hint += "; comments in the files suggest --schemas " + named_catalog_;
  if (has_policy_without_schema_) {
    missing.hint +=
        "; `portcullis crds` prints those of Kyverno's policy kinds, and `portcullis check` checks "
        "the policies themselves";
  }
  sink_.Advice(missing);
}

}  // namespace portcullis::pipeline
