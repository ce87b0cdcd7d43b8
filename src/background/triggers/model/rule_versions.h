#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_VERSIONS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_VERSIONS_H_

// Remembers which versions of a rule generate the same objects, so that an edit of what the rule
// matches keeps its passwords. The checkpoint cannot tell that, because it has one digest for both
// parts. Every replica keeps this, since any may be the next leader. Thread of the loop only.

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "background/catalog.h"

namespace portcullis::background {

class RuleVersions {
 public:
  // Call it with each catalog that the replica loads.
  void Follow(const Catalog& catalog);

  // Whether `rule` has random values, and they stay when it replaces the version that had this
  // TriggerRule::content_digest. False if this replica has never loaded that version.
  bool KeepsValuesOf(const TriggerRule& rule, std::int64_t content_digest) const;

 private:
  struct Versions {
    std::uint64_t values_digest = 0;
    std::set<std::int64_t> content_digests;  // of the latest versions, which all have that digest
  };
  std::map<std::string, Versions> rules_;  // by RuleId
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_VERSIONS_H_
