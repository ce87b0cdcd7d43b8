#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_DOWNSTREAM_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_DOWNSTREAM_H_

// Describes a generated object, such as the Secret that a rule generates for a Namespace. As in
// Kyverno, the code calls it a *downstream*. Only its generate.kyverno.io labels link it to its
// rule, its trigger and, if it is a clone, its source.
//
// The functions read those labels, tell from managedFields who has written the object, and build
// what is written next. None calls the API server. `live` is always the object in the cluster, and
// `wanted` is what the rule generates now. "The controllers" are those of Portcullis and Kyverno,
// and "others" are all other field managers.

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
  // Everything outside `metadata` and `status`.
  kBody,
  // Labels, annotations and other metadata that users write, except the generate.kyverno.io labels.
  kMetadata,
};

// An object's *layout* is a hash of which fields it has, and of which fields others have written.
// It ignores values, so most objects of a rule share one layout, and the leader can store all of a
// rule's layouts. The next leader uses them to notice that somebody has removed a field.
struct FieldLayout {
  // There is one hash for each ObjectPart. The value 0 matches no real layout.
  std::uint64_t body = 0;
  std::uint64_t metadata = 0;

  static FieldLayout Of(const doc::Value& object);
  // Looks both hashes up among the layouts that the previous leader has `stored`. In the returned
  // copy, an unknown hash is replaced by 0, so that this part counts as changed. If that leader has
  // stored no layouts at all, nothing counts as changed.
  FieldLayout AsStored(const Pairing* stored) const;
  bool operator==(const FieldLayout&) const = default;
};

// Hashes that tell whether somebody has edited an object.
struct Fingerprint {
  // `body` and `metadata` hash the values in each ObjectPart. Both are 0 if the values are unknown.
  std::uint64_t body = 0;
  std::uint64_t metadata = 0;
  std::optional<FieldLayout> layout = {};

  static Fingerprint Of(const doc::Value& object);
  bool is_known() const { return body != 0; }
  void ForgetValues() { body = metadata = 0; }
};

// The wait before an object is deleted, during which its source or rule may return.
struct GracePeriod {
  Reason reason = Reason::kNoLongerGenerated;
  // When the wait began, in milliseconds of the event loop's clock.
  std::uint64_t since = 0;
  // When the wait ends, as a timestamp for messages.
  std::string end = {};
  bool is_over = false;
};

// Another trigger for which a rule generates the same object. The object passes to this *heir*
// instead of being deleted.
struct Heir {
  std::string uid;
  // It has no resource if no watch shows the heir.
  ObjectRef trigger = {};
  // No watch shows the heir, but it may be in a list of triggers that has not arrived yet.
  bool may_be_unlisted = false;
  // True if the object cannot pass to the heir yet. Its update is *held* (waits for the user's
  // approval), and that fact is stored per trigger, so it must first be stored for the heir too.
  bool lacks_hold = false;
};

// Says whether a generated object may be deleted with its trigger.
enum class PairingState : std::uint8_t {
  kUnpaired,
  // A leader has seen the object while its trigger existed.
  kPaired,
  // The object must stay, for example because a PolicyException covers the trigger.
  kOutlivesTrigger,
};

// What the leader remembers about one generated object.
struct Downstream {
  ObjectRef ref;
  std::string uid;
  // This leader has seen the rule generate the object. Labels are no proof, as they can be copied.
  bool is_confirmed = false;
  PairingState pairing = PairingState::kUnpaired;
  // The object had the labels of a clone when the watch first showed it. They may be gone now.
  bool was_clone = false;
  // This leader has seen the clone's source, and Kyverno would notice a change of that source too.
  // During a migration from Kyverno, a clone is deleted with its source only if this is set.
  bool saw_source = false;
  // Kyverno would have lost track of the object, and so would not delete it, until an admission
  // request runs the rule again. This matters only during a migration from Kyverno.
  bool is_unknown_to_kyverno = false;
  // The creationTimestamp, in Unix seconds.
  std::int64_t created = 0;
  // The object as it was when it last agreed with its rule. Until this leader has compared the two,
  // only the layout is set.
  Fingerprint synced = {};
  // If the rule has written the object but the watch has not shown it yet, this counts the minutes
  // of waiting. Otherwise it is nullopt.
  std::optional<unsigned> minutes_expected = {};
  std::optional<GracePeriod> grace = {};
  // The watch shows that somebody has edited the object or applied a manifest over it, as defined
  // by IsAppliedByOthers.
  bool is_applied = false;
  // A rule gets a new incarnation number when it is deleted and created again. This is the number
  // that it had when it last generated the object.
  unsigned confirmed_incarnation = 0;
  // The digest of the rule's text when it last generated the object.
  std::int64_t confirmed_digest = 0;
  // The rule's `conditions_digest` at that time.
  std::uint64_t confirmed_conditions = 0;
  // Why the object stays, although its trigger exists and its rule no longer generates it.
  std::optional<Reason> left_because = {};
  // True if the object stays although its rule no longer generates it, and another rule may take it
  // over. Either `is_kept` is set, or a GeneratingPolicy with a selector has stopped generating it.
  bool is_dropped = false;
  // The object would have been deleted, but is irreplaceable (irreplaceable.h), or another rule may
  // want it and is not allowed to take it over.
  bool is_kept = false;

  bool is_paired() const { return pairing == PairingState::kPaired; }
};

inline constexpr std::string_view kUnclaimedMessage =
    "a generated object is kept, because its trigger is unknown";
inline constexpr std::string_view kCopyMessage =
    "an object that its rule no longer generates is kept, because it looks like a copy";

// The rule and the trigger that the labels of a generated object name. It has nothing to do with
// ownerReferences.
struct Owner {
  // The rule's ID, such as "ClusterPolicy//defaults/add-quota". It is empty if no rule owns the
  // object.
  std::string rule;
  std::string trigger_uid;

  // Reads the labels. A namespaced policy owns nothing outside its namespace, whatever they say.
  static Owner Of(const doc::Value& object, const Catalog& catalog);
  auto operator<=>(const Owner&) const = default;
};

// Returns the value of the label generate.kyverno.io/`name`, or an empty string.
std::string_view GenerateLabel(const doc::Value& object, std::string_view name);

// The next three functions tell an *original*, which the controllers have written, from a user's
// copy or an object from a backup. A copy's managedFields do not name the controllers, or are older
// than its creationTimestamp. But an original gets its managedFields before mutating admission and
// its creationTimestamp after it, so a slow admission makes it look like a copy.

// Returns whether the object is an original whose admission took at most a second, or which the
// controllers have written again since.
bool IsOriginal(const doc::Value& object);
// Like IsOriginal, but allows for the slowest admission that the API server permits, a minute. So
// it is also true for a copy with the managedFields of an original that is less than a minute old.
bool MayBeOriginal(const doc::Value& object);
// Returns whether the object counts as an original in a decision about its deletion, hold or
// pairing. In doubt an RBAC object does, because access must end. Any other object may have a
// user's data, so it is kept and listed.
bool CountsAsOriginal(const ApiResource& resource, const doc::Value& object);

// Returns `object` with the labels that link it to a GeneratingPolicy, a trigger and a source.
// `source` is null unless the object is a clone.
doc::Value WithGenerateLabels(const doc::Value& object, const policy::PolicyInfo& policy,
                              const doc::Value& trigger, const doc::Value& source,
                              base::Arena& arena);

// Returns `live` with the generate.kyverno.io labels of `wanted` in place of its own.
doc::Value Relabelled(const doc::Value& live, const doc::Value& wanted, base::Arena& arena);

// Returns `live` with labels that name `heir` as its trigger.
doc::Value HandedOver(const doc::Value& live, const Heir& heir, base::Arena& arena);

// Returns whether one of the object's ownerReferences has `controller: true`.
bool HasController(const doc::Value& object);

// The next functions look for changes by *others*, which means anybody except the controllers. An
// *edit* changes single fields, as `kubectl edit` does. *Applying a manifest* declares the whole
// object, and is therefore a stronger sign that a user wants to own it.

// Returns true if managedFields show that another field manager has written the object since the
// controllers did. An edit that only removes fields leaves no trace there.
bool IsWrittenByOthers(const doc::Value& object);
// Returns true if another field manager has written fields outside `metadata` and `status` since
// the controllers did.
bool HasBodyOfOthers(const doc::Value& object);
// Returns true if a field outside `metadata` and `status` still has a value from a user's edit,
// even if the controllers have written other fields since.
bool HasValueOfOthers(const doc::Value& object);
// Returns whether somebody has edited the object or applied a manifest over it, and no rule has
// undone that. Such an object is not deleted after a grace period. For an RBAC object, only a
// manifest counts. The function reads only the metadata.
bool IsAppliedByOthers(const doc::Value& object);
// Returns true if a user has applied a manifest over the object, with `kubectl apply`, server-side
// apply or Helm, and no rule has undone that.
bool HasManifestOfOthers(const doc::Value& object);
// Returns whether the object is an RBAC object or a clone, such as a copied credential. Users who
// get access through such an object must not be able to prevent its deletion.
bool GrantsAccess(const ObjectRef& ref, const doc::Value& object);
// Returns whether somebody has given the object a different body by applying a manifest. Such an
// object is spared from immediate deletion. The result is always false for RBAC objects and clones.
// `synced` is the earlier state to compare with; without it, only the metadata is read.
bool HasOwnContent(const ObjectRef& ref, const doc::Value& object, const Fingerprint& synced = {});
// Returns whether this part of `live` may have been edited: others have written some of its fields,
// or it lacks a field of `wanted`.
bool CanBeEdited(const doc::Value& live, const doc::Value& wanted, ObjectPart part);

// Undoes the edits of the labels and annotations of `live`, with the values from `wanted`. The
// unedited ones stay, because `wanted` may have new random values for them.
doc::Value WithMetadataRestored(const doc::Value& live, const doc::Value& wanted,
                                base::Arena& arena);

// Returns a rule's output as the API server would store it, so that the two can be compared. For
// example, it turns a Secret's stringData into data. It drops the status and server-set metadata.
doc::Value Storable(const ApiResource& resource, const doc::Value& generated, base::Arena& arena);

// If a clone copied this annotation, Argo CD would delete the clone with its source's Application.
inline constexpr std::string_view kTrackingAnnotation = "argocd.argoproj.io/tracking-id";
// A null `value` removes the annotation.
doc::Value WithAnnotation(const doc::Value& object, std::string_view key, const doc::Value& value,
                          base::Arena& arena);

// Returns the object to send in an update: `wanted`, plus the parts of `live` that Kubernetes and
// other controllers maintain, such as the status.
doc::Value Replacement(const doc::Value& live, const doc::Value& wanted, base::Arena& arena);

// Returns whether `live` is a RoleBinding or ClusterRoleBinding whose `roleRef` differs from that
// of `wanted`. The field is immutable, so the binding must be deleted and created again.
bool ChangesRole(const ObjectRef& ref, const doc::Value& live, const doc::Value& wanted);

// Returns the labels that make this rule and trigger an object's Owner. Some values may be empty.
std::map<std::string, std::string> OwnerLabels(const TriggerRule& rule,
                                               const std::string& trigger_uid);

// Returns whether a user has approved a held update with the annotation portcullis/overwrite=true.
bool IsReleased(const doc::Value& object);
// Returns the object with the annotation portcullis/overwrite=true.
doc::Value WithRelease(const doc::Value& object, base::Arena& arena);
// Returns the object without the annotation portcullis/overwrite=true.
doc::Value WithoutRelease(const doc::Value& object, base::Arena& arena);

inline bool IsRbac(const ApiResource& resource) {
  return resource.group == "rbac.authorization.k8s.io";
}

// Returns whether the object is an RBAC object, or was a clone when the watch first showed it.
inline bool GrantsAccess(const Downstream& object) {
  return IsRbac(*object.ref.resource) || object.was_clone;
}

inline bool CanGenerateKindOf(const TriggerRule& rule, const Downstream& object) {
  return rule.CanGenerate(object.ref.resource->group, object.ref.resource->kind);
}

// Returns whether `rule` is cluster-wide, or in the same namespace as the rule with the ID
// `removed`. This keeps a namespaced policy from prolonging access that a cluster-wide one granted.
inline bool HasScopeOf(const std::string& rule, const std::string& removed) {
  const std::string ns = PolicyKey::OfRule(rule).ns;
  return ns.empty() || ns == PolicyKey::OfRule(removed).ns;
}
inline bool HasScopeOf(const TriggerRule& rule, const std::string& removed) {
  return HasScopeOf(rule.id, removed);
}

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_DOWNSTREAM_H_
