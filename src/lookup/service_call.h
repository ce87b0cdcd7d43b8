#ifndef PORTCULLIS_LOOKUP_SERVICE_CALL_H_
#define PORTCULLIS_LOOKUP_SERVICE_CALL_H_

// Makes the HTTP calls of policies, for `apiCall.service` and for CEL's `http` library.

#include "lookup/task_runner.h"

namespace portcullis::lookup {

// Makes the call, and returns the response in the form of provider::KyvernoContext::Http. A call is
// sent once per admission request, only to a host that --allow-http lists, and with no credentials
// except the policy's own headers.
provider::Lookup CallService(const provider::HttpCall& call, TaskRunner& runner,
                             base::Arena& arena);

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_SERVICE_CALL_H_
