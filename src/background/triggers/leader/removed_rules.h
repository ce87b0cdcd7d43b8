#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_REMOVED_RULES_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_REMOVED_RULES_H_

// Deletes the objects of rules that have been removed. Once the API server confirms that a rule is
// gone, its objects wait for the grace period, during which other rules can take them over. The
// rest are deleted if the rule's last version asked for that. Any that cannot be deleted safely are
// listed for as long as they exist. Thread of the loop only.

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "background/triggers/journal/backlog.h"
#include "background/triggers/journal/sync_state_store.h"
#include "background/triggers/leader/generated_objects.h"
#include "background/triggers/leader/held_objects.h"
#include "background/triggers/model/checkpoint.h"
#include "background/triggers/run/rule_life.h"

namespace portcullis::background {

class RemovedRules {
 public:
  // Why downstreams cannot be deleted yet.
  struct Obstacles {
    std::string for_all;
    std::map<std::string, std::string> by_object;  // by UID
    // The UIDs of the objects that a rule of the same scope or a wider one may still take over.
    std::set<std::string> awaiting_successor;
  };
  struct Callbacks {
    // `is_overdue`: the grace period ended a while ago.
    std::function<Obstacles(const std::string& id, bool is_overdue)> obstacles;
    // A record or confirmed() has changed.
    std::function<void()> changed;
    // Objects have left reserved(), so namespaced policies may take them over.
    std::function<void()> unreserved;
  };

  // The references are borrowed. `records` are those of the checkpoint.
  RemovedRules(Environment& env, std::map<std::string, RuleRecord>& records,
               const GeneratedObjects& generated, const HeldObjects& held, TriggerStates& states,
               Callbacks callbacks);

  void OnUnloaded(const std::string& id);
  void OnLoaded(const std::string& id);
  // Marks the objects over which somebody has applied a manifest, before a rule takes them over.
  void MarkApplied(SyncStateStore& store) const;
  // Starts all grace periods again.
  void Restart();
  void RetryFailed();
  // Called about once a minute, so that the history of a policy can be read when it is deleted.
  void NoteVersions();
  // Called as often. Forgets the oldest of the ended rules that have no object left to list.
  void ForgetEnded();

  // Whether the rule is not loaded, and has not ended yet.
  bool IsUnderWay(const std::string& id) const { return removals_.contains(id); }
  // The removed rules that are in their grace period. Never null.
  const std::shared_ptr<const RemovedRuleSet>& confirmed() const { return confirmed_; }
  // A cluster-wide successor goes before a tenant's policy. So all objects of a cluster-wide rule
  // are reserved for nine tenths of the grace period, and then those that such a successor may
  // still want.
  const ReservedObjects& reserved() const { return reserved_; }
  // How many removed rules have work to do now, as opposed to waiting for a timer.
  std::size_t busy() const;
  void List(Backlog& out) const;

 private:
  // Why deletions wait, by the UID of one object or by the ApiResource::name of a whole resource.
  using Waits = std::map<std::string, std::string>;
  struct Removal {
    std::optional<std::uint64_t> since;  // of the grace period
    std::string end;                     // as a timestamp, for people
    std::string problem;
    unsigned attempts = 0;
    unsigned errors = 0;  // in a row, with the transient ones
    // What the last pass had to skip. It has dealt with all other objects.
    Waits left_out;
    bool is_busy = true;
  };
  using Done = controllers::WorkQueue::Done;

  void Reconcile(const std::string& id, const Done& done);
  void Confirm(const std::string& id, const RuleRecord& record, const Done& done);
  void BeginGracePeriod(const std::string& id, const RuleRecord& record, Removal& removal);
  void Delete(const std::string& id, const RuleRecord& record, const Waits& waits,
              const Done& done);
  // Keeps only those objects of the rule in reserved() that a cluster-wide successor may still
  // want.
  void NarrowReservation(const std::string& id, bool is_overdue);
  // Whether `rule` began to match its triggers later than the removed rule `id` did.
  bool IsNewer(const TriggerRule& rule, const std::string& id) const;
  // The generate rules that may be meant to replace the removed one, each with a kind of its
  // triggers.
  std::vector<std::pair<const TriggerRule*, ResourcePtr>> SuccessorsOf(const std::string& id) const;
  // The downstreams that the watch shows, by UID.
  std::map<std::string, Remnant> RemnantsOf(const std::string& id) const;
  // Of a removed rule: the downstreams that were meant to go with it, and why they stay.
  std::vector<Hold> LeftoversOf(const std::string& id, RuleRecord record) const;
  void ListFailure(const std::string& id, const Removal& removal, Backlog& out) const;
  // Returns whether the quick attempts are used up.
  bool NoteFailure(const std::string& id, const base::Error& error);
  // Ends the rule if it `is_gone`, or else forgets that it seemed to be.
  void End(const std::string& id, bool is_gone);

  Environment& env_;
  std::map<std::string, RuleRecord>& records_;
  const GeneratedObjects& generated_;
  const HeldObjects& held_;
  TriggerStates& states_;
  const Callbacks callbacks_;
  // A job may end after its rule has come back, so it holds its entry weakly.
  std::map<std::string, std::shared_ptr<Removal>> removals_;
  std::shared_ptr<const RemovedRuleSet> confirmed_;
  ReservedObjects reserved_;
  // By policy kind: resourceVersions from the last two calls of NoteVersions, the older first.
  std::map<std::string, std::array<std::int64_t, 2>> policy_versions_;
  Jobs jobs_;
  controllers::WorkQueue queue_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_REMOVED_RULES_H_
