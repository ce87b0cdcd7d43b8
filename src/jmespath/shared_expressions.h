#ifndef PORTCULLIS_JMESPATH_SHARED_EXPRESSIONS_H_
#define PORTCULLIS_JMESPATH_SHARED_EXPRESSIONS_H_

// While one of these objects exists, Expression::Parse compiles each text only once on this thread.
// A policy often repeats an expression, and so do its checks and its rules for Pod controllers.
// If several objects exist, the outermost one keeps the expressions.

#include <string_view>
#include <unordered_map>

#include "jmespath/jmespath.h"

namespace portcullis::jmespath {

class SharedExpressions {
 public:
  SharedExpressions();
  ~SharedExpressions();
  SharedExpressions(const SharedExpressions&) = delete;
  SharedExpressions& operator=(const SharedExpressions&) = delete;

 private:
  friend class Expression;
  std::unordered_map<std::string_view, Expression> by_text_;  // each key views its expression
};

}  // namespace portcullis::jmespath

#endif  // PORTCULLIS_JMESPATH_SHARED_EXPRESSIONS_H_
