#ifndef PORTCULLIS_SERVER_REVIEWER_H_
#define PORTCULLIS_SERVER_REVIEWER_H_

// Evaluates an admission request until there is a verdict, there can be none, or the request must
// wait. Counts and logs the result. No I/O; one for each loop and each worker.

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
    kWaits,     // for the API server: run it again once CanResume
    kOutgrown,  // run it again in the tier that it names now
  };

  // `thread` is the index of its counters.
  Reviewer(ServerState& state, std::size_t thread)
      : state_(state),
        thread_(thread),
        counters_(*state.loops[thread]),
        subscription_(state.publisher) {}

  // Policies must be loaded. `answer` is valid until Release. `cpu_start` is ThreadCpuTime().
  Step Run(const webhooks::Endpoint& endpoint, const transport::HttpRequest& request,
           Review& review, std::uint64_t cpu_start, transport::HttpAnswer& answer);
  bool CanResume(const Review& review) const;
  // An HTTP error, after which the caller's failurePolicy decides.
  transport::HttpAnswer NoVerdict(telemetry::Refusal reason, std::string_view why);
  // Frees the memory of the last Run.
  void Release();

  // Also lets go of older generations.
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
  std::uint64_t runs_ = 0;
};

transport::HttpAnswer PlainAnswer(int status, std::string_view text);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_REVIEWER_H_
