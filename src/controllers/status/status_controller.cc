#include "controllers/status/status_controller.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <string_view>
#include <utility>

#include "base/join.h"
#include "controllers/permissions.h"
#include "controllers/status/kyverno_webhooks.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "go/text.h"
#include "go/time.h"
#include "json/json.h"

namespace portcullis::controllers {
namespace {

using doc::Value;

// The status waits this many milliseconds after the webhooks were written. API servers learn of a
// webhook configuration through a watch, and do not report when they have.
constexpr std::uint64_t kWebhookPropagationMilliseconds = 300;
// After a 404, status writes are retried after this many milliseconds. A CRD can gain its status
// subresource without any event for its policies.
constexpr std::uint64_t kStatusResyncMilliseconds = 30'000;
constexpr std::uint64_t kKyvernoLookUpPeriodMilliseconds = 2000;
constexpr std::size_t kConcurrentWrites = 4;

}  // namespace

StatusController::StatusController(Manager& manager, telemetry::Log& log, Find find,
                                   bool checks_permissions, std::string account,
                                   std::function<Installed()> installed,
                                   OtherWriters* other_writers)
    : manager_(manager),
      log_(log),
      find_(std::move(find)),
      checks_permissions_(checks_permissions),
      account_(std::move(account)),
      installed_(std::move(installed)),
      other_writers_(other_writers),
      queue_(manager.AddQueue(kConcurrentWrites,
                              [this](const std::string& path, const WorkQueue::Done& done) {
                                Reconcile(path, done, std::make_shared<Round>());
                              })),
      entry_queue_(manager.AddQueue(1, std::bind_front(&StatusController::WriteRefreshTime, this))),
      permissions_(manager.client(), queue_),
      propagation_(manager.client().loop(), [this] { OnPropagated(); }),
      resync_(manager.client().loop(), [this] { Resync(); }),
      enforced_(std::make_shared<LoadedState>()) {}

void StatusController::OnRegistered(std::shared_ptr<const LoadedState> state) {
  registered_ = std::move(state);
  if (propagation_.is_running() || registered_ == enforced_) return;
  propagating_ = registered_;
  propagation_.Start(kWebhookPropagationMilliseconds);
}

void StatusController::OnPropagated() {
  for (const auto& [path, policy] : propagating_->policies) {
    const auto known = enforced_->policies.find(path);
    if (known == enforced_->policies.end() || known->second != policy) queue_.Hurry(path);
  }
  enforced_ = propagating_;
  permissions_.Forget();
  OnRegistered(registered_);
}

void StatusController::OnPolicyChanged(const std::string& path) {
  if (enforced_->policies.contains(path)) queue_.Add(path);
}

void StatusController::OnEntryRefreshed(const std::string& path) {
  refreshed_[path] = std::time(nullptr);
  entry_queue_.Add(path);
}

void StatusController::WriteRefreshTime(const std::string& path, const WorkQueue::Done& done) {
  const auto refreshed = refreshed_.extract(path);
  if (refreshed.empty()) return done({});
  manager_.client().Send(
      {.target = path + "/status",
       .method = "PATCH",
       .content_type = "application/merge-patch+json",
       .body = R"({"status":{"lastRefreshTime":")" + go::FormatRfc3339({refreshed.mapped(), 0}) +
               "\"}}"},
      [this, path, done, time = refreshed.mapped()](const kube::ApiAnswer& answer) {
        if (!answer.ok() && !answer.is_refused()) refreshed_.try_emplace(path, time);
        OnWritten("GlobalContextEntry", answer, done);
      });
}

void StatusController::Resync() {
  for (const auto& [path, policy] : enforced_->policies) queue_.Add(path);
}

void StatusController::Reconcile(const std::string& path, const WorkQueue::Done& done,
                                 const std::shared_ptr<Round>& round) {
  // While the webhooks are switched off, no status is written, because `webhooks remove` has marked
  // the policies as not ready.
  if (manager_.election().is_off()) return done({.retry = true});
  const StoredPolicy stored = find_(path);
  const auto loaded = enforced_->policies.find(path);
  if (loaded == enforced_->policies.end() || loaded->second.object != stored.object)
    return done({});
  base::Arena arena;
  const Value status =
      stored.status.empty() ? Value::EmptyMap() : *json::Parse(stored.status, arena);
  const Value policy =
      doc::WithEntry(arena, *json::Parse(stored.object->text, arena), "status", status);
  if (!policy::kyverno::ReportsReadiness(policy)) return done({});
  policy::kyverno::StatusFacts facts{loaded->second.error, {}, std::time(nullptr)};
  if (facts.error.empty()) facts.error = loaded->second.unregistered;
  facts.weakened = loaded->second.weakened;
  facts.not_called = loaded->second.not_called;
  facts.unreachable = loaded->second.unreachable;
  facts.generated = loaded->second.native.is_enforced;
  facts.not_generated = loaded->second.native.problem;
  const bool knows_readiness =
      !checks_permissions_ || AddMissingPermissions(policy, facts, path, *round);
  if (loaded->second.error.empty()) AddUnmetRequirements(policy, facts, path, *round);
  const auto again = [this, path, done, round] { Reconcile(path, done, round); };
  if (!round->pending.empty()) return permissions_.Send(round, again);
  if (!knows_readiness) {
    permissions_.ForgetFailures();
    return done({true, round->retry_after});
  }
  const std::string wanted = policy::kyverno::WantedStatus(policy, facts);
  if (doc::DataEqual(*json::Parse(wanted, arena), status)) return done({});
  if (!OwnsStatus(done, again)) return;
  // The status contains timestamps, so its inputs are hashed instead of its content.
  const std::string inputs = stored.object->text + facts.error + facts.unreachable +
                             facts.weakened + facts.not_called + facts.unmet +
                             loaded->second.native.problem + (facts.generated ? "+" : "-") +
                             std::to_string(facts.missing.size());
  const IntendedWrite write{WriteType::kStatus, path, std::hash<std::string>()(inputs),
                            stored.resource_version};
  if (const std::uint64_t pause = PauseFor(write); pause != 0) return done({true, pause});
  // With the resourceVersion, the status cannot land on a newer version of the policy.
  const std::string patch = R"([{"op":"replace","path":"/metadata/resourceVersion","value":)" +
                            go::GoJsonString(stored.resource_version) +
                            R"(},{"op":"add","path":"/status","value":)" + wanted + "}]";
  manager_.client().Send({.target = path + "/status",
                          .method = "PATCH",
                          .content_type = "application/json-patch+json",
                          .body = patch},
                         [this, kind = std::string(policy.StringAt("kind")), write,
                          done](const kube::ApiAnswer& answer) {
                           if (answer.ok() && other_writers_ != nullptr)
                             other_writers_->Wrote(write);
                           OnWritten(kind, answer, done);
                         });
}

bool StatusController::OwnsStatus(const WorkQueue::Done& done, const std::function<void()>& again) {
  if (uv_now(manager_.client().loop()) < kyverno_known_until_) {
    if (has_kyverno_) done({true, kKyvernoLookUpPeriodMilliseconds});
    return !has_kyverno_;
  }
  manager_.client().Send(KyvernoWebhooksRequest(), [this, again,
                                                    done](const kube::ApiAnswer& answer) {
    // A refusal counts as "Kyverno has no webhooks", so that a role without this lookup does not
    // stop every status update.
    if (!answer.ok() && !answer.is_absent() && !answer.is_refused())
      return done({true, answer.retry_after});
    if (answer.ok() && !has_kyverno_)
      log_.Write(telemetry::Level::kInfo, "Kyverno has webhooks, so policy status is left to it");
    has_kyverno_ = answer.ok();
    kyverno_known_until_ = uv_now(manager_.client().loop()) + kKyvernoLookUpPeriodMilliseconds;
    again();
  });
  return false;
}

std::uint64_t StatusController::PauseFor(const IntendedWrite& write) {
  if (other_writers_ == nullptr) return 0;
  const OtherWriters::Pause pause = other_writers_->Ask(write);
  // The object is read again to name the other writer, because the cache has no managedFields.
  if (pause.is_first) {
    manager_.client().Send({.target = write.object, .accept = kube::kMetadataOnly},
                           [this, write](const kube::ApiAnswer& answer) {
                             other_writers_->Blame(write, answer.object);
                           });
  }
  return pause.milliseconds;
}

bool StatusController::AddMissingPermissions(const Value& policy,
                                             policy::kyverno::StatusFacts& facts,
                                             const std::string& path, Round& round) {
  constexpr std::size_t kMaxResources = 64;  // bounds the reviews that one policy causes
  auto resources = policy::kyverno::ReportedResources(policy);
  resources.resize(std::min(resources.size(), kMaxResources));
  if (resources.empty()) return true;
  bool is_known = true;
  for (const auto& resource : resources) {
    for (const std::string_view verb : policy::kyverno::kReportingVerbs) {
      const PermissionReview review({resource, {}}, verb, account_);
      const PermissionWatch::Decision& decision = permissions_.Find(review, round);
      is_known = is_known && decision.is_known;
      if (decision.is_denied)
        facts.missing.push_back({std::string(verb), resource, decision.reason});
    }
  }
  permissions_.RecheckLater(path, facts.missing.empty());
  return is_known;
}

void StatusController::AddUnmetRequirements(const Value& policy,
                                            policy::kyverno::StatusFacts& facts,
                                            const std::string& path, Round& round) {
  const Installed installed = installed_();
  PolicyRequirements needs = RequirementsOf(policy, *installed.types, /*with_reports=*/false);
  std::erase_if(needs.all, [](const Requirement& one) { return !one.is_essential; });
  if (needs.all.empty() && needs.global_entries.empty()) return;
  Gaps gaps = FindGaps(needs, installed, "the controller", [&](const PermissionReview& review) {
    const PermissionWatch::Decision& decision = permissions_.Find(review, round);
    facts.may_lack_more = facts.may_lack_more || !decision.is_known;
    return decision.is_denied;
  });
  const bool has_failed = facts.may_lack_more && round.pending.empty();
  permissions_.RecheckLater(path, gaps.remedies.empty() && !has_failed);
  if (gaps.remedies.empty()) return;
  if (!gaps.refusal.empty()) gaps.problems.insert(gaps.refusal);
  facts.unmet = base::Join(gaps.problems, "; ") + "; " + base::Join(gaps.remedies, "; ");
}

void StatusController::OnWritten(const std::string& kind, const kube::ApiAnswer& answer,
                                 const WorkQueue::Done& done) {
  // A conflict needs no retry, because the watch event for the other change queues the policy
  // again.
  if (answer.ok() || answer.is_conflict()) return done({});
  // The policy was deleted, or its CRD has no status subresource.
  if (answer.is_absent()) {
    resync_.StartWithin(kStatusResyncMilliseconds);
    return done({});
  }
  if (answer.is_refused() && warned_.insert(kind).second) {
    log_.Write(telemetry::Level::kWarning,
               "cannot write policy status; the policies are enforced anyway",
               {{"policyKind", kind}, {"problem", answer.problem}});
  }
  // A missing permission makes the write fail for every policy, so the retry delay grows with the
  // number of queued policies.
  constexpr std::uint64_t kPausePerPolicyMilliseconds = 200;
  done({true,
        std::max<std::uint64_t>(answer.retry_after, kPausePerPolicyMilliseconds * queue_.size())});
}

}  // namespace portcullis::controllers
