#ifndef PORTCULLIS_WEBHOOKS_RULE_LIST_H_
#define PORTCULLIS_WEBHOOKS_RULE_LIST_H_

// A copy-on-write list of resource rules. Most namespaced policies have the same rules, and
// planning their webhooks copies each list several times.

#include <cstddef>
#include <memory>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "engine/match_key.h"
#include "match/request.h"

namespace portcullis::webhooks {

class RuleList {
 public:
  using Rules = std::vector<match::Rule>;

  RuleList() = default;
  // NOLINTNEXTLINE(google-explicit-constructor)
  RuleList(Rules rules) : rules_(std::make_shared<Rules>(std::move(rules))) {}

  const match::Rule* begin() const { return rules_ == nullptr ? nullptr : rules_->data(); }
  const match::Rule* end() const { return begin() + size(); }
  std::size_t size() const { return rules_ == nullptr ? 0 : rules_->size(); }
  bool empty() const { return size() == 0; }
  Rules ToVector() const { return {begin(), end()}; }

  // Returns the rules for editing, and first copies them if they are shared. The reference is valid
  // until the list is copied.
  Rules& Edit() {
    if (rules_.use_count() != 1) rules_ = std::make_shared<Rules>(ToVector());
    return *rules_;
  }
  // Makes the list match the requests of `other` too.
  void Add(const RuleList& other) {
    if (rules_ == other.rules_) return;
    Rules& own = Edit();
    own.insert(own.end(), other.begin(), other.end());
  }

 private:
  std::shared_ptr<Rules> rules_;
};

// Caches one result for each distinct list of rules, or for each distinct IndexEntry.
template <typename Result>
class MatchCache {
 public:
  // Returns the cached result for `match`, and calls `compute` if there is none yet. The result
  // lives as long as the cache.
  template <typename Match, typename Compute>
  const Result& Get(const Match& match, const Compute& compute) {
    const auto [known, is_new] = results_.try_emplace(engine::MatchKey(match));
    if (is_new) known->second = compute();
    return known->second;
  }

 private:
  std::unordered_map<std::string, Result> results_;
};

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_RULE_LIST_H_
