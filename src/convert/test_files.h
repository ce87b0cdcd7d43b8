#ifndef PORTCULLIS_CONVERT_TEST_FILES_H_
#define PORTCULLIS_CONVERT_TEST_FILES_H_

// Rewrites a kyverno-test.yaml so that it tests the converted policies instead of the classic ones.
// This code reads and writes no file, and is single-threaded.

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
  doc::Value values;                  // the test's Values document, or null
  std::vector<doc::Value> resources;  // the resources under test
  // The conversions of the test's classic policies, by `name` or `namespace/name`.
  std::map<std::string, const Conversion*> policies;
  // The classic policies themselves, under the same keys as `policies`.
  std::map<std::string, doc::Value> classic;
  std::string exceptions;  // the YAML of the converted exceptions
  // The objects that lookups find. WithValuesAsObjects fills this in.
  std::vector<doc::Value> context;
};

struct ConvertedTest {
  doc::Value test;  // The new Test, with its values inline and its file paths unchanged.
  // The Context document that the Test must refer to, or null if it needs none.
  doc::Value context;
};

// Runs a test with the converted policies and exceptions instead of the files that the test lists.
using TestRunner = std::function<std::vector<testfile::Row>(const ConvertedTest&)>;

// Converts a test. Returns several tests if its cases need different objects with the same name.
// The path of an error refers to the test.
base::Result<std::vector<ConvertedTest>> ConvertTest(const TestToConvert& test,
                                                     const Options& options, const TestRunner& run,
                                                     base::Arena& arena);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_TEST_FILES_H_
