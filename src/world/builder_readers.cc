// This part of Builder decides whether an admission plugin, a binding or a policy's lookup may read
// an object.

#include <string_view>

#include "world/builder.h"

namespace portcullis::world {

// Returns true for CRDs, Namespaces and RBAC objects, which matter regardless of the policies.
bool Builder::DefinesSomething(input::DocumentRole role) {
  return role == input::DocumentRole::kCrd || role == input::DocumentRole::kNamespace ||
         role == input::DocumentRole::kRbac;
}

bool Builder::IsGlobalContextEntry(std::string_view api_version, std::string_view kind) {
  return kind == "GlobalContextEntry" && api_version.starts_with("kyverno.io/");
}

// The API server's own admission plug-ins look these objects up, whatever policies there are.
bool Builder::IsReadByPlugins(std::string_view kind) const {
  return kind == "PriorityClass" || kind == "RuntimeClass" || kind == "LimitRange" ||
         kind == "StorageClass" || kind == "IngressClass" || kind == "ServiceAccount" ||
         (kind == "ResourceQuota" && options_.keeps_quotas);
}

// Keeps only objects whose name a binding may use, because very few ConfigMaps are parameters.
// Every object of an unknown parameter kind is kept, because it shows whether the kind is
// namespaced.
bool Builder::IsKeptAsParam(const input::Document& document) const {
  return reads_.IsParam(document.api_version, document.kind) &&
         (reads_.IsParamName(document.name()) ||
          types().FindKind(document.api_version, document.kind) == nullptr);
}

bool Builder::IsKeptForLookups(const input::Document& document) const {
  return document.role != input::DocumentRole::kToolConfig &&
         (reads_.looks_up_objects() || (document.kind == "Secret" && reads_.uses_secrets()));
}

}  // namespace portcullis::world
