#ifndef PORTCULLIS_WEBHOOKS_NEEDS_H_
#define PORTCULLIS_WEBHOOKS_NEEDS_H_

// Which requests the policies of a snapshot are about, and what they ask of their webhooks. Pure.

#include <functional>
#include <memory>
#include <vector>

#include "base/arena.h"
#include "engine/snapshot.h"
#include "input/document.h"
#include "match/request.h"
#include "policy/common/family.h"
#include "webhooks/rule_list.h"

namespace portcullis::webhooks {

// What the API server can check before it calls a webhook. Null: nothing.
struct HookFilter {
  doc::Value namespace_selector;
  doc::Value object_selector;
  doc::Value conditions;
  bool exact = false;  // matchPolicy: Exact
};

struct PolicyNeed {
  const policy::PolicyInfo* policy = nullptr;
  doc::Value document;
  bool mutates = false;
  bool changes = false;  // it mutates more than the digests of images
  bool validates = false;
  bool records = false;          // the requests trigger background work, and are not validated
  bool can_deny = true;          // false: its validations only audit or warn
  bool reinvoke = false;         // it wants to see what later webhooks change
  bool alone = false;            // it gets a webhook of its own
  RuleList rules;                // the requests that it is about, names excepted
  HookFilter filter;             // not validated yet
  int timeout_seconds = 0;       // 0: it does not say
  bool only_new_images = false;  // of its requests, only those that change the image of a Pod
  // For those, if the policy judges them as creations and its own webhook may not get them.
  std::shared_ptr<const PolicyNeed> new_images;
  bool takes_configured_conditions = false;  // those of Kyverno's ConfigMap exempt from it

  int TimeoutOr(int usual) const { return timeout_seconds != 0 ? timeout_seconds : usual; }
  // A wildcard that fails closed leaves alone what kubelets do.
  bool SkipsNodes() const;
};

// Whether the `matchConditions` of Kyverno's ConfigMap exempt requests from the policy. As in
// Kyverno, they do so only for a classic policy without conditions of its own.
bool TakesConfiguredConditions(const policy::PolicyInfo& policy, const doc::Value& spec);

// Whether the policy is switched off at admission.
bool SkipsAdmission(const doc::Value& spec);
// Whether the `spec` of a CEL policy or a binding only audits or warns.
bool NeverDenies(const doc::Value& spec);
// The same for a classic rule.
bool NeverDenies(const doc::Value& spec, const doc::Value& rule);

// The requests of an index entry as resource rules. Unknown kinds are guessed, and added to
// `unknown`.
std::vector<match::Rule> ResourceRulesOf(const policy::PolicyInfo& policy,
                                         const policy::IndexEntry& entry,
                                         const schema::TypeTable& types,
                                         std::vector<std::string>& unknown);

// ResourceRulesOf for many policies. Those that match the same requests share the result.
class ResourceRuleCache {
 public:
  struct Result {
    RuleList rules;
    std::vector<std::string> unknown;
  };

  // `types` is borrowed.
  explicit ResourceRuleCache(const schema::TypeTable& types) : types_(types) {}
  const Result& Get(const policy::PolicyInfo& policy, const policy::IndexEntry& entry);

 private:
  const schema::TypeTable& types_;
  MatchCache<Result> cluster_wide_, namespaced_, in_invalid_namespace_;
};

// The document of a policy; null: there is none.
using DocumentOfPolicy = std::function<const doc::Value*(const policy::PolicyInfo&)>;

// Policies that do nothing at admission are left out, and told in `notes` where that may surprise.
// `attached` includes the bindings. They are in the order of evaluation. Values live in the
// documents of the policies and in the snapshot.
std::vector<PolicyNeed> NeedsOf(const engine::Snapshot& snapshot,
                                const DocumentOfPolicy& document_of,
                                std::span<const doc::Value> attached, input::Diagnostics& notes,
                                bool notes_idle = true);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_NEEDS_H_
