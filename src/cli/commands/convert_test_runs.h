#ifndef PORTCULLIS_CLI_COMMANDS_CONVERT_TEST_RUNS_H_
#define PORTCULLIS_CLI_COMMANDS_CONVERT_TEST_RUNS_H_

// Runs tests for `convert` as `test` does, but without a registry and without any output. One
// thread.

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/args/args.h"
#include "convert/test_files.h"

namespace portcullis::cli {

// What `convert` will write in the place of a file: empty if nothing, and none if the file stays.
using NewTextOf = std::function<std::optional<std::string>(const std::filesystem::path&)>;

// Runs `draft` in the directory of the test `source`, before any output has been written.
base::Result<std::vector<testfile::Row>> RunDraftTest(const Args& args,
                                                      const input::Document& source,
                                                      const convert::ConvertedTest& draft,
                                                      const NewTextOf& new_text_of);

struct ConvertedTestFile {
  std::string original;
  std::string converted;
  std::map<std::string, const convert::Conversion*> policies;  // as in convert::TestToConvert
};

struct TestComparison {
  std::size_t passed = 0;
  std::size_t failed_before = 0;         // cases that fail in both files
  std::size_t checked_nothing = 0;       // cases that fail now, and passed whatever they expected
  std::vector<std::string> regressions;  // the place and the reason of each other failure
};

TestComparison CompareTests(const Args& args, const ConvertedTestFile& file);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_CONVERT_TEST_RUNS_H_
