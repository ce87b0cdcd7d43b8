#ifndef PORTCULLIS_GAPS_SEARCH_H_
#define PORTCULLIS_GAPS_SEARCH_H_

// Finds what a policy omits, for `test --gaps` (docs/reference/test-files.md, "Gaps"). The search
// moves a violation from the policy's own tests to another place, such as an init container. It
// reports a gap if three objects get these results:
//
//   the base      a failing object, repaired with parts of a passing one   is admitted
//   the control   the base with the violation in its tested place          fails
//   the variant   the base with the violation in its new place             is admitted
//
// The search contacts no server, and runs on one thread.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "engine/manifest.h"
#include "engine/snapshot.h"
#include "testfile/intended_gaps.h"
#include "world/policy_sources.h"

namespace portcullis::gaps {

// A resource of the test, with the results that it got.
struct TestCase {
  doc::Value object;
  std::span<const policy::ResultRow> rows;
};

// All members are borrowed. `providers` has a clock, and must not contact anything.
struct LoadedTest {
  const engine::Snapshot& snapshot;
  const world::PolicySources& sources;
  const provider::Providers& providers;
  engine::RequestFacts user;
  std::span<const TestCase> cases;
};

struct Gap {
  testfile::Move move = testfile::Move::kInitContainer;
  std::string from;  // the name of the failing case, such as "Pod/web"
  std::string message;
  // The rule that the violation fails in its tested place, and the message of that failure. A CEL
  // policy has no named rules, so `rule` is then a path such as "spec.validations[1]".
  std::string rule;
  std::string rule_message;
  std::string help;
  doc::Value object;
  // The stored object and the subresource of an UPDATE request. Both are empty for a CREATE
  // request.
  doc::Value old_object;
  std::string_view subresource;
  doc::Value replicas;  // the number of replicas in a request to `scale`
};

struct PolicyGaps {
  const policy::PolicyInfo* policy = nullptr;
  std::vector<Gap> gaps;  // at most one for each move
  bool is_tried = false;  // True if the policy has admitted or denied at least one moved violation.
  // Says why the policy, one of its moves or one of its cases was not tried. It is empty if nothing
  // was left out.
  std::string not_tried;
};

// Returns one entry for each validating policy of the test. The objects live in `arena`.
std::vector<PolicyGaps> FindGaps(const LoadedTest& test, base::Arena& arena);

}  // namespace portcullis::gaps

#endif  // PORTCULLIS_GAPS_SEARCH_H_
