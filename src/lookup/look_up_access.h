#ifndef PORTCULLIS_LOOKUP_LOOK_UP_ACCESS_H_
#define PORTCULLIS_LOOKUP_LOOK_UP_ACCESS_H_

// Predicts, before any admission request, in which namespaces a policy may look up a resource. The
// function has no side effects.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lookup/look_ups.h"

namespace portcullis::lookup {

struct LookUpAccess {
  // The namespaces of the --look-up entries that allow the lookup. An empty name stands for all
  // namespaces.
  std::vector<std::string> namespaces;
  bool is_refused = false;  // True if no entry allows the lookup and no loaded files can answer it.
};

// Returns where the policy may read `resource`. `ns` is the namespace that it reads, which is empty
// for all namespaces and nullopt if unknown. `is_tenant` is true for a namespaced policy.
LookUpAccess AccessTo(const provider::ResourceName& resource, std::optional<std::string_view> ns,
                      bool is_tenant, const std::vector<AllowedLookUp>& allowed,
                      const world::DocumentKyvernoContext& files);

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_LOOK_UP_ACCESS_H_
