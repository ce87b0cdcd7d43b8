#ifndef PORTCULLIS_CONVERT_TEST_VALUES_H_
#define PORTCULLIS_CONVERT_TEST_VALUES_H_

// The Values of a classic test set the variables of `context` entries. A CEL policy has no
// variables that a test could set, so this finds the objects from which it reads the same values.
// One thread.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "convert/test_files.h"
#include "engine/snapshot.h"

namespace portcullis::convert {

// The one value that a test can also give a CEL policy.
inline constexpr std::string_view kOperationValue = "request.operation";

// The test with those objects in `context`, and the Namespaces among them also in its values. It is
// split where two cases need different objects of one name. Error: no object gives some value.
base::Result<std::vector<TestToConvert>> WithValuesAsObjects(const TestToConvert& test,
                                                             const engine::Snapshot& kinds,
                                                             base::Arena& arena);

// The entry of `test.policies` that a result is about; null if it is about another policy.
const std::pair<const std::string, const Conversion*>* PolicyOfResult(const TestToConvert& test,
                                                                      const doc::Value& result);
// The resource that a result names as `name` or `namespace/name`; null if there is none.
const doc::Value* ResourceOfResult(const TestToConvert& test, const doc::Value& result,
                                   std::string_view name);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_TEST_VALUES_H_
