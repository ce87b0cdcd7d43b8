#ifndef PORTCULLIS_SEARCH_DECISION_H_
#define PORTCULLIS_SEARCH_DECISION_H_

// What happens to an object under a set of policies, and how two such decisions differ
// (docs/diff.md). The names and messages of policies explain a decision, and are never compared.
// Plain values that own their texts; pure functions.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "engine/evaluate.h"

namespace portcullis::search {

// In order of strength. An object gets the strongest that any policy gives it.
enum class Admission : std::uint8_t { kAdmitted, kAudited, kWarned, kDenied };
std::string_view AdmissionName(Admission admission);

// A policy that an object fails, or that cannot be evaluated on it.
struct Objection {
  Admission admission = Admission::kAdmitted;
  bool is_error = false;
  std::string policy;  // empty: the API server itself objects
  std::string rule;
  std::string message;
  std::string path;         // in the object
  std::string policy_path;  // in the policy

  // A failure is stronger than an error with the same consequence.
  int strength() const { return (2 * static_cast<int>(admission)) + (is_error ? 0 : 1); }
};

// A change to the object of the request or to another one.
struct Effect {
  enum class Kind : std::uint8_t { kMutation, kGeneration, kTarget, kDeletion };
  struct Field {
    std::string path;
    std::string value;  // JSON, `(removed)` or `(random)`

    auto operator<=>(const Field&) const = default;
  };

  Kind kind = Kind::kMutation;
  std::string policy;  // empty for a mutation, which is the work of all policies together
  std::string object;  // Kind/namespace/name of a generated object or a target
  std::vector<Field> fields;
  // Only this is compared, so that the texts may be masked for display.
  std::size_t digest = 0;
};

struct Decision {
  Admission admission = Admission::kAdmitted;
  // An evaluation error decided, and no failure would have had the same consequence.
  bool by_error = false;
  std::vector<Objection> objections;  // strongest first
  std::vector<Effect> effects;        // a denied object is not stored, so it can only be deleted

  // "denied", "admitted despite an error".
  std::string ToString() const;
};

// `answer` has rows. `mutated` is `object` after the mutating phase, in the same form: both with
// defaults, or both as written.
Decision DecisionOf(const engine::Answer& answer, const doc::Value& object,
                    const doc::Value& mutated);

// Marks the values that differ in a second evaluation of the same request. They are random, so only
// their presence is compared.
void IgnoreRandomValues(Decision& decision, const Decision& again);

enum class Change : std::uint8_t {
  kDenied,
  kWarned,
  kAudited,
  kAdmitted,  // any lost denial, or the last objection is gone
  kDeleted,
  kKept,  // no longer deleted
  kMutation,
  kGeneration,
  kTargets,
  kError,  // the admission is the same, but an error decides it on one side only
};

// For programs, such as "denied", and for people, such as "now denied".
std::string_view ChangeName(Change change);
std::string_view ChangeText(Change change);

// In the order of the enumeration; empty if the decisions are the same.
std::vector<Change> Compare(const Decision& before, const Decision& after);

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_DECISION_H_
