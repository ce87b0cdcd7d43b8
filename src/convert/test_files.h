#ifndef PORTCULLIS_CONVERT_TEST_FILES_H_
#define PORTCULLIS_CONVERT_TEST_FILES_H_

// Rewrites a kyverno-test.yaml for the policies that its classic ones have become. It reads and
// writes no file. One thread.

#include <map>
#include <string>
#include <vector>

#include "base/arena.h"
#include "convert/convert.h"

namespace portcullis::convert {

struct TestToConvert {
  doc::Value test;
  doc::Value values;                  // its Values document; null if it has none
  std::vector<doc::Value> resources;  // under test
  // The conversions of its classic policies, by `name` or `namespace/name`.
  std::map<std::string, const Conversion*> policies;
  std::string exceptions;  // the YAML of its converted exceptions
};

// The test with its values inline, and with the paths of files as they were. The path of an error
// is in the test.
base::Result<doc::Value> ConvertTest(const TestToConvert& test, const Options& options,
                                     base::Arena& arena);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_TEST_FILES_H_
