#ifndef PORTCULLIS_LOOKUP_ACCESS_REVIEWS_H_
#define PORTCULLIS_LOOKUP_ACCESS_REVIEWS_H_

// "May this user do this?", answered by the API server (SubjectAccessReview), for policies that use
// `authorizer`.
//
// No answer outlives its request, so a revoked permission counts at once. An account that may not
// ask gets answers from the roles that are watched.

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "provider/providers.h"
#include "telemetry/log.h"

namespace portcullis::lookup {

// The SubjectAccessReview that asks it, as JSON. Equal for equal questions.
std::string AccessReviewText(const provider::AuthorizationRequest& request);

inline constexpr std::string_view kAccessReviewPath =
    "/apis/authorization.k8s.io/v1/subjectaccessreviews";

// Answers a SubjectAccessReview that a policy creates: the review with its status.
provider::Lookup AnswerAccessReview(const doc::Value& review,
                                    const provider::Authorizer& authorizer, base::Arena& arena);

struct AccessAnswer {
  enum class State : std::uint8_t {
    kUnknown,    // nobody has asked yet
    kDecided,    // see `decision`
    kForbidden,  // we may not ask
    kFailed,     // the API server has a problem
  };
  State state = State::kUnknown;
  provider::AuthorizationDecision decision = {};
};

// Counts the answers. Thread-safe.
class AccessReviews {
 public:
  explicit AccessReviews(telemetry::Log& log) : log_(log) {}

  // Also warns when the API server begins to refuse the reviews.
  void Count(const AccessAnswer& answer);
  // How many answers there were so far.
  std::uint64_t count(AccessAnswer::State state) const {
    return counts_[static_cast<std::size_t>(state)].load(std::memory_order_relaxed);
  }

  // What the server says to a question; `status` is that of HTTP, 0 when there is no answer.
  static AccessAnswer ReadAnswer(int status, std::string_view body);

 private:
  telemetry::Log& log_;
  std::array<std::atomic<std::uint64_t>, 4> counts_{};  // by AccessAnswer::State
  std::atomic<bool> told_forbidden_ = false;
};

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_ACCESS_REVIEWS_H_
