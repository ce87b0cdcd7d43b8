// Makes the API calls, and starts the registry and HTTP tasks, that policy evaluations wait for. It
// handles retries, deadlines and the memory limit. A "lane" is a queue of calls, usually those of
// one policy or namespace.

#include "lookup/fetcher.h"

#include <algorithm>
#include <mutex>
#include <optional>
#include <utility>

#include "lookup/list_reader.h"
#include "net/backoff.h"
#include "world/api_path.h"

namespace portcullis::lookup {
namespace {

constexpr std::size_t kCallsPerLane = 16;
constexpr unsigned kMaxFailures = 3;
constexpr int kTooManyRequests = 429;
constexpr int kGatewayTimeout = 504;
// The first attempt of a GET gives up after this many milliseconds of silence, because a pooled
// connection may be dead. A list gets half of the remaining time if that is longer.
constexpr std::uint64_t kFirstAttemptMilliseconds = 1'500;
// A POST, and a GET that has already failed, time out this many milliseconds after the fetch's
// deadline, so that the deadline ends the attempt first.
constexpr std::uint64_t kAfterDeadlineMilliseconds = 1'000;
constexpr std::uint64_t kMemoryPollMilliseconds = 25;

std::uint64_t MillisecondsLeft(const Fetch& fetch) {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(fetch.deadline -
                                                                 std::chrono::steady_clock::now());
  return static_cast<std::uint64_t>(std::max<std::int64_t>(left.count(), 1));
}

net::HttpResponse NoResponse(std::string error) { return {0, 0, {}, std::move(error)}; }

net::HttpResponse OutOfMemory() {
  net::HttpResponse out =
      NoResponse("the response does not fit into the memory for lookups; see --memory-limit");
  out.status = kTooManyRequests;
  out.hit_own_limit = true;
  return out;
}

net::HttpResponse ResponseOfTask(const net::TaskResult& result) {
  if (result.ok()) return {200, 0, *result, {}};
  if (result.error().code == base::ErrorCode::kIo) return NoResponse(result.error().message);
  net::HttpResponse refusal{403, 0, result.error().message, {}};
  refusal.hit_own_limit = result.error().code == base::ErrorCode::kResourceLimit;
  return refusal;
}

bool IsListCall(const Fetch& fetch) {
  const std::string_view target = fetch.target;
  world::ApiName name;
  return fetch.body.empty() && world::ReadApiPath(target.substr(0, target.find('?')), &name) &&
         name.name.empty();
}

// Returns how many bytes must be free to accept a response of this size. A large response must
// leave room for other responses.
std::size_t RoomFor(std::size_t bytes, const base::ByteBudget& budget) {
  constexpr std::size_t kSmall = std::size_t{16} << 10;
  return bytes <= kSmall ? bytes : bytes + budget.limit() / 32;
}

}  // namespace

bool IsTransient(const net::HttpResponse& response) {
  return !response.error.empty() || response.status == 401 || response.status == 410 ||
         response.status == kTooManyRequests || response.status >= 500;
}

bool IsOverloaded(const net::HttpResponse& response) {
  return response.status == kTooManyRequests || response.status == kGatewayTimeout;
}

kube::ApiAnswer Fetch::Read(base::Arena& arena) const {
  if (list != nullptr) return {response.status, {}, list->value};
  kube::ApiAnswer out = kube::ReadAnswer(response, arena);
  out.object = WithTypedItems(out.object, arena);
  return out;
}

// A fetch that is still waiting for its response.
struct Fetcher::Waiter {
  Waiter(Fetcher& owner, std::uint64_t number, std::shared_ptr<Fetch> what)
      : id(number),
        fetch(std::move(what)),
        deadline(owner.loop_, [&owner, this] { owner.OnDeadline(*this); }) {}

  const std::uint64_t id;
  const std::shared_ptr<Fetch> fetch;
  net::Timer deadline;
  Call* call = nullptr;  // null while the fetch is queued, and for a task
  std::shared_ptr<const net::TaskBudget> task;
};

// One API call, including its retries, and the fetches that wait for its response.
struct Fetcher::Call {
  Call(Fetcher& owner, const Fetch& first)
      : client(*owner.client_),
        budget(first.memory.budget()),
        is_list(IsListCall(first)),
        retry(owner.loop_, [&owner, this] { owner.Send(*this); }) {}
  ~Call() { StopAttempt(); }

  void StopAttempt() {
    client.Cancel(std::exchange(sent, 0));
    reader.reset();
    received.reset();
  }
  // Returns the waiting fetch that has the latest deadline.
  const Fetch& fetch() const {
    const auto deadline = [](const Waiter* waiter) { return waiter->fetch->deadline; };
    return *std::ranges::max(waiters, {}, deadline)->fetch;
  }
  bool Lists(const std::string& target) const {
    return is_list && waiters.front()->fetch->target == target;
  }

  kube::ApiClient& client;
  base::ByteBudget& budget;
  const bool is_list;
  std::vector<Waiter*> waiters;  // never empty
  net::Timer retry;
  unsigned attempts = 0;
  unsigned failures = 0;   // the attempts that failed with anything but a 429
  std::string last_error;  // the error of the last attempt that is being retried
  // The size at which the response did not fit into memory, or 0 if that has not happened.
  std::size_t needed = 0;

  // The remaining fields describe the attempt that is under way.
  kube::ApiClient::CallId sent = 0;
  std::shared_ptr<ParsedList> received;  // its memory share also covers the unparsed text
  std::optional<ListReader> reader;
};

// Holds the fetches and task results that other threads pass to the event loop. It is shared with
// the tasks, which may outlive the Fetcher.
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
    if (waiters_.contains(id)) EndTask(*waiters_[id], std::move(response));
  }
  for (const std::shared_ptr<Fetch>& fetch : fetches) {
    const std::uint64_t id = ++last_id_;
    Waiter& waiter = *(waiters_[id] = std::make_unique<Waiter>(*this, id, fetch));
    waiter.deadline.Start(MillisecondsLeft(*fetch));
    if (fetch->pool != nullptr) {
      StartTask(waiter);
    } else if (Lane& lane = lanes_[fetch->lane]; !Assign(waiter, lane)) {
      lane.queued.insert(id);
    }
  }
}

void Fetcher::StartTask(Waiter& waiter) {
  Fetch& fetch = *waiter.fetch;
  const auto done = [mailbox = mailbox_, id = waiter.id](const net::TaskResult& result) {
    const std::lock_guard lock(mailbox->mutex);
    if (mailbox->wakeup == nullptr) return;
    mailbox->results.emplace_back(id, ResponseOfTask(result));
    mailbox->wakeup->Send();
  };
  waiter.task = fetch.pool->Submit(std::move(fetch.task), fetch.deadline, done);
}

void Fetcher::EndTask(Waiter& waiter, net::HttpResponse response) {
  const bool has_timed_out = response.status == kGatewayTimeout || waiter.task->is_late();
  if (!response.error.empty() && has_timed_out && waiter.task->was_queued) {
    response.error += ", and this call had to wait behind others";
    response.hit_own_limit = true;
  }
  const bool fits = waiter.fetch->Reserve(response.body.size());
  Finish(waiter.id, fits ? std::move(response) : OutOfMemory());
}

void Fetcher::StartQueued(const std::string& name) {
  Lane& lane = lanes_[name];
  while (!lane.queued.empty() && Assign(*waiters_[*lane.queued.begin()], lane))
    lane.queued.erase(lane.queued.begin());
  if (lane.calls.empty()) lanes_.erase(name);
}

bool Fetcher::Assign(Waiter& waiter, Lane& lane) {
  const Fetch& fetch = *waiter.fetch;
  bool is_being_listed = false;
  for (const std::unique_ptr<Call>& call : lane.calls) {
    if (!fetch.body.empty() || !call->Lists(fetch.target) || call->failures != 0) continue;
    if (call->sent == 0) {
      waiter.call = call.get();
      call->waiters.push_back(&waiter);
      return true;
    }
    is_being_listed = true;
  }
  if (lane.calls.size() == kCallsPerLane) return false;
  Call& call = *lane.calls.emplace_back(std::make_unique<Call>(*this, fetch));
  waiter.call = &call;
  call.waiters.push_back(&waiter);
  if (is_being_listed) {
    // The list that is under way may be too old for this fetch. The new call waits until that list
    // ends or proves slow, and other fetches can join it meanwhile.
    call.retry.Start(MillisecondsLeft(fetch) / 8);
  } else {
    Send(call);
  }
  return true;
}

bool Fetcher::IsReceivingMuch(const base::ByteBudget& budget) const {
  return std::ranges::any_of(lanes_, [&](const auto& lane) {
    return std::ranges::any_of(lane.second.calls, [&](const std::unique_ptr<Call>& call) {
      return &call->budget == &budget && call->sent != 0 &&
             (call->needed != 0 || call->received->memory.size() > budget.limit() / 8);
    });
  });
}

void Fetcher::Send(Call& call) {
  // Responses that did not fit into memory are retried one at a time, so that they do not crowd
  // each other out again.
  if (call.needed != 0 &&
      (call.budget.available() < RoomFor(call.needed, call.budget) || IsReceivingMuch(call.budget)))
    return call.retry.Start(kMemoryPollMilliseconds);
  const Fetch& fetch = call.fetch();
  ++call.attempts;
  const bool has_failed = call.failures != 0;
  const bool is_get = fetch.body.empty();
  // A list gets longer for its first attempt. A large list is slow to begin, and asking again would
  // only add to the API server's load.
  const std::uint64_t first_attempt =
      std::max(kFirstAttemptMilliseconds, call.is_list ? MillisecondsLeft(fetch) / 2 : 0);
  call.received = std::make_shared<ParsedList>(call.budget);
  if (call.is_list) call.reader.emplace(*call.received);
  const auto on_data = [this, &call](net::HttpResponse& response) {
    if (call.reader && response.status == 200) call.reader->TakeItems(response.body);
    Charge(call, response);
  };
  call.sent = client_->Stream(
      {.target = fetch.target,
       .method = is_get ? "GET" : "POST",
       .body = fetch.body,
       .silence = is_get && !has_failed ? first_attempt
                                        : MillisecondsLeft(fetch) + kAfterDeadlineMilliseconds,
       .new_connection = has_failed},
      {on_data, [this, &call](net::HttpResponse& response) { OnResponse(call, response); }});
}

bool Fetcher::Charge(Call& call, const net::HttpResponse& response) {
  const std::size_t bytes = response.body.size() + (call.reader ? call.reader->bytes() : 0);
  base::ByteBudget::Share& share = call.received->memory;
  if (RoomFor(bytes, call.budget) <= share.size() + call.budget.available() && share.Resize(bytes))
    return true;
  WaitForMemory(call, bytes);
  return false;
}

void Fetcher::WaitForMemory(Call& call, std::size_t bytes) {
  call.StopAttempt();
  if (RoomFor(bytes, call.budget) > call.budget.limit() || !call.fetch().waits_for_memory) {
    for (const Waiter* waiter : std::vector(call.waiters)) Finish(waiter->id, OutOfMemory());
    return;
  }
  call.needed = std::max(call.needed, bytes);
  call.retry.Start(kMemoryPollMilliseconds);
}

void Fetcher::OnResponse(Call& call, net::HttpResponse& response) {
  // The backoff is capped, because a call lasts for as long as new fetches join it.
  constexpr unsigned kLongestBackoff = 10;
  const Fetch& fetch = call.fetch();
  // After a 429 the API server has done nothing, so a POST can be sent again too.
  const bool repeats =
      response.status == kTooManyRequests ||
      (IsTransient(response) && fetch.body.empty() && ++call.failures < kMaxFailures);
  if (repeats && response.retry_after < MillisecondsLeft(fetch)) {
    call.last_error = response.error;
    call.StopAttempt();
    call.retry.Start(std::max(net::Backoff(std::min(call.attempts - 1, kLongestBackoff)) / 3,
                              response.retry_after));
    return;
  }
  std::shared_ptr<const ParsedList> list;
  if (response.error.empty() && call.reader && call.reader->has_items() &&
      call.reader->Finish(response.body)) {
    if (!Charge(call, response)) return;
    list = call.received;
  }
  call.StopAttempt();
  Deliver(call, response, list);
}

void Fetcher::Deliver(Call& call, const net::HttpResponse& response,
                      const std::shared_ptr<const ParsedList>& list) {
  const std::size_t bytes = response.body.size();
  for (const Waiter* waiter : std::vector(call.waiters)) {
    if (RoomFor(bytes, call.budget) > call.budget.available() || !waiter->fetch->Reserve(bytes))
      return WaitForMemory(call, bytes);
    waiter->fetch->list = list;
    Finish(waiter->id, response);
  }
}

void Fetcher::OnDeadline(Waiter& waiter) {
  const std::string peer = waiter.task != nullptr ? waiter.task->awaited() : "the API server";
  net::HttpResponse late{kGatewayTimeout, 0, {}, peer + " did not respond in time"};
  if (waiter.task != nullptr) return EndTask(waiter, std::move(late));
  const Call* call = waiter.call;
  if (call != nullptr && !call->last_error.empty()) {
    late.error += ": " + call->last_error;
  } else if (call != nullptr && call->needed != 0) {
    late = OutOfMemory();
  }
  Finish(waiter.id, std::move(late));
}

void Fetcher::Finish(std::uint64_t id, net::HttpResponse response) {
  const std::unique_ptr<Waiter> waiter = std::move(waiters_.extract(id).mapped());
  Fetch& fetch = *waiter->fetch;
  fetch.response = std::move(response);
  fetch.done.store(true);
  if (Call* call = waiter->call) {
    std::erase(call->waiters, waiter.get());
    if (call->waiters.empty()) EndCall(*call, fetch);
  } else if (fetch.pool == nullptr) {
    lanes_[fetch.lane].queued.erase(id);
  }
  finished_();
}

void Fetcher::EndCall(const Call& call, const Fetch& fetch) {
  Lane& lane = lanes_[fetch.lane];
  std::erase_if(lane.calls, [&](const std::unique_ptr<Call>& own) { return own.get() == &call; });
  for (const std::unique_ptr<Call>& next : lane.calls) {
    if (next->attempts == 0 && next->Lists(fetch.target)) next->retry.Start(0);
  }
  StartQueued(fetch.lane);
}

}  // namespace portcullis::lookup
