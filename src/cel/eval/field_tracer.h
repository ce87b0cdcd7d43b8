#ifndef PORTCULLIS_CEL_EVAL_FIELD_TRACER_H_
#define PORTCULLIS_CEL_EVAL_FIELD_TRACER_H_

// Traces the result of an expression back to the field of the object that decided it. For
//
//   variables.images.all(i, variables.allowed.exists(r, i.startsWith(r)))
//
// that may be `spec.initContainers[1].image`. Unlike FindBlame, it follows values through the
// variables of a policy and through computed lists, and so it is slower. It evaluates parts of the
// expression again, and never affects a verdict. Not thread-safe.

#include <functional>
#include <string_view>

#include "base/arena.h"
#include "cel/eval/program.h"
#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::cel {

struct FieldQuery {
  std::string_view object_name;  // "object" or "oldObject"
  doc::Value object;
  // Returns the definition of `variables.NAME`, or null.
  std::function<const Program*(std::string_view name)> definition_of;
  Activation& activation;
  base::Arena& arena;
  EvalOptions options;
};

// Returns the path of the field that decided the program's result, or an empty path if none was
// found. The field may be absent from the object.
doc::Path TraceToField(const Program& program, const FieldQuery& query);

}  // namespace portcullis::cel

#endif  // PORTCULLIS_CEL_EVAL_FIELD_TRACER_H_
