#ifndef PORTCULLIS_CONVERT_RULES_LOOPS_H_
#define PORTCULLIS_CONVERT_RULES_LOOPS_H_

// The translation of one `foreach` entry in a rule that mutates or generates. In such rules, a
// missing list and a precondition that cannot be evaluated are errors.

#include "convert/language/scope.h"

namespace portcullis::convert {

struct ForEachLoop {
  Expr list;
  Case item;
  Expr index;
  Scope scope;  // includes `element` and the loop's context entries
  Expr applies;
  Expr error;

  // Returns CEL that is true if `test` holds for some element that meets the loop's preconditions.
  Expr ForSome(const Expr& test) const {
    return Loop("exists", list, item.value, And(applies, test));
  }
};

ForEachLoop LoopOf(const doc::Value& loop, const Scope& outer);

// Converts the value of a `foreach`'s `list` to a list. Null becomes an empty list, and any other
// single value a list with one element.
Cases ListOf(const Cases& value);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_LOOPS_H_
