#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_UPDATE_REQUESTS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_UPDATE_REQUESTS_H_

// Finishes the work that Kyverno has left pending at a migration. Kyverno queues work, such as
// "generate the Secret for the Namespace shop", as UpdateRequest objects. The leader reads them,
// oldest first, from the namespace that --update-requests-from names. It deletes each once its work
// is done or stored for a retry, and leaves one alone if its rule is not loaded. Use it only on the
// thread of the event loop.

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
  // The rule's ID, such as "ClusterPolicy//defaults/add-quota".
  std::string rule;
  ObjectRef trigger;
  // The UID of the trigger.
  std::string uid;
  // Why the rule must run, as a set of Cause bits such as kCreated.
  unsigned causes = 0;
  // The AdmissionRequest as JSON, or empty if the rule does not need it.
  std::string request = {};
};

class UpdateRequests {
 public:
  // A handler queues the work. It must call `done` once the work needs no further attempt, or has
  // been stored for a retry.
  using Handler = std::function<void(const RequestedWork& work, std::function<void()> done)>;

  // UpdateRequests are read only while `has_room` returns true and the controllers are not paused.
  UpdateRequests(Environment& env, std::function<bool()> has_room, Handler handler);

  // Looks again at the UpdateRequests that could not run, after policies or permissions change.
  void Reconsider();
  // Returns how many UpdateRequests wait to be read or deleted.
  std::size_t size() const { return waiting_.size() + deletions_.size(); }

 private:
  // The work that one UpdateRequest asks for, and whether the loaded rules can do it.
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
  // The names of all UpdateRequests that were listed and not yet deleted, so that none runs twice.
  std::set<std::string> known_;
  // The names of the UpdateRequests that were skipped, for example because their rule is not
  // loaded.
  std::set<std::string> left_;
  bool is_listing_ = false;
  bool is_reading_ = false;
  net::Timer list_, read_;
  Jobs jobs_;
  controllers::WorkQueue deletions_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_UPDATE_REQUESTS_H_
