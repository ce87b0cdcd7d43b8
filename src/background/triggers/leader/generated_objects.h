#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_GENERATED_OBJECTS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_GENERATED_OBJECTS_H_

// Watches generated objects and the sources of clones. Thread of the loop only.

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "background/environment.h"
#include "background/triggers/model/checkpoint.h"
#include "background/triggers/model/rule_task.h"
#include "kube/informer.h"

namespace portcullis::background {

class GeneratedObjects {
 public:
  struct Callbacks {
    // The rule should look at the trigger. `former` is a downstream that is deleted or has lost its
    // labels, or null.
    std::function<void(const Owner& owner, Cause cause, const Downstream* former)> notify;
    // The labels of the object with this UID name another rule or trigger now.
    std::function<void(const Owner& from, const Owner& to, const std::string& uid)> moved;
    // is_synced() may have changed.
    std::function<void()> synced;
  };

  // The references are borrowed. This class maintains TriggerState::objects and
  // TriggerState::contested in `states`. `records` are those of the checkpoint.
  GeneratedObjects(Environment& env, TriggerStates& states,
                   const std::map<std::string, RuleRecord>& records, Callbacks callbacks);

  // Searches the cluster for the resources that have generated objects.
  void Search();
  // Watches the resources in which a rule has had objects. Search misses one if the controllers may
  // no longer delete its objects.
  void WatchResourcesOf(const RuleRecord& record);
  // Moves the watches of versions that are no longer served.
  void FollowVersions();
  // Whether the first list of each watched resource has succeeded or failed.
  bool is_synced() const;
  // Whether all those lists have succeeded.
  bool is_complete() const;
  // Whether they have succeeded for the resources that the rule can generate, or has generated.
  bool IsCompleteFor(const TriggerRule& rule) const;
  // Whether a search has begun, and may still find objects.
  bool is_listing() const {
    return has_searched_ ? !is_synced() : is_searching_ || retry_.is_running();
  }
  std::vector<ResourcePtr> resources() const;
  // The error for each resource that has objects of the rule but cannot be listed, by its name.
  std::map<std::string, std::string> ProblemsOf(const RuleRecord& record) const;
  // Whether the labels of the object name a trigger of this kind, or do not name the kind.
  bool MayHaveTriggerOf(const ObjectRef& object, const ApiResource& kind) const;
  // The objects of one rule and trigger, with those that the watch has yet to show.
  std::vector<Downstream> Of(const Owner& owner) const;
  // The object with what the watches know about its sources, clones and other triggers.
  Downstream Completed(const Owner& owner, Downstream object) const;
  // Whether the watch shows this very object, or is about to.
  bool Shows(const Owner& owner, const Downstream& object) const;
  void ForEach(const std::string& rule,
               const std::function<void(const Owner&, const Downstream&)>& visit) const;
  // The UIDs of the triggers that have downstreams of the rule.
  std::vector<std::string> TriggersOf(const std::string& rule) const;

  // Notes what a rule has just generated for a trigger. If another trigger or rule has one of those
  // names, this trigger is notified when that object is deleted.
  void Learn(const Owner& owner, const RuleOutcome& outcome);
  // Marks the rule's objects as unknown to Kyverno, until a request runs the rule for them.
  void MarkUnknownToKyverno(const std::string& rule);

  // Allows deleting the objects in `seen` with their trigger, which was read after them.
  void Pair(const Owner& owner, const std::vector<Downstream>& seen);
  void Unpair(const Owner& owner);
  void ForEachUnpaired(const std::string& rule,
                       const std::function<void(const Owner&, const ObjectRef&)>& visit) const;
  // Updates RuleRecord::paired, for the resources whose objects are known.
  void NotePairing(const std::string& rule, RuleRecord& record) const;
  // The entries of RuleRecord::paired for the resources that have not been listed yet.
  std::map<std::string, Pairing> UnlistedOf(const std::string& rule) const;
  // Whether NotePairing may give another result than at the last call of TakePairingChange.
  bool has_pairing_changed() const { return has_pairing_changed_; }
  bool TakePairingChange() { return std::exchange(has_pairing_changed_, false); }

  // Counts the changes of sources.
  std::uint64_t clock() const { return clock_; }
  // Notifies `owner` of each change of the source. `read_at` is the value of clock() before the
  // rule read it, so that a change during the run is not missed.
  void Depend(const Owner& owner, const SourceRef& source, std::uint64_t read_at);
  // Forgets the dependencies for which `keep` is false, and stops watching what is unused.
  void Retain(const std::function<bool(const Owner&)>& keep);

 private:
  struct Seen {
    Owner owner;
    std::string uid;
    std::uint64_t content = 0;
    Moment created;                 // with its current resourceVersion
    std::size_t source = 0;         // SourceKey; 0: it is no clone
    bool is_by_controller = false;  // its last write, which may be Kyverno's
    FieldLayout layout;
    bool is_applied = false;    // IsAppliedByOthers
    bool has_manifest = false;  // HasManifestOfOthers
    bool is_original = false;
    std::size_t trigger_kind = 0;  // TriggerKindKey
  };
  struct Downstreams {
    ResourcePtr resource;
    std::optional<kube::Informer<Seen>> informer;
  };
  using Key = kube::Informer<Seen>::Key;
  // The labels of a possible source. They are kept only where a rule selects sources by label.
  struct Labels {
    std::unique_ptr<const std::string> json;  // null: they are not known

    bool MayMatch(const std::string& selector) const;
  };
  struct Sources {
    ResourcePtr resource;
    std::optional<kube::Informer<Labels>> informer;
    // By key and SourceRef::selector. An empty name or namespace stands for all.
    std::map<std::pair<Key, std::string>, std::set<Owner>> dependents;
    std::set<std::string, std::less<>> selected_namespaces;  // in which a selector is used
    std::deque<std::pair<std::uint64_t, Key>> recent;
    std::uint64_t known_since = 0;  // `recent` has all later changes
  };

  void Watch(const ResourcePtr& resource);
  // Null: the checkpoint does not say that the object is paired.
  const Pairing* StoredPairingOf(const ObjectRef& ref, const Seen& seen) const;
  void OnDownstream(const ObjectRef& ref, const Seen* before, const Seen* after);
  void OnWritten(const ObjectRef& ref, const Seen& after);
  void CheckUnanswered();
  // Pairs the objects that the rule has created without getting an answer.
  void PairCreated(TriggerState& state);
  // `former` is the same object under its last labels, or null.
  void OnAppeared(const ObjectRef& ref, const Seen& after, const Seen* before,
                  const Downstream* former);
  void OnSource(Sources& sources, const ObjectRef& ref, const Labels* before, const Labels* after);
  void NotifyOfSource(const Owner& owner, const ObjectRef& source) const;
  const Seen* Find(const ObjectRef& ref) const;
  // Empties the owner's TriggerState::contested, and returns what it held.
  std::set<std::string> Withdraw(const Owner& owner);

  Environment& env_;
  TriggerStates& states_;
  const std::map<std::string, RuleRecord>& records_;
  const Callbacks callbacks_;
  bool is_searching_ = false;
  bool has_searched_ = false;
  bool has_pairing_changed_ = false;
  std::map<std::string, Downstreams> downstreams_;  // by ApiResource::name
  std::map<std::size_t, std::size_t> clones_;       // their number, by SourceKey
  // By ObjectRef::Key, the records that contest an object.
  std::map<std::string, std::set<Owner>> contenders_;
  std::map<std::string, Sources> sources_;
  std::uint64_t clock_ = 0;
  // Changes that the watch has shown before the answer to our own write of that object.
  std::vector<std::pair<ObjectRef, Seen>> unanswered_;
  net::Timer answers_{env_.loop(), [this] { CheckUnanswered(); }};
  net::Timer retry_;
  Jobs jobs_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_GENERATED_OBJECTS_H_
