#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_STORED_REQUEST_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_STORED_REQUEST_H_

// A synchronized rule stores the last admission request that it has matched for each trigger, in
// order to generate the same objects again, such as a RoleBinding for the requesting user. The
// *stored request* is an AdmissionRequest as JSON, with up to two more members:
//
//   oldVersion  The resourceVersion of the `oldObject` that was left out.
//   unfinished  Later requests, in their order, that were left when the rule was removed.

#include <cstdint>
#include <span>
#include <string>

#include "background/catalog.h"

namespace portcullis::background {

// Returns the stored form of `request`. It has `object` and `oldObject` only if the rule reads
// `oldObject`. Returns "" for a DELETE, for a request to a subresource, and for a rule that does
// not synchronize.
std::string StoredRequestOf(const std::string& request, const TriggerRule& rule);

// Returns the resourceVersion that the trigger had before a recorded or stored request, which gives
// the order of one trigger's requests. It is 0 for a creation, and if it is not known.
std::int64_t VersionBefore(const std::string& request);
// Returns true if `request` has created or updated the whole trigger before `other` was sent.
bool IsEarlierWrite(const std::string& request, const std::string& other);

// Returns `stored` with `request` among its unfinished requests. Returns "" if nothing is stored,
// or if `request` is no later update of the whole trigger.
std::string WithUnfinishedRequest(const std::string& stored, const std::string& request);
// Returns the unfinished requests of a parsed stored request, the earliest first.
std::span<const doc::Value> UnfinishedRequestsOf(const doc::Value& stored);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_STORED_REQUEST_H_
