#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_UPDATE_REQUESTS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_UPDATE_REQUESTS_H_

// Runs the UpdateRequests that Kyverno has left pending (--update-requests-from), oldest first, on
// the leader. Each is deleted once its work is done or kept in the journal. One whose rule is not
// loaded stays as it is. Thread of the loop only.

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "background/environment.h"

namespace portcullis::background {

// What an UpdateRequest asks one rule to do for one trigger.
struct RequestedWork {
  std::string rule;  // RuleId
  ObjectRef trigger;
  std::string uid;
  unsigned causes = 0;
  std::string request = {};  // as JSON, if the rule needs it
  bool is_deletion = false;  // Kyverno saw the request to delete the trigger
};

class UpdateRequests {
 public:
  // Calls `done` once the work needs no further attempt, or is kept elsewhere.
  using Handler = std::function<void(const RequestedWork& work, std::function<void()> done)>;

  // Work is handed to `handler` only while `has_room` holds and the controllers are not paused.
  UpdateRequests(Environment& env, std::function<bool()> has_room, Handler handler);

  // Looks again at the UpdateRequests that could not run, after policies or permissions change.
  void Reconsider();
  std::size_t size() const { return waiting_.size() + deletions_.size(); }

 private:
  struct Reading;

  static base::Result<Reading> Read(Environment& env, const PolicyView& view, const ObjectRef& ref);
  void List();
  void ReadNext();
  void OnRead(const std::string& name, const base::Result<Reading>& reading);
  void Delete(const std::string& name, const controllers::WorkQueue::Done& done);
  ObjectRef RefOf(const std::string& name) const;

  Environment& env_;
  const std::function<bool()> has_room_;
  const Handler handler_;
  ResourcePtr resource_;
  // The names of the UpdateRequests that have not been read yet.
  std::deque<std::string> waiting_;
  // The names of all that wait, run or were skipped.
  std::set<std::string> known_;
  // The names of those that were skipped, for example because their rule is not loaded.
  std::set<std::string> left_;
  bool is_listing_ = false;
  bool is_reading_ = false;
  net::Timer list_, read_;
  Jobs jobs_;
  controllers::WorkQueue deletions_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_UPDATE_REQUESTS_H_
