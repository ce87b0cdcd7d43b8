#include "server/attempt.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "server/policy_warnings.h"
#include "webhooks/protected_requests.h"

namespace portcullis::server {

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
  Stop();  // what follows must not be metered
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
    // The journal must know who made a change, or it would credit a rejected request with it.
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
  is_late_ = review.generation != nullptr &&
             std::chrono::steady_clock::now() > review.begun + (review.deadline - review.begun) / 2;
  options.ignore_errors = in_.state.ignores_failures;
  if (in_.records()) {
    static constexpr policy::Reconciling kMatchOnly{.match_only = true};
    options.purpose = policy::Purpose::kBackground;
    options.reconciling = &kMatchOnly;
  }
  if (in_.hook != nullptr) options.only = nullptr;  // Includes knows better
  if (!request.resource.group.empty() || request.resource.resource != "namespaces")
    namespace_ = request.ns;
  if (in_.endpoint.route()) protected_class_ = webhooks::ProtectedClassOf(request);
  is_about_guard_ =
      protected_class_ == webhooks::kPolicyChanges && generation.routing->IsAboutGuard(request);
  return true;
}

void Attempt::CheckPolicy(const doc::Value& policy, engine::Answer& answer) {
  if (!in_.state.permissions) return;
  session_.emplace(*in_.state.cluster, in_.review.memo, in_.arena, in_.review.deadline);
  if (in_.generation.cache != nullptr)
    session_->AllowForCluster(in_.generation.cache->allowed.get());
  CheckPermissions(policy, *in_.state.permissions, *in_.generation.snapshot->types, *session_,
                   PolicyWarnings(policy, in_.generation, session_->allowed(),
                                  in_.state.permissions->exception_namespaces),
                   answer);
}

bool Attempt::Includes(const policy::PolicyInfo& policy) {
  if (!policy.ns.empty() && policy.ns != namespace_) return false;
  if (in_.records()) {
    const RoutedHook* hook = in_.generation.routing->RecordingHook(policy);
    if (hook == nullptr || (in_.hook != nullptr && hook != in_.hook)) return false;
  } else if (in_.endpoint.route()) {
    const PolicyTraits* traits = in_.generation.routing->Find(policy);
    if (traits == nullptr || (protected_class_ & ~traits->named) != 0) return false;
    if (in_.hook != nullptr && traits->validating_hook != in_.hook &&
        traits->mutating_hook != in_.hook)
      return false;
    // Guards cannot protect themselves or each other, or nobody could repair them.
    if (is_about_guard_ && policy.ns == namespace_) return false;
  }
  Review& review = in_.review;
  if (meter_.overrun() != PolicyMeter::Overrun::kNone ||
      std::ranges::count(review.passed, &policy) != 0 ||
      std::ranges::count(review.undecided, &policy, &Review::Undecided::policy) != 0) {
    return false;
  }
  const PolicyTraits* traits = is_late_ ? in_.generation.routing->Find(policy) : nullptr;
  if (traits == nullptr || traits->enforces) return true;
  review.undecided.push_back(
      {&policy, "no time is left for Audit policies", telemetry::Refusal::kOverload});
  return false;
}

void Attempt::Start(const policy::PolicyInfo& policy) {
  meter_.Start(policy);
  if (session_) session_->SetPolicy(&policy);
  if (cluster_) {
    const std::string& problem = in_.generation.cache->roles_problem;
    const PolicyTraits* traits = problem.empty() ? nullptr : in_.generation.routing->Find(policy);
    if (traits != nullptr && traits->uses_roles)
      session_->NoteUnanswered(problem, /*was_error=*/false);
  }
  if (!in_.timed_by && in_.times == nullptr) return;
  timed_ = &policy;
  timed_since_ = std::chrono::steady_clock::now();
}

void Attempt::Stop() {
  meter_.Stop();
  if (session_) session_->SetPolicy(nullptr);
  if (timed_ == nullptr) return;
  const background::PolicyTime time{std::exchange(timed_, nullptr), NanosecondsSince(timed_since_)};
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
