#ifndef PORTCULLIS_WEBHOOKS_PLAN_H_
#define PORTCULLIS_WEBHOOKS_PLAN_H_

// Divides policies among webhooks, so that a request makes few calls and no policy can harm
// another. docs/internals/server-internals.md has the rules, and grouping.h applies them to the
// policies of one phase.
//
// The API server reinvokes a webhook after any later change, even one by our own webhooks. So only
// the last webhook that a request reaches may ask for reinvocation, and mutations have up to three
// phases:
//
//   once     policies that must not be repeated, and those that precede one of them
//   repeated the other policies, if one webhook can run them all
//   again    the second run of the policies in `once` that ask for it (second_call.h)
//
// All functions are pure.

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "schema/schema.h"
#include "webhooks/grouping.h"
#include "webhooks/needs.h"

namespace portcullis::webhooks {

// Returns the webhooks for the policies. Mutating webhooks come first, in the order in which they
// must be called. The result points into `needs`.
std::vector<HookPlan> PlanHooks(std::span<const PolicyNeed> needs, const PlanOptions& options,
                                const schema::TypeTable& types);

// Returns the timeout in seconds for a cluster-wide `Ignore` webhook whose policies set none. It is
// at most `usual`, and so short that a request is admitted within 25 seconds if no such webhook
// answers. The webhooks of namespaced policies are not counted.
int TimeoutUnderIgnore(std::span<const HookPlan> hooks, int usual);

// Returns the document's contribution to a webhook's revision. It does not depend on the API
// version in which a replica has read the document.
std::string RevisionDigest(const doc::Value& document);

// Sets each webhook's revision, a digest of its policies and of `attached`. Those are the documents
// that change what policies do: exceptions and bindings. A caller that caches each RevisionDigest
// can supply them through `digest_of`.
void PinHooks(std::vector<HookPlan>& hooks, std::span<const doc::Value> attached,
              const std::function<std::string(const doc::Value&)>& digest_of = RevisionDigest);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_PLAN_H_
