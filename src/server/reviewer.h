#ifndef PORTCULLIS_SERVER_REVIEWER_H_
#define PORTCULLIS_SERVER_REVIEWER_H_

// Evaluates an admission request until it has a verdict, cannot get one, or must wait. The reviewer
// counts and logs the result, and does no other I/O. Each event loop and each worker has its own
// reviewer.

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "server/attempt.h"
#include "transport/http.h"

namespace portcullis::server {

class Reviewer {
 public:
  enum class Step : std::uint8_t {
    kAnswered,
    kWaits,     // the request waits for the API server; run it again once CanResume() is true
    kOutgrown,  // the request exceeded its tier; run it again in the new Review::tier
  };

  // `thread` is the index of this thread's counters in ServerState::loops.
  Reviewer(ServerState& state, std::size_t thread)
      : state_(state),
        thread_(thread),
        counters_(*state.loops[thread]),
        subscription_(state.publisher) {}

  // Evaluates the request, which requires that policies have been loaded. `answer` is valid until
  // Release(). `cpu_start` is the value of ThreadCpuTime() when the work began.
  Step Run(const webhooks::Endpoint& endpoint, const transport::HttpRequest& request,
           Review& review, std::uint64_t cpu_start, transport::HttpAnswer& answer);
  bool CanResume(const Review& review) const;
  // Counts and returns an HTTP error, after which the webhook's failurePolicy decides about the
  // request.
  transport::HttpAnswer NoVerdict(telemetry::Refusal reason, std::string_view why);
  // Frees the memory of the last Run.
  void Release();

  // Returns the current generation of policies, and releases any older one that this reviewer
  // holds.
  const Generation* Current() { return subscription_.Get(); }

 private:
  bool IsBehind(const webhooks::Endpoint& endpoint, Review& review);
  Step Evaluate(const Attempt::Inputs& inputs, const transport::HttpRequest& request,
                transport::HttpAnswer& answer);
  transport::HttpAnswer Conclude(const Attempt::Inputs& inputs, const Attempt& attempt,
                                 const webhooks::Reply& reply, std::string_view traceparent);
  Step Record(const Attempt::Inputs& inputs, const webhooks::Reply& reply,
              std::string_view traceparent, transport::HttpAnswer& answer);
  std::string_view ReportUndecided(const policy::PolicyInfo& policy, const std::string& why,
                                   const webhooks::Reply& reply, std::string_view traceparent);
  void Count(const Generation& generation, const webhooks::Reply& reply,
             std::string_view traceparent);
  void LogResult(const webhooks::Reply& reply, const policy::ResultRow& row,
                 std::string_view traceparent);

  ServerState& state_;
  const std::size_t thread_;
  telemetry::LoopCounters& counters_;
  Subscription subscription_;
  base::Arena arena_;
  input::SecretMask secrets_;
  std::vector<background::PolicyTime> times_;
  TenantShares shares_;  // used only on an event loop
  std::uint64_t runs_ = 0;
};

transport::HttpAnswer PlainAnswer(int status, std::string_view text);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_REVIEWER_H_
