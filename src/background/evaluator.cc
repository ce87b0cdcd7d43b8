// Evaluates policies for the background controllers, with lookups in the cluster. An evaluation
// that has to wait for a lookup is repeated once the response has arrived.

#include "background/evaluator.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "background/cluster/objects.h"
#include "background/evaluation_meter.h"
#include "background/unread_parameters.h"
#include "doc/wrong_tag.h"
#include "lookup/cluster_providers.h"
#include "match/match_resources.h"
#include "world/secret_watch.h"

namespace portcullis::background {
namespace {

// A policy that the EvaluationMeter has stopped, and the reason.
struct StoppedPolicy {
  const policy::PolicyInfo* policy = nullptr;
  std::string why;
};

// Tells the session and the meter which policy is running, leaves out those that were stopped, and
// keeps namespaced policies in their namespace.
class PolicyScope final : public policy::PolicyTimer {
 public:
  PolicyScope(lookup::Session& session, EvaluationMeter& meter,
              std::span<const StoppedPolicy> stopped, const match::AdmissionRequest& request,
              const base::Arena& arena)
      : session_(session),
        arena_(arena),
        meter_(meter),
        stopped_(stopped),
        ns_(request.resource.group.empty() && request.resource.resource == "namespaces"
                ? ""
                : request.ns) {}

  bool Includes(const policy::PolicyInfo& policy) override {
    return (policy.ns.empty() || policy.ns == ns_) && meter_.stopped() == nullptr &&
           std::ranges::count(stopped_, &policy, &StoppedPolicy::policy) == 0;
  }
  void Start(const policy::PolicyInfo& policy) override {
    session_.SetPolicy(&policy);
    meter_.Start(policy);
  }
  std::string_view Spend(std::uint32_t steps) override { return meter_.Spend(steps); }
  void Stop() override {
    has_exhausted_memory_ = has_exhausted_memory_ || arena_.exhausted();
    meter_.Stop();
    session_.SetPolicy(nullptr);
  }
  bool has_exhausted_memory() const { return has_exhausted_memory_; }

 private:
  lookup::Session& session_;
  const base::Arena& arena_;
  EvaluationMeter& meter_;
  const std::span<const StoppedPolicy> stopped_;
  const std::string_view ns_;
  bool has_exhausted_memory_ = false;
};

// Lists targets without the meter, because the API client must never be interrupted.
class UnmeteredTargets final : public policy::TargetSource {
 public:
  explicit UnmeteredTargets(policy::TargetSource* source) : source_(source) {}

  provider::Lookup List(const provider::ResourceName& resource, std::string_view ns,
                        const doc::Value& labels) override {
    if (base::WasWorkRefused()) return provider::Lookup::Failed("operation interrupted");
    base::WorkMeter* const meter = std::exchange(base::WorkMeter::current, nullptr);
    provider::Lookup out = source_->List(resource, ns, labels);
    base::WorkMeter::current = meter;
    return out;
  }

 private:
  policy::TargetSource* const source_;
};

// Adds an error for each policy that is left out of a report.
void AddErrors(std::span<const StoppedPolicy> stopped, engine::Answer& answer, base::Arena& arena) {
  if (stopped.empty()) return;
  auto* const rows = arena.AllocateArray<policy::ResultRow>(answer.rows.size() + stopped.size());
  policy::ResultRow* end = std::uninitialized_copy(answer.rows.begin(), answer.rows.end(), rows);
  for (const StoppedPolicy& one : stopped) {
    policy::ResultRow& row = *std::construct_at(end++);
    row.policy = one.policy;
    row.outcome = policy::Outcome::kError;
    row.message = arena.Join({"the policy could not be evaluated: ", one.why});
  }
  answer.rows = {rows, end};
}

}  // namespace

match::AdmissionRequest RequestFor(const ApiResource& resource, const doc::Value& object,
                                   match::Operation operation) {
  match::AdmissionRequest out;
  out.request_kind = out.kind = {resource.group, resource.version, resource.kind};
  out.request_resource = out.resource = {resource.group, resource.version, resource.plural};
  out.name = MetadataField(object, "name");
  out.ns = resource.group.empty() && resource.plural == "namespaces"
               ? out.name
               : MetadataField(object, "namespace");
  out.operation = operation;
  out.user_info = doc::Value::EmptyMap();
  out.object = object;
  if (operation == match::Operation::kUpdate) out.old_object = object;
  return out;
}

base::Result<doc::Value> CurrentPolicy(ClusterClient& client, const PolicyEntry& policy,
                                       base::Arena& arena) {
  if (policy.uid.empty()) return doc::Value();
  ObjectRef ref{nullptr, policy.info->ns, policy.info->name};
  PC_ASSIGN(ref.resource, client.ResourceOf(policy.api_version, policy.info->kind));
  PC_ASSIGN(const doc::Value stored, client.Get(ref.Path(), arena));
  if (MetadataField(stored, "uid") != policy.uid ||
      IntegerAt(stored, {"metadata", "generation"}) != policy.generation || IsTerminating(stored))
    return Transient("the stored policy is not the one that is loaded");
  return stored;
}

Evaluator::Evaluator(ClusterClient& client, const PolicyView& view, Use use)
    : client_(client), view_(view), use_(use) {
  if (view.cache != nullptr) cache_ = *view.cache;
  if (use == Use::kWrite) cache_.look_ups.clear();
  // A kind without cached objects is read live.
  for (const auto& [api_version, kind] : view.catalog->param_kinds()) {
    const ResourcePtr resource = client.resources()->FindKind(api_version, kind);
    if (resource == nullptr) continue;
    auto live = std::make_shared<lookup::CachedKind>();
    live->group = resource->group;
    live->version = resource->version;
    live->resource = resource->plural;
    live->kind = kind;
    live->is_namespaced = resource->namespaced;
    cache_.params.push_back(std::move(live));
  }
}

base::Result<engine::Answer> Evaluator::Evaluate(const match::AdmissionRequest& request,
                                                 const engine::Options& options,
                                                 Interceptor* interceptor) {
  for (;;) {
    PC_ASSIGN(const std::optional<engine::Answer> answer, Attempt(request, options, interceptor));
    if (answer) return *answer;
    if (view_.memory_turn->TryToBegin()) continue;
    // Free this job's lookup responses, because the jobs that hold a MemoryTurn may need the
    // memory.
    memo_ = pinned_;
    if (!view_.memory_turn->Begin()) return Transient("interrupted");
  }
}

base::Result<std::optional<engine::Answer>> Evaluator::Attempt(
    const match::AdmissionRequest& request, engine::Options options, Interceptor* interceptor) {
  constexpr std::size_t kMaxShared = 32;
  constexpr std::chrono::seconds kLongestSharing(3);
  const auto now = std::chrono::steady_clock::now();
  if (memo_.fetches.size() > kMaxShared || now > memo_expiry_) {
    memo_ = pinned_;
    memo_expiry_ = now + kLongestSharing;
  }
  memo_.random_calls.clear();  // another object may lead to other calls
  const engine::Snapshot& snapshot = view_.catalog->snapshot();
  provider::Providers loaded = snapshot.providers;
  if (client_.policy_clock() != nullptr) loaded.clock = client_.policy_clock();
  const auto deadline = now + std::chrono::seconds(30);
  if (view_.types_for && options.part == engine::Part::kMutation) {
    types_ = view_.types_for(request.resource);
    options.types = types_.get();
  }
  options.rows = true;
  options.skips_other_namespaces = true;  // as PolicyScope does
  options.defaulting = false;
  options.limits.steps = 20'000'000;
  const MemoryTurn* turn = view_.memory_turn;
  options.limits.memory = turn == nullptr ? view_.memory : turn->ShareOf(view_.memory);
  options.limits.interrupt = &client_.interrupted();
  // Observers must not see the attempts that only start lookups, so one more attempt runs for them
  // at the end.
  auto* observer = std::exchange(options.observer, nullptr);
  auto* silences = std::exchange(options.silences, nullptr);
  // Only a report can do without one of its policies.
  const bool is_report = use_ == Use::kReport && options.purpose == policy::Purpose::kReport &&
                         options.reconciling == nullptr;
  std::vector<StoppedPolicy> stopped;
  policy::Reconciling reconciling;
  if (options.reconciling != nullptr)
    reconciling = *std::exchange(options.reconciling, &reconciling);
  UnmeteredTargets targets(reconciling.targets);
  if (reconciling.targets != nullptr) reconciling.targets = &targets;
  do {
    scratch_.Reset();
    secrets_.Forget();
    secrets_.Learn(request.object);
    secrets_.Learn(request.old_object);
    lookup::Session session(client_.access(), memo_, scratch_, deadline);
    if (use_ == Use::kWrite) session.AllowEveryResource();
    const lookup::ClusterProviders cluster(loaded, view_.catalog->files(), cache_, session);
    provider::Providers providers = cluster.providers();
    providers.settings = view_.settings;
    if (interceptor != nullptr) interceptor->Begin(providers);
    const world::SecretWatch watch(providers, &secrets_);
    EvaluationMeter meter(kTimeOfPolicy, client_.interrupted());
    PolicyScope scope(session, meter, stopped, request, scratch_);
    options.providers = &watch.providers();
    options.limits.timer = &scope;
    const std::uint64_t wrong_tag_reads = doc::WrongTagReads();
    engine::Answer answer = engine::Evaluate(snapshot, request, options, scratch_);
    meter.Stop();
    if (interceptor != nullptr) interceptor->End();
    if (turn != nullptr && !turn->is_held() &&
        (scope.has_exhausted_memory() || scratch_.exhausted()))
      return std::optional<engine::Answer>();
    if (session.is_waiting() || client_.interrupted()) continue;
    if (const policy::PolicyInfo* policy = meter.stopped()) {
      if (!is_report)
        return base::Error(base::ErrorCode::kResourceLimit,
                           std::string(policy->kind).append(" ").append(policy->name) +
                               " could not be evaluated: " + meter.why());
      stopped.push_back({policy, meter.why()});
      continue;
    }
    AddErrors(stopped, answer, scratch_);
    if (base::Result<void> checked = CheckLookups(session); !checked.ok()) {
      memo_expiry_ = {};
      return checked.TakeError();
    }
    // An evaluation that read a value as the wrong type produces no objects, which must not be
    // taken as a reason to delete.
    if (use_ == Use::kWrite && doc::WrongTagReads() != wrong_tag_reads)
      return base::Error(base::ErrorCode::kInvalid, std::string(answer.status.message));
    if (observer == nullptr && silences == nullptr)
      return std::optional(WithErrorsForUnreadParameters(answer, session.unanswered(), scratch_));
    options.observer = std::exchange(observer, nullptr);
    options.silences = std::exchange(silences, nullptr);
  } while (client_.WaitFor(memo_));
  return Transient("interrupted");
}

base::Result<void> Evaluator::CheckLookups(const lookup::Session& session) const {
  bool has_outage = false;
  bool is_forbidden = false;
  for (const auto& [key, fetch] : memo_.fetches) {
    // Skip the calls that went to a registry or a service, and not to the API server.
    if (fetch->target.empty()) continue;
    has_outage = has_outage || lookup::IsTransient(fetch->response);
    is_forbidden = is_forbidden || fetch->response.status == 403;
  }
  for (const lookup::Unanswered& item : session.unanswered()) {
    // A report shows how the policy handled the failed lookup.
    if (use_ == Use::kReport && !has_outage && (item.was_error || !is_forbidden)) continue;
    return base::Error(has_outage ? base::ErrorCode::kIo : base::ErrorCode::kForbidden,
                       secrets_.Masked(item.why));
  }
  return {};
}

base::Result<bool> Evaluator::IsExempt(const match::AdmissionRequest& request) {
  if (std::ranges::count(view_.excluded_namespaces, request.ns) != 0 ||
      (view_.filter != nullptr && view_.filter->Exempts(request, nullptr)))
    return true;
  const auto excludes = [](const doc::Value& selector, const doc::Value& object) {
    return selector.is_map() && !match::LabelSelector::Compile(selector).Matches(LabelsOf(object));
  };
  if (excludes(view_.selectors.object_selector, request.object)) return true;
  const doc::Value& selector = view_.selectors.namespace_selector;
  if (request.ns.empty() || !selector.is_map()) return false;
  if (MetadataField(request.object, "namespace").empty()) return excludes(selector, request.object);
  base::Arena arena;
  PC_ASSIGN(const doc::Value ns,
            client_.Get("/api/v1/namespaces/" + std::string(request.ns), arena));
  return excludes(selector, ns);
}

}  // namespace portcullis::background
