#ifndef PORTCULLIS_CONVERT_TEST_VALUES_H_
#define PORTCULLIS_CONVERT_TEST_VALUES_H_

// The Values of a classic test set the variables of `context` entries. A CEL policy has no
// variables that a test could set, so this code builds objects from which the policy reads the same
// values. It is single-threaded.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "convert/test_files.h"
#include "engine/snapshot.h"

namespace portcullis::convert {

// The only variable that a test's Values can also set for a CEL policy.
inline constexpr std::string_view kOperationValue = "request.operation";

// Returns the test with its values turned into objects in `context`. Namespaces among them are also
// added to its values. The test is split if two cases need different objects with the same name.
// Returns an error if no object can supply some value.
base::Result<std::vector<TestToConvert>> WithValuesAsObjects(const TestToConvert& test,
                                                             const engine::Snapshot& kinds,
                                                             base::Arena& arena);

// Returns the entry of `test.policies` that `result` refers to, or null if it refers to another
// policy.
const std::pair<const std::string, const Conversion*>* PolicyOfResult(const TestToConvert& test,
                                                                      const doc::Value& result);
// Returns the resource that `result` names as `name` or `namespace/name`, or null if there is none.
const doc::Value* ResourceOfResult(const TestToConvert& test, const doc::Value& result,
                                   std::string_view name);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_TEST_VALUES_H_
