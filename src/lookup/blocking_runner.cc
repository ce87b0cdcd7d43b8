#include "lookup/blocking_runner.h"

#include <chrono>
#include <condition_variable>
#include <map>
#include <mutex>
#include <utility>

#include "registry/service.h"

namespace portcullis::lookup {

base::Result<std::shared_ptr<registry::Service>> NewCommandService(
    const registry::Options& options) {
  if (!options.enabled && options.http_hosts.empty()) return std::shared_ptr<registry::Service>();
  return registry::Service::Create(options, std::size_t{1} << 30);
}

struct BlockingRunner::Results {
  std::mutex mutex;
  std::condition_variable arrived;
  std::map<std::string, TaskAnswer> answers;
  base::Arena texts;
};

BlockingRunner::BlockingRunner(std::shared_ptr<registry::Service> service)
    : service_(std::move(service)), results_(std::make_shared<Results>()) {}

std::unique_ptr<BlockingRunner> BlockingRunner::Fork() const {
  auto out = std::make_unique<BlockingRunner>(service_);
  out->results_ = results_;
  return out;
}

void BlockingRunner::Prefetch(absl::FunctionRef<void()> evaluate) {
  constexpr int kRounds = 3;  // tags, signatures, attestations
  for (int round = 0; round < kRounds; ++round) {
    base::Arena kept = std::exchange(arena_, base::Arena());
    is_prefetching_ = true;
    evaluate();
    is_prefetching_ = false;
    arena_ = std::move(kept);
    if (pending_.empty()) return;
    for (const std::string& key : std::exchange(pending_, {})) FindTask(key);
  }
}

std::optional<TaskAnswer> BlockingRunner::FindTask(const std::string& key) {
  std::unique_lock lock(results_->mutex);
  const auto known = results_->answers.find(key);
  if (known == results_->answers.end()) return std::nullopt;
  const auto has_arrived = [&] { return known->second.state != TaskAnswer::State::kWaiting; };
  if (!is_prefetching_) results_->arrived.wait(lock, has_arrived);
  if (!has_arrived()) pending_.push_back(key);
  return known->second;
}

TaskAnswer BlockingRunner::StartTask(const std::string& key, net::Task task) {
  constexpr std::chrono::seconds kTimeout(30);
  std::unique_lock lock(results_->mutex);
  const bool is_new = results_->answers.try_emplace(key).second;
  lock.unlock();
  if (is_new) {
    service_->pool().Submit(
        std::move(task), net::Deadline::clock::now() + kTimeout,
        [results = results_, key](const net::TaskResult& result) {
          const std::lock_guard held(results->mutex);
          results->answers[key] = {
              TaskAnswer::StateOf(result),
              results->texts.CopyString(result.ok() ? *result : result.error().message)};
          results->arrived.notify_all();
        });
  }
  return *FindTask(key);
}

}  // namespace portcullis::lookup
