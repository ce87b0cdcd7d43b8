#include "background/cluster/definitions.h"

#include "background/cluster/objects.h"
#include "schema/schema.h"

namespace portcullis::background {

base::Result<Definition> Definition::Read(ClusterClient& client, const std::string& name) {
  base::Arena arena;
  PC_ASSIGN(const doc::Value crd,
            client.Get("/apis/apiextensions.k8s.io/v1/customresourcedefinitions/" + name, arena,
                       kube::kMetadataOnly));
  return Definition{.exists = !crd.is_null(),
                    .is_terminating = IsTerminating(crd),
                    .created = CreationOf(crd).seconds};
}

bool IsBuiltIn(const ApiResource& resource) {
  return schema::TypeTable::Builtin().PreferredResource(resource.group, resource.plural) != nullptr;
}

}  // namespace portcullis::background
