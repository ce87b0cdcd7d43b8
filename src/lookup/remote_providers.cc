#include "lookup/remote_providers.h"

#include "lookup/service_call.h"
#include "registry/service.h"

namespace portcullis::lookup {

void RemoteProviders::AddTo(provider::Providers& providers) const {
  if (runner_.service() == nullptr) return;
  providers.kyverno = this;
  if (runner_.service()->options().enabled) providers.images = &images_;
}

provider::Lookup RemoteProviders::Http(const provider::HttpCall& call, base::Arena& arena) const {
  Lookup given = inner_.Http(call, arena);
  if (given.found() || call.url.starts_with('/')) return given;
  return CallService(call, runner_, arena);
}

bool RemoteProviders::AllowsHttpInNamespacedPolicies() const {
  return runner_.service()->options().http_in_namespaced_policies;
}

provider::Lookup RemoteProviders::ImageData(std::string_view image, base::Arena& arena) const {
  return runner_.service()->options().enabled ? images_.Metadata(image, {}, arena)
                                              : inner_.ImageData(image, arena);
}

}  // namespace portcullis::lookup
