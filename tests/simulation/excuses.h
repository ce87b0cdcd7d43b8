#ifndef PORTCULLIS_TESTS_SIMULATION_EXCUSES_H_
#define PORTCULLIS_TESTS_SIMULATION_EXCUSES_H_

// The outcomes that no controller could avoid after a fault. Each needs its own kind of fault, at
// the time when that could have caused it. All times are in milliseconds.

#include <algorithm>
#include <cstdint>
#include <initializer_list>

#include "cluster.h"

namespace portcullis::simulation {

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
    return observations_.unanswered.contains(write.version) ||
           (Has({kFailedCall, kCrash}, sent, std::min(now, sent + kUntilCheckpoint)) &&
            Has({kCrash, kRestart}, sent, now));
  }

  // Whether a later leader may know nothing of an object that a rule made or took over at `time`.
  // It can then prove neither that the trigger has existed, nor that somebody has removed a field.
  bool MayBeUnrecorded(std::uint64_t time, std::uint64_t now) const {
    constexpr std::uint64_t kUntilRecorded = 3000;
    return Has({kFailedCall, kCrash}, time - kUnderWay, time + kUntilRecorded) &&
           Has({kCrash, kRestart}, time - kUnderWay, now);
  }

  // Whether a new leader has started since a trigger was deleted. The journal has nothing on an
  // object that has outlived its trigger, so the next trigger then adopts it as it is, like one
  // from a backup.
  bool MayAdoptUnseen(std::uint64_t deleted, std::uint64_t now) const {
    return MayLackLeader(deleted) || Has({kCrash, kRestart}, deleted, now);
  }

  // Whether a new leader may have read a checkpoint that was current from `from` to `to`. If that
  // says that marks are not stored yet, nothing shows what was held, as after a lost journal.
  bool MayInherit(std::uint64_t from, std::uint64_t to) const {
    return Has({kCrash, kRestart}, from - kUnderWay, to);
  }

  // Whether the leader may not have seen a change at `time`, or may have lost it before it could
  // act on it at `due`. After the deletion of a generated object, a successor then looks like
  // somebody else's, so the rule refuses it.
  bool MayMiss(std::uint64_t time, std::uint64_t due) const {
    return MayLackLeader(time) || Has({kFailedCall, kCrash, kRestart, kExpiredHistory},
                                      time - kUntilRetried, due + kUntilRetried);
  }

  // A precondition covers only the object that is written. So a job can act on a trigger or source
  // that has changed since it was read, which takes longer if calls time out.
  bool MayActOnOldState(std::uint64_t changed, std::uint64_t now) const {
    constexpr std::uint64_t kLongestJob = 60'000;
    return changed + (Has({kCrash}, changed, now) ? kLongestJob : kUnderWay) >= now;
  }

  // Whether a rule may create an object at `now` for what it has read before `changed`. Unlike a
  // deletion, a creation is repeated without another look at its cause.
  bool MayCreateOnOldState(std::uint64_t changed, std::uint64_t now) const {
    return MayActOnOldState(changed, now) ||
           (Has({kFailedCall}, changed - kUnderWay, now) && changed + kUntilRetried >= now);
  }

 private:
  using enum Disruption::Kind;
  // A few slow calls.
  static constexpr std::uint64_t kUnderWay = 1000;

  // A late watch, or one that starts again after a failure.
  static constexpr std::uint64_t kUntilRetried = 6000;

  bool MayLackLeader(std::uint64_t time) const {
    constexpr std::uint64_t kUntilLeaseExpires = 20'000;
    return Has({kCrash}, time - kUntilLeaseExpires, time) ||
           Has({kRestart}, time - kUntilRetried, time);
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
