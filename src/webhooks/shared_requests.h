#ifndef PORTCULLIS_WEBHOOKS_SHARED_REQUESTS_H_
#define PORTCULLIS_WEBHOOKS_SHARED_REQUESTS_H_

// Works out which requests one shared webhook can answer for policies that would otherwise need
// separate webhooks. All functions are pure.

#include <span>
#include <string>
#include <vector>

#include "match/request.h"
#include "schema/schema.h"

namespace portcullis::webhooks {

// Returns the rules that a shared webhook can take over. Each is about one known resource that has
// a single version and is not protected (protected_requests.h). `rules` must come from SingleRules.
std::vector<match::Rule> ShareableRules(std::span<const match::Rule> rules,
                                        const schema::TypeTable& types);

// Removes the requests of `shared` from `rules`, and returns the rules of `shared` that a wildcard
// still matches. `rules` must come from SingleRules, and `shared` from ShareableRules.
std::vector<match::Rule> RemoveShared(std::vector<match::Rule>& rules,
                                      std::span<const match::Rule> shared);

// Returns a match condition that is true for all requests except those of `shared`, which comes
// from ShareableRules.
std::string ConditionExcept(std::span<const match::Rule> shared);

// Returns a text that describes which API versions `rules` name, or an empty string if they name
// all versions of their resources. Policies may share a webhook only if their texts are equal,
// because the API server converts an object only if no rule of the webhook names its version.
// `rules` must come from SingleRules. With `only_unconvertible`, only resources with a conversion
// webhook are considered.
std::string NamedVersions(std::span<const match::Rule> rules, const schema::TypeTable& types,
                          bool only_unconvertible = false);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_SHARED_REQUESTS_H_
