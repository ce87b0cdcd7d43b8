#ifndef PORTCULLIS_POLICY_COMMON_INDEX_ENTRY_H_
#define PORTCULLIS_POLICY_COMMON_INDEX_ENTRY_H_

// The requests that a policy or one of its rules may be about. A value type.

#include <cstdint>
#include <string>
#include <vector>

#include "match/request.h"

namespace portcullis::policy {

// Matching for the index: a superset of what the policy matches. Rules with no groups match any.
struct IndexEntry {
  std::vector<match::Rule> rules;
  bool equivalent = false;  // other versions and groups of a resource match too

  // Families whose policies name kinds and not resources: the kinds of the objects that they are
  // about, beside what `rules` says.
  struct KindUse {
    std::string kind;             // empty: any, and parts of objects such as `scale`
    std::uint8_t operations = 0;  // bit per match::Operation
    // Patterns of the versions that are meant.
    std::string group = "*", version = "*";
    std::string pattern = "*";  // of the kind, where `kind` is empty
    std::string subresource = "*";
  };
  std::vector<KindUse> kinds;
};

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_INDEX_ENTRY_H_
