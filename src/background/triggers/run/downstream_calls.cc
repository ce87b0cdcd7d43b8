#include "background/triggers/run/downstream_calls.h"

#include <algorithm>
#include <vector>

#include "background/cluster/objects.h"
#include "doc/literals.h"
#include "patch/json_patch.h"

namespace portcullis::background {
namespace {

using doc::Value;

// Adds advice to the error of an invalid update. The user must decide, because replacing the object
// could destroy data, such as the volume of a claim.
base::Error WithRemedy(base::Error error) {
  if (error.code == base::ErrorCode::kInvalid)
    error.message +=
        "; to keep the object, revert the change or turn synchronize off; or, if the field is "
        "immutable and you can do without the data, delete the object to have it generated again";
  return error;
}

// A server-side apply removes a field only if an earlier one of the same manager has set it. So
// this returns the managedFields of `live` with Kyverno's Apply entry, or the entry of our own
// creation, merged into our Apply entry. Returns null if there is no such entry, or it cannot be
// merged.
Value WithEarlierFieldsAsApplied(const Value& live, base::Arena& arena) {
  const auto stored = doc::Items(MapAt(live, "metadata"), "managedFields");
  std::vector<Value> entries(stored.begin(), stored.end());
  const auto entry_of = [&entries](std::string_view manager, std::string_view operation) {
    return std::ranges::find_if(entries, [&](const Value& entry) {
      return entry.StringAt("manager") == manager && entry.StringAt("operation") == operation &&
             entry.StringAt("subresource").empty();
    });
  };
  const auto ours = entry_of(kFieldManager, "Apply");
  auto theirs = entry_of("kyverno-generate", "Apply");
  if (theirs == entries.end() && ours == entries.end()) theirs = entry_of(kFieldManager, "Update");
  if (theirs == entries.end()) return {};
  if (ours == entries.end()) {
    *theirs = doc::WithEntry(arena, *theirs, "manager", Value::String(kFieldManager));
    *theirs = doc::WithEntry(arena, *theirs, "operation", Value::String("Apply"));
  } else {
    // A field can have another path in another version.
    if (ours->StringAt("apiVersion") != theirs->StringAt("apiVersion")) return {};
    *ours = patch::ApplyMergePatch(arena, *theirs, *ours);
    entries.erase(theirs);
  }
  return doc::MakeList(arena, entries);
}

}  // namespace

Value WithDigestUnlessPlanned(const Writer& writer, const Value& object, base::Arena& arena) {
  return writer.plan ? object : WithNameDigest(object, arena);
}

base::Result<Synchronized> Synchronize(const Writer& writer, const ObjectRef& ref, Value live,
                                       const Value& wanted, const SyncOptions& options,
                                       base::Arena& arena) {
  const bool applies = options.applies;
  const Value before = ContentOf(live, arena);
  const auto differs = [&](const Value& object) {
    return !doc::DataEqual(ContentOf(object, arena), before);
  };
  const auto is_invalid = [](const base::Result<Value>& result) {
    return !result.ok() && result.error().code == base::ErrorCode::kInvalid;
  };
  const Value replacement = Replacement(live, wanted, arena);
  if (!differs(replacement)) return Synchronized{false, live};
  const bool takes_fields = applies && !writer.plan && !options.is_resync && !options.only_compares;
  if (const Value entries = takes_fields ? WithEarlierFieldsAsApplied(live, arena) : Value();
      !entries.is_null()) {
    const Value patch = MapWithoutUnset(
        arena, {{"metadata", MapWithoutUnset(arena, {{"managedFields", entries}})}});
    PC_ASSIGN(live, writer.Update(ref, live, patch, {.is_merge_patch = true}, arena));
  }
  const Value merged = patch::ApplyMergePatch(arena, live, replacement);
  const Value object = !applies ? replacement : writer.plan ? merged : wanted;
  // If the stored object has all wanted fields, only the API server knows whether its other fields
  // are defaults or edits. A plan cannot ask the API server.
  const bool is_covered = Covers(before, ContentOf(replacement, arena));
  if (is_covered && writer.plan && (applies || doc::Member(live, "data") == nullptr))
    return Synchronized{false, live};
  if (is_covered || options.is_resync || options.only_compares) {
    const auto dry_run = [&](const Value& candidate) {
      // A server-side apply without the digest would remove it.
      const Value sent = applies && HasNameDigest(live)
                             ? WithDigestUnlessPlanned(writer, candidate, arena)
                             : candidate;
      return writer.Update(ref, live, sent, {.applies = applies, .is_dry_run = true}, arena);
    };
    base::Result<Value> tried = dry_run(object);
    if (is_invalid(tried) && is_covered) return Synchronized{false, live};
    if (is_invalid(tried) && !applies) tried = dry_run(merged);
    if (!tried.ok() && options.only_compares && !IsTransient(tried.error()))
      return Synchronized{true, live};
    if (!tried.ok()) return WithRemedy(tried.error());
    if (!differs(*tried)) return Synchronized{false, live};
  }
  if (options.only_compares) return Synchronized{true, live};
  const controllers::IntendedWrite write{
      controllers::WriteType::kGenerated, ref.Describe(),
      ContentHash(wanted) + HashOf(FieldAt(live, {"metadata", "uid"})),
      std::string(MetadataField(live, "resourceVersion"))};
  if (writer.BacksOff(write, live))
    return Transient("another writer keeps changing " + ref.Describe());
  base::Result<Value> stored =
      writer.Update(ref, live, WithDigestUnlessPlanned(writer, object, arena),
                    {.applies = applies, .reason = options.reason}, arena);
  // If the update was invalid, try again with the object's other fields kept. A controller may have
  // filled in an immutable one, such as the volume of a claim.
  if (is_invalid(stored) && !applies)
    stored = writer.Update(ref, live, WithDigestUnlessPlanned(writer, merged, arena),
                           {.reason = options.reason}, arena);
  if (!stored.ok()) return WithRemedy(stored.error());
  writer.Wrote(write, *stored);
  return Synchronized{differs(*stored), *stored};
}

base::Result<Value> Relabel(const Writer& writer, const ObjectRef& ref, const Value& live,
                            const Value& wanted, base::Arena& arena) {
  Value object = Relabelled(live, wanted, arena);
  if (const Value keys = AnnotationOf(wanted, kRandomKeysAnnotation); !keys.is_null())
    object = WithAnnotation(object, kRandomKeysAnnotation, keys, arena);
  if (doc::DataEqual(ContentOf(object, arena), ContentOf(live, arena))) return live;
  return writer.Update(ref, live, WithDigestUnlessPlanned(writer, object, arena),
                       {.reason = "this rule and trigger generate it"}, arena);
}

base::Result<void> DeleteDownstream(const Writer& writer, const ObjectRef& ref, const Value& live,
                                    std::string_view reason) {
  base::Arena arena;
  base::Result<Value> last = live;
  // A role or binding goes on granting access for as long as a finalizer delays its deletion.
  if (IsRbac(*ref.resource) && !writer.plan &&
      !doc::Items(MapAt(live, "metadata"), "finalizers").empty()) {
    Value empty = live;
    for (const std::string_view field : {"subjects", "rules", "aggregationRule"})
      empty = doc::WithoutEntry(arena, empty, field);
    if (!doc::DataEqual(empty, live))
      last = writer.Update(ref, live, empty, {.reason = "a finalizer must not keep its access"},
                           arena);
  }
  PC_TRY(writer.Delete(ref, last.ok() ? *last : live,
                       {.propagation = "Background",
                        .policy = GenerateLabel(live, "policy-name"),
                        .reason = reason}));
  return last.ok() ? base::Result<void>() : last.TakeError();
}

base::Result<std::string> FindByUid(ClusterClient& client, const ApiResource& resource,
                                    std::string_view ns, std::string_view uid) {
  std::string name;
  const auto visit = [&](const Value& object) {
    if (MetadataField(object, "uid") == uid) name = MetadataField(object, "name");
    return name.empty();
  };
  const ListOptions options{.ns = ns, .metadata_only = true, .page_size = 500};
  PC_TRY(client.List(resource, options, visit));
  return name;
}

}  // namespace portcullis::background
