#ifndef PORTCULLIS_BASELINE_VIOLATION_LIST_H_
#define PORTCULLIS_BASELINE_VIOLATION_LIST_H_

// Lists all fields that make an object fail a check (one rule or validation of a policy). A check
// reports at most one field, even if two containers are privileged. If a baseline (the committed
// file of accepted findings) recorded only the first container, that entry would hide the second.
//
// The search changes fields in a copy of the object until the check passes, so it works for every
// policy language. The search then tries a wrong value in every remaining field that the check
// reads, and confirms that the check rejects it. That rules out a false repair, such as a label
// `exempt: true` that turns the check off. Not thread-safe.

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/arena.h"
#include "baseline/read_fields.h"
#include "doc/path.h"
#include "doc/value.h"
#include "project/findings/violations.h"

namespace portcullis::baseline {

// Describes a check that `object` has failed with `result`.
struct FailedCheck {
  doc::Value object;
  project::CheckResult result;
  // The fields that the check reads.
  const ReadFields& reads;
  // The values to try in a field, as CandidatesFor returns them.
  std::span<const doc::Value> candidates;
  // Runs the check on a changed copy of the object.
  std::function<project::CheckResult(const doc::Value&)> evaluate;
};

// One field that had to change for the check to pass.
struct Violation {
  doc::Path path;
  // A value that the check accepts. Without one, the repair is to remove the field.
  std::optional<doc::Value> repair;
  // If the field is an image, these flags say whether its tag and its digest had to change.
  bool blames_tag = true;
  bool blames_digest = true;
};

// Returns all violations, or an empty list if the search cannot confirm that it found them all. The
// returned values live in `arena`.
std::vector<Violation> ListViolations(const FailedCheck& check, base::Arena& arena);

// Returns a copy of `object` in which every violation in `all` is repaired, except for `violation`,
// which must be an element of `all`.
doc::Value WithOnly(const Violation& violation, std::span<const Violation> all,
                    const doc::Value& object, base::Arena& arena);

// Returns a digest of the offending value, or an empty string if the field is absent. `object` is
// the checked object, or a copy with its secrets masked. An image's tag or digest is included only
// if it had to change.
std::string DigestOfValue(const Violation& violation, const doc::Value& object,
                          const ReadFields& reads);

// Returns true if the check would pass with images from another repository that have the same tags
// and digests.
bool BlamesOnlyRepositories(const FailedCheck& check, base::Arena& arena);
// Returns a copy of the object in which the images that the check reads have a fixed word as their
// version: `app:1.2` becomes `app:VERSION`.
doc::Value WithoutImageVersions(const doc::Value& object, const ReadFields& reads,
                                base::Arena& arena);

// Returns values that may satisfy or violate a check, derived from the literals in that check
// (`constants`). The values live in `arena`.
std::vector<doc::Value> CandidatesFor(std::span<const std::string> constants, base::Arena& arena);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_VIOLATION_LIST_H_
