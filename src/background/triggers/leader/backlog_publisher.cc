#include "background/triggers/leader/backlog_publisher.h"

#include <utility>

#include "background/cluster/objects.h"
#include "go/time.h"
#include "policy/kyverno/status/status.h"

namespace portcullis::background {

using doc::Value;

std::optional<Value> StatusWithFailure(const Value& policy, const std::string& message,
                                       std::int64_t now_seconds, base::Arena& arena) {
  const bool is_classic = policy.StringAt("apiVersion").starts_with("kyverno.io/");
  const Value status = MapAt(policy, "status");
  const Value holder = is_classic ? status : MapAt(status, "conditionStatus");
  doc::ListBuilder conditions;
  Value old = Value::EmptyMap();
  for (const Value& condition : doc::Items(holder, "conditions")) {
    if (condition.is_map() && condition.StringAt("type") == policy::kyverno::kTriggersCondition) {
      old = condition;
    } else {
      conditions.Add(condition);
    }
  }
  if (old.StringAt("message") == message) return std::nullopt;
  const std::string now = go::FormatRfc3339({now_seconds, 0, 0});
  if (!message.empty()) {
    conditions.Add(
        MapWithoutUnset(arena, {{"type", policy::kyverno::kTriggersCondition},
                                {"status", "False"},
                                {"reason", "Failed"},
                                {"message", message},
                                {"lastTransitionTime", old.StringAt("lastTransitionTime", now)}}));
  }
  const Value changed = doc::WithEntry(arena, holder, "conditions", conditions.Build(arena));
  return is_classic ? changed : doc::WithEntry(arena, status, "conditionStatus", changed);
}

BacklogPublisher::BacklogPublisher(Environment& env, std::string stored)
    : env_(env),
      journal_(env),
      stored_(std::move(stored)),
      jobs_(env),
      queue_(
          env.loop(), 1, [this] { return !env_.paused; },
          std::bind_front(&BacklogPublisher::WriteStatus, this)) {}

void BacklogPublisher::Publish(const Backlog& backlog, bool is_complete) {
  std::map<PolicyKey, BacklogCounts> counts = backlog.CountsByPolicy();
  std::map<PolicyKey, std::string> failures = backlog.FailuresByPolicy();
  std::map<std::string, Status> old = std::exchange(statuses_, {});
  for (const TriggerRule& rule : env_.view->catalog->rules()) {
    const PolicyKey key = PolicyKey::Of(*rule.policy);
    counts.try_emplace(key);
    const std::string id = RuleId(key.kind, key.ns, key.name, {});
    const Status status{rule.policy->uid, rule.policy->api_version, failures[key]};
    const auto known = old.find(id);
    if (status.policy_uid.empty() || (known == old.end() && !is_complete)) continue;
    statuses_[id] = status;
    if (known == old.end() || known->second.wanted != status.wanted ||
        known->second.policy_uid != status.policy_uid)
      queue_.Add(id);
  }
  // If a policy has lost its last generate or mutate-existing rule, its old failure must still be
  // cleared.
  for (auto& [id, status] : old) {
    if (statuses_.contains(id) || status.wanted.empty()) continue;
    statuses_[id] = status;
    queue_.Add(id);
  }
  for (auto& [id, status] : statuses_) status.wanted = failures[PolicyKey::OfRule(id)];
  queue_.Resume();
  env_.policy_metrics.SetBacklog(std::move(counts));

  std::string text = backlog.ToJson();
  if (text == stored_ || !env_.leads() || std::exchange(is_storing_, true)) return;
  journal_.Set(kCheckpointShard, kBacklogKey, text.empty() ? "" : PackEntry(text),
               [this, text](bool is_stored) {
                 is_storing_ = false;
                 stored_ = is_stored ? std::optional(text) : std::nullopt;
               });
}

void BacklogPublisher::WriteStatus(const std::string& id,
                                   const controllers::WorkQueue::Done& done) {
  const auto found = statuses_.find(id);
  if (found == statuses_.end()) return done({});
  Writer writer = jobs_.LeaderWriter(Controller::kGenerate);
  writer.writes = nullptr;
  jobs_.Run(
      [writer, key = PolicyKey::OfRule(id),
       status = found->second](Environment& env) -> base::Result<void> {
        base::Arena arena;
        ObjectRef ref{nullptr, key.ns, key.name};
        PC_ASSIGN(ref.resource, env.client.ResourceOf(status.api_version, key.kind));
        PC_ASSIGN(const Value stored, env.client.Get(ref.Path(), arena));
        if (MetadataField(stored, "uid") != status.policy_uid) return {};
        const std::optional<Value> wanted =
            StatusWithFailure(stored, status.wanted, env.client.NowSeconds(), arena);
        if (!wanted) return {};
        PC_TRY(writer.Update(ref, stored, doc::WithEntry(arena, stored, "status", *wanted),
                             {.subresource = "status"}, arena));
        return {};
      },
      [this, id, done](const base::Result<void>& written) {
        // A CRD may lack the status subresource.
        if (written.ok() || written.error().code == base::ErrorCode::kNotFound) return done({});
        if (IsTransient(written.error())) return done({true});
        env_.Fail(Controller::kGenerate, "the status of " + PolicyKey::OfRule(id).Describe(),
                  written.error());
        done({true, 60'000});
      });
}

}  // namespace portcullis::background
