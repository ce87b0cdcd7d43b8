#ifndef PORTCULLIS_SERVER_LABEL_CHECK_H_
#define PORTCULLIS_SERVER_LABEL_CHECK_H_

// The server's part in protecting the labels of generate rules (webhooks/label_protection.h). Pure
// functions.

#include <string>
#include <vector>

#include "background/catalog.h"
#include "match/request.h"
#include "webhooks/label_protection.h"

namespace portcullis::server {

std::vector<webhooks::LabelledRule> LabelledRulesOf(const background::Catalog& catalog);

// The message for a request that the match condition has selected, which means that its sender may
// not write these labels. It is empty if they name no rule that can generate the object's kind.
// `namespaced`: the call is from the webhook for namespaced policies.
std::string DenialOfLabels(const background::Catalog& catalog,
                           const match::AdmissionRequest& request, bool namespaced);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_LABEL_CHECK_H_
