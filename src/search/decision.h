#ifndef PORTCULLIS_SEARCH_DECISION_H_
#define PORTCULLIS_SEARCH_DECISION_H_

// A *decision* is all that a set of policies does with one object: whether it is admitted, and what
// is mutated, generated or deleted (docs/diff.md). The names and messages of policies only explain
// a decision, and are never compared. The structs own their strings, and the functions are pure.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "engine/evaluate.h"

namespace portcullis::search {

// The outcomes of admission, ordered from mildest to strictest. An object gets the strictest
// outcome that any policy gives it.
enum class Admission : std::uint8_t { kAdmitted, kAudited, kWarned, kDenied };
std::string_view AdmissionName(Admission admission);

// A policy that an object fails, or that cannot be evaluated on it.
struct Objection {
  Admission admission = Admission::kAdmitted;
  bool is_error = false;
  bool lacks_digest = false;  // see policy::ResultRow
  // The policy's name. It is empty if the API server itself rejects the object.
  std::string policy;
  std::string rule;
  std::string message;
  // The field of the object that is wrong.
  std::string path;
  // The field of the policy that rejects the object.
  std::string policy_path;

  // Ranks objections. A failure ranks above an error with the same admission outcome.
  int strength() const { return (2 * static_cast<int>(admission)) + (is_error ? 0 : 1); }
};

// A change that policies make to the request's object or to another object.
struct Effect {
  enum class Kind : std::uint8_t { kMutation, kGeneration, kTarget, kDeletion };
  struct Field {
    std::string path;
    std::string value;  // JSON, `(removed)` or `(random)`

    auto operator<=>(const Field&) const = default;
  };

  Kind kind = Kind::kMutation;
  // The policy's name. It is empty for a mutation, which is the combined result of all policies.
  std::string policy;
  // The "Kind/namespace/name" of a generated object or a target.
  std::string object;
  std::vector<Field> fields;
  // A hash of the change. Only the hash is compared, so callers may mask Secrets in `fields`.
  std::size_t digest = 0;
  // True if IgnoreRandomValues has found a random value outside the object's metadata.
  bool has_random_content = false;
};

struct Decision {
  Admission admission = Admission::kAdmitted;
  // True if `admission` comes from an evaluation error, and no violation leads to the same result.
  bool by_error = false;
  // The strongest objection comes first.
  std::vector<Objection> objections;
  // A denied object is not stored, so its only possible effect is a deletion.
  std::vector<Effect> effects;

  // Returns a phrase such as "denied" or "admitted despite an error".
  std::string ToString() const;
};

// Builds the decision from `answer`, which must come from an evaluation with engine::Options::rows.
// `mutated` is `object` after all mutations. Either both have the API server's default values, or
// neither has.
Decision DecisionOf(const engine::Answer& answer, const doc::Value& object,
                    const doc::Value& mutated);

// `again` is a second evaluation of the same request. Values that differ in it are random, so this
// marks them in `decision`, and Compare then only checks that they are present.
void IgnoreRandomValues(Decision& decision, const Decision& again);

// Says how the decision of the new policies differs from that of the old policies.
enum class Change : std::uint8_t {
  kDenied,
  kWarned,
  kAudited,
  // The object is no longer denied, or no policy objects to it any more.
  kAdmitted,
  kDeleted,
  // The object is no longer deleted.
  kKept,
  kMutation,
  kGeneration,
  kTargets,
  // The admission outcome is the same, but for only the old or only the new policies it comes from
  // an evaluation error.
  kError,
};

// Returns the name in JSON output, such as "denied".
std::string_view ChangeName(Change change);
// Returns the phrase in text output, such as "now denied".
std::string_view ChangeText(Change change);

// Returns the changes in the order of the enumeration, or none if the decisions are the same.
std::vector<Change> Compare(const Decision& before, const Decision& after);

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_DECISION_H_
