#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_EDITS_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_EDITS_H_

// Judges what an API server has changed in a webhook configuration while it stored it. An edit
// weakens a webhook unless it is known to leave the webhook all its requests and its time to
// answer them. Pure functions.

#include <string>
#include <vector>

#include "doc/value.h"
#include "match/request.h"
#include "schema/schema.h"

namespace portcullis::controllers {

struct WeakenedWebhook {
  doc::Value sent;     // the webhook as it was written
  std::string fields;  // those that weaken it: "failurePolicy, rules"; empty if it was removed
};

// `sent` is the configuration that was written, and `stored` is the API server's response.
std::vector<WeakenedWebhook> WeakenedWebhooks(const doc::Value& sent, const doc::Value& stored,
                                              const schema::TypeTable& types);

// The rules of a webhook, as webhooks::SingleRules.
std::vector<match::Rule> RulesOfWebhook(const doc::Value& webhook, const schema::TypeTable& types);

// Whether the label selector `outer` selects all that `inner` does. Null selects everything.
bool SelectsAllOf(const doc::Value* outer, const doc::Value* inner);

// Whether the webhook has a match condition with the expression of `condition`.
bool HasMatchCondition(const doc::Value& webhook, const doc::Value& condition);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_EDITS_H_
