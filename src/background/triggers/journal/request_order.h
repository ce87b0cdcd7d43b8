#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_REQUEST_ORDER_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_REQUEST_ORDER_H_

// Puts the recorded requests about one name into the order in which the API server has handled
// them. Several replicas record them, so the order comes from resourceVersions, and not from times.
// The function is pure.

#include <cstddef>
#include <span>
#include <vector>

#include "doc/value.h"
#include "match/request.h"

namespace portcullis::background {

// Returns the indices of `requests`, ordered by the resourceVersion that each request replaces. A
// creation comes just before the earliest known version of its UID, which may be that of `stored`,
// the object as it is now. `stored` may be null.
//
// Requests for the same version keep their order. A request without a numeric version keeps its
// place, and so does a null pointer. Such requests include evictions and rejected creations.
std::vector<std::size_t> OrderByVersions(std::span<const match::AdmissionRequest* const> requests,
                                         const doc::Value& stored);

// Returns true for a CREATE that is not about a subresource.
inline bool IsCreationOfObject(const match::AdmissionRequest& request) {
  return request.operation == match::Operation::kCreate && request.sub_resource.empty();
}

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_REQUEST_ORDER_H_
