#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_STORED_REQUEST_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_STORED_REQUEST_H_

// A synchronized rule stores one admission request for each trigger, in order to generate the same
// objects again, such as a RoleBinding for the requesting user. The *stored request* is an
// AdmissionRequest as JSON. If its `oldObject` was left out, the member `oldVersion` has that
// object's resourceVersion.

#include <cstdint>
#include <string>

#include "background/catalog.h"

namespace portcullis::background {

// Returns the stored form of `request`. It has `object` and `oldObject` only if the rule reads
// `oldObject`. Returns "" for a DELETE, for a request to a subresource, and for a rule that does
// not synchronize.
std::string StoredRequestOf(const std::string& request, const TriggerRule& rule);

// Returns true if a recorded request creates or updates the trigger itself.
bool WritesWholeObject(const std::string& request);

// Returns the resourceVersion that the trigger had before a recorded or stored request, which gives
// the order of one trigger's requests. It is 0 for a creation, and if it is not known.
std::int64_t VersionBefore(const std::string& request);
// Returns true if `request` has created or updated the whole trigger before `other` was sent.
bool IsEarlierWrite(const std::string& request, const std::string& other);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_STORED_REQUEST_H_
