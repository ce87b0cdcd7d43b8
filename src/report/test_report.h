#ifndef PORTCULLIS_REPORT_TEST_REPORT_H_
#define PORTCULLIS_REPORT_TEST_REPORT_H_

// What the test command reports, independent of the format (docs/spec/cli-and-server.md 2.14,
// docs/testing.md). One document whatever the number of test files. Value
// types; writers are for one thread.

#include <cstddef>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "report/results.h"
#include "report/test_gaps.h"
#include "testfile/match.h"

namespace portcullis::report {

// One test document.
struct TestSuite {
  std::string file, name;
  std::vector<testfile::Row> rows;
  std::vector<Diagnostic> diagnostics;  // about the inputs of this document
};

// A validation of a policy that some test loads.
struct TestedValidation {
  std::string policy;
  std::string path;  // in the policy
  base::SourceSpan place;
  bool has_failed = false;  // on some resource of a test
};

struct TestSummary {
  std::size_t passed = 0;
  std::size_t failed = 0;
  std::size_t warnings = 0;
  std::size_t broken = 0;                                      // test documents that could not run
  std::optional<std::vector<TestedValidation>> coverage = {};  // with --coverage
  std::optional<TestGaps> gaps = {};                           // with --gaps
};

// Whether the message of a row belongs below the table, because it says why the row has failed.
inline bool ExplainsFailure(const testfile::Row& row) {
  return !row.ok && !row.message.empty() && row.message != row.reason;
}

struct TestWriterOptions {
  bool color = false;
  bool detailed = false;   // a message column
  bool fail_only = false;  // failed rows only
  std::FILE* out = stdout;
};

class TestWriter {
 public:
  virtual ~TestWriter() = default;
  virtual void Add(const TestSuite& suite) = 0;
  // `general`: diagnostics that belong to no test document.
  virtual void Finish(const TestSummary& summary, const std::vector<Diagnostic>& general) = 0;
  // See Writer::Escapes.
  virtual bool Escapes() const { return false; }
};

// Formats: "table" (or "text"), "json", "yaml", "markdown", "junit". Null for another word.
std::unique_ptr<TestWriter> MakeTestWriter(std::string_view format,
                                           const TestWriterOptions& options);

// The same for tests as MakeGuardedWriter.
std::unique_ptr<TestWriter> MakeGuardedTestWriter(std::unique_ptr<TestWriter> inner,
                                                  const input::SecretMask& mask);

// The formats, one file each.
std::unique_ptr<TestWriter> MakeTestTableWriter(const TestWriterOptions& options);
std::unique_ptr<TestWriter> MakeTestMachineWriter(const TestWriterOptions& options, bool yaml);
std::unique_ptr<TestWriter> MakeTestMarkdownWriter(const TestWriterOptions& options);
std::unique_ptr<TestWriter> MakeTestJunitWriter(const TestWriterOptions& options);

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_TEST_REPORT_H_
