#ifndef PORTCULLIS_WEBHOOKS_LABEL_PROTECTION_H_
#define PORTCULLIS_WEBHOOKS_LABEL_PROTECTION_H_

// Plans the webhooks that keep users from writing the labels by which a generate rule recognises
// its objects, and the annotation that lists a Secret's random keys
// (docs/reference/controller-reference/labels.md).
//
// Their match condition selects only the requests that are to be denied, and the server supplies
// the message. So they fail closed, and yet an outage blocks nothing else. The functions are pure.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "match/request.h"

namespace portcullis::webhooks {

// The controllers keep the listed keys of a Secret, and treat the Secret as data. A user who could
// write this annotation could therefore keep an edit, or a Secret that no rule wants.
inline constexpr std::string_view kRandomKeysAnnotation = "portcullis/random-keys";

// A generate rule, or a whole GeneratingPolicy.
struct LabelledRule {
  std::string ns;  // the namespace of a namespaced policy, or empty
  std::string policy;
  std::string rule;
  bool is_classic = false;
  std::set<std::string> kinds = {};         // the kinds that it can generate; "*" means all
  std::vector<match::Rule> resources = {};  // rules that match writes of those kinds
};

struct LabelProtection {
  // All service accounts of these namespaces, and these users, may always write the labels.
  std::set<std::string> trusted_namespaces;
  std::set<std::string> trusted_users;
  std::vector<LabelledRule> rules;
};

struct LabelWebhook {
  std::vector<match::Rule> rules;    // empty if the webhook is not needed
  std::set<std::string> namespaces;  // if empty, all namespaces are selected
  std::string condition;             // the match condition, in CEL
  std::string revision;              // a digest of the protected rules and their kinds
};

// Plans the webhook for either the namespaced or the cluster-wide policies. `account` is the user
// that the server runs as.
LabelWebhook PlanLabelWebhook(const LabelProtection& protection, std::string_view account,
                              bool namespaced);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_LABEL_PROTECTION_H_
