#ifndef PORTCULLIS_GUIDE_ERROR_HELP_H_
#define PORTCULLIS_GUIDE_ERROR_HELP_H_

// What the author of a CEL expression that fails probably meant, in one line for people:
//
//   HelpForExpression(env, "size(object.spec.containers) = 1")
//     "`=` is no operator: write `==` to compare"
//
// Errors themselves are worded as API servers word them, and stay so: help stands beside them. All
// functions are pure and thread-safe. They parse and check the expression again, so they are for
// expressions that failed.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/hint.h"
#include "cel/check/env.h"

namespace portcullis::guide {

// Of an expression that does not compile in `env`. Empty when nothing better can be said than the
// error says.
base::Hint HelpForExpression(const cel::Env& env, std::string_view source);

// Of an expression that failed while it was evaluated. `error` is what was said, `path` and `value`
// the member of the object behind it with its JSON text, as results have them; both may be empty.
// `has_null_params`: the policy declares a parameter, but no binding has given it one.
base::Hint HelpForEvaluation(std::string_view error, std::string_view source, std::string_view path,
                             std::string_view value, bool has_null_params = false);

// Returns true if `error` is about an absent key, and the expression reads a key of that name.
bool MayHaveReadAbsentKey(std::string_view error, std::string_view source);

// One error in the text of an API server: `ERROR: <input>:2:26: undefined field 'limits'`.
struct ExpressionError {
  std::uint32_t line = 0;  // in the expression, from 1
  std::uint32_t column = 0;
  std::string_view text;    // without `(in container '')`, which says nothing where there is none
  std::string_view source;  // the line of the expression; empty when the text does not show it

  // What the error is about within `source`: the name of a function and not its bracket, the name
  // of a field and not its dot. Columns from 1, in code points.
  std::uint32_t mark = 0;
  std::uint32_t mark_size = 1;
};
// All errors in `message`, in its order; the texts are views into it. `*begin` is where the first
// one starts.
std::vector<ExpressionError> FindExpressionErrors(std::string_view message, std::size_t* begin);

}  // namespace portcullis::guide

#endif  // PORTCULLIS_GUIDE_ERROR_HELP_H_
