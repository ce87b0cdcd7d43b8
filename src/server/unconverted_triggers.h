#ifndef PORTCULLIS_SERVER_UNCONVERTED_TRIGGERS_H_
#define PORTCULLIS_SERVER_UNCONVERTED_TRIGGERS_H_

// A request that triggers background rules is recorded as it arrives, so the API server must
// convert it to the version that a rule names. That fails if tenants whose rules name different
// versions have to share a webhook.

#include <vector>

#include "background/catalog.h"
#include "match/request.h"
#include "server/routing.h"

namespace portcullis::server {

// Returns the namespaced policies of a recording webhook that need this request, but only in
// another API version.
std::vector<const policy::PolicyInfo*> PoliciesNeedingAnotherVersion(
    const background::Catalog& catalog, const RoutedHook& hook,
    const match::AdmissionRequest& request);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_UNCONVERTED_TRIGGERS_H_
