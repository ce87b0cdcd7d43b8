#ifndef PORTCULLIS_CLI_COMMANDS_TEST_GAPS_H_
#define PORTCULLIS_CLI_COMMANDS_TEST_GAPS_H_

// `test --gaps` moves the violations in a test to other places, such as an init container. A gap is
// a moved violation that the policy admits. This file merges the gaps of all tests into one report.
// Not thread-safe.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "base/error.h"
#include "gaps/search.h"
#include "input/secrets.h"
#include "report/test_gaps.h"
#include "testfile/intended_gaps.h"

namespace portcullis::cli {

// Holds the gaps that one test has found in one policy. It owns its data, and contains no values of
// Secrets.
struct GapsOfTest {
  std::string policy;
  base::SourceSpan place;
  std::vector<report::TestGap> gaps;  // without those that the test declares as intended
  bool is_tried = false;
  std::string not_tried;
};

GapsOfTest DescribeGaps(const gaps::PolicyGaps& found, const testfile::IntendedGaps& intended,
                        const input::SecretMask& secrets);

// Merges the gaps of all tests. Even if several tests load a policy, it gets at most one gap for
// each way of moving a violation.
class GapCollector {
 public:
  void Add(GapsOfTest next);
  report::TestGaps Report() const;

 private:
  std::vector<GapsOfTest> policies_;
  // Indexes into `policies_`, keyed by the policy's file, line and name.
  std::map<std::tuple<std::string, std::uint32_t, std::string>, std::size_t> positions_;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_TEST_GAPS_H_
