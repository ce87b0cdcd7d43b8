#ifndef PORTCULLIS_GAPS_ADMISSION_H_
#define PORTCULLIS_GAPS_ADMISSION_H_

// Sends requests through the policies of one test as an API server would. It applies the server's
// defaults, then all mutations, and then one validating policy at a time. The class is not
// thread-safe.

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
  // Says why the result of the mutations is unknown. It is empty if the result is known.
  std::string problem;
};

struct Decision {
  enum class Kind : std::uint8_t {
    kAdmitted,
    kFailed,  // the request fails the policy, even if that only audits or warns
    kExempt,
    kUnknown,  // a policy ended in an error, or calls a registry or a service
  };
  Kind kind = Kind::kAdmitted;
  std::string problem = {};  // the reason, if `kind` is kUnknown
  // The first failed result, if `kind` is kFailed. It is valid until Admission::Reset.
  policy::ResultRow failure = {};
};

class Admission {
 public:
  // All arguments are borrowed, and `providers` must not contact anything. `callers` are the
  // policies that call a registry or a service. A test provides answers to such calls only for its
  // own objects, so the results of those policies count as unknown.
  Admission(const engine::Snapshot& snapshot, const provider::Providers& providers,
            const engine::RequestFacts& user, const std::set<const policy::PolicyInfo*>& callers)
      : snapshot_(snapshot), providers_(providers), user_(user), callers_(callers) {}

  // Frees all values that the other functions have returned.
  void Reset() { arena_.Reset(); }

  MutatedRequest Create(const doc::Value& object);
  // Returns the CREATE request without running the mutations, for an object that is already
  // mutated.
  MutatedRequest CreateUnchanged(const doc::Value& object);
  // Returns the object as the API server would store it.
  doc::Value Stored(const doc::Value& object);
  // Returns the UPDATE request that changes `stored` to `changed`. Pass whole objects, also for the
  // subresource `scale`.
  MutatedRequest Update(const doc::Value& stored, const doc::Value& changed,
                        std::string_view subresource);

  Decision Decide(const MutatedRequest& mutated, const policy::PolicyInfo& policy);

  // Returns why the API server would refuse to create the object, or an empty string if it is
  // valid.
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
