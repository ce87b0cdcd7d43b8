#ifndef PORTCULLIS_POLICY_NATIVE_COMMON_WEBHOOK_CONFIGURATION_H_
#define PORTCULLIS_POLICY_NATIVE_COMMON_WEBHOOK_CONFIGURATION_H_

// The API server's validation of a MutatingWebhookConfiguration or ValidatingWebhookConfiguration
// (docs/spec/kubernetes-admission.md 4.1).

#include <vector>

#include "base/arena.h"
#include "policy/common/expression.h"
#include "policy/common/family.h"

namespace portcullis::policy::native {

// The compiled matchConditions of each entry of `webhooks`.
using WebhookConditions = std::vector<std::vector<NamedExpression>>;

// The errors and the stored object go to `report`, which lives as long as `arena`. The result is
// empty if the configuration is invalid.
WebhookConditions ValidateWebhookConfiguration(const SourceDocument& document, LoadMode mode,
                                               base::Arena& arena, LoadReport& report);

}  // namespace portcullis::policy::native

#endif  // PORTCULLIS_POLICY_NATIVE_COMMON_WEBHOOK_CONFIGURATION_H_
