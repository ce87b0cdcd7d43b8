#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_VERSIONS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_VERSIONS_H_

// Remembers which versions of a rule generate the same objects, so that a new match condition does
// not replace random values, such as passwords. The leader's stored state cannot tell such an edit
// from others, because it has a single hash of what a rule matches and what it generates.
//
// Every replica has an instance, because any of them may become the leader. Use it only on the
// thread of the event loop.

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "background/catalog.h"

namespace portcullis::background {

class RuleVersions {
 public:
  // Notes the current version of each rule. Call it whenever the replica has loaded its policies.
  void Follow(const Catalog& catalog);

  // `rule` replaces an earlier version, whose TriggerRule::content_digest is given. Returns whether
  // the rule has random values that survive this edit. Returns false if this replica has never
  // loaded the earlier version.
  bool KeepsValuesOf(const TriggerRule& rule, std::int64_t content_digest) const;

 private:
  struct Versions {
    std::uint64_t values_digest = 0;
    // The TriggerRule::content_digest of each version since `values_digest` last changed.
    std::set<std::int64_t> content_digests;
  };
  // The key is the rule's ID.
  std::map<std::string, Versions> rules_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_VERSIONS_H_
