#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_GENERATED_OBJECTS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_GENERATED_OBJECTS_H_

// Watches generated objects and the objects from which they are cloned (*sources*), and tells the
// leader when a synchronized rule must run again. For example, if a user deletes the Secret that
// was generated for the Namespace `shop`, this class asks for the rule to run for `shop`. Use it
// only on the thread of the event loop.
//
// Terms:
// - A Downstream is what the leader remembers about one generated object.
// - An Owner is the rule and the trigger that the object's labels name.
// - An object is *paired* once a leader has seen it while its trigger existed. Only a paired object
//   is deleted with its trigger, which protects objects that are restored from a backup.
// - An owner *contests* an object that it would generate, but that belongs to somebody else.
// - A RuleRecord is what is stored about a rule for the next leader. A string `rule` is a rule's
//   ID.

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
    // Asks for the owner's rule to run for the owner's trigger. If an object was deleted or has
    // lost the owner's labels, `former` describes it. Otherwise `former` is null.
    std::function<void(const Owner& owner, Cause cause, const Downstream* former)> notify;
    // Reports that the labels of the object with this UID now name another owner.
    std::function<void(const Owner& from, const Owner& to, const std::string& uid)> moved;
    // Reports that the result of is_synced() may have changed.
    std::function<void()> synced;
    // Returns whether a job is running for the owner's trigger.
    std::function<bool(const Owner& owner)> is_running;
    // Returns whether the owner's trigger is missing from the lists of all its rule's triggers.
    std::function<bool(const Owner& owner)> is_gone;
  };

  // The references must outlive this object. It keeps each owner's generated and contested objects
  // up to date in `states`.
  GeneratedObjects(Environment& env, TriggerStates& states,
                   const std::map<std::string, RuleRecord>& records, Callbacks callbacks);

  // Starts a job that finds the resources which have generated objects, and then watches those.
  void Search();
  // Watches the resources in which the rule has had paired objects. This finds those objects even
  // if the permission to delete them was revoked, in which case Search would miss them.
  void WatchResourcesOf(const RuleRecord& record);
  // Moves each watch whose API version is no longer served to a version that is.
  void FollowVersions();
  // Returns whether Search has finished, and the first list of each watched resource has either
  // succeeded or failed.
  bool is_synced() const;
  // Returns whether Search has finished, and each watched resource was listed successfully.
  bool is_complete() const;
  // Works like is_complete, but only for the resources that the rule can generate or has generated.
  bool IsCompleteFor(const TriggerRule& rule) const;
  // Returns whether Search has been called, and is_synced() is still false.
  bool is_listing() const {
    return has_searched_ ? !is_synced() : is_searching_ || retry_.is_running();
  }
  // Returns the resources that are watched for generated objects.
  std::vector<ResourcePtr> resources() const;
  // Returns an error message for each resource that has paired objects of the rule but has not been
  // listed. The key is the resource's name.
  std::map<std::string, std::string> ProblemsOf(const RuleRecord& record) const;
  // Returns whether the trigger of the generated `object` may be of this kind, judging by the
  // object's labels. If the trigger's kind is unknown, the result is true.
  bool MayHaveTriggerOf(const ObjectRef& object, const ApiResource& kind) const;
  // Returns the facts that the watch shows about the owner's object, and its heir.
  ObjectFacts FactsOf(const Owner& owner, const Downstream& object) const;
  // Returns whether somebody has applied a manifest over the object, and it now has other fields
  // than when it last agreed with its rule.
  bool HasNewManifest(const Downstream& object) const;
  // Returns whether `which` holds for one of the owners that contest the object.
  bool IsContestedBy(const ObjectRef& object, const std::function<bool(const Owner&)>& which) const;
  // Returns whether the watch shows the object with this UID, or is expected to show it for
  // `owner`.
  bool Shows(const Owner& owner, const Downstream& object) const;
  // Visits each object of the rule that the watch has shown.
  void ForEach(const std::string& rule,
               const std::function<void(const Owner&, const Downstream&)>& visit) const;
  // Returns the UIDs of the triggers for which the rule has generated objects.
  std::vector<std::string> TriggersOf(const std::string& rule) const;

  // Records the outcome of running the owner's rule, and pairs and watches the generated objects.
  void Learn(const Owner& owner, const RuleOutcome& outcome);
  // Records which objects the owner contests after that run, and whose objects it has taken. The
  // owner is notified when a contested object is deleted.
  void LearnContested(const Owner& owner, const RuleTask& task, const RuleOutcome& outcome);
  // During a migration from Kyverno, the controllers delete only what Kyverno would delete too.
  // This marks the rule's objects as ones that Kyverno would have lost track of. Their deletion is
  // then left to the user, until an admission request runs the rule for them again.
  void MarkUnknownToKyverno(const std::string& rule);

  // Pairs the objects in `seen`. The caller must know that the trigger existed while they did.
  void Pair(const Owner& owner, const std::vector<Downstream>& seen);
  // Makes all objects of the owner unpaired, so that they outlive the trigger.
  void Unpair(const Owner& owner);
  // Writes to `record` which of the rule's objects are paired, for each resource that has been
  // listed.
  void NotePairing(const std::string& rule, RuleRecord& record) const;
  // Returns what an earlier leader has stored about the rule's paired objects, for each resource
  // that this leader has not listed yet.
  std::map<std::string, Pairing> UnlistedOf(const std::string& rule) const;
  // Returns whether NotePairing may have something new to write. TakePairingChange resets the flag.
  bool has_pairing_changed() const { return has_pairing_changed_; }
  bool TakePairingChange() { return std::exchange(has_pairing_changed_, false); }

  // Returns a counter that grows with each change of a possible source.
  std::uint64_t clock() const { return clock_; }
  // Watches `source`, and notifies `owner` whenever it changes. `read_at` is the value that clock()
  // had before the rule read the source, so that a change during the run is not missed.
  void Depend(const Owner& owner, const SourceRef& source, std::uint64_t read_at);
  // Call it once a minute. It forgets the sources and contested objects of each owner for which
  // `keep` is false, stops unused watches, and gives up on new objects that no watch ever showed.
  void Retain(const std::function<bool(const Owner&)>& keep);

 private:
  // What an informer keeps of a generated object.
  struct Seen {
    Owner owner;
    std::string uid;
    // A hash of the object's content.
    std::uint64_t content = 0;
    // The creation time, together with the current resourceVersion.
    Moment created;
    // A hash of the rule's ID and the source's UID, or 0 if the object is no clone.
    std::size_t source = 0;
    // True if Portcullis or Kyverno has written the object last.
    bool is_by_controller = false;
    FieldLayout layout;
    // A user has edited the object or applied a manifest over it, and no rule has undone that.
    bool is_applied = false;
    // Like `is_applied`, but a mere edit does not count.
    bool has_manifest = false;
    // The result of CountsAsOriginal, which is false for a copy and for an object from a backup.
    bool is_original = false;
    // The result of MayBeOriginal, which allows for a slow admission.
    bool may_be_original = false;
    // A hash of the trigger's group and kind, or 0 if the labels name no kind.
    std::size_t trigger_kind = 0;
  };
  // The watch of the generated objects of one resource.
  struct Downstreams {
    ResourcePtr resource;
    std::optional<kube::Informer<Seen>> informer;
  };
  using Key = kube::Informer<Seen>::Key;
  struct Contenders {
    ObjectRef object;
    std::set<Owner> owners;
    bool is_irreplaceable = false;
  };
  // The labels of a possible source. They are kept only where a rule selects sources by label.
  struct Labels {
    // It is null if the labels were not kept. MayMatch then returns true.
    std::unique_ptr<const std::string> json;

    bool MayMatch(const std::string& selector) const;
  };
  // The watch of one resource from which rules clone.
  struct Sources {
    ResourcePtr resource;
    std::optional<kube::Informer<Labels>> informer;
    // The owners to notify, by the namespace, name and label selector that they have read. An empty
    // name or namespace stands for all.
    std::map<std::pair<Key, std::string>, std::set<Owner>> dependents;
    // The namespaces in which some rule selects sources by label.
    std::set<std::string, std::less<>> selected_namespaces;
    // The latest changes, each with its value of clock().
    std::deque<std::pair<std::uint64_t, Key>> recent;
    // `recent` has every change after this value of clock().
    std::uint64_t known_since = 0;
  };

  void Watch(const ResourcePtr& resource);
  void SetPairing(Downstream& object, PairingState pairing);
  // Returns the stored Pairing if it says that the object is paired, or else null. It applies only
  // during the first list of the resource.
  const Pairing* StoredPairingOf(const ObjectRef& ref, const Seen& seen) const;
  // Notifies each owner that has written an object of this resource which the watch has not shown
  // for it. Call it after the first list: the object may have passed to another trigger before the
  // watch began, and no event reports that.
  void NotifyExpecting(const ApiResource& resource);
  // Handles a watch event. `before` is null for a new object, and `after` for a deleted one.
  void OnDownstream(const ObjectRef& ref, const Seen* before, const Seen* after);
  // Notifies the owner that the object's content has changed, unless this leader has changed it.
  void OnWritten(const ObjectRef& ref, const Seen& after);
  // Goes through `unanswered_`. If our write has ended and does not explain a change, it notifies
  // the object's owner.
  void CheckUnanswered();
  // Notifies the owner of a new object, because the trigger may have changed while the leader did
  // not know the object. That is needless if a run of this leader has created it. While that is
  // unknown, the object waits in `appeared_` for the run to end.
  void NotifyUnlessOwn(const ObjectRef& ref, const Seen& seen);
  // A creation can succeed although the API server's response is lost. This pairs such objects once
  // the watch shows them.
  void PairCreated(TriggerState& state);
  // Adds a new or relabelled object to its owner. For a relabelled object, `former` is what the
  // previous owner knew about it. Otherwise `former` is null.
  void OnAppeared(const ObjectRef& ref, const Seen& after, const Seen* before,
                  const Downstream* former);
  void OnSource(Sources& sources, const ObjectRef& ref, const Labels* before, const Labels* after);
  void NotifyOfSource(const Owner& owner, const ObjectRef& source) const;
  const Seen* Find(const ObjectRef& ref) const;
  void Contest(const Owner& owner, const ObjectRef& object, bool is_irreplaceable);
  // Returns whether the object still has the rule's labels, although an edit has removed its kind
  // from the rule. Its heirs must then stay known, for the rule that takes it over.
  bool HasLeftRule(const TriggerRule& rule, const ObjectRef& object) const;
  // The object has passed to `to`, or is about to. This makes the trigger of `from` an heir at
  // once, because the new trigger may be gone before the rule has run for the old one again. If an
  // irreplaceable object passes to another rule, it also takes its other heirs along. `rule` is the
  // version of the rule of `to` that has taken the object, or null if that rule is not loaded.
  void NoteTaken(const Owner& from, const Owner& to, const TriggerRule* rule,
                 const Downstream& object);
  // The object with this UID has passed from `from` to the trigger `heir`. This gives it to the
  // heir at once, because the heir may be gone before the watch has shown the new labels.
  void NoteHandedOver(const Owner& from, const std::string& heir, const std::string& uid);
  // The owner stops contesting each object for whose ObjectRef::Key `stays` is false.
  void Withdraw(const Owner& owner, const std::function<bool(const std::string&)>& stays);

  Environment& env_;
  TriggerStates& states_;
  const std::map<std::string, RuleRecord>& records_;
  const Callbacks callbacks_;
  bool is_searching_ = false;
  bool has_searched_ = false;
  bool has_pairing_changed_ = false;
  std::map<std::string, Downstreams> downstreams_;  // by ApiResource::name
  // The number of clones for each value of Seen::source.
  std::map<std::size_t, std::size_t> clones_;
  // The owners that contest each object, by ObjectRef::Key.
  std::map<std::string, Contenders> contenders_;
  std::map<std::string, Sources> sources_;
  std::uint64_t clock_ = 0;
  // The changes that the watch has shown while our own write of the object awaited its response.
  // Only that response tells whether the change is ours.
  std::vector<std::pair<ObjectRef, Seen>> unanswered_;
  std::vector<std::pair<ObjectRef, Seen>> appeared_;
  net::Timer answers_{env_.loop(), [this] { CheckUnanswered(); }};
  net::Timer retry_;
  Jobs jobs_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_GENERATED_OBJECTS_H_
