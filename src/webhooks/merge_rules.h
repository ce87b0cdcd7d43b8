#ifndef PORTCULLIS_WEBHOOKS_MERGE_RULES_H_
#define PORTCULLIS_WEBHOOKS_MERGE_RULES_H_

// Few rules in the place of many, for the same requests. Pure.

#include <span>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "match/request.h"
#include "schema/schema.h"

namespace portcullis::webhooks {

// The `rules` of a webhook that match what one of `rules` matches, and nothing else. They are in an
// order of their own, so that equal sets give equal texts. `types` says where resources live.
// `mutating`: without DELETE, which changes no object.
doc::Value MergedRules(std::span<const match::Rule> rules, const schema::TypeTable& types,
                       bool mutating, base::Arena& arena);

// The same requests, by rules with one group, one version and one resource each.
std::vector<match::Rule> SingleRules(std::span<const match::Rule> rules,
                                     const schema::TypeTable& types, bool mutating);

// Rules that match at least the same requests and have at most `most` combinations of group,
// version and resource. Entries that the API server would reject, and that match nothing, are
// dropped.
std::vector<match::Rule> BoundedRules(std::vector<match::Rule> rules, std::size_t most);

// Whether some request may match both.
bool MayOverlap(std::span<const match::Rule> a, std::span<const match::Rule> b);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_MERGE_RULES_H_
