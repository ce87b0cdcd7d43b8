#include "background/triggers/journal/review_checks.h"

#include <algorithm>
#include <array>

#include "background/cluster/objects.h"
#include "background/triggers/journal/recorded_request.h"

namespace portcullis::background {
namespace {

using doc::Value;
using match::Operation;

// Returns true if the request has exactly the objects that its operation calls for, such as only
// `oldObject` for a DELETE. It is false for CONNECT, and for a subresource unless that is updated.
bool HasObjectsOfItsOperation(const match::AdmissionRequest& request) {
  const Operation operation = request.operation;
  if (operation == Operation::kConnect ||
      (!request.sub_resource.empty() && operation != Operation::kUpdate))
    return false;
  return request.object.is_null() == (operation == Operation::kDelete) &&
         request.old_object.is_null() == (operation == Operation::kCreate);
}

}  // namespace

bool IsInNamespaces(const match::AdmissionRequest& request, const std::set<std::string>& names) {
  const std::array named = {request.ns, MetadataField(request.object, "namespace"),
                            MetadataField(request.old_object, "namespace"),
                            IsAboutNamespace(request) ? request.name : std::string_view()};
  return std::ranges::any_of(
      named, [&](std::string_view ns) { return !ns.empty() && names.contains(std::string(ns)); });
}

ResourcePtr ResourceOfReview(const match::AdmissionRequest& request, const ApiResources& served,
                             const schema::TypeTable& types) {
  const auto& [group, version, plural] = request.resource;
  if (version.empty()) return nullptr;
  if (ResourcePtr same = served.Find(group, version, plural)) return same;
  const auto is_listed = [&request](const schema::Kind* kind) {
    return kind->custom && kind->version == request.resource.version;
  };
  return std::ranges::any_of(types.EquivalentVersions(group, plural), is_listed)
             ? served.Find(group, {}, plural)
             : nullptr;
}

std::string_view ContradictionIn(const match::AdmissionRequest& request,
                                 const ResourcePtr& resource) {
  const match::GroupVersionKind& kind = request.kind;
  if (kind.group != request.resource.group || kind.version != request.resource.version ||
      kind.kind != resource->kind)
    return "its kind is not that of its resource";
  if (!HasObjectsOfItsOperation(request)) return "its objects do not fit its operation";
  const ObjectRef ref = ObjectOfRequest(resource, request);
  if (resource->is_stored && !ref.is_valid()) return "its name or namespace is missing or invalid";
  if (!resource->namespaced && !request.ns.empty() &&
      !(IsAboutNamespace(request) && request.ns == request.name))
    return "it names a namespace for a cluster-scoped object";
  for (const Value& object : {request.object, request.old_object}) {
    if (object.is_null()) continue;
    if (object.StringAt("apiVersion") != match::ApiVersionString(kind.group, kind.version) ||
        object.StringAt("kind") != kind.kind || MetadataField(object, "name") != ref.name ||
        MetadataField(object, "namespace") != ref.ns)
      return "it has another object than it names";
  }
  if (request.operation == Operation::kUpdate &&
      MetadataField(request.object, "uid") != MetadataField(request.old_object, "uid"))
    return "its two objects have different UIDs";
  return {};
}

bool PrecedesItsWrite(const match::AdmissionRequest& request, const Value& stored) {
  const auto agrees = [&](const Value& object, std::string_view field) {
    return !stored.is_null() && MetadataField(stored, field) == MetadataField(object, field);
  };
  if (request.operation == Operation::kCreate) return !agrees(request.object, "uid");
  return agrees(request.old_object, "uid") && agrees(request.old_object, "resourceVersion");
}

}  // namespace portcullis::background
