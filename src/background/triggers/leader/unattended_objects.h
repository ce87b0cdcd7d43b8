#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_UNATTENDED_OBJECTS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_UNATTENDED_OBJECTS_H_

// Reports the downstreams that a synchronized rule cannot keep up to date, because their trigger or
// its request is unknown, or because it no longer generates them. Thread of the loop only.

#include <set>
#include <string>
#include <vector>

#include "background/triggers/leader/trigger_queue.h"

namespace portcullis::background {

class UnattendedObjects {
 public:
  // All are borrowed.
  UnattendedObjects(Environment& env, const TriggerQueue::Parts& parts, const TriggerQueue& queue)
      : env_(env), parts_(parts), queue_(queue) {}

  // Adds those objects to the backlog, and logs the new ones. All triggers of `rules` must be
  // known.
  void List(const std::vector<const TriggerRule*>& rules, Backlog& out);
  // The watch no longer shows `former` as an object of `owner`. If the rule cannot restore it, its
  // trigger is listed from now on.
  void OnDeparted(const TriggerRule& rule, const Owner& owner, const Downstream& former);

 private:
  using Keys = std::set<std::string>;  // ObjectRef::Key

  void ListWithoutTrigger(const TriggerRule& rule, const Keys& logged, Backlog& out);
  void ListWithoutRequest(const TriggerRule& rule, const Keys& logged, Backlog& out);
  void ListLeftBehind(const TriggerRule& rule, Backlog& out) const;
  void ListStaleClones(const TriggerRule& rule, Backlog& out) const;
  void ListUnrestored(const TriggerRule& rule, Backlog& out) const;

  Environment& env_;
  const TriggerQueue::Parts parts_;
  const TriggerQueue& queue_;
  Keys without_trigger_, without_request_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_UNATTENDED_OBJECTS_H_
