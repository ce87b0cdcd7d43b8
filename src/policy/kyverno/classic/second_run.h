#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_SECOND_RUN_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_SECOND_RUN_H_

// Runs mutate rules a second time, after a later mutation may have changed the object
// (docs/reference/server-guarantees/isolation.md). Only the request's thread uses this code.

#include <cstdint>
#include <memory>
#include <span>

#include "policy/common/family.h"
#include "policy/kyverno/classic/policy.h"

namespace portcullis::policy::kyverno::classic {

// Applies the mutate rules of the `candidates` again, except for rules that are not idempotent. If
// the remaining rules together still change the object in the fourth round, the object is left
// unchanged. It never denies the request.
void MutateAgain(std::span<const std::unique_ptr<Policy>> policies,
                 std::span<const std::uint32_t> candidates, Context& variables,
                 RequestContext& context, Verdict& verdict);

// Detaches the request's observers during its lifetime, if `hides` is true. That keeps a second run
// out of traces and explanations, which already show the first.
class Unobserved {
 public:
  Unobserved(RequestContext& context, bool hides)
      : context_(context), observer_(context.observer), silences_(context.silences) {
    if (!hides) return;
    context.observer = nullptr;
    context.silences = nullptr;
  }
  ~Unobserved() {
    context_.observer = observer_;
    context_.silences = silences_;
  }
  Unobserved(const Unobserved&) = delete;
  Unobserved& operator=(const Unobserved&) = delete;

 private:
  RequestContext& context_;
  ExpressionObserver* const observer_;
  SilenceObserver* const silences_;
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_SECOND_RUN_H_
