#ifndef PORTCULLIS_LOOKUP_SESSION_H_
#define PORTCULLIS_LOOKUP_SESSION_H_

// The one way in which a request waits for the network: suspend, fetch, evaluate again.
//
// Evaluation is synchronous. A lookup that has no response yet starts a fetch and fails, and the
// evaluation goes on, so that independent lookups run in parallel. Its result is discarded. The
// next evaluation finds the responses in the Memo. One thread at a time.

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

// What all requests share. Thread-safe once it is set up.
struct ClusterAccess {
  ClusterAccess(telemetry::Log& log, std::size_t bytes)
      : reviews(log), memory(bytes - bytes / 4), tenant_memory(bytes / 4) {}

  std::function<void(std::shared_ptr<Fetch>)> submit;  // Fetcher::Submit
  std::vector<AllowedLookUp> allowed;
  bool cached = false;                        // --cached-look-ups
  bool has_api_server = true;                 // false: `submit` takes only tasks
  std::shared_ptr<registry::Service> remote;  // registries and services; may be null
  AccessReviews reviews;
  std::shared_ptr<PolledEntries> polled = std::make_shared<PolledEntries>();
  base::ByteBudget memory;         // for responses
  base::ByteBudget tenant_memory;  // the same for namespaced policies
};

// The API calls of one admission request, kept from one evaluation of it to the next.
struct Memo {
  std::map<std::pair<std::string, std::string>, std::shared_ptr<Fetch>> fetches;  // by target, body
  std::map<std::string, std::size_t> counts;                                      // by lane
  std::map<std::string, AccessAnswer> decisions;
  std::map<std::string, std::shared_ptr<const PolledEntry>>
      polled;  // as the request first saw them
  // Fixed at its first use, or a call that contains the time would be a new one in each evaluation.
  std::optional<std::int64_t> now;

  // A call that contains a random value is a new one in each evaluation, so it would never finish.
  struct RandomCalls {
    // A call that the policy started when all earlier ones had their responses. Unless it contains
    // a random value, the next evaluation asks for it again before it starts another.
    const Fetch* awaited = nullptr;
    std::size_t count = 0;  // how many of the policy's calls were not asked for again
  };
  std::map<const policy::PolicyInfo*, RandomCalls> random_calls;  // of policies that call `random`

  bool is_complete() const;
};

// One evaluation of a request.
class Session final : public TaskRunner, private provider::Clock {
 public:
  // All are borrowed; responses are parsed into `arena`.
  Session(ClusterAccess& access, Memo& memo, base::Arena& arena,
          std::chrono::steady_clock::time_point deadline)
      : access_(access), memo_(memo), arena_(arena), deadline_(deadline) {}

  ClusterAccess& access() const { return access_; }
  const std::vector<AllowedLookUp>& allowed() const {
    static const std::vector<AllowedLookUp> every = {{"", std::string(kEveryResource), ""}};
    if (reads_everything_) return every;
    return cluster_allowed_ != nullptr && tenant().empty() ? *cluster_allowed_ : access_.allowed;
  }
  // Cache::allowed, which is borrowed.
  void AllowForCluster(const std::vector<AllowedLookUp>* allowed) { cluster_allowed_ = allowed; }
  // Lifts --look-up. A namespaced policy still reads only its namespace.
  void AllowEveryResource() { reads_everything_ = true; }
  Memo& memo() const { return memo_; }
  base::Arena& arena() const override { return arena_; }

  // For calls that start from now on.
  void SetDeadline(std::chrono::steady_clock::time_point deadline) { deadline_ = deadline; }
  std::string_view tenant() const override {
    return policy_ == nullptr ? std::string_view() : policy_->ns;
  }

  // The response, or null if the call is still under way. `is_shared`: all policies need it.
  const net::HttpResponse* Call(const std::string& target, const std::string& body,
                                bool is_shared = false, bool waits_for_memory = true);
  // A GET as a lookup. `is_context`: it is the Namespace of the request, whose failure policies
  // cannot see.
  provider::Lookup Get(const std::string& target, bool is_context = false);

  // The evaluation is void: wait until the memo is complete, and evaluate again.
  bool is_waiting() const override { return is_waiting_; }

  // Gives `providers` a clock that shows the same time in all evaluations of the request.
  void FreezeClock(provider::Providers& providers);

  registry::Service* service() const override { return access_.remote.get(); }
  std::optional<TaskAnswer> FindTask(const std::string& key) override;
  TaskAnswer StartTask(const std::string& key, net::Task task) override;
  provider::Lookup ReadSecret(std::string_view ns, std::string_view name, SecretUser user) override;

 private:
  std::int64_t NowNanoseconds() const override;
  // Starts a fetch, or a `task` if that is not null. Returns why it cannot, or null.
  const net::HttpResponse* Start(const std::string& target, const std::string& body, bool is_shared,
                                 net::Task* task, bool waits_for_memory);

  // Whether the call that the current policy is about to start contains a random value.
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
