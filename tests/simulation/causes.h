#ifndef PORTCULLIS_TESTS_SIMULATION_CAUSES_H_
#define PORTCULLIS_TESTS_SIMULATION_CAUSES_H_

// Finds in a history why an object may be held or unclaimed. Each cause is one that docs/holds.md
// or docs/controllers.md names. All times are in milliseconds.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "excuses.h"
#include "model.h"

namespace portcullis::simulation {

class Causes {
 public:
  // Both are borrowed.
  Causes(const Model& model, const Excuses& excuses) : model_(model), excuses_(excuses) {}

  // Takes a user's write, which the model has already.
  void See(const Write& write);
  // Returns when a user last wrote the source of the clones.
  std::uint64_t rotated() const { return rotated_; }
  void SeePause(const Write& write);

  // Each returns the name of a cause, or nothing if there is none. `trigger` is the Deployment that
  // the object is named after.
  std::string_view OfHeldUpdate(std::string_view rule, const Value& trigger, const Value& object,
                                const Life& life) const;
  std::string_view OfHeldDeletion(std::string_view rule, const Value& object,
                                  const Life& life) const;
  std::string_view OfUnclaimed(std::string_view rule, const Value& trigger, const Value& object,
                               const Life& life) const;

  // Whether the journal may hold an update of an object that no rule generates at present.
  bool MayHoldUpdate(std::string_view rule, const Life& life) const {
    return life.is_edited || MayKeepValues(rule, life);
  }
  // Whether no rule has covered the budget with this key for a whole grace period.
  bool HasLackedRule(const std::string& key, std::uint64_t now) const;
  bool IsNewer(const std::string& policy, const std::string& other) const;
  // When the controllers have first worked for `duration` without a pause, from `time` on.
  std::uint64_t AfterWorking(std::uint64_t time, std::uint64_t duration) const;
  // The beginning of the pause that lasts at `time`, or else that time.
  std::uint64_t LastWorking(std::uint64_t time) const;

 private:
  // An event after which a rule no longer generates an object.
  struct Ending {
    enum class Kind : std::uint8_t { kTriggerDeleted, kUpdated, kScaled, kSource, kPolicy };
    Kind kind = Kind::kTriggerDeleted;
    std::uint64_t time = 0;
    std::string rule;
    std::string trigger_uid;  // empty: it concerns all triggers
  };
  // The resourceVersions with which a policy was created.
  struct Creation {
    std::int64_t last = 0;
    std::int64_t seen = 0;  // the last that a leader surely knows, or else the first
  };
  struct Span {
    std::uint64_t from = 0;
    std::uint64_t to = 0;  // 0: it has not ended
  };

  std::vector<Ending> EndingsOf(std::string_view rule, const Value& object, const Life& life) const;
  bool MayKeepValues(std::string_view rule, const Life& life) const {
    return rule == "password" && (model_.settings().excludes_user || life.is_taken_over);
  }
  bool MayBeUnseen(const Ending& ending) const;
  // Whether the object was created after its trigger had gone, and while `synchronize` was off.
  bool WasMadeWithoutSynchronize(std::string_view rule, const Value& object,
                                 const Life& life) const;
  // Whether an object may stay after its trigger because its policy was edited, there are other
  // policies, and a user's change keeps them from taking the object over.
  bool MayBeKeptForOtherRule(const Value& object, const Life& life) const;

  const Model& model_;
  const Excuses& excuses_;
  std::uint64_t rotated_ = 0;
  std::vector<Ending> endings_;
  std::vector<Span> pauses_;
  std::vector<std::pair<std::string, std::uint64_t>> switches_;  // of a rule's `synchronize`
  std::map<std::string, Span> without_rule_;                     // by the key of a budget
  std::map<std::string, Creation> creations_;                    // by the name of a policy
  std::map<std::string, std::uint64_t> last_edits_;              // their times, by policy name
  std::map<std::string, std::uint64_t> deleted_triggers_;        // by UID
};

// A recorded request that keeps failing is tried at growing intervals, and only such an attempt
// finds its trigger gone. Returns whether the write can be the policy's status after that.
bool EndsFailureOfDeletedTrigger(const Write& write, const Listing& before, ApiServer& server);

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_CAUSES_H_
