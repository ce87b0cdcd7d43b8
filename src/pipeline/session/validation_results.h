#ifndef PORTCULLIS_PIPELINE_SESSION_VALIDATION_RESULTS_H_
#define PORTCULLIS_PIPELINE_SESSION_VALIDATION_RESULTS_H_

// How `validate` and `apply --validate` show the API server's own validation. Errors are results of
// a built-in policy, so that output formats, baselines and inline ignores apply to them.

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "engine/manifest.h"
#include "input/document.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/options.h"
#include "project/coverage/repairs.h"
#include "project/files/input_record.h"
#include "project/gitops/substitution.h"

namespace portcullis::pipeline {

const policy::PolicyInfo& ValidationPolicy();

// What is known about one manifest beside the engine's result.
struct ManifestFindings {
  const input::Document& document;
  input::Diagnostics& problems;                    // of world::CheckObject
  std::vector<std::string>& server_warnings;       // `unknown field "spec.foo"`
  std::span<const project::UnknownField> unknown;  // Flux variables without a value
  // With --check-pods: where the manifest describes a Pod. Errors there fail in every mode.
  std::optional<doc::Path> pod_path = {};
};

// Whether the error may be due to a Flux variable without a value, or to an encrypted one.
bool IsUncertain(const validation::FieldError& error, const input::Document& document,
                 std::span<const project::UnknownField> unknown,
                 std::span<const validation::FieldError> all = {});

// The failure for an error in `object`.
policy::ResultRow ValidationFailure(const validation::FieldError& error, const doc::Value& object,
                                    base::Arena& arena);

// Drops the errors that depend on encrypted or unknown values. Then, if the mode makes them count,
// appends a failure to `result` for each reason why `kubectl apply` would be rejected, and removes
// those reasons from `findings`. With `judges_documents`, a valid one gets a pass or a skip.
// Thread-safe.
void AddValidationRows(const Options& options, const ManifestFindings& findings,
                       const schema::TypeTable& types, engine::ManifestResult& result,
                       base::Arena& arena);

// Turns the validation errors for which `repairer_of` names an overlay into one skip. Returns such
// an overlay, or nothing if no error was withdrawn.
std::string WithdrawRepairableErrors(
    const std::function<std::string(const project::InvalidField&)>& repairer_of,
    engine::ManifestResult& result, base::Arena& arena);

// What a baseline entry records of a validation failure. An error that keeps other checks from
// running includes the object, so that it can hide no later mistake.
std::string ValidationDigest(const policy::ResultRow& row, const doc::Value& object);

// An error that the `mutated` manifest has and the `written` one does not; empty if there is none.
std::string NewValidationError(const doc::Value& written, const doc::Value& mutated,
                               const schema::TypeTable& types, base::Arena& arena);

// The diagnostics of a run. One thread.
class ValidationNotes {
 public:
  ValidationNotes(ValidateMode mode, DiagnosticSink& sink, project::InputRecord& record)
      : mode_(mode), sink_(sink), record_(record) {}

  // The class of what validation could not check of the object, if there is any.
  std::optional<project::Gap> AddGap(const input::Document& document,
                                     const engine::ManifestResult& result, bool has_unknown_values);
  void Add(const input::Document& document, const engine::ManifestResult& result);
  // Names the kinds that were not fully validated.
  void Finish();
  // Whether any object had a schema to be checked against.
  bool checked_any() const { return checked_any_; }

 private:
  using KindCounts = std::map<std::string, std::size_t>;
  using TypeName = std::pair<std::string, std::string>;  // apiVersion and kind

  void WarnOfSlips();

  ValidateMode mode_;
  DiagnosticSink& sink_;
  project::InputRecord& record_;
  KindCounts partial_;
  KindCounts without_schema_;
  std::set<TypeName, std::less<>> validated_;
  std::map<TypeName, base::SourceSpan> unknown_;  // where the first object is
  std::string named_catalog_;                     // that a comment on such an object names
  bool has_policy_without_schema_ = false;
  bool checked_any_ = false;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_VALIDATION_RESULTS_H_
