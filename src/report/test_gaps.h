#ifndef PORTCULLIS_REPORT_TEST_GAPS_H_
#define PORTCULLIS_REPORT_TEST_GAPS_H_

// What `test --gaps` reports, and the texts that its formats share (docs/testing.md). Value types
// and pure functions. Whoever fills them masks the values of Secrets.

#include <cstddef>
#include <string>
#include <vector>

#include "base/error.h"

namespace portcullis::report {

struct TestGap {
  std::string policy;
  base::SourceSpan place;  // of the policy
  std::string move;
  std::string from;  // the failing case: "Pod/web"
  std::string message;
  // The rule that the violation fails in its tested place, and the message of that failure.
  std::string rule;
  std::string rule_message;
  std::string help;
  // The objects of the request, as JSON. A creation has no old object and no subresource.
  std::string object;
  std::string old_object;
  std::string subresource;
  std::string request;  // for people: YAML, and for a subresource a command too
};

struct UntriedPolicy {
  std::string policy;
  std::string reason;
};

struct TestGaps {
  std::vector<TestGap> found;
  std::size_t tried = 0;  // policies
  std::vector<UntriedPolicy> not_tried;
  bool are_failures = false;     // with --strict
  bool lists_not_tried = false;  // also in the formats for people
};

// "policy.yaml:1:1: gap: init-container: the container of ... (policy images)".
std::string GapHeadline(const TestGap& gap);
// The request and the help, as indented lines.
std::string GapDetails(const TestGap& gap);
// "images: not tried: the test has no passing case".
std::string NotTriedLine(const UntriedPolicy& untried);
// "2 gaps in 5 policies tried, 1 not tried".
std::string GapsSummary(const TestGaps& gaps);

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_TEST_GAPS_H_
