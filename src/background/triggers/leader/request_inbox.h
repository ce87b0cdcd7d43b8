#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_REQUEST_INBOX_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_REQUEST_INBOX_H_

// Takes recorded requests from the journal, on the leader: in order for each object, and only those
// that were not rejected. An entry is removed after it has been handled. Thread of the loop only.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "background/cluster/objects.h"
#include "background/triggers/journal/journal.h"
#include "background/triggers/journal/journal_guard.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// A recorded request that the API server has accepted, for one of the rules that it triggers.
struct AcceptedRequest {
  ObjectRef trigger;
  std::string uid;
  std::string rule;
  std::string request;     // JSON
  bool is_own = false;     // a generate or mutate-existing rule sent it
  bool is_update = false;  // of the whole object
};

class RequestInbox {
 public:
  // Calls `done` once the request needs no further attempt, or is kept elsewhere.
  using Handler = std::function<void(const AcceptedRequest& request, std::function<void()> done)>;

  // `guard` must be destroyed together with the inbox. `removed_rules` is borrowed.
  RequestInbox(Environment& env, JournalGuard& guard,
               const std::shared_ptr<const RemovedRuleSet>& removed_rules, Handler handler);
  std::size_t size() const { return queue_.size(); }
  // Starts on no further object. The requests that it has read already still go to the handler.
  void Stop() { is_stopped_ = true; }
  // Whether a request has been handed over, and is still in the journal.
  bool IsHandling() const { return !open_.empty(); }
  // Whether it has not handled all the requests yet that it found at its start. That ends after
  // half a minute, so that one unreadable object cannot hold up other work.
  bool IsCatchingUp() const;
  // How full the fullest Secret for requests is, from 0 to 1.
  double usage() const;

 private:
  // The entries of one object.
  struct Batch {
    std::size_t shard = 0;
    std::deque<AcceptedRequest> accepted;
    std::vector<std::string> decided;  // keys
    bool waits = false;                // some entry must be read again later
    bool is_read = false;              // false after an error
  };

  static base::Result<void> Read(Environment& env, const PolicyView& view,
                                 const RemovedRuleSet& removed_rules, const std::string& object,
                                 const std::set<std::string>& done_before, Batch& batch);
  void Remember(const std::string& entry);
  void Reconcile(const std::string& key, const controllers::WorkQueue::Done& done);
  void Handle(const std::string& key);
  void Remove(const std::string& key, const controllers::WorkQueue::Done& done);

  Environment& env_;
  const JournalGuard& guard_;
  const std::uint64_t began_ = uv_now(env_.loop());
  std::set<std::string> found_at_start_;  // the keys of `queue_` that IsCatchingUp waits for
  const std::shared_ptr<const RemovedRuleSet>& removed_rules_;
  const Handler handler_;
  JournalWriter journal_;
  std::map<std::size_t, std::size_t> bytes_;            // by shard
  std::map<std::string, std::shared_ptr<Batch>> open_;  // being handled or removed
  // The keys of the last entries that were removed. A replica that gets no answer to its write
  // stores the entry again, and it must not run twice.
  std::set<std::string> removed_;
  std::deque<std::string> removed_in_order_;
  bool is_stopped_ = false;
  Jobs jobs_;
  controllers::WorkQueue queue_;  // by shard and object
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_REQUEST_INBOX_H_
