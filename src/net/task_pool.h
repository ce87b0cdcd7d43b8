#ifndef PORTCULLIS_NET_TASK_POOL_H_
#define PORTCULLIS_NET_TASK_POOL_H_

// Runs tasks that block on the network, such as verifying an image, outside the threads that
// evaluate policies. The pool's threads exist only while there is work. The pool is thread-safe.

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

// The time and the memory that a running task may use.
struct TaskBudget {
  TaskBudget(Deadline until, base::ByteBudget& budget) : deadline(until), memory(budget) {}

  std::chrono::milliseconds TimeLeft() const {
    return std::chrono::ceil<std::chrono::milliseconds>(deadline.load() - Deadline::clock::now()) -
           reserved.load();
  }
  bool is_late() const { return TimeLeft().count() <= 0; }
  // Charges `more` bytes to the budget, until the task ends or calls ReleaseTo().
  base::Result<void> Charge(std::size_t more);
  // Gives back what was charged since `bytes` had the value `earlier`.
  void ReleaseTo(std::size_t earlier) { memory.Resize(bytes = earlier); }
  // Records which server the task is waiting for, so that a caller that gives up can name it. Any
  // thread may call this.
  void WaitFor(std::string peer);
  std::string awaited() const;

  std::atomic<Deadline> deadline;  // The latest deadline of all callers that wait for the task.
  // The time that is reserved for later steps of the task. The current step must end this long
  // before the deadline.
  std::atomic<std::chrono::milliseconds> reserved{};
  base::ByteBudget::Share memory;
  std::size_t bytes = 0;
  bool hit_limit = false;  // a response was too large, or did not fit into `memory`
  // The pool sets these before the task runs.
  std::string lane;
  // True if the task had to wait for a thread, and so did not get all its time.
  bool was_queued = false;

 private:
  mutable std::mutex mutex_;
  std::string awaited_;
};

// The result of a task. An error with the code kIo means that there was no definite answer, as in
// an outage. Any other error is definite.
using TaskResult = base::Result<std::string>;

struct Task {
  // Concurrent tasks with the same key run only once. Tasks with an empty key are never shared.
  std::string key;
  // The task's group, usually its host. The tasks of one lane cannot occupy all threads.
  std::string lane;
  std::function<TaskResult(TaskBudget&)> run;
};

class TaskPool {
 public:
  using Done = std::function<void(const TaskResult&)>;

  explicit TaskPool(std::size_t memory) : memory_(memory) {}
  // Ends the deadlines of all tasks, and waits for the tasks to finish.
  ~TaskPool();

  // Starts or queues the task. `done` is called once, on a thread of the pool. That may be after
  // `deadline` if the task was queued or is shared, and the returned budget then shows why.
  std::shared_ptr<const TaskBudget> Submit(Task task, Deadline deadline, Done done);
  // Runs a task on the calling thread, outside the lanes and without sharing it.
  TaskResult Run(const Task& task, Deadline deadline);

 private:
  struct Job;

  void Work(std::shared_ptr<Job> job, std::list<std::thread>::iterator self);
  std::shared_ptr<Job> TakeRunnable();

  base::ByteBudget memory_;
  std::mutex mutex_;  // guards all fields below
  std::condition_variable idle_;
  std::list<std::shared_ptr<Job>> queued_;
  std::multimap<std::string, std::shared_ptr<Job>> running_;  // by lane
  std::map<std::string, std::shared_ptr<Job>> shared_;        // by key
  std::list<std::thread> threads_;
  std::thread ended_;  // The thread that ended last. The next thread to end joins it.
};

}  // namespace portcullis::net

#endif  // PORTCULLIS_NET_TASK_POOL_H_
