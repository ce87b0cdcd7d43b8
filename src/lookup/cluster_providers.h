#ifndef PORTCULLIS_LOOKUP_CLUSTER_PROVIDERS_H_
#define PORTCULLIS_LOOKUP_CLUSTER_PROVIDERS_H_

// Supplies Namespaces, parameters and authorization to one evaluation in a cluster. Namespaces and
// parameters come from the cache, and the API server is asked after a cache miss. The class is not
// thread-safe.

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "lookup/cluster_context.h"
#include "lookup/remote_providers.h"

namespace portcullis::lookup {

class ClusterProviders final : private provider::Namespaces,
                               private provider::Params,
                               private provider::Authorizer {
 public:
  // All arguments must outlive this object. `files` and `context` come from the snapshot of the
  // loaded policies.
  ClusterProviders(const provider::Providers& files, const world::DocumentKyvernoContext& context,
                   const Cache& cache, Session& session)
      : files_(files),
        cache_(cache),
        session_(session),
        context_(context, cache, *this, session),
        remote_(context_, session) {}

  // Returns the providers, which point into this object and must not outlive it.
  provider::Providers providers() const;
  // Makes CEL's `authorizer` use the cached RBAC objects instead of access reviews. An admission
  // request for an access review must not send another review, which would come back to this
  // webhook.
  void AvoidAccessReviews() { sends_reviews_ = false; }

 private:
  provider::Lookup Find(std::string_view name) const override;

  provider::Lookup Find(std::string_view api_version, std::string_view kind, std::string_view ns,
                        std::string_view name) const override;
  std::vector<doc::Value> List(std::string_view api_version, std::string_view kind,
                               std::string_view ns) const override;
  std::vector<doc::Value> ListUncached(std::string_view api_version, std::string_view kind,
                                       std::string_view ns) const override;
  std::optional<bool> Namespaced(std::string_view api_version,
                                 std::string_view kind) const override;
  // Returns true if parameters of this kind were loaded from files.
  bool AreInFiles(std::string_view api_version, std::string_view kind) const {
    return files_.params->Namespaced(api_version, kind).has_value();
  }

  provider::AuthorizationDecision Authorize(
      const provider::AuthorizationRequest& request) const override;
  void VisitRolesIn(std::string_view request_ns, std::string_view username,
                    std::span<const std::string_view> groups, RoleVisitor visit) const override;

  // Returns the cached parameters of this kind, or null if the current policy does not get them
  // from the cluster.
  const CachedKind* ParamKind(std::string_view api_version, std::string_view kind,
                              std::string_view ns) const;
  const provider::Authorizer* roles() const {
    return cache_.roles != nullptr ? cache_.roles.get() : files_.authorizer;
  }

  const provider::Providers& files_;
  const Cache& cache_;
  Session& session_;
  ClusterContext context_;
  RemoteProviders remote_;
  bool sends_reviews_ = true;
};

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_CLUSTER_PROVIDERS_H_
