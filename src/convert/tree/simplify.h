#ifndef PORTCULLIS_CONVERT_TREE_SIMPLIFY_H_
#define PORTCULLIS_CONVERT_TREE_SIMPLIFY_H_

// Shortens an expression without changing its value. This relies on CEL's `&&` and `||`, which
// ignore an error on one side if the other side decides. The functions are pure.

#include "convert/tree/expr.h"

namespace portcullis::convert {

// Removes the tests in `e` that the surrounding conditions already decide. `given` is known to be
// true.
Expr Simplify(const Expr& e, const Expr& given = Bool(true));

// Simplifies `e`, turns `has()` tests into `orValue`, and merges loops and comparisons. Call it as
// the last step before printing.
Expr Tidy(const Expr& e);

// Returns an expression that fails if `error` is true, and otherwise has the value of `e`.
Expr FailingIf(const Expr& error, const Expr& e);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_TREE_SIMPLIFY_H_
