#ifndef PORTCULLIS_ANALYSIS_FAILURE_POLICY_H_
#define PORTCULLIS_ANALYSIS_FAILURE_POLICY_H_

// Decides whether a GeneratingPolicy rejects a request that Portcullis cannot record
// (docs/reference/controller-reference/triggers.md). That kind has no `failurePolicy` field, so the
// annotation portcullis/failure-policy takes its place.
//
// Without the annotation, the failure policy is Ignore, with one exception. Only the request shows
// who has created a Namespace, so a policy that binds the creator can never make up for a missed
// request. A policy that reads the requester therefore fails closed for the creation of Namespaces
// and of the custom resources that it names. It does not for other requests, because match
// conditions do not narrow its webhook: an outage would stop all Pods or Leases, or the removal of
// finalizers. The functions are pure.

#include <span>
#include <vector>

#include "analysis/analysis.h"
#include "doc/value.h"
#include "match/request.h"

namespace portcullis::analysis {

// Resource rules, sorted by the failure policy of the requests that they match.
struct RulesByFailurePolicy {
  std::vector<match::Rule> fail;
  std::vector<match::Rule> ignore;
};

// Divides `rules`, which are resource rules of the GeneratingPolicy `policy`. If
// `guards_creations` is true, the exception above applies. Set it if the policy reads the
// requester, unless the server runs with --kyverno-compat or --ignore-failures.
RulesByFailurePolicy SplitByFailurePolicy(const doc::Value& policy,
                                          std::span<const match::Rule> rules,
                                          bool guards_creations);

// Divides all resource rules of a GeneratingPolicy, without regard to its exceptions. The result is
// empty for other rules, and for a policy that is switched off at admission. `defaults_to_ignore`
// is true for a server with --kyverno-compat or --ignore-failures.
RulesByFailurePolicy SplitByFailurePolicy(const Rule& rule, bool defaults_to_ignore);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_FAILURE_POLICY_H_
