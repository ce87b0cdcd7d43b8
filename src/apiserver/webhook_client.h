#ifndef PORTCULLIS_APISERVER_WEBHOOK_CLIENT_H_
#define PORTCULLIS_APISERVER_WEBHOOK_CLIENT_H_

// Validates the settings of an admission or conversion webhook as the API server does. The values
// must already have their defaults. The field paths in errors are relative to the given value. All
// functions are pure.

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::apiserver {

base::ErrorList CheckWebhookClient(const doc::Value& client_config);

// Validates the list of review versions that a webhook accepts. The list must not be empty.
base::ErrorList CheckReviewVersions(const doc::Value& versions);
bool IsKnownReviewVersion(const doc::Value& version);

}  // namespace portcullis::apiserver

#endif  // PORTCULLIS_APISERVER_WEBHOOK_CLIENT_H_
