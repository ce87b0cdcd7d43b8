#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_CROSS_REFERENCES_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_CROSS_REFERENCES_H_

// What the loaders of the classic and the CEL family tell each other while one set is built. An
// exception has no effect on a policy of the other API group. If it names one that writes or
// deletes, nobody knows which objects it is meant to spare, so that policy must stop.

#include <functional>
#include <set>
#include <string>
#include <vector>

namespace portcullis::policy::kyverno {

struct CrossReferences {
  struct Reference {
    std::string exception;  // "namespace/name"
    std::string policy;
    std::string kind = {};  // a classic exception names none
  };

  // Both loaders fill these as they take documents, and read them in Finish.
  std::vector<Reference> of_classic_exceptions;
  std::vector<Reference> of_cel_exceptions;
  // Names of the classic policies, without their namespace, also of those that are invalid.
  std::set<std::string, std::less<>> classic_policies;
};

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_CROSS_REFERENCES_H_
