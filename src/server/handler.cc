#include "server/handler.h"

#include <algorithm>
#include <string_view>

#include "server/status_pages.h"
#include "webhooks/probe.h"

namespace portcullis::server {

using transport::HttpAnswer;
using transport::HttpRequest;

std::shared_ptr<Job> Handler::Answer(const HttpRequest& request, bool keep_alive,
                                     std::string& out) {
  HttpAnswer answer;
  std::shared_ptr<Job> job;
  if (request.method == "POST") {
    const std::uint64_t start = ThreadCpuTime();
    job = AnswerPost(request, start, answer);
    guard_.Add(start, ThreadCpuTime());
  } else if (request.method == "GET" || request.method == "HEAD") {
    answer = AnswerGet(request);
  } else {
    answer = PlainAnswer(405, "only GET and POST are supported\n");
  }
  answer.keep_alive = keep_alive;
  answer.without_body = request.method == "HEAD";
  if (job == nullptr) transport::AppendAnswer(out, answer);
  if (!text_.empty()) std::string().swap(text_);  // a page of metrics can have megabytes
  reviewer_.Release();
  return job;
}

std::shared_ptr<Job> Handler::AnswerPost(const HttpRequest& request, std::uint64_t cpu_start,
                                         HttpAnswer& answer) {
  if (!state_.is_webhook) {
    answer = PlainAnswer(404, "this process runs only the controllers, and answers no review\n");
    return nullptr;
  }
  // The probe is not counted, and is answered under overload and with --observe too.
  if (request.target.starts_with(webhooks::kProbePath)) {
    text_ = webhooks::AnswerProbe(request.body).value_or("");
    answer = text_.empty()
                 ? PlainAnswer(400, "the AdmissionReview of a probe is expected\n")
                 : HttpAnswer{.status = 200, .content_type = "application/json", .body = text_};
    return nullptr;
  }
  const auto endpoint = webhooks::Endpoint::Parse(request.target);
  if (!endpoint) {
    answer = PlainAnswer(404, "404 page not found\n");
    return nullptr;
  }
  if (const bool is_loaded = reviewer_.Current() != nullptr; !is_loaded || !guard_.Admits()) {
    answer = reviewer_.NoVerdict(telemetry::Refusal::kOverload, is_loaded
                                                                    ? "too many requests are queued"
                                                                    : "no policies are loaded yet");
    return nullptr;
  }
  const bool is_json = endpoint->kyverno() != nullptr
                           ? request.content_type == "application/json"
                           : request.content_type.starts_with("application/json");
  if (!is_json && !request.body.empty()) {
    counters_.refusal(telemetry::Refusal::kMalformed).Add();
    answer = PlainAnswer(415, "invalid Content-Type\n");
    return nullptr;
  }
  // A tenth of the API server's timeout, which is 30 s at most, is left for the way back.
  const std::chrono::nanoseconds timeout = std::min<std::chrono::nanoseconds>(
      webhooks::TimeoutOf(request.target).value_or(std::chrono::seconds(10)),
      std::chrono::seconds(30));
  Review review;
  review.begun = std::chrono::steady_clock::now();
  review.deadline = review.begun + (timeout - timeout / 10);
  if (reviewer_.Run(*endpoint, request, review, cpu_start, answer) == Reviewer::Step::kAnswered)
    return nullptr;
  // The job goes on in Resume, once its connection has found room for it.
  wake_();
  return std::make_shared<Job>(request, std::move(review), wake_);
}

bool Handler::Resume(const std::shared_ptr<Job>& job, bool keep_alive, std::string& out) {
  Review& review = job->review;
  if (job->stage == Job::Stage::kOffloaded && state_.workers->WithdrawIfLate(job)) {
    if (review.costliest == nullptr || std::chrono::steady_clock::now() >= review.deadline) {
      job->SetAnswer(reviewer_.NoVerdict(telemetry::Refusal::kOverload, kWorkersAreBusy));
    } else {
      // The other policies may still deny it.
      if (!review.costly_tenant().empty()) ++review.withdrawn_tenant_policies;
      review.LeaveOutForOverload(*std::exchange(review.costliest, nullptr), kWorkersAreBusy);
      review.tier = Tier::kLoop;
      review.is_low_priority = false;
    }
  }
  if (job->stage == Job::Stage::kWaiting && reviewer_.CanResume(review)) {
    review.tier == Tier::kLoop ? Advance(job, reviewer_, *state_.workers)
                               : state_.workers->Submit(job);
  }
  if (job->stage != Job::Stage::kAnswered) return false;
  job->answer.keep_alive = keep_alive;
  transport::AppendAnswer(out, job->answer);
  return true;
}

HttpAnswer Handler::AnswerGet(const HttpRequest& request) {
  const std::string_view path = request.target.substr(0, request.target.find('?'));
  HttpAnswer answer = PlainAnswer(200, {});
  if (path == "/livez" || path == "/health/liveness") {
    answer.body = "ok\n";
  } else if (path == "/readyz" || path == "/health/readiness") {
    const Generation* generation = reviewer_.Current();
    // kubectl puts its own parameters first: "?timeout=20s&verbose=".
    const bool verbose = request.target.find("?verbose") != std::string_view::npos ||
                         request.target.find("&verbose") != std::string_view::npos;
    Readiness readiness = ReadinessOf(state_, generation, verbose);
    text_ = std::move(readiness.page);
    answer.body = text_;
    if (generation != nullptr) answer.headers = generation->header;
    if (!readiness.is_ready) answer.status = path == "/readyz" ? 503 : 500;
  } else if (path == "/metrics") {
    text_ = MetricsPage(state_, reviewer_.Current());
    answer.content_type = "text/plain; version=0.0.4; charset=utf-8";
    answer.body = text_;
  } else if (webhooks::Endpoint::Parse(request.target)) {
    answer = PlainAnswer(405, "AdmissionReviews require POST\n");
    answer.headers = "Allow: POST\r\n";
  } else {
    answer = PlainAnswer(404, "404 page not found\n");
  }
  return answer;
}

}  // namespace portcullis::server
