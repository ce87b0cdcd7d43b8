#include "background/triggers/model/rule_versions.h"

#include <utility>

namespace portcullis::background {

void RuleVersions::Follow(const Catalog& catalog) {
  std::map<std::string, Versions> before = std::exchange(rules_, {});
  for (const TriggerRule& rule : catalog.rules()) {
    if (rule.content_digest == 0) continue;
    Versions& versions = rules_[rule.id] = std::move(before[rule.id]);
    if (std::exchange(versions.values_digest, rule.values_digest) != rule.values_digest)
      versions.content_digests.clear();
    versions.content_digests.insert(rule.content_digest);
  }
}

bool RuleVersions::KeepsValuesOf(const TriggerRule& rule, std::int64_t content_digest) const {
  const auto found = rules_.find(rule.id);
  return found != rules_.end() && found->second.content_digests.contains(content_digest);
}

}  // namespace portcullis::background
