#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_WATCHES_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_WATCHES_H_

// Watches the *triggers* of generate and mutate-existing rules, which are the objects that those
// rules match. For example, if a rule generates a Secret for each Namespace, TriggerWatches watches
// Namespaces, and reports each creation, update and deletion to the leader. A write to the status
// subresource does not count as an update. Use it only on the thread of the event loop.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "background/cluster/objects.h"
#include "background/environment.h"
#include "kube/informer.h"

namespace portcullis::background {

// What the informer keeps of a watched object, instead of the whole object.
struct Trigger {
  std::string uid;
  // A hash of the fields that an update can change. A new hash means that the object was updated.
  std::uint64_t content = 0;
  // The object's creation time, together with its current resourceVersion.
  Moment created;
  // When the object was last written, according to its managedFields.
  LastWrite written;
  // True if one of our rules has created the object. An object that is older than the watch counts
  // as ours if it has the labels of a generated object.
  mutable bool is_own = false;
};

Trigger TriggerOf(const ApiResource& resource, const doc::Value& object);
// Finds the changes that a rule may have missed, for example while there was no leader. Returns a
// set of Cause bits: kCreated if the trigger was created after `since`, and kUpdated if it was
// updated after `since`. Returns 0 for a rule that needs admission requests instead of a watch.
unsigned ChangesSince(const Trigger& trigger, const TriggerRule& rule, const Moment& since);
// A synchronized rule may create a trigger's objects even if nothing has just changed. This returns
// the reasons for that, as Cause bits. `since` is when the rule was written.
// - kOnceCreated, kOnceUpdated: the trigger was created or updated after `since`.
// - kExisting: the rule has `generateExisting`.
// The result is 0 if none applies, or if the rule does not synchronize.
unsigned StandingCauses(const Trigger& trigger, const TriggerRule& rule, const Moment& since);

class TriggerWatches {
 public:
  struct Change {
    enum class Type : std::uint8_t { kCreated, kUpdated, kDeleted };
    Type type = Type::kCreated;
    ObjectRef object;
    Trigger trigger;
    // True if one of our rules has made this creation or update.
    bool is_own = false;
  };

  // `synced` runs when a resource has been listed for the first time, and `changed` runs for each
  // change after that.
  TriggerWatches(Environment& env, std::function<void(const Change&)> changed,
                 std::function<void()> synced);

  // Starts and stops watches so that exactly these resources are watched. Each key is an API path
  // such as "/api/v1/namespaces", which the other methods take as `path`.
  void Want(const std::map<std::string, ResourcePtr>& resources);
  // Returns whether the first list of the resource has succeeded.
  bool IsSynced(const std::string& path) const;
  // Returns whether the first list has failed so far, for example for lack of a permission.
  bool CannotList(const std::string& path) const;
  // Returns whether the watch is cut off by an error that is expected to pass, so that it may lack
  // new objects.
  bool IsInterrupted(const std::string& path) const;
  // Visits each object of the resource, which must be watched.
  void ForEach(const std::string& path,
               const std::function<void(const ObjectRef&, const Trigger&)>& visit) const;
  // Returns the watched object with this UID, or null. If it finds one and `ref` is not null, it
  // stores the object's resource, namespace and name in `ref`.
  const Trigger* Find(const std::string& uid, ObjectRef* ref = nullptr) const;
  // Returns the time and resourceVersion up to which all changes of the resource have been
  // reported, so that the next leader can resume there. Returns nullopt while that is not certain.
  std::optional<Moment> Progress(const std::string& path) const;
  // Returns whether a change waits for the response to our own write, which delays Progress.
  bool has_unreported_change() const { return !held_.empty(); }

 private:
  using Informer = kube::Informer<Trigger>;
  struct Watched {
    ResourcePtr resource;
    std::optional<Informer> informer;
    std::unordered_map<std::string, Informer::Key> by_uid;
    // The newest write time and resourceVersion that the watch has shown.
    Moment latest;
  };

  void OnEvent(Watched& watched, const Informer::Key& key, const Trigger* before,
               const Trigger* after);
  // Sets `change.is_own` and reports the change, or puts it into `held_` if `is_own` is not known
  // yet.
  void ReportChange(Change change);

  Environment& env_;
  const std::function<void(const Change&)> changed_;
  const std::function<void()> synced_;
  std::map<std::string, Watched> watched_;
  // The changes that arrived while our own write of the same object awaited its response. Only that
  // response tells whether a change is ours. The timer `release_` tries them again.
  std::vector<Change> held_;
  net::Timer release_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_WATCHES_H_
