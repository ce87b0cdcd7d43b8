#include "lookup/blocking_runner.h"

#include <chrono>
#include <condition_variable>
#include <map>
#include <mutex>
#include <utility>

#include "registry/service.h"

namespace portcullis::lookup {
namespace {

// Calls `take` for each string in fields such as `image`, `images` and `sidecarImage`.
void ForEachImageField(const doc::Value& value, absl::FunctionRef<void(std::string_view)> take,
                       std::string_view field = {}) {
  if (value.is_map()) {
    for (const auto& [key, item] : value.as_map())
      ForEachImageField(item, take, key.is_string() ? key.as_string() : "");
  } else if (value.is_list()) {
    for (const doc::Value& item : value.as_list()) ForEachImageField(item, take, field);
  } else if (value.is_string()) {
    if (field.ends_with('s')) field.remove_suffix(1);
    if (field == "image" || field.ends_with("Image")) take(value.as_string());
  }
}

}  // namespace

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

void BlockingRunner::Expect(const doc::Value& resource) const {
  ForEachImageField(resource, [&](std::string_view image) {
    if (const auto name = registry::ParseImageName(image); name.ok()) service_->Expect(*name);
  });
}

void BlockingRunner::Prefetch(const doc::Value& resource, absl::FunctionRef<void()> evaluate) {
  std::size_t images = 0;
  ForEachImageField(resource, [&](std::string_view /*image*/) { ++images; });
  if (images < 2) return;
  constexpr int kRounds = 3;  // one round each for tags, signatures and attestations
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
  if (!is_new) return *FindTask(key);
  const net::Deadline deadline = net::Deadline::clock::now() + kTimeout;
  const auto keep = [results = results_, key](const net::TaskResult& result) {
    const std::lock_guard held(results->mutex);
    results->answers[key] = {
        TaskAnswer::StateOf(result),
        results->texts.CopyString(result.ok() ? *result : result.error().message),
        !result.ok() && result.error().code == base::ErrorCode::kResourceLimit};
    results->arrived.notify_all();
  };
  if (is_prefetching_) {
    service_->pool().Submit(std::move(task), deadline, keep);
  } else {
    keep(service_->pool().Run(task, deadline));
  }
  return *FindTask(key);
}

}  // namespace portcullis::lookup
