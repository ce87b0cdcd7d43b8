#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_WATCHES_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_WATCHES_H_

// Turns watch events into the creations, updates and deletions that trigger rules. A change of an
// object's status does not count as an update. Thread of the loop only.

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

// What is kept of an object that may trigger rules.
struct Trigger {
  std::string uid;
  std::uint64_t content = 0;
  Moment created;  // with its current resourceVersion
  LastWrite written;
  // Whether the controllers created it. Before the watch began, only its labels can tell.
  mutable bool is_own = false;
  bool is_terminating = false;
};

Trigger TriggerOf(const ApiResource& resource, const doc::Value& object);
// The causes kCreated and kUpdated, if the trigger's timestamps show such a change after `since`.
unsigned ChangesSince(const Trigger& trigger, const TriggerRule& rule, const Moment& since);
// Why a synchronized rule that was written at `since` applies to the trigger in every run: it was
// created or updated since, or the rule has `generateExisting`. 0 if the rule creates nothing for
// it.
unsigned StandingCauses(const Trigger& trigger, const TriggerRule& rule, const Moment& since);

class TriggerWatches {
 public:
  struct Change {
    enum class Type : std::uint8_t { kCreated, kUpdated, kDeleted };
    Type type = Type::kCreated;
    ObjectRef object;
    Trigger trigger;
    bool is_own = false;
    // Of a deleted object, if the watch has shown it. Valid during the callback.
    doc::Value last_state = {};
  };

  // `synced` runs when a resource has been listed. `changed` is not called for that first list.
  TriggerWatches(Environment& env, std::function<void(const Change&)> changed,
                 std::function<void()> synced);

  // Watches exactly these resources, which are keyed by their API path.
  void Want(const std::map<std::string, ResourcePtr>& resources);
  bool IsSynced(const std::string& path) const;
  bool CannotList(const std::string& path) const;
  void ForEach(const std::string& path,
               const std::function<void(const ObjectRef&, const Trigger&)>& visit) const;
  // Null: no watched object has the UID. Sets `ref` otherwise.
  const Trigger* Find(const std::string& uid, ObjectRef* ref = nullptr) const;
  // The moment up to which `changed` has got all changes of the resource, if that is known.
  std::optional<Moment> Progress(const std::string& path) const;

 private:
  using Informer = kube::Informer<Trigger>;
  struct Watched {
    ResourcePtr resource;
    std::optional<Informer> informer;
    std::unordered_map<std::string, Informer::Key> by_uid;
    Moment latest;
  };

  void OnEvent(Watched& watched, const Informer::Key& key, const Trigger* before,
               const Trigger* after);
  void Tell(Change change);

  Environment& env_;
  const std::function<void(const Change&)> changed_;
  const std::function<void()> synced_;
  std::map<std::string, Watched> watched_;
  std::vector<Change> held_;  // until the response to our own write has arrived
  net::Timer release_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_WATCHES_H_
