#ifndef PORTCULLIS_LOOKUP_LOOK_UP_ACCESS_H_
#define PORTCULLIS_LOOKUP_LOOK_UP_ACCESS_H_

// Predicts, before any request, where a policy may look a resource up. Pure function.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lookup/look_ups.h"

namespace portcullis::lookup {

struct LookUpAccess {
  // Of the entries that allow the lookup. An empty name stands for all namespaces.
  std::vector<std::string> namespaces;
  bool is_refused = false;  // no entry allows it, and the files do not stand in for the cluster
};

// `ns` is the namespace that the policy reads: empty for all at once, and nullopt if it is not
// known. `is_tenant` says that the policy is namespaced.
LookUpAccess AccessTo(const provider::ResourceName& resource, std::optional<std::string_view> ns,
                      bool is_tenant, const std::vector<AllowedLookUp>& allowed,
                      const world::DocumentKyvernoContext& files);

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_LOOK_UP_ACCESS_H_
