#ifndef PORTCULLIS_ENGINE_VERSIONS_H_
#define PORTCULLIS_ENGINE_VERSIONS_H_

// Implements `matchPolicy: Equivalent` for policies that compare API versions exactly. Each such
// policy sees a request as if it had a webhook of its own, for which the API server converts the
// objects. All functions are pure.

#include <optional>

#include "base/arena.h"
#include "match/match_resources.h"
#include "policy/common/index_entry.h"

namespace portcullis::engine {

// Returns true if the resource is built in and exists in only one version and group, as most do.
bool HasOneVersion(const match::GroupVersionResource& resource);

// Returns the version to which the request must be converted for this policy. Returns null if the
// policy names no equivalent version. It also returns null if the policy names the request's own
// version, unless the API server has converted the request and the policy's own webhook would have
// got another version.
const schema::Kind* VersionToConvertTo(const policy::IndexEntry& entry,
                                       const match::MatchContext& context);

// Returns true if the API server has converted the objects to another version for the webhook.
bool WasConverted(const match::AdmissionRequest& request);

// Returns true if converting the request's objects to `version` needs a CRD's conversion webhook,
// which only the API server can call.
bool NeedsConversionWebhook(const match::AdmissionRequest& request, const schema::Kind& version);

// Returns the request converted to `version`, or nullopt if Portcullis does not know the
// conversion.
std::optional<match::AdmissionRequest> InVersion(const match::MatchContext& context,
                                                 const schema::Kind& version, base::Arena& arena);

}  // namespace portcullis::engine

#endif  // PORTCULLIS_ENGINE_VERSIONS_H_
