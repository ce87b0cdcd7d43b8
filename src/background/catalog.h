#ifndef PORTCULLIS_BACKGROUND_CATALOG_H_
#define PORTCULLIS_BACKGROUND_CATALOG_H_

// The catalog holds what the background controllers need to know about the policies of a snapshot.
// It is immutable. A "trigger" is an object that a generate or mutate-existing rule matches. A
// "classic" policy is a Kyverno ClusterPolicy or Policy.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "analysis/addresses.h"
#include "background/attachment.h"
#include "background/cluster/named_versions.h"
#include "background/generated_kinds.h"
#include "controllers/selection.h"
#include "engine/snapshot.h"
#include "webhooks/needs.h"
#include "world/builder.h"

namespace portcullis::background {

using policy::RuleType;

struct PolicyEntry {
  const policy::PolicyInfo* info = nullptr;
  std::string api_version;
  std::string uid;  // empty for a policy from a file
  std::int64_t generation = 0;
  std::int64_t digest = 0;
  webhooks::RuleList resources;
  // The API versions that the policy names. Policies that match the same resources share this
  // object.
  const NamedVersions* versions = nullptr;
  std::map<std::string, RuleType, std::less<>> rules;  // of a classic policy, as written
  RuleType type = RuleType::kValidate;                 // of a policy that is not classic
  bool is_reported = true;
  bool allows_scans = true;
  // True if the policy enforces some violation, as Kyverno's metrics define that.
  bool denies = false;
  std::string schedule;     // of a cleanup policy
  std::string propagation;  // of a cleanup policy

  // Returns the policy's name as reports show it, such as "shop/no-latest".
  std::string Name() const { return info->ns.empty() ? info->name : info->ns + "/" + info->name; }
  std::string Describe() const { return info->kind + " " + Name(); }
  // Returns the type of the named rule, or nullopt if the policy has no such rule.
  std::optional<RuleType> TypeOf(std::string_view rule) const;
  bool Has(RuleType wanted) const;
  // Returns true if this policy's results of the given type come from scans, and not from requests.
  bool Scans(RuleType wanted) const;
};

// The objects that a `clone` or `cloneList` can read. Each member may have wildcards.
struct SourcePattern {
  std::string kind;
  std::string ns;
  std::string name;
};

enum class RuleKind : std::uint8_t {
  kClassic,  // one of the rules of a ClusterPolicy or Policy
  kCel,      // a whole GeneratingPolicy or MutatingPolicy, so it has no name
};
RuleKind RuleKindOf(std::string_view policy_kind);

// A generate or mutate-existing rule of a policy in the catalog.
struct TriggerRule : policy::FollowUpRule {
  const PolicyEntry* policy = nullptr;
  std::string id;  // RuleId
  RuleKind kind = RuleKind::kClassic;
  std::int64_t digest = 0;
  // The values that `digest` would have with each spelling and value of
  // orphanDownstreamOnPolicyDelete.
  std::vector<std::int64_t> equal_digests;
  std::int64_t match_digest = 0;
  // A hash of all that decides whether a generate rule applies to a trigger.
  std::uint64_t selection_digest = 0;
  // A hash of the classic exceptions that name the rule's policy.
  std::uint64_t exceptions_digest = 0;
  std::vector<match::Rule> resources;
  std::vector<GeneratedKind> generated_kinds;  // resolved only in a Catalog
  std::vector<SourcePattern> source_patterns;  // of a classic rule
  // Where a generate rule can put objects.
  std::vector<analysis::Address> addresses;
  // The paths of the trigger's fields that the conditions of a generate rule read, such as
  // {"metadata", "labels", "team"}. They have no list indexes.
  std::vector<std::vector<std::string>> condition_fields;
  // The selector of the rule's cloneList as JSON. It is set only if the selector is constant and
  // the rule lists nothing else.
  std::string source_selector;
  bool is_random = false;    // it is a generate rule that may call `random`
  bool reads_clock = false;  // it is a generate rule that may read the time
  // True for a classic rule that reads the requester's roles. If only its `match` and `exclude` do,
  // `named_roles` has those that they name. Otherwise that set is empty, and every role matters.
  bool reads_roles = false;
  std::set<std::string> named_roles;
  bool reads_exceptions = false;  // it is a GeneratingPolicy that reads the variable `exceptions`
  // The next five are for generate rules.
  //
  // True if a selector or condition can make an existing trigger begin or cease to match.
  bool has_conditions = false;
  // True if whether the rule applies can depend on the requester or on `oldObject`.
  bool has_request_conditions = false;
  bool reads_operation = false;
  bool names_requester = false;      // the generated objects depend on the requester
  bool is_for_create_alone = false;  // it is classic, and never applies to an update
  bool names_operations = false;     // it is classic, and has `operations` in `match` or `exclude`
  // True if the rule itself could work from a watch alone. An exception or an excluded user may
  // still make it need recorded requests.
  bool could_follow_watch = false;
  // Kyverno fails to list the targets of this MutatingPolicy, or a GeneratingPolicy's triggers.
  bool is_unlisted = false;
  bool has_target_expression = false;  // a MutatingPolicy computes its targets from the trigger
  // The next two fields are set only in a Catalog.
  //
  // True if the policy is cluster-wide and the rule's own text reads the requesting user.
  bool needs_trigger_read = false;
  bool runs_in_background = false;  // Kyverno runs it without a request too

  bool is_cel() const { return kind == RuleKind::kCel; }
  // Returns true if a watch shows all that the rule needs to know about creations and updates.
  bool follows_watch() const {
    return on_requests && on_create && !reads_requester && !reads_old_object;
  }
  // Returns true if the rule runs for each change that a watch shows. Such a change may be a write
  // to a subresource, which must not draw new random values. A synchronized rule runs anyway, and
  // keeps its values.
  bool watches_updates() const { return follows_watch() && (synchronizes || !is_volatile); }
  // Returns true if a synchronized rule needs a request that it has stored for the trigger.
  bool needs_request() const { return reads_requester || reads_old_object; }
  // Returns true if that is the trigger's last matching request, and false if it is the first.
  bool follows_last_request() const { return reads_old_object || !on_create; }
  // Returns true if the rule names `resource`, and its policy may act in the request's namespace.
  bool Covers(const match::AdmissionRequest& request,
              const match::GroupVersionResource& resource) const;
  // Returns true if the version of the rule with the digest `other` does the same for each trigger.
  bool WorksAs(std::int64_t other) const;
  // Returns true if the rule matches DELETE or a subresource. No stored object stands for such a
  // request, so no stored object can show that a generated object is obsolete.
  bool MatchesEvents() const;
  // Returns true if the rule synchronizes what it generates for a CREATE or UPDATE of a whole
  // object. The rule may match other requests too.
  bool FollowsStoredTriggers() const;
  // Returns true if the rule's objects are deleted once nobody wants them.
  bool DeletesObjects() const { return synchronizes && !MatchesEvents(); }
  // Returns true if the webhook must record such a request, so that the leader can run the rule.
  bool NeedsRecord(match::Operation operation, std::string_view subresource) const;
  // Returns true if recording such a request is useful but not required. If the recording fails,
  // the request is admitted, and the rule does not run for it.
  bool WantsRecord(match::Operation operation, std::string_view subresource) const;
  // Returns true if the rule can generate objects of this kind. On other kinds, the rule's labels
  // prove nothing, because any user may write them.
  bool CanGenerate(std::string_view group, std::string_view kind_name) const;
  // Returns true if the rule could generate this object for the trigger, as far as its text tells.
  // A null `trigger` stands for any.
  bool CouldName(const doc::Value& trigger, const ObjectRef& object) const;
  // Returns true if the rule can generate an RBAC role or role binding.
  bool CanGenerateRbac() const;
  // Returns true if the rule named in a result is this rule, or its autogen variant for a Pod
  // controller.
  bool Owns(std::string_view rule) const;
  bool IsEnabled(const controllers::Selection& enabled) const {
    return generates ? enabled.generate : enabled.mutate_existing;
  }
};

// Returns true if the object can be at this address. A null `trigger` stands for any.
bool Fits(const analysis::Address& address, const doc::Value& trigger, const ObjectRef& object);

// Returns the ID of a rule, such as "ClusterPolicy//defaults/add-quota".
std::string RuleId(std::string_view kind, std::string_view ns, std::string_view policy,
                   std::string_view rule);
// Returns the generate and mutate-existing rules of any version of a policy, even a rejected one.
// Their `policy` is null, their `resources` tell only operations and subresources, and the rules of
// a CEL policy count as reading the whole request.
std::vector<TriggerRule> ReadTriggerRules(const doc::Value& policy);

class Catalog {
 public:
  // `snapshot` is what `builder` has built; the builder is not kept. Set `spares_users` if the
  // requests of some users must mutate no targets. Mutate-existing rules then need recorded
  // requests.
  Catalog(world::Builder& builder, std::shared_ptr<const engine::Snapshot> snapshot,
          bool spares_users = false);
  Catalog(const Catalog&) = delete;
  Catalog& operator=(const Catalog&) = delete;

  const engine::Snapshot& snapshot() const { return *snapshot_; }
  const world::DocumentKyvernoContext& files() const { return files_; }
  const std::deque<PolicyEntry>& policies() const { return policies_; }
  // Returns the namespaced policies of `ns`, or the cluster-wide policies if `ns` is empty.
  std::span<const PolicyEntry* const> PoliciesIn(std::string_view ns) const;
  const std::vector<TriggerRule>& rules() const { return rules_; }
  // Returns the rule with this ID, or null if it is not loaded.
  const TriggerRule* FindRule(std::string_view id) const {
    const auto found = std::ranges::find(rules_, id, &TriggerRule::id);
    return found == rules_.end() ? nullptr : &*found;
  }
  const PolicyEntry* Find(const policy::PolicyInfo& info) const;
  const PolicyEntry* FindReported(std::string_view source, std::string_view name) const;
  // Returns the apiVersion and kind of the parameters of all policies.
  const std::set<std::pair<std::string, std::string>>& param_kinds() const { return param_kinds_; }
  // Returns a hash that changes when an exception or a binding changes, or an exception expires.
  std::uint64_t AttachedDigest(std::int64_t now) const;
  // Returns the part of AttachedDigest that comes from bindings.
  std::uint64_t bindings_digest() const { return bindings_digest_; }
  // Returns hashes of the policy and its exceptions, keyed by the namespace whose results depend on
  // them. The hash under "" affects the results of every object. `namespaced` says whether the
  // scanned objects are namespaced.
  std::map<std::string, std::uint64_t> DigestsByNamespace(const PolicyEntry& policy,
                                                          bool namespaced, std::int64_t now) const;
  // Returns a hash that changes when the rule's exceptions change, or when an exception for a CEL
  // policy expires.
  std::uint64_t ExceptionsDigest(const TriggerRule& rule, std::int64_t now) const;
  // The UID of a PolicyException, by "namespace/name".
  std::string_view ExceptionUid(std::string_view key) const;
  // Returns true if this version of a stored exception is loaded.
  bool HasException(const doc::Value& stored) const;

  // Returns the policies that need a disabled controller, in the form "ClusterPolicy add-quota".
  std::vector<std::string> Idle(const controllers::Selection& enabled) const;
  // Returns true if the policy does nothing at admission.
  bool IsControllersOnly(const world::Reader& reader) const;
  // Returns what the webhooks must match to record requests for the enabled rules. A request is
  // recorded if a watch cannot show what the rule reads. If `defaults_to_ignore` is true, only its
  // annotation can make a GeneratingPolicy fail closed (analysis/failure_policy.h).
  std::vector<webhooks::PolicyNeed> RecordingNeeds(const controllers::Selection& enabled,
                                                   world::Builder& builder,
                                                   bool defaults_to_ignore) const;

 private:
  void AddPolicy(const policy::FamilySet& set, std::size_t number,
                 const world::PolicySource& source, webhooks::ResourceRuleCache& resources);
  void AddAttachments(const world::PolicySources& sources);

  const std::shared_ptr<const engine::Snapshot> snapshot_;
  const world::DocumentKyvernoContext& files_;
  std::deque<PolicyEntry> policies_;
  std::vector<TriggerRule> rules_;
  std::map<const policy::PolicyInfo*, const PolicyEntry*> by_info_;
  std::map<std::pair<std::string_view, std::string>, const PolicyEntry*> reported_;
  std::set<std::pair<std::string, std::string>> param_kinds_;
  std::map<std::string_view, std::vector<const PolicyEntry*>> by_namespace_;
  webhooks::MatchCache<NamedVersions> versions_;
  std::uint64_t bindings_digest_ = 0;
  // The exceptions by "namespace/name". Exceptions of different API groups may share a key. The
  // snapshot owns the values.
  std::multimap<std::string_view, const Attachment*> exceptions_;
  std::map<std::string, std::string, std::less<>> exception_uids_;
  // The generation of each loaded exception, by its UID.
  std::map<std::string, std::int64_t, std::less<>> exception_generations_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_CATALOG_H_
