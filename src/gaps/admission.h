#ifndef PORTCULLIS_GAPS_ADMISSION_H_
#define PORTCULLIS_GAPS_ADMISSION_H_

// Sends requests through the policies of one test as an API server would: with its defaults, then
// through all mutations, and then to one validating policy at a time. One thread.

#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "base/arena.h"
#include "engine/manifest.h"
#include "engine/snapshot.h"
#include "policy/common/family.h"

namespace portcullis::gaps {

// A request after the mutating phase.
struct MutatedRequest {
  match::AdmissionRequest request;
  bool is_changed = false;
  std::string problem;  // why nobody can tell what the mutations make of it; usually empty
};

struct Decision {
  enum class Kind : std::uint8_t {
    kAdmitted,
    kFailed,  // also if the policy only audits or warns
    kExempt,
    kUnknown,  // because of an error or a call
  };
  Kind kind = Kind::kAdmitted;
  std::string problem = {};  // with kUnknown
  // The first failed result, if `kind` is kFailed. It is valid until Admission::Reset.
  policy::ResultRow failure = {};
};

class Admission {
 public:
  // All are borrowed. `providers` must not contact anything. `callers` are the policies that call a
  // registry or a service: a test's answers are for its own objects, so their results are unknown.
  Admission(const engine::Snapshot& snapshot, const provider::Providers& providers,
            const engine::RequestFacts& user, const std::set<const policy::PolicyInfo*>& callers)
      : snapshot_(snapshot), providers_(providers), user_(user), callers_(callers) {}

  // Frees all that the other functions have returned.
  void Reset() { arena_.Reset(); }

  MutatedRequest Create(const doc::Value& object);
  // The same without the mutations, for an object that has had them.
  MutatedRequest CreateUnchanged(const doc::Value& object);
  // The object as the API server stores it.
  doc::Value Stored(const doc::Value& object);
  // The request that changes `stored` to `changed`. Both are whole objects, also for `scale`.
  MutatedRequest Update(const doc::Value& stored, const doc::Value& changed,
                        std::string_view subresource);

  Decision Decide(const MutatedRequest& mutated, const policy::PolicyInfo& policy);

  // Why the API server would not create the object. Empty if it would.
  std::string WhyInvalid(const doc::Value& object);

 private:
  MutatedRequest Mutate(MutatedRequest out);
  engine::Answer Evaluate(const match::AdmissionRequest& request, engine::Options options);
  std::string ProblemIn(const engine::Answer& answer) const;
  doc::Value ScaleOf(const doc::Value& workload);

  const engine::Snapshot& snapshot_;
  const provider::Providers& providers_;
  const engine::RequestFacts& user_;
  const std::set<const policy::PolicyInfo*>& callers_;
  base::Arena arena_;
};

}  // namespace portcullis::gaps

#endif  // PORTCULLIS_GAPS_ADMISSION_H_
