#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_BACKLOG_PUBLISHER_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_BACKLOG_PUBLISHER_H_

// Shows the backlog of the leader: in metrics, in the journal for `portcullis triggers list`, and
// in the status of policies. Thread of the loop only.

#include <map>
#include <optional>
#include <string>

#include "background/triggers/journal/backlog.h"
#include "background/triggers/journal/journal.h"

namespace portcullis::background {

class BacklogPublisher {
 public:
  // `stored` is what the journal has under kBacklogKey.
  BacklogPublisher(Environment& env, std::string stored);
  ~BacklogPublisher() { env_.policy_metrics.SetBacklog({}); }
  BacklogPublisher(const BacklogPublisher&) = delete;
  BacklogPublisher& operator=(const BacklogPublisher&) = delete;

  // Writes what has changed. `is_complete` is false while a new leader has not yet retried the work
  // of the last one. The old failures then stay in the status of their policies.
  void Publish(const Backlog& backlog, bool is_complete);

 private:
  struct Status {
    std::string policy_uid;
    std::string api_version;
    std::string wanted;  // the message of the condition; empty: none
  };

  void WriteStatus(const std::string& id, const controllers::WorkQueue::Done& done);

  Environment& env_;
  JournalWriter journal_;
  std::string stored_;
  bool is_storing_ = false;
  std::map<std::string, Status> statuses_;  // by the RuleId of a policy, without a rule
  Jobs jobs_;
  controllers::WorkQueue queue_;
};

// The status of `policy` with the condition kTriggersCondition, or without it if `message` is
// empty. Returns nullopt if the status needs no change.
std::optional<doc::Value> StatusWithFailure(const doc::Value& policy, const std::string& message,
                                            std::int64_t now_seconds, base::Arena& arena);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_BACKLOG_PUBLISHER_H_
