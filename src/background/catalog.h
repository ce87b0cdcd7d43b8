#ifndef PORTCULLIS_BACKGROUND_CATALOG_H_
#define PORTCULLIS_BACKGROUND_CATALOG_H_

// What the controllers need to know about the policies of a snapshot. Immutable.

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

#include "analysis/deletions.h"
#include "background/attachment.h"
#include "background/cluster/named_versions.h"
#include "background/generated_kinds.h"
#include "background/triggers/model/object_decision.h"
#include "controllers/selection.h"
#include "engine/snapshot.h"
#include "webhooks/needs.h"
#include "world/builder.h"

namespace portcullis::background {

using analysis::Deletes;
using policy::RuleType;

struct PolicyEntry {
  const policy::PolicyInfo* info = nullptr;
  std::string api_version;
  std::string uid;  // empty: it is from a file
  std::int64_t generation = 0;
  std::int64_t digest = 0;
  webhooks::RuleList resources;
  const NamedVersions* versions = nullptr;             // policies that match alike share them
  std::map<std::string, RuleType, std::less<>> rules;  // of a classic policy, as written
  RuleType type = RuleType::kValidate;                 // of any other
  bool is_reported = true;
  bool allows_scans = true;
  bool denies = false;      // some violation is enforced, as Kyverno's metrics tell it
  std::string schedule;     // of a cleanup policy
  std::string propagation;  // the same

  // "shop/no-latest", as reports name it.
  std::string Name() const { return info->ns.empty() ? info->name : info->ns + "/" + info->name; }
  std::string Describe() const { return info->kind + " " + Name(); }
  // Nullopt: it has no such rule.
  std::optional<RuleType> TypeOf(std::string_view rule) const;
  bool Has(RuleType wanted) const;
  // Whether results of this type come from scans, and not from requests.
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
  // What `digest` is for each spelling and value of orphanDownstreamOnPolicyDelete.
  std::vector<std::int64_t> equal_digests;
  // Of a generate rule with random values, without the settings that only say when it runs or
  // deletes, such as `synchronize`. Otherwise 0.
  std::int64_t content_digest = 0;
  // Of the parts whose change replaces those random values. The journal does not store it.
  std::uint64_t values_digest = 0;
  std::int64_t match_digest = 0;
  std::int64_t target_digest = 0;       // of the kind, name and source in a classic `generate`
  std::uint64_t exceptions_digest = 0;  // of the classic exceptions that name its policy
  std::vector<match::Rule> resources;
  std::vector<GeneratedKind> generated_kinds;  // resolved only in a Catalog
  std::vector<SourcePattern> source_patterns;  // of a classic rule
  std::vector<std::string> name_patterns;      // of what a classic rule generates, with wildcards
  // The selector of its cloneList as JSON, if that is constant and the rule lists nothing else.
  std::string source_selector;
  Deletes with_trigger = Deletes::kAlways;
  Deletes after_update = Deletes::kAlways;  // that makes the downstream obsolete
  bool is_random = false;                   // it is a generate rule that may call `random`
  bool reads_clock = false;                 // it is a generate rule that may read the time
  bool has_loops = false;         // Kyverno keeps what an element of `foreach` has generated
  bool names_operations = false;  // it is classic, and has `operations` in `match` or `exclude`
  // Its preconditions read more than the trigger. When they turn false, Kyverno deletes only if
  // they hold for the old trigger in that same request (pkg/engine/background.go).
  bool has_unsteady_conditions = false;
  // False: the rule itself needs recorded requests, and not only an exception or an excluded user.
  bool could_follow_watch = false;
  // Kyverno fails to list the targets of this MutatingPolicy, or a GeneratingPolicy's triggers.
  bool is_unlisted = false;
  bool has_target_expression = false;  // a MutatingPolicy computes its targets from the trigger
  // Of a classic rule whose `match` or `exclude` reads labels or annotations: whether it can tell
  // two versions of a trigger apart. Otherwise null.
  std::function<bool(const doc::Value& before, const doc::Value& after)> tells_apart;
  bool can_stop_generating = false;  // through an update of the trigger
  // The next three are set only in a Catalog.
  bool needs_trigger_read = false;  // it is cluster-wide, and its own text reads the requester
  bool runs_in_background = false;  // Kyverno runs it without a request too
  // With --kyverno-compat, an update of the trigger deletes only if its request was recorded.
  bool deletes_on_record = false;

  bool is_cel() const { return kind == RuleKind::kCel; }
  // Whether a watch tells all that the rule needs to know about creations and updates.
  bool follows_watch() const {
    return on_requests && on_create && !reads_requester && !reads_old_object;
  }
  // Whether it runs for each change that a watch shows. That may be a write to a subresource, which
  // must draw no random values. A synchronized rule runs anyway, and keeps its values.
  bool watches_updates() const { return follows_watch() && (synchronizes || !is_volatile); }
  // Whether a recorded update only tells which request has made a change that the watch shows.
  bool TakesUpdatesAsEvidence() const { return follows_watch() && synchronizes; }
  // Whether it names `resource`, and its policy may act in the namespace of the request.
  bool Covers(const match::AdmissionRequest& request,
              const match::GroupVersionResource& resource) const;
  // Whether Kyverno surely runs it again when it or its source is edited.
  bool RerunsInKyverno() const;
  // Whether the version with this digest does the same for each trigger.
  bool WorksAs(std::int64_t other) const;
  // Whether it matches DELETE or a subresource. No stored object stands for such a request, so
  // none can show that a downstream is obsolete.
  bool MatchesEvents() const;
  // Whether it synchronizes what it generates for a CREATE or UPDATE of a whole object, whatever
  // else it matches.
  bool FollowsStoredTriggers() const;
  // Whether such a request must be recorded for the leader.
  bool NeedsRecord(match::Operation operation, std::string_view subresource) const;
  // Whether it is recorded although it need not be. If that fails, the request is admitted, and the
  // rule keeps its random values and deletes nothing.
  bool WantsRecord(match::Operation operation, std::string_view subresource) const;
  // Whether an object of this kind can be its own. On other kinds, anybody may write its labels.
  bool CanGenerate(std::string_view group, std::string_view kind_name) const;
  // Whether it can generate a role or a binding.
  bool CanGenerateRbac() const;
  // Whether a result's rule is this one, or made of it for a Pod controller.
  bool Owns(std::string_view rule) const;
  bool IsEnabled(const controllers::Selection& enabled) const {
    return generates ? enabled.generate : enabled.mutate_existing;
  }
};

// "ClusterPolicy//defaults/add-quota".
std::string RuleId(std::string_view kind, std::string_view ns, std::string_view policy,
                   std::string_view rule);
// The rules of any version of a policy, also of one that is rejected. They lack `policy` and
// `resources`, and those of a CEL policy count as reading the whole request.
std::vector<TriggerRule> ReadTriggerRules(const doc::Value& policy);
// Whether Kyverno runs the rules of a classic policy without a request.
bool RunsInBackground(const doc::Value& policy);

// Completes "Kyverno keeps an edit of a generated object ..." for a rule under which
// --kyverno-compat undoes it. Empty if the two agree. `has_doubts`: see
// SyncMarks::unknown_to_kyverno.
std::string_view WhenKyvernoKeepsEdits(const TriggerRule& rule, bool has_doubts = false);

class Catalog {
 public:
  // `snapshot` is what `builder` has built; the builder is not kept. `spares_users`: the requests
  // of some users must mutate no targets, so mutate-existing rules need them recorded.
  Catalog(world::Builder& builder, std::shared_ptr<const engine::Snapshot> snapshot,
          bool spares_users = false, bool predicts_kyverno = false);
  Catalog(const Catalog&) = delete;
  Catalog& operator=(const Catalog&) = delete;

  const engine::Snapshot& snapshot() const { return *snapshot_; }
  const world::DocumentKyvernoContext& files() const { return files_; }
  const std::deque<PolicyEntry>& policies() const { return policies_; }
  // The namespaced policies of a namespace; for "", the cluster-wide ones.
  std::span<const PolicyEntry* const> PoliciesIn(std::string_view ns) const;
  const std::vector<TriggerRule>& rules() const { return rules_; }
  const PolicyEntry* Find(const policy::PolicyInfo& info) const;
  const PolicyEntry* FindReported(std::string_view source, std::string_view name) const;
  // apiVersion and kind of the parameters of all policies.
  const std::set<std::pair<std::string, std::string>>& param_kinds() const { return param_kinds_; }
  // Changes with exceptions and bindings, and when an exception expires.
  std::uint64_t AttachedDigest(std::int64_t now) const;
  // The part of it that bindings make.
  std::uint64_t bindings_digest() const { return bindings_digest_; }
  // Digests of the policy and its exceptions, by the namespace whose results depend on them. Under
  // "" is what the results of any object depend on. `namespaced`: whether the objects are.
  std::map<std::string, std::uint64_t> DigestsByNamespace(const PolicyEntry& policy,
                                                          bool namespaced, std::int64_t now) const;
  // Changes when the exceptions of the rule do, and when one of a CEL policy expires.
  std::uint64_t ExceptionsDigest(const TriggerRule& rule, std::int64_t now) const;
  // The UID of a PolicyException, by "namespace/name".
  std::string_view ExceptionUid(std::string_view key) const;

  // The policies that need a controller that is off: "ClusterPolicy add-quota".
  std::vector<std::string> Idle(const controllers::Selection& enabled) const;
  // Whether the policy with such a label does nothing at admission.
  bool IsControllersOnly(std::string_view label) const;
  // The webhooks through which the enabled rules learn what watches do not tell.
  std::vector<webhooks::PolicyNeed> RecordingNeeds(const controllers::Selection& enabled,
                                                   world::Builder& builder) const;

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
  // By key, which an exception of each API group may have. They live in the snapshot.
  std::multimap<std::string_view, const Attachment*> exceptions_;
  std::map<std::string, std::string, std::less<>> exception_uids_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_CATALOG_H_
