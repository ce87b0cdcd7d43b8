#ifndef PORTCULLIS_PIPELINE_INPUTS_ORDERED_WORK_H_
#define PORTCULLIS_PIPELINE_INPUTS_ORDERED_WORK_H_

// Jobs that several threads do at the same time, and whose results come out in the order in which
// the jobs were given:
//
//   OrderedWork<Sum> work(threads, [](Sum& sum, std::size_t worker) { Add(sum); }, Print);
//   for (...) {
//     std::unique_ptr<Sum> sum = work.Spare();
//     ...
//     work.Give(std::move(sum), bytes);
//   }
//   work.Finish();
//
// The owner's thread gives the jobs, takes the results and works in between; it is worker 0. Each
// worker gets its jobs in their order. Only so many jobs are under way that memory stays bounded.
// Other threads start once there is work for them: a short run is as fast as without them, and with
// one thread there are neither locks nor waiting.

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

namespace portcullis::pipeline {

template <typename Job>
class OrderedWork {
 public:
  // `run` is called by any thread with the number of the worker, below `threads`; `take` by the
  // owner's, for one job after the other in their order.
  using Run = std::function<void(Job&, std::size_t worker)>;
  using Take = std::function<void(Job&)>;

  // `alone`: how many jobs the owner does before others help.
  OrderedWork(std::size_t threads, std::size_t alone, Run run, Take take)
      : workers_(threads), alone_(alone), run_(std::move(run)), take_(std::move(take)) {}
  OrderedWork(const OrderedWork&) = delete;
  OrderedWork& operator=(const OrderedWork&) = delete;
  ~OrderedWork() {
    {
      const std::lock_guard lock(mutex_);
      ends_ = true;
    }
    given_.notify_all();
    for (std::thread& thread : threads_) thread.join();
  }

  // A job whose result was taken, with the memory that it has, or a new one.
  std::unique_ptr<Job> Spare() {
    if (spare_.empty()) return std::make_unique<Job>();
    std::unique_ptr<Job> job = std::move(spare_.back());
    spare_.pop_back();
    return job;
  }

  // `bytes`: what the job keeps in memory, roughly.
  void Give(std::unique_ptr<Job> job, std::size_t bytes) {
    if (alone_ != 0) {
      --alone_;
    } else {
      StartThreads();
    }
    if (threads_.empty()) {
      run_(*job, 0);
      take_(*job);
      spare_.push_back(std::move(job));
      return;
    }
    std::unique_lock lock(mutex_);
    entries_.push_back({std::move(job), bytes, false});
    bytes_ += bytes;
    // Waking a thread for each small job costs more than the job. So does a change between giving,
    // working and taking, which share no code that a processor could keep in its caches.
    if (idle_ != 0 && entries_.size() - begun_ >= kJobs / 2) given_.notify_one();
    if (entries_.size() <= kJobs * workers_ && bytes_ <= kBytes) return;
    while (entries_.size() > kJobs * workers_ / 2 || (bytes_ > kBytes && entries_.size() > 1)) {
      Help(lock);
    }
  }

  // Returns when every result was taken.
  void Finish() {
    std::unique_lock lock(mutex_);
    while (!entries_.empty()) Help(lock);
  }

 private:
  static constexpr std::size_t kJobs = 16;                      // under way, for each worker
  static constexpr std::size_t kBytes = std::size_t{16} << 20;  // under way together

  struct Entry {
    std::unique_ptr<Job> job;
    std::size_t bytes;
    bool is_finished;
  };

  void StartThreads() {
    for (std::size_t i = threads_.size() + 1; i < workers_; ++i) {
      try {
        threads_.emplace_back([this, i] { Work(i); });
      } catch (const std::system_error&) {
        workers_ = i;  // the system allows no more
      }
    }
  }

  // Does the first job that nobody has begun.
  void RunNext(std::unique_lock<std::mutex>& lock, std::size_t worker) {
    Entry& entry = entries_[begun_++];  // stays where it is until it was taken
    lock.unlock();
    run_(*entry.job, worker);
    lock.lock();
    entry.is_finished = true;
  }

  void Work(std::size_t worker) {
    std::unique_lock lock(mutex_);
    while (true) {
      while (begun_ == entries_.size() && !ends_) {
        ++idle_;
        given_.wait(lock);
        --idle_;
      }
      if (begun_ == entries_.size()) return;
      RunNext(lock, worker);
      if (owner_waits_ && entries_.front().is_finished) finished_.notify_one();
    }
  }

  // The owner works, or waits for the first job if there is nothing left to do.
  void Help(std::unique_lock<std::mutex>& lock) {
    if (begun_ != entries_.size()) {
      if (idle_ != 0 && begun_ + 1 != entries_.size()) given_.notify_all();
      RunNext(lock, 0);
    } else {
      owner_waits_ = true;
      while (!entries_.front().is_finished) finished_.wait(lock);
      owner_waits_ = false;
    }
    TakeFinished(lock);
  }

  void TakeFinished(std::unique_lock<std::mutex>& lock) {
    while (!entries_.empty() && entries_.front().is_finished) {
      std::unique_ptr<Job> job = std::move(entries_.front().job);
      bytes_ -= entries_.front().bytes;
      entries_.pop_front();
      --begun_;
      lock.unlock();
      take_(*job);
      spare_.push_back(std::move(job));
      lock.lock();
    }
  }

  std::size_t workers_;
  std::size_t alone_;
  const Run run_;
  const Take take_;
  std::vector<std::unique_ptr<Job>> spare_;
  std::vector<std::thread> threads_;

  std::mutex mutex_;  // of all that follows
  std::condition_variable given_;
  std::condition_variable finished_;
  std::deque<Entry> entries_;  // those that were not taken yet
  std::size_t begun_ = 0;      // how many of them somebody has begun
  std::size_t bytes_ = 0;
  std::size_t idle_ = 0;
  bool owner_waits_ = false;
  bool ends_ = false;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_ORDERED_WORK_H_
