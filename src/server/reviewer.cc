// Evaluates an AdmissionReview, again if lookups or limits require that, and counts and logs the
// result. A costly request moves to a higher "tier", a worker thread with a larger budget. An
// "undecided" policy is one that could not be evaluated.

#include "server/reviewer.h"
#include "background/runtime.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/platform.h"
#include "base/shorten.h"
#include "json/bounded.h"
#include "lookup/outages.h"
#include "server/policy_effects.h"
#include "server/unconverted_triggers.h"

namespace portcullis::server {
namespace {

using std::chrono::steady_clock;
using telemetry::Refusal;

bool Failed(const policy::ResultRow& row) {
  return row.outcome == policy::Outcome::kFail || row.outcome == policy::Outcome::kError ||
         row.outcome == policy::Outcome::kWarn;
}

bool Enforces(const Generation& generation, const policy::PolicyInfo& policy) {
  const PolicyTraits* traits = generation.routing->Find(policy);
  return traits != nullptr && traits->enforces;
}

// Returns true for the endpoints that check a written object, such as a policy, and evaluate no
// policies.
bool IsPolicyWrite(const webhooks::Endpoint& endpoint) {
  return endpoint.kyverno() != nullptr && !endpoint.kyverno()->asks_policies();
}

// Reduces the memory that the next evaluation needs, after the policies together have exceeded a
// request's budget. An arena does not free a finished policy's memory, so policies are left out or
// capped instead. Policies for which this cannot change the verdict are chosen first.
void FreeMemory(const Attempt::Inputs& in, const PolicyMeter& meter, const webhooks::Reply& reply) {
  Review& review = in.review;
  const std::size_t before = review.capped.size() + review.passed.size();
  for (const PolicyMeter::Consumer& consumer : meter.consumers()) {
    const auto objects = [&](const policy::ResultRow& row) {
      return row.policy == consumer.policy && Failed(row);
    };
    if (std::ranges::count(review.capped, consumer.policy) != 0) continue;
    if (consumer.is_complete && in.endpoint.part() == engine::Part::kValidation &&
        std::ranges::none_of(reply.answer.rows, objects)) {
      review.passed.push_back(consumer.policy);
    } else if (consumer.is_over_budget || !Enforces(in.generation, *consumer.policy)) {
      review.capped.push_back(consumer.policy);
    }
  }
  if (review.capped.size() + review.passed.size() != before) return;
  review.undecided.push_back({meter.consumers().back().policy,
                              "the matching policies together exceed the memory budget of " +
                                  std::to_string(in.state.budgets.heavy_memory / Budgets::kMiB) +
                                  " MiB for one request; raise the server's memory limit",
                              Refusal::kMemory});
}

// Marks as undecided the policies that must be left out because a lookup got no answer. Returns
// true if there were any.
bool AddUndecided(std::span<const lookup::Unanswered> unanswered, const engine::Answer& answer,
                  Review& review) {
  const std::size_t before = review.undecided.size();
  for (const lookup::Unanswered& item : unanswered) {
    if (lookup::MustBeLeftOut(item, answer))
      review.undecided.push_back(
          {item.policy, item.why,
           item.is_access_review ? Refusal::kUnauthorized : Refusal::kLookUp});
  }
  return review.undecided.size() != before;
}

// Marks as undecided the policies that need the object in another API version. Returns true if
// there were any.
bool AddUnconverted(std::span<const policy::PolicyInfo* const> policies, Review& review) {
  for (const policy::PolicyInfo* policy : policies) {
    Review::Undecided& item = review.undecided.emplace_back();
    item.policy = policy;
    item.why =
        "it names another version of the resource, and its webhook does not get the object "
        "converted";
  }
  return !policies.empty();
}

// Returns the state of the request's recording. If the recording is optional, the request waits for
// at most half of its time, and then counts as stored.
background::Recording RecordingOf(const Review& review, Time now) {
  return review.receipt->is_optional && now >= review.half_time() ? background::Recording::kStored
                                                                  : review.receipt->load();
}

// Returns true if a policy has changed the Pod template of a new ReplicaSet that has an owner. The
// Deployment does not recognize such a ReplicaSet, and creates another.
bool ChangesOwnedReplicaSet(const webhooks::Reply& reply) {
  const match::AdmissionRequest& request = reply.request;
  if (!reply.answer.mutated || request.resource.resource != "replicasets" || request.dry_run ||
      request.operation != match::Operation::kCreate)
    return false;
  const doc::Value* before = doc::LookupKeys(request.object, {"spec", "template"});
  const doc::Value* after = doc::LookupKeys(reply.answer.object, {"spec", "template"});
  return doc::LookupKeys(request.object, {"metadata", "ownerReferences"}) != nullptr &&
         before != nullptr && after != nullptr && !doc::DataEqual(*before, *after);
}

}  // namespace

transport::HttpAnswer PlainAnswer(int status, std::string_view text) {
  return {.status = status, .content_type = "text/plain; charset=utf-8", .body = text};
}

transport::HttpAnswer Reviewer::NoVerdict(Refusal reason, std::string_view why) {
  counters_.refusal(reason).Add();
  // The API server shows its client the text of a 500, but not that of a 503. So a request that is
  // too large gets a 500, and so does a failed lookup, whose text may name a missing permission.
  transport::HttpAnswer answer =
      PlainAnswer(reason == Refusal::kLookUp || reason == Refusal::kTooLarge ? 500 : 503,
                  arena_.Join({why, "\n"}));
  if (reason == Refusal::kOverload) answer.headers = "Retry-After: 1\r\n";
  return answer;
}

// Logs that the policy could not be evaluated, and returns the error text for the API server.
std::string_view Reviewer::ReportUndecided(const policy::PolicyInfo& policy, const std::string& why,
                                           const webhooks::Reply& reply,
                                           std::string_view traceparent) {
  state_.log.Write(telemetry::Level::kWarning, "a policy could not be evaluated",
                   {{"policyKind", policy.kind},
                    {"policyNamespace", policy.ns},
                    {"policy", policy.name},
                    {"problem", base::Shortened(secrets_.Masked(why), base::kLongestText)},
                    {"uid", reply.request.uid},
                    {"traceparent", traceparent}});
  return base::JoinShortened(arena_,
                             {policy.kind, " ", policy.name, " could not be evaluated: ", why});
}

void Reviewer::Release() {
  constexpr std::size_t kKeptMemory = std::size_t{1} << 20;
  arena_.Reset();
  if (arena_.bytes_reserved() <= kKeptMemory) return;
  arena_ = base::Arena();
  base::TrimHeap();
}

bool Reviewer::CanResume(const Review& review) const {
  const Time now = steady_clock::now();
  return now >= review.deadline || (now >= review.resume_at && review.memo.is_complete() &&
                                    (review.receipt == nullptr ||
                                     RecordingOf(review, now) != background::Recording::kPending));
}

// Returns true if the request must wait, because its URL path names a webhook revision that this
// replica may not have loaded yet. It then has the replica catch up with the cluster.
bool Reviewer::IsBehind(const webhooks::Endpoint& endpoint, Review& review) {
  const std::string_view revision = endpoint.revision();
  if (revision.empty() || !state_.catch_up || Current()->routing->HookOf(endpoint) != nullptr)
    return false;
  if (state_.reached.Contains(revision)) return false;
  if (review.epoch == 0) review.epoch = state_.catch_up();
  if (state_.epoch.load() < review.epoch) return true;
  state_.reached.Add(revision);
  return false;
}

Reviewer::Step Reviewer::Run(const webhooks::Endpoint& endpoint,
                             const transport::HttpRequest& request, Review& review,
                             std::uint64_t cpu_start, transport::HttpAnswer& answer) {
  if (review.generation == nullptr && IsBehind(endpoint, review)) {
    if (steady_clock::now() < review.deadline) return Step::kWaits;
    answer =
        NoVerdict(Refusal::kStale,
                  "this replica has not caught up with the policies of the webhook configuration");
    return Step::kAnswered;
  }
  // The generation is read after IsBehind(), so that it is at least as new as the one that
  // IsBehind() has checked.
  const Generation& generation = review.generation != nullptr ? *review.generation : *Current();
  const RoutedHook* hook = generation.routing->HookOf(endpoint);
  const Tier tier = review.tier;
  if (tier == Tier::kLoop && (IsPolicyWrite(endpoint) ||
                              (hook != nullptr && review.begun < hook->blocking_until.load()))) {
    review.tier = Tier::kMedium;
    // A tenant can keep the low-priority heavy worker busy, so a request does not go there merely
    // because its body is large.
    review.is_low_priority =
        IsPolicyWrite(endpoint) || request.body.size() <= state_.budgets.Of(Tier::kMedium).max_body;
  }
  while (request.body.size() > state_.budgets.Of(review.tier).max_body)
    review.tier = review.tier == Tier::kLoop ? Tier::kMedium : Tier::kHeavy;
  Step step = Step::kOutgrown;
  const std::chrono::nanoseconds charged_before = shares_.charged();
  if (review.tier == tier) {
    // On an event loop, only every eighth request is timed. Reading the clock twice would add a
    // tenth to the time of some policies.
    constexpr std::uint64_t kTimedEvery = 8;
    const auto timed_by =
        tier != Tier::kLoop || ++runs_ % kTimedEvery == 0 ? std::optional(thread_) : std::nullopt;
    step = Evaluate(
        {state_, generation, endpoint, hook, review, arena_, secrets_, cpu_start, timed_by,
         state_.kyverno_metrics ? &times_ : nullptr, tier == Tier::kLoop ? &shares_ : nullptr},
        request, answer);
  }
  const std::chrono::nanoseconds age(NanosecondsSince(review.begun));
  const auto blocking = 4 * state_.budgets.Of(Tier::kLoop).cpu;
  // A tenant's time counts against its own share, because other namespaces use the same webhook.
  const std::chrono::nanoseconds of_tenant = shares_.charged() - charged_before;
  if (tier == Tier::kLoop && hook != nullptr && age > blocking &&
      std::chrono::nanoseconds(ThreadCpuTime() - cpu_start) - of_tenant > blocking) {
    hook->blocking_until = review.begun + age + std::chrono::minutes(1);
  }
  if (step == Step::kAnswered) {
    counters_.duration.Add(static_cast<std::uint64_t>(age.count()));
  } else if (review.generation == nullptr && !IsPolicyWrite(endpoint)) {
    review.generation = subscription_.held();
  }
  return step;
}

Reviewer::Step Reviewer::Evaluate(const Attempt::Inputs& inputs,
                                  const transport::HttpRequest& request,
                                  transport::HttpAnswer& answer) {
  Review& review = inputs.review;
  if (const std::size_t memory = state_.budgets.review_memory();
      !json::FitsInto(request.body, memory)) {
    answer =
        NoVerdict(Refusal::kTooLarge,
                  "the review has too many values: its " + std::to_string(request.body.size()) +
                      " bytes need more than the " + std::to_string(memory / Budgets::kMiB) +
                      " MiB that one request may use; send a smaller object, or raise the "
                      "server's memory limit");
    return Step::kAnswered;
  }
  do {
    arena_.Reset();
    if (!secrets_.empty()) secrets_.Forget();
    Attempt attempt(inputs);
    const webhooks::Reply reply = attempt.Run(request.body);
    const PolicyMeter& meter = attempt.meter();
    review.guest_cpu = meter.guest_cpu();
    const bool is_overrun = meter.overrun() != PolicyMeter::Overrun::kNone;
    if (state_.stopped.load(std::memory_order_relaxed)) break;
    if (attempt.is_waiting()) {
      if (steady_clock::now() >= review.deadline) break;
      return Step::kWaits;
    }
    if (meter.overrun() == PolicyMeter::Overrun::kSearch) {
      review.undecided.push_back({meter.costliest(), meter.why(), Refusal::kTooLarge});
      continue;
    }
    const bool needs_time = meter.overrun() == PolicyMeter::Overrun::kTime;
    if (needs_time || (is_overrun && review.tier != Tier::kHeavy)) {
      if (review.tier == Tier::kHeavy) review.has_used_up_guest_cpu = true;
      review.costliest = meter.costliest();
      // A namespaced policy gets the whole time of the medium tier only on the tenants' worker.
      const bool has_had_medium_time = review.tier == Tier::kHeavy ||
                                       (review.tier == Tier::kMedium &&
                                        (review.is_low_priority || review.costly_tenant().empty()));
      review.tier = needs_time && !has_had_medium_time ? Tier::kMedium : Tier::kHeavy;
      review.is_low_priority =
          review.costliest != nullptr &&
          IsLowPriority(*review.costliest, inputs.generation.routing->Find(*review.costliest));
      return Step::kOutgrown;
    }
    if (meter.overrun() == PolicyMeter::Overrun::kDeadline) {
      review.undecided.push_back(
          {meter.costliest(), meter.why(), Refusal::kOverload, meter.denies_despite_ignore()});
      continue;
    }
    if (AddUndecided(attempt.unanswered(), reply.answer, review) ||
        (attempt.needs_conversion() && AddUnconverted(reply.answer.unconverted, review)))
      continue;
    if (is_overrun) {
      FreeMemory(inputs, meter, reply);
      continue;
    }
    // A denied policy is checked once more after a short wait, because it may need a CRD or a
    // ClusterRole that was created just before it.
    if (!reply.answer.allowed && IsPolicyWrite(inputs.endpoint) && state_.cluster &&
        review.resume_at == Time()) {
      review.resume_at =
          steady_clock::now() + std::chrono::milliseconds(review.memo.fetches.empty() ? 200 : 700);
      review.memo.fetches.clear();
      review.memo.counts.clear();
      return Step::kWaits;
    }
    // A message may quote a Secret. The API server gets the message unchanged, but the log needs it
    // masked, which takes another evaluation.
    const bool has_results = std::ranges::any_of(reply.answer.rows, Failed) ||
                             (state_.background != nullptr && !reply.answer.rows.empty());
    const bool is_logged = !review.undecided.empty() || (has_results && !inputs.records());
    if (is_logged && inputs.HasUnmaskedSecrets(reply.request)) {
      review.masks_secrets = true;
      continue;
    }
    if (inputs.records()) return Record(inputs, reply, request.traceparent, answer);
    answer = Conclude(inputs, attempt, reply, request.traceparent);
    if (state_.observation && reply.http_status == 200) {
      state_.observation->Add(reply, inputs.endpoint.part(), answer.status == 200, review,
                              state_.log);
      answer = {.status = reply.http_status,
                .content_type = reply.content_type,
                .headers = inputs.generation.header,
                .body = reply.body};
    }
    return Step::kAnswered;
  } while (steady_clock::now() < review.deadline + (review.deadline - review.begun) / 20);
  answer = NoVerdict(Refusal::kOverload, "the request could not be evaluated in time");
  return Step::kAnswered;
}

transport::HttpAnswer Reviewer::Conclude(const Attempt::Inputs& inputs, const Attempt& attempt,
                                         const webhooks::Reply& reply,
                                         std::string_view traceparent) {
  const bool caller_fails_closed = inputs.endpoint.fails_open() == false;
  const auto enforces = [&](const policy::PolicyInfo& policy) {
    return Enforces(inputs.generation, policy);
  };
  // The tenant's policies that a busy worker has left out share one line of the log. A tenant with
  // many policies could otherwise occupy the event loop and the log.
  const policy::PolicyInfo* first_busy = nullptr;
  std::size_t other_busy = 0;
  for (const Review::Undecided& item : inputs.review.undecided) {
    if (enforces(*item.policy) && !attempt.ResponseExplains(item) &&
        lookup::WithholdsVerdict(*item.policy, reply.answer,
                                 caller_fails_closed || state_.ignores_failures))
      return NoVerdict(item.reason, ReportUndecided(*item.policy, item.why, reply, traceparent));
    if (item.policy->ns.empty() || item.why != kWorkersAreBusy) {
      ReportUndecided(*item.policy, item.why, reply, traceparent);
    } else if (first_busy == nullptr) {
      first_busy = item.policy;
    } else {
      ++other_busy;
    }
  }
  if (first_busy != nullptr) {
    std::string why(kWorkersAreBusy);
    if (other_busy != 0)
      why +=
          "; further policies of the namespace that were left out: " + std::to_string(other_busy);
    ReportUndecided(*first_busy, why, reply, traceparent);
  }
  const lookup::Unanswered* cause =
      lookup::OnlyReason(attempt.unanswered(), reply.answer, enforces);
  // An outdated webhook with failurePolicy Ignore also evaluates policies with Fail, and leaves
  // their failed lookups to their own webhook. Kyverno's CEL kinds are the exception, because only
  // they can deny on an error in an Ignore webhook.
  const bool is_outdated =
      inputs.endpoint.route() && inputs.endpoint.route()->is_pinned() && inputs.hook == nullptr;
  if (cause != nullptr &&
      (caller_fails_closed ||
       (is_outdated && cause->policy->type->family != policy::Family::kKyvernoCel))) {
    return NoVerdict(Refusal::kLookUp,
                     ReportUndecided(*cause->policy, cause->why, reply, traceparent));
  }
  Count(inputs.generation, reply, traceparent);
  if (reply.problem.empty()) NoteEffects(inputs, attempt, reply, thread_, traceparent);
  if (state_.kyverno_metrics && reply.problem.empty())
    state_.kyverno_metrics->CountCall(*inputs.generation.catalog, reply.request,
                                      inputs.endpoint.part() == engine::Part::kMutation,
                                      reply.answer.allowed, NanosecondsSince(inputs.review.begun),
                                      reply.answer.rows, times_);
  if (state_.background != nullptr)
    state_.background->OnAdmission(inputs.generation.catalog, reply.request, reply.answer,
                                   inputs.endpoint.part() == engine::Part::kMutation, secrets_);
  return {.status = reply.http_status,
          .content_type = reply.content_type,
          .headers = inputs.generation.header,
          .body = reply.body};
}

// Records the request for background rules. The request is allowed only once it is in the journal,
// so that no crash can lose it.
Reviewer::Step Reviewer::Record(const Attempt::Inputs& inputs, const webhooks::Reply& reply,
                                std::string_view traceparent, transport::HttpAnswer& answer) {
  using background::Recording;
  using background::Unrecorded;
  Review& review = inputs.review;
  Unrecorded otherwise =
      inputs.endpoint.fails_open() == true ? Unrecorded::kAdmitted : Unrecorded::kRejected;
  if (review.is_user_excluded) otherwise = Unrecorded::kExcluded;
  if (inputs.hook != nullptr && review.receipt == nullptr) {
    AddUnconverted(
        PoliciesNeedingAnotherVersion(*inputs.generation.catalog, *inputs.hook, reply.request),
        review);
  }
  const bool can_record = state_.background != nullptr &&
                          (review.undecided.empty() || otherwise != Unrecorded::kRejected);
  if (can_record && review.receipt == nullptr) {
    std::vector<const policy::PolicyInfo*> undecided;
    for (const Review::Undecided& item : review.undecided) undecided.push_back(item.policy);
    // The last twentieth of the time is left for the answer.
    const background::RecordTerms terms{
        .otherwise = otherwise,
        .deadline = review.deadline - (review.deadline - review.begun) / 20,
        .optional_deadline = review.half_time()};
    review.receipt = state_.background->Record(inputs.generation.catalog, reply.request,
                                               reply.answer.rows, terms, undecided);
  }
  Recording state = review.undecided.empty() ? Recording::kStored : Recording::kFailed;
  if (review.receipt != nullptr) state = RecordingOf(review, steady_clock::now());
  if (state == Recording::kPending && steady_clock::now() < review.deadline) return Step::kWaits;
  if (state == Recording::kFailed && !review.is_user_excluded && review.receipt != nullptr &&
      !review.receipt->too_large.empty()) {
    answer = NoVerdict(Refusal::kTooLarge, review.receipt->too_large);
    return Step::kAnswered;
  }
  if ((state == Recording::kStored && review.undecided.empty()) || review.is_user_excluded) {
    answer = {.status = reply.http_status, .content_type = reply.content_type, .body = reply.body};
    return Step::kAnswered;
  }
  std::vector<std::string_view> problems;
  if (state != Recording::kStored)
    problems.emplace_back(
        "the request triggers a generate or mutate-existing rule, and could not be recorded");
  if (state == Recording::kFailed && review.receipt != nullptr && !review.receipt->unread.empty())
    problems.emplace_back(review.receipt->unread);
  for (const Review::Undecided& item : review.undecided)
    problems.push_back(ReportUndecided(*item.policy, item.why, reply, traceparent));
  answer = NoVerdict(Refusal::kLookUp, arena_.JoinAll(problems, "; "));
  return Step::kAnswered;
}

void Reviewer::Count(const Generation& generation, const webhooks::Reply& reply,
                     std::string_view traceparent) {
  if (!reply.problem.empty()) {
    counters_.refusal(telemetry::Refusal::kMalformed).Add();
    state_.log.Write(
        telemetry::Level::kWarning, "invalid admission request",
        {{"problem", reply.problem}, {"uid", reply.request.uid}, {"traceparent", traceparent}});
    return;
  }
  const auto operation = static_cast<std::size_t>(reply.request.operation);
  counters_.answers[operation][reply.answer.allowed ? 0 : 1].Add();
  if (ChangesOwnedReplicaSet(reply)) ++state_.mutated_replica_sets;
  for (const policy::ResultRow& row : reply.answer.rows) {
    if (const auto known = generation.counters_of.find(row.policy);
        known != generation.counters_of.end()) {
      telemetry::PolicyCounters::Cell& cell = known->second->cell(thread_);
      cell.outcomes[static_cast<std::size_t>(row.outcome)].Add();
      if (!row.exceptions.empty()) cell.excepted.Add();
    }
    if (!Failed(row)) continue;
    const bool is_quiet = reply.answer.allowed && generation.unreported.contains(row.policy);
    if (!is_quiet) LogResult(reply, row, traceparent);
  }
}

void Reviewer::LogResult(const webhooks::Reply& reply, const policy::ResultRow& row,
                         std::string_view traceparent) {
  const bool allowed = reply.answer.allowed;
  if (allowed) counters_.audit_failures.Add();
  const match::AdmissionRequest& request = reply.request;
  const std::string reason =
      secrets_.empty() ? std::string() : secrets_.Masked(std::string(row.message));
  const std::string_view user =
      request.user_info.is_map() ? request.user_info.StringAt("username") : std::string_view();
  // Log pipelines select violations by this message, so it must not change.
  state_.log.Write(telemetry::Level::kInfo, "a policy objects",
                   {{"allowed", allowed},
                    {"action", row.action},
                    {"policyKind", row.policy->kind},
                    {"policyNamespace", row.policy->ns},
                    {"policy", row.policy->name},
                    {"rule", row.rule},
                    {"result", policy::OutcomeName(row.outcome)},
                    {"reason", secrets_.empty() ? row.message : std::string_view(reason)},
                    {"operation", match::OperationName(request.operation)},
                    {"kind", request.kind.kind},
                    {"namespace", request.ns},
                    {"name", request.name},
                    {"user", user},
                    {"dryRun", request.dry_run},
                    {"uid", request.uid},
                    {"traceparent", traceparent}});
}

}  // namespace portcullis::server
