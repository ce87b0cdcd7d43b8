#ifndef PORTCULLIS_LOOKUP_SERVICE_CALL_H_
#define PORTCULLIS_LOOKUP_SERVICE_CALL_H_

// The HTTP calls of policies: `apiCall.service`, and `http` in CEL.

#include "lookup/task_runner.h"

namespace portcullis::lookup {

// Answers as provider::KyvernoContext::Http. A call is sent once per request, only to a host that
// --allow-http lists, and with no credentials but the policy's own headers.
provider::Lookup CallService(const provider::HttpCall& call, TaskRunner& runner,
                             base::Arena& arena);

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_SERVICE_CALL_H_
