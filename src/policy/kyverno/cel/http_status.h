#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_HTTP_STATUS_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_HTTP_STATUS_H_

// Finds out whether a policy or an exception would take a service's error page for an answer. A
// DeletingPolicy must not delete on such an answer. The class is not thread-safe.

#include <string_view>
#include <vector>

#include "policy/common/expression.h"

namespace portcullis::policy::kyverno {

// Collects what the expressions of one policy or exception do with `http`.
class HttpUse {
 public:
  void Add(const Expression& expression);
  // Returns true if some expression calls a service, and none reads the field `statusCode`.
  bool IgnoresStatus() const;

 private:
  std::vector<std::string_view> sources_;  // They belong to the expressions.
  bool calls_ = false;
};

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_HTTP_STATUS_H_
