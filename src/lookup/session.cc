#include "lookup/session.h"

#include <algorithm>

#include "base/work_meter.h"
#include "lookup/api_target.h"
#include "policy/common/kinds.h"
#include "registry/service.h"
#include "schema/names.h"

namespace portcullis::lookup {
namespace {

constexpr std::size_t kMaxCallsPerLane = 500;  // per admission request

net::HttpResponse StoppedByLimit(const char* why) {
  net::HttpResponse out{0, 0, {}, why};
  out.hit_own_limit = true;
  return out;
}

}  // namespace

bool Memo::is_complete() const {
  return std::ranges::all_of(fetches, [](const auto& item) { return item.second->done.load(); });
}

bool Session::IsRandomCall() {
  Memo::RandomCalls& calls = memo_.random_calls[policy_];
  std::size_t& refused = refused_random_calls_[policy_];
  // The policy is evaluated again after each wait, and repeats its calls. Up to the awaited call,
  // each call without a random value is found in the Memo and does not get here. So the first
  // `calls.count` new calls are the random ones. One more new call before the policy has repeated
  // the awaited call shows that the awaited call was random too.
  if (refused == calls.count) {
    if (calls.awaited == nullptr || is_waiting_) return false;
    calls = {nullptr, calls.count + 1};
  }
  ++refused;
  return true;
}

const net::HttpResponse* Session::Start(const std::string& target, const std::string& body,
                                        bool is_shared, net::Task* task, bool waits_for_memory) {
  static const auto too_many = StoppedByLimit("the policy makes too many or too large API calls");
  static const auto too_late = StoppedByLimit("no time is left for another API call");
  static const auto random = StoppedByLimit(
      "the call contains a random value, so its response cannot be used; use request.uid instead");
  constexpr std::size_t kMaxCallSize = std::size_t{64} << 10;
  const bool is_tenant = !is_shared && !tenant().empty();
  std::string lane;
  if (!is_shared && policy_ != nullptr)
    lane = is_tenant ? policy_->ns : policy_->kind + "/" + policy_->name;
  const auto now = std::chrono::steady_clock::now();
  if (now >= deadline_ || base::WasWorkRefused()) return &too_late;
  const bool may_be_random = !is_shared && policy_ != nullptr && policy_->reads.random;
  if (may_be_random && IsRandomCall()) return &random;
  if ((task == nullptr && target.size() + body.size() > kMaxCallSize) ||
      ++memo_.counts[lane] > kMaxCallsPerLane)
    return &too_many;
  auto fetch = std::make_shared<Fetch>(is_tenant ? access_.tenant_memory : access_.memory);
  fetch->target = target;
  fetch->body = body;
  fetch->waits_for_memory = waits_for_memory;
  if (!fetch->Reserve(0)) return &too_many;
  fetch->lane = std::move(lane);
  if (task != nullptr) {
    fetch->lane = task->lane;
    fetch->pool = &access_.remote->pool();
    fetch->task = std::move(*task);
    if (is_tenant) {
      // All tasks of a namespace's policies share one lane, however many hosts they name, and no
      // other tasks wait in that lane.
      fetch->task.lane = "a host of namespace " + policy_->ns;
      if (!fetch->task.key.empty()) fetch->task.key.insert(0, policy_->ns + ":");
    }
  }
  // A call gets only two thirds of the remaining time, so that one that hangs leaves time for the
  // other policies.
  fetch->deadline = now + (deadline_ - now) * 2 / 3;
  memo_.fetches.emplace(std::pair(target, body), fetch);
  if (may_be_random && !is_waiting_) memo_.random_calls[policy_].awaited = fetch.get();
  access_.submit(std::move(fetch));
  return nullptr;
}

const net::HttpResponse* Session::Call(const std::string& target, const std::string& body,
                                       bool is_shared, bool waits_for_memory) {
  const std::pair key(target, body);
  if (!memo_.fetches.contains(key)) {
    if (const net::HttpResponse* problem =
            Start(target, body, is_shared, nullptr, waits_for_memory))
      return problem;
  }
  const Fetch& fetch = *memo_.fetches[key];
  if (!fetch.done.load()) {
    is_waiting_ = true;
    return nullptr;
  }
  for (auto& [policy, calls] : memo_.random_calls) {
    if (calls.awaited == &fetch) calls.awaited = nullptr;
  }
  return &fetch.response;
}

// The Memo stores a task under an empty target, with the task's key in place of the body.
std::optional<TaskAnswer> Session::FindTask(const std::string& key) {
  using State = TaskAnswer::State;
  if (memo_.fetches.empty() || !memo_.fetches.contains({"", key})) return std::nullopt;
  const net::HttpResponse* response = Call("", key);
  if (response == nullptr) return TaskAnswer();
  // The text is copied into the arena, because results may outlive the Memo.
  if (!response->error.empty())
    return TaskAnswer{State::kUndecided, arena_.CopyString(response->error),
                      response->hit_own_limit};
  return TaskAnswer{response->status == 200 ? State::kDone : State::kRefused,
                    arena_.CopyString(response->body), response->hit_own_limit};
}

TaskAnswer Session::StartTask(const std::string& key, net::Task task) {
  const net::HttpResponse* problem =
      Start("", key, /*is_shared=*/false, &task, /*waits_for_memory=*/false);
  return problem == nullptr
             ? *FindTask(key)
             : TaskAnswer{TaskAnswer::State::kUndecided, problem->error, /*hit_own_limit=*/true};
}

provider::Lookup Session::ReadSecret(std::string_view ns, std::string_view name, SecretUser user) {
  using provider::Lookup;
  if (!access_.has_api_server) return Lookup::Unknown();
  const auto unusable = [](std::string why) {
    return Lookup{Lookup::State::kNotFound, {}, std::move(why)};
  };
  const world::ApiName secret{{"", "v1", "secrets", {}}, ns, name};
  // Policies never see the content of these Secrets, so only RBAC limits the Secrets that
  // administrators name, and --look-up does not.
  const bool is_trusted =
      user == SecretUser::kOperator || (user == SecretUser::kPolicy && tenant().empty());
  if (!is_trusted && !CheckAllowed(secret, access_.allowed).ok()) return unusable(kNotAllowed);
  const base::Result<std::string> target = ResourceTarget(secret, {});
  if (!target.ok() || ns.empty() || !schema::IsDns1123Subdomain(name))
    return unusable("invalid name");
  // A Pod could name Secrets that fill the memory for lookups. Reading them must neither use up the
  // request's time nor count as overload.
  const bool is_of_pod = user == SecretUser::kPod;
  const net::HttpResponse* response =
      Call(*target, {}, /*is_shared=*/false, /*waits_for_memory=*/!is_of_pod);
  if (response != nullptr && response->hit_own_limit && is_of_pod) return unusable(response->error);
  if (response != nullptr && response->status == 404) return unusable("not found");
  if (response != nullptr && response->status == 403)
    return unusable("RBAC does not allow reading it");
  return Get(*target);
}

void Session::FreezeClock(provider::Providers& providers) {
  if (providers.clock != nullptr && providers.clock != this)
    clock_ = std::exchange(providers.clock, static_cast<const Clock*>(this));
}

std::int64_t Session::NowNanoseconds() const {
  if (!memo_.now) memo_.now = clock_->NowNanoseconds();
  return *memo_.now;
}

provider::Lookup Session::Get(const std::string& target, bool is_context) {
  const net::HttpResponse* response = Call(target, {}, is_context);
  if (response == nullptr) return provider::Lookup::Failed("waiting for the API server");
  const auto fetch = memo_.fetches.find({target, {}});
  if (fetch == memo_.fetches.end()) {  // Start() has refused the call.
    if (is_context) NoteUnanswered(response->error, /*was_error=*/false);
    return RefuseAtLimit(response->error);
  }
  if (!parsed_.contains(response)) {
    if (!is_context && !arena_.Fits(response->body.size(), response->body.size())) {
      return provider::Lookup::Refused("the response exceeds the policy's memory budget");
    }
    parsed_[response] = fetch->second->Read(arena_);
  }
  const kube::ApiAnswer& answer = parsed_[response];
  if (answer.ok()) return provider::Lookup::Found(answer.object);
  if (answer.is_absent()) return provider::Lookup::NotFound();
  // A validating CEL policy with failurePolicy Ignore is simply given the error. It has no
  // `default` that could hide the error, so a violation that it finds anyway still counts.
  if (!is_context && IsOverloaded(*response) && policy_ != nullptr && policy_->fails_open &&
      policy_->type->family == policy::Family::kKyvernoCel &&
      policy_->type->verb == policy::Verb::kValidate) {
    NoteUndecided("GET " + target + ": " + answer.problem);
    return provider::Lookup::Failed(answer.problem);
  }
  // Anyone can overload the API server or fill our memory. The policy's result is then discarded,
  // so that an attacker cannot force it to use a lookup's `default`.
  const bool voids_result = is_context || IsOverloaded(*response);
  if (voids_result || IsTransient(*response) || answer.status == 403)
    NoteUnanswered("GET " + target + ": " + answer.problem, /*was_error=*/!voids_result);
  return provider::Lookup::Failed(answer.problem);
}

}  // namespace portcullis::lookup
