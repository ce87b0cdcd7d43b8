#ifndef PORTCULLIS_APISERVER_WEBHOOK_CLIENT_H_
#define PORTCULLIS_APISERVER_WEBHOOK_CLIENT_H_

// What the API server requires of any webhook that it calls, for admission or for the conversion of
// custom resources. Values have their defaults. The paths of errors start at the given value. Pure.

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::apiserver {

base::ErrorList CheckWebhookClient(const doc::Value& client_config);

// A list, not empty, of the versions in which the webhook takes reviews.
base::ErrorList CheckReviewVersions(const doc::Value& versions);
bool IsKnownReviewVersion(const doc::Value& version);

}  // namespace portcullis::apiserver

#endif  // PORTCULLIS_APISERVER_WEBHOOK_CLIENT_H_
