#ifndef PORTCULLIS_LOOKUP_CLUSTER_PROVIDERS_H_
#define PORTCULLIS_LOOKUP_CLUSTER_PROVIDERS_H_

// The providers of one evaluation in a cluster. Namespaces and parameters come from the cache, but
// a cache miss is not an answer: the API server is asked. One thread.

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
  // All are borrowed. `files` and `context` are those of the snapshot.
  ClusterProviders(const provider::Providers& files, const world::DocumentKyvernoContext& context,
                   const Cache& cache, Session& session)
      : files_(files),
        cache_(cache),
        session_(session),
        context_(context, cache, *this, session),
        remote_(context_, session) {}

  // They borrow from this.
  provider::Providers providers() const;
  // Answers `authorizer` from RBAC objects. A request that is itself an access review must not
  // lead to another one, which would come back here.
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
  // Whether parameters of this kind are among the files.
  bool AreInFiles(std::string_view api_version, std::string_view kind) const {
    return files_.params->Namespaced(api_version, kind).has_value();
  }

  provider::AuthorizationDecision Authorize(
      const provider::AuthorizationRequest& request) const override;
  void VisitRolesIn(std::string_view request_ns, std::string_view username,
                    std::span<const std::string_view> groups, RoleVisitor visit) const override;

  // Null: the parameters of the current policy do not come from the cluster.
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
