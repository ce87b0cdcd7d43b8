#ifndef PORTCULLIS_CONVERT_TEST_FILES_H_
#define PORTCULLIS_CONVERT_TEST_FILES_H_

// Rewrites a kyverno-test.yaml for the policies that its classic ones have become. It reads and
// writes no file. One thread.

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/arena.h"
#include "convert/convert.h"
#include "testfile/match.h"

namespace portcullis::convert {

struct TestToConvert {
  doc::Value test;
  doc::Value values;                  // its Values document; null if it has none
  std::vector<doc::Value> resources;  // under test
  // The conversions of its classic policies, by `name` or `namespace/name`.
  std::map<std::string, const Conversion*> policies;
  std::map<std::string, doc::Value> classic;  // those policies themselves, by the same names
  std::string exceptions;                     // the YAML of its converted exceptions
  std::vector<doc::Value> context;            // what lookups find; see WithValuesAsObjects
};

struct ConvertedTest {
  doc::Value test;     // with its values inline, and with the paths of files as they were
  doc::Value context;  // the Context that it must name; null if it needs none
};

// Runs a test with the new policies and exceptions in the place of those that it names.
using TestRunner = std::function<std::vector<testfile::Row>(const ConvertedTest&)>;

// Several, if its cases need different objects of one name. The path of an error is in the test.
base::Result<std::vector<ConvertedTest>> ConvertTest(const TestToConvert& test,
                                                     const Options& options, const TestRunner& run,
                                                     base::Arena& arena);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_TEST_FILES_H_
