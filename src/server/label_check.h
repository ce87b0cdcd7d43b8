#ifndef PORTCULLIS_SERVER_LABEL_CHECK_H_
#define PORTCULLIS_SERVER_LABEL_CHECK_H_

// Implements the server's part in protecting the labels that generate rules put on their objects
// (webhooks/label_protection.h). The functions have no side effects.

#include <string>
#include <vector>

#include "background/catalog.h"
#include "match/request.h"
#include "webhooks/label_protection.h"

namespace portcullis::server {

std::vector<webhooks::LabelledRule> LabelledRulesOf(const background::Catalog& catalog);

// Returns the denial message for a request whose sender may not write these labels, as the
// webhook's match condition has already determined. Returns an empty string if the labels name no
// rule that can generate the object's kind. `namespaced` is true if the call comes from the webhook
// for namespaced policies.
std::string DenialOfLabels(const background::Catalog& catalog,
                           const match::AdmissionRequest& request, bool namespaced);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_LABEL_CHECK_H_
