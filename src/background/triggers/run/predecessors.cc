#include "background/triggers/run/predecessors.h"

#include <algorithm>
#include <string>
#include <utility>

#include "background/cluster/definitions.h"
#include "background/cluster/objects.h"
#include "background/evaluator.h"

namespace portcullis::background {
namespace {

using doc::Value;

// Returns the namespace that belongs to a trigger: the Namespace itself, or the one that has it.
const std::string& HomeOf(const ObjectRef& trigger) {
  return trigger.resource->name() == "namespaces" ? trigger.name : trigger.ns;
}

// A trigger that comes back with its reinstalled CRD is restored, and so is no new trigger.
base::Result<bool> WasReinstalledSince(ClusterClient& client, const ApiResource& resource,
                                       std::int64_t seconds) {
  if (IsBuiltIn(resource)) return false;
  PC_ASSIGN(const Definition crd, Definition::Read(client, resource.name()));
  return crd.exists && crd.created > seconds;
}

// Returns true if a rule has given the object the trigger's UID in its labels since its creation.
bool HasTriggerLabelOfRule(const Value& live) {
  base::Arena arena;
  doc::ListBuilder owners_of_uid;
  for (const Value& entry : doc::Items(MapAt(live, "metadata"), "managedFields")) {
    const Value labels = MapAt(entry, {"fieldsV1", "f:metadata", "f:labels"});
    if (labels.Find("f:generate.kyverno.io/trigger-uid") != nullptr) owners_of_uid.Add(entry);
  }
  return MayBeOriginal(WithMetadata(live, "managedFields", owners_of_uid.Build(arena), arena));
}

// Returns true if the trigger equals the deleted one for which a rule last wanted `live`, and was
// created within the grace period. Equal triggers can belong to different people if a rule reads
// the requester, or if their Namespace is new.
base::Result<bool> HasReturned(const Predecessors& of, const Value& live, const ObjectNote& note) {
  const TriggerVersion version = TriggerVersion::Of(of.object);
  if (!note.is_confirmed || !version.IsLike(note.trigger) ||
      version.created > note.return_deadline.value_or(version.created))
    return false;
  const match::AdmissionRequest request = RequestFor(*of.trigger.resource, of.object);
  const auto tells_users_apart = [&](const TriggerRule& rule) {
    return rule.reads_requester && rule.Covers(request, request.resource);
  };
  if (std::ranges::any_of(of.catalog.rules(), tells_users_apart)) return false;
  PC_ASSIGN(const bool has_lost_namespace, HasLostNamespace(of.client, live, note.trigger.created));
  return !has_lost_namespace;
}

}  // namespace

base::Result<Predecessor> Predecessors::HaveLeft(const ObjectRef& ref, const Value& live) const {
  const ObjectNote note = records.NoteOf(std::string(MetadataField(live, "uid")));
  // Nothing outlasts its Namespace, so an object inside a new Namespace is no predecessor's. It was
  // restored, like an object whose metadata is older than the slowest admission allows.
  const bool is_inside = !ref.ns.empty() && ref.ns == HomeOf(trigger);
  // If the note says that this trigger has taken the object over, then a backup tool has written
  // the earlier trigger's labels back. In that case only the object's metadata tells whether it is
  // restored.
  const bool is_known_original =
      note.is_original() && !note.trigger.HasUid(MetadataField(object, "uid"));
  if (is_inside || !IsPossession(ref, live) ||
      GenerateLabel(live, "trigger-uid") == MetadataField(object, "uid") ||
      (!is_known_original && !MayBeOriginal(live)))
    return Predecessor::kNo;
  const std::int64_t created = CreationOf(live).seconds;
  if (WasRestoredOverObjectOf(object, live)) return Predecessor::kNo;
  const std::string key = TriggerKeyOf(catalog, ref, live);
  const bool has_same_name = key == TriggerKeyOf(trigger);
  // If the holder's name is unknown, a trigger that is older than the object has existed beside the
  // holder, and so has another name.
  if (!has_same_name && (key != TriggerKeyOf({trigger.resource, trigger.ns, {}}) ||
                         CreationOf(object).seconds < created))
    return Predecessor::kNo;
  if (has_same_name) {
    PC_ASSIGN(const bool has_returned, HasReturned(*this, live, note));
    if (has_returned) return Predecessor::kNo;
  }
  PC_ASSIGN(const bool is_restored, WasReinstalledSince(client, *trigger.resource, created));
  if (is_restored) return Predecessor::kNo;
  return has_same_name ? Predecessor::kYes : Predecessor::kMaybe;
}

base::Result<std::vector<ObjectRef>> Predecessors::LeftObjects() const {
  std::vector<ObjectRef> out;
  const std::string uid(MetadataField(object, "uid"));
  for (GenerateRecords::Possession& left : records.LeftBy(TriggerKeyOf(trigger), uid)) {
    base::Arena arena;
    const base::Result<Value> live = client.Get(left.object.Path(), arena);
    // With kNotFound, the object has gone with its CRD.
    if (!live.ok() && live.error().code != base::ErrorCode::kNotFound) return live.error();
    if (!live.ok() || GenerateLabel(*live, "trigger-uid") != left.trigger_uid ||
        GenerateLabel(*live, "policy-name").empty())
      continue;
    PC_ASSIGN(const Predecessor answer, HaveLeft(left.object, *live));
    if (answer != Predecessor::kNo) out.push_back(std::move(left.object));
  }
  return out;
}

bool WasRestoredOverObjectOf(const Value& trigger, const Value& live) {
  return CreationOf(live).seconds >= CreationOf(trigger).seconds && !HasTriggerLabelOfRule(live);
}

base::Result<bool> HasLostNamespace(ClusterClient& client, const Value& live, std::int64_t since) {
  if (GenerateLabel(live, "trigger-kind") == "Namespace" &&
      GenerateLabel(live, "trigger-group").empty())
    return true;
  const ObjectRef home{client.resources()->Find("", "v1", "namespaces"),
                       {},
                       std::string(GenerateLabel(live, "trigger-namespace"))};
  if (home.name.empty() || home.resource == nullptr) return false;
  base::Arena arena;
  PC_ASSIGN(const Value space, client.Get(home.Path(), arena));
  return space.is_null() || IsTerminating(space) || CreationOf(space).seconds > since;
}

bool IsYoung(const ClusterClient& client, const Value& trigger) {
  constexpr std::int64_t kYoungSeconds = 30;
  return client.NowSeconds() - CreationOf(trigger).seconds < kYoungSeconds;
}

bool IsForeignAccess(const ObjectRef& ref, const Value& object, const ObjectRef& trigger) {
  return IsAccess(*ref.resource, object) && (ref.ns.empty() || ref.ns != HomeOf(trigger));
}

}  // namespace portcullis::background
