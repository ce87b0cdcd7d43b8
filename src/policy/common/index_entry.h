#ifndef PORTCULLIS_POLICY_COMMON_INDEX_ENTRY_H_
#define PORTCULLIS_POLICY_COMMON_INDEX_ENTRY_H_

// Describes the requests that a policy or one of its rules may match, for the engine's index of
// policies.

#include <cstdint>
#include <string>
#include <vector>

#include "match/request.h"

namespace portcullis::policy {

// An entry covers a superset of the requests that the policy matches. A rule without API groups
// matches any group.
struct IndexEntry {
  std::vector<match::Rule> rules;
  bool equivalent = false;  // other versions and groups of a resource match too

  // Describes a kind that the policy matches, in addition to `rules`. It is used by the policy
  // families that name kinds instead of resources.
  struct KindUse {
    // If this is empty, `pattern` selects the kinds, and subresources such as `scale` match too.
    std::string kind;
    std::uint8_t operations = 0;  // one bit for each match::Operation
    // Wildcard patterns for the API group and version.
    std::string group = "*", version = "*";
    std::string pattern = "*";  // a pattern for the kind, used if `kind` is empty
    std::string subresource = "*";
  };
  std::vector<KindUse> kinds;
};

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_INDEX_ENTRY_H_
