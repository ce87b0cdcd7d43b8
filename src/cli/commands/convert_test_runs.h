#ifndef PORTCULLIS_CLI_COMMANDS_CONVERT_TEST_RUNS_H_
#define PORTCULLIS_CLI_COMMANDS_CONVERT_TEST_RUNS_H_

// Runs tests for `convert` as `portcullis test` does, but contacts no registry and prints nothing.
// Not thread-safe.

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/args/args.h"
#include "convert/test_files.h"

namespace portcullis::cli {

// A function that returns the text that `convert` will write in place of a file. It returns "" if
// the file is omitted from the output, and nullopt if the file stays as it is.
using NewTextOf = std::function<std::optional<std::string>(const std::filesystem::path&)>;

// Runs the converted test `draft` in the directory of the original test `source`. It works before
// any output has been written.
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
  std::size_t failed_before = 0;  // cases that also failed before the conversion
  // The number of cases that fail now, and that passed before only because they compared nothing.
  std::size_t checked_nothing = 0;
  std::vector<std::string> regressions;  // the place and the reason of each other failure
};

TestComparison CompareTests(const Args& args, const ConvertedTestFile& file);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_CONVERT_TEST_RUNS_H_
