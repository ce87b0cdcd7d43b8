#ifndef PORTCULLIS_MISTAKES_BROKEN_EXPRESSIONS_H_
#define PORTCULLIS_MISTAKES_BROKEN_EXPRESSIONS_H_

// Finds the expressions of a policy or exception that do not compile
// (docs/reference/checking-files.md). A loader rejects only what Kyverno rejects, and may stop at
// the first. The others would fail when a request reaches them. Pure.

#include "base/error.h"
#include "input/document.h"
#include "policy/common/family.h"

namespace portcullis::mistakes {

// Errors with a path and a place. `report` is from loading the document; what it says already is
// left out.
base::ErrorList FindBrokenExpressions(const input::Document& document,
                                      const policy::LoadReport& report);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_BROKEN_EXPRESSIONS_H_
