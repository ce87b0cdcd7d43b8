#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_REMOVED_RULES_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_REMOVED_RULES_H_

// Deletes the generated objects of rules that have been removed. Once the API server confirms that
// a rule is gone, its objects stay for a delay, the *grace period*. During that time a *successor*,
// such as the same rule in a renamed policy, can take them over by putting its labels on them.
//
// The remaining objects are deleted if the rule's last version asked for that, and the rule has
// then *ended*. Objects that cannot be deleted safely appear in `portcullis triggers list` for as
// long as they exist. Use the class only on the thread of the event loop.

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
  // The reasons why all or some objects of a removed rule cannot be deleted yet.
  struct Obstacles {
    std::string for_all;
    // The key is the object's UID.
    std::map<std::string, std::string> by_object;
    // The UIDs of the objects that may still be taken over by a cluster-wide rule, or by one in the
    // removed rule's namespace.
    std::set<std::string> awaiting_successor;
  };
  struct Callbacks {
    // Returns the obstacles for the rule `id`. `is_overdue` is true once its grace period has been
    // over for a minute.
    std::function<Obstacles(const std::string& id, bool is_overdue)> obstacles;
    // Called when a RuleRecord or confirmed() has changed.
    std::function<void()> changed;
    // Called when objects have left reserved(), so that namespaced policies may take them over.
    std::function<void()> unreserved;
  };

  // All references must outlive this object. `records` is Checkpoint::rules, which the leader saves
  // for the next one. This class edits it.
  RemovedRules(Environment& env, std::map<std::string, RuleRecord>& records,
               const GeneratedObjects& generated, const HeldObjects& held, TriggerStates& states,
               Callbacks callbacks);

  void OnUnloaded(const std::string& id);
  void OnLoaded(const std::string& id);
  // A user can make a removed rule's object their own by applying a manifest over it. This marks
  // such objects in `store`. Call it before another rule can take them over.
  void MarkApplied(SyncStateStore& store) const;
  // Starts all grace periods again from the beginning. The leader calls it when a pause ends.
  void Restart();
  // Call it when the rule with the ID `gone` is deleted or recreated. Objects that may have waited
  // for it as their successor get a new grace period, so that a replacement has time to appear.
  void OnSuccessorGone(const std::string& gone);
  void RetryFailed();
  // Notes a recent resourceVersion for each kind of policy, from which a watch can later find the
  // last version of a deleted policy. Call it about once a minute.
  void NoteVersions();
  // Forgets the ended rules that have no object left to list, except for the newest hundred. Call
  // it about once a minute.
  void ForgetEnded();

  // Returns true if the rule's removal has begun and is still unfinished.
  bool IsUnderWay(const std::string& id) const { return removals_.contains(id); }
  // Returns the removed rules that are in their grace period. The pointer is never null.
  const std::shared_ptr<const RemovedRuleSet>& confirmed() const { return confirmed_; }
  // Returns the objects that are reserved for cluster-wide successors, so that namespaced policies
  // must wait. For nine tenths of the grace period, these are all objects of a cluster-wide rule.
  // After that, an object stays reserved only while a cluster-wide successor may still want it.
  const ReservedObjects& reserved() const { return reserved_; }
  // Returns how many removed rules have work to do now, as opposed to waiting for a timer.
  std::size_t busy() const;
  void List(Backlog& out) const;

 private:
  // Why deletions wait, by the UID of one object or by the ApiResource::name of a whole resource.
  using Waits = std::map<std::string, std::string>;
  struct Removal {
    // When the grace period began, by the event loop's clock.
    std::optional<std::uint64_t> since;
    // When the grace period ends, as a timestamp for messages.
    std::string end;
    std::string problem;
    unsigned attempts = 0;
    // How many attempts in a row have failed. Unlike `attempts`, it counts transient errors.
    unsigned errors = 0;
    // What the last call of Delete had to skip. That call has dealt with all other objects.
    Waits left_out;
    bool is_busy = true;
    // The grace period has run out, but a rule may still take some object over.
    bool awaits_successor = false;
  };
  using Done = controllers::WorkQueue::Done;

  void Reconcile(const std::string& id, const Done& done);
  void Confirm(const std::string& id, const RuleRecord& record, const Done& done);
  void BeginGracePeriod(const std::string& id, const RuleRecord& record, Removal& removal);
  void RestartPeriod(const std::string& id, Removal& removal);
  // When policies are merged, a successor may need the admission request that a second removed rule
  // has stored. Returns the objects of the rule `id` that wait until that removal is confirmed too.
  Waits AwaitingOtherRules(const std::string& id) const;
  void Delete(const std::string& id, const RuleRecord& record, const Waits& waits,
              const Done& done);
  // Reduces the rule's reserved objects to those that a cluster-wide successor may still want.
  void NarrowReservation(const std::string& id, bool is_overdue);
  // Returns true if `rule` began to match objects later than the removed rule `id` did.
  bool IsNewer(const TriggerRule& rule, const std::string& id) const;
  // Returns true if `successor` may want the object, but cannot be evaluated for its trigger. That
  // happens if it lacks the request, or if a PolicyException covers the trigger.
  bool CannotTell(const TriggerRule& successor, const Owner& owner, const Downstream& object) const;
  // Returns true if the removed rule had left the object in place without generating it any more,
  // and `successor` has taken over the trigger's current objects. An example is a RoleBinding that
  // is named after an earlier requester.
  bool WasOnlyKept(const TriggerRule& successor, const Owner& owner,
                   const Downstream& object) const;
  // Returns the generate rules that may be meant to replace the rule `id`. Each appears once for
  // every resource that it matches.
  std::vector<std::pair<const TriggerRule*, ResourcePtr>> SuccessorsOf(const std::string& id) const;
  // Returns the generated objects that the watch still shows with the rule's labels, by UID.
  std::map<std::string, Remnant> RemnantsOf(const std::string& id) const;
  // Returns the objects that were meant to be deleted with the rule, each with the decision about
  // it.
  std::vector<std::pair<Remnant, Decision>> LeftoversOf(const std::string& id,
                                                        RuleRecord record) const;
  void ListFailure(const std::string& id, const Removal& removal, Backlog& out) const;
  // Logs and counts an error. Returns true for a lasting error that has used up its quick retries.
  bool NoteFailure(const std::string& id, const base::Error& error);
  // Stops tracking the removal. Pass true for `is_gone` if the removal is finished, and false if
  // the rule turns out to exist after all.
  void End(const std::string& id, bool is_gone);

  Environment& env_;
  std::map<std::string, RuleRecord>& records_;
  const GeneratedObjects& generated_;
  const HeldObjects& held_;
  TriggerStates& states_;
  const Callbacks callbacks_;
  // The key is the rule's ID. Jobs hold weak pointers, because a rule may come back while they run.
  std::map<std::string, std::shared_ptr<Removal>> removals_;
  std::shared_ptr<const RemovedRuleSet> confirmed_;
  ReservedObjects reserved_;
  // Maps a policy kind to the resourceVersions from the last two calls of NoteVersions, older
  // first.
  std::map<std::string, std::array<std::int64_t, 2>> policy_versions_;
  Jobs jobs_;
  controllers::WorkQueue queue_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_REMOVED_RULES_H_
