#ifndef PORTCULLIS_SEARCH_COVERAGE_H_
#define PORTCULLIS_SEARCH_COVERAGE_H_

// Lists the validations of a policy, and tells which of them a result has made fail. `test
// --coverage` uses these pure functions.

#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "policy/common/verdict.h"

namespace portcullis::search {

// Returns the path of each CEL validation in the policy, and of each classic rule that validates or
// verifies images. For a rule with `foreach`, it returns the paths of the entries instead.
std::vector<std::string> ValidationPaths(const doc::Value& policy);

// Returns whether `row` is a violation of the validation at `path`. An evaluation error does not
// count as one.
bool ShowsFailure(const policy::ResultRow& row, std::string_view path);

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_COVERAGE_H_
