#include "controllers/status/permission_watch.h"

#include <utility>

#include "doc/accessors.h"

namespace portcullis::controllers {
namespace {

// The delays before permissions are checked again, in milliseconds. Polling is needed because a
// change to a RoleBinding does not lead to OnInstallationChanged().
constexpr std::uint64_t kRecheckAfterChangeMilliseconds = 1000;
constexpr std::uint64_t kRecheckIfUnmetMilliseconds = 30'000;
constexpr std::uint64_t kRecheckIfMetMilliseconds = 300'000;

PermissionWatch::Decision DecisionOf(const kube::ApiAnswer& answer) {
  const doc::Value status = doc::MapAt(answer.object, "status");
  const doc::Value* allowed = status.Find("allowed");
  if (!answer.ok() || allowed == nullptr || !allowed->is_bool()) return {};
  return {.is_known = true,
          .is_denied = !allowed->as_bool(),
          .reason = std::string(status.StringAt("reason"))};
}

}  // namespace

PermissionWatch::PermissionWatch(kube::ApiClient& client, WorkQueue& queue)
    : client_(client),
      queue_(queue),
      dependents_timer_(client.loop(), [this] { Recheck(dependents_); }),
      lacking_timer_(client.loop(), [this] { Recheck(lacking_); }) {}

const PermissionWatch::Decision& PermissionWatch::Find(const PermissionReview& review,
                                                       Round& round) const {
  const auto [entry, is_new] = round.decisions.try_emplace(review.body);
  if (!is_new) return entry->second;
  if (const auto cached = cache_.find(review.body); cached != cache_.end()) {
    entry->second = cached->second;
  } else {
    round.pending.push_back(review);
  }
  return entry->second;
}

void PermissionWatch::Send(const std::shared_ptr<Round>& round, const std::function<void()>& done) {
  if (round->pending.empty()) return done();
  const PermissionReview& review = round->pending.front();
  client_.Send({.target = review.target, .method = "POST", .body = review.body},
               [this, round, done](const kube::ApiAnswer& answer) {
                 if (const Decision decision = DecisionOf(answer); decision.is_known) {
                   const std::string& text = round->pending.front().body;
                   cache_[text] = round->decisions[text] = decision;
                   round->pending.pop_front();
                 } else {
                   round->retry_after = answer.retry_after;
                   for (const PermissionReview& unanswered : std::exchange(round->pending, {}))
                     cache_.try_emplace(unanswered.body);
                 }
                 Send(round, done);
               });
}

void PermissionWatch::RecheckLater(const std::string& path, bool has_everything) {
  dependents_.insert(path);
  dependents_timer_.StartWithin(kRecheckIfMetMilliseconds);
  if (has_everything) return;
  lacking_.insert(path);
  lacking_timer_.StartWithin(kRecheckIfUnmetMilliseconds);
}

void PermissionWatch::OnInstallationChanged() {
  dependents_timer_.StartWithin(kRecheckAfterChangeMilliseconds);
}

void PermissionWatch::ForgetFailures() {
  std::erase_if(cache_, [](const auto& entry) { return !entry.second.is_known; });
}

void PermissionWatch::Recheck(std::set<std::string>& paths) {
  Forget();
  for (const std::string& path : std::exchange(paths, {})) queue_.Add(path);
}

}  // namespace portcullis::controllers
