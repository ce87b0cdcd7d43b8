#ifndef PORTCULLIS_WEBHOOKS_LABEL_PROTECTION_H_
#define PORTCULLIS_WEBHOOKS_LABEL_PROTECTION_H_

// Plans the webhooks that keep users from writing the labels of a generate rule
// (docs/reference/controller-reference.md, "Protected labels").
//
// Their match condition selects only the requests that are to be denied, and the server supplies
// the message. So they fail closed, and yet an outage blocks nothing else. Pure functions.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "match/request.h"

namespace portcullis::webhooks {

// A generate rule, or a whole GeneratingPolicy.
struct LabelledRule {
  std::string ns;  // of a namespaced policy
  std::string policy;
  std::string rule;
  bool is_classic = false;
  std::set<std::string> kinds = {};         // that it can generate; "*" stands for all
  std::vector<match::Rule> resources = {};  // the writes of those kinds
};

struct LabelProtection {
  // Who may always write the labels: all service accounts of these namespaces, and these users.
  std::set<std::string> trusted_namespaces;
  std::set<std::string> trusted_users;
  std::vector<LabelledRule> rules;
};

struct LabelWebhook {
  std::vector<match::Rule> rules;    // empty if the webhook is not needed
  std::set<std::string> namespaces;  // empty for all
  std::string condition;             // CEL
  std::string revision;              // a digest of the protected rules and their kinds
};

// Namespaced policies share one webhook, and cluster-wide policies another. `account` is the user
// that the server runs as.
LabelWebhook PlanLabelWebhook(const LabelProtection& protection, std::string_view account,
                              bool namespaced);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_LABEL_PROTECTION_H_
