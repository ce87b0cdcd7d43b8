// Runs admission requests that are too costly for an event loop on worker threads. There are four
// queues ("lanes"): medium and heavy requests, each with a separate one for namespaced and Audit
// policies.

#include "server/workers.h"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <string_view>
#include <utility>

#include "base/platform.h"

namespace portcullis::server {
namespace {

// Copies the texts into `storage`, and points each view at its copy.
void Keep(std::initializer_list<std::string_view*> texts, std::string& storage) {
  std::size_t size = 0;
  for (const std::string_view* text : texts) size += text->size();
  storage.reserve(size);
  for (std::string_view* text : texts) {
    const std::size_t at = storage.size();
    *text = std::string_view(storage.append(*text)).substr(at);
  }
}

}  // namespace

Job::Job(const transport::HttpRequest& the_request, Review the_review,
         std::function<void()> the_wake)
    : request(the_request), review(std::move(the_review)), wake(std::move(the_wake)) {
  Keep({&request.method, &request.target, &request.content_type, &request.traceparent,
        &request.body},
       text);
}

void Job::SetAnswer(const transport::HttpAnswer& the_answer) {
  answer = the_answer;
  Keep({&answer.content_type, &answer.headers, &answer.body}, answer_text);
  stage = Stage::kAnswered;
}

void Advance(const std::shared_ptr<Job>& job, Reviewer& reviewer, Workers& workers) {
  transport::HttpAnswer answer;
  switch (reviewer.Run(*webhooks::Endpoint::Parse(job->request.target), job->request, job->review,
                       ThreadCpuTime(), answer)) {
    case Reviewer::Step::kAnswered:
      job->SetAnswer(answer);
      break;
    case Reviewer::Step::kWaits:
      job->stage = Job::Stage::kWaiting;
      break;
    case Reviewer::Step::kOutgrown:
      workers.Submit(job);
      break;
  }
  reviewer.Release();
}

Workers::Workers(ServerState& state) : state_(state) {
  const auto start = [this](Tier tier, bool is_low_priority, std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) {
      threads_.emplace_back([=, this, thread = state_.budgets.loops + threads_.size()] {
        // The two workers of low priority can occupy both processors of a small replica. With a
        // tenth of an event loop's share, they still delay no other namespace's request.
        if (is_low_priority) base::LowerThreadPriority(/*nice_steps=*/10);
        Work(LaneOf(tier, is_low_priority), thread);
      });
    }
  };
  start(Tier::kMedium, /*is_low_priority=*/false, state.budgets.loops);
  start(Tier::kMedium, /*is_low_priority=*/true, 1);
  start(Tier::kHeavy, /*is_low_priority=*/false, state.budgets.heavy_workers);
  start(Tier::kHeavy, /*is_low_priority=*/true, 1);
}

void Workers::Stop() {
  {
    const std::lock_guard lock(mutex_);
    state_.stopped = true;
  }
  for (Lane& lane : lanes_) lane.wake.notify_all();
  for (std::thread& thread : threads_) thread.join();
  threads_.clear();
}

void Workers::Submit(const std::shared_ptr<Job>& job) {
  const std::lock_guard lock(mutex_);
  Lane& lane = LaneOf(job->review.tier, job->review.is_low_priority);
  const Time now = std::chrono::steady_clock::now();
  job->queued_until = now + (job->review.deadline - now) / 2;
  job->stage = Job::Stage::kOffloaded;
  // A job that a cluster-wide policy has made costly goes to the end. If it is an Audit policy, a
  // full queue then leaves it out at once, instead of delaying the request.
  const std::string_view tenant = job->review.costly_tenant();
  const bool goes_last = job->review.costliest != nullptr && tenant.empty();
  const auto newest_first = std::views::reverse(lane.queue);
  const auto previous = std::ranges::find_if(newest_first, [&](const std::shared_ptr<Job>& other) {
    return goes_last || other->review.costly_tenant() == tenant;
  });
  job->round = (previous == newest_first.end() ? lane.round : (*previous)->round) + 1;
  lane.queue.insert(std::ranges::upper_bound(lane.queue, job->round, {}, &Job::round), job);
  lane.wake.notify_one();
}

bool Workers::WithdrawIfLate(const std::shared_ptr<Job>& job) {
  constexpr std::ptrdiff_t kMaxLowPriorityQueue = 64;
  const std::lock_guard lock(mutex_);
  for (Lane& lane : lanes_) {
    const auto queued = std::ranges::find(lane.queue, job);
    if (queued == lane.queue.end()) continue;
    const Review& review = job->review;
    const bool is_crowded =
        review.is_low_priority && queued - lane.queue.begin() >= kMaxLowPriorityQueue;
    if (!is_crowded && std::chrono::steady_clock::now() < job->queued_until) return false;
    lane.queue.erase(queued);
    job->stage = Job::Stage::kWaiting;
    return true;
  }
  return false;
}

void Workers::Work(Lane& lane, std::size_t thread) {
  for (;;) {
    std::unique_lock lock(mutex_);
    lane.wake.wait(lock, [&] { return state_.stopped || !lane.queue.empty(); });
    if (state_.stopped) return;
    const std::shared_ptr<Job> job = std::move(lane.queue.front());
    lane.queue.pop_front();
    lane.round = job->round;
    lock.unlock();
    Reviewer reviewer(state_, thread);  // an idle worker holds no policies and no memory
    Advance(job, reviewer, *this);
    job->wake();
  }
}

}  // namespace portcullis::server
