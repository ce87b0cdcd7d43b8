#include "server/entry_poller.h"

#include <algorithm>
#include <utility>

#include "doc/edit.h"
#include "go/time.h"
#include "json/json.h"
#include "lookup/cluster_providers.h"
#include "lookup/sharing_copier.h"
#include "net/backoff.h"

namespace portcullis::server {
namespace {

// Returns the `refreshInterval` of an `apiCall` in milliseconds, and at least one second.
std::uint64_t RefreshIntervalMilliseconds(const doc::Value& call) {
  constexpr std::int64_t kShortestMilliseconds = 1'000;
  std::int64_t nanoseconds = 0;
  go::ParseGoDuration(call.StringAt("refreshInterval", "10m"), nanoseconds);
  return static_cast<std::uint64_t>(std::max(nanoseconds / 1'000'000, kShortestMilliseconds));
}

}  // namespace

EntryPoller::EntryPoller(uv_loop_t* loop, ServerState& state, Refreshed refreshed)
    : loop_(loop), state_(state), refreshed_(std::move(refreshed)) {}

void EntryPoller::OnLoaded() {
  const std::shared_ptr<const Generation> generation = state_.publisher.current();
  if (generation == nullptr || generation->for_controllers == seen_) return;
  seen_ = generation->for_controllers;
  const auto calls = generation->files->EntryCalls();
  std::erase_if(polls_, [&](const auto& poll) {
    if (calls.contains(poll.first)) return false;
    state_.cluster->polled->Erase(poll.first);
    return true;
  });
  for (const auto& [call, names] : calls) {
    Poll& poll = polls_[call];
    if (std::exchange(poll.names, names) == names) continue;
    poll.timer =
        std::make_unique<net::Timer>(loop_, std::bind_front(&EntryPoller::Step, this, call));
    poll.timer->Start(0);
  }
}

void EntryPoller::Step(const std::string& call) {
  constexpr std::chrono::seconds kTimeout(30);
  constexpr std::uint64_t kCheckEveryMilliseconds = 25;
  Poll& poll = polls_.at(call);
  if (poll.memo == nullptr) {
    poll.memo = std::make_unique<lookup::Memo>();
    poll.deadline = std::chrono::steady_clock::now() + kTimeout;
  }
  poll.timer->Start(kCheckEveryMilliseconds);
  if (!poll.memo->is_complete()) return;

  const std::shared_ptr<const Generation> generation = state_.publisher.current();
  base::Arena arena;
  policy::PolicyInfo caller;
  caller.kind = "GlobalContextEntry";
  caller.name = poll.names.front();
  lookup::Session session(*state_.cluster, *poll.memo, arena, poll.deadline);
  session.SetPolicy(&caller);
  const lookup::ClusterProviders providers(generation->snapshot->providers, *generation->files,
                                           *generation->cache, session);
  const lookup::ClusterContext context(*generation->files, *generation->cache,
                                       *providers.providers().authorizer, session);
  const doc::Value settings = *json::Parse(call, arena);
  const provider::Lookup answer = context.CallEntry(settings, arena);
  if (!session.is_waiting()) Finish(call, settings, answer);
}

void EntryPoller::Finish(const std::string& call, const doc::Value& settings,
                         const provider::Lookup& answer) {
  Poll& poll = polls_.at(call);
  // Keeps alive what `answer` points into.
  const std::unique_ptr<lookup::Memo> memo = std::move(poll.memo);
  auto entry = std::make_shared<lookup::PolledEntry>();
  if (answer.found()) {
    poll.failures = 0;
    poll.timer->Start(RefreshIntervalMilliseconds(settings));
    entry->answer =
        provider::Lookup::Found(lookup::SharingCopier(entry->memory).Copy(answer.object));
    for (const std::string& name : poll.names) refreshed_(name);
  } else {
    poll.timer->Start(
        std::min(net::Backoff(poll.failures++), RefreshIntervalMilliseconds(settings)));
    const doc::Value* given = doc::Member(settings, "retryLimit");
    const std::int64_t limit =
        given != nullptr && given->is_int() ? std::max<std::int64_t>(given->as_int(), 1) : 3;
    if (poll.failures < limit) return;
    entry->answer = provider::Lookup::Failed(answer.error);
    if (poll.failures == limit) {
      state_.log.Write(telemetry::Level::kWarning, "cannot refresh a GlobalContextEntry",
                       {{"name", poll.names.front()}, {"problem", answer.error}});
    }
  }
  state_.cluster->polled->Set(call, std::move(entry));
}

}  // namespace portcullis::server
