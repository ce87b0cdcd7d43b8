#ifndef PORTCULLIS_NET_TASK_POOL_H_
#define PORTCULLIS_NET_TASK_POOL_H_

// Runs tasks that block on the network, such as verifying an image, off the threads that evaluate
// policies. Threads exist only while there is work. Thread-safe.

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "base/byte_budget.h"
#include "base/error.h"

namespace portcullis::net {

using Deadline = std::chrono::steady_clock::time_point;

// What a running task may use.
struct TaskBudget {
  TaskBudget(Deadline until, base::ByteBudget& budget) : deadline(until), memory(budget) {}

  std::chrono::milliseconds TimeLeft() const {
    return std::chrono::ceil<std::chrono::milliseconds>(deadline.load() - Deadline::clock::now()) -
           reserved.load();
  }
  bool is_late() const { return TimeLeft().count() <= 0; }
  // Charges memory until the task ends, or releases it.
  base::Result<void> Charge(std::size_t more);
  // Gives back what was charged since `bytes` had the value `earlier`.
  void ReleaseTo(std::size_t earlier) { memory.Resize(bytes = earlier); }
  // Notes whom the task is waiting for, so that a caller who gives up can name it. Any thread.
  void WaitFor(std::string peer);
  std::string awaited() const;

  std::atomic<Deadline> deadline;  // the latest of all who wait for the task
  // Kept for later steps of the task: the current step must end this long before the deadline.
  std::atomic<std::chrono::milliseconds> reserved{};
  base::ByteBudget::Share memory;
  std::size_t bytes = 0;
  bool hit_limit = false;  // a response was too large, or did not fit into `memory`
  // The pool sets these before the task runs.
  std::string lane;
  bool was_queued = false;  // it had to wait for a thread, and so did not get all its time

 private:
  mutable std::mutex mutex_;
  std::string awaited_;
};

// An error with the code kIo means "undecided". Any other is a definite answer.
using TaskResult = base::Result<std::string>;

struct Task {
  std::string key;   // concurrent tasks with one key run once; empty: never shared
  std::string lane;  // usually a host; one lane cannot take all threads
  std::function<TaskResult(TaskBudget&)> run;
};

class TaskPool {
 public:
  using Done = std::function<void(const TaskResult&)>;

  explicit TaskPool(std::size_t memory) : memory_(memory) {}
  // Expires all tasks and waits for them.
  ~TaskPool();

  // `done` runs once, on a thread of the pool. That may be after `deadline`, if the task is queued
  // or shared. The returned budget then tells why.
  std::shared_ptr<const TaskBudget> Submit(Task task, Deadline deadline, Done done);
  // Runs a task on the calling thread, outside the lanes and without sharing it.
  TaskResult Run(const Task& task, Deadline deadline);

 private:
  struct Job;

  void Work(std::shared_ptr<Job> job, std::list<std::thread>::iterator self);
  std::shared_ptr<Job> TakeRunnable();

  base::ByteBudget memory_;
  std::mutex mutex_;  // for all below
  std::condition_variable idle_;
  std::list<std::shared_ptr<Job>> queued_;
  std::multimap<std::string, std::shared_ptr<Job>> running_;  // by lane
  std::map<std::string, std::shared_ptr<Job>> shared_;        // by key
  std::list<std::thread> threads_;
  std::thread ended_;  // joined by the next one that ends
};

}  // namespace portcullis::net

#endif  // PORTCULLIS_NET_TASK_POOL_H_
