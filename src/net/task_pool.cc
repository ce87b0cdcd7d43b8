// Runs blocking network tasks, such as image verification, on threads that are started on demand. A
// "lane" is a group of tasks, usually those for one host, with a limited number of threads.

#include "net/task_pool.h"

#include <algorithm>
#include <utility>

namespace portcullis::net {
namespace {

constexpr std::size_t kMaxTaskThreads = 128;
constexpr std::size_t kThreadsPerLane = 16;
// Callers can join a task only for this long after it was first submitted, so that a stream of
// callers cannot keep a stuck task alive.
constexpr std::chrono::seconds kSharedFor(2);

}  // namespace

base::Result<void> TaskBudget::Charge(std::size_t more) {
  if (!memory.Resize(bytes + more)) {
    hit_limit = true;
    return base::Error(base::ErrorCode::kIo,
                       "the response does not fit into the memory for lookups");
  }
  bytes += more;
  return {};
}

void TaskBudget::WaitFor(std::string peer) {
  const std::lock_guard lock(mutex_);
  awaited_ = std::move(peer);
}

std::string TaskBudget::awaited() const {
  const std::lock_guard lock(mutex_);
  return awaited_.empty() ? lane : awaited_;
}

struct TaskPool::Job {
  Job(Task what, Deadline deadline, base::ByteBudget& memory)
      : task(std::move(what)), budget(deadline, memory) {
    budget.lane = task.lane;
  }

  const Task task;
  const Deadline created = Deadline::clock::now();
  TaskBudget budget;
  std::vector<Done> waiters;
};

TaskPool::~TaskPool() {
  std::unique_lock lock(mutex_);
  for (const auto& job : queued_) job->budget.deadline = Deadline();
  for (const auto& [lane, job] : running_) job->budget.deadline = Deadline();
  idle_.wait(lock, [this] { return threads_.empty(); });
  if (ended_.joinable()) ended_.join();
}

std::shared_ptr<const TaskBudget> TaskPool::Submit(Task task, Deadline deadline, Done done) {
  const std::lock_guard lock(mutex_);
  if (const auto known = shared_.find(task.key); known != shared_.end()) {
    Job& job = *known->second;
    if (!job.budget.is_late() && Deadline::clock::now() < job.created + kSharedFor) {
      job.budget.deadline = std::max(job.budget.deadline.load(), deadline);
      job.waiters.push_back(std::move(done));
      return {known->second, &job.budget};
    }
  }
  auto job = std::make_shared<Job>(std::move(task), deadline, memory_);
  job->waiters.push_back(std::move(done));
  if (!job->task.key.empty()) shared_[job->task.key] = job;
  if (threads_.size() == kMaxTaskThreads || running_.count(job->task.lane) == kThreadsPerLane) {
    job->budget.was_queued = true;
    queued_.push_back(job);
    return {job, &job->budget};
  }
  running_.emplace(job->task.lane, job);
  const auto thread = threads_.emplace(threads_.end());
  *thread = std::thread(&TaskPool::Work, this, job, thread);
  return {job, &job->budget};
}

TaskResult TaskPool::Run(const Task& task, Deadline deadline) {
  TaskBudget budget(deadline, memory_);
  return task.run(budget);
}

std::shared_ptr<TaskPool::Job> TaskPool::TakeRunnable() {
  const auto next = std::ranges::find_if(queued_, [this](const auto& job) {
    return running_.count(job->task.lane) < kThreadsPerLane;
  });
  if (next == queued_.end()) return nullptr;
  std::shared_ptr<Job> job = std::move(*next);
  queued_.erase(next);
  running_.emplace(job->task.lane, job);
  return job;
}

void TaskPool::Work(std::shared_ptr<Job> job, std::list<std::thread>::iterator self) {
  std::thread previous;
  while (job != nullptr) {
    const TaskResult result =
        job->budget.is_late() ? TaskResult(base::Error(base::ErrorCode::kIo,
                                                       job->task.lane + " did not respond in time"))
                              : job->task.run(job->budget);
    job->budget.memory.Resize(0);
    std::unique_lock lock(mutex_);
    if (const auto own = shared_.find(job->task.key); own != shared_.end() && own->second == job)
      shared_.erase(own);
    lock.unlock();
    for (const Done& done : job->waiters) done(result);
    lock.lock();
    std::erase_if(running_, [&](const auto& item) { return item.second == job; });
    job = TakeRunnable();
    if (job != nullptr) continue;
    previous = std::exchange(ended_, std::move(*self));
    threads_.erase(self);
    idle_.notify_all();
  }
  if (previous.joinable()) previous.join();
}

}  // namespace portcullis::net
