#ifndef PORTCULLIS_SEARCH_TRIAL_H_
#define PORTCULLIS_SEARCH_TRIAL_H_

// Evaluates one case under the old and the new policies, as an API server would. If they decide
// differently, it can reduce the case to the fields that matter. It is not thread-safe.

#include <span>
#include <utility>
#include <vector>

#include "doc/accessors.h"
#include "search/cluster.h"
#include "search/search.h"

namespace portcullis::search {

struct Case {
  match::Operation operation = match::Operation::kCreate;
  // A map with the members `object`, `namespace`, `userInfo` and `cluster`. The last one lists the
  // objects that policies can look up.
  doc::Value parts;
  // The stored object in an UPDATE. If it is null, the update changes nothing.
  doc::Value old_object;

  doc::Value object() const { return doc::FieldAt(parts, "object"); }
};

class Trial final : private provider::Namespaces {
 public:
  // All arguments must outlive this object. Reduced cases and counterexamples are allocated in
  // `arena`.
  Trial(const Side& before, const Side& after, const Options& options, base::Arena& arena)
      : sides_{&before, &after}, options_(options), arena_(arena) {}

  // Returns why the API server would reject the object. The result is valid until the next call.
  std::span<const validation::FieldError> ErrorsOf(const Case& one);
  // Returns whether the API server would accept the change from the old object to the new one.
  bool IsValidUpdate(const Case& one);
  // Returns the decision of the old (`side` 0) or new (1) policies, and sets `is_matched` if a
  // policy applied. `log` may be null.
  Decision Decide(const Case& one, std::size_t side, ConditionLog* log, bool& is_matched);
  // Returns the lookups that policies have made since the last call.
  RecordedLookups TakeRecordedLookups() { return std::exchange(recorded_lookups_, {}); }
  // Returns how the decisions of the old and new policies differ, ignoring random values. Returns
  // no changes if the case is invalid, or if Options::is_expected accepts the difference.
  std::vector<Change> Confirm(const Case& one, Counterexample* out = nullptr);
  // Removes each field without which the old and new policies still differ in the same way. It also
  // renames the object to "example-NUMBER", if that keeps the difference.
  Case Shrink(Case one, std::size_t number);

 private:
  provider::Lookup Find(std::string_view name) const override;
  match::AdmissionRequest RequestOf(const Case& one, match::Operation operation);
  std::span<const validation::FieldError> Validate(match::AdmissionRequest request);
  bool IsValidObject(const Case& one);
  void ShrinkAt(Case& one, bool in_old, doc::Path& path,
                const std::function<bool(const Case&)>& keeps);

  const Side* sides_[2];
  const Options& options_;
  base::Arena& arena_;
  mutable base::Arena scratch_;
  RecordedLookups recorded_lookups_;
  // The remaining members belong to the current evaluation.
  const provider::Namespaces* given_namespaces_ = nullptr;
  doc::Value namespace_parts_;
  std::string_view namespace_name_;
  // The Namespace that Find has made up, or null if no policy has asked for it.
  mutable doc::Value namespace_;
};

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_TRIAL_H_
