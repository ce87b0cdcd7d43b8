#ifndef PORTCULLIS_WEBHOOKS_DENIED_FIELDS_H_
#define PORTCULLIS_WEBHOOKS_DENIED_FIELDS_H_

// Tells the client of a denied request which field broke each rule. The function is pure.

#include <string>
#include <vector>

#include "engine/evaluate.h"
#include "input/secrets.h"

namespace portcullis::webhooks {

// Returns warnings that name the field for which a rule denied the request. Duplicates are left
// out, and so are warnings that would bring the total above 3,000 bytes. No warning includes the
// field's value. It evaluates those policies again, so pass the `options` that gave `denial`.
std::vector<std::string> DeniedFields(const engine::Snapshot& snapshot,
                                      const match::AdmissionRequest& request,
                                      engine::Options options, const engine::Answer& denial,
                                      const input::SecretMask& secrets, base::Arena& arena);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_DENIED_FIELDS_H_
