#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_REVIEW_CHECKS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_REVIEW_CHECKS_H_

// Tells whether the API server can have sent an admission review. Without --client-ca, any client
// can post one, and could claim to have created a Namespace in order to get its RoleBinding.
//
// A real review agrees with itself, and arrives before its write. So the object of a CREATE is not
// stored yet, and the old object of an UPDATE or DELETE is the stored one. The functions are pure,
// and take the request as the journal stores it (recorded_request.h).

#include <set>
#include <string>
#include <string_view>

#include "background/cluster/api_resources.h"
#include "schema/schema.h"

namespace portcullis::background {

// Returns whether the object of the request lies in one of these namespaces, or is one of them.
bool IsInNamespaces(const match::AdmissionRequest& request, const std::set<std::string>& names);

// Returns the resource from which the object of the request is read, or null if discovery lacks it.
// It has another version than the request only if the kind's CRD lists the request's version
// without serving it, because the API server still converts objects to that version for webhooks.
ResourcePtr ResourceOfReview(const match::AdmissionRequest& request, const ApiResources& served,
                             const schema::TypeTable& types);

// Returns a clause that says how the request contradicts itself or `resource`, or an empty string.
std::string_view ContradictionIn(const match::AdmissionRequest& request,
                                 const ResourcePtr& resource);

// Returns whether the write of the request can still follow. `stored` is the object as it is now,
// or null if it is missing.
bool PrecedesItsWrite(const match::AdmissionRequest& request, const doc::Value& stored);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_REVIEW_CHECKS_H_
