#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_EDITS_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_EDITS_H_

// Finds the webhooks that an API server has weakened by editing a webhook configuration as it
// stored it. An edit counts as weakening unless the webhook is known to keep all its requests and
// its full timeout. The functions have no side effects.

#include <string>
#include <vector>

#include "doc/value.h"
#include "match/request.h"
#include "schema/schema.h"

namespace portcullis::controllers {

struct WeakenedWebhook {
  doc::Value sent;  // the webhook as it was written
  // The fields that were weakened, such as "failurePolicy, rules". It is empty if the whole webhook
  // was removed.
  std::string fields;
};

// `sent` is the configuration that was written, and `stored` is the API server's response.
std::vector<WeakenedWebhook> WeakenedWebhooks(const doc::Value& sent, const doc::Value& stored,
                                              const schema::TypeTable& types);

// Returns the webhook's rules, split up by webhooks::SingleRules().
std::vector<match::Rule> RulesOfWebhook(const doc::Value& webhook, const schema::TypeTable& types);

// Returns true if the label selector `outer` selects every object that `inner` selects. A null
// selector selects everything.
bool SelectsAllOf(const doc::Value* outer, const doc::Value* inner);

// Returns true if the webhook has a match condition with the same expression as `condition`.
bool HasMatchCondition(const doc::Value& webhook, const doc::Value& condition);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_EDITS_H_
