#include "controllers/status/requirement_watch.h"

#include <cstdint>
#include <utility>
#include <vector>

#include "base/join.h"
#include "doc/accessors.h"

namespace portcullis::controllers {
namespace {

// In milliseconds. A RoleBinding changes permissions without an event.
constexpr std::uint64_t kRecheckAfterChange = 1000;
constexpr std::uint64_t kRecheckIfUnmet = 30'000;
constexpr std::uint64_t kRecheckIfMet = 300'000;

}  // namespace

// The reviews of one policy. It keeps their answers itself, so that it ends even if the shared ones
// are forgotten meanwhile.
struct RequirementWatch::Round {
  std::vector<PermissionReview> pending;
  std::map<std::string, bool> denied;
  std::function<void()> again;
};

RequirementWatch::RequirementWatch(kube::ApiClient& client, WorkQueue& queue,
                                   std::function<Installed()> installed)
    : client_(client),
      queue_(queue),
      installed_(std::move(installed)),
      timer_(client.loop(), [this] { Recheck(); }) {}

std::optional<std::string> RequirementWatch::Unmet(const std::string& path,
                                                   const doc::Value& policy,
                                                   std::function<void()> again) {
  const Installed installed = installed_();
  PolicyRequirements needs = RequirementsOf(policy, *installed.types, /*with_reports=*/false);
  std::erase_if(needs.all, [](const Requirement& one) { return !one.is_essential; });
  if (needs.all.empty() && needs.global_entries.empty()) return "";
  dependents_.insert(path);
  const auto round = std::make_shared<Round>();
  Gaps gaps = FindGaps(needs, installed, "the controller", [&](const PermissionReview& review) {
    if (const auto known = denied_.find(review.body); known != denied_.end())
      return round->denied[review.body] = known->second;
    if (round->denied.emplace(review.body, false).second) round->pending.push_back(review);
    return false;
  });
  if (!round->pending.empty()) {
    round->again = std::move(again);
    SendNext(round);
    return std::nullopt;
  }
  timer_.StartWithin(gaps.remedies.empty() ? kRecheckIfMet : kRecheckIfUnmet);
  if (gaps.remedies.empty()) return "";
  if (!gaps.refusal.empty()) gaps.problems.insert(gaps.refusal);
  return base::Join(gaps.problems, "; ") + "; " + base::Join(gaps.remedies, "; ");
}

void RequirementWatch::SendNext(const std::shared_ptr<Round>& round) {
  if (round->pending.empty()) {
    denied_.merge(round->denied);
    round->again();
    return;
  }
  const PermissionReview& review = round->pending.back();
  client_.Send({.target = review.target, .method = "POST", .body = review.body},
               [this, round](const kube::ApiAnswer& answer) {
                 if (answer.ok()) {
                   round->denied[round->pending.back().body] =
                       !doc::BoolAt(answer.object, {"status", "allowed"});
                   round->pending.pop_back();
                 } else {
                   // Readiness must not wait for reviews that fail.
                   round->pending.clear();
                   timer_.StartWithin(kRecheckIfUnmet);
                 }
                 SendNext(round);
               });
}

void RequirementWatch::OnInstallationChanged() { timer_.StartWithin(kRecheckAfterChange); }

void RequirementWatch::Recheck() {
  ForgetReviews();
  for (const std::string& path : std::exchange(dependents_, {})) queue_.Add(path);
}

}  // namespace portcullis::controllers
