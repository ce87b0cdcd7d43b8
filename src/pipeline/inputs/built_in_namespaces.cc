#include "pipeline/inputs/built_in_namespaces.h"

#include <string_view>

#include "world/builder.h"

namespace portcullis::pipeline {

provider::Lookup BuiltInNamespaces::Find(std::string_view name) const {
  provider::Lookup declared = declared_->Find(name);
  if (declared.found() || name != named_) return declared;
  static const auto kNewCluster = [] {
    world::Builder builder;
    for (const char* built_in : {"default", "kube-system", "kube-public", "kube-node-lease"})
      builder.AssumeNamespace(built_in);
    return builder.Build();
  }();
  const provider::Lookup assumed = kNewCluster->providers.namespaces->Find(name);
  return assumed.found() ? assumed : declared;
}

}  // namespace portcullis::pipeline
