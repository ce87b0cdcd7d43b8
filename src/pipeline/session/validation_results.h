#ifndef PORTCULLIS_PIPELINE_SESSION_VALIDATION_RESULTS_H_
#define PORTCULLIS_PIPELINE_SESSION_VALIDATION_RESULTS_H_

// Reports the API server's own validation for `validate` and `apply --validate`. Errors become
// results of a built-in policy, so that output formats, baselines and inline ignores apply to them.

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "apiserver/warning.h"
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

// Holds what is known about one manifest in addition to the engine's result.
struct ManifestFindings {
  const input::Document& document;
  input::Diagnostics& problems;                      // found by world::CheckObject
  std::vector<apiserver::Warning>& server_warnings;  // such as `unknown field "spec.foo"`
  std::span<const project::UnknownField> unknown;    // Flux variables without a value
  // With --check-pods, the path at which the manifest describes a Pod. Errors below it are failures
  // in every validation mode.
  std::optional<doc::Path> pod_path = {};
};

// Returns true if the error may be due to a Flux variable without a value, or to an encrypted
// value.
bool IsUncertain(const validation::FieldError& error, const input::Document& document,
                 std::span<const project::UnknownField> unknown,
                 std::span<const validation::FieldError> all = {});

// Returns the failed result for a validation error in `object`.
policy::ResultRow ValidationFailure(const validation::FieldError& error, const doc::Value& object,
                                    base::Arena& arena);

// Drops the errors that depend on encrypted or unknown values. Then, if the validation mode makes
// errors count, it moves each reason why `kubectl apply` would be rejected from `findings` to a
// failure in `result`. With `judges_documents`, a valid document gets a pass or a skip. It is
// thread-safe.
void AddValidationRows(const Options& options, const ManifestFindings& findings,
                       const schema::TypeTable& types, engine::ManifestResult& result,
                       base::Arena& arena);

// Replaces the validation errors that an overlay may repair with a single skip. `repairer_of`
// returns the name of the overlay that may set a field. Returns one such name, or an empty string
// if no error was withdrawn.
std::string WithdrawRepairableErrors(
    const std::function<std::string(const project::InvalidField&)>& repairer_of,
    engine::ManifestResult& result, base::Arena& arena);

// Returns the digest that a baseline entry records for a validation failure. If the error keeps
// other checks from running, the digest covers the whole object, so that the entry cannot hide a
// later mistake.
std::string ValidationDigest(const policy::ResultRow& row, const doc::Value& object);

// Returns an error that the `mutated` manifest has and the `written` manifest does not, or an empty
// string if there is none.
std::string NewValidationError(const doc::Value& written, const doc::Value& mutated,
                               const schema::TypeTable& types, base::Arena& arena);

// Collects and reports the notes and warnings about validation during a run. It is not thread-safe.
class ValidationNotes {
 public:
  ValidationNotes(ValidateMode mode, DiagnosticSink& sink, project::InputRecord& record)
      : mode_(mode), sink_(sink), record_(record) {}

  // If validation is on and could not check the whole object, records the object as unchecked and
  // returns the class of the reason. With `has_unknown_values`, it records only a missing schema or
  // encrypted content, because unknown Flux variables are recorded separately.
  std::optional<project::Gap> AddGap(const input::Document& document,
                                     const engine::ManifestResult& result, bool has_unknown_values);
  void Add(const input::Document& document, const engine::ManifestResult& result);
  // Reports the kinds that were not fully validated.
  void Finish();
  // Returns true if any object had a schema to be checked against.
  bool checked_any() const { return checked_any_; }

 private:
  using KindCounts = std::map<std::string, std::size_t>;
  using TypeName = std::pair<std::string, std::string>;  // apiVersion and kind

  void WarnOfMisspelledKinds();

  ValidateMode mode_;
  DiagnosticSink& sink_;
  project::InputRecord& record_;
  KindCounts partial_;
  KindCounts without_schema_;
  std::set<TypeName, std::less<>> validated_;
  std::map<TypeName, base::SourceSpan> unknown_;  // The first object of each kind without a schema.
  // A schema catalogue that a comment names in the file of an object without a schema.
  std::string named_catalog_;
  bool has_policy_without_schema_ = false;
  bool checked_any_ = false;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_VALIDATION_RESULTS_H_
