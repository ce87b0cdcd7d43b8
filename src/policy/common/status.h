#ifndef PORTCULLIS_POLICY_COMMON_STATUS_H_
#define PORTCULLIS_POLICY_COMMON_STATUS_H_

// What the API server answers to a request that it refuses (docs/spec/kubernetes-admission.md 2.8,
// 3.3): the Status of the usual refusals, with the server's texts. Pure functions; what they make
// lives in the arena that is handed in.

#include <string_view>

#include "match/request.h"
#include "policy/common/verdict.h"

namespace portcullis::policy {

// What the API server calls the object: its name, generateName, or `Unknown`.
std::string_view DenialName(const match::AdmissionRequest& request);

// 403 `<resource.group> "<name>" is forbidden: <text>` with details and no causes.
Status ForbiddenStatus(const match::AdmissionRequest& request, std::string_view text,
                       base::Arena& arena);

// 404 `namespaces "<name>" not found`.
Status NamespaceNotFound(std::string_view name, base::Arena& arena);
// 500 `Internal error occurred: <text>` with one cause.
Status InternalErrorStatus(std::string_view text, base::Arena& arena);

// A list of one cause with this message.
std::span<const StatusCause> OneCause(std::string_view message, base::Arena& arena);
// The same status, all of it in `arena`.
Status CopyStatus(const Status& status, base::Arena& arena);

// The HTTP code for the `reason` of a validation.
int CodeOfReason(std::string_view reason);

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_STATUS_H_
