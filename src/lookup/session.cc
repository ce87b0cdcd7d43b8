#include "lookup/session.h"

#include <algorithm>
#include <span>

#include "base/work_meter.h"
#include "doc/edit.h"
#include "doc/path.h"

namespace portcullis::lookup {
namespace {

constexpr std::size_t kMaxCallsPerLane = 500;  // in one request

// The items of a built-in list do not say what they are.
doc::Value WithTypedItems(const doc::Value& list, base::Arena& arena) {
  std::string_view kind = list.StringAt("kind");
  const std::span<const doc::Value> items = doc::Items(list, "items");
  if (!kind.ends_with("List") || items.empty() || items.front().Find("kind") != nullptr)
    return list;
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

const net::HttpResponse* Session::Call(const std::string& target, const std::string& body,
                                       bool is_shared) {
  static const net::HttpResponse too_many{
      0, 0, {}, "the policy makes too many or too large API calls"};
  static const net::HttpResponse too_late{0, 0, {}, "no time is left for another API call"};
  constexpr std::size_t kMaxCallSize = std::size_t{64} << 10;
  auto known = memo_.fetches.find({target, body});
  if (known == memo_.fetches.end()) {
    const bool is_tenant = !is_shared && !tenant().empty();
    std::string lane = is_shared || policy_ == nullptr ? ""
                       : is_tenant                     ? policy_->ns
                                                       : policy_->kind + "/" + policy_->name;
    const auto now = std::chrono::steady_clock::now();
    if (now >= deadline_ || base::WasWorkRefused()) return &too_late;
    if (target.size() + body.size() > kMaxCallSize || ++memo_.counts[lane] > kMaxCallsPerLane)
      return &too_many;
    auto fetch = std::make_shared<Fetch>(is_tenant ? access_.tenant_memory : access_.memory);

    fetch->target = target;
    fetch->body = body;
    if (!fetch->Reserve(0)) return &too_many;
    fetch->lane = std::move(lane);
    // A call that hangs leaves time for the other policies.
    fetch->deadline = now + (deadline_ - now) * 2 / 3;
    known = memo_.fetches.emplace(std::pair(target, body), fetch).first;
    access_.submit(std::move(fetch));
  }
  if (known->second->done.load()) return &known->second->response;
  is_waiting_ = true;
  return nullptr;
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
  if (is_context || IsTransient(*response) || answer.status == 403)
    NoteUnanswered("GET " + target + ": " + answer.problem, !is_context);
  return provider::Lookup::Failed(answer.problem);
}

void Session::NoteUnanswered(std::string why, bool was_error, bool is_access_review) {
  const auto is_same = [&](const Unanswered& other) {
    return other.policy == policy_ && other.was_error == was_error;
  };
  if (policy_ == nullptr || std::ranges::any_of(unanswered_, is_same)) return;
  unanswered_.push_back({policy_, std::move(why), was_error, is_access_review});
}

}  // namespace portcullis::lookup
