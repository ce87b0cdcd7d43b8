#include "judge/namesakes.h"

#include <algorithm>
#include <ranges>

#include "judge/origin.h"
#include "judge/sorts.h"

namespace portcullis::simulation {
namespace {

// Returns whether the trigger is like `version` of its predecessor, and no rule reads its
// requester.
bool LooksUnchanged(const Timeline& past, const Value& version, const Value& trigger,
                    const Moment& moment) {
  const auto found = moment.objects.find(KeyOfObject(trigger));
  const auto reads_requester = [&](const Wish& wish) {
    return UidOf(wish.trigger) == UidOf(trigger) && wish.rule->ReadsRequester();
  };
  return found != moment.objects.end() && UidOf(found->second) == UidOf(trigger) &&
         FieldsOf(found->second) == FieldsOf(version) &&
         std::ranges::none_of(past.WishesAt(moment), reads_requester);
}

// Returns the version in which the rules last wanted the object for this deleted trigger.
Value LastWantingVersion(const Timeline& past, const Value& trigger, const Value& object) {
  const Write& end = *past.EndOf(trigger);
  for (const Moment& moment : past.Between(0, end.time) | std::views::reverse) {
    if (past.IsWantedFor(trigger, object, moment)) return moment.objects.at(KeyOfObject(trigger));
  }
  return end.before;
}

}  // namespace

bool IsOfPredecessor(const Timeline& past, const Value& object, const Value& trigger) {
  const Value holder = past.TriggerOf(object);
  return !holder.is_null() && KeyOfObject(holder) == KeyOfObject(trigger) &&
         past.CreationOf(holder).version < past.CreationOf(trigger).version &&
         IsOutsideHome(trigger, KeyOfObject(object)) && IsPrecious(past, object);
}

bool HasNewNamespace(const Timeline& past, const Value& predecessor, const Value& trigger) {
  const auto is_in_between = [&](const Write* write) {
    return write->before.is_null() && past.CreationOf(predecessor).version < write->version &&
           write->version <= past.CreationOf(trigger).version;
  };
  return std::ranges::any_of(past.WritesOf(Fill("namespaces//%1", {HomeOf(trigger)})),
                             is_in_between);
}

bool HasLostNamespace(const Timeline& past, const Value& trigger, std::uint64_t time) {
  if (trigger.is_null()) return false;
  const auto deletes_it = [&](const Write* write) {
    return (write->request.method == "DELETE" || write->after.is_null()) &&
           write->version > past.CreationOf(trigger).version && write->time <= time;
  };
  return std::ranges::any_of(past.WritesOf(Fill("namespaces//%1", {HomeOf(trigger)})), deletes_it);
}

Certainty Inherits(const Timeline& past, const Value& object, const Value& trigger) {
  // "Each restored trigger takes over its restored objects." If the tool has overwritten an object,
  // that is promised only to the trigger for which the object was generated.
  if (const Write* restore = RestoreOf(past, object))
    return restore->before.is_null() || TriggerUidOf(restore->before) == UidOf(trigger)
               ? Certainty::kYes
               : Certainty::kPerhaps;
  // A hand-over does not end a restore, unless the controllers have had the time to see it.
  if (RestoreOf(past, past.CreationOf(object).after) != nullptr &&
      std::ranges::none_of(past.WritesUpTo(object),
                           [](const Write* write) { return IsByGeneration(*write); }))
    return Certainty::kPerhaps;
  const Value predecessor = past.TriggerOf(object);
  if (HasNewNamespace(past, predecessor, trigger)) return Certainty::kNo;
  const std::uint64_t gone = past.EndOf(predecessor)->time;
  const std::uint64_t created = past.CreationOf(trigger).time;
  const std::uint64_t deadline = gone + kGracePeriod;
  // Trouble can delay the beginning of the grace period.
  const std::uint64_t latest = past.HasTrouble(gone, deadline) ? kForever : deadline + kFewSeconds;
  const auto is_unchanged = [&](const Moment& moment) {
    return LooksUnchanged(past, past.EndOf(predecessor)->before, trigger, moment);
  };
  const Value wanting = LastWantingVersion(past, predecessor, object);
  const auto may_be_unchanged = [&](const Moment& moment) {
    return is_unchanged(moment) || LooksUnchanged(past, wanting, trigger, moment);
  };
  if (created > latest || std::ranges::none_of(past.Between(created, latest), may_be_unchanged))
    return Certainty::kNo;
  const std::uint64_t seen = past.HasTrouble(created, created + kFewSeconds)
                                 ? past.evidence().rest
                                 : created + kFewSeconds;
  const auto carries_on = [&](const Moment& moment) {
    return is_unchanged(moment) && past.IsWantedFor(trigger, object, moment);
  };
  // A trigger is compared with the last version that its rules have seen.
  const auto has_last_version = [&](const Moment& moment) {
    const auto found = moment.objects.find(KeyOfObject(predecessor));
    return found == moment.objects.end() || UidOf(found->second) != UidOf(predecessor) ||
           FieldsOf(found->second) == FieldsOf(past.EndOf(predecessor)->before);
  };
  const std::uint64_t settled = past.HasTrouble(gone - kFewSeconds, gone) ? 0 : gone - kFewSeconds;
  return created < deadline && !HasLostNamespace(past, trigger, seen) &&
                 std::ranges::all_of(past.Between(settled, gone), has_last_version) &&
                 !past.MayChangeLeader(gone, seen) &&
                 past.IsWantedFor(predecessor, object, past.Between(gone, gone).front()) &&
                 std::ranges::all_of(past.Between(created + 1, seen), carries_on)
             ? Certainty::kYes
             : Certainty::kPerhaps;
}

bool IsOutsideHome(const Value& trigger, const std::string& key) {
  return HomeOf(trigger).empty() || !key.contains(Fill("/%1/", {HomeOf(trigger)}));
}

bool IsBarred(const Timeline& past, const Value& trigger, const std::string& key,
              std::uint64_t time) {
  if (!IsOutsideHome(trigger, key)) return false;
  for (const Wish& wish : past.WishesAt(past.Between(time, time).back())) {
    if (UidOf(wish.trigger) != UidOf(trigger)) continue;
    for (const Wanted& wanted : wish.outcome.objects) {
      const Value object = past.At(wanted.key, time);
      if (IsOfPredecessor(past, object, trigger) &&
          Inherits(past, object, trigger) == Certainty::kNo)
        return true;
    }
  }
  return false;
}

bool HasPredecessorsObject(const Timeline& past, const Value& trigger, std::uint64_t time) {
  return std::ranges::any_of(past.log(), [&](const Write& write) {
    return write.before.is_null() && !PolicyOf(write.after).empty() &&
           IsOfPredecessor(past, past.At(write.Key(), time), trigger);
  });
}

}  // namespace portcullis::simulation
