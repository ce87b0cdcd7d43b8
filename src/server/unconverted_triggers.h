#ifndef PORTCULLIS_SERVER_UNCONVERTED_TRIGGERS_H_
#define PORTCULLIS_SERVER_UNCONVERTED_TRIGGERS_H_

// A request is recorded as it arrives, so the API server must convert it to the version that a rule
// names. It does not if tenants that name different versions have to share a webhook.

#include <vector>

#include "background/catalog.h"
#include "match/request.h"
#include "server/routing.h"

namespace portcullis::server {

// The namespaced policies of a recording webhook that need the request only in other versions.
std::vector<const policy::PolicyInfo*> PoliciesNeedingAnotherVersion(
    const background::Catalog& catalog, const RoutedHook& hook,
    const match::AdmissionRequest& request);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_UNCONVERTED_TRIGGERS_H_
