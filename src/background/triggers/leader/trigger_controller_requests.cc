// The part of TriggerController that queues work which no watch reports: admission requests that
// the webhook has recorded, the last leader's unfinished work, and Kyverno's pending
// UpdateRequests.

#include <cstddef>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "background/triggers/leader/trigger_controller.h"
#include "json/json.h"

namespace portcullis::background {
namespace {

// Returns the `uid` of an AdmissionRequest in JSON, or "" if it has none.
std::string UidOfRequest(const std::string& request) {
  base::Arena arena;
  return std::string(json::Parse(request, arena).value_or(doc::Value()).StringAt("uid"));
}

}  // namespace

void TriggerController::OnKeptLoaded(const std::vector<KeptTrigger>& all) {
  for (const KeptTrigger& kept : all) {
    const auto state = rules_.find(kept.rule);
    if (state == rules_.end() || state->second->policy_uid != kept.policy_uid) {
      queue_->LeaveToSuccessor({kept.rule, kept.uid}, kept.trigger, kept.request,
                               [this, key = kept.Key()] { kept_->Remove(key); });
      continue;
    }
    TriggerQueue::Item item{.rule = state->second,
                            .causes = kept.causes,
                            .request = kept.request,
                            .order = kept.order,
                            .last_state = kept.last_state,
                            .kept_key = kept.Key()};
    if (!state->second->rule->generates) {
      for (const std::string& uid : kept.finished) item.objects.push_back({{}, uid});
    }
    if (!kept.request.empty()) inherited_requests_.emplace(kept.rule, UidOfRequest(kept.request));
    queue_->Add(kept.uid, kept.trigger, std::move(item));
  }
  if (inbox_) return;
  inbox_.emplace(env_, guard_, removed_.confirmed(),
                 std::bind_front(&TriggerController::OnRequest, this));
  if (env_.tuning.update_requests_from.empty()) return;
  const auto has_room = [this] {
    constexpr std::size_t kMaxQueued = 100;
    return queue_->size() < kMaxQueued && (!has_searched_ || generated_.is_synced());
  };
  update_requests_.emplace(env_, has_room,
                           std::bind_front(&TriggerController::OnRequestedWork, this));
}

void TriggerController::OnRequest(const AcceptedRequest& request, std::function<void()> done) {
  const auto found = rules_.find(request.rule);
  if (found == rules_.end())
    return queue_->LeaveToSuccessor({request.rule, request.uid}, request.trigger,
                                    request.is_own ? "" : request.request, std::move(done));
  if (request.is_own && found->second->rule->skips_own_requests) return done();
  if (inherited_requests_.erase({request.rule, request.request_uid}) != 0) return done();
  const bool is_evidence = request.is_update && found->second->rule->TakesUpdatesAsEvidence();
  queue_->Add(request.uid, request.trigger,
              {.rule = found->second,
               .causes = is_evidence ? unsigned{kUpdateRecorded} : 0U,
               .request = request.request,
               .done = std::move(done)});
}

void TriggerController::OnRequestedWork(const RequestedWork& work, std::function<void()> done) {
  const auto found = rules_.find(work.rule);
  if (found == rules_.end() || !IsInScope(*found->second->rule, work.trigger)) return done();
  const Owner owner{work.rule, work.uid};
  if ((work.causes & kDeletedUnderKyverno) != 0) generated_.Pair(owner, states_.Of(owner).objects);
  queue_->Add(work.uid, work.trigger,
              {.rule = found->second,
               .causes = work.causes,
               .request = work.request,
               .done = std::move(done)});
}

}  // namespace portcullis::background
