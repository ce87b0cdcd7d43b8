#include "background/environment.h"

#include "base/platform.h"

namespace portcullis::background {

void ThreadPool::Run(std::function<void()> task) {
  std::unique_lock lock(mutex_);
  if (is_stopped_) return;
  if (scheduler_ != nullptr) {
    ++scheduled_;
    return scheduler_->Start([this, task = std::move(task)]() mutable {
      std::exchange(task, nullptr)();
      --scheduled_;
    });
  }
  tasks_.push_back(std::move(task));
  if (tasks_.size() > idle_) threads_.emplace_back([this] { Work(); });
  lock.unlock();
  wake_.notify_one();
}

void ThreadPool::Stop() {
  std::unique_lock lock(mutex_);
  is_stopped_ = true;
  std::vector<std::thread> threads = std::exchange(threads_, {});
  lock.unlock();
  wake_.notify_all();
  for (std::thread& thread : threads) thread.join();
  if (scheduled_ != 0) scheduler_->Block([this] { return scheduled_ == 0; }, std::nullopt);
}

void ThreadPool::Work() {
  base::LowerThreadPriority(/*nice_steps=*/5);
  for (;;) {
    std::unique_lock lock(mutex_);
    ++idle_;
    wake_.wait(lock, [this] { return is_stopped_ || !tasks_.empty(); });
    --idle_;
    if (is_stopped_) return;
    const std::function<void()> task = std::move(tasks_.front());
    tasks_.pop_front();
    lock.unlock();
    task();
  }
}

void Environment::Fail(Controller controller, const std::string& subject,
                       const base::Error& error) {
  ++counters(controller).errors;
  log.Write(IsTransient(error) ? telemetry::Level::kWarning : telemetry::Level::kError,
            "background work failed",
            {{"controller", kControllerNames[static_cast<std::size_t>(controller)]},
             {"subject", subject},
             {"problem", error.message}});
}

Writer Jobs::LeaderWriter(Controller controller) const {
  return {.client = env_.client,
          .may_write =
              [&env = env_, alive = std::weak_ptr(alive_)] {
                return !alive.expired() && env.leads() && !env.paused;
              },
          .writes = &env_.counters(controller).writes,
          .log = controller == Controller::kReports ? nullptr : &env_.log,
          .other_writers = env_.other_writers};
}

}  // namespace portcullis::background
