#ifndef PORTCULLIS_BACKGROUND_ENVIRONMENT_H_
#define PORTCULLIS_BACKGROUND_ENVIRONMENT_H_

// This file has the options, state and thread pool that all controllers share.

#include <array>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "background/cluster/writer.h"
#include "background/evaluator.h"
#include "background/policy_metrics.h"
#include "background/violation_counts.h"
#include "controllers/work_queue.h"
#include "kube/watch_limit.h"
#include "telemetry/complaints.h"

namespace portcullis::background {

class EventRecorder;
class KyvernoMetrics;
class UnseenWrites;

enum class Controller : std::uint8_t {
  kReports,
  kEvents,
  kGenerate,
  kMutateExisting,
  kCleanup,
  kTtl
};
inline constexpr std::array<std::string_view, 6> kControllerNames = {
    "reports", "events", "generate", "mutate-existing", "cleanup", "ttl"};

struct Counters {
  std::atomic<std::uint64_t> writes{0};
  std::atomic<std::uint64_t> errors{0};
  std::atomic<std::uint64_t> dropped{0};
};

// Threads with a lower priority than admission, started when needed. The concurrency of the work
// queues bounds their number. Thread-safe.
class ThreadPool {
 public:
  // `scheduler` is borrowed, and null unless this is a simulation.
  explicit ThreadPool(Scheduler* scheduler = nullptr) : scheduler_(scheduler) {}
  ~ThreadPool() { Stop(); }
  void Run(std::function<void()> task);
  // Waits for running tasks, and discards the others.
  void Stop();

 private:
  void Work();

  Scheduler* const scheduler_;
  std::size_t scheduled_ = 0;  // the tasks that `scheduler_` has not finished
  std::mutex mutex_;
  std::condition_variable wake_;
  std::deque<std::function<void()>> tasks_;
  std::vector<std::thread> threads_;
  std::size_t idle_ = 0;
  bool is_stopped_ = false;
};

struct RuntimeOptions {
  controllers::Selection enabled;
  controllers::Tuning tuning;
  std::string ns;    // of the Lease and the journal
  std::string name;  // the prefix of their names
  // True if the policy views already include the cluster's native policies.
  bool has_native_policies = false;
  controllers::OtherWriters* other_writers = nullptr;  // borrowed
  KyvernoMetrics* kyverno_metrics = nullptr;           // borrowed; null without --kyverno-compat
  // Says whether Kyverno is doing the work of the `enabled` controllers. It has no value until that
  // is known. The pointer is borrowed.
  const std::atomic<std::optional<bool>>* waits_for_kyverno = nullptr;
  std::size_t max_watches = 512;  // see Environment::watch_limit
  // The most memory for the AdmissionReviews that wait until their object has been read.
  std::size_t max_review_bytes = std::size_t{32} << 20;
};

// The state that all controllers share. It outlives the controllers and their jobs.
struct Environment : RuntimeOptions {
  Environment(RuntimeOptions options, ClusterClient& the_client, telemetry::Log& the_log)
      : RuntimeOptions(std::move(options)), client(the_client), log(the_log) {}

  uv_loop_t* loop() const { return client.api().loop(); }
  Counters& counters(Controller controller) {
    return all_counters[static_cast<std::size_t>(controller)];
  }
  bool leads() const { return std::chrono::steady_clock::now() < leads_until.load(); }
  // --deletion-grace-period, in milliseconds.
  std::uint64_t grace() const { return static_cast<std::uint64_t>(tuning.deletion_grace.count()); }
  std::int64_t grace_seconds() const { return static_cast<std::int64_t>(grace() / 1000); }
  // Logs and counts a failure.
  void Fail(Controller controller, const std::string& subject, const base::Error& error);

  // Any thread may use the following members.
  ClusterClient& client;
  telemetry::Log& log;
  telemetry::Troubles troubles;
  telemetry::Complaints complaints{log, troubles, "a controller cannot do its work",
                                   "a controller has recovered"};
  std::array<Counters, kControllerNames.size()> all_counters;
  std::atomic<std::chrono::steady_clock::time_point> leads_until;
  std::atomic<bool> paused{false};       // nothing may be written but the journal and the Lease
  std::atomic<bool> shows_pause{false};  // like `paused`, but false until the Lease is read
  // The fill level, from 0 to 1, of the fullest Secret that stores recorded requests or unfinished
  // work.
  std::atomic<double> journal_usage{0};
  std::atomic<std::size_t> scan_problems{0};  // ReportScanner::problems
  std::atomic<std::size_t> polled{0};         // WatchLimit::polled
  PolicyMetrics policy_metrics;
  ViolationCounts violations;
  const std::chrono::steady_clock::time_point started = std::chrono::steady_clock::now();
  OwnWrites own_writes;
  MemoryTurns memory_turns;
  ThreadPool pool{client.scheduler()};

  // Only the event loop's thread may use the following members.
  ViewPtr view;
  bool is_stopping = false;  // true once the replica has begun to shut down
  // The name of the annotation in which this replica notes its last write to a journal Secret.
  std::string stamp_name;
  EventRecorder* events = nullptr;
  std::weak_ptr<UnseenWrites> unseen_writes;  // while this replica leads
  // This limit applies to the informers that are started once for each resource.
  kube::WatchLimit* watch_limit = nullptr;
};

// Runs a controller's blocking work as jobs in the thread pool. Controllers keep their state on the
// event loop, without locks. A job can outlive its controller, because losing the Lease destroys
// the controller at once.
class Jobs {
 public:
  explicit Jobs(Environment& env) : env_(env) {}

  // Calls `work(env)` in the pool, and then `then(result)` on the loop unless this has been
  // destroyed. Only `then` may capture `this`. The result may borrow from what `work` captures.
  template <typename Work, typename Then>
  void Run(Work work, Then then) {
    env_.pool.Run([&env = env_, alive = std::weak_ptr(alive_),
                   job = std::make_shared<std::pair<Work, Then>>(std::move(work),
                                                                 std::move(then))]() mutable {
      auto result = std::make_shared<decltype(job->first(env))>(job->first(env));
      env.client.Post([alive, job = std::move(job), result = std::move(result)] {
        if (!alive.expired()) job->second(std::move(*result));
      });
    });
  }
  // Returns a function that a job may call. The function passes copies of its arguments to
  // `callback` on the event loop, unless this object has been destroyed.
  template <typename Callback>
  auto OnLoop(Callback callback) const {
    return [&client = env_.client, alive = std::weak_ptr(alive_),
            callback = std::move(callback)](const auto&... arguments) {
      client.Post([alive, call = std::bind_front(callback, arguments...)] {
        if (!alive.expired()) call();
      });
    };
  }
  // Returns a writer that writes only while this object exists, the replica leads and the
  // controllers are not paused.
  Writer LeaderWriter(Controller controller) const;

 private:
  Environment& env_;
  const std::shared_ptr<const bool> alive_ = std::make_shared<bool>();
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_ENVIRONMENT_H_
