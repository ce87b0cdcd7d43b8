#ifndef PORTCULLIS_CLI_COMMANDS_TEST_GAPS_H_
#define PORTCULLIS_CLI_COMMANDS_TEST_GAPS_H_

// `test --gaps`: turns what the search has found in each test into one report. One thread.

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

// What one test shows of one policy. It borrows nothing, and has no values of Secrets.
struct GapsOfTest {
  std::string policy;
  base::SourceSpan place;
  std::vector<report::TestGap> gaps;  // apart from the intended ones
  bool is_tried = false;
  std::string not_tried;
};

GapsOfTest DescribeGaps(const gaps::PolicyGaps& found, const testfile::IntendedGaps& intended,
                        const input::SecretMask& secrets);

// Several tests may load one policy. It still gets at most one report for each move.
class GapCollector {
 public:
  void Add(GapsOfTest next);
  report::TestGaps Report() const;

 private:
  std::vector<GapsOfTest> policies_;
  // Positions in that list, by file, line and name.
  std::map<std::tuple<std::string, std::uint32_t, std::string>, std::size_t> positions_;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_TEST_GAPS_H_
