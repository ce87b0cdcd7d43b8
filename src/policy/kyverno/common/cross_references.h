#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_CROSS_REFERENCES_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_CROSS_REFERENCES_H_

// Holds what the loaders of classic and CEL policies share while one policy set is built. An
// exception has no effect on a policy of the other API group. If it names such a policy that writes
// or deletes objects, it is unknown which objects should be spared, so that policy must not run.

#include <functional>
#include <set>
#include <string>
#include <vector>

namespace portcullis::policy::kyverno {

struct CrossReferences {
  struct Reference {
    std::string exception;  // "namespace/name"
    std::string policy;
    // The policy's kind. It is empty for a classic exception, which names no kind.
    std::string kind = {};
  };

  // Each loader adds its exceptions' references while it loads documents. Both read these lists in
  // Finish.
  std::vector<Reference> of_classic_exceptions;
  std::vector<Reference> of_cel_exceptions;
  // The names of all classic policies, including invalid ones, without their namespaces.
  std::set<std::string, std::less<>> classic_policies;
};

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_CROSS_REFERENCES_H_
