#ifndef PORTCULLIS_WEBHOOKS_ENDPOINT_H_
#define PORTCULLIS_WEBHOOKS_ENDPOINT_H_

// What a path of the admission webhook asks for. Portcullis's own paths evaluate the policies of
// every family:
//
//   /admit/validate  /admit/validate/fail  /admit/validate/ignore   whether policies let it in: all
//                                          policies, or those of one failurePolicy
//   /admit/mutate    /admit/mutate/fail    /admit/mutate/ignore     what policies change
//   /admit                                 both, one after the other
//
// Behind each of them may stand names of policies, which are then the only ones:
// `/admit/validate/fail/require-labels/no-latest`. A Route may come before the names. Kyverno's
// paths (webhooks/kyverno.h) are answered as Kyverno answers them.
//
// An endpoint is made for each request: it owns nothing, and parsing takes nothing from the heap.

#include <chrono>
#include <optional>
#include <string_view>

#include "engine/evaluate.h"
#include "policy/common/family.h"
#include "webhooks/kyverno.h"
#include "webhooks/route.h"

namespace portcullis::webhooks {

class Endpoint {
 public:
  // `target` is that of an HTTP request; its query does not matter. Nullopt: nothing is answered
  // here (404). The endpoint looks into `target` as long as it is used.
  static std::optional<Endpoint> Parse(std::string_view target);

  // Null for our own paths.
  const KyvernoEndpoint* kyverno() const { return kyverno_ ? &*kyverno_ : nullptr; }

  // Of our own paths: the part of admission, and whether a policy takes part.
  engine::Part part() const { return part_; }
  bool Concerns(const policy::PolicyInfo& policy) const;
  const std::optional<Route>& route() const { return route_; }
  // The revision of the policies that a replica must have reached before it answers. Empty: any.
  std::string_view revision() const { return revision_; }
  // The policy names that end the path, as "a/b/c".
  std::string_view names() const { return names_; }
  // The failurePolicy that the path names.
  std::optional<bool> fails_open() const { return fails_open_; }
  // The first name behind the path that is that of no policy; empty: there is none.
  std::string_view UnknownName(const engine::PolicySet& set) const;

 private:
  std::optional<KyvernoEndpoint> kyverno_;
  std::optional<Route> route_;
  std::string_view revision_;
  engine::Part part_ = engine::Part::kAll;
  std::optional<bool> fails_open_;  // the failurePolicy of the policies
  std::string_view names_;          // "a/b/c"; empty: all policies
};

// How long the API server waits for the answer, as it says behind the path: `?timeout=10s`.
// Nullopt: it does not say, or nothing that can be read.
std::optional<std::chrono::nanoseconds> TimeoutOf(std::string_view target);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_ENDPOINT_H_
