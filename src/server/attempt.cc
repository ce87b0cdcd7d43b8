// Runs one evaluation of an admission request. It selects the policies, sets up their lookups and
// limits, and adds the server's own denials and warnings. A request may need several attempts, for
// example after waiting for a lookup.

#include "server/attempt.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "background/cluster/objects.h"
#include "doc/accessors.h"
#include "lookup/outages.h"
#include "policy/kyverno/common/ttl.h"
#include "server/label_check.h"
#include "server/policy_warnings.h"
#include "server/write_mistakes.h"
#include "webhooks/denied_fields.h"

namespace portcullis::server {
namespace {

// Returns true if the user is always allowed to set the labels of generate rules. The webhook's
// match condition already excludes these users, but a platform may have removed that condition.
bool MayAlwaysSetLabels(const std::string& user, const webhooks::WebhookTarget& target) {
  if (!target.label_protection) return false;
  const webhooks::LabelProtection& protection = *target.label_protection;
  return user == target.account || protection.trusted_users.contains(user) ||
         std::ranges::any_of(protection.trusted_namespaces, [&](const std::string& ns) {
           return user.starts_with("system:serviceaccount:" + ns + ":");
         });
}

}  // namespace

webhooks::Reply Attempt::Run(std::string_view body) {
  webhooks::PostOptions options;
  options.limits.steps = 20'000'000;
  options.limits.output = std::size_t{1} << 20;
  options.limits.interrupt = &in_.state.stopped;
  options.limits.timer = this;
  options.setup = this;
  if (in_.times != nullptr) in_.times->clear();
  options.observes = in_.state.observation.has_value();
  webhooks::Reply reply =
      webhooks::AnswerPost(*in_.generation.snapshot, in_.endpoint, body, options, in_.arena);
  Stop();  // the work after this point must not count towards a policy
  return reply;
}

bool Attempt::Prepare(const match::AdmissionRequest& request, engine::Options& options) {
  const Generation& generation = in_.generation;
  providers_ = generation.snapshot->providers;
  if (generation.cache != nullptr) {
    session_.emplace(*in_.state.cluster, in_.review.memo, in_.arena, in_.review.deadline);
    cluster_.emplace(generation.snapshot->providers, *generation.files, *generation.cache,
                     *session_);
    if (request.resource.group == "authorization.k8s.io") cluster_->AvoidAccessReviews();
    providers_ = cluster_->providers();
  } else if (in_.state.standalone) {
    session_.emplace(*in_.state.standalone, in_.review.memo, in_.arena, in_.review.deadline);
    remote_.emplace(*providers_.kyverno, *session_).AddTo(providers_);
    session_->FreezeClock(providers_);
  }
  if (const auto& filter = generation.settings->filter();
      filter.Exempts(request, providers_.authorizer)) {
    // An excluded user's change is still recorded. Otherwise the journal would attribute the change
    // to another request that was rejected.
    if (!in_.records()) ++in_.state.exempt_requests;
    if (!in_.records() || request.old_object.is_null() || filter.ExemptsResource(request))
      return false;
    in_.review.is_user_excluded = true;
  }
  options.may_exempt_pod_creator =
      generation.settings->filter().MayExemptPodCreator(request, providers_.authorizer);
  providers_.settings = &generation.settings->kyverno();
  options.providers = &providers_;
  if (in_.review.masks_secrets) {
    in_.secrets.Learn(request.object);
    in_.secrets.Learn(request.old_object);
    options.providers = &watch_.emplace(providers_, &in_.secrets).providers();
  }
  if (generation.schemas != nullptr && in_.endpoint.part() != engine::Part::kValidation) {
    types_ = generation.schemas->TypesFor(request.resource);
    options.types = types_.get();
  }
  const Review& review = in_.review;
  is_late_ = review.generation != nullptr && std::chrono::steady_clock::now() > review.half_time();
  options.ignore_errors = in_.state.ignores_failures;
  if (in_.records()) {
    static constexpr policy::Reconciling kMatchOnly{.match_only = true};
    options.purpose = policy::Purpose::kBackground;
    options.reconciling = &kMatchOnly;
  }
  options.only = nullptr;  // Includes() selects the policies instead
  // Anyone can set the labels of a generated object, so they are trusted only in requests from our
  // own ServiceAccounts.
  const bool is_generated =
      !in_.state.own_accounts.empty() && request.user_info.is_map() &&
      request.user_info.StringAt("username").starts_with(in_.state.own_accounts) &&
      background::IsOfClusterPolicy(request.object);
  // Kubernetes enforces a ResourceQuota's status, not its spec, so namespaced policies must not
  // mutate the status.
  const bool is_quota_status = request.sub_resource == "status" && request.resource.group.empty() &&
                               request.resource.resource == "resourcequotas";
  skips_tenants_ =
      in_.endpoint.part() == engine::Part::kMutation && (is_generated || is_quota_status);
  routed_.emplace(*generation.routing, in_.endpoint, request);
  return true;
}

void Attempt::CheckPolicy(const match::AdmissionRequest& request, engine::Answer& answer) {
  ServerState& state = in_.state;
  RefuseNewMistakes(request, in_.generation, state.ignores_failures, answer, in_.arena);
  if (state.permissions && answer.allowed) {
    session_.emplace(*state.cluster, in_.review.memo, in_.arena, in_.review.deadline);
    CheckPermissions(request.object, *state.permissions, in_.generation, *session_,
                     PolicyWarnings(request, in_.generation, *state.permissions), answer);
  }
  if (!is_waiting())
    AddMistakes(request.object, in_.generation, state.budgets.Of(Tier::kMedium).cpu, answer,
                in_.arena);
}

void Attempt::Comment(const match::AdmissionRequest& request, const engine::Options& options,
                      engine::Answer& answer) {
  Stop();
  if (is_waiting() || meter_.overrun() != PolicyMeter::Overrun::kNone || in_.state.observation)
    return;
  if (const auto* endpoint = in_.endpoint.kyverno();
      endpoint != nullptr && endpoint->protects_labels())
    return CheckLabels(request, endpoint->protects_namespaced_labels(), answer);
  if (!in_.records()) ReportLimits(answer);
  if (answer.allowed) return CheckTtl(request, answer);
  // Naming the denied fields takes a second evaluation, for which the heavy tier has no memory to
  // spare.
  if (in_.review.tier != Tier::kHeavy && !WillBeRepeated(request, answer))
    NameDeniedFields(request, options, answer);
}

// Tells the client which limits its object has hit. A retry would hit them again, so they are
// reported as errors of the affected policies, not as HTTP errors.
void Attempt::ReportLimits(engine::Answer& answer) {
  has_reported_limits_ = true;
  const auto enforces = [this](const policy::PolicyInfo& policy) {
    const PolicyTraits* traits = in_.generation.routing->Find(policy);
    return traits != nullptr && traits->enforces;
  };
  const auto name_of = [](const policy::PolicyInfo& policy) {
    return std::string(policy.kind).append(" ").append(policy.name);
  };
  std::vector<std::string> warnings;
  for (const PolicyMeter::Consumer& consumer : meter_.over_budget()) {
    // A policy may reach its result before it notices the limit, so only policies with an error get
    // a warning.
    const auto is_its_error = [&](const policy::ResultRow& row) {
      return row.policy == consumer.policy &&
             (row.outcome == policy::Outcome::kError || row.ignored_error);
    };
    if (!enforces(*consumer.policy) || std::ranges::none_of(answer.rows, is_its_error)) continue;
    warnings.push_back(
        name_of(*consumer.policy) + " needs more than the " +
        std::to_string(in_.state.budgets.policy_memory / Budgets::kMiB) +
        " MiB that one policy may use: it had used " +
        std::to_string(consumer.bytes / Budgets::kMiB) +
        " MiB, and asked for more; raise the server's memory limit, or let the policy copy less");
  }
  for (const Review::Undecided& item : in_.review.undecided) {
    if (!ResponseExplains(item) || !enforces(*item.policy)) continue;
    std::string text = name_of(*item.policy) + " could not be evaluated: " + item.why;
    const bool is_ignored = (item.policy->fails_open && !item.denies) || in_.state.ignores_failures;
    if (!answer.allowed || is_ignored) {
      warnings.push_back(std::move(text));
      continue;
    }
    answer.allowed = false;
    answer.status.code = 400;
    answer.status.has_details = false;
    answer.status.message = in_.arena.CopyString(text);
  }
  if (!warnings.empty()) webhooks::AddWarnings(warnings, answer, in_.arena);
}

bool Attempt::WillBeRepeated(const match::AdmissionRequest& request,
                             const engine::Answer& denial) const {
  return in_.HasUnmaskedSecrets(request) || (needs_conversion() && !denial.unconverted.empty()) ||
         std::ranges::any_of(unanswered(), [&](const lookup::Unanswered& item) {
           return lookup::MustBeLeftOut(item, denial);
         });
}

// Evaluates a denied request a second time, to add warnings that name the offending fields. The
// second evaluation gets the CPU time that the first has left. It has its own Review and meter, so
// it cannot change the verdict. It also never moves to a worker, where the denial could time out in
// a queue.
void Attempt::NameDeniedFields(const match::AdmissionRequest& request, engine::Options options,
                               engine::Answer& answer) {
  Review review = in_.review;
  review.masks_secrets = true;
  input::SecretMask secrets;
  const Inputs inputs{in_.state, in_.generation, in_.endpoint, in_.hook, review,    in_.arena,
                      secrets,   in_.cpu_start,  std::nullopt, nullptr,  in_.shares};
  Attempt second(inputs);
  options.limits.timer = &second;
  if (!second.Prepare(request, options)) return;
  const std::vector<std::string> fields = webhooks::DeniedFields(
      *in_.generation.snapshot, request, options, answer, secrets, in_.arena);
  if (second.is_waiting() || second.meter_.overrun() != PolicyMeter::Overrun::kNone) return;
  webhooks::AddWarnings(fields, answer, in_.arena);
}

void Attempt::CheckLabels(const match::AdmissionRequest& request, bool namespaced,
                          engine::Answer& answer) const {
  const webhooks::WebhookTarget* target = in_.generation.routing->target();
  if (target != nullptr && request.user_info.is_map() &&
      MayAlwaysSetLabels(std::string(request.user_info.StringAt("username")), *target))
    return;
  const std::string denial = DenialOfLabels(*in_.generation.catalog, request, namespaced);
  if (denial.empty()) return;
  answer.allowed = false;
  answer.status.code = 403;
  answer.status.reason = "Forbidden";
  answer.status.has_details = false;
  answer.status.message = in_.arena.CopyString(denial);
}

void Attempt::CheckTtl(const match::AdmissionRequest& request, engine::Answer& answer) {
  ServerState& state = in_.state;
  if (!state.permissions) return;
  const auto label_of = [](const doc::Value& object) {
    return doc::MapAt(object, {"metadata", "labels"}).StringAt(policy::kyverno::kTtlLabel);
  };
  const std::string_view label = label_of(request.object);
  // A PolicyException needs no warning, because the TTL label makes it expire even if nothing
  // deletes it.
  if (label.empty() || label == label_of(request.old_object) || !request.sub_resource.empty() ||
      request.kind.kind == "PolicyException" || state.is_kyverno_running)
    return;
  // If the TTL controller is enabled, only its own webhook, which fails open, checks the label. No
  // other webhook should wait for the access reviews.
  const webhooks::KyvernoEndpoint* endpoint = in_.endpoint.kyverno();
  if (state.permissions->enabled.ttl && (endpoint == nullptr || !endpoint->checks_ttl())) return;
  const controllers::KindResource resource{
      std::string(request.resource.group), {}, std::string(request.resource.resource)};
  const std::string key = lookup::LookUpName(resource.group, resource.resource);
  std::optional<std::string> warning = state.ttl_warnings.Find(key);
  if (!warning) {
    if (!session_)
      session_.emplace(*state.cluster, in_.review.memo, in_.arena, in_.review.deadline);
    warning = TtlWarning(resource, *state.permissions, in_.generation, *session_);
    if (is_waiting()) return;
    state.ttl_warnings.Put(key, *warning, std::chrono::seconds(5), warning->size());
  }
  if (!warning->empty()) webhooks::AddWarnings({*warning}, answer, in_.arena);
}

// Waiting again would use up the time of the other policies. After one wait, a tenant's remaining
// policies still get a try, because they may be cheap.
bool Attempt::LacksWorker(const policy::PolicyInfo& policy) const {
  const Review& review = in_.review;
  if (review.is_low_priority) return false;
  if (review.has_used_up_guest_cpu)
    return IsLowPriority(policy, in_.generation.routing->Find(policy));
  if (policy.ns.empty() || review.withdrawn_tenant_policies == 0) return false;
  return review.withdrawn_tenant_policies > 1 || meter_.LacksShare(policy);
}

bool Attempt::Includes(const policy::PolicyInfo& policy) {
  if (!routed_->Includes(policy) || (skips_tenants_ && !policy.ns.empty())) return false;
  Review& review = in_.review;
  if (meter_.overrun() != PolicyMeter::Overrun::kNone ||
      std::ranges::count(review.passed, &policy) != 0 ||
      std::ranges::count(review.undecided, &policy, &Review::Undecided::policy) != 0) {
    return false;
  }
  if (LacksWorker(policy)) {
    review.LeaveOutForOverload(policy, kWorkersAreBusy);
    return false;
  }
  if (meter_.LacksShare(policy)) {
    meter_.StopForTenant(policy);
    return false;
  }
  const PolicyTraits* traits = is_late_ ? in_.generation.routing->Find(policy) : nullptr;
  if (traits == nullptr || traits->enforces) return true;
  review.LeaveOutForOverload(policy, "no time is left for Audit policies");
  return false;
}

void Attempt::Start(const policy::PolicyInfo& policy) {
  const PolicyTraits* traits = in_.generation.routing->Find(policy);
  // An Audit policy gets only the first half of the time if its webhook also has enforcing
  // policies, so that it cannot make that webhook time out.
  const bool yields = traits != nullptr && !traits->enforces && !in_.records() &&
                      (in_.hook == nullptr || in_.hook->enforces);
  const Time deadline = yields ? in_.review.half_time() : in_.review.deadline;
  meter_.Start(policy, IsLowPriority(policy, traits), deadline);
  if (session_) {
    session_->SetPolicy(&policy);
    session_->SetDeadline(deadline);
  }
  if (cluster_) {
    const std::string& problem = in_.generation.cache->roles_problem;
    if (!problem.empty() && traits != nullptr && traits->uses_roles)
      session_->NoteUnanswered(problem, /*was_error=*/false);
  }
  if (!in_.timed_by && in_.times == nullptr) return;
  timed_ = &policy;
  if (!timed_since_) timed_since_ = std::chrono::steady_clock::now();
}

void Attempt::Stop() {
  meter_.Stop();
  if (session_) {
    session_->SetPolicy(nullptr);
    session_->SetDeadline(in_.review.deadline);
  }
  const std::optional<Time> begin = std::exchange(timed_since_, std::nullopt);
  if (timed_ == nullptr || !begin) return;
  timed_since_ = std::chrono::steady_clock::now();
  const background::PolicyTime time{
      std::exchange(timed_, nullptr),
      static_cast<std::uint64_t>(std::chrono::nanoseconds(*timed_since_ - *begin).count())};
  if (in_.times != nullptr) {
    if (in_.times->empty() || in_.times->back().policy != time.policy)
      in_.times->push_back({time.policy});
    in_.times->back().nanoseconds += time.nanoseconds;
  }
  if (!in_.timed_by) return;
  const auto counters = in_.generation.counters_of.find(time.policy);
  if (counters == in_.generation.counters_of.end()) return;
  telemetry::PolicyCounters::Cell& cell = counters->second->cell(*in_.timed_by);
  cell.nanoseconds.Add(time.nanoseconds);
  cell.evaluations.Add();
}

}  // namespace portcullis::server
