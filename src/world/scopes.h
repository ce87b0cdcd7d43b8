#ifndef PORTCULLIS_WORLD_SCOPES_H_
#define PORTCULLIS_WORLD_SCOPES_H_

// What policies say of kinds that no definition describes: a rule with `scope: Cluster` about
// `globalsets` knows that such objects live in no namespace. Pure function, thread-safe.

#include <set>
#include <string>

#include "engine/policy_set.h"

namespace portcullis::world {

// Whether the rule names too many groups and resources to look at each pair.
inline bool IsTooBroad(const match::Rule& rule) {
  return rule.groups.size() * rule.resources.size() > 2048;
}

// As "globalsets.example.com".
std::set<std::string> ClusterResources(const engine::PolicySet& set);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_SCOPES_H_
