#ifndef PORTCULLIS_LOOKUP_TASK_RUNNER_H_
#define PORTCULLIS_LOOKUP_TASK_RUNNER_H_

// The interface through which an evaluation gets the results of registry and service tasks. In the
// server, the request is suspended meanwhile (Session), and a CLI command blocks (BlockingRunner).
// A runner is not thread-safe.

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
  // kRefused is a definite error. kUndecided means that no definite answer came, as in an outage.
  enum class State : std::uint8_t { kDone, kRefused, kUndecided, kWaiting };
  State state = State::kWaiting;
  // The result, or the reason why there is none. The text outlives the evaluation.
  std::string_view text = "waiting for a response";
  bool hit_own_limit = false;  // true if one of our own limits stopped the task

  bool is_done() const { return state == State::kDone; }
  static State StateOf(const net::TaskResult& result) {
    if (result.ok()) return State::kDone;
    return result.error().code == base::ErrorCode::kIo ? State::kUndecided : State::kRefused;
  }
};

// Records a lookup for which a policy got no answer, for example because of an outage or a limit.
struct Unanswered {
  const policy::PolicyInfo* policy = nullptr;
  std::string why;
  // True if the policy saw an error and could react to it. If false, the policy's result is
  // meaningless.
  bool was_error = false;
  bool is_access_review = false;
  bool is_remote = false;  // true if the lookup went to a registry or a service
};

// Says who named a Secret, which decides whether the Secret may be read.
enum class SecretUser : std::uint8_t { kOperator, kPolicy, kPod };

class TaskRunner {
 public:
  virtual ~TaskRunner() = default;

  // Returns the client for registries and services, or null if nothing outside the cluster can be
  // reached.
  virtual registry::Service* service() const = 0;
  // Returns an arena that lives as long as the results of the evaluation.
  virtual base::Arena& arena() const = 0;
  // Returns the namespace of the current policy, or an empty string if the policy is not confined
  // to one.
  virtual std::string_view tenant() const { return {}; }
  // Returns true if the result of this evaluation will be discarded, because it waits for a
  // response.
  virtual bool is_waiting() const = 0;

  // Returns the state of the task that was started under `key`, or nullopt if there is none.
  virtual std::optional<TaskAnswer> FindTask(const std::string& key) = 0;
  virtual TaskAnswer StartTask(const std::string& key, net::Task task) = 0;

  // Reads a Secret from the cluster. The result is Unknown if there is no cluster, NotFound (with
  // the reason in `error`) if the Secret is missing or may not be read, and Failed if there is no
  // response yet or none at all.
  virtual provider::Lookup ReadSecret(std::string_view /*ns*/, std::string_view /*name*/,
                                      SecretUser /*user*/) {
    return provider::Lookup::Unknown();
  }

  // Sets the policy to which the following lookups belong. `policy` may be null.
  void SetPolicy(const policy::PolicyInfo* policy) { policy_ = policy; }
  void NoteUnanswered(std::string why, bool was_error, bool is_access_review = false);
  // Records that one of our own limits has stopped a lookup, and returns the lookup's result. The
  // policy's `default` cannot replace that result.
  provider::Lookup RefuseAtLimit(std::string why);
  // Records that a registry or service gave the current policy no definite answer (kUndecided).
  void NoteUndecided(std::string_view why);
  // Records that the current policy got an error that is not an outage: an image is missing, or
  // access to it is denied.
  void NoteUnreadableImage();
  const std::vector<Unanswered>& unanswered() const { return unanswered_; }
  // Returns the unanswered lookups and clears them, so that the runner can be used for another
  // evaluation.
  std::vector<Unanswered> TakeUnanswered();

 protected:
  const policy::PolicyInfo* policy_ = nullptr;

 private:
  const policy::PolicyInfo* policy_with_unreadable_image_ = nullptr;
  std::vector<Unanswered> unanswered_;
};

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_TASK_RUNNER_H_
