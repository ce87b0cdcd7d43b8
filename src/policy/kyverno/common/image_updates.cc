#include "policy/kyverno/common/image_updates.h"

#include <algorithm>
#include <span>
#include <string>

#include "autogen/skips.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "functions/image_reference.h"
#include "policy/kyverno/common/images.h"
#include "policy/kyverno/common/objects.h"

namespace portcullis::policy::kyverno {
namespace {

// Returns the path to the Pod spec of a built-in kind, or an empty path for other kinds.
std::span<const std::string_view> BuiltinPodSpecPath(const match::AdmissionRequest& request) {
  const std::string_view group = request.kind.group;
  if (!group.empty() && group != "apps" && group != "batch") return {};
  return PodSpecPath(request.kind.kind);
}

// Returns the annotations, except those that image rules, kubectl and the Deployment controller
// rewrite.
doc::Value AuthoredAnnotations(const doc::Value& metadata, base::Arena& arena) {
  doc::MapBuilder out;
  for (const auto& [key, value] : MapAt(metadata, "annotations").as_map()) {
    const std::string_view name = key.is_string() ? key.as_string() : "";
    if (!name.starts_with("kyverno.io/verify-images") &&
        !name.starts_with("deployment.kubernetes.io/") &&
        name != "kubectl.kubernetes.io/last-applied-configuration")
      out.Set(key, value);
  }
  return out.Build(arena);
}

// Returns the old spec with only those changes of the new spec that stop Pods: fewer replicas,
// lower parallelism, or `suspend`.
doc::Value ScaledDown(doc::Value old_spec, const doc::Value& spec, base::Arena& arena) {
  for (const std::string_view name : {"replicas", "parallelism"}) {
    const doc::Value* wanted = doc::Member(spec, name);
    const doc::Value* running = doc::Member(old_spec, name);
    if (wanted != nullptr && running != nullptr && wanted->is_int() && running->is_int() &&
        wanted->as_int() < running->as_int())
      old_spec = doc::WithEntry(arena, old_spec, name, *wanted);
  }
  const doc::Value* suspend = doc::Member(spec, "suspend");
  if (suspend == nullptr || !suspend->is_bool() || !suspend->as_bool()) return old_spec;
  return doc::WithEntry(arena, old_spec, "suspend", *suspend);
}

// Returns true if `stored` could be the image `written` with a digest pinned to it.
bool IsPinnedFormOf(std::string_view stored, std::string_view written,
                    const RequestContext& context) {
  const std::size_t digest = stored.find("@sha256:");
  if (digest == std::string_view::npos || written.contains('@')) return false;
  const std::string_view tagged = stored.substr(0, digest);
  if (tagged == written) return true;
  functions::CanonicalImage parts;
  std::string error;
  return functions::ParseCanonicalImage(written, parts, error,
                                        context.providers.settings->image_registry()) &&
         tagged == context.arena.Join({parts.registry, parts.registry.empty() ? "" : "/",
                                       parts.path, ":", parts.tag});
}

// Returns true if the two values are equal, apart from image digests that only `stored` has.
bool EqualApartFromPins(const doc::Value& written, const doc::Value& stored,
                        const RequestContext& context, int depth = 0) {
  constexpr int kDeepestImage = 32;
  if (written.is_string() && stored.is_string() &&
      IsPinnedFormOf(stored.as_string(), written.as_string(), context))
    return true;
  const auto equal = [&](const doc::Value& a, const doc::Value& b) {
    return EqualApartFromPins(a, b, context, depth + 1);
  };
  if (depth < kDeepestImage && written.is_list() && stored.is_list())
    return std::ranges::equal(written.as_list(), stored.as_list(), equal);
  if (depth >= kDeepestImage || !written.is_map() || !stored.is_map())
    return doc::DataEqual(written, stored);
  return written.size() == stored.size() &&
         std::ranges::all_of(written.as_map(), [&](const doc::MapEntry& entry) {
           const doc::Value* other =
               entry.key.is_string() ? stored.Find(entry.key.as_string()) : nullptr;
           return other != nullptr && equal(entry.value, *other);
         });
}

// Returns true if the update changes the map at `path` in any way other than omitting pinned
// digests.
bool ChangesBelow(std::span<const std::string_view> path, const RequestContext& context) {
  doc::Value written = context.request.object;
  doc::Value stored = context.request.old_object;
  for (const std::string_view step : path) {
    written = MapAt(written, step);
    stored = MapAt(stored, step);
  }
  return !EqualApartFromPins(written, stored, context);
}

}  // namespace

doc::Value WithStoredPins(std::string_view field, const RequestContext& context) {
  const doc::Value& object = context.request.object;
  const std::string_view path[] = {"spec", field};
  const doc::Value stored = MapAt(MapAt(context.request.old_object, "spec"), field);
  if (!object.is_map() || stored.size() == 0 || ChangesBelow(path, context)) return object;
  return doc::WithEntry(context.arena, object, "spec",
                        doc::WithEntry(context.arena, MapAt(object, "spec"), field, stored));
}

bool StartsNothing(const RequestContext& context) {
  const match::AdmissionRequest& request = context.request;
  if (context.purpose != Purpose::kAdmission) return false;
  if (request.operation == match::Operation::kDelete) return true;
  if (!request.object.is_map() || !request.old_object.is_map()) return false;
  base::Arena& arena = context.arena;
  const doc::Value now = MapAt(request.object, "metadata");
  const doc::Value then = MapAt(request.old_object, "metadata");
  // A change of labels or annotations may bring the object into a rule's scope. That no longer
  // matters once the object is being deleted.
  if (then.StringAt("deletionTimestamp").empty() &&
      !(doc::DataEqual(MapAt(now, "labels"), MapAt(then, "labels")) &&
        doc::DataEqual(AuthoredAnnotations(now, arena), AuthoredAnnotations(then, arena))))
    return false;
  const doc::Value spec = MapAt(request.object, "spec");
  if (!doc::DataEqual(spec, ScaledDown(MapAt(request.old_object, "spec"), spec, arena)))
    return false;
  if (!BuiltinPodSpecPath(request).empty()) return true;
  // Other kinds may name images anywhere, even in their status, so compare their remaining fields
  // too.
  const auto rest = [&](const doc::Value& object) {
    const doc::Value content = doc::WithoutEntry(arena, object, "metadata");
    return !doc::FieldAt(content, "spec").is_map() ? content
                                                   : doc::WithoutEntry(arena, content, "spec");
  };
  return doc::DataEqual(rest(request.object), rest(request.old_object));
}

bool MirrorsItsOwner(const match::AdmissionRequest& request) {
  return request.kind.group == "apps" && request.kind.kind == "ReplicaSet" &&
         autogen::HasController(request.object);
}

Pinning PinningOf(const RequestContext& context, doc::PathView path) {
  using Action = Pinning::Action;
  const match::AdmissionRequest& request = context.request;
  if (MirrorsItsOwner(request)) return {Action::kLeave};
  if (!request.old_object.is_map()) return {};
  const doc::Value* written = doc::Lookup(request.object, path);
  const doc::Value* stored = doc::Lookup(request.old_object, path);
  if (written == nullptr || stored == nullptr || !written->is_string() || !stored->is_string())
    return {};
  const bool is_unchanged = written->as_string() == stored->as_string();
  if (!is_unchanged && !IsPinnedFormOf(stored->as_string(), written->as_string(), context))
    return {};
  const std::span<const std::string_view> pod_spec = BuiltinPodSpecPath(request);
  if (pod_spec.empty()) {
    // It is unknown which fields of a custom kind are immutable, so an unchanged image is never
    // pinned anew.
    constexpr std::string_view kSpecOnly[] = {"spec"};
    if (!is_unchanged && ChangesBelow(kSpecOnly, context)) return {};
  } else if (request.kind.kind != "Pod" && request.kind.kind != "Job" &&
             ChangesBelow(pod_spec.first(pod_spec.size() - 1), context)) {
    return {};  // the template changes anyway
  }
  return is_unchanged ? Pinning{Action::kLeave} : Pinning{Action::kRestore, stored->as_string()};
}

}  // namespace portcullis::policy::kyverno
