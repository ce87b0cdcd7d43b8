#ifndef PORTCULLIS_WEBHOOKS_SHARED_REQUESTS_H_
#define PORTCULLIS_WEBHOOKS_SHARED_REQUESTS_H_

// Which requests one webhook can answer for policies that otherwise need different ones. Pure.

#include <span>
#include <string>
#include <vector>

#include "match/request.h"
#include "schema/schema.h"

namespace portcullis::webhooks {

// The parts of `rules` about one known resource each, which has one version and is not protected
// (protected_requests.h). `rules` are SingleRules.
std::vector<match::Rule> ShareableRules(std::span<const match::Rule> rules,
                                        const schema::TypeTable& types);

// Takes the requests of ShareableRules away from SingleRules. Returns those of `shared` that a
// wildcard still matches.
std::vector<match::Rule> RemoveShared(std::vector<match::Rule>& rules,
                                      std::span<const match::Rule> shared);

// A match condition that holds for all requests but those of ShareableRules.
std::string ConditionExcept(std::span<const match::Rule> shared);

// The API server converts an object only if no rule of a webhook names its version. So policies
// that share a webhook must name the same versions, which they do if this text is equal. It is
// empty if `rules`, which are SingleRules, name all versions of their resources.
// `only_unconvertible`: of those that have a conversion webhook.
std::string NamedVersions(std::span<const match::Rule> rules, const schema::TypeTable& types,
                          bool only_unconvertible = false);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_SHARED_REQUESTS_H_
