#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_BACKLOG_PUBLISHER_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_BACKLOG_PUBLISHER_H_

// Publishes the leader's *backlog*: the triggers for which a rule waits or has failed, and the
// generated objects that need a user's attention. The counts go to the metrics, and failures go to
// the status of their policies. The list itself goes to the journal (the Secrets in which the
// controllers store their state), where `portcullis triggers list` reads it. Use it only on the
// thread of the event loop.

#include <map>
#include <optional>
#include <string>

#include "background/triggers/journal/backlog.h"
#include "background/triggers/journal/journal.h"

namespace portcullis::background {

class BacklogPublisher {
 public:
  // `stored` is the backlog that the journal has now, as JSON.
  BacklogPublisher(Environment& env, std::string stored);
  ~BacklogPublisher() { env_.policy_metrics.SetBacklog({}); }
  BacklogPublisher(const BacklogPublisher&) = delete;
  BacklogPublisher& operator=(const BacklogPublisher&) = delete;

  // Writes what has changed. Pass false for `is_complete` while a new leader has not yet retried
  // the previous leader's work. The old failures then stay in the status of their policies.
  void Publish(const Backlog& backlog, bool is_complete);

 private:
  struct Status {
    std::string policy_uid;
    std::string api_version;
    // The failure message that the policy's status should have, or empty if nothing has failed.
    std::string wanted;
  };

  void WriteStatus(const std::string& id, const controllers::WorkQueue::Done& done);

  Environment& env_;
  JournalWriter journal_;
  // The backlog that the journal has now. It is nullopt after a failed write, which the API server
  // may have carried out all the same.
  std::optional<std::string> stored_;
  bool is_storing_ = false;
  // The key is a rule ID without the rule's name, such as "ClusterPolicy//defaults/".
  std::map<std::string, Status> statuses_;
  Jobs jobs_;
  controllers::WorkQueue queue_;
};

// Returns the status of `policy` with the condition TriggersSucceeded=False and this message, or
// without that condition if `message` is empty. Returns nullopt if the status needs no change.
std::optional<doc::Value> StatusWithFailure(const doc::Value& policy, const std::string& message,
                                            std::int64_t now_seconds, base::Arena& arena);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_BACKLOG_PUBLISHER_H_
