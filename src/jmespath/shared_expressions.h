#ifndef PORTCULLIS_JMESPATH_SHARED_EXPRESSIONS_H_
#define PORTCULLIS_JMESPATH_SHARED_EXPRESSIONS_H_

// While a SharedExpressions object exists, Expression::Parse compiles each distinct text only once
// on this thread. A policy often repeats an expression, as do its load-time checks and the rules
// generated for Pod controllers. If these objects are nested, the outermost one holds the cache.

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
  // Each key points into the text of its own expression.
  std::unordered_map<std::string_view, Expression> by_text_;
};

}  // namespace portcullis::jmespath

#endif  // PORTCULLIS_JMESPATH_SHARED_EXPRESSIONS_H_
