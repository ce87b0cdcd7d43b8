#ifndef PORTCULLIS_ENGINE_VERSIONS_H_
#define PORTCULLIS_ENGINE_VERSIONS_H_

// `matchPolicy: Equivalent` for policies that compare versions exactly. Each sees a request as if
// it had a webhook of its own, for which the API server converts the objects. Pure functions.

#include <optional>

#include "base/arena.h"
#include "match/match_resources.h"
#include "policy/common/index_entry.h"

namespace portcullis::engine {

// Whether the resource is built in and exists in no other version or group, as most do.
bool HasOneVersion(const match::GroupVersionResource& resource);

// The version of the requested resource that the policy names, if it does not name the version of
// the request. Otherwise null.
const schema::Kind* VersionToConvertTo(const policy::IndexEntry& entry,
                                       const match::MatchContext& context);

// Whether the API server has converted the objects for the webhook.
bool WasConverted(const match::AdmissionRequest& request);

// Whether only the API server can convert the objects of the request to that version.
bool NeedsConversionWebhook(const match::AdmissionRequest& request, const schema::Kind& version);

// The request in that version. Nullopt: the conversion is unknown.
std::optional<match::AdmissionRequest> InVersion(const match::MatchContext& context,
                                                 const schema::Kind& version, base::Arena& arena);

}  // namespace portcullis::engine

#endif  // PORTCULLIS_ENGINE_VERSIONS_H_
