#ifndef PORTCULLIS_LOOKUP_API_TARGET_H_
#define PORTCULLIS_LOOKUP_API_TARGET_H_

// Turns a policy's lookup into a request target for the API server. Paths can contain text from
// admission requests, so a target is always built from checked parts and never copied. The
// functions have no side effects.

#include <span>
#include <string>
#include <string_view>

#include "base/error.h"
#include "lookup/look_ups.h"
#include "world/api_path.h"

namespace portcullis::lookup {

// Returns the request target that reads the object or collection `name`, with every part escaped,
// or an error if the read is not permitted. `tenant` is the namespace of a namespaced policy, and
// is otherwise empty.
base::Result<std::string> ResourceTarget(const world::ApiName& name, std::string_view tenant);

// Returns the request target for the `urlPath` of an apiCall, which may have a query. The path must
// pass the checks of ResourceTarget() and CheckAllowed(). All cluster-wide policies may read
// `/version` and the discovery endpoints.
base::Result<std::string> PathTarget(std::string_view url_path, std::string_view tenant,
                                     std::span<const AllowedLookUp> allowed);

// Returns an error if --look-up does not allow reading `name`.
base::Result<void> CheckAllowed(const world::ApiName& name, std::span<const AllowedLookUp> allowed);

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_API_TARGET_H_
