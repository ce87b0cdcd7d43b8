#ifndef PORTCULLIS_LOOKUP_CLUSTER_CONTEXT_H_
#define PORTCULLIS_LOOKUP_CLUSTER_CONTEXT_H_

// Answers the lookups of Kyverno policies from a cluster, for one evaluation. Lookups go to the API
// server, so that they see the latest write. GlobalContextEntries and --cached-look-ups use the
// cache instead, and ask the API server only for what the cache lacks. The class is not
// thread-safe.

#include <string_view>

#include "lookup/cache.h"
#include "lookup/session.h"
#include "world/kyverno_context.h"

namespace portcullis::lookup {

class ClusterContext final : public world::DocumentKyvernoContext {
 public:
  // All arguments must outlive the context. `files` has the GlobalContextEntries, and also answers
  // lookups of resources that --look-up does not allow.
  ClusterContext(const world::DocumentKyvernoContext& files, const Cache& cache,
                 const provider::Authorizer& authorizer, Session& session)
      : DocumentKyvernoContext(files, nullptr),
        files_(files),
        cache_(cache),
        authorizer_(authorizer),
        session_(session) {}

  provider::Lookup GetResource(const provider::ResourceName& resource, std::string_view ns,
                               std::string_view name, base::Arena& arena) const override;
  provider::Lookup ListResources(const provider::ResourceName& resource, std::string_view ns,
                                 const doc::Value& labels, base::Arena& arena) const override;
  provider::Lookup ApiPath(std::string_view url_path, base::Arena& arena) const override;
  provider::Lookup GlobalReference(std::string_view name, std::string_view projection,
                                   base::Arena& arena) const override;
  // The only object that a policy may create is a SubjectAccessReview. Calls to services and
  // registries fail here, and RemoteProviders handles them.
  provider::Lookup PostResource(const provider::ResourceName& resource, std::string_view ns,
                                const doc::Value& payload, base::Arena& arena) const override;
  provider::Lookup Http(const provider::HttpCall& call, base::Arena& arena) const override;
  provider::Lookup ImageData(std::string_view image, base::Arena& arena) const override;
  bool HasAll(const provider::ResourceName& /*resource*/) const override { return true; }

  // Makes the `apiCall` of a GlobalContextEntry now.
  provider::Lookup CallEntry(const doc::Value& call, base::Arena& arena) const;

 private:
  provider::Lookup EntryResponse(const std::string& call, base::Arena& arena) const override;
  // Returns the cached objects of the resource, or null if the API server must be asked.
  const CachedKind* Cached(const provider::ResourceName& resource, std::string_view ns) const;

  const world::DocumentKyvernoContext& files_;
  const Cache& cache_;
  const provider::Authorizer& authorizer_;
  Session& session_;
  mutable bool in_global_entry_ = false;
};

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_CLUSTER_CONTEXT_H_
