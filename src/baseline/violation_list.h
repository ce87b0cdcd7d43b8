#ifndef PORTCULLIS_BASELINE_VIOLATION_LIST_H_
#define PORTCULLIS_BASELINE_VIOLATION_LIST_H_

// Lists the violations behind a failed check, but only if the list is complete. A check reports one
// field at most, so an entry for that field alone would hide every other mistake.
//
// The search treats the check as a black box, and so works for every policy family. It repairs
// fields until the check passes. The list is complete if the check then still objects to a wrong
// value in each other field that it reads. That excludes a repair such as the label `exempt: true`,
// which makes the check pass by turning its other requirements off. One thread.

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "base/arena.h"
#include "baseline/read_fields.h"
#include "doc/path.h"
#include "doc/value.h"
#include "project/findings/violations.h"

namespace portcullis::baseline {

struct FailedCheck {
  doc::Value object;
  project::CheckResult result;
  const ReadFields& reads;
  std::span<const doc::Value> candidates;  // values to try in a field; see CandidatesFor
  std::function<project::CheckResult(const doc::Value&)> evaluate;
};

struct Violation {
  doc::Path path;
  doc::Value alone;  // the object with all other violations repaired
  // For an image: whether its tag, or its digest, had to change for the check to pass.
  bool blames_tag = true;
  bool blames_digest = true;
};

// Empty if no complete list was found. Values live in `arena`.
std::vector<Violation> ListViolations(const FailedCheck& check, base::Arena& arena);

// Returns the digest of the offending value for a baseline entry; empty if the field is absent.
// `object` is the checked object, or a masked copy. An image's tag or digest is included only if
// the check objects to it.
std::string DigestOfValue(const Violation& violation, const doc::Value& object,
                          const ReadFields& reads);

// Whether the check would pass if the images came from another repository, with unchanged tags and
// digests.
bool BlamesOnlyRepositories(const FailedCheck& check, base::Arena& arena);
// Applies WithoutImageVersion to each image of the object that the check reads.
doc::Value WithoutImageVersions(const doc::Value& object, const ReadFields& reads,
                                base::Arena& arena);

// Values that may satisfy or violate a check with these constants. They live in `arena`.
std::vector<doc::Value> CandidatesFor(std::span<const std::string> constants, base::Arena& arena);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_VIOLATION_LIST_H_
