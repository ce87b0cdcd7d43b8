#include "lookup/cluster_providers.h"

#include <map>
#include <string>
#include <utility>

#include "doc/path.h"
#include "lookup/api_target.h"

namespace portcullis::lookup {

using provider::Lookup;

provider::Providers ClusterProviders::providers() const {
  provider::Providers out = files_;
  out.namespaces = this;
  out.params = this;
  out.authorizer = this;
  out.kyverno = &context_;
  remote_.AddTo(out);
  session_.FreezeClock(out);
  session_.AllowForCluster(cache_.allowed.get());
  return out;
}

Lookup ClusterProviders::Find(std::string_view name) const {
  constexpr provider::ResourceName kNamespaces{"", "v1", "namespaces", {}};
  if (name.empty()) return Lookup::Unknown();
  const CachedKind* kind = cache_.Find(kNamespaces, {});
  if (const CachedObject* found = kind == nullptr ? nullptr : kind->Find({}, name))
    return Lookup::Found(found->value);
  const base::Result<std::string> target = ResourceTarget({kNamespaces, {}, name}, {});
  if (!target.ok()) return Lookup::Failed(target.error().message);
  // A missing Namespace is reported as Unknown, which fails only the policies that depend on it.
  // NotFound would fail the whole request, even one that creates the Namespace.
  Lookup answer = session_.Get(*target, /*is_context=*/true);
  return answer.found() ? std::move(answer) : Lookup::Unknown();
}

const CachedKind* ClusterProviders::ParamKind(std::string_view api_version, std::string_view kind,
                                              std::string_view ns) const {
  const schema::GroupVersion name = schema::ParseApiVersion(api_version);
  for (const auto& known : cache_.params) {
    if (known->kind != kind || known->group != name.group || known->version != name.version)
      continue;
    if (!known->is_synced && !known->is_too_large && AreInFiles(api_version, kind))
      return nullptr;  // the parameters from files are used instead
    // A namespaced policy needs --look-up to allow the kind, even if it is already cached for a
    // cluster-wide policy.
    const bool needs_look_up =
        !session_.tenant().empty() ||
        (IsSecrets(known->group, known->resource) && !session_.access().secret_parameters);
    const world::ApiName read{{known->group, known->version, known->resource, {}}, ns, {}};
    return !needs_look_up || CheckAllowed(read, session_.allowed()).ok() ? known.get() : nullptr;
  }
  return nullptr;
}

std::optional<bool> ClusterProviders::Namespaced(std::string_view api_version,
                                                 std::string_view kind) const {
  if (AreInFiles(api_version, kind)) return files_.params->Namespaced(api_version, kind);
  const schema::GroupVersion name = schema::ParseApiVersion(api_version);
  for (const auto& known : cache_.params) {
    if (known->is_namespaced.has_value() && known->kind == kind && known->group == name.group &&
        known->version == name.version)
      return known->is_namespaced;
  }
  return std::nullopt;
}

// An empty `name` asks whether the result of List() can be trusted. NotFound then means that it
// can.
Lookup ClusterProviders::Find(std::string_view api_version, std::string_view kind,
                              std::string_view ns, std::string_view name) const {
  const auto failed = [kind](const std::string& why) {
    return Lookup::Failed(std::string(kind) + " objects cannot be read: " + why);
  };
  const CachedKind* known = ParamKind(api_version, kind, ns);
  if (known == nullptr) {
    if (AreInFiles(api_version, kind)) return files_.params->Find(api_version, kind, ns, name);
    const bool is_secret = api_version == "v1" && kind == "Secret";
    return failed(is_secret && session_.tenant().empty() ? kNoSecretParameters : kNotAllowed);
  }
  const base::Result<std::string> target = ResourceTarget(
      {{known->group, known->version, known->resource, {}}, ns, name}, session_.tenant());
  if (!target.ok()) return failed(target.error().message);
  if (const CachedObject* found = known->Find(ns, name)) return Lookup::Found(found->value);
  if (name.empty() && known->is_synced) return Lookup::NotFound();
  Lookup answer = session_.Get(*target);
  if (answer.state == Lookup::State::kError) return failed(answer.error);
  return name.empty() ? Lookup::NotFound() : std::move(answer);
}

std::vector<doc::Value> ClusterProviders::List(std::string_view api_version, std::string_view kind,
                                               std::string_view ns) const {
  const CachedKind* known = ParamKind(api_version, kind, ns);
  if (known == nullptr) return files_.params->List(api_version, kind, ns);
  std::vector<doc::Value> out;
  for (const auto& object : known->objects) {
    if (object->ns == ns) out.push_back(object->value);
  }
  return out;
}

std::vector<doc::Value> ClusterProviders::ListUncached(std::string_view api_version,
                                                       std::string_view kind,
                                                       std::string_view ns) const {
  const CachedKind* known = ParamKind(api_version, kind, ns);
  if (known == nullptr) return {};
  const Lookup list =
      session_.Get(kube::CollectionPath(known->group, known->version, known->resource, ns));
  if (list.state == Lookup::State::kError) session_.NoteUnanswered(list.error, /*was_error=*/false);
  const std::span<const doc::Value> items = doc::Items(list.object, "items");
  return {items.begin(), items.end()};
}

provider::AuthorizationDecision ClusterProviders::Authorize(
    const provider::AuthorizationRequest& request) const {
  using State = AccessAnswer::State;
  const std::string question = AccessReviewText(request);
  std::map<std::string, AccessAnswer>& decisions = session_.memo().decisions;
  AccessAnswer answer{};
  if (!sends_reviews_) {
    answer = AccessAnswer{State::kForbidden, {}};
  } else if (decisions.contains(question)) {
    answer = decisions[question];
  }
  if (answer.state == State::kUnknown) {
    const std::string path(kAccessReviewPath);
    const net::HttpResponse* response = session_.Call(path, question);
    if (response == nullptr) return {};
    answer =
        AccessReviews::ReadAnswer(response->error.empty() ? response->status : 0, response->body);
    session_.access().reviews.Count(answer);
    if (session_.memo().fetches.contains({path, question})) decisions[question] = answer;
  }
  if (answer.state == State::kDecided) return answer.decision;
  if (answer.state == State::kForbidden && cache_.roles_problem.empty()) {
    return roles() == nullptr ? provider::AuthorizationDecision() : roles()->Authorize(request);
  }
  session_.NoteUnanswered("the API server did not answer a SubjectAccessReview",
                          /*was_error=*/false, /*is_access_review=*/true);
  return {};
}

void ClusterProviders::VisitRolesIn(std::string_view request_ns, std::string_view username,
                                    std::span<const std::string_view> groups,
                                    RoleVisitor visit) const {
  if (roles() != nullptr) roles()->VisitRolesIn(request_ns, username, groups, visit);
}

}  // namespace portcullis::lookup
