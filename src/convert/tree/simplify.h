#ifndef PORTCULLIS_CONVERT_TREE_SIMPLIFY_H_
#define PORTCULLIS_CONVERT_TREE_SIMPLIFY_H_

// Shortens an expression without changing its value. It relies on CEL's `&&` and `||`, which
// ignore an error on one side if the other side decides. Pure functions.

#include "convert/tree/expr.h"

namespace portcullis::convert {

// Removes what the surrounding conditions already decide. `given` is known to be true.
Expr Simplify(const Expr& e, const Expr& given = Bool(true));

// The last step before printing: also turns guards into `orValue`, and joins loops and comparisons.
Expr Tidy(const Expr& e);

// `e`, but an evaluation error where `error` holds.
Expr FailingIf(const Expr& error, const Expr& e);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_TREE_SIMPLIFY_H_
