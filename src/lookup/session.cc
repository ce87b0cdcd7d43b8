#include "lookup/session.h"

#include <algorithm>
#include <span>

#include "base/work_meter.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "lookup/api_target.h"
#include "registry/service.h"
#include "schema/names.h"

namespace portcullis::lookup {
namespace {

constexpr std::size_t kMaxCallsPerLane = 500;  // in one request

// The items of a built-in list do not say what they are, and Kubernetes 1.30 leaves `items` out of
// some empty lists.
doc::Value WithTypedItems(const doc::Value& list, base::Arena& arena) {
  std::string_view kind = list.StringAt("kind");
  const std::span<const doc::Value> items = doc::Items(list, "items");
  const doc::Value* metadata = doc::Member(list, "metadata");
  // Neither an APIGroupList nor an object whose kind happens to end so.
  const bool is_collection = metadata != nullptr && metadata->Find("name") == nullptr;
  const bool is_complete = items.empty() ? !is_collection : items.front().Find("kind") != nullptr;
  if (!kind.ends_with("List") || is_complete) return list;
  kind.remove_suffix(4);
  const doc::Value version = doc::Value::String(list.StringAt("apiVersion"));
  doc::ListBuilder typed;
  for (const doc::Value& item : items) {
    if (!item.is_map()) return list;
    typed.Add(doc::WithEntry(arena, doc::WithEntry(arena, item, "apiVersion", version), "kind",
                             doc::Value::String(kind)));
  }
  return doc::WithEntry(arena, list, "items", typed.Build(arena));
}

}  // namespace

bool Memo::is_complete() const {
  return std::ranges::all_of(fetches, [](const auto& item) { return item.second->done.load(); });
}

const net::HttpResponse* Session::Start(const std::string& target, const std::string& body,
                                        bool is_shared, net::Task* task) {
  static const net::HttpResponse too_many{
      0, 0, {}, "the policy makes too many or too large API calls"};
  static const net::HttpResponse too_late{0, 0, {}, "no time is left for another API call"};
  constexpr std::size_t kMaxCallSize = std::size_t{64} << 10;
  const bool is_tenant = !is_shared && !tenant().empty();
  std::string lane = is_shared || policy_ == nullptr ? ""
                     : is_tenant                     ? policy_->ns
                                                     : policy_->kind + "/" + policy_->name;
  const auto now = std::chrono::steady_clock::now();
  if (now >= deadline_ || base::WasWorkRefused()) return &too_late;
  if ((task == nullptr && target.size() + body.size() > kMaxCallSize) ||
      ++memo_.counts[lane] > kMaxCallsPerLane)
    return &too_many;
  auto fetch = std::make_shared<Fetch>(is_tenant ? access_.tenant_memory : access_.memory);
  fetch->target = target;
  fetch->body = body;
  if (!fetch->Reserve(0)) return &too_many;
  fetch->lane = std::move(lane);
  if (task != nullptr) {
    fetch->lane = task->lane;
    fetch->pool = &access_.remote->pool();
    fetch->task = std::move(*task);
    if (is_tenant) {
      // However many hosts a tenant names, it has one lane, and nobody else waits in it.
      fetch->task.lane = "a host of namespace " + policy_->ns;
      if (!fetch->task.key.empty()) fetch->task.key.insert(0, policy_->ns + ":");
    }
  }
  // A call that hangs leaves time for the other policies.
  fetch->deadline = now + (deadline_ - now) * 2 / 3;
  memo_.fetches.emplace(std::pair(target, body), fetch);
  access_.submit(std::move(fetch));
  return nullptr;
}

const net::HttpResponse* Session::Call(const std::string& target, const std::string& body,
                                       bool is_shared) {
  const std::pair key(target, body);
  if (!memo_.fetches.contains(key)) {
    if (const net::HttpResponse* problem = Start(target, body, is_shared, nullptr)) return problem;
  }
  const Fetch& fetch = *memo_.fetches[key];
  if (fetch.done.load()) return &fetch.response;
  is_waiting_ = true;
  return nullptr;
}

// In the memo, a task has no target, and its key in place of a body.
std::optional<TaskAnswer> Session::FindTask(const std::string& key) {
  using State = TaskAnswer::State;
  if (memo_.fetches.empty() || !memo_.fetches.contains({"", key})) return std::nullopt;
  const net::HttpResponse* response = Call("", key);
  if (response == nullptr) return TaskAnswer();
  // Results may outlive the memo, but not the arena.
  if (!response->error.empty())
    return TaskAnswer{State::kUndecided, arena_.CopyString(response->error)};
  return TaskAnswer{response->status == 200 ? State::kDone : State::kRefused,
                    arena_.CopyString(response->body)};
}

TaskAnswer Session::StartTask(const std::string& key, net::Task task) {
  const net::HttpResponse* problem = Start("", key, /*is_shared=*/false, &task);
  return problem == nullptr ? *FindTask(key)
                            : TaskAnswer{TaskAnswer::State::kUndecided, problem->error};
}

provider::Lookup Session::ReadSecret(std::string_view ns, std::string_view name, SecretUser user) {
  using provider::Lookup;
  if (!access_.has_api_server) return Lookup::Unknown();
  const auto unusable = [](std::string why) {
    return Lookup{Lookup::State::kNotFound, {}, std::move(why)};
  };
  const world::ApiName secret{{"", "v1", "secrets", {}}, ns, name};
  // Policies never see these Secrets, so RBAC alone limits what administrators name.
  const bool is_trusted =
      user == SecretUser::kOperator || (user == SecretUser::kPolicy && tenant().empty());
  if (!is_trusted && !CheckAllowed(secret, access_.allowed).ok()) return unusable(kNotAllowed);
  const base::Result<std::string> target = ResourceTarget(secret, {});
  if (!target.ok() || ns.empty() || !schema::IsDns1123Subdomain(name))
    return unusable("invalid name");
  const net::HttpResponse* response = Call(*target, {});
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
  if (!parsed_.contains(response)) {
    if (!is_context && !arena_.Fits(response->body.size(), response->body.size())) {
      return provider::Lookup::Failed("the response exceeds the policy's memory budget");
    }
    kube::ApiAnswer& read = parsed_[response] = kube::ReadAnswer(*response, arena_);
    read.object = WithTypedItems(read.object, arena_);
  }
  const kube::ApiAnswer& answer = parsed_[response];
  if (answer.ok()) return provider::Lookup::Found(answer.object);
  if (answer.is_absent()) return provider::Lookup::NotFound();
  // Anybody can overload the API server, so that must not choose a policy's `default` for them.
  const bool voids_result = is_context || IsOverloaded(*response);
  if (voids_result || IsTransient(*response) || answer.status == 403)
    NoteUnanswered("GET " + target + ": " + answer.problem, /*was_error=*/!voids_result);
  return provider::Lookup::Failed(answer.problem);
}

}  // namespace portcullis::lookup
