#ifndef PORTCULLIS_WEBHOOKS_PLAN_H_
#define PORTCULLIS_WEBHOOKS_PLAN_H_

// Divides policies among webhooks, so that a request makes few calls and no policy can harm
// another. docs/internals/server-internals.md has the rules; grouping.h applies them to the
// policies of one phase.
//
// Mutations have up to three phases. The API server reinvokes a webhook after any later change,
// also one of ours, so only the last webhook that a request meets may ask for that:
//
//   once     policies that must not be repeated, and those that precede one of them
//   repeated the other policies, if one webhook can run them all
//   again    the second run of those in `once` that want one (second_call.h)
//
// Pure functions.

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "schema/schema.h"
#include "webhooks/grouping.h"
#include "webhooks/needs.h"

namespace portcullis::webhooks {

// Mutating webhooks first, in the order in which they must be called. They borrow from `needs`.
std::vector<HookPlan> PlanHooks(std::span<const PolicyNeed> needs, const PlanOptions& options,
                                const schema::TypeTable& types);

// The timeout of a cluster-wide Ignore webhook whose policies set none. It is at most `usual`, and
// so short that a request is admitted within 25 seconds if no such webhook answers. The webhooks of
// tenants do not count.
int TimeoutUnderIgnore(std::span<const HookPlan> hooks, int usual);

// What a document adds to a revision. It does not depend on the API version in which a replica has
// read the document.
std::string RevisionDigest(const doc::Value& document);

// Sets the revisions. `attached` are the documents that change what policies do: exceptions and
// bindings. A caller that remembers each RevisionDigest passes them through `digest_of`.
void PinHooks(std::vector<HookPlan>& hooks, std::span<const doc::Value> attached,
              const std::function<std::string(const doc::Value&)>& digest_of = RevisionDigest);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_PLAN_H_
