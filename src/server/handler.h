#ifndef PORTCULLIS_SERVER_HANDLER_H_
#define PORTCULLIS_SERVER_HANDLER_H_

// From an HTTP request to the text of its answer (docs/server.md):
//
//   POST /admit/... and Kyverno's paths    AdmissionReviews (webhooks/endpoint.h)
//   GET  /livez /health/liveness           the process works
//   GET  /readyz /health/readiness         policies are loaded; `?verbose` lists problems
//   GET  /metrics                          counters in the format of Prometheus
//
// No I/O. One Handler for each loop, used by its thread; what they share is in ServerState.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "server/overload.h"
#include "server/workers.h"

namespace portcullis::server {

class Handler {
 public:
  // `max_wait` is that of the OverloadGuard. Other threads call `wake` when a job can go on.
  Handler(ServerState& state, std::size_t loop, std::chrono::nanoseconds max_wait,
          std::function<void()> wake)
      : state_(state),
        counters_(*state.loops[loop]),
        reviewer_(state, loop),
        guard_(static_cast<std::uint64_t>(max_wait.count())),
        wake_(std::move(wake)) {}

  // The loop has looked what has come, and this took `slept`.
  void BeginTurn(std::chrono::nanoseconds slept) {
    guard_.BeginTurn(static_cast<std::uint64_t>(slept.count()));
  }
  // Appends the answer to `out`, or returns a job for Resume.
  std::shared_ptr<Job> Answer(const transport::HttpRequest& request, bool keep_alive,
                              std::string& out);
  // Continues the job as far as possible. True: its answer was appended to `out`.
  // Resume may replace `job` with another job that continues the same request.
  bool Resume(std::shared_ptr<Job>& job, bool keep_alive, std::string& out);
  // Looks at what was published, so that policies that nobody needs any more can go.
  void Refresh() { reviewer_.Current(); }

 private:
  transport::HttpAnswer AnswerGet(const transport::HttpRequest& request);
  std::shared_ptr<Job> AnswerPost(const transport::HttpRequest& request, std::uint64_t cpu_start,
                                  transport::HttpAnswer& answer);
  // Answers a caller that may post reviews. `begun` is when the request arrived.
  std::shared_ptr<Job> AnswerReview(const transport::HttpRequest& request, Time begun,
                                    std::uint64_t cpu_start, transport::HttpAnswer& answer);
  // Continues a job whose path was not known.
  void ResumeUnknownPath(std::shared_ptr<Job>& job);
  // Counts, logs and returns the refusal of a request whose path is not known.
  transport::HttpAnswer RefusePath(const transport::HttpRequest& request, int status,
                                   telemetry::Refusal reason, std::string_view why);

  ServerState& state_;
  telemetry::LoopCounters& counters_;
  Reviewer reviewer_;
  OverloadGuard guard_;
  const std::function<void()> wake_;
  // Each job that waits with an unknown path holds a copy of this pointer (Job::place), so
  // use_count() is one more than the number of such jobs.
  const std::shared_ptr<void> unknown_paths_ = std::make_shared<bool>();
  std::string text_;  // of an answer that is made here
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_HANDLER_H_
