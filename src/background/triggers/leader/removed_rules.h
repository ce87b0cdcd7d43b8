#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_REMOVED_RULES_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_REMOVED_RULES_H_

// Confirms that a rule which is no longer loaded has been removed, and finds out from its last
// version what becomes of its objects. A policy that only fails to compile is not removed. The
// sweeps do the rest. Use the class only on the thread of the event loop.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "background/environment.h"
#include "background/triggers/journal/backlog.h"
#include "background/triggers/model/checkpoint.h"
#include "background/triggers/run/rule_life.h"

namespace portcullis::background {

class RemovedRules {
 public:
  // `records` is Checkpoint::rules, which this class edits. `settled` is called when it has become
  // known whether the rule with this ID is removed.
  RemovedRules(Environment& env, std::map<std::string, RuleRecord>& records,
               std::function<void(const std::string& id)> settled);

  void OnUnloaded(const std::string& id);
  void OnLoaded(const std::string& id);
  // Notes that the rule's policy has existed while this replica was the leader.
  void NoteSeen(const std::string& id) { seen_.insert(id); }
  void RetryFailed();
  // Forgets the rules that were removed more than a grace period ago, unless `has_objects` is true
  // for them. Until then, other rules may use the requests that they have stored.
  void ForgetEnded(const std::function<bool(const std::string& id)>& has_objects);

  // Returns the rules whose removal is confirmed. The pointer is never null.
  const std::shared_ptr<const RemovedRuleSet>& confirmed() const { return confirmed_; }
  // Returns how many removals are being confirmed, without those that keep failing.
  std::size_t busy() const;
  void List(Backlog& out) const;

 private:
  struct Removal {
    std::string problem;
    unsigned errors = 0;
    // Only the job uses the value.
    std::shared_ptr<HistorySearch> search;
  };

  void Reconcile(const std::string& id, const controllers::WorkQueue::Done& done);
  void NoteRemoved(const std::string& id);
  void Share();

  Environment& env_;
  std::map<std::string, RuleRecord>& records_;
  const std::function<void(const std::string&)> settled_;
  // The key is the rule's ID. Jobs hold weak pointers, because a rule may come back while they run.
  std::map<std::string, std::shared_ptr<Removal>> removals_;
  // When this leader learnt of each confirmed removal, by the event loop's clock.
  std::map<std::string, std::uint64_t> removed_at_;
  std::shared_ptr<const RemovedRuleSet> confirmed_ = std::make_shared<RemovedRuleSet>();
  // The IDs that NoteSeen has got. The removal of such a rule did not fall into an outage.
  std::set<std::string> seen_;
  Jobs jobs_;
  controllers::WorkQueue queue_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_REMOVED_RULES_H_
