#ifndef PORTCULLIS_SEARCH_TRIAL_H_
#define PORTCULLIS_SEARCH_TRIAL_H_

// Submits one case to both sides as an API server would, and shrinks a case on which they differ.
// One thread.

#include <span>
#include <utility>
#include <vector>

#include "doc/accessors.h"
#include "search/cluster.h"
#include "search/search.h"

namespace portcullis::search {

struct Case {
  match::Operation operation = match::Operation::kCreate;
  doc::Value parts;       // see Generator; `cluster` lists the objects that policies can look up
  doc::Value old_object;  // of an UPDATE; null: the same as the object

  doc::Value object() const { return doc::FieldAt(parts, "object"); }
};

class Trial final : private provider::Namespaces {
 public:
  // All are borrowed. Shrunk cases and counterexamples live in `arena`.
  Trial(const Side& before, const Side& after, const Options& options, base::Arena& arena)
      : sides_{&before, &after}, options_(options), arena_(arena) {}

  // Why the API server would refuse the object. Valid until the next call.
  std::span<const validation::FieldError> ErrorsOf(const Case& one);
  // Whether an UPDATE may make the object of the old one.
  bool IsValidUpdate(const Case& one);
  // `log` may be null. `is_matched` is set if some policy applied.
  Decision Decide(const Case& one, std::size_t side, ConditionLog* log, bool& is_matched);
  // What policies have looked up since the last call.
  Questions TakeQuestions() { return std::exchange(questions_, {}); }
  // Empty unless the case is valid and the sides differ on it, also apart from random values.
  std::vector<Change> Confirm(const Case& one, Counterexample* out = nullptr);
  // Removes all that the difference does not need, and gives the object a name of its own.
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
  Questions questions_;
  // Of the current evaluation.
  const provider::Namespaces* given_namespaces_ = nullptr;
  doc::Value namespace_parts_;
  std::string_view namespace_name_;
  mutable doc::Value namespace_;  // as it was made up for a lookup
};

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_TRIAL_H_
