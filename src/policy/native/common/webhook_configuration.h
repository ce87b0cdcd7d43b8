#ifndef PORTCULLIS_POLICY_NATIVE_COMMON_WEBHOOK_CONFIGURATION_H_
#define PORTCULLIS_POLICY_NATIVE_COMMON_WEBHOOK_CONFIGURATION_H_

// Validates a MutatingWebhookConfiguration or ValidatingWebhookConfiguration as the API server does
// (docs/spec/kubernetes-admission.md 4.1).

#include <vector>

#include "base/arena.h"
#include "policy/common/expression.h"
#include "policy/common/family.h"

namespace portcullis::policy::native {

// The compiled matchConditions of each entry of `webhooks`.
using WebhookConditions = std::vector<std::vector<NamedExpression>>;

// Returns the compiled match conditions, or an empty list if the configuration is invalid. The
// errors and the object as it would be stored go into `report`, whose values live in `arena`.
WebhookConditions ValidateWebhookConfiguration(const SourceDocument& document, LoadMode mode,
                                               base::Arena& arena, LoadReport& report);

}  // namespace portcullis::policy::native

#endif  // PORTCULLIS_POLICY_NATIVE_COMMON_WEBHOOK_CONFIGURATION_H_
