#ifndef PORTCULLIS_POLICY_COMMON_FIELD_ERRORS_H_
#define PORTCULLIS_POLICY_COMMON_FIELD_ERRORS_H_

// Errors in the members of a policy, in the words of the Kubernetes API, and the Status that they
// make (docs/spec/kubernetes-admission.md 2.3). Kyverno uses the same Go package for its errors, so
// both families write them with this class.
//
//   FieldErrors errors;
//   errors.Unsupported("spec.failurePolicy", "Maybe", {"Fail", "Ignore"});
//   // spec.failurePolicy: Unsupported value: "Maybe": supported values: "Fail", "Ignore"

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/hint.h"
#include "doc/fields.h"
#include "policy/common/family.h"
#include "policy/common/verdict.h"

namespace portcullis::policy {

// Collects the errors of one object, in the order in which they are found.
class FieldErrors {
 public:
  // How far an object is read. Kyverno ends at the first part with an error, and its answer names
  // no further one; authors want to know all.
  enum class Extent { kAsServers, kWhole };

  FieldErrors() = default;
  explicit FieldErrors(Extent extent) : extent_(extent) {}

  void Required(std::string path, std::string_view detail = {});
  void Invalid(std::string path, std::string_view value, std::string_view detail);
  // For values that are no strings: `json` is shown as it is given, without quotes.
  void InvalidJson(std::string path, std::string_view json, std::string_view detail);
  void Unsupported(std::string path, std::string_view value,
                   const std::vector<std::string_view>& supported);
  void Duplicate(std::string path, std::string_view value);
  void TooMany(std::string path, std::size_t count, std::size_t limit);
  void TooLong(std::string path, std::size_t limit);
  void Forbidden(std::string path, std::string_view detail);
  void Internal(std::string path, std::string_view detail);
  // An error in words of its own: `text` is all that is said of it, and `path` where it stands.
  // `hint` is our help beside it.
  void Refused(std::string path, std::string text, std::string hint = {});
  void Add(base::Error error) { errors_.push_back(std::move(error)); }
  // Our help beside the last error. Requires !empty().
  void HelpWithLast(base::Hint help) { base::SetHint(errors_.back(), std::move(help)); }
  // The last error is said of one path and stands at another: Kyverno leaves out steps. Requires
  // !empty().
  void PlaceLast(std::string path);

  bool empty() const { return errors_.empty(); }
  // Whether the parts that follow are left alone.
  bool enough() const { return extent_ == Extent::kAsServers && !errors_.empty(); }
  std::size_t size() const { return errors_.size(); }
  const base::ErrorList& list() const { return errors_; }

  // 422 `Kind.group "name" is invalid: ...` with one cause for each error. Requires !empty().
  Status ToStatus(std::string_view kind, std::string_view group, std::string_view name,
                  base::Arena& arena) const;

 private:
  std::size_t LongestShownValue() const;

  base::ErrorList errors_;
  std::size_t shown_bytes_ = 0;  // of invalid values
  Extent extent_ = Extent::kAsServers;
};

// Adds why the API server refuses the name of an object: there is none, or it has characters that
// no name has.
void CheckObjectName(const doc::Value& object, FieldErrors& errors);

// Paths as errors show them: Child("spec", "variables") is `spec.variables`, and Index of that and
// 2 is `spec.variables[2]`.
std::string Child(std::string_view path, std::string_view name);
std::string Index(std::string_view path, std::size_t index);
// `spec.validations[2].expression`, made while a request is evaluated.
std::string_view ItemPath(std::string_view list, std::size_t index, std::string_view member,
                          base::Arena& arena);

// Adds what strict reading found in a document to its report. An unknown field is an error in files
// and a warning where documents are read as the API server reads them. `refusal` is what the API
// server answers to a document with errors; empty: the first error. False: the document cannot be
// used.
bool ReportFindings(const doc::FieldFindings& findings, const SourceDocument& document,
                    LoadMode mode, std::string_view refusal, base::Arena& arena,
                    LoadReport& report);

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_FIELD_ERRORS_H_
