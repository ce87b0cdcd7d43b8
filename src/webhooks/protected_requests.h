#ifndef PORTCULLIS_WEBHOOKS_PROTECTED_REQUESTS_H_
#define PORTCULLIS_WEBHOOKS_PROTECTED_REQUESTS_H_

// Requests that wildcard rules leave alone, because denying them breaks authentication, hides what
// went wrong, or makes a policy impossible to repair. Pure functions.

#include <cstdint>
#include <span>
#include <string>

#include "absl/container/flat_hash_map.h"
#include "match/request.h"
#include "webhooks/needs.h"

namespace portcullis::webhooks {

// Bits of a set.
enum Protected : std::uint8_t {
  kReviews = 1,  // token and access reviews
  kEvents = 2,
  kPolicyChanges = 4,  // UPDATE and DELETE of Kyverno policies
};

// The class of the request, or 0.
unsigned ProtectedClassOf(const match::AdmissionRequest& request);

struct ProtectedUse {
  unsigned matched = 0;  // classes that the rules reach
  unsigned named = 0;    // those of them whose resource or API group is spelled out
};
ProtectedUse ProtectedUseOf(std::span<const match::Rule> rules);

// A match condition that holds for requests of any of these classes.
std::string ProtectedCondition(unsigned classes);

// Tells which policies a request is kept from, so that none can lock the cluster out
// (docs/reference/server-guarantees.md, "No lock-out"). Immutable; it borrows the policies.
class Protections {
 public:
  // What matters about one request. The default is kept from no policy.
  struct Request {
    unsigned protected_class = 0;
    // The policy that the request changes, if that itself restricts changes of policies.
    const policy::PolicyInfo* guard = nullptr;
    bool is_by_node = false;
  };

  explicit Protections(std::span<const PolicyNeed> needs = {});

  Request Classify(const match::AdmissionRequest& request) const;
  bool KeepsFrom(const policy::PolicyInfo& policy, const Request& request) const;

 private:
  struct Traits {
    unsigned named = 0;  // as in ProtectedUse
    bool skips_nodes = false;
  };

  const policy::PolicyInfo* FindGuard(const match::AdmissionRequest& request) const;

  absl::flat_hash_map<const policy::PolicyInfo*, Traits> traits_;
};

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_PROTECTED_REQUESTS_H_
