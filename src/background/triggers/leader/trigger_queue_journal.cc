// The part of TriggerQueue that *keeps* unfinished work: it stores the work in Secrets (the
// *journal*) if the next leader could not find it by itself.

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "background/triggers/journal/stored_request.h"
#include "background/triggers/leader/trigger_queue.h"

namespace portcullis::background {
namespace {

// Recorded updates, the last states of deleted triggers and the notes of unfinished runs may fill
// only this share of the room for kept work. The rest is for required requests: if those stay in
// the webhook's part of the journal and fill it, new requests are denied.
constexpr double kRoomForEvidence = 0.5;

}  // namespace

bool TriggerQueue::Keep(const std::string& uid, const ObjectRef& trigger, Item& item) {
  KeptTrigger entry{item.rule->id,
                    item.rule->policy_uid,
                    uid,
                    trigger,
                    item.causes & ~unsigned{kMatchChanged},
                    item.request,
                    item.order};
  for (const Downstream& target : item.objects) entry.finished.push_back(target.uid);
  entry.last_state = item.last_state;
  const auto is_kept = std::make_shared<bool>(false);
  if (!parts_.kept.Keep(entry, [is_kept, done = item.done] {
        *is_kept = true;
        if (done) done();
      }))
    return false;
  item.done = nullptr;
  item.is_kept = is_kept;
  item.kept_key = entry.Key();
  return true;
}

void TriggerQueue::NoteUnfinished(const std::string& uid, const ObjectRef& trigger, Item& item) {
  item.causes |= kUnfinished;
  // A recorded request stays in the journal anyway.
  if (!item.request.empty() || parts_.kept.usage() >= kRoomForEvidence) return;
  // With kCreated, the next leader gives all objects of a new trigger matching random values. The
  // other causes are left out, because it would take them for new changes.
  const unsigned causes = kResync | (item.causes & (kCreated | kUnfinished));
  const KeptTrigger entry{item.rule->id, item.rule->policy_uid, uid, trigger, causes, {}, 0};
  if (parts_.kept.Keep(entry, [] {})) item.kept_key = entry.Key();
}

// During a pause or shutdown, stores the accepted requests as kept work. Later, the API server
// would no longer have the history that shows that it accepted them.
void TriggerQueue::KeepRequests(const std::string& uid, Work& work) {
  if (!env_.paused && !is_stopped_) return;
  for (Item& item : work.waiting) {
    const bool has_room = parts_.kept.usage() < kRoomForEvidence;
    // The deleted trigger's last state is stored, because the next leader must know that this one
    // has seen the deletion. Otherwise it would leave the trigger's objects to the user.
    if (!item.last_state.empty() && item.kept_key.empty() && has_room)
      Keep(uid, work.trigger, item);
    if (!item.done) continue;
    if ((item.causes & kUpdateRecorded) == 0 || has_room) {
      Keep(uid, work.trigger, item);
    } else if (env_.paused) {
      env_.Fail(Controller::kGenerate,
                "the lost update of " + SubjectOf(item.rule->id, work.trigger, uid),
                {base::ErrorCode::kUnsupported, "too many requests wait for the end of the pause"});
      ++env_.counters(Controller::kGenerate).dropped;
      Release(item);
      item.request.clear();
    }
  }
}

void TriggerQueue::LeaveToSuccessor(const Owner& owner, const ObjectRef& trigger,
                                    const std::string& request, std::function<void()> done) {
  NoteDiscarded(env_, owner.rule, trigger, owner.trigger_uid, "its rule is gone");
  const std::string stored = WithUnfinishedRequest(parts_.states.Of(owner).request, request);
  if (stored.empty()) return done();
  parts_.store.SetRequest(owner, stored, std::move(done));
}

void TriggerQueue::Release(Item& item) {
  unkept_bytes_ -= std::exchange(item.unkept_bytes, 0);
  if (!item.kept_key.empty()) parts_.kept.Remove(item.kept_key);
  if (item.done) jobs_.OnLoop(std::exchange(item.done, nullptr))();
}

}  // namespace portcullis::background
