#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_DOWNSTREAM_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_DOWNSTREAM_H_

// What the leader knows about a generated object, or *downstream*, and what its labels and
// managedFields show. Kyverno's labels are its only link to its policy, trigger and source. Pure.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "background/catalog.h"
#include "background/cluster/writer.h"
#include "background/policy_key.h"
#include "background/triggers/model/object_decision.h"
#include "background/triggers/model/timed_decisions.h"

namespace portcullis::background {

// The two parts of a generated object that are compared separately.
enum class ObjectPart : std::uint8_t {
  kBody,      // everything outside `metadata` and `status`
  kMetadata,  // what users write there, without the generate.kyverno.io labels
};

// For each ObjectPart, a hash of which fields it has, and of which of them others than the
// controllers have written. No value goes into it, so most objects of a rule have the same layout,
// and the checkpoint can tell the next leader all of them.
struct FieldLayout {
  std::uint64_t body = 0;  // 0 differs from every layout
  std::uint64_t metadata = 0;

  static FieldLayout Of(const doc::Value& object);
  // For an object that this leader sees for the first time: 0 for each part that has changed since
  // the last leader stored its pairing. `stored` is null if there is none, and then nothing has.
  FieldLayout AsStored(const Pairing* stored) const;
  bool operator==(const FieldLayout&) const = default;
};

// Hashes that tell whether somebody has edited an object.
struct Fingerprint {
  std::uint64_t body = 0;  // of the values in that ObjectPart; both are 0 if they are not known
  std::uint64_t metadata = 0;
  std::optional<FieldLayout> layout = {};

  static Fingerprint Of(const doc::Value& object);
  bool is_known() const { return body != 0; }
  void ForgetValues() { body = metadata = 0; }
};

// The wait before an object is deleted, during which its source or rule may return.
struct GracePeriod {
  Reason reason = Reason::kNoLongerGenerated;
  std::uint64_t since = 0;  // milliseconds of the loop's clock
  std::string end = {};     // as a timestamp, for people
  bool is_over = false;
};

// A generated object as it was last seen.
struct Downstream {
  ObjectRef ref;
  std::string uid;
  // The rule was seen to generate it. Labels alone do not tell it from somebody's copy.
  bool is_confirmed = false;
  // A leader has seen this UID while the trigger existed, so it may be deleted with the trigger.
  bool is_paired = false;
  // It was unpaired on purpose, for example because an exception covers its trigger.
  bool outlives_trigger = false;
  bool is_clone = false;
  // It had the labels of a clone when the watch first showed it. A user may have removed them.
  bool was_clone = false;
  // The rule clones its other objects from this one, whatever its labels say.
  bool is_source = false;
  // This leader has seen its source, and Kyverno would notice a change of that source too.
  bool saw_source = false;
  // Kyverno would not know it as an object of this rule until a request runs the rule again. If a
  // new leader could not find that out, the UID is also in SyncMarks::unknown_to_kyverno.
  bool is_unknown_to_kyverno = false;
  std::int64_t created = 0;
  // The object as it was when it last agreed with its rule. Until this leader has compared the two,
  // only the layout is set.
  Fingerprint synced = {};
  // Set from the rule's write until the watch shows the object: how many minutes that has taken.
  std::optional<unsigned> minutes_expected = {};
  std::optional<GracePeriod> grace = {};
  std::string heir = {};  // the UID of another trigger for which the rule generates it too
  // Triggers that are older than the rule may generate it too, and have not been evaluated yet.
  bool may_have_unknown_heir = false;
  bool heir_lacks_hold = false;   // its update is held, but the journal does not say so for `heir`
  bool is_applied = false;        // IsAppliedByOthers, as far as the watch shows
  bool has_new_manifest = false;  // HasManifestOfOthers, and its layout has changed since `synced`
  // It has the labels, but nothing shows that Portcullis or Kyverno has generated it.
  bool is_copy = false;
  // The ActiveRule::incarnation of the rule that has last generated it.
  unsigned confirmed_incarnation = 0;
  std::int64_t confirmed_digest = 0;  // of the version of the rule that has last generated it
  // This leader saw its policy go and come back, and the new rule has not generated it.
  bool is_of_deleted_policy = false;
  // Why it stays, although its trigger exists and its rule no longer generates it.
  std::optional<Reason> left_because = {};
};

inline constexpr std::string_view kUnclaimedMessage =
    "a generated object is kept, because its trigger is unknown";

// What the labels of a generated object say about its origin.
struct Owner {
  std::string rule;  // RuleId; empty: it is not a generated object
  std::string trigger_uid;

  // A namespaced policy owns nothing outside its namespace, whatever the labels say.
  static Owner Of(const doc::Value& object, const Catalog& catalog);
  auto operator<=>(const Owner&) const = default;
};

// The label generate.kyverno.io/NAME.
std::string_view GenerateLabel(const doc::Value& object, std::string_view name);

// Whether our controllers or Kyverno's have written this very object. A copy has its labels, and a
// restored one also its managedFields, but those are older than the object.
bool IsOriginal(const doc::Value& object);

// Adds the labels for a GeneratingPolicy. `source` is null for inline data.
doc::Value WithGenerateLabels(const doc::Value& object, const policy::PolicyInfo& policy,
                              const doc::Value& trigger, const doc::Value& source,
                              base::Arena& arena);

// `live`, with the generate.kyverno.io labels of `wanted` in place of its own.
doc::Value Relabelled(const doc::Value& live, const doc::Value& wanted, base::Arena& arena);

// Whether one of its owners is its controller.
bool HasController(const doc::Value& object);

// Whether managedFields show that somebody has written the object since the controllers did. An
// edit that only removes fields leaves no trace there.
bool IsWrittenByOthers(const doc::Value& object);
// Whether somebody has written fields outside `metadata` and `status` since the controllers did.
bool HasBodyOfOthers(const doc::Value& object);
// Whether a field outside `metadata` and `status` still has a value from somebody's edit, even if
// the controllers have written other fields since.
bool HasValueOfOthers(const doc::Value& object);
// Whether somebody has applied a manifest over the object or edited it, and no rule has undone
// that. It is then not deleted after a grace period. It needs only the metadata.
bool IsAppliedByOthers(const doc::Value& object);
// Whether somebody has applied a manifest over the object, with `kubectl apply`, server-side apply
// or Helm, and no rule has undone that.
bool HasManifestOfOthers(const doc::Value& object);
// Whether it is an RBAC object or a clone. Those who benefit from it must not be able to keep it.
bool GrantsAccess(const ObjectRef& ref, const doc::Value& object);
// Whether a deletion without a grace period spares the object, because somebody has applied a
// manifest with another body. Unless `synced` is known, it needs only the metadata.
bool HasOwnContent(const ObjectRef& ref, const doc::Value& object, const Fingerprint& synced = {});
// Whether a new layout of this part can come from an edit: others have written some of its fields,
// or it lacks some of those in `wanted`.
bool CanBeEdited(const doc::Value& live, const doc::Value& wanted, ObjectPart part);

// `live` with the labels and annotations of `wanted`. Those that nobody has edited keep their
// value, because it may be random.
doc::Value WithMetadataRestored(const doc::Value& live, const doc::Value& wanted,
                                base::Arena& arena);

// What a rule has made, as the API server would store it: without status, server metadata and
// stringData.
doc::Value Storable(const ApiResource& resource, const doc::Value& generated, base::Arena& arena);

// Argo CD would delete a clone that has this annotation with the Application of its source.
inline constexpr std::string_view kTrackingAnnotation = "argocd.argoproj.io/tracking-id";
// A null `value` removes the annotation.
doc::Value WithAnnotation(const doc::Value& object, std::string_view key, const doc::Value& value,
                          base::Arena& arena);

// `wanted`, with the parts of `live` that belong to Kubernetes and other controllers.
doc::Value Replacement(const doc::Value& live, const doc::Value& wanted, base::Arena& arena);

// Whether it is a RoleBinding or ClusterRoleBinding whose `roleRef` differs, which no update can
// change.
bool ChangesRole(const ObjectRef& ref, const doc::Value& live, const doc::Value& wanted);

// The labels that Owner::Of reads, with their values for this rule and trigger. Some may be empty.
std::map<std::string, std::string> OwnerLabels(const TriggerRule& rule,
                                               const std::string& trigger_uid);
// The error of a rule whose object has the name of somebody else's. It says how to hand that over.
base::Error NameIsTaken(const ObjectRef& ref, const TriggerRule& rule,
                        const std::string& trigger_uid);

// Whether the object has kOverwriteAnnotation, with which a user allows a held update.
bool IsReleased(const doc::Value& object);
doc::Value WithoutRelease(const doc::Value& object, base::Arena& arena);

inline bool IsRbac(const ApiResource& resource) {
  return resource.group == "rbac.authorization.k8s.io";
}

// Whether the watch has shown it as an RBAC object or a clone.
inline bool GrantsAccess(const Downstream& object) {
  return IsRbac(*object.ref.resource) || object.was_clone;
}

// Whether `rule` is cluster-wide, or in the same namespace as the rule with the RuleId `removed`. A
// tenant's policy must not keep what a cluster-wide one has granted.
inline bool HasScopeOf(const TriggerRule& rule, const std::string& removed) {
  const std::string& ns = rule.policy->info->ns;
  return ns.empty() || ns == PolicyKey::OfRule(removed).ns;
}

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_DOWNSTREAM_H_
