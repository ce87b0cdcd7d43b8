#ifndef PORTCULLIS_WEBHOOKS_KYVERNO_H_
#define PORTCULLIS_WEBHOOKS_KYVERNO_H_

// Kyverno's webhook endpoints (docs/spec/cli-and-server.md 3.2), so that the webhook configurations
// of a Kyverno installation can be pointed at Portcullis unchanged:
//
//   /validate  /validate/fail  /validate/ignore  classic policies: all, or those of a failurePolicy
//   /mutate    /mutate/fail    /mutate/ignore    the same, what they change
//   /validate/fail/finegrained/[NAMESPACE/]NAME  one classic policy
//   /vpol/NAME...  /nvpol/NAMESPACE/NAME...      ValidatingPolicies, by name
//   /mpol/NAME...  /nmpol/NAMESPACE/NAME...      MutatingPolicies, by name
//   /gpol/NAME...  /ivpol/{validate,mutate}/NAME... and their namespaced twins
//   /policyvalidate  /policymutate               writes of policies
//   /policyvalidate/detailed                     ours: stricter, and with hints (write_checks.h)
//   /exceptionvalidate  /celexception/validate   writes of PolicyExceptions
//   /globalcontextvalidate                       writes of GlobalContextEntries
//   /verifyttl                                   the label that gives an object a time to live
//   /verifymutate                                Kyverno's own heartbeat
//   /protect-generation-labels[-namespaced]      ours: the server decides (label_protection.h)
//
// An endpoint chooses policies and a part of admission; the engine does the rest. Pure functions,
// thread-safe. An endpoint looks into the path that it was made from and owns nothing.

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "engine/evaluate.h"
#include "engine/snapshot.h"

namespace portcullis::webhooks {

class KyvernoEndpoint {
 public:
  // Nullopt: no endpoint of this path is answered here.
  static std::optional<KyvernoEndpoint> Parse(std::string_view path);

  // Answers a request that was posted to the endpoint. The endpoint chooses the policies and the
  // part of admission; `options` say the rest. Values of the answer live in `arena`, in the request
  // and in the snapshot. Error: nothing is known about what was written.
  base::Result<engine::Answer> Answer(const engine::Snapshot& snapshot,
                                      match::AdmissionRequest& request, engine::Options options,
                                      base::Arena& arena) const;
  // The reason why a review cannot be read, as Kyverno words it at this endpoint.
  base::Error Unreadable(base::Error error) const;

  // Policies give the answer. Otherwise it is about the write of one.
  bool asks_policies() const { return work_ == Work::kNamed || work_ == Work::kClassic; }
  // It is the endpoint that the server registers for writes of policies.
  bool is_detailed() const { return work_ == Work::kDetailedWrites; }
  bool checks_ttl() const { return work_ == Work::kTimeToLive; }
  bool protects_labels() const { return work_ == Work::kLabels || protects_namespaced_labels(); }
  bool protects_namespaced_labels() const { return work_ == Work::kNamespacedLabels; }
  // The path should name policies and does not.
  bool names_nothing() const;

 private:
  enum class Work : std::uint8_t {
    kNamed,    // policies that the path names
    kClassic,  // classic policies
    kPolicyWrites,
    kExceptionWrites,
    kDetailedWrites,
    kNothing,  // allowed as it is
    kHeartbeat,
    kTimeToLive,
    kLabels,
    kNamespacedLabels,
  };

  static std::optional<KyvernoEndpoint> ParseClassic(bool mutate, std::string_view rest);
  bool Concerns(const policy::PolicyInfo& policy) const;
  bool ConcernsClassic(const policy::PolicyInfo& policy) const;

  Work work_ = Work::kNamed;
  engine::Part part_ = engine::Part::kAll;
  std::string_view kind_;           // of the policies
  std::string_view names_;          // that the path lists: "a/b/c"
  std::string_view ns_;             // of a classic policy that the path names
  std::optional<bool> fails_open_;  // the failurePolicy of classic policies
};

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_KYVERNO_H_
