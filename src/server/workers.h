#ifndef PORTCULLIS_SERVER_WORKERS_H_
#define PORTCULLIS_SERVER_WORKERS_H_

// Runs the requests that are too costly for an event loop (budgets.h) on worker threads. Namespaced
// and Audit policies have threads of their own, so that they cannot delay enforcement. On those,
// the namespaces take turns, so that one cannot fill the queue for the others. The Workers class is
// thread-safe.

#include <array>
#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "server/reviewer.h"

namespace portcullis::server {

// An admission request that cannot be answered at once. Its `stage` says which thread may access
// it.
struct Job {
  enum class Stage : std::uint8_t {
    kWaiting,    // waiting for the API server; the job's event loop owns it
    kOffloaded,  // the workers own the job
    kAnswered,   // the job's event loop owns it again
  };

  Job(const transport::HttpRequest& the_request, Review the_review, std::function<void()> the_wake);
  Job(const Job&) = delete;
  Job& operator=(const Job&) = delete;

  // Stores a copy of the answer, and marks the job as answered.
  void SetAnswer(const transport::HttpAnswer& the_answer);

  std::string text;  // owns the text that the fields of `request` point to
  transport::HttpRequest request;
  Review review;
  const std::function<void()> wake;  // wakes the job's event loop
  // If no worker has started the job by this time, it is withdrawn from the queue.
  Time queued_until;
  // A queue is sorted by this number, and each namespace has at most one job in each round.
  std::uint64_t round = 0;
  std::atomic<Stage> stage{Stage::kWaiting};
  // The round of PathKeeper that a request with an unknown path waits for. It is 0 for other jobs.
  std::uint64_t path_round = 0;
  std::shared_ptr<void> place;  // counts such a job; see Handler::unknown_paths_
  std::string answer_text;
  transport::HttpAnswer answer;
};

class Workers {
 public:
  explicit Workers(ServerState& state);
  ~Workers() { Stop(); }
  Workers(const Workers&) = delete;
  Workers& operator=(const Workers&) = delete;

  // Queues the job for the tier and the priority of its review.
  void Submit(const std::shared_ptr<Job>& job);
  // Removes the job from its queue and returns true if it has waited for half of its remaining
  // time, or if it has low priority and many jobs are ahead of it.
  bool WithdrawIfLate(const std::shared_ptr<Job>& job);
  // Interrupts the evaluations and waits for the threads. Queued jobs stay unanswered.
  void Stop();

 private:
  struct Lane {
    std::deque<std::shared_ptr<Job>> queue;
    std::uint64_t round = 0;  // the round of the job that has started last
    std::condition_variable wake;
  };

  Lane& LaneOf(Tier tier, bool is_low_priority) {
    return lanes_[(tier == Tier::kHeavy ? 2U : 0U) + (is_low_priority ? 1U : 0U)];
  }
  void Work(Lane& lane, std::size_t thread);

  ServerState& state_;
  std::mutex mutex_;
  std::array<Lane, 4> lanes_;
  std::vector<std::thread> threads_;
};

// Runs the job on this thread. Afterwards the job is answered, waits for the API server, or is
// queued for a higher tier.
void Advance(const std::shared_ptr<Job>& job, Reviewer& reviewer, Workers& workers);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_WORKERS_H_
