#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_WAITING_DELETION_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_WAITING_DELETION_H_

// Decides whether the deletion of a generated object must still wait for an *heir*, which is
// another trigger that wants the object. Suppose that a Deployment is created, and then the one
// that it replaces is deleted. Their claim must stay until the rule has run for the new Deployment.
//
// docs/internals/controller-internals.md has the rules. Use these types only on the thread of the
// event loop.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "background/triggers/leader/active_rule.h"
#include "background/triggers/leader/request_inbox.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// A deletion that a run has put off.
struct WaitingDeletion {
  Downstream object;
  HeirCheck needs = HeirCheck::kJobs;
  // True once that check has ended, so that the next run may delete the object.
  bool is_over = false;
  // When the leader began to check for earlier triggers, by the event loop's clock. A trigger that
  // the watch shows later is no heir. It is 0 until the watch has shown the owner's deletion.
  std::uint64_t since_milliseconds = 0;
  // The deletion waits for the recorded requests before this result of RequestInbox::Recheck.
  std::optional<std::uint64_t> ticket = {};
  // The deletion waits for the queued items up to this serial number. It is taken only when all
  // earlier triggers are in the queue.
  std::optional<std::uint64_t> last_serial = {};

  const std::string& uid() const { return object.uid; }
};

// A snapshot of the work that may still find an heir.
class UnfinishedWork {
 public:
  // A recorded request that has not reached the queue.
  struct Request {
    RequestInbox::Unhandled unhandled;
    // The Trigger::appeared_milliseconds of its object, or 0 if that is not known.
    std::uint64_t appeared_milliseconds = 0;
  };

  // Notes a queued item of `rule`, with its two serial numbers.
  void AddJob(const ActiveRule& rule, std::uint64_t serial, std::uint64_t unevaluated_serial);
  void AddRequest(Request request) { requests_.push_back(std::move(request)); }
  // Notes that `rule` generates the object with this ObjectRef::Key for a trigger that exists, but
  // has failed to write it.
  void AddFailedWrite(const ActiveRule& rule, const std::string& key) {
    failed_writes_.emplace(key, &rule);
  }

  // Returns true if one of the rule's items up to `last_serial` has not had its first attempts.
  bool HasJob(const ActiveRule& rule, std::uint64_t last_serial) const;
  // Returns true if the rule has not been evaluated for one of its items up to `last_serial`.
  bool HasEvaluation(const ActiveRule& rule, std::uint64_t last_serial) const;
  // Returns true if the rule may have to run for a request that was recorded before `ticket`, about
  // a trigger that had appeared by `since_milliseconds`.
  bool HasRequest(const ActiveRule& rule, std::uint64_t ticket,
                  std::uint64_t since_milliseconds) const;
  bool HasFailedWrite(const ActiveRule& rule, const ObjectRef& object) const;

 private:
  // The lowest serial numbers of each rule's items.
  std::map<const ActiveRule*, std::uint64_t> oldest_, oldest_unevaluated_;
  std::vector<Request> requests_;
  std::multimap<std::string, const ActiveRule*> failed_writes_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_WAITING_DELETION_H_
