#ifndef PORTCULLIS_LOOKUP_REMOTE_PROVIDERS_H_
#define PORTCULLIS_LOOKUP_REMOTE_PROVIDERS_H_

// Wraps other providers and adds access to registries and HTTP services. Image data and HTTP
// responses that the wrapped providers have from files take precedence. The class is not
// thread-safe.

#include <optional>
#include <string_view>

#include "lookup/remote_images.h"

namespace portcullis::lookup {

class RemoteProviders final : private provider::KyvernoContext {
 public:
  // Both arguments must outlive this object.
  RemoteProviders(const provider::KyvernoContext& inner, TaskRunner& runner)
      : inner_(inner), runner_(runner), images_(runner, &inner) {}

  // Installs this object in `providers`, which must not outlive it. Does nothing if the runner has
  // no network service.
  void AddTo(provider::Providers& providers) const;

 private:
  using Lookup = provider::Lookup;
  using Resource = provider::ResourceName;

  Lookup Http(const provider::HttpCall& call, base::Arena& arena) const override;
  bool AllowsHttpInNamespacedPolicies() const override;
  Lookup ImageData(std::string_view image, base::Arena& arena) const override;

  Lookup GetResource(const Resource& resource, std::string_view ns, std::string_view name,
                     base::Arena& arena) const override {
    return inner_.GetResource(resource, ns, name, arena);
  }
  Lookup ListResources(const Resource& resource, std::string_view ns, const doc::Value& labels,
                       base::Arena& arena) const override {
    return inner_.ListResources(resource, ns, labels, arena);
  }
  Lookup PostResource(const Resource& resource, std::string_view ns, const doc::Value& payload,
                      base::Arena& arena) const override {
    return inner_.PostResource(resource, ns, payload, arena);
  }
  Lookup ResourceOfKind(std::string_view group, std::string_view version, std::string_view kind,
                        base::Arena& arena) const override {
    return inner_.ResourceOfKind(group, version, kind, arena);
  }
  std::optional<bool> Namespaced(std::string_view api_version,
                                 std::string_view kind) const override {
    return inner_.Namespaced(api_version, kind);
  }
  Lookup GlobalReference(std::string_view name, std::string_view projection,
                         base::Arena& arena) const override {
    return inner_.GlobalReference(name, projection, arena);
  }
  Lookup ApiPath(std::string_view url_path, base::Arena& arena) const override {
    return inner_.ApiPath(url_path, arena);
  }

  const provider::KyvernoContext& inner_;
  TaskRunner& runner_;
  RemoteImages images_;
};

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_REMOTE_PROVIDERS_H_
