#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_SWEEPER_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_SWEEPER_H_

// Schedules the sweeps of run/sweep.h, and times grace periods. It remembers the last verdict about
// each *suspect*, which is a generated object that its holder is not known to want.
//
// The suspects of each rule wait in two *lanes*, one for access and one for all else, so that no
// rule delays the revocations of another. Use the class only on the thread of the event loop.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "background/environment.h"
#include "background/triggers/journal/backlog.h"
#include "background/triggers/run/sweep.h"

namespace portcullis::background {

class Sweeper {
 public:
  // Is called if a sweep finds that `keeper` wants the suspect.
  using Wanted = std::function<void(const Suspect& suspect, const Keeper& keeper)>;
  // Is called if a sweep finds that the suspect is gone, or has another holder.
  using Dismissed = std::function<void(const Suspect& suspect)>;
  enum class Haste : std::uint8_t {
    // A suspect that has a verdict keeps it.
    kNone,
    // Something that the verdict depends on may have changed.
    kAgain,
    // Works like kAgain, and goes ahead of other suspects, because a trigger has changed.
    kFirst,
  };

  // `rules` is Checkpoint::rules, and must outlive this object. `revoking` is told whether a sweep
  // of access with Haste::kFirst is running.
  Sweeper(Environment& env, std::shared_ptr<GenerateRecords> records,
          const std::map<std::string, RuleRecord>& rules, Wanted wanted, Dismissed dismissed,
          std::function<void(bool)> revoking);

  // The sweep starts no earlier than after `delay` milliseconds.
  void Add(const Suspect& suspect, bool is_access, Haste haste, std::uint64_t delay = 0);
  // The object with this UID is gone or wanted.
  void Remove(const std::string& uid);
  // Forgets the suspects that need no further sweep, unless `exists` is true for their UID.
  void Tidy(const std::function<bool(const std::string& uid)>& exists);
  // Sweeps those suspects again that `which` selects.
  void Recheck(const std::function<bool(const Suspect&)>& which);
  // Sweeps the suspects again that stay because of this trigger.
  void OnTriggerChanged(const std::string& trigger_uid);
  // Starts all grace periods again. Call it when a pause ends.
  void Resume();
  void Stop() { is_stopped_ = true; }

  bool Has(const std::string& uid) const { return entries_.contains(uid); }
  // Returns true if a sweep has read all that it needs for the object.
  bool HasVerdict(const std::string& uid) const;
  // Returns how many suspects wait for a sweep or are in one, without those that have failed.
  std::size_t busy() const;
  // Returns how many of those have never had a verdict.
  std::size_t unjudged() const;
  std::size_t running() const { return running_; }
  void List(Backlog& out) const;

 private:
  using Done = controllers::WorkQueue::Done;
  struct Entry {
    Suspect suspect;
    bool is_access = false;
    // When the next sweep is due, by the event loop's clock.
    std::optional<std::uint64_t> due = {};
    bool is_first = false;
    bool is_running = false;
    // True if the next sweep only repeats the last one.
    bool is_repetition = false;
    std::optional<Verdict> verdict = {};
    // How many sweeps in a row have given the same kind of verdict.
    unsigned repeats = 0;
    // Since when the sweeps have failed, or have found a trigger that does not take the object
    // over.
    std::optional<std::uint64_t> waits_since = {};
    // When the grace period ends, by the event loop's clock and as a timestamp.
    std::optional<std::uint64_t> grace_end = {};
    std::string grace_end_text = {};
    bool is_announced = false;
  };
  struct Lane {
    // The suspects that are due. The first member is false for those that go first.
    std::set<std::tuple<bool, std::uint64_t, std::string>> due;
    // No sweep of a few suspects starts before this time.
    std::uint64_t rests_until = 0;
  };

  void Schedule(Entry& entry, std::uint64_t delay, bool is_first);
  void Unschedule(Entry& entry);
  void MoveDueToLanes();
  // A key is a digit, followed by the lane's key. The digits let one lane have several jobs.
  void Reconcile(const std::string& key, const Done& done);
  SweepTask TakeBatch(Lane& lane);
  void Learn(Entry& entry, Verdict verdict);
  void BeginGracePeriod(Entry& entry);
  controllers::WorkQueue& QueueOf(const std::string& lane) {
    return lane.front() == 'a' ? access_ : others_;
  }
  static std::string LaneOf(const Entry& entry) {
    return (entry.is_access ? "a" : "o") + entry.suspect.holder.rule;
  }

  Environment& env_;
  const std::shared_ptr<GenerateRecords> records_;
  const std::map<std::string, RuleRecord>& rules_;
  const Wanted wanted_;
  const Dismissed dismissed_;
  const std::function<void(bool)> revoking_;
  // The key is the UID of the object.
  std::map<std::string, Entry> entries_;
  // The time and UID of each scheduled entry that is not in a lane yet.
  std::set<std::pair<std::uint64_t, std::string>> scheduled_;
  std::map<std::string, Lane> lanes_;
  // Each pair has the UIDs of a trigger, and of a suspect that stays because of it.
  std::set<std::pair<std::string, std::string>> kept_by_;
  std::size_t running_ = 0;
  std::size_t revocations_ = 0;
  bool is_stopped_ = false;
  net::Timer timer_;
  Jobs jobs_;
  controllers::WorkQueue access_, others_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_SWEEPER_H_
