#include "server/handler.h"

#include <algorithm>
#include <optional>
#include <string_view>

#include "base/shorten.h"
#include "controllers/registration/path_keeper.h"
#include "kube/path_key.h"
#include "server/status_pages.h"
#include "webhooks/probe.h"

namespace portcullis::server {

using transport::HttpAnswer;
using transport::HttpRequest;

namespace {

// The most requests of one loop that wait to have their path checked. The limit leaves the room for
// waiting requests to those of the API server.
constexpr long kMostUnknownPaths = 100;

std::string_view PathOfRequest(const HttpRequest& request) {
  return request.target.substr(0, request.target.find('?'));
}

Review BeginReview(const HttpRequest& request, Time begun) {
  // A tenth of the API server's timeout, which is 30 s at most, is left for the way back.
  const std::chrono::nanoseconds timeout = std::min<std::chrono::nanoseconds>(
      webhooks::TimeoutOf(request.target).value_or(std::chrono::seconds(10)),
      std::chrono::seconds(30));
  Review review;
  review.begun = begun;
  review.deadline = begun + (timeout - timeout / 10);
  return review;
}

}  // namespace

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
  const Time now = std::chrono::steady_clock::now();
  if (state_.paths == nullptr || state_.paths->IsKnown(PathOfRequest(request)))
    return AnswerReview(request, now, cpu_start, answer);
  if (unknown_paths_.use_count() > kMostUnknownPaths) {
    answer = RefusePath(request, 503, telemetry::Refusal::kKey,
                        "too many requests with unknown paths are waiting\n");
    return nullptr;
  }
  auto job = std::make_shared<Job>(request, BeginReview(request, now), wake_);
  job->path_round = state_.paths->AskForRound();
  job->place = unknown_paths_;
  return job;
}

void Handler::ResumeUnknownPath(std::shared_ptr<Job>& job) {
  // The round is asked first, so that a path which it has just found is not refused.
  const bool has_finished = state_.paths->HasFinished(job->path_round);
  if (state_.paths->IsKnown(PathOfRequest(job->request))) {
    HttpAnswer answer;
    if (auto next = AnswerReview(job->request, job->review.begun, ThreadCpuTime(), answer)) {
      job = std::move(next);
    } else {
      job->SetAnswer(answer);
    }
    reviewer_.Release();
  } else if (has_finished) {
    job->SetAnswer(RefusePath(job->request, 403, telemetry::Refusal::kKey,
                              "no registered webhook has this path and key\n"));
  } else if (std::chrono::steady_clock::now() >= job->review.deadline) {
    job->SetAnswer(RefusePath(job->request, 503, telemetry::Refusal::kStale,
                              "this replica could not read the webhook configurations in time\n"));
  }
}

HttpAnswer Handler::RefusePath(const HttpRequest& request, int status, telemetry::Refusal reason,
                               std::string_view why) {
  counters_.refusal(reason).Add();
  const std::optional<std::uint64_t> omitted =
      state_.refused_paths.Take(std::chrono::steady_clock::now(), /*is_dry_run=*/false);
  if (omitted) {
    state_.log.Write(
        telemetry::Level::kWarning, "a request is refused because its path has no valid key",
        {{"path",
          base::Shortened(kube::WithoutPathKeys(PathOfRequest(request)), base::kLongestShownPath)},
         {"status", status},
         *omitted == 0 ? telemetry::Fact("omitted", "") : telemetry::Fact("omitted", *omitted),
         {"hint",
          "if an API server calls one of our webhooks, its configurations are out of date, so "
          "restart it. Any other legitimate caller needs a certificate that --client-ca accepts, "
          "or a server without --register"}});
  } else {
    counters_.omitted_lines.Add();
  }
  return PlainAnswer(status, why);
}

std::shared_ptr<Job> Handler::AnswerReview(const HttpRequest& request, Time begun,
                                           std::uint64_t cpu_start, HttpAnswer& answer) {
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
  Review review = BeginReview(request, begun);
  if (reviewer_.Run(*endpoint, request, review, cpu_start, answer) == Reviewer::Step::kAnswered)
    return nullptr;
  // The job goes on in Resume, once its connection has found room for it.
  wake_();
  return std::make_shared<Job>(request, std::move(review), wake_);
}

bool Handler::Resume(std::shared_ptr<Job>& job, bool keep_alive, std::string& out) {
  if (job->path_round != 0) ResumeUnknownPath(job);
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
  if (job->stage == Job::Stage::kWaiting && job->path_round == 0 && reviewer_.CanResume(review)) {
    review.tier == Tier::kLoop ? Advance(job, reviewer_, *state_.workers)
                               : state_.workers->Submit(job);
  }
  if (job->stage != Job::Stage::kAnswered) return false;
  job->answer.keep_alive = keep_alive;
  transport::AppendAnswer(out, job->answer);
  return true;
}

HttpAnswer Handler::AnswerGet(const HttpRequest& request) {
  const std::string_view path = PathOfRequest(request);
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
