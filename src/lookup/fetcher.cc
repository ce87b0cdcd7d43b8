#include "lookup/fetcher.h"

#include <algorithm>
#include <mutex>
#include <utility>

#include "net/backoff.h"

namespace portcullis::lookup {
namespace {

constexpr std::size_t kCallsPerLane = 16;
constexpr unsigned kMaxFailures = 3;
constexpr int kTooManyRequests = 429;
constexpr int kGatewayTimeout = 504;
// A pooled connection may be dead, so the first attempt of a GET does not get all the time.
constexpr std::uint64_t kFirstAttempt = 1'500;
// The last attempt is ended by the fetch's deadline, and not by the connection's own timeout.
constexpr std::uint64_t kAfterDeadline = 1'000;
constexpr const char* kOutOfMemory =
    "the response does not fit into the memory for lookups; see --memory-limit";

std::uint64_t MillisecondsLeft(const Fetch& fetch) {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(fetch.deadline -
                                                                 std::chrono::steady_clock::now());
  return static_cast<std::uint64_t>(std::max<std::int64_t>(left.count(), 1));
}

net::HttpResponse NoResponse(std::string error) { return {0, 0, {}, std::move(error)}; }

net::HttpResponse ResponseOfTask(const net::TaskResult& result) {
  if (result.ok()) return {200, 0, *result, {}};
  if (result.error().code == base::ErrorCode::kIo) return NoResponse(result.error().message);
  return {403, 0, result.error().message, {}};
}

}  // namespace

bool IsTransient(const net::HttpResponse& response) {
  return !response.error.empty() || response.status == 401 || response.status == 410 ||
         response.status == kTooManyRequests || response.status >= 500;
}

bool IsOverloaded(const net::HttpResponse& response) {
  return response.status == kTooManyRequests || response.status == kGatewayTimeout;
}

struct Fetcher::Call {
  Call(Fetcher& owner, std::uint64_t number, std::shared_ptr<Fetch> what)
      : id(number),
        fetch(std::move(what)),
        deadline(owner.loop_,
                 [&owner, this] {
                   const std::string peer = fetch->pool == nullptr ? "the API server" : fetch->lane;
                   owner.Finish(id, {kGatewayTimeout, 0, {}, peer + " did not respond in time"});
                 }),
        retry(owner.loop_, [&owner, this] { owner.Send(*this); }) {}

  const std::uint64_t id;
  const std::shared_ptr<Fetch> fetch;
  net::Timer deadline;
  net::Timer retry;
  unsigned attempts = 0;
  unsigned failures = 0;  // the attempts that failed with anything but a 429
  kube::ApiClient::CallId sent = 0;
};

// What other threads hand to the loop. Tasks may outlive the Fetcher.
struct Fetcher::Mailbox {
  std::mutex mutex;
  net::Wakeup* wakeup = nullptr;
  std::vector<std::shared_ptr<Fetch>> submitted;
  std::vector<std::pair<std::uint64_t, net::HttpResponse>> results;
};

Fetcher::Fetcher(uv_loop_t* loop, std::function<void()> finished)
    : loop_(loop),
      finished_(std::move(finished)),
      wakeup_(loop, [this] { TakeSubmitted(); }),
      mailbox_(std::make_shared<Mailbox>()) {
  mailbox_->wakeup = &wakeup_;
}

Fetcher::Fetcher(kube::ApiClient& client, std::function<void()> finished)
    : Fetcher(client.loop(), std::move(finished)) {
  client_ = &client;
}

Fetcher::~Fetcher() {
  for (const auto& [id, call] : calls_) {
    if (call->sent != 0) client_->Cancel(call->sent);
  }
  const std::lock_guard lock(mailbox_->mutex);
  mailbox_->wakeup = nullptr;
  mailbox_->submitted.clear();
}

void Fetcher::Submit(std::shared_ptr<Fetch> fetch) {
  {
    const std::lock_guard lock(mailbox_->mutex);
    mailbox_->submitted.push_back(std::move(fetch));
  }
  wakeup_.Send();
}

void Fetcher::TakeSubmitted() {
  std::unique_lock lock(mailbox_->mutex);
  const auto fetches = std::exchange(mailbox_->submitted, {});
  auto results = std::exchange(mailbox_->results, {});
  lock.unlock();
  for (auto& [id, response] : results) {
    if (!calls_.contains(id)) continue;
    const bool fits = calls_[id]->fetch->Reserve(response.body.size());
    Finish(id, fits ? std::move(response) : NoResponse(kOutOfMemory));
  }
  for (const std::shared_ptr<Fetch>& fetch : fetches) {
    const std::uint64_t id = ++last_id_;
    calls_[id] = std::make_unique<Call>(*this, id, fetch);
    calls_[id]->deadline.Start(MillisecondsLeft(*fetch));
    if (fetch->pool != nullptr) {
      StartTask(*calls_[id]);
      continue;
    }
    lanes_[fetch->lane].queued.insert(id);
    StartQueued(fetch->lane);
  }
}

void Fetcher::StartTask(Call& call) {
  Fetch& fetch = *call.fetch;
  fetch.pool->Submit(std::move(fetch.task), fetch.deadline,
                     [mailbox = mailbox_, id = call.id](const net::TaskResult& result) {
                       const std::lock_guard lock(mailbox->mutex);
                       if (mailbox->wakeup == nullptr) return;
                       mailbox->results.emplace_back(id, ResponseOfTask(result));
                       mailbox->wakeup->Send();
                     });
}

void Fetcher::StartQueued(const std::string& name) {
  Lane& lane = lanes_[name];
  for (; lane.running < kCallsPerLane && !lane.queued.empty(); ++lane.running) {
    Send(*calls_[lane.queued.extract(lane.queued.begin()).value()]);
  }
  if (lane.running == 0) lanes_.erase(name);
}

void Fetcher::Send(Call& call) {
  const Fetch& fetch = *call.fetch;
  ++call.attempts;
  const bool has_failed = call.failures != 0;
  const bool is_get = fetch.body.empty();
  const auto on_data = [this, &call](net::HttpResponse& response) {
    if (call.fetch->Reserve(response.body.size())) return;
    Finish(call.id, NoResponse(kOutOfMemory));
  };
  call.sent = client_->Stream(
      {.target = fetch.target,
       .method = is_get ? "GET" : "POST",
       .body = fetch.body,
       .silence = is_get && !has_failed ? kFirstAttempt : MillisecondsLeft(fetch) + kAfterDeadline,
       .new_connection = has_failed},
      {on_data, [this, &call](net::HttpResponse& response) { OnResponse(call, response); }});
}

void Fetcher::OnResponse(Call& call, net::HttpResponse& response) {
  const std::uint64_t pause = std::max(net::Backoff(call.attempts - 1) / 3, response.retry_after);
  // After a 429 the API server has done nothing, so a POST can be sent again too.
  const bool repeats =
      response.status == kTooManyRequests ||
      (IsTransient(response) && call.fetch->body.empty() && ++call.failures < kMaxFailures);
  if (repeats && response.retry_after < MillisecondsLeft(*call.fetch)) {
    call.retry.Start(pause);
  } else {
    Finish(call.id, std::move(response));
  }
}

void Fetcher::Finish(std::uint64_t id, net::HttpResponse response) {
  const std::unique_ptr<Call> call = std::move(calls_.extract(id).mapped());
  if (call->sent != 0) client_->Cancel(call->sent);
  Fetch& fetch = *call->fetch;
  fetch.Reserve(response.body.size());
  fetch.response = std::move(response);
  fetch.done.store(true);
  if (fetch.pool == nullptr) {
    if (Lane& lane = lanes_[fetch.lane]; lane.queued.erase(id) == 0) --lane.running;
    StartQueued(fetch.lane);
  }
  finished_();
}

}  // namespace portcullis::lookup
