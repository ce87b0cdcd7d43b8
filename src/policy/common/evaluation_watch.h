#ifndef PORTCULLIS_POLICY_COMMON_EVALUATION_WATCH_H_
#define PORTCULLIS_POLICY_COMMON_EVALUATION_WATCH_H_

// Knows which request and policy a thread is evaluating, so that a bug in Portcullis can be traced
// to them: a crash, or a value that was read as the wrong type (doc/wrong_tag.h).
//
// A watch lives on the stack for one evaluation, and borrows its arguments.

#include <algorithm>
#include <cstdint>
#include <span>
#include <utility>

#include "base/arena.h"
#include "doc/wrong_tag.h"
#include "match/request.h"

namespace portcullis::policy {

struct PolicyInfo;

class EvaluationWatch {
 public:
  EvaluationWatch(const match::AdmissionRequest& request, base::Arena& arena)
      : request_(request), misread_by_(base::ArenaAllocator<const PolicyInfo*>(arena)) {
    Innermost() = this;
  }
  ~EvaluationWatch() { Innermost() = outer_; }
  EvaluationWatch(const EvaluationWatch&) = delete;
  EvaluationWatch& operator=(const EvaluationWatch&) = delete;

  // Returns this thread's innermost watch, or null outside an evaluation. A signal handler may call
  // this.
  static EvaluationWatch* OfThisThread() { return Innermost(); }

  // Records that the thread now works on the policy `next`, or on no policy if that is null.
  void SetPolicy(const PolicyInfo* next) {
    const std::uint64_t reads = doc::WrongTagReads();
    if (std::exchange(wrong_tag_reads_, reads) != reads &&
        std::ranges::count(misread_by_, policy_) == 0)
      misread_by_.push_back(policy_);
    policy_ = next;
  }

  const match::AdmissionRequest& request() const { return request_; }
  const PolicyInfo* policy() const { return policy_; }
  // Returns the policies during which a value was read as the wrong type, up to the last SetPolicy.
  // A null entry stands for the work between policies.
  std::span<const PolicyInfo* const> misread_by() const { return misread_by_; }

 private:
  static EvaluationWatch*& Innermost() {
    thread_local EvaluationWatch* watch = nullptr;
    return watch;
  }

  EvaluationWatch* const outer_ = Innermost();
  const match::AdmissionRequest& request_;
  const PolicyInfo* policy_ = nullptr;
  std::uint64_t wrong_tag_reads_ = doc::WrongTagReads();
  base::ArenaVector<const PolicyInfo*> misread_by_;
};

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_EVALUATION_WATCH_H_
