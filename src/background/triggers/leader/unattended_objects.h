#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_UNATTENDED_OBJECTS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_UNATTENDED_OBJECTS_H_

// Tells the user about generated objects that a synchronized rule neither updates nor deletes. An
// example is a Secret from a backup whose labels name a trigger that does not exist. Such objects
// are added to the Backlog, which is what `portcullis triggers list` shows. Use it only on the
// thread of the event loop.

#include <set>
#include <string>
#include <vector>

#include "background/triggers/leader/trigger_queue.h"

namespace portcullis::background {

class UnattendedObjects {
 public:
  // `env`, `queue` and everything that `parts` refers to must outlive this object.
  UnattendedObjects(Environment& env, const TriggerQueue::Parts& parts, const TriggerQueue& queue)
      : env_(env), parts_(parts), queue_(queue) {}

  // Adds the unattended objects of `rules` to `out`. Pass only rules whose triggers have all been
  // listed, because a trigger that is not known counts as gone.
  void List(const std::vector<const TriggerRule*>& rules, Backlog& out);
  // Call it when the generated object `former` was deleted, or has lost the labels of `owner`, its
  // rule and trigger. If the rule lacks the admission request that it needs to restore the object,
  // this logs a warning and notes the loss for List.
  void OnDeparted(const TriggerRule& rule, const Owner& owner, const Downstream& former);

 private:
  using Keys = std::set<std::string>;  // ObjectRef::Key

  // Lists the objects that stay although their trigger is unknown, and logs those not in `logged`.
  void ListWithoutTrigger(const TriggerRule& rule, const Keys& logged, Backlog& out);
  // Lists the objects whose rule needs the original admission request, for example for the user's
  // name, but does not have it. It logs those not in `logged`.
  void ListWithoutRequest(const TriggerRule& rule, const Keys& logged, Backlog& out);
  // Lists the objects that the rule keeps but no longer generates, or that a user has taken over.
  void ListLeftBehind(const TriggerRule& rule, Backlog& out) const;
  // Lists the clones that a removed rule has left under names that `rule` would use.
  void ListStaleClones(const TriggerRule& rule, Backlog& out) const;
  // Lists the clones of removed rules that `rule` may be meant to take over, but cannot, because it
  // lacks their requests.
  void ListClonesWithoutRequest(const TriggerRule& rule, Backlog& out) const;
  // Returns true if the rule with this ID is neither loaded nor in the grace period after its
  // removal.
  bool IsGone(const std::string& id) const;
  // Lists the triggers whose generated objects are gone, and cannot be restored without the
  // request.
  void ListUnrestored(const TriggerRule& rule, Backlog& out) const;

  Environment& env_;
  const TriggerQueue::Parts parts_;
  const TriggerQueue& queue_;
  // The objects that the last call of List has found, so that the next does not log them again.
  Keys without_trigger_, without_request_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_UNATTENDED_OBJECTS_H_
