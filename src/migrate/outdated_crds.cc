#include "migrate/outdated_crds.h"

#include "migrate/reading.h"
#include "policy/kyverno/crds/crds.h"
#include "policy/kyverno/crds/outdated.h"

namespace portcullis::migrate {

base::Result<std::vector<std::string>> OutdatedCrds(background::ClusterClient& client) {
  std::vector<std::string> out;
  base::Arena arena;
  // The CRDs are read by name, because a list of all CRDs can take hundreds of megabytes.
  for (const Value& ours : policy::kyverno::PolicyCrds(arena)) {
    base::Arena scratch;
    PC_ASSIGN(const Value installed,
              client.Get("/apis/apiextensions.k8s.io/v1/customresourcedefinitions/" + NameOf(ours),
                         scratch));
    if (const std::string why = policy::kyverno::WhyCrdIsOutdated(installed); !why.empty())
      out.push_back(NameOf(ours).append(": ").append(why));
  }
  return out;
}

}  // namespace portcullis::migrate
