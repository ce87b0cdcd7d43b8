#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_WATCH_PROGRESS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_WATCH_PROGRESS_H_

// Notes in the checkpoint how far the changes of triggers have been handled, and tells a new leader
// which ones it has missed. Use the functions only on the thread of the event loop.

#include <string>

#include "background/triggers/leader/trigger_queue.h"
#include "background/triggers/model/checkpoint.h"

namespace portcullis::background {

// Updates Checkpoint::handled and Checkpoint::recent.
void NoteWatchProgress(const ActiveRules& rules, const TriggerWatches& triggers,
                       const TriggerQueue& queue, Checkpoint& checkpoint);

// Finds the changes that one version of a rule has not seen: those after the checkpoint, or after
// the rule was written.
class MissedChanges {
 public:
  // `path` is that of the triggers' resource. All references must outlive this object.
  MissedChanges(const Checkpoint& checkpoint, const ActiveRule& rule, const std::string& path);

  // Sets the item's `causes` and `event`.
  void AddTo(const Trigger& trigger, WorkItem& item) const;

 private:
  const TriggerRule& rule_;
  // Where the last leader has stopped, or null if this version does not resume there.
  const Moment* mark_ = nullptr;
  // The triggers that the last leader has handled near that point, or null.
  const std::map<std::string, std::uint64_t>* recent_ = nullptr;
  Moment floor_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_WATCH_PROGRESS_H_
