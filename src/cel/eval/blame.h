#ifndef PORTCULLIS_CEL_EVAL_BLAME_H_
#define PORTCULLIS_CEL_EVAL_BLAME_H_

// Which part of the object made an expression false? `object.spec.containers.all(c,
// c.image.startsWith("x"))` blames `spec.containers[2].image`.
//
// The search walks from the result down: to the term of `&&` that failed, the element that `all`
// stumbled over, the operand that came from a variable. It evaluates parts of the expression again,
// so ask only after a failure.
//
// Stored baselines depend on its answers, so they must not change. Improve field_tracer.h instead.

#include <string>

#include "base/arena.h"
#include "cel/eval/program.h"
#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::cel {

struct Blame {
  std::string variable;   // "object", "oldObject", "request", "params", ...; empty: unknown
  doc::Path path;         // inside the variable
  bool present = false;   // does the path lead to a value?
  doc::Value value;       // the value there, if present
  ExprId expr = kNoExpr;  // the part of the expression that decided
  bool is_error = false;  // the expression gives an error, and not false
};

Blame FindBlame(const Program& program, Activation& activation, base::Arena& arena,
                const EvalOptions& options = {});

}  // namespace portcullis::cel

#endif  // PORTCULLIS_CEL_EVAL_BLAME_H_
