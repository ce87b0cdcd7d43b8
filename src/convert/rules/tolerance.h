#ifndef PORTCULLIS_CONVERT_RULES_TOLERANCE_H_
#define PORTCULLIS_CONVERT_RULES_TOLERANCE_H_

// A rule that tolerates existing violations checks the old object too. Each check is then written
// once, in a variable that has its result for the object and, on an update, for the old object:
//
//   complies: (request.operation == 'UPDATE' ? [object, oldObject] : [object]).map(o, CHECK)

#include <vector>

#include "convert/rules/checks.h"

namespace portcullis::convert {

// Rewrites the checks of the new object (`now`) and the old object (`before`) to share one variable
// each. It changes nothing unless all checks can share.
void ShareChecks(const Selection& selection, const Expr& updates, std::vector<Check>& now,
                 std::vector<Check>& before);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_TOLERANCE_H_
