#ifndef PORTCULLIS_CONVERT_RULES_LOOPS_H_
#define PORTCULLIS_CONVERT_RULES_LOOPS_H_

// One entry of `foreach` in a rule that mutates or generates. There, a missing list and a
// precondition that cannot be evaluated are errors.

#include "convert/language/scope.h"

namespace portcullis::convert {

struct ForEachLoop {
  Expr list;
  Case item;
  Expr index;
  Scope scope;  // with the element and the loop's context
  Expr applies;
  Expr error;

  // Whether `test` holds for some element to which the loop applies.
  Expr ForSome(const Expr& test) const {
    return Loop("exists", list, item.value, And(applies, test));
  }
};

ForEachLoop LoopOf(const doc::Value& loop, const Scope& outer);

// The `list` of a loop. What is no list is one element, and null is none.
Cases ListOf(const Cases& value);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_LOOPS_H_
