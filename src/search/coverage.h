#ifndef PORTCULLIS_SEARCH_COVERAGE_H_
#define PORTCULLIS_SEARCH_COVERAGE_H_

// The validations of a policy, and which of them a result shows failing. Pure functions.

#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "policy/common/verdict.h"

namespace portcullis::search {

// Their paths in the policy: each CEL validation, and each classic rule that validates or verifies
// images, or its `foreach` entries.
std::vector<std::string> ValidationPaths(const doc::Value& policy);

// Whether the row is a violation of the validation at `path`. An evaluation error is none.
bool ShowsFailure(const policy::ResultRow& row, std::string_view path);

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_COVERAGE_H_
