#ifndef PORTCULLIS_CONTROLLERS_STATUS_KYVERNO_WEBHOOKS_H_
#define PORTCULLIS_CONTROLLERS_STATUS_KYVERNO_WEBHOOKS_H_

// Detects whether Kyverno has webhooks. While it does, the status of policies is left to Kyverno,
// because it overwrites any other status, and does not enforce a classic policy whose status says
// that it is not ready.

#include "kube/api_client.h"

namespace portcullis::controllers {

// Returns a request that succeeds only if Kyverno has webhooks. Every Kyverno installation has a
// webhook configuration with this name.
inline kube::ApiRequest KyvernoWebhooksRequest() {
  return {.target =
              "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/"
              "kyverno-resource-validating-webhook-cfg",
          .accept = kube::kMetadataOnly};
}

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_STATUS_KYVERNO_WEBHOOKS_H_
