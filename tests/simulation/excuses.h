#ifndef PORTCULLIS_TESTS_SIMULATION_EXCUSES_H_
#define PORTCULLIS_TESTS_SIMULATION_EXCUSES_H_

// The outcomes that no controller could avoid after a fault. Each needs its own kind of fault, at
// the time when that could have caused it. All times are in milliseconds.

#include <algorithm>
#include <cstdint>
#include <initializer_list>

#include "cluster.h"
#include "kube/reflector.h"

namespace portcullis::simulation {

// The term of one leader.
struct Leadership {
  int replica = 0;
  std::uint64_t since = 0;
};

class Excuses {
 public:
  // `observations` is borrowed.
  explicit Excuses(const Observations& observations) : observations_(observations) {}

  // Whether the work behind a write may run again at `now`. A write and the note that it is done
  // are two requests, so work runs at least once. It runs twice if the answer to the write is lost,
  // or if a fault keeps the note from the journal until another leader starts.
  bool MayRepeat(const Write& write, std::uint64_t now) const {
    constexpr std::uint64_t kUntilCheckpoint = 16'000;
    const std::uint64_t sent = write.request.sent_at;
    const bool has_fault = IsCutOffAt(sent) || IsStuckUntilStop(sent, sent) ||
                           Has({kFailedCall, kCrash}, sent, std::min(now, sent + kUntilCheckpoint));
    // Renewals that have failed before the write can end the leader's term just after it.
    const bool has_lost_lease = Has({kFailedCall}, sent - kUntilRetried, sent) &&
                                Has({kNewLeader}, sent, std::min(now, sent + kUntilCheckpoint)) &&
                                !Has({kRestart}, sent - kUntilRetried, now);
    return observations_.unanswered.contains(write.version) || has_lost_lease ||
           (has_fault && Has({kNewLeader}, sent, now));
  }

  // Whether a run that was under way at `time` may have failed, and be retried at `now`.
  bool MayRetry(std::uint64_t time, std::uint64_t now) const {
    return Has({kFailedCall}, time - kUnderWay, now) && time + kUntilRetried >= now;
  }

  // Whether a later leader may know nothing of an object that a rule made or took over at `time`.
  // It can then prove neither that the trigger has existed, nor that somebody has removed a field.
  // A replica that is cut off can keep the job from ending, because it answers no webhook call.
  bool MayBeUnrecorded(std::uint64_t time, std::uint64_t now) const {
    constexpr std::uint64_t kUntilRecorded = 3000;
    return (Has({kFailedCall, kCrash}, time - kUnderWay, time + kUntilRecorded) ||
            IsStuckUntilStop(time, time) || IsCutOffAt(time)) &&
           Has({kNewLeader}, time, now);
  }

  bool HasNewLeaderBetween(std::uint64_t from, std::uint64_t to) const {
    return Has({kNewLeader}, from, to);
  }
  bool HasNewLeaderSince(std::uint64_t time) const { return HasNewLeaderBetween(time, UINT64_MAX); }

  // Whether a new leader may have read a checkpoint that was current from `from` to `to`. If that
  // says that marks are not stored yet, nothing shows what was held, as after a lost journal.
  bool MayInherit(std::uint64_t from, std::uint64_t to) const {
    return Has({kNewLeader}, from, to + kUnderWay);
  }

  // Whether the leader may not have seen a change at `time`, or may have lost it before it could
  // act on it at `due`.
  bool MayMiss(std::uint64_t time, std::uint64_t due) const {
    return MayLackLeader(time) || IsStuckUntilStop(time, due) ||
           Has({kFailedCall, kCrash, kRestart, kExpiredHistory, kNewLeader}, time - kUntilRetried,
               due + kUntilRetried);
  }

  // Whether the leader may not have seen somebody delete an object that was created at `created`. A
  // successor then looks like somebody else's object, so the rule refuses it.
  bool MayMissDeletion(std::uint64_t created, std::uint64_t time, std::uint64_t due) const {
    if (IsStuckUntilStop(time, due)) return true;
    return (MayMiss(time, due) || IsCutOffAt(time)) &&
           Has({kFailedCall, kCrash, kRestart, kExpiredHistory}, created - kUnderWay,
               due + kUntilRetried);
  }

  // Whether a replica still waits for a call that was lost, which may be a watch.
  bool IsCutOffAt(std::uint64_t time) const {
    return std::ranges::any_of(observations_.timeouts, [&](const auto& call) {
      return call.first <= time && time <= call.second + kUntilRetried;
    });
  }

  // A policy that is deleted within moments of its creation may never reach the leader.
  bool WasLoaded(const std::string& uid) const {
    return observations_.loaded_policies.contains(uid);
  }

  // The leader reads the history of a deleted policy from a version that is up to two minutes old.
  bool MayLackHistory(std::uint64_t deleted) const {
    constexpr std::uint64_t kOldestVersion = 120'000;
    return Has({kExpiredHistory}, deleted - kOldestVersion, deleted);
  }

  // A precondition covers only the object that is written. So a job can act on a trigger or source
  // that has changed since it was read, which takes longer if calls time out.
  bool MayActOnOldState(std::uint64_t changed, std::uint64_t now) const {
    constexpr std::uint64_t kLongestJob = 60'000;
    return changed + (Has({kCrash}, changed, now) ? kLongestJob : kUnderWay) >= now ||
           WasDelayedBySilence(changed, now);
  }

  // Whether a silent connection swallowed a call just before or after `from`, and that call has
  // timed out only just before `to`. One job can then be that late, but nothing else is lost.
  bool WasDelayedBySilence(std::uint64_t from, std::uint64_t to) const {
    for (const auto& [sent, timed_out] : observations_.timeouts) {
      if (Has({kSwallowedCall}, sent, sent) && sent <= from + kUnderWay && timed_out <= to &&
          to <= timed_out + kUnderWay)
        return true;
    }
    return false;
  }

  // Whether a rule may create an object at `now` for what it has read before `changed`. Unlike a
  // deletion, a creation is repeated without another look at its cause.
  bool MayCreateOnOldState(std::uint64_t changed, std::uint64_t now) const {
    return MayActOnOldState(changed, now) || MayRetry(changed, now);
  }

  // Whether the leader may not have acted yet at `now` on a change, because its watch is late.
  bool MayBeUnwatched(std::uint64_t changed, std::uint64_t now) const {
    return changed + kLongestLag + kUnderWay >= now || MayCreateOnOldState(changed, now);
  }

  // Whether `write` came from a leader that had just taken over, and was restarted before it had
  // finished its first work.
  bool IsOfBriefLeader(const Write& write, std::uint64_t now) const {
    constexpr std::uint64_t kUntilCheckpoint = 5000;
    const std::uint64_t time = write.time;
    return Has({kNewLeader}, time - kUntilCheckpoint, time) &&
           Has({kRestart}, time - kUnderWay, time + kUntilCheckpoint) &&
           Has({kNewLeader}, time, now);
  }

  bool HasFailedCallNear(std::uint64_t time) const {
    return Has({kFailedCall}, time - kUnderWay, time + kUntilRetried);
  }
  bool HasFailedCallBetween(std::uint64_t from, std::uint64_t to) const {
    return Has({kFailedCall}, from, to);
  }
  // Whether each third of that time has had a failed call.
  bool HasFailedCallsThroughout(std::uint64_t from, std::uint64_t to) const {
    const std::uint64_t third = (to - from) / 3;
    return Has({kFailedCall}, from, from + third) && Has({kFailedCall}, from + third, to - third) &&
           Has({kFailedCall}, to - third, to);
  }
  bool HasCrashSince(std::uint64_t time) const { return Has({kCrash}, time, UINT64_MAX); }

  // Whether any fault or change of leader has come shortly before `from`, or before `to` has passed
  // by the time of a retry.
  bool IsDisturbed(std::uint64_t from, std::uint64_t to) const {
    return MayMiss(from, to) || MayLackLeader(to) || IsCutOffAt(to) || observations_.has_lagged ||
           Has({kSwallowedCall}, from, to + kUntilRetried);
  }

  // Returns when a list or a watch first showed the write to the leader, or UINT64_MAX.
  std::uint64_t WhenShown(const Leadership& leader, const Write& write) const {
    for (const Sighting& one : observations_.sightings) {
      if (IsAbout(one, leader, write) && one.version >= write.version) return one.time;
    }
    return UINT64_MAX;
  }

  // Whether the leader had listed the written object's resource by `time`, and its watch has then
  // taken longer to show the write than it does without a fault.
  bool IsWatchLate(const Leadership& leader, const Write& write, std::uint64_t time) const {
    constexpr std::uint64_t kUsualLag = 10;
    return WhenShown(leader, write) > time + kUsualLag &&
           std::ranges::any_of(observations_.sightings, [&](const Sighting& one) {
             return IsAbout(one, leader, write) && one.version != 0 && one.time <= time + kUnderWay;
           });
  }

  // Whether a list of the resource was forbidden, and none has succeeded well before `time`.
  bool IsListForbidden(const Leadership& leader, const background::ApiResource& resource,
                       std::uint64_t time) const {
    bool is_forbidden = false;
    for (const Sighting& one : observations_.sightings) {
      if (one.replica != leader.replica || one.time < leader.since || one.resource != &resource)
        continue;
      if (one.version != 0) return is_forbidden && one.time + kUnderWay >= time;
      is_forbidden = is_forbidden || one.time <= time;
    }
    return is_forbidden;
  }

 private:
  static bool IsAbout(const Sighting& sighting, const Leadership& leader, const Write& write) {
    return sighting.replica == leader.replica && sighting.time >= leader.since &&
           sighting.resource == write.resource &&
           (sighting.name.empty() || sighting.name == kube::MetadataField(write.object(), "name"));
  }

  using enum Disruption::Kind;
  // A few slow calls.
  static constexpr std::uint64_t kUnderWay = 1000;

  // How late a watch can be while watches lag.
  static constexpr std::uint64_t kLongestLag = 2700;

  // A late watch, or one that starts again after a failure.
  static constexpr std::uint64_t kUntilRetried = 6000;

  // Whether the job for a change at `time`, which was `due`, may have waited for a call that a
  // silent connection had swallowed, and a replica has stopped before that call could be repeated.
  bool IsStuckUntilStop(std::uint64_t time, std::uint64_t due) const {
    const std::uint64_t begun = due + kUnderWay + (observations_.has_lagged ? kLongestLag : 0);
    return std::ranges::any_of(observations_.disruptions, [&](const Disruption& call) {
      return call.kind == kSwallowedCall && call.time <= begun &&
             Has({kCrash, kRestart}, std::max(time, call.time), call.deadline + kUntilRetried);
    });
  }

  bool MayLackLeader(std::uint64_t time) const {
    constexpr std::uint64_t kUntilLeaseExpires = 20'000;
    // A leader that stops in good order can still fail to release its Lease.
    return std::ranges::any_of(observations_.disruptions, [&](const Disruption& stop) {
      return (stop.kind == kCrash || stop.kind == kRestart) && stop.time <= time &&
             time <= stop.time + kUntilLeaseExpires && !Has({kNewLeader}, stop.time, time);
    });
  }

  bool Has(std::initializer_list<Disruption::Kind> kinds, std::uint64_t from,
           std::uint64_t to) const {
    return std::ranges::any_of(observations_.disruptions, [&](const Disruption& one) {
      return one.time >= from && one.time <= to && std::ranges::count(kinds, one.kind) != 0;
    });
  }

  const Observations& observations_;
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_EXCUSES_H_
