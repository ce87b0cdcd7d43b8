#ifndef PORTCULLIS_WEBHOOKS_GENERATE_H_
#define PORTCULLIS_WEBHOOKS_GENERATE_H_

// The narrowest webhook configurations under which every request meets the policies that are about
// it.
//
// plan.h divides the policies among webhooks. The webhook must not be why a cluster is down, so
// some namespaces are never seen, and the requests of housekeeping.h and recovery.h never fail
// closed. The result depends on the policies alone and not on their order, and a change of one
// policy changes little of it.

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "schema/schema.h"
#include "webhooks/label_protection.h"
#include "webhooks/plan.h"

namespace portcullis::webhooks {

struct WebhookTarget {
  std::string name = "portcullis";  // of both configurations
  std::string service_namespace;    // empty: `url`
  std::string service_name;
  std::int64_t port = 443;
  std::string url;        // without the path
  std::string ca_bundle;  // base64
  std::vector<std::string> excluded_namespaces;
  int timeout_seconds = 10;
  bool checks_policies = false;   // adds a webhook that rejects invalid policies
  bool checks_ttl = false;        // adds one that warns about invalid TTL labels
  bool generates_native = false;  // native policies may replace webhooks
  bool kyverno_names = false;     // of the webhooks, which denial messages show
  HookFilter filter;              // applies to all webhooks; valid
  doc::Value labels;              // of the configurations: maps of strings, or null
  doc::Value annotations;
  // The user that a server runs as if it registers itself. It adds the webhook of probe.h.
  std::string account = {};
  std::optional<LabelProtection> label_protection = {};
};

// The namespaces that no webhook sees.
std::set<std::string> ExcludedNamespaces(const WebhookTarget& target);

// How the policies are grouped into webhooks for this target.
PlanOptions PlanOptionsOf(const WebhookTarget& target);

// Reads `NAMESPACE/NAME` or `NAMESPACE/NAME:PORT` into `target`; false for other texts.
bool ReadService(std::string_view text, WebhookTarget& target);

// A MutatingWebhookConfiguration, a ValidatingWebhookConfiguration, both, or none. Values live in
// `arena` and in the plans.
std::vector<doc::Value> GenerateConfigurations(std::span<const HookPlan> hooks,
                                               const WebhookTarget& target,
                                               const schema::TypeTable& types, base::Arena& arena);

// The configuration without the match conditions of policies that have one of `expressions`; if
// that is null, without any. The server still evaluates them.
doc::Value WithoutPolicyConditions(const doc::Value& configuration, base::Arena& arena,
                                   const std::set<std::string>* expressions = nullptr);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_GENERATE_H_
