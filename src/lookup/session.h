#ifndef PORTCULLIS_LOOKUP_SESSION_H_
#define PORTCULLIS_LOOKUP_SESSION_H_

// Lets an admission request wait for the network. The request is suspended, the responses are
// fetched, and the request is evaluated again. Requests have no other way to wait.
//
// Evaluation is synchronous. A lookup that has no response yet starts a fetch and fails. The
// evaluation continues, so that independent lookups run in parallel, but its result is discarded.
// The next evaluation finds the responses in the Memo. Only one thread at a time may use a Memo or
// a Session.

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "lookup/access_reviews.h"
#include "lookup/fetcher.h"
#include "lookup/look_ups.h"
#include "lookup/polled_entries.h"
#include "lookup/task_runner.h"
#include "policy/common/family.h"

namespace portcullis::lookup {

// The lookup settings and resources that all requests share. The struct is thread-safe once it has
// been set up.
struct ClusterAccess {
  ClusterAccess(telemetry::Log& log, std::size_t bytes)
      : reviews(log), memory(bytes - bytes / 4), tenant_memory(bytes / 4) {}

  std::function<void(std::shared_ptr<Fetch>)> submit;  // Fetcher::Submit
  std::vector<AllowedLookUp> allowed;
  bool cached = false;                        // --cached-look-ups
  bool secret_parameters = false;             // --secret-parameters
  bool has_api_server = true;                 // if false, `submit` accepts only tasks
  std::shared_ptr<registry::Service> remote;  // registries and services; may be null
  AccessReviews reviews;
  std::shared_ptr<PolledEntries> polled = std::make_shared<PolledEntries>();
  base::ByteBudget memory;         // for responses
  base::ByteBudget tenant_memory;  // for the responses to namespaced policies
};

// The API calls of one admission request, kept from one evaluation of it to the next.
struct Memo {
  std::map<std::pair<std::string, std::string>, std::shared_ptr<Fetch>> fetches;  // by target, body
  std::map<std::string, std::size_t> counts;                                      // by lane
  std::map<std::string, AccessAnswer> decisions;
  // The responses for GlobalContextEntries, as the request first saw them.
  std::map<std::string, std::shared_ptr<const PolledEntry>> polled;
  // The current time, fixed at its first use. Otherwise a call that contains the time would look
  // like a new call in each evaluation.
  std::optional<std::int64_t> now;

  // Detects a policy's calls that contain a random value. Such a call looks new in each evaluation,
  // so the request would never finish.
  struct RandomCalls {
    // A call that the policy started when all earlier ones had their responses. Unless it contains
    // a random value, the next evaluation asks for it again before it starts another.
    const Fetch* awaited = nullptr;
    std::size_t count = 0;  // how many of the policy's calls were not asked for again
  };
  // Has entries for the policies that call `random`.
  std::map<const policy::PolicyInfo*, RandomCalls> random_calls;

  bool is_complete() const;
};

// Answers the lookups of one evaluation of an admission request.
class Session final : public TaskRunner, private provider::Clock {
 public:
  // All references must outlive the session. Responses are parsed into `arena`.
  Session(ClusterAccess& access, Memo& memo, base::Arena& arena,
          std::chrono::steady_clock::time_point deadline)
      : access_(access), memo_(memo), arena_(arena), deadline_(deadline) {}

  ClusterAccess& access() const { return access_; }
  const std::vector<AllowedLookUp>& allowed() const {
    static const std::vector<AllowedLookUp> every = {{"", std::string(kEveryResource), ""}};
    if (reads_everything_) return every;
    return cluster_allowed_ != nullptr && tenant().empty() ? *cluster_allowed_ : access_.allowed;
  }
  // Sets what cluster-wide policies may look up. `allowed` is Cache::allowed, and must outlive the
  // session.
  void AllowForCluster(const std::vector<AllowedLookUp>* allowed) { cluster_allowed_ = allowed; }
  // Removes the restrictions of --look-up. A namespaced policy still reads only its own namespace.
  void AllowEveryResource() { reads_everything_ = true; }
  Memo& memo() const { return memo_; }
  base::Arena& arena() const override { return arena_; }

  // Sets the deadline for calls that start from now on.
  void SetDeadline(std::chrono::steady_clock::time_point deadline) { deadline_ = deadline; }
  std::string_view tenant() const override {
    return policy_ == nullptr ? std::string_view() : policy_->ns;
  }

  // Returns the response to an API call, and starts the call if necessary. Returns null while the
  // call is under way. `is_shared` is true if all policies need the response.
  const net::HttpResponse* Call(const std::string& target, const std::string& body,
                                bool is_shared = false, bool waits_for_memory = true);
  // Sends a GET and returns the response as a lookup result. `is_context` is true for the request's
  // own Namespace, which policies need but whose errors they cannot handle.
  provider::Lookup Get(const std::string& target, bool is_context = false);

  // Returns true if a lookup had no response yet. The caller must then discard the result, wait
  // until the Memo is complete, and evaluate again.
  bool is_waiting() const override { return is_waiting_; }

  // Gives `providers` a clock that shows the same time in all evaluations of the request.
  void FreezeClock(provider::Providers& providers);

  registry::Service* service() const override { return access_.remote.get(); }
  std::optional<TaskAnswer> FindTask(const std::string& key) override;
  TaskAnswer StartTask(const std::string& key, net::Task task) override;
  provider::Lookup ReadSecret(std::string_view ns, std::string_view name, SecretUser user) override;

 private:
  std::int64_t NowNanoseconds() const override;
  // Starts an API call, or `task` if that is not null. Returns null on success, and otherwise an
  // error response that says why it could not start.
  const net::HttpResponse* Start(const std::string& target, const std::string& body, bool is_shared,
                                 net::Task* task, bool waits_for_memory);

  // Returns true if the call that the current policy is about to start contains a random value.
  bool IsRandomCall();

  const provider::Clock* clock_ = nullptr;
  ClusterAccess& access_;
  Memo& memo_;
  base::Arena& arena_;
  std::chrono::steady_clock::time_point deadline_;
  const std::vector<AllowedLookUp>* cluster_allowed_ = nullptr;
  std::map<const policy::PolicyInfo*, std::size_t> refused_random_calls_;
  bool is_waiting_ = false;
  bool reads_everything_ = false;
  std::map<const net::HttpResponse*, kube::ApiAnswer> parsed_;
};

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_SESSION_H_
