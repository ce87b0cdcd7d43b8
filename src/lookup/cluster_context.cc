// Answers a Kyverno policy's reads of cluster objects, such as an `apiCall` or `resource.Get`, from
// the API server or the watch cache, as far as --look-up allows them.

#include "lookup/cluster_context.h"

#include <optional>
#include <string>
#include <utility>

#include "doc/edit.h"
#include "go/url.h"
#include "lookup/api_target.h"
#include "schema/names.h"

namespace portcullis::lookup {
namespace {

using doc::Value;
using provider::Lookup;
using provider::ResourceName;

constexpr const char* kNoSuchPath = "the server could not find the requested resource";

// Returns the `labelSelector` query for `labels`, or nullopt if a label is invalid and could be
// misread as selector syntax.
std::optional<std::string> SelectorQuery(const Value& labels) {
  if (!labels.is_map() || labels.size() == 0) return "";
  std::string selector;
  for (const auto& [key, value] : labels.as_map()) {
    if (!key.is_string() || !value.is_string() || !schema::IsQualifiedName(key.as_string()) ||
        !schema::IsLabelValue(value.as_string()))
      return std::nullopt;
    selector.append(selector.empty() ? "" : ",")
        .append(key.as_string())
        .append("=")
        .append(value.as_string());
  }
  return "?labelSelector=" + go::QueryEscape(selector);
}

// Returns false if the resource is in a built-in API group that has no such resource.
bool MayExist(const ResourceName& resource) {
  return resource.group.contains('.') || schema::TypeTable::Builtin().PreferredResource(
                                             resource.group, resource.resource) != nullptr;
}

// Turns NotFound into the error that the API server gives for an unknown path.
Lookup MustExist(Lookup answer, const std::string& detail = {}) {
  return answer.state == Lookup::State::kNotFound ? Lookup::Failed(kNoSuchPath + detail)
                                                  : std::move(answer);
}

}  // namespace

const CachedKind* ClusterContext::Cached(const ResourceName& resource, std::string_view ns) const {
  const bool uses_cache = in_global_entry_ || session_.access().cached;
  // The cache does not hold complete RBAC objects.
  if (resource.group == "rbac.authorization.k8s.io") return nullptr;
  return uses_cache && resource.subresource.empty() ? cache_.Find(resource, ns) : nullptr;
}

Lookup ClusterContext::GetResource(const ResourceName& resource, std::string_view ns,
                                   std::string_view name, base::Arena& arena) const {
  if (const auto allowed = CheckAllowed({resource, ns, name}, session_.allowed()); !allowed.ok()) {
    return files_.HasAll(resource) ? files_.GetResource(resource, ns, name, arena)
                                   : Lookup::Refused(allowed.error().message);
  }
  if (name.empty()) return Lookup::Failed("resource name may not be empty");
  const base::Result<std::string> target = ResourceTarget({resource, ns, name}, session_.tenant());
  if (!target.ok()) return Lookup::Failed(target.error().message);
  const CachedKind* kind = Cached(resource, ns);
  const CachedObject* found = kind == nullptr ? nullptr : kind->Find(ns, name);
  return found != nullptr ? Lookup::Found(found->value) : session_.Get(*target);
}

Lookup ClusterContext::ListResources(const ResourceName& resource, std::string_view ns,
                                     const Value& labels, base::Arena& arena) const {
  if (const auto allowed = CheckAllowed({resource, ns, {}}, session_.allowed()); !allowed.ok()) {
    return files_.HasAll(resource) ? files_.ListResources(resource, ns, labels, arena)
                                   : Lookup::Refused(allowed.error().message);
  }
  const base::Result<std::string> target = ResourceTarget({resource, ns, {}}, session_.tenant());
  if (!target.ok()) return Lookup::Failed(target.error().message);
  const std::optional<std::string> query = SelectorQuery(labels);
  if (!query) return Lookup::Failed("invalid label in the selector");
  const CachedKind* kind = Cached(resource, ns);
  if (kind == nullptr) return MustExist(session_.Get(*target + *query), " (get " + *target + ")");
  base::ArenaVector<Value> items{base::ArenaAllocator<Value>(arena)};
  for (const auto& object : kind->objects) {
    if ((ns.empty() || object->ns == ns) && world::HasLabels(object->value, labels))
      items.push_back(object->value);
  }
  return Lookup::Found(world::ListOf(items, arena));
}

Lookup ClusterContext::ApiPath(std::string_view url_path, base::Arena& arena) const {
  world::ApiName name;
  const bool is_resource = world::ReadApiPath(url_path.substr(0, url_path.find('?')), &name);
  if (is_resource && !CheckAllowed(name, session_.allowed()).ok() && files_.HasAll(name.resource))
    return files_.ApiPath(url_path, arena);
  const base::Result<std::string> target =
      PathTarget(url_path, session_.tenant(), session_.allowed());
  if (!target.ok()) {
    return is_resource && MayExist(name.resource) ? Lookup::Refused(target.error().message)
                                                  : Lookup::Failed(target.error().message);
  }
  if (is_resource && Cached(name.resource, name.ns) != nullptr) {
    // The cache supports only queries for label equality. Other queries go on to the API server.
    if (Lookup cached = DocumentKyvernoContext::ApiPath(url_path, arena); cached.found())
      return cached;
  }
  Lookup answer = session_.Get(*target);
  if (answer.state == Lookup::State::kNotFound) answer.error = kNoSuchPath;
  return answer;
}

Lookup ClusterContext::GlobalReference(std::string_view name, std::string_view projection,
                                       base::Arena& arena) const {
  in_global_entry_ = true;
  Lookup answer = DocumentKyvernoContext::GlobalReference(name, projection, arena);
  in_global_entry_ = false;
  return answer;
}

Lookup ClusterContext::PostResource(const ResourceName& resource, std::string_view /*ns*/,
                                    const Value& payload, base::Arena& arena) const {
  if (resource.group != "authorization.k8s.io" || resource.resource != "subjectaccessreviews" ||
      !session_.tenant().empty()) {
    return Lookup::Failed(
        "only SubjectAccessReviews can be created during admission, by cluster-wide policies");
  }
  return AnswerAccessReview(payload, authorizer_, arena);
}

Lookup ClusterContext::Http(const provider::HttpCall& call, base::Arena& arena) const {
  if (!call.url.starts_with('/')) return Lookup::Refused("calls to services need --allow-http");
  if (call.method != "POST" || call.url != kAccessReviewPath || !session_.tenant().empty())
    return Lookup::Refused("only SubjectAccessReviews can be posted to the API server: " +
                           std::string(call.url));
  Lookup answer = AnswerAccessReview(call.body, authorizer_, arena);
  if (!answer.found()) return answer;
  doc::MapBuilder out;
  out.Set("statusCode", Value::Int(201));
  out.Set("body", answer.object);
  return Lookup::Found(out.Build(arena));
}

Lookup ClusterContext::ImageData(std::string_view image, base::Arena& /*arena*/) const {
  return Lookup::Failed("registry access needs --registry: " + std::string(image));
}

}  // namespace portcullis::lookup
