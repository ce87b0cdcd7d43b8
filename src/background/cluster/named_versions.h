#ifndef PORTCULLIS_BACKGROUND_CLUSTER_NAMED_VERSIONS_H_
#define PORTCULLIS_BACKGROUND_CLUSTER_NAMED_VERSIONS_H_

// Stored objects are read in a version that their policy names, so a cluster that stops serving
// that version hides them from scans, triggers and cleanup. This finds such resources. Immutable.

#include <string>
#include <vector>

#include "background/cluster/api_resources.h"
#include "policy/common/index_entry.h"

namespace portcullis::background {

class NamedVersions {
 public:
  NamedVersions() = default;
  explicit NamedVersions(const policy::IndexEntry& index);

  // Returns a message to put after the policy's name, such as "cannot read widgets.acme.io: ...".
  // Returns "" if each resource of the policy is served in a version that the policy names, or is
  // not served at all.
  std::string Problem(const ApiResources& served) const;
  // Returns the kinds of a classic policy, as they are written in the policy.
  const std::vector<policy::IndexEntry::KindUse>& kinds() const { return kinds_; }

 private:
  struct Named {
    std::string group, version;  // patterns
    std::string name;            // a kind, or the plural name of a resource
  };
  std::vector<Named> all_;
  std::vector<policy::IndexEntry::KindUse> kinds_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_CLUSTER_NAMED_VERSIONS_H_
