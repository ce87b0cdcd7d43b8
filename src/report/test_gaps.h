#ifndef PORTCULLIS_REPORT_TEST_GAPS_H_
#define PORTCULLIS_REPORT_TEST_GAPS_H_

// Defines what `test --gaps` reports, and the texts that its formats share (docs/testing.md). A gap
// is a violation from a test that the policy misses when it is moved elsewhere, such as into an
// init container. The code that fills in these structs must mask the values of Secrets.

#include <cstddef>
#include <string>
#include <vector>

#include "base/error.h"

namespace portcullis::report {

struct TestGap {
  std::string policy;
  base::SourceSpan place;  // where the policy is defined
  std::string move;
  std::string from;  // the failing test case that was varied, such as "Pod/web"
  std::string message;
  // The rule that the violation fails in its tested place, and the message of that failure.
  std::string rule;
  std::string rule_message;
  std::string help;
  // The objects of the request, as JSON. A CREATE has no old object and no subresource.
  std::string object;
  std::string old_object;
  std::string subresource;
  std::string request;  // The request in readable form: YAML, and for a subresource also a command.
};

struct UntriedPolicy {
  std::string policy;
  std::string reason;
};

struct TestGaps {
  std::vector<TestGap> found;
  std::size_t tried = 0;  // the number of policies that were tried
  std::vector<UntriedPolicy> not_tried;
  bool are_failures = false;     // true with --strict, where gaps fail the run
  bool lists_not_tried = false;  // true if the human-readable formats list `not_tried`
};

// Returns a line such as "policy.yaml:1:1: gap: init-container: the container of ... (policy
// images)".
std::string GapHeadline(const TestGap& gap);
// Returns the gap's request, the rule that it evades and the help text, as indented lines.
std::string GapDetails(const TestGap& gap);
// Returns a line such as "images: not tried: the test has no passing case".
std::string NotTriedLine(const UntriedPolicy& untried);
// Returns a text such as "2 gaps in 5 policies tried, 1 not tried".
std::string GapsSummary(const TestGaps& gaps);

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_TEST_GAPS_H_
