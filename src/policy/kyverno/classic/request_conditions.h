#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_REQUEST_CONDITIONS_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_REQUEST_CONDITIONS_H_

// `spec.webhookConfiguration.matchConditions`: which requests a policy is about, in CEL, as an API
// server evaluates them before it asks a webhook (docs/spec/kyverno-classic.md 2, 3.1).
//
//   matchConditions:
//   - {name: by-people, expression: "!request.userInfo.username.startsWith('system:')"}
//
// Compiled when its policy is loaded, never changes and is shared by threads.

#include "doc/value.h"
#include "policy/common/context.h"
#include "policy/common/field_errors.h"
#include "policy/native/common/core.h"
#include "policy/native/common/invocation.h"

namespace portcullis::policy::kyverno::classic {

// The request as expressions inside of classic policies see it. A Namespace that does not exist has
// its name and nothing else.
native::MatchedView ViewOf(const match::MatchResult& match, RequestContext& context);

class RequestConditions {
 public:
  // None: every request passes.
  RequestConditions() = default;
  // Of the spec of a policy. Kyverno refuses a policy with one that does not compile.
  static RequestConditions Compile(const doc::Value& spec, FieldErrors& errors);

  ConditionsResult Evaluate(RequestContext& context) const;
  bool empty() const { return core_.match_conditions.empty(); }
  Reads reads() const { return ReadsOf(core_.match_conditions); }

 private:
  native::PolicyCore core_;  // of which only the conditions are used
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_REQUEST_CONDITIONS_H_
