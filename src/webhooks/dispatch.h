#ifndef PORTCULLIS_WEBHOOKS_DISPATCH_H_
#define PORTCULLIS_WEBHOOKS_DISPATCH_H_

// The API server's side of webhooks: which hooks a request meets, in which order, what each sees of
// the changes of those before it, and what becomes of the request
// (docs/spec/kubernetes-admission.md 4.2 to 4.9).
//
// Webhook configurations are a family like those of policies, so that `engine::Evaluate` has the
// one order of a request: mutating policies, mutating hooks, the same once more if the object
// changed, validating policies, validating hooks. Only those who have a HookServer to answer the
// calls give this family to their set:
//
//   world::Options options;
//   options.more_policies = [&] { return webhooks::NewHookLoader(server); };

#include <memory>

#include "match/match_resources.h"
#include "policy/common/activation.h"
#include "policy/common/context.h"
#include "policy/common/family.h"
#include "webhooks/exchange.h"
#include "webhooks/hook.h"

namespace portcullis::webhooks {

// `server` is borrowed by the loader and by the sets that it makes. These then serve one request at
// a time.
std::unique_ptr<policy::FamilyLoader> NewHookLoader(HookServer& server);

// Whether the hook is asked about a request, and why not.
struct HookMatch {
  enum class State : std::uint8_t {
    kAsked,
    kOther,      // rules or selectors do not match
    kCondition,  // a match condition is false, or failed under failurePolicy Ignore
    kError,      // it cannot be decided: `refusal` ends the request
  };
  State state = State::kOther;
  match::MatchResult match;
  policy::Status refusal;
  policy::ConditionsResult conditions;
};

// `context.request.object` is the object as hooks before this one left it, in the version `kind`.
HookMatch MatchHook(const Hook& hook, const match::GroupVersionKind& kind,
                    policy::RequestContext& context);

// The kinds about which webhooks are never asked (1.3).
bool ExemptFromHooks(const match::AdmissionRequest& request);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_DISPATCH_H_
