#ifndef PORTCULLIS_POLICY_COMMON_BLAME_H_
#define PORTCULLIS_POLICY_COMMON_BLAME_H_

// Which member of an object is to blame when an expression of a policy is false or fails: for
// `object.spec.containers.all(c, c.image != 'x')` it is `spec.containers[1].image`. Looks through
// the variables of the policy. Evaluates the expression again, so it is for failures that people
// read about only.

#include <optional>
#include <string_view>

#include "cel/eval/program.h"
#include "doc/value.h"
#include "policy/common/activation.h"
#include "policy/common/context.h"

namespace portcullis::policy {

struct BlamedMember {
  std::string_view path;   // in the resource; empty: unknown
  std::string_view value;  // JSON text, shortened; empty: there is no such member
  std::optional<std::string_view> coarse_path = {};  // see ResultRow
};

// The answer is about `object`, or about `old_object` when there is no object. `activation` is that
// of the expression.
BlamedMember FindBlamedMember(const cel::Program& program, PolicyActivation& activation,
                              const doc::Value& object, const doc::Value& old_object,
                              RequestContext& context);

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_BLAME_H_
