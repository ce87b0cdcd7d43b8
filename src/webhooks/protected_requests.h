#ifndef PORTCULLIS_WEBHOOKS_PROTECTED_REQUESTS_H_
#define PORTCULLIS_WEBHOOKS_PROTECTED_REQUESTS_H_

// Defines the protected requests: token and access reviews, Events, and updates and deletions of
// Kyverno policies. A policy sees them only if its rules name their resource or API group, and not
// through a mere wildcard. Denying them would break authentication, hide what went wrong, or make a
// policy impossible to repair. All functions are pure.

#include <cstdint>
#include <span>
#include <string>

#include "absl/container/flat_hash_map.h"
#include "match/request.h"
#include "webhooks/needs.h"

namespace portcullis::webhooks {

// The classes of protected requests. They are bits, so that they can be combined into a set.
enum Protected : std::uint8_t {
  kReviews = 1,  // token and access reviews
  kEvents = 2,
  kPolicyChanges = 4,  // UPDATE and DELETE of Kyverno policies
};

// Returns the request's Protected class, or 0 if it is not protected.
unsigned ProtectedClassOf(const match::AdmissionRequest& request);

// Says which classes of protected requests a policy's resource rules match. Each field holds
// Protected bits.
struct ProtectedUse {
  unsigned matched = 0;  // the Protected classes that the rules match
  unsigned named = 0;    // the classes whose resource or API group the rules name
};
ProtectedUse ProtectedUseOf(std::span<const match::Rule> rules);

// Returns a CEL match condition that is true for requests of any of these Protected classes.
std::string ProtectedCondition(unsigned classes);

// Decides which policies must not see a request, so that no policy can lock users out of the
// cluster (docs/reference/server-guarantees/lock-out.md). It is immutable, and borrows the
// policies.
class Protections {
 public:
  // The properties of one request that matter here. With the default values, every policy sees the
  // request.
  struct Request {
    unsigned protected_class = 0;
    // The policy that the request changes, if that policy is a guard: one whose own rules name
    // Kyverno policies, so that it can restrict changes to them. Otherwise it is null.
    const policy::PolicyInfo* guard = nullptr;
    bool is_by_node = false;
  };

  // `needs` says for each policy which requests it matches.
  explicit Protections(std::span<const PolicyNeed> needs = {});

  Request Classify(const match::AdmissionRequest& request) const;
  // Returns true if the policy must not see the request.
  bool KeepsFrom(const policy::PolicyInfo& policy, const Request& request) const;

 private:
  struct Traits {
    unsigned named = 0;  // see ProtectedUse::named
    bool skips_nodes = false;
  };

  // Returns the value for Request::guard.
  const policy::PolicyInfo* FindGuard(const match::AdmissionRequest& request) const;

  absl::flat_hash_map<const policy::PolicyInfo*, Traits> traits_;
};

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_PROTECTED_REQUESTS_H_
