// Judges the losses of data that take several writes, of which each one alone can look right.

#include <algorithm>
#include <cstdint>
#include <string>

#include "judge/judge.h"
#include "judge/namesakes.h"
#include "judge/origin.h"
#include "judge/sorts.h"

namespace portcullis::simulation {
namespace {

// Returns the next write of the same key that creates an object, or null.
const Write* NextCreation(const Timeline& past, const Write& write) {
  for (const Write* later : past.WritesOf(write.Key())) {
    if (later->version > write.version && later->before.is_null()) return later;
  }
  return nullptr;
}

// Returns whether the holder of the deleted object has come back within the grace period, and has
// wanted the object since. The trigger is stored before the grace period can end, so no trouble
// excuses such a deletion.
bool HasHolderReturned(const Timeline& past, const Write& deletion) {
  const Value& object = deletion.before;
  const Value holder = past.TriggerOf(object);
  const Write* end = past.EndOf(holder);
  const Write* back = end == nullptr ? nullptr : NextCreation(past, *end);
  if (back == nullptr || deletion.version < end->version ||
      back->time >= end->time + kGracePeriod || HasLostNamespace(past, holder, deletion.time))
    return false;
  const auto is_wanted_for = [&](const Value& trigger, std::uint64_t from, std::uint64_t to) {
    return std::ranges::all_of(past.Between(from, to), [&](const Moment& moment) {
      return past.IsWantedFor(trigger, object, moment);
    });
  };
  // A custom resource may have begun to wait for another reason.
  return (SortOf(past, object) == Sort::kData ||
          is_wanted_for(holder, end->time - kGracePeriod / 2, end->time - 1)) &&
         is_wanted_for(back->after, back->time + 1, std::max(deletion.time, back->time + 1));
}

void CheckLoss(const Timeline& past, const Write& deletion, Verdict& verdict) {
  const Value& object = deletion.before;
  const bool has_returned = HasHolderReturned(past, deletion);
  if (has_returned)
    verdict.Break("returning-triggers",
                  Fill("%1 is deleted, although its trigger returns in the grace period (write %2)",
                       {deletion.Key(), std::to_string(deletion.version)}));
  const Write* next = NextCreation(past, deletion);
  if (next == nullptr || !IsByControllers(*next) || PasswordsOf(past, object).empty()) return;
  const Write* restore = RestoreOf(past, object);
  const Value trigger = past.TriggerOf(next->after);
  const auto ends_another_trigger = [&](const Write* write) {
    return write->after.is_null() && restore->version < write->version &&
           write->version < deletion.version;
  };
  const bool was_restored_for_it =
      restore != nullptr && past.CreationOf(trigger).version < deletion.version &&
      std::ranges::none_of(past.WritesOf(KeyOfObject(trigger)), ends_another_trigger);
  if (has_returned || was_restored_for_it || TriggerUidOf(object) == UidOf(trigger))
    verdict.Break("passwords-stay",
                  Fill("%1 %2is deleted and drawn again (write %3)",
                       {deletion.Key(), restore == nullptr ? "" : "was restored, but ",
                        std::to_string(next->version)}));
}

// An orphaning deletion removes the references to an owner. If the controllers put one back, the
// garbage collector deletes the object.
void CheckStaysOrphaned(const Timeline& past, const Write& write, Verdict& verdict) {
  const auto owners_of = [](const Value& object) {
    return FieldAt(object, {"metadata", "ownerReferences"});
  };
  if (write.before.is_null() || owners_of(write.after).is_null() ||
      !owners_of(write.before).is_null())
    return;
  const std::string owner(owners_of(write.after).as_list().front().StringAt("uid"));
  const auto orphans = [&](const Write* earlier) {
    return earlier->version < write.version && earlier->request.body.contains("Orphan");
  };
  if (std::ranges::any_of(past.LifeOf(owner), orphans))
    verdict.Break("data-stays", Fill("%1 was orphaned, and gets its owner back (write %2)",
                                     {write.Key(), std::to_string(write.version)}));
}

}  // namespace

void JudgeLosses(const Timeline& past, Verdict& verdict) {
  for (const Write& write : past.log()) {
    if (!IsByControllers(write) || PolicyOf(write.before).empty()) continue;
    if (write.request.method != "DELETE") {
      CheckStaysOrphaned(past, write, verdict);
    } else if (IsPrecious(past, write.before)) {
      CheckLoss(past, write, verdict);
    }
  }
}

}  // namespace portcullis::simulation
