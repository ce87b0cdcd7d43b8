#ifndef PORTCULLIS_CONTROLLERS_STATUS_KYVERNO_WEBHOOKS_H_
#define PORTCULLIS_CONTROLLERS_STATUS_KYVERNO_WEBHOOKS_H_

// While Kyverno has webhooks, the status of policies is Kyverno's. It undoes every other status,
// and does not enforce a classic policy whose status says that it is not ready.

#include "kube/api_client.h"

namespace portcullis::controllers {

// Kyverno has webhooks if this succeeds. Each installation has that configuration, by that name.
inline kube::ApiRequest KyvernoWebhooksRequest() {
  return {.target =
              "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/"
              "kyverno-resource-validating-webhook-cfg",
          .accept = kube::kMetadataOnly};
}

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_STATUS_KYVERNO_WEBHOOKS_H_
