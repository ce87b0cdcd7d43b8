#ifndef PORTCULLIS_LOOKUP_TASK_RUNNER_H_
#define PORTCULLIS_LOOKUP_TASK_RUNNER_H_

// How one evaluation gets the results of registry and service tasks: a server's request suspends
// (Session), and a command blocks (BlockingRunner). One thread.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "net/task_pool.h"
#include "provider/providers.h"

namespace portcullis::policy {
struct PolicyInfo;
}

namespace portcullis::registry {
class Service;
}

namespace portcullis::lookup {

struct TaskAnswer {
  enum class State : std::uint8_t { kDone, kRefused, kUndecided, kWaiting };
  State state = State::kWaiting;
  std::string_view text =
      "waiting for a response";  // the result or the reason; outlives the evaluation
  bool hit_own_limit = false;    // the reason is a limit of ours

  bool is_done() const { return state == State::kDone; }
  static State StateOf(const net::TaskResult& result) {
    if (result.ok()) return State::kDone;
    return result.error().code == base::ErrorCode::kIo ? State::kUndecided : State::kRefused;
  }
};

// A policy did not get an answer that exists.
struct Unanswered {
  const policy::PolicyInfo* policy = nullptr;
  std::string why;
  // The policy saw an error and can react to it. Otherwise its result means nothing.
  bool was_error = false;
  bool is_access_review = false;
  bool is_remote = false;  // a registry or a service
};

// Who named a Secret, which decides whether it may be read.
enum class SecretUser : std::uint8_t { kOperator, kPolicy, kPod };

class TaskRunner {
 public:
  virtual ~TaskRunner() = default;

  // Null: nothing outside the cluster can be reached.
  virtual registry::Service* service() const = 0;
  // Lives as long as the results of the evaluation.
  virtual base::Arena& arena() const = 0;
  // The namespace of the current policy, if it is confined to one.
  virtual std::string_view tenant() const { return {}; }
  // Whether the result of this evaluation will be discarded.
  virtual bool is_waiting() const = 0;

  // The task that was started under `key`, if any.
  virtual std::optional<TaskAnswer> FindTask(const std::string& key) = 0;
  virtual TaskAnswer StartTask(const std::string& key, net::Task task) = 0;

  // Unknown: there is no cluster. NotFound: `error` says why. Failed: no answer, or none yet.
  virtual provider::Lookup ReadSecret(std::string_view /*ns*/, std::string_view /*name*/,
                                      SecretUser /*user*/) {
    return provider::Lookup::Unknown();
  }

  // The policy that asks from now on; null: none.
  void SetPolicy(const policy::PolicyInfo* policy) { policy_ = policy; }
  void NoteUnanswered(std::string why, bool was_error, bool is_access_review = false);
  // The result of a lookup that a limit of ours has stopped. No `default` can stand in for it.
  provider::Lookup RefuseAtLimit(std::string why);
  // The current policy got a kUndecided answer.
  void NoteUndecided(std::string_view why);
  // The current policy got an error that is no outage: an image is missing, or access is denied.
  void NoteUnreadableImage();
  const std::vector<Unanswered>& unanswered() const { return unanswered_; }
  // The same, for a runner that goes on to another evaluation.
  std::vector<Unanswered> TakeUnanswered();

 protected:
  const policy::PolicyInfo* policy_ = nullptr;

 private:
  const policy::PolicyInfo* policy_with_unreadable_image_ = nullptr;
  std::vector<Unanswered> unanswered_;
};

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_TASK_RUNNER_H_
