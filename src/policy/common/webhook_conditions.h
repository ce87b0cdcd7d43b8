#ifndef PORTCULLIS_POLICY_COMMON_WEBHOOK_CONDITIONS_H_
#define PORTCULLIS_POLICY_COMMON_WEBHOOK_CONDITIONS_H_

// A webhook may carry the match conditions of its policies. The API server then evaluates them
// itself: before any exception is asked, and once more after the object has been mutated.

#include <cstdint>
#include <string_view>

#include "policy/common/context.h"

namespace portcullis::policy {

// Implemented by the FamilySets whose policies have such conditions.
class WebhookConditions {
 public:
  // The error with which the conditions of the policy would make an API server deny the request.
  // Empty: there is none.
  virtual std::string_view ConditionsError(std::uint32_t policy, RequestContext& context) const = 0;

 protected:
  ~WebhookConditions() = default;
};

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_WEBHOOK_CONDITIONS_H_
