#ifndef PORTCULLIS_MISTAKES_BROKEN_EXPRESSIONS_H_
#define PORTCULLIS_MISTAKES_BROKEN_EXPRESSIONS_H_

// Finds the expressions of a policy or exception that do not compile
// (docs/reference/checking-files.md). A loader rejects only what Kyverno rejects, and may stop at
// the first error. The remaining broken expressions would fail when a request reaches them. The
// function is pure.

#include "base/error.h"
#include "input/document.h"
#include "policy/common/family.h"

namespace portcullis::mistakes {

// Returns errors with a field path and a source location. `report` is the result of loading the
// document, and fields that it already reports are left out.
base::ErrorList FindBrokenExpressions(const input::Document& document,
                                      const policy::LoadReport& report);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_BROKEN_EXPRESSIONS_H_
