#include "background/triggers/journal/recorded_request.h"

#include <algorithm>
#include <string_view>

#include "background/cluster/objects.h"
#include "background/triggers/journal/journal.h"
#include "base/shorten.h"
#include "engine/review.h"
#include "json/json.h"
#include "patch/json_patch.h"
#include "webhooks/housekeeping.h"
#include "webhooks/route.h"

namespace portcullis::background {
namespace {

using doc::Value;
using match::Operation;

// Returns the version of the object that followed the update's old object, from the watch history.
// If the history lacks it, returns `stored`, a later version.
base::Result<Value> AfterUpdate(ClusterClient& client, const match::AdmissionRequest& request,
                                const ObjectRef& ref, const Value& stored, base::Arena& arena) {
  const auto history =
      client.History(ref, MetadataField(request.old_object, "resourceVersion"), arena);
  if (!history.ok() && IsTransient(history.error())) return history.error();
  // Only one update can have followed the version that this one replaces.
  return history.ok() && !history->empty() ? MapAt(history->front(), "object") : stored;
}

bool ChangesReplicas(const match::AdmissionRequest& update) {
  return !doc::DataEqual(FieldAt(update.old_object, {"spec", "replicas"}),
                         FieldAt(update.object, {"spec", "replicas"}));
}

// Returns true if the update changes `replicas`, but the number in `after` comes from a write to
// /scale.
bool IsScaledInstead(const match::AdmissionRequest& update, const Value& after) {
  const auto is_of_scaling = [](const Value& entry) {
    return entry.StringAt("subresource") == "scale" &&
           FieldAt(entry, {"fieldsV1", "f:spec", "f:replicas"}).is_map();
  };
  return ChangesReplicas(update) &&
         std::ranges::any_of(doc::Items(MapAt(after, "metadata"), "managedFields"), is_of_scaling);
}

// Returns true if the object has more than `apiVersion`, `kind` and `metadata`, which means that
// WithoutContent has not stripped it.
bool HasContent(const Value& object) { return object.is_map() && object.size() > 3; }

// Returns whether the API server has stored this UPDATE, has rejected it, or shows no result yet.
// `stored` is the object as it was seen after the request.
base::Result<Fate> FateOfUpdate(ClusterClient& client, const match::AdmissionRequest& request,
                                const ObjectRef& ref, const Value& stored) {
  const std::string_view version = MetadataField(request.old_object, "resourceVersion");
  if (MetadataField(stored, "resourceVersion") == version) return Fate::kUndecided;
  base::Arena arena;
  const auto part = [&](const Value& object) {
    return request.sub_resource == "status" ? MapAt(object, "status")
                                            : ref.resource->Updatable(object, arena);
  };
  const Value from = part(request.old_object);
  const Value to = part(request.object);
  // If the old object already seems to contain the update, as with a new empty map, any later write
  // would make the update look successful. The object must then equal the requested one exactly.
  // The same holds if the content of the old object was not recorded.
  const bool must_be_equal = IsAboutWholeObject(request) &&
                             (HasChanges(from, from, to) ||
                              (HasContent(request.object) && !HasContent(request.old_object)));
  const auto fate = [&](const Value& object) {
    const bool has_update = must_be_equal
                                ? !doc::DataEqual(from, to) && doc::DataEqual(part(object), to)
                                : HasChanges(part(object), from, to);
    return object.is_map() && has_update ? Fate::kStored : Fate::kRejected;
  };
  if (request.sub_resource == "scale") {
    PC_ASSIGN(const Value scale, client.Get(ref.Path() + "/scale", arena));
    return fate(scale);
  }
  // `stored` has no managedFields if it comes from a later recorded request.
  const bool may_be_scaled = FieldAt(stored, {"metadata", "managedFields"}).is_null()
                                 ? ChangesReplicas(request)
                                 : IsScaledInstead(request, stored);
  if (doc::DataEqual(part(stored), to) && !may_be_scaled) return fate(stored);
  // The object may have changed again, so look at the version right after the update.
  PC_ASSIGN(const Value after, AfterUpdate(client, request, ref, stored, arena));
  return IsScaledInstead(request, after) ? Fate::kRejected : fate(after);
}

Value WithoutManagedFields(const Value& object, base::Arena& arena) {
  return doc::Member(object, "metadata") == nullptr
             ? object
             : WithMetadata(object, "managedFields", {}, arena);
}

// Returns only the object's type and metadata. They are enough to identify an old version, and for
// rules to select it.
Value WithoutContent(const Value& object, base::Arena& arena) {
  return MapWithoutUnset(arena, {{"apiVersion", object.StringAt("apiVersion")},
                                 {"kind", object.StringAt("kind")},
                                 {"metadata", MapAt(object, "metadata")}});
}

// Encodes the request as a journal entry, however large it is.
JournalEntry WholeEntryFor(const match::AdmissionRequest& request,
                           std::span<const TriggerRule* const> rules, bool is_excluded,
                           kube::ServerClock::Time now) {
  base::Arena arena;
  const Value after = request.object;
  const Value before = WithoutManagedFields(request.old_object, arena);
  // For objects larger than this, gzip does not notice that the old and the new version are nearly
  // the same, so the old one is stored as a patch.
  constexpr std::size_t kGzipWindow = 30'000;
  const Value undo =
      after.is_map() && before.is_map() && json::ToString(before).size() > kGzipWindow
          ? patch::ToDocument(arena, patch::Diff(arena, after, before))
          : Value();
  const Value kind = MapWithoutUnset(arena, {{"group", Value::String(request.kind.group)},
                                             {"version", request.kind.version},
                                             {"kind", request.kind.kind}});
  const Value resource = MapWithoutUnset(arena, {{"group", Value::String(request.resource.group)},
                                                 {"version", request.resource.version},
                                                 {"resource", request.resource.resource}});
  const Value recorded =
      MapWithoutUnset(arena, {{"uid", request.uid},
                              {"kind", kind},
                              {"resource", resource},
                              {"subResource", request.sub_resource},
                              {"name", request.name},
                              {"namespace", request.ns},
                              {"operation", match::OperationName(request.operation)},
                              {"userInfo", request.user_info},
                              {"options", request.options},
                              {"object", after},
                              {"oldObject", undo.is_null() ? before : Value()}});
  doc::ListBuilder ids;
  for (const TriggerRule* rule : rules) ids.Add(Value::String(rule->id));
  const std::string text = json::ToString(
      MapWithoutUnset(arena, {{"version", Value::Int(undo.is_null() ? 1 : 2)},
                              {"undo", undo},
                              {"time", Value::Int(kube::ServerClock::UnixSeconds(now))},
                              {is_excluded ? "excludedFrom" : "rules", ids.Build(arena)},
                              {"request", recorded}}));
  const std::string object =
      DigestOfObject(request.resource.group, request.resource.resource, request.ns, request.name);
  const auto digest_of = [&arena](std::string_view type, std::string_view name) {
    return webhooks::ShortDigest(arena.Join({type, "/", name}), 16);
  };
  const bool is_cluster_scoped = request.ns.empty() || IsAboutNamespace(request);
  return {.shard = ShardOf(kRequestShards, object, !rules.front()->policy->info->ns.empty()),
          .key = object + "." + std::to_string(now.time_since_epoch().count()) + "." +
                 webhooks::ShortDigest(text, 8),
          .packed = PackEntry(text),
          .summary = is_excluded ? RequestSummary() : RequestSummary::Of(request),
          .namespace_digest = is_cluster_scoped ? "" : digest_of("namespace", request.ns),
          .user_digest = digest_of("user", request.user_info.StringAt("username"))};
}

// Returns true if this DELETE finally removes an evicted Pod. It counts although the Pod is already
// terminating: an eviction is no DELETE, so this is the first one that rules see. The API server
// sends that request for review a second time, once it has set the grace period to zero.
bool RemovesEvictedPod(const match::AdmissionRequest& request, base::Arena& arena) {
  const auto is_eviction = [](const Value& condition) {
    return condition.StringAt("type") == "DisruptionTarget" &&
           condition.StringAt("reason") == "EvictionByEvictionAPI";
  };
  const Value& pod = request.old_object;
  return IntegerAt(pod, {"metadata", "deletionGracePeriodSeconds"}) > 0 &&
         std::ranges::any_of(doc::Items(FieldAt(pod, {"status"}), "conditions"), is_eviction) &&
         webhooks::FindNeverDenied(request, arena) != nullptr;
}

}  // namespace

match::AdmissionRequest AsRecorded(const match::AdmissionRequest& request, base::Arena& arena) {
  match::AdmissionRequest out;
  const auto copy = [&arena](std::string_view text) { return arena.CopyString(text); };
  base::Arena scratch;
  out.uid = copy(request.uid);
  out.request_kind =
      out.kind = {copy(request.kind.group), copy(request.kind.version), copy(request.kind.kind)};
  out.request_resource =
      out.resource = {copy(request.resource.group), copy(request.resource.version),
                      copy(request.resource.resource)};
  out.request_sub_resource = out.sub_resource = copy(request.sub_resource);
  // Deleting a collection names no object. And the review of a creation keeps the name that the
  // client has sent, even if a mutation has renamed the object.
  const bool is_creation = request.operation == Operation::kCreate && request.sub_resource.empty();
  out.name = copy(
      request.name.empty() || is_creation
          ? MetadataField(request.object.is_null() ? request.old_object : request.object, "name")
          : request.name);
  out.ns = is_creation && IsAboutNamespace(request) ? out.name : copy(request.ns);
  out.operation = request.operation;
  out.user_info = doc::DeepCopy(arena, request.user_info);
  out.options = doc::DeepCopy(arena, request.options);
  out.object = doc::DeepCopy(arena, WithoutManagedFields(request.object, scratch));
  out.old_object = doc::DeepCopy(arena, WithoutManagedFields(request.old_object, scratch));
  return out;
}

ObjectRef ObjectOfRequest(const ResourcePtr& resource, const match::AdmissionRequest& request) {
  return {resource, std::string(resource->namespaced ? request.ns : ""), std::string(request.name)};
}

std::string DigestOfObject(std::string_view group, std::string_view resource, std::string_view ns,
                           std::string_view name) {
  // Not every review of a Namespace repeats its name as the namespace.
  if (group.empty() && resource == "namespaces") ns = name;
  base::Arena arena;
  return webhooks::ShortDigest(arena.Join({group, "/", resource, "/", ns, "/", name}), 16);
}

RequestSummary RequestSummary::Of(const match::AdmissionRequest& request) {
  constexpr std::size_t kLongestUser = 512;
  return {DescriptionOf(request),
          base::Shortened(request.user_info.StringAt("username"), kLongestUser)};
}

std::string DescriptionOf(const match::AdmissionRequest& request) {
  base::Arena arena;
  return std::string(
      arena.Join({match::OperationName(request.operation), " ", request.resource.resource, " ",
                  request.ns, request.ns.empty() ? "" : "/", request.name}));
}

bool IsAboutNamespace(const match::AdmissionRequest& request) {
  return request.resource.group.empty() && request.resource.resource == "namespaces";
}

bool IsAboutWholeObject(const match::AdmissionRequest& request) {
  return request.sub_resource.empty() || request.sub_resource == "ephemeralcontainers";
}

bool HasNoEffect(const match::AdmissionRequest& request) {
  if (request.dry_run) return true;
  base::Arena arena;
  // The kubelet deletes a Pod a second time when it has stopped.
  if (request.operation == Operation::kDelete)
    return IsTerminating(request.old_object) && !RemovesEvictedPod(request, arena);
  return request.operation == Operation::kUpdate &&
         doc::DataEqual(WithoutManagedFields(request.object, arena),
                        WithoutManagedFields(request.old_object, arena));
}

JournalEntry EntryFor(const match::AdmissionRequest& request,
                      std::span<const TriggerRule* const> rules, bool is_excluded,
                      kube::ServerClock::Time now) {
  JournalEntry whole = WholeEntryFor(request, rules, is_excluded, now);
  if (FitsJournal(whole.packed) || request.operation != Operation::kUpdate ||
      std::ranges::any_of(rules, &TriggerRule::reads_old_content))
    return whole;
  base::Arena arena;
  match::AdmissionRequest reduced = request;
  reduced.old_object = WithoutContent(request.old_object, arena);
  return WholeEntryFor(reduced, rules, is_excluded, now);
}

base::Result<Value> ParseEntry(const std::string& text, base::Arena& arena) {
  PC_ASSIGN(const Value entry, json::Parse(text, arena));
  const std::int64_t version = IntegerAt(entry, {"version"});
  if (version == 1) return entry;
  if (version != 2) return base::Error(base::ErrorCode::kUnsupported, "unknown format version");
  const Value request = MapAt(entry, "request");
  PC_ASSIGN(const auto undo, patch::DecodeJsonPatch(FieldAt(entry, {"undo"})));
  const patch::JsonPatchResult before =
      patch::ApplyJsonPatch(arena, MapAt(request, "object"), undo);
  if (!before.ok()) return base::Error(base::ErrorCode::kInvalid, "undo: the patch does not apply");
  return doc::WithEntry(arena, entry, "request",
                        doc::WithEntry(arena, request, "oldObject", before.value));
}

base::Result<std::string> WithStoredVersion(ClusterClient& client, const Value& recorded,
                                            const ObjectRef& ref, const Value& stored) {
  PC_ASSIGN(const match::AdmissionRequest request, engine::ReadRequest(recorded));
  if (!request.sub_resource.empty() || !request.object.is_map() || stored.is_null())
    return json::ToString(recorded);
  base::Arena arena;
  Value after = stored;
  if (request.operation == Operation::kUpdate &&
      !doc::DataEqual(ref.resource->Updatable(stored, arena),
                      ref.resource->Updatable(request.object, arena))) {
    PC_ASSIGN(after, AfterUpdate(client, request, ref, stored, arena));
  }
  const Value object = WithMetadata(request.object, "resourceVersion",
                                    FieldAt(after, {"metadata", "resourceVersion"}), arena);
  return json::ToString(doc::WithEntry(arena, recorded, "object", object));
}

bool HasChanges(const Value& after, const Value& from, const Value& to) {
  if (doc::DataEqual(from, to) || doc::DataEqual(after, to)) return true;
  if (!(to.is_map() || to.is_null()) || !(from.is_map() || from.is_null())) return false;
  const auto holds = [&](const doc::MapEntry& entry) {
    const std::string_view key = entry.key.as_string();
    return HasChanges(FieldAt(after, {key}), FieldAt(from, {key}), FieldAt(to, {key}));
  };
  return (to.is_null() || std::ranges::all_of(to.as_map(), holds)) &&
         (from.is_null() || std::ranges::all_of(from.as_map(), holds));
}

bool StartsBetween(const match::AdmissionRequest& other, const match::AdmissionRequest& request,
                   const Value& later) {
  const Value seen = other.old_object;
  if (request.operation != Operation::kUpdate || other.kind != request.kind ||
      MetadataField(seen, "uid") != MetadataField(request.old_object, "uid"))
    return false;
  // EntryFor may have left out the content of the other request's old object.
  if (!HasContent(seen) && (HasContent(other.object) || HasContent(request.object))) return false;
  const std::string_view version = MetadataField(seen, "resourceVersion");
  return kube::IsOlder(MetadataField(request.old_object, "resourceVersion"), version) &&
         (later.is_null() || kube::IsOlder(version, MetadataField(later, "resourceVersion")));
}

bool ChangesMore(const match::AdmissionRequest& other, const match::AdmissionRequest& request) {
  return request.operation == Operation::kUpdate && other.operation == Operation::kUpdate &&
         other.kind == request.kind &&
         MetadataField(other.old_object, "resourceVersion") ==
             MetadataField(request.old_object, "resourceVersion") &&
         HasChanges(other.object, request.old_object, request.object) &&
         !HasChanges(request.object, other.old_object, other.object);
}

base::Result<Fate> FateOf(ClusterClient& client, const PolicyView& view,
                          const match::AdmissionRequest& request, std::int64_t admitted,
                          const ObjectRef& ref, const Value& stored) {
  const auto once = [](bool is_stored) { return is_stored ? Fate::kStored : Fate::kUndecided; };
  const auto has = [&](const Value& object, std::string_view field) {
    return MetadataField(stored, field) == MetadataField(object, field);
  };
  if (request.operation == Operation::kUpdate) return FateOfUpdate(client, request, ref, stored);
  if (request.operation == Operation::kDelete)
    return once(!has(request.old_object, "uid") || IsTerminating(stored));
  if (request.sub_resource.empty() && ref.resource->is_stored)
    return once(!stored.is_null() && has(request.object, "uid"));
  if (request.sub_resource == "binding")
    return once(doc::DataEqual(FieldAt(stored, {"spec", "nodeName"}),
                               FieldAt(request.object, {"target", "name"})));
  if (request.sub_resource == "eviction")
    return once(stored.is_null() || IsTerminating(stored) ||
                CreationOf(stored).seconds >= admitted);
  // Any other request leaves no trace in the cluster, so only a denial by our own policies can be
  // known.
  return FateByOwnPolicies(client, view, request);
}

base::Result<Fate> FateByOwnPolicies(ClusterClient& client, const PolicyView& view,
                                     const match::AdmissionRequest& request) {
  Evaluator evaluator(client, view, Evaluator::Use::kReport);
  engine::Options options;
  options.part = engine::Part::kValidation;
  PC_ASSIGN(const engine::Answer answer, evaluator.Evaluate(request, options));
  return answer.allowed ? Fate::kStored : Fate::kRejected;
}

}  // namespace portcullis::background
